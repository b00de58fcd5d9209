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

// afterDecline returns the shifts after a person has declined the offer for a run. The offers without a suggestion
// for the earlier starts of that clock end with it, and a neighbour across a step may get one.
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

// wrongNeighbour returns the offer that follows if the run before the one with an index was right, or the zero
// value.
//
// A right clock is set back at 08:35, and has the right time again at the next start. So the times from the step to
// that start are wrong. If two steps cancel out, the leader ends the offer before the first. But if the times between
// them were right, that offer was due.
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

// offerIfByOldClock offers to shift the check-in that was just decided, if its device may have the time from before the
// last step. All such check-ins after one step share an offer.
//
// The clock is set from Monday 15:25 to Tuesday 06:52. A kiosk learns of that ten seconds later, and sends one more
// card with 15:25. A card that it has kept since Monday 15:25 looks the same, so a person decides.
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

// addToOffer stores the offer for one check-in. It extends the last one that is like it and begins at an event or
// later, unless that would cover others: a shift may have moved check-ins into its span since.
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

	all, _ = withinLimit(append(all, offer)) // It has an offer to drop.
	return a.PutShifts(all)
}
