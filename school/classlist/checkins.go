package classlist

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// LateCheckIns contains, by user, the days of check-ins that are about to be accepted.
type LateCheckIns map[uint64]attendance.DaySet

// Add adds a check-in.
func (c LateCheckIns) Add(user uint64, day attendance.Day) { c[user] = c[user].With(day.Only()) }

// Impact returns the closed months that contain the check-ins. It counts no past days, because an upload is expected to
// fill those of an open month.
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
