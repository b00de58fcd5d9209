package fsm

import (
	"fmt"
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
		w.level = attendance.MentionLevel
		w.live(m, order, func(n int, day attendance.Day) { w.savePart(firstPupil+uint64(n), day) })

		var missing [3][]uint64
		for n, day := range m.really {
			pupil, want := firstPupil+uint64(n), []byte("???")
			want[day], missing[day] = 'A', append(missing[day], pupil)
			if got := w.letters(pupil); got != string(want) {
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

// Both saves are from before the upgrade. The second marks one pupil absent, and shows the other as present.
func TestTimeCorrectionMovesASaveOfAnEarlierLevelAsItsListsSay(t *testing.T) {
	t.Parallel()
	const other = firstPupil + 1
	for _, level := range []uint32{attendance.BothListsLevel, attendance.MentionLevel} {
		w := newWeek(t, 2)
		w.level = attendance.BothListsLevel
		w.setClock(w.zone.At(w.monday, 7*60))
		w.savePart(other, w.monday)

		wrong := w.setClockWrong(0)
		wrong.shift.By = aDay
		roll := w.rollOf(w.monday)
		roll.Call.IsObserved, roll.Observations = true, w.observe([]string{"A"}, 0, w.monday)
		roll.Call.Missing, roll.Call.Present = []uint64{firstPupil, other}, []uint64{other}
		w.done(roll)
		wrong.correct()
		w.level = level
		wrong.carryOut()

		w.now += 2 * aDay
		got := fmt.Sprint(w.letters(firstPupil), " ", w.letters(other), " ", w.missingInRolls(w.monday+1))
		if want := "?A? AH? [[2]]"; got != want {
			t.Errorf("corrected at level %d: got %s, want %s", level, got, want)
		}
	}
}

// The first save has the right date, and marks the pupil present. The second form shows Monday's absent mark.
func TestUnchangedRowKeepsAPresentMarkFromItsLevelOn(t *testing.T) {
	t.Parallel()
	for level, want := range map[uint32]int{attendance.MentionLevel - 1: 2, attendance.MentionLevel: 1} {
		w := newWeek(t, 1)
		w.level = level
		m := misdating{really: [3]attendance.Day{0, 1, 1}, shown: [3]attendance.Day{0, 1, 0}}
		answers := []string{"AHA"}
		w.live(m, allOrders[0], func(n int, day attendance.Day) {
			roll := w.rollOf(day)
			roll.Call.IsObserved, roll.Observations = true, w.observe(answers, n, day)
			roll.Call.Missing, roll.Call.Present = pupilsWith("A", answers, n), pupilsWith("H", answers, n)
			w.done(roll)
		})

		rows := w.facts(firstPupil, w.monday+1).Observations.In(w.monday+1, 1)
		if len(rows) != want || !rows[0].IsTick() {
			t.Errorf("level %d leaves %+v, want %d observations, the first of them present", level, rows, want)
		}
	}
}
