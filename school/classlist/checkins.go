package classlist

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// LateCheckIns contains, by user, the days of old check-ins that are about to be accepted, as from the uploaded log of
// an attendance machine. They may fall into a closed month, whose report is final, so the page warns first.
type LateCheckIns map[uint64]attendance.DaySet

// Add adds a check-in.
func (c LateCheckIns) Add(user uint64, day attendance.Day) { c[user] = c[user].With(day.Only()) }

// Impact returns the closed months that contain the check-ins. It ignores the past days of open months, because an
// upload is expected to change them.
func (c LateCheckIns) Impact(tx *store.ReadTx) (Impact, error) {
	reports := make(map[report]bool)
	for user, days := range c {
		groups, err := tx.DaysIn(user, attendance.Always())
		if err != nil {
			return Impact{}, err
		}
		for group, stays := range groups {
			for _, stay := range stays {
				markMonths(reports, group, days.Within(stay))
			}
		}
	}
	closed, err := closedAmong(tx, reports)
	return Impact{Closed: closed}, err
}
