package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// putClockRun begins a run, or marks the current one as checked.
func (a *applier) putClockRun(b attendance.PutClockRun) (attendance.Reason, error) {
	all, err := a.ClockRuns()
	if err != nil {
		return attendance.NoReason, err
	}
	if b.First > a.Meta().Seq+1 {
		return attendance.UnknownSeq, nil
	}

	if b.Began != 0 {
		all = append(all, b.ClockRun)
	} else if len(all) > 0 {
		all[len(all)-1].Checked = true
	}
	return attendance.NoReason, a.PutClockRuns(all[max(0, len(all)-attendance.MaxClockRuns):])
}

// afterDecline returns the time corrections that remain after a person has declined the proposed correction for a clock
// run. It drops the proposals for earlier starts of the same clock that suggest no amount. It may add a proposal for a
// neighbouring run across a clock step; see wrongNeighbour.
func (a *applier) afterDecline(shifts []attendance.Shift, declined attendance.Shift) ([]attendance.Shift, error) {
	all, err := a.ClockRuns()
	if err != nil {
		return nil, err
	}
	next := all.After(declined)
	if next < 0 {
		return shifts, nil
	}
	shifts = slices.DeleteFunc(shifts, func(s attendance.Shift) bool {
		stepsBetween := slices.ContainsFunc(all, func(x attendance.ClockRun) bool {
			return x.Step() != 0 && s.Last < x.First && x.First <= declined.First
		})
		isEarlier := s.Last < declined.First && all.After(s) >= 0 && !stepsBetween
		return s.State == attendance.ShiftOffered && s.By == 0 && isEarlier
	})

	offer := wrongNeighbour(all, next)
	if _, ok, err := a.FirstShifted(offer); err != nil || !ok {
		return shifts, err
	}
	return append(slices.DeleteFunc(shifts, offer.Answers), offer), nil
}

// wrongNeighbour returns the proposed correction that follows if the run before all[next] had the correct time, or the
// zero value.
//
// For example, a correct clock is set back at 08:35, and is correct again at the next start. The times from the step to
// that start are then wrong. If two steps cancel out, the leader drops the proposal for the run before the first step.
// That proposal is needed after all if the times between the steps were correct.
func wrongNeighbour(all attendance.ClockRuns, next int) attendance.Shift {
	step := all[next].Step()
	if step == 0 {
		return attendance.Shift{}
	}
	if next >= 2 && (all[next-1].Step()+step).Abs() <= attendance.MaxDrift {
		return all.Offer(next-2, all[next-1].Step())
	}
	if next+1 < len(all) && all[next+1].IsStart && !all[next].Checked {
		return all.Offer(next, -step)
	}
	return attendance.Shift{}
}

// offerIfByOldClock proposes a time correction for the check-in that was just decided, if its device may still use the
// time from before the last clock step. All such check-ins after one step share a proposal.
//
// For example, the clock is set from Monday 15:25 to Tuesday 06:52. A kiosk learns the new time ten seconds later, and
// meanwhile sends another scan dated 15:25. A scan that the kiosk has buffered since Monday 15:25 looks the same, so a
// person decides.
func (a *applier) offerIfByOldClock(tap attendance.Tap, seq uint64) error {
	const minDelay = attendance.MinuteMillis
	if a.level < attendance.ClockRunLevel || !tap.ClaimTrusted || tap.At > tap.Claim-minDelay {
		return nil
	}
	runs, err := a.ClockRuns()
	if err != nil || len(runs) < 2 {
		return err
	}

	old, by := beforeLastSteps(runs)
	now := runs.Current()
	fitsOld := old.Began <= tap.At && tap.At+by <= tap.Claim+minDelay
	if by == 0 || !fitsOld || tap.At >= now.Began || tap.Claim-now.Began > attendance.DayMillis {
		return nil
	}

	offer := attendance.Shift{First: seq, Last: seq, By: by, State: attendance.ShiftOffered}
	offer.From, offer.Until = old.Began, tap.At+1
	return a.addToOffer(offer, now.First)
}

// beforeLastSteps returns the run before the last step, and by how much the clock was set ahead since. That is 0
// after a start. Steps within a few seconds are one for a kiosk, which reads the time three times a minute.
func beforeLastSteps(all attendance.ClockRuns) (old attendance.ClockRun, by attendance.Millis) {
	const unseen = 10_000
	for i := len(all) - 1; i > 0 && !all[i].IsStart; i-- {
		old, by = all[i-1], by+all[i].Step()
		if all[i].After-old.Began > unseen {
			break
		}
	}
	if by.Abs() <= attendance.MaxDrift {
		return old, 0
	}
	return old, by
}

// addToOffer stores the proposed correction for one check-in. It extends the last proposal that has the same From and
// begins at the event since or later, unless that proposal would then cover other check-ins. A time correction may have
// moved check-ins into its span in the meantime.
func (a *applier) addToOffer(offer attendance.Shift, since uint64) error {
	all, err := a.Shifts()
	if err != nil {
		return err
	}
	for i, s := range slices.Backward(all) {
		if s.State != attendance.ShiftOffered || s.First < since || s.From != offer.From {
			continue
		}
		s.Last, s.Until = offer.Last, max(s.Until, offer.Until)
		between := s
		between.First, between.Last = all[i].Last+1, offer.First-1
		_, coversOthers, err := a.FirstShifted(between)
		if err != nil {
			return err
		}
		if coversOthers && len(all) < attendance.MaxShifts {
			break
		}
		all[i] = s
		return a.PutShifts(all)
	}

	all, _ = withinLimit(append(all, offer)) // It contains a proposal that can be dropped.
	return a.PutShifts(all)
}
