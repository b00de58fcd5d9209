package fsm

import (
	"fmt"
	"math"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// rollOf returns a roll call of group 1 that is derived from the current state.
func (c *client) rollOf(day attendance.Day, codes ...attendance.RollCode) attendance.PutRoll {
	call := attendance.RollCall{GroupID: 1, Day: day, Session: 1}
	return attendance.PutRoll{Seq: c.meta().Seq, Call: call, Codes: codes, Reason: "roll call"}
}

// wantRollFacts checks the number of facts about pupil 2, about pupil 3, and of the roll calls of group 1.
func (c *client) wantRollFacts(day attendance.Day, want string) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		calls, err := r.RollCalls(1, day.Only())
		if got := fmt.Sprint(r.CountFacts(2, day), r.CountFacts(3, day), len(calls)); got != want || err != nil {
			c.t.Errorf("facts: %s, %v, want %s", got, err, want)
		}
	})
}

// sendRoll sends a roll call under the same key each time.
func (c *client) sendRoll(roll attendance.PutRoll) attendance.Outcome {
	c.t.Helper()
	cmd := command(roll)
	cmd.Key = "roll"
	return c.send(cmd)
}

func present(user uint64) attendance.RollCode {
	return attendance.RollCode{UserID: user, Corrected: attendance.Present}
}

func TestRollCallIsStoredWholeOrNotAtAll(t *testing.T) {
	c, day := newTrip(t)
	sick := attendance.RollCode{UserID: 3, Clears: true, Note: attendance.Sick}
	c.refused(c.rollOf(day, present(2), sick, present(99)), attendance.UnknownUser)
	c.refused(c.rollOf(day, present(1), present(2), sick), attendance.OwnCase)
	roll := c.rollOf(day, present(2), sick)
	roll.Call.GroupID = 9
	c.refused(roll, attendance.UnknownGroup)
	roll = c.rollOf(day, present(2), sick)
	roll.Withdrawn = []uint64{1}
	c.refused(roll, attendance.FactChanged)
	c.wantRollFacts(day, "0 0 0")

	c.done(c.rollOf(day, present(2), sick))
	c.wantRollFacts(day, "1 2 1")

	roll = c.rollOf(day)
	roll.Withdrawn = []uint64{1}
	c.done(roll)
	view(t, c.Machine, func(r *store.ReadTx) {
		f, err := r.Fact(attendance.NoteFact, 1)
		if n, _ := f.Content.(attendance.Note); n.State != attendance.Withdrawn || err != nil {
			t.Errorf("the note: %+v, %v", f, err)
		}
	})
}

func TestOutdatedRollCallLeavesItsKeyToTheNextAttempt(t *testing.T) {
	for name, meanwhile := range map[string]func(attendance.Day) attendance.Content{
		"another roll call": func(day attendance.Day) attendance.Content {
			return attendance.RollCall{GroupID: 1, Day: day, Session: 1}
		},
		"a note": func(day attendance.Day) attendance.Content {
			return attendance.PutBatch{Note: tripOn(day)}.For(3)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, day := newTrip(t)
			outdated := c.rollOf(day, present(2), present(3))
			c.done(attendance.PutFact{Content: meanwhile(day)})
			if o := c.sendRoll(outdated); o.Reason != attendance.FactChanged {
				t.Fatalf("the outdated roll: %+v", o)
			}

			first := c.sendRoll(c.rollOf(day, present(2)))
			if first.Status == attendance.RejectedStatus || first.Replayed {
				t.Fatalf("the next attempt: %+v", first)
			}
			if o := c.sendRoll(outdated); !o.Replayed || o.Seq != first.Seq || c.meta().Seq != first.Seq {
				t.Errorf("a retry: %+v after %+v", o, first)
			}
			outdated.Request[0]++
			if o := c.sendRoll(outdated); o.Reason != attendance.KeyReused {
				t.Errorf("another request under the key: %+v", o)
			}
		})
	}
}

func TestRollCallThatIsCorrectedAfterwardsKeepsItsTime(t *testing.T) {
	c, day := newTrip(t)
	c.done(c.rollOf(day))
	taken := c.meta().Clock

	c.now += attendance.DayMillis
	roll := c.rollOf(day, present(2))
	roll.Call.Afterwards = true
	c.done(roll)
	view(t, c.Machine, func(r *store.ReadTx) {
		f, err := r.RollCall(1, day, 1)
		if call, _ := f.Content.(attendance.RollCall); call.At != taken || call.Afterwards || err != nil {
			t.Errorf("%+v, %v, want the time %d", call, err, taken)
		}
	})
}

func TestLargestRollCallFitsInACommand(t *testing.T) {
	c, day := newTrip(t)
	roll := c.rollOf(day)
	for i := range uint64(attendance.MaxMissing) {
		id := math.MaxInt64/attendance.MaxMissing*i + 4
		roll.Codes = append(roll.Codes, attendance.RollCode{UserID: id, Clears: true, Note: attendance.Sick})
		roll.Call.Missing, roll.Withdrawn = append(roll.Call.Missing, id), append(roll.Withdrawn, id)
	}
	c.refused(roll, attendance.FactChanged)
}
