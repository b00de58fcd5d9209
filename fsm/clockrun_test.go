package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// beginStretch moves the clock, and stores that as a start or as a step.
func (c *client) beginStretch(by attendance.Millis, isStart bool) attendance.ClockRun {
	c.t.Helper()
	s := attendance.ClockRun{First: c.meta().Seq + 1, After: c.now, Began: c.now + by, IsStart: isStart}
	c.now += by
	if by < 0 {
		c.done(attendance.SetClock{Clock: c.now})
	}
	c.done(attendance.PutClockRun{ClockRun: s})
	return s
}

func (c *client) sendCardOf(key string, at attendance.Millis) attendance.Outcome {
	badge := attendance.Identifier{Kind: attendance.Card, Value: aCard}
	card := attendance.CheckIn{Badge: badge, Kind: attendance.In, ClientTime: at, ClaimTrusted: true}
	return c.fromDevice(1, key, card)
}

func TestStateKeepsTheLastClockRuns(t *testing.T) {
	c := newGate(t)
	var want attendance.ClockRuns
	for range attendance.MaxClockRuns + 2 {
		want = append(want, c.beginStretch(anHour, true))
	}
	c.done(attendance.PutClockRun{ClockRun: attendance.ClockRun{Checked: true}})
	want[len(want)-1].Checked = true
	future := attendance.ClockRun{First: c.meta().Seq + 2, Began: c.now, After: c.now}
	c.refused(attendance.PutClockRun{ClockRun: future}, attendance.UnknownSeq)

	view(t, c.Machine, func(r *store.ReadTx) {
		if got, err := r.ClockRuns(); err != nil || !slices.Equal(got, want[2:]) {
			t.Errorf("stretches %+v, want %+v: %v", got, want[2:], err)
		}
	})
}

func TestCardsWithTheTimeBeforeAStepShareAProposedCorrection(t *testing.T) {
	const by = 15 * anHour
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	before := c.now
	c.beginStretch(anHour, true)
	c.now += anHour
	step := c.beginStretch(by, false)
	c.now += anHour

	c.sendCardOf("from before the start", before)
	c.sendCardOf("by a right clock, before the step", step.Began-20*aMinute)
	c.sendCardOf("by the new clock", step.Began+30*aMinute)
	if all := c.timeCorrections(); len(all) != 0 {
		t.Fatalf("offers for right times: %+v", all)
	}
	c.sendCardOf("kept by the old clock", step.After-10*aMinute)
	last := c.now
	c.sendCardOf("just now by the old clock", last-by)

	all := c.timeCorrections()
	if len(all) != 1 {
		t.Fatalf("offers: %+v", all)
	}
	all[0].State = attendance.TimeCorrectionRunning
	c.done(attendance.PutTimeCorrection{TimeCorrection: all[0]})
	c.wantArrivals(2, before, step.Began-20*aMinute, step.Began-10*aMinute, step.Began+30*aMinute, last)
}

func TestCardWithTheTimeBeforeTwoQuickStepsGetsAProposedCorrection(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	c.beginStretch(anHour, true)
	c.now += anHour
	c.beginStretch(14*anHour, false)
	c.beginStretch(anHour, false)
	c.sendCardOf("by the old clock", c.now-15*anHour)

	if all := c.timeCorrections(); len(all) != 1 || all[0].By != 15*anHour {
		t.Errorf("offers %+v, want one by 15 hours", all)
	}
}

func TestDecliningTheRunBeforeAStepProposesCorrectingTheRunAfterIt(t *testing.T) {
	for _, isRestarted := range []bool{false, true} {
		c := newGate(t)
		c.done(identify(2, attendance.Card, aCard))
		first := c.beginStretch(anHour, true)
		c.readCard(1, "right", aCard)
		step := c.beginStretch(-anHour, false)
		c.readCard(1, "wrong", aCard)

		var want []attendance.TimeCorrection
		if isRestarted {
			want = append(want, attendance.ClockRuns{step, c.beginStretch(aDay, true)}.Offer(0, anHour))
		}
		c.decline(attendance.ClockRuns{first, step}.Offer(0, -anHour))
		if got := c.timeCorrections(); !slices.Equal(got, want) {
			t.Errorf("restarted %t: offers %+v, want %+v", isRestarted, got, want)
		}
	}
}

func TestDecliningTheRunBetweenOppositeStepsProposesCorrectingTheRunBefore(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	all := attendance.ClockRuns{c.beginStretch(anHour, true)}
	for _, by := range []attendance.Millis{-anHour, anHour} {
		c.readCard(1, fmt.Sprint(by), aCard)
		all = append(all, c.beginStretch(by, false))
	}

	c.decline(all.Offer(1, anHour))
	if got := c.timeCorrections(); !slices.Equal(got, []attendance.TimeCorrection{all.Offer(0, -anHour)}) {
		t.Errorf("offers %+v, want that of the first stretch", got)
	}
}

func TestDecliningAClockRunEndsTheOpenQuestionsAboutEarlierOnes(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	var all attendance.ClockRuns
	for day := range 4 {
		all = append(all, c.beginStretch(aDay, true))
		c.readCard(1, fmt.Sprint(day), aCard)
	}
	for i := range 3 {
		c.done(attendance.PutTimeCorrection{TimeCorrection: all.Offer(i, 0)})
	}

	c.decline(all.Offer(1, 0))
	if got := c.timeCorrections(); !slices.Equal(got, []attendance.TimeCorrection{all.Offer(2, 0)}) {
		t.Errorf("offers %+v, want only the newest", got)
	}
}

func TestOperatorsDeclineActsAsAPersonsAndTheLeadersDoesNot(t *testing.T) {
	for key, left := range map[string]int{"operator": 0, "": 1} {
		c := newGate(t)
		c.done(identify(2, attendance.Card, aCard))
		var all attendance.ClockRuns
		for day := range 3 {
			all = append(all, c.beginStretch(aDay, true))
			c.readCard(1, fmt.Sprint(day), aCard)
		}
		c.done(attendance.PutTimeCorrection{TimeCorrection: all.Offer(0, 0)})

		declined := all.Offer(1, 0)
		declined.State = attendance.TimeCorrectionDeclined
		c.send(attendance.SystemCommand("n1", key, attendance.PutTimeCorrection{TimeCorrection: declined}))
		if got := c.timeCorrections(); len(got) != left {
			t.Errorf("key %q: offers %+v, want %d", key, got, left)
		}
	}
}

func (c *client) decline(s attendance.TimeCorrection) {
	s.State = attendance.TimeCorrectionDeclined
	answer := command(attendance.PutTimeCorrection{TimeCorrection: s})
	answer.Principal = attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}
	c.send(answer)
}

func TestTimeCorrectionFindsADuplicateThatAnotherHasDecidedAgain(t *testing.T) {
	const by = 15 * anHour
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	all := attendance.ClockRuns{c.beginStretch(anHour, true)}
	first := c.readCard(1, "before the restart", aCard)
	all = append(all, c.beginStretch(aMinute, true))
	second := c.now
	c.sendCardOf("after it", second)
	all = append(all, c.beginStretch(by, false))

	for i, by := range []attendance.Millis{by - anHour, by} {
		s := all.Offer(i, by)
		s.State = attendance.TimeCorrectionRunning
		c.done(attendance.PutTimeCorrection{TimeCorrection: s})
	}
	c.wantArrivals(2, first.At+by-anHour, second+by)
}

func TestProposedCorrectionForADeviceOmitsCheckInsThatWereAlreadyMoved(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	start := c.beginStretch(anHour, true)
	c.now += 2 * anHour
	right := c.readCard(1, "received", aCard).At - anHour
	c.now += anHour
	step := c.beginStretch(-anHour, false)
	c.sendCardOf("first kept", start.Began+10*aMinute)
	accepted := attendance.ClockRuns{start, step}.Offer(0, -anHour)
	accepted.State = attendance.TimeCorrectionRunning
	c.done(attendance.PutTimeCorrection{TimeCorrection: accepted})
	c.sendCardOf("second kept", start.Began+90*aMinute)

	for _, s := range c.timeCorrections() {
		s.State = attendance.TimeCorrectionRunning
		c.done(attendance.PutTimeCorrection{TimeCorrection: s})
	}
	c.wantArrivals(2, start.Began-50*aMinute, start.Began+30*aMinute, right)
}
