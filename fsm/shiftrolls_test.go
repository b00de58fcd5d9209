package fsm

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// savePart saves a roll call that marks one pupil absent, and repeats the stored list of the missing.
func (w week) savePart(pupil uint64, day attendance.Day) {
	roll := w.rollOf(day)
	stored := slices.Concat(w.missingInRolls(day)...)
	roll.Call.IsObserved, roll.Call.Missing = true, attendance.Union(stored, []uint64{pupil})
	if w.level >= attendance.MentionLevel {
		roll.Call.Unmentioned = stored
	}

	miss := attendance.Observation{UserID: pupil, Day: day, Session: 1, GroupID: 1, Saw: attendance.Absent, At: w.now}
	roll.Observations.Added = []attendance.Observation{miss}
	w.done(roll)
}

// Each save is about another pupil.
func TestTimeCorrectionsOfPartsOfARollCallMoveOnlyTheirOwnMembers(t *testing.T) {
	inAllOrders(t, func(t *testing.T, m misdating, order [3]int) {
		w := newWeek(t, len(m.really))
		w.live(m, order, func(n int, day attendance.Day) { w.savePart(firstPupil+uint64(n), day) })

		var missing [3][]uint64
		for n, day := range m.really {
			pupil, want := firstPupil+uint64(n), []byte("???")
			want[day], missing[day] = 'A', append(missing[day], pupil)
			if got := w.codes(pupil); got != string(want) {
				t.Errorf("the pupil of save %d has %s, want %s", n, got, want)
			}
		}
		for day, want := range missing {
			if got := slices.Concat(w.missingInRolls(w.monday + attendance.Day(day))...); !slices.Equal(got, want) {
				t.Errorf("day %d misses %v, want %v", day, got, want)
			}
		}
	})
}
