package fsm

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// These tests guard stored data that a time correction has changed; see storedlog_test.go.

// lostArrival returns an arrival of user 2 whose time of receipt is unknown, as 0.4.0 and earlier releases logged it.
func lostArrival() attendance.CheckIn {
	return attendance.CheckIn{
		UserID: 2, Kind: attendance.In, Recorded: true, WallClock: true, ReceivedAt: attendance.LostReceipt,
	}
}

// newWeekAt is like newWeek, for a cluster that is at the given level.
func newWeekAt(t *testing.T, pupils int, level uint32) week {
	t.Helper()
	w := newWeek(t, pupils)
	w.level = level
	err := w.State().Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Level = level })
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// misdateTuesday calls save on Tuesday at 08:00, while the clock shows Monday. The caller carries the correction out.
func (w week) misdateTuesday(save func()) *wrongClock {
	w.setClock(w.zone.At(w.monday, 7*60))
	wrong := w.setClockWrong(0)
	wrong.correction.By = aDay
	save()
	wrong.correct()
	return wrong
}

func TestStoredLogMovesAnUnknownTimeOfReceipt(t *testing.T) {
	wantRuleChange(t, attendance.DoubtLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		w := c.setClockWrong(-30 * aMinute)
		c.do(lostArrival())
		w.correct()
		w.carryOut()
		return c.tap(c.meta().Seq-1).Claim == attendance.LostReceipt // The last event ends the time correction.
	})
}

// An entry may be stamped with the old level just before the level rises.
func TestStoredLogProposesNoCorrectionForACardWithTheOldTime(t *testing.T) {
	wantRuleChange(t, attendance.ClockRunLevel, "0", "1", func(level uint32) any {
		c := newGateAt(t, attendance.ClockRunLevel)
		c.done(identify(2, attendance.Card, aCard))
		c.beginStretch(anHour, true)
		c.now += anHour
		step := c.beginStretch(anHour, false)
		c.level = level
		c.sendCardOf("by the old clock", step.After)
		return len(c.timeCorrections())
	})
}

// A clock that is an hour fast is set ahead by another hour, so the card is dated an hour before its receipt. The
// result is by how many minutes the card moves.
func TestStoredLogLetsAReceiptAfterAStepConfirmACardWithTheOldTime(t *testing.T) {
	wantRuleChange(t, attendance.OldClockLevel, "0", "-60", func(level uint32) any {
		c := newGateAt(t, level)
		c.done(identify(2, attendance.Card, aCard))
		c.beginStretch(anHour, true)
		c.now += anHour
		step := c.beginStretch(anHour, false)
		c.sendCardOf("by the old clock", step.After)

		offer := c.timeCorrections()[0]
		offer.By, offer.State = -anHour, attendance.TimeCorrectionRunning
		c.done(attendance.PutTimeCorrection{TimeCorrection: offer})
		return int64((c.arrivals(2)[0] - step.After) / aMinute)
	})
}

// The first correction withdraws a record, and so accepts its duplicate. The result is by how many minutes the second
// correction moves that check-in.
func TestStoredLogLeavesADuplicateThatAnotherCorrectionHasDecidedAgain(t *testing.T) {
	wantRuleChange(t, attendance.ClockRunLevel, "0", "120", func(level uint32) any {
		c := newGateAt(t, level)
		first := c.setClockWrong(0)
		c.do(arrivalOf(2))
		first.correct()

		c.now += aMinute
		second := &wrongClock{
			c, attendance.TimeCorrection{First: c.meta().Seq + 1, State: attendance.TimeCorrectionRunning},
		}
		second.correction.From = c.now
		duplicate := c.do(arrivalOf(2))[0]
		first.correction.By, second.correction.By = -anHour, 2*anHour
		second.correct()

		first.carryOut()
		second.carryOut()
		return int64((c.arrivals(2)[1] - duplicate.At) / aMinute)
	})
}

func TestStoredLogLeavesANoteOnTheWrongDay(t *testing.T) {
	wantRuleChange(t, attendance.ClockRunLevel, "S??", "?S?", func(level uint32) any {
		w := newWeekAt(t, 1, level)
		w.misdateTuesday(func() { w.done(sickOn(firstPupil, w.monday, attendance.Approved)) }).carryOut()
		w.now += 2 * aDay
		return w.codes(firstPupil)
	})
}

// Tuesday's save stores no mark, because its form shows Monday's absent mark.
func TestStoredLogDerivesTheAbsentMarkOfALessonWithoutItsHours(t *testing.T) {
	wantRuleChange(t, attendance.SavedAtLevel, "false", "true", func(level uint32) any {
		w := newWeekAt(t, 1, level)
		save := func() { w.saveLesson([]string{"A"}, 0, w.monday) }
		w.setClock(w.zone.At(w.monday, 7*60))
		save()
		w.misdateTuesday(save).carryOut()
		rows := w.facts(firstPupil, w.monday+1).Observations.In(w.monday+1, 1)
		return rows[0].Origin != attendance.Origin{}
	})
}

// The first save marks the pupil absent. The two later forms show her as present, and store nothing about her.
func TestStoredLogLetsAnUnchangedRowReplaceAnAbsentMark(t *testing.T) {
	codes := func(level uint32) any {
		w := newWeekAt(t, 1, level)
		w.live(misdating{really: [3]attendance.Day{1, 1, 1}}, allOrders[0], func(n int, day attendance.Day) {
			roll := w.rollOf(day)
			roll.Call.IsObserved = true
			if n == 0 {
				roll.Call.Missing, roll.Observations = []uint64{firstPupil}, w.observe([]string{"A"}, n, day)
			} else {
				roll.Call.Present = []uint64{firstPupil}
			}
			w.done(roll)
		})
		return w.codes(firstPupil)
	}
	wantRuleChange(t, attendance.UnchangedRowLevel, "?T?", "?A?", codes)
	wantRuleChange(t, attendance.MentionLevel, "?A?", "?A?", codes)
}

// Tuesday's first save has the right date, and marks the pupil present. Its second form shows Monday's absent mark. The
// result is the number of Tuesday's marks, and whether the first says present.
func TestStoredLogLetsAnUnchangedRowAddToAPresentMark(t *testing.T) {
	wantRuleChange(t, attendance.MentionLevel, "[2 true]", "[1 true]", func(level uint32) any {
		w := newWeekAt(t, 1, level)
		m := misdating{really: [3]attendance.Day{0, 1, 1}, shown: [3]attendance.Day{0, 1, 0}}
		answers := []string{"AHA"}
		w.live(m, allOrders[0], func(n int, day attendance.Day) {
			roll := w.rollOf(day)
			roll.Call.IsObserved, roll.Observations = true, w.observe(answers, n, day)
			roll.Call.Missing, roll.Call.Present = pupilsWith("A", answers, n), pupilsWith("H", answers, n)
			w.done(roll)
		})

		rows := w.facts(firstPupil, w.monday+1).Observations.In(w.monday+1, 1)
		return []any{len(rows), rows[0].IsTick()}
	})
}

// One pupil is marked absent under Monday. The clock is fixed, and a second save marks the other pupil absent.
func TestStoredLogLetsALaterSaveOverrideAllOfAMovedRollCall(t *testing.T) {
	wantRuleChange(t, attendance.MentionLevel, "??? ?A? [[3]]", "?A? ?A? [[2 3]]", func(level uint32) any {
		w := newWeekAt(t, 2, level)
		wrong := w.misdateTuesday(func() { w.savePart(firstPupil, w.monday) })
		w.savePart(firstPupil+1, w.monday+1)
		wrong.carryOut()

		w.now += 2 * aDay
		return fmt.Sprint(w.codes(firstPupil), " ", w.codes(firstPupil+1), " ", w.missingInRolls(w.monday+1))
	})
}

// Both saves are from 0.7.0, and the time correction runs before or after the upgrade. The second save marks one pupil
// absent, and shows the other as present.
func TestStoredLogHasSavesThatMoveAsTheirListsSay(t *testing.T) {
	const other, want = firstPupil + 1, "?A? AH? [[2]]"
	wantRuleChange(t, attendance.MentionLevel, want, want, func(level uint32) any {
		w := newWeekAt(t, 2, attendance.MentionLevel-1)
		w.setClock(w.zone.At(w.monday, 7*60))
		w.savePart(other, w.monday)

		wrong := w.setClockWrong(0)
		wrong.correction.By = aDay
		roll := w.rollOf(w.monday)
		roll.Call.IsObserved, roll.Observations = true, w.observe([]string{"A"}, 0, w.monday)
		roll.Call.Missing, roll.Call.Present = []uint64{firstPupil, other}, []uint64{other}
		w.done(roll)
		wrong.correct()
		w.raise(level)
		wrong.carryOut()

		w.now += 2 * aDay
		return fmt.Sprint(w.codes(firstPupil), " ", w.codes(other), " ", w.missingInRolls(w.monday+1))
	})
}
