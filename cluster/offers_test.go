package cluster

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/faults"
)

func TestCorrectionReachesBackOverRestartsToTheLastCheck(t *testing.T) {
	t.Parallel()
	type amounts []attendance.Millis
	const minute, hour = attendance.MinuteMillis, attendance.HourMillis
	const day = attendance.DayMillis
	zone := attendance.DefaultParams().Zone
	monday := func(h, m attendance.Millis) attendance.Millis { return zone.Start(20822) + h*hour + m*minute }
	start := func(after, began attendance.Millis) attendance.ClockRun {
		return attendance.ClockRun{After: after, Began: began, IsStart: true}
	}
	checked := func(s attendance.ClockRun) attendance.ClockRun {
		s.Checked = true
		return s
	}
	var (
		morning   = start(monday(15, 0)-3*day, monday(6, 40))
		restart   = start(monday(7, 0), monday(7, 2))
		noon      = start(monday(12, 0), monday(12, 2))
		flat      = start(monday(15, 0), monday(15, 20)) // on Tuesday
		again     = start(monday(15, 22), monday(15, 23))
		tuesday   = start(monday(15, 0), monday(6, 40)+day)
		ranOn     = start(monday(23, 35)-day, monday(14, 50)) // really in the morning
		setBack   = attendance.ClockRun{After: monday(8, 35), Began: monday(7, 35)}
		setByHand = attendance.ClockRun{After: monday(15, 25) - 3*day, Began: monday(6, 50)}
	)
	const night = 15*hour + 25*minute

	for name, c := range map[string]struct {
		all  attendance.ClockRuns
		by   attendance.Millis
		want amounts // for the last runs before the current one; 0 is no suggestion
	}{
		"stood still":                   {attendance.ClockRuns{morning, flat}, night, nil},
		"stood still, and restarted":    {attendance.ClockRuns{morning, flat, again}, night, amounts{night}},
		"ran on, and restarted":         {attendance.ClockRuns{ranOn, flat}, night, amounts{0}},
		"checked before the restart":    {attendance.ClockRuns{morning, checked(flat), again}, night, nil},
		"checked after the restart":     {attendance.ClockRuns{morning, flat, checked(again)}, night, nil},
		"restarted on the day before":   {attendance.ClockRuns{morning, noon, flat}, night, amounts{0}},
		"ahead, and restarted":          {attendance.ClockRuns{morning, restart}, -hour, amounts{-hour}},
		"a day behind, and restarted":   {attendance.ClockRuns{morning, restart}, day, amounts{day}},
		"slow, or still in a power cut": {attendance.ClockRuns{morning, restart}, hour, amounts{0}},
		"set by hand, and a power cut":  {attendance.ClockRuns{setByHand, noon}, hour, amounts{0}},
		"ahead since some morning":      {attendance.ClockRuns{morning, tuesday}, -7 * hour, amounts{0}},
		"set by hand, and stood still":  {attendance.ClockRuns{setByHand, flat}, night, nil},
		"set back on the day before":    {attendance.ClockRuns{morning, setBack, tuesday}, hour, amounts{hour}},
	} {
		for i := range c.all {
			c.all[i].First = uint64(10 * (i + 1))
		}
		began := c.all.Current().Began
		correction := attendance.TimeCorrection{Span: attendance.Span{From: began, Until: began + 2*minute}, By: c.by}
		offers, _ := timeCorrectionsBefore(c.all, correction, zone)

		var want []attendance.TimeCorrection
		for i, by := range c.want {
			want = append(want, c.all.Offer(len(c.all)-1-len(c.want)+i, by))
		}
		if !slices.Equal(offers, want) {
			t.Errorf("%s: %+v, want %+v", name, offers, want)
		}
	}
}

// tomorrow is a single node whose clock a test sets to times of the next day.
type tomorrow struct {
	*group
	faults *faults.Faults
	day    attendance.Day
}

func newTomorrow(t *testing.T) tomorrow {
	g, f := newAlone(t)
	// The node's first start must lie on an earlier day, also if midnight passes before its first restart.
	today, _ := attendance.DefaultParams().Zone.Day(attendance.MillisOf(time.Now().Add(time.Hour)))
	return tomorrow{g, f, today + 1}
}

// offset returns the error of a clock that shows a time of tomorrow. 30:00 is 06:00 on the day after.
func (n tomorrow) offset(hours, minutes attendance.Minute) time.Duration {
	return time.Until(attendance.DefaultParams().Zone.At(n.day, hours*60+minutes).Time())
}

func (n tomorrow) startAt(hours, minutes attendance.Minute) {
	n.restartWith(n.faults, n.offset(hours, minutes))
}

// setTo sets the clock, and waits until the node has stored that.
func (n tomorrow) setTo(hours, minutes attendance.Minute) {
	n.faults.Set(faults.State{ClockSeconds: int64(n.offset(hours, minutes) / time.Second)})
	n.nodes[0].keepTime()
	n.await("the step is stored", func() bool { return !n.nodes[0].Status().Time.Paused })
	n.arrival(1)
}

// wantOffers checks how many check-ins each proposed correction would move, and by how many hours.
func (n tomorrow) wantOffers(want ...string) {
	n.t.Helper()
	var got []string
	for _, s := range n.timeCorrections() {
		got = append(got, fmt.Sprintf("%d by %.0f", n.countShifted(s), s.By.Duration().Hours()))
	}
	if !slices.Equal(got, want) {
		n.t.Errorf("offers %q, want %q", got, want)
	}
}

func TestCorrectionCoversTheCheckInsBeforeARestart(t *testing.T) {
	t.Parallel()
	n := newTomorrow(t)
	n.startAt(6, 40)
	n.checkIn(0, 1, "right")
	n.startAt(15, 20)
	n.checkIn(0, 1, "before the restart")
	n.checkIn(0, 2, "before the restart")
	n.startAt(15, 23)
	n.checkIn(0, 3, "after it")
	n.setTo(30, 25)
	n.wantOffers("2 by 15", "1 by 15")
	for _, s := range n.timeCorrections() {
		if s.From%1000 != 0 {
			t.Errorf("%+v misses a card that is dated with the whole second of the start", s)
		}
	}
}

func TestStepThatTakesBackAMistakeCoversTheTimeInBetween(t *testing.T) {
	t.Parallel()
	n := newTomorrow(t)
	n.startAt(8, 35)
	n.checkIn(0, 1, "right")
	n.setTo(7, 35)
	n.wantOffers("1 by -1")
	n.checkIn(0, 2, "wrong")
	n.checkIn(0, 3, "wrong")
	n.startAt(29, 40)
	n.checkIn(0, 1, "wrong on the next day")
	n.setTo(30, 40)
	n.wantOffers("2 by 1", "1 by 1")
}

func TestStartBehindTheStoredTimeProposesCorrectingTheLastClockRun(t *testing.T) {
	t.Parallel()
	n := newTomorrow(t)
	n.startAt(6, 40)
	n.checkIn(0, 1, "right")
	n.setTo(8, 40)
	n.checkIn(0, 2, "wrong")
	n.checkIn(0, 3, "wrong")
	n.startAt(7, 0)
	n.checkIn(0, 1, "right again")
	n.wantOffers("2 by -2")
}

func TestCorrectionAfterAnOvernightPauseOmitsEarlierCheckIns(t *testing.T) {
	t.Parallel()
	n := newTomorrow(t)
	n.startAt(6, 40)
	n.checkIn(0, 1, "in the morning")
	for at := attendance.Minute(6*60 + 45); at <= 15*60; at += 9 {
		n.setTo(0, at)
	}
	n.setTo(30, 40)
	n.wantOffers()
}

func TestCardsFromARestartGetTheirOwnCorrection(t *testing.T) {
	t.Parallel()
	const minute = attendance.MinuteMillis
	offer := func(first uint64, from, until, by attendance.Millis) attendance.TimeCorrection {
		s := attendance.TimeCorrection{
			First: first, Last: first + 9, By: by * minute, State: attendance.TimeCorrectionOffered,
		}
		s.From, s.Until = from*minute, until*minute
		return s
	}
	before, after := offer(10, 400, 410, 0), offer(20, 440, 450, -12)
	after.State = attendance.TimeCorrectionRunning
	kept := offer(20, 410, 440, 0)
	got := withOfflineScans([]attendance.TimeCorrection{before, after})
	want := []attendance.TimeCorrection{before, kept, after}
	if !slices.Equal(got, want) {
		t.Errorf("offers %+v, want %+v", got, want)
	}

	all := attendance.ClockRuns{{First: 10, Began: before.From}, {First: 20, Began: after.From}, {First: 30}}
	if ofKept, ofAfter := all.After(kept), all.After(after); ofKept != -1 || ofAfter != 2 {
		t.Errorf("the stretches after them are %d and %d, want -1 and 2", ofKept, ofAfter)
	}
}
