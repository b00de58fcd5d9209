package fsm

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

const (
	aMinute = attendance.Millis(60_000)
	anHour  = 60 * aMinute
	aDay    = attendance.DayMillis
)

// wrongClock is an interval during which a client's clock is wrong, with the time correction that fixes it.
type wrongClock struct {
	*client
	correction attendance.TimeCorrection
}

// setClockWrong lets an hour pass, and sets the clock ahead by d.
func (c *client) setClockWrong(d attendance.Millis) *wrongClock {
	c.now += anHour + d
	s := attendance.TimeCorrection{First: c.meta().Seq + 1, By: -d, State: attendance.TimeCorrectionRunning}
	s.From = c.now
	return &wrongClock{c, s}
}

// correct corrects the clock, and leaves the times that it has given.
func (w *wrongClock) correct() {
	w.t.Helper()
	w.correction.Last, w.correction.Until = w.meta().Seq, w.now+1
	w.now += w.correction.By
	if w.correction.By < 0 {
		w.done(attendance.SetClock{Clock: w.now})
	}
}

// carryOut proposes the steps of the time correction as a leader does, and checks the state.
func (w *wrongClock) carryOut() (steps int) {
	w.t.Helper()
	w.done(attendance.PutTimeCorrection{TimeCorrection: w.correction})
	for steps = 1; indexOf(w.timeCorrections(), attendance.TimeCorrectionRunning) >= 0; steps++ {
		w.done(attendance.PutTimeCorrection{})
	}

	before := fingerprintOf(w.t, w.Machine)
	w.restart(w.t)
	if err := w.State().Check(); err != nil || fingerprintOf(w.t, w.Machine) != before {
		w.t.Fatalf("the state differs after a restart, or is damaged: %v", err)
	}
	return steps
}

func (c *client) timeCorrections() (all []attendance.TimeCorrection) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		var err error
		if all, err = r.TimeCorrections(); err != nil {
			c.t.Fatal(err)
		}
	})
	return all
}

func (c *client) keyed(key string, b attendance.Body) {
	c.t.Helper()
	command := command(b)
	command.Key = key
	if o := c.send(command); o.Status != attendance.DoneStatus {
		c.t.Fatalf("%+v: %+v", b, o)
	}
}

func TestTimeCorrectionMovesACheckInOnlyOnce(t *testing.T) {
	for _, ahead := range []attendance.Millis{7 * anHour, -30 * aMinute, 40 * attendance.DayMillis} {
		c := newGate(t)
		c.done(identify(2, attendance.Card, aCard))
		before := c.readCard(1, "before", aCard)
		w := c.setClockWrong(ahead)
		badge := attendance.Identifier{Kind: attendance.Card, Value: aCard}
		wrong := c.fromDevice(1, "wrong", attendance.CheckIn{Badge: badge, Kind: attendance.In, Age: aMinute})
		c.readCard(1, "duplicate", aCard)
		w.correct()

		for range 2 {
			w.carryOut()
			c.wantArrivals(2, before.At, wrong.At-ahead)
		}
		view(t, c.Machine, func(r *store.ReadTx) {
			if _, err := r.Record(wrong.Seq); !errors.Is(err, store.ErrNotFound) {
				t.Errorf("the withdrawn record: %v", err)
			}
			all, _, err := r.Attendances(store.Query{To: attendance.Forever, Limit: 9})
			if err != nil || len(all) != 2 || all[0].Evidence != wrong.Record.Evidence || all[0].Node != "n1" {
				t.Errorf("records %+v: %v", all, err)
			}
			day, minute := r.Params().Zone.Day(wrong.At)
			right, _ := r.Params().Zone.Day(wrong.At - ahead)
			if n := r.Stats(right).Types[attendance.TapAccepted]; n > 2 || r.Meta().Records != 2 {
				t.Errorf("%d records are counted for the day, and %d in all", n, r.Meta().Records)
			}
			if n := r.Stats(day).Minutes[attendance.In][minute]; n != 0 {
				t.Errorf("%d arrivals are counted at the wrong minute", n)
			}
		})
		if o := c.readCard(1, "wrong", aCard); ahead < attendance.DayMillis && (!o.Replayed || o.Seq != wrong.Seq) {
			t.Errorf("a retry after the shift: %+v", o)
		}
	}
}

// The server's clock has stood still since Monday 15:20, and shows that time on Tuesday at 06:40.
func TestTimeCorrectionMovesAMorningThatWasDatedYesterday(t *testing.T) {
	c, monday := newClass(t)
	zone := attendance.DefaultParams().Zone
	monday++
	c.done(attendance.PutToken{Name: "gate", Hash: make([]byte, 32)})
	c.done(identify(2, attendance.Card, aCard))
	card := attendance.CheckIn{
		Badge: attendance.Identifier{Kind: attendance.Card, Value: aCard}, Kind: attendance.In, BySchedule: true,
	}
	for i, minute := range []attendance.Minute{6*60 + 45, 15*60 + 18} {
		c.now = zone.At(monday, minute)
		c.fromDevice(1, fmt.Sprint("monday", i), card)
	}
	mondays := c.marks(monday)

	c.now = zone.At(monday+1, 6*60+40) - anHour
	w := c.setClockWrong(zone.At(monday, 15*60+20) - zone.At(monday+1, 6*60+40))
	if o := c.fromDevice(1, "tuesday", card); o.Status != attendance.DuplicateStatus {
		t.Fatalf("the card is no duplicate of Monday's departure: %+v", o)
	}
	c.now += 2 * anHour
	c.done(attendance.BeginDay{})
	w.correct()
	w.carryOut()

	if got := c.marks(monday + 1)[0]; got.Code != attendance.Present {
		t.Errorf("Tuesday: %+v", got)
	}
	if got := c.marks(monday); !slices.Equal(got, mondays) {
		t.Errorf("Monday: %+v, want %+v", got, mondays)
	}
}

func TestTimeCorrectionKeepsAKiosksCorrectTime(t *testing.T) {
	const behind = 50 * aMinute
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	w := c.setClockWrong(-behind)
	read := c.now + behind - 2*aMinute
	for i, number := range []string{aCard, "0000000007"} {
		badge := attendance.Identifier{Kind: attendance.Card, Value: number}
		card := attendance.CheckIn{Badge: badge, Kind: attendance.In, ClientTime: read, ClaimTrusted: true}
		if o := c.fromDevice(1, fmt.Sprint(i), card); o.Reason != attendance.ClockSuspect {
			t.Fatalf("%+v", o)
		}
	}
	w.correct()
	w.carryOut()

	c.wantArrivals(2, read)
	c.wantUnknown(read, 1)
	c.done(identify(3, attendance.Card, "0000000007"))
	c.wantArrivals(3, read)
}

func TestTimeCorrectionLosesNoCheckInToOneThatMoves(t *testing.T) {
	t.Run("to a record that it has yet to reach", func(t *testing.T) {
		c := newGate(t)
		w := c.setClockWrong(-20 * aMinute)
		first := c.do(arrivalOf(2))[0]
		c.now += 20 * aMinute
		second := c.do(arrivalOf(2))[0]
		w.correct()
		w.carryOut()
		c.wantArrivals(2, first.At+20*aMinute, second.At+20*aMinute)
	})
	t.Run("that was its duplicate at a right time", func(t *testing.T) {
		c := newGate(t)
		w := c.setClockWrong(anHour)
		wrong := c.do(arrivalOf(2))[0]
		w.correct()
		c.now = wrong.At + aMinute
		right := c.do(arrivalOf(2))[0]
		if right.Status != attendance.DuplicateStatus {
			t.Fatalf("%+v", right)
		}
		w.carryOut()
		c.wantArrivals(2, wrong.At-anHour, right.At)
	})
}

func TestTimeCorrectionTakesBoundedSteps(t *testing.T) {
	c := newGate(t)
	w := c.setClockWrong(anHour)
	for range 3 {
		c.do(slices.Repeat([]attendance.Body{arrivalOf(2)}, 200)...)
	}
	w.correct()
	if steps := w.carryOut(); steps != 3 || len(c.arrivals(2)) != 1 {
		t.Errorf("%d steps, records at %v", steps, c.arrivals(2))
	}
}

func TestProposedCorrectionChangesNothingUntilItIsDecided(t *testing.T) {
	c := newGate(t)
	w := c.setClockWrong(anHour)
	wrong := c.do(arrivalOf(2))[0]
	w.correct()
	put := func(state attendance.TimeCorrectionState, later attendance.Millis) {
		s := w.correction
		s.State, s.From = state, s.From-later
		c.done(attendance.PutTimeCorrection{TimeCorrection: s})
	}

	put(attendance.TimeCorrectionOffered, 0)
	put(attendance.TimeCorrectionOffered, 0)
	c.done(attendance.PutTimeCorrection{})
	if n := len(c.timeCorrections()); n != 1 {
		t.Errorf("%d offers", n)
	}
	put(attendance.TimeCorrectionDeclined, 0)
	c.wantArrivals(2, wrong.At)
	if all := c.timeCorrections(); len(all) != 0 {
		t.Errorf("after the answer: %+v", all)
	}

	for i := range attendance.Millis(attendance.MaxTimeCorrections + 1) {
		put(attendance.TimeCorrectionOffered, i)
	}
	if all := c.timeCorrections(); len(all) != attendance.MaxTimeCorrections || all[0].From != w.correction.From-1 {
		t.Errorf("too many offers: %+v", all)
	}
	w.correction.Last = c.meta().Seq + 9
	c.refused(attendance.PutTimeCorrection{TimeCorrection: w.correction}, attendance.UnknownSeq)
}

func TestClockThatWasAheadHastensNoExpiryOfCoordinates(t *testing.T) {
	c := newGate(t)
	c.keep(0, 30)
	located := attendance.CheckIn{UserID: 2, Kind: attendance.In, Location: atHome}
	right := c.do(located)[0]
	w := c.setClockWrong(90 * attendance.DayMillis)
	wrong := c.do(located)[0]
	w.correct()

	c.pruneAfter(28 * attendance.DayMillis)
	if c.tap(right.Seq).Location != atHome {
		t.Error("coordinates are erased after 28 of 30 days")
	}
	c.pruneAfter(4 * attendance.DayMillis)
	if c.tap(right.Seq).Location == atHome || c.tap(wrong.Seq).Location == atHome {
		t.Error("coordinates are kept after 32 of 30 days")
	}
}

func TestTimeCorrectionLeavesADiscardedCheckInUncounted(t *testing.T) {
	c, day := newClass(t)
	day++
	c.now = attendance.DefaultParams().Zone.At(day, 6*60+20) - anHour
	w := c.setClockWrong(20 * aMinute)
	struck := c.do(arrivalOf(2), arrivalOf(2))[0]
	c.done(attendance.PutFact{Content: attendance.Correction{
		UserID: 2, Day: day, Session: 1, Reason: "other", Text: "x", After: c.meta().Seq,
		Discards: []attendance.Discard{{Kind: attendance.In, At: struck.At}},
	}})
	w.correct()
	c.now += 12 * anHour
	w.carryOut()
	if got := c.marks(day)[0].Code; got != attendance.Absent {
		t.Errorf("the day has %v", got)
	}
}

func TestTimeCorrectionKeepsTheTimeOfADeviceThatWasRight(t *testing.T) {
	for _, ahead := range []attendance.Millis{20 * aMinute, 40 * aDay} { // The latter makes the card too old.
		c := newGate(t)
		c.done(identify(2, attendance.Card, aCard))
		w := c.setClockWrong(ahead)
		c.now += 40 * aMinute
		right := c.now - ahead
		badge := attendance.Identifier{Kind: attendance.Card, Value: aCard}
		card := attendance.CheckIn{Badge: badge, Kind: attendance.In, ClientTime: right, ClaimTrusted: true}
		c.fromDevice(1, "k", card)
		w.correct()
		w.carryOut()
		c.wantArrivals(2, right)
	}
}

func TestTimeCorrectionFollowsAnUnknownCardToItsHolder(t *testing.T) {
	for _, registeredFirst := range []bool{true, false} {
		c := newGate(t)
		w := c.setClockWrong(-30 * aMinute)
		read := c.readCard(1, "first", aCard)
		c.readCard(1, "again", aCard)
		w.correct()
		if !registeredFirst {
			w.carryOut()
		}
		c.done(identify(2, attendance.Card, aCard))
		w.carryOut()
		c.wantArrivals(2, read.At+30*aMinute)

		c.erase(2)
		c.pruneAfter(0)
		if eventsContain(c, aCard) {
			t.Errorf("registered first %t: the card is left after the erasure", registeredFirst)
		}
	}
}
