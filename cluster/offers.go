package cluster

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

// This file computes the time corrections to propose after a step of the cluster time. Each clock run gets its own
// proposal, so that an administrator can accept or reject it separately.

const halfDay = attendance.DayMillis / 2

// maxShifted limits how far back a proposed correction reaches, because a running clock accumulates its error slowly.
const maxShifted = 7 * attendance.DayMillis

func isDrift(d attendance.Millis) bool { return d.Abs() <= attendance.MaxDrift }

// Shifts returns the time corrections that were proposed or in progress when the clock was last adjusted. It returns a
// cached slice without reading the database. The caller must not modify the slice.
func (n *Node) Shifts() []attendance.Shift {
	if shifts := n.shifts.Load(); shifts != nil {
		return *shifts
	}
	return nil
}

// appendStep appends the commands that store a clock step and its time corrections. The leader must be paused.
func appendStep(commands []attendance.Body, tx *store.ReadTx, step siteclock.Step) ([]attendance.Body, error) {
	all, err := tx.ClockRuns()
	if err != nil {
		return nil, err
	}
	next, current := step.Next, all.Current()
	if next.Began == 0 && (len(all) == 0 || current.Checked) {
		return commands, nil
	}
	apart := max((next.Began - current.Began).Abs(), (next.After - current.After).Abs())
	if next.Step() != 0 && apart < attendance.MinuteMillis {
		return commands, nil // The last leader has stored it.
	}

	if next.IsStart && tx.Meta().Seq >= tx.Meta().FirstSeq { // The state may have lacked entries at the start.
		last, err := tx.Event(tx.Meta().Seq)
		if err != nil {
			return nil, err
		}
		next.After = max(next.After, last.At)
	}
	if next.Began != 0 {
		next.First = tx.Meta().Seq + 1
	}
	if tx.Meta().Level >= attendance.ClockRunLevel {
		commands = append(commands, attendance.PutClockRun{ClockRun: next})
	}

	shift := step.Shift
	if next.IsBehind() {
		shift = shiftBeforeStart(current, next)
	}
	if shift.By == 0 {
		return commands, nil
	}
	shifts, err := shiftsFor(tx, all, shift)
	if err != nil {
		return nil, err
	}
	for _, s := range shifts {
		commands = append(commands, attendance.PutShift{Shift: s})
	}
	return commands, nil
}

// shiftBeforeStart returns the proposed correction for the previous run, when a node starts with a time before the
// stored time. The difference between the two times omits the downtime. So if it roughly reverses the previous run's
// step, the size of that step is proposed instead.
func shiftBeforeStart(last, next attendance.ClockRun) attendance.Shift {
	s := attendance.Shift{First: last.First, By: next.Began - next.After, State: attendance.ShiftOffered}
	s.From, s.Until = last.Began, next.After+1
	if last.Began == 0 { // Only the times after the start are wrong for certain.
		s.From = next.Began
	}
	if off := last.Step() + s.By; -attendance.MaxDrift <= off && off < attendance.DayMillis {
		s.By = -last.Step()
	}
	return s
}

// shiftsFor returns all time corrections that follow from correcting the current run: amended open proposals, then
// proposals for earlier runs, and then the given correction. It omits new corrections that would move nothing.
func shiftsFor(tx *store.ReadTx, all attendance.ClockRuns, shift attendance.Shift) ([]attendance.Shift, error) {
	shift.Last = tx.Meta().Seq
	if shift.First != 0 { // The state may have lacked entries at the start.
		shift.First = max(shift.First, all.Current().First)
	}
	earlier, origin := shiftsBefore(all, shift, tx.Params().Zone)
	shifts, err := amendOffers(tx, origin, shift)
	if err != nil {
		return nil, err
	}

	for _, s := range withKeptCards(append(slices.Clip(earlier), shift)) {
		s, ok, err := narrow(tx, s, origin)
		if err != nil {
			return nil, err
		}
		if !ok {
			continue
		}
		parts, err := splitQueued(tx, s)
		if err != nil {
			return nil, err
		}
		shifts = append(shifts, parts...)
	}
	return shifts, nil
}

// splitQueued splits a time correction in two: a proposal for its first card scans, which were queued before a restart,
// and the remainder. The device dated those scans before the restart, so their error may differ.
//
// For example, a scan is queued on Tuesday at 15:20. On Wednesday, the server starts with its clock at Tuesday 15:20,
// and decides the scan. That scan's time is correct, but Wednesday morning's scans wrongly show the same time.
func splitQueued(tx *store.ReadTx, s attendance.Shift) ([]attendance.Shift, error) {
	queued := s
	queued.Last, queued.State = 0, attendance.ShiftOffered
	for e, err := range tx.Shifted(s) {
		if err != nil {
			return nil, err
		}
		tap, _ := e.Detail.(attendance.Tap)
		if tap.WallClock && tap.OwnTime {
			queued.Last = min(e.Seq, s.Last)
		}
		if tap.WallClock {
			continue
		}
		if queued.Last == 0 || queued.Last == s.Last {
			break
		}
		s.First = queued.Last + 1
		return []attendance.Shift{queued, s}, nil
	}
	if queued.Last != 0 {
		s.State = attendance.ShiftOffered
	}
	return []attendance.Shift{s}, nil
}

// withKeptCards adds a proposed correction for each restart between two runs. While the servers are off, a kiosk dates
// its scans with the first run's time, and it sends them in the second run. Either run alone may be wrong.
func withKeptCards(chain []attendance.Shift) (all []attendance.Shift) {
	for i, s := range chain {
		if i > 0 {
			kept := attendance.Shift{First: s.First, Last: s.Last, By: chain[i-1].By, State: attendance.ShiftOffered}
			kept.From, kept.Until = max(chain[i-1].Until, s.From-attendance.HourMillis), s.From-s.From%1000
			all = append(all, kept)
		}
		all = append(all, s)
	}
	return all
}

// narrow returns the part of a time correction that is worth proposing. ok is false if that part would move nothing.
func narrow(tx *store.ReadTx, s attendance.Shift, origin attendance.ClockRun) (_ attendance.Shift, ok bool, err error) {
	if s.From < s.Until { // A device with whole seconds dates a card of the first second before the beginning.
		s.From -= s.From % 1000
	}
	if s.Until-s.From > maxShifted {
		s.From, s.First = s.Until-maxShifted, 0
	}
	if s.First == 0 {
		if s.First, err = tx.FirstSince(s.From); err != nil {
			return s, false, err
		}
	}
	first, ok, err := tx.FirstShifted(s)
	if err != nil || !ok || s.Last < tx.Meta().Seq || !wasPaused(origin, s, first.At, tx.Params().Zone) {
		return s, ok, err
	}

	s.State, s.From = attendance.ShiftOffered, max(s.From, s.Until-attendance.HourMillis)
	_, ok, err = tx.FirstShifted(s)
	return s, ok, err
}

// wasPaused reports whether a forward step suggests a virtual machine that was paused overnight. Correcting the whole
// run would move its scans from 06:40 to 15:20 into the night. Only the last scans can have followed the pause.
func wasPaused(origin attendance.ClockRun, s attendance.Shift, first attendance.Millis, z attendance.Zone) bool {
	return s.By > halfDay && origin.Step() >= 0 && !origin.MayHaveStoodStill(z) && movesIntoNight(first, s, z)
}

// movesIntoNight reports whether the interval between from and s.Until includes 04:00 after the correction, but not
// before it.
func movesIntoNight(from attendance.Millis, s attendance.Shift, z attendance.Zone) bool {
	const night = 4 * attendance.HourMillis
	hasNight := func(by attendance.Millis) bool {
		first, _ := z.Day(from + by - night)
		last, _ := z.Day(s.Until + by - night)
		return first != last
	}
	return hasNight(s.By) && !hasNight(0)
}

// shiftsBefore returns proposed corrections for the earlier runs that may share the current run's error, oldest first.
// It searches back across restarts, to the last step or confirmed time. origin is the run whose step introduced the
// error, or else the current run.
//
// For example, on Tuesday a PC starts with its clock at Monday 15:20, and restarts at 15:23. The clock is then set
// ahead by 15 hours. The run from 15:20 gets the same proposal. Monday morning's run gets no proposal, because its
// clock had kept running overnight.
func shiftsBefore(
	all attendance.ClockRuns, shift attendance.Shift, z attendance.Zone,
) (offers []attendance.Shift, origin attendance.ClockRun) {
	if !isDrift(all.Current().Began - shift.From) { // The run is not stored, or a source has vouched for a part.
		return nil, attendance.ClockRun{Began: shift.From, After: shift.From}
	}
	first := len(all) - 1
	for first > 0 && all[first].IsStart && !all[first].Checked {
		first--
	}

	// A clock that was set back on Monday, and ahead by as much on Wednesday, was wrong in between.
	if !all[first].Checked && isDrift(all[first].Step()+shift.By) {
		for i := first; i < len(all)-1; i++ {
			offers = append(offers, all.Offer(i, shift.By))
		}
		return offers, all[first]
	}
	return offersOverRestarts(all[first:], shift, z), all.Current()
}

// offersOverRestarts returns proposed corrections for the runs that only restarts separate from the current run.
func offersOverRestarts(all attendance.ClockRuns, shift attendance.Shift, z attendance.Zone) []attendance.Shift {
	// A clock that stands still gets neither ahead, nor behind by whole days.
	isOfRunningClock := shift.By < 0 || shift.By > halfDay && isDrift((shift.By+halfDay)%attendance.DayMillis-halfDay)
	hasStoodOvernight := !isOfRunningClock && shift.By > halfDay

	var offers []attendance.Shift
	isSameDay := true
	for i := len(all) - 2; i >= 0 && !all[i].Checked && !all[i+1].IsBehind(); i-- {
		offer, mayHaveStood := all.Offer(i, shift.By), all[i].MayHaveStoodStill(z)
		if shift.Until-offer.Until > maxShifted {
			break
		}
		isSameDay = isSameDay && all[i+1].MayHaveStoodStill(z)
		hasPassedNight := all[i].IsStart && !mayHaveStood || all[i].Step() > halfDay
		wouldBeNight := movesIntoNight(offer.From, shift, z)
		looksRight := hasPassedNight && wouldBeNight
		if hasStoodOvernight && isSameDay && looksRight { // The clock has stood still only after this run.
			break
		}

		// The error may have begun at a start, or with a power cut. Only a person knows that.
		hasSameError := isOfRunningClock || mayHaveStood && !wouldBeNight
		if !isSameDay || !hasSameError {
			offer.By = 0
		}
		offers = slices.Insert(offers, 0, offer)
	}
	return offers
}

// amendOffers returns the open proposals that would move data into a run, adjusted by that run's own correction.
//
// For example, a clock is set from Monday 15:30 to Tuesday 15:30, and then to 06:50. Monday's check-ins are now wrong
// by 15 h 20 min instead of a day. A proposal is declined if the steps cancel out, or if it came from a start whose own
// clock turns out to have been slow.
func amendOffers(tx *store.ReadTx, into attendance.ClockRun, shift attendance.Shift) ([]attendance.Shift, error) {
	all, err := tx.Shifts()
	if err != nil {
		return nil, err
	}

	var amended []attendance.Shift
	for _, offer := range all {
		lands := offer.Until + offer.By
		if offer.State != attendance.ShiftOffered || offer.By == 0 || lands < into.Began-halfDay {
			continue
		}
		if lands > shift.Until+attendance.MaxDrift || into.IsStart && !into.IsBehind() {
			continue
		}

		offer.By += shift.By
		if isDrift(offer.By) || into.IsBehind() && offer.By > 0 {
			offer.State = attendance.ShiftDeclined
		}
		amended = append(amended, offer)
	}
	return amended, nil
}
