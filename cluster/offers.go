package cluster

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

// This file computes the time corrections to propose after the cluster time has jumped. For example, a server starts at
// 06:40 with a clock that shows 13:40, and the clock is fixed five minutes later. The check-ins dated 13:40 to 13:45
// should then move back by seven hours.
//
// It uses these terms:
//
//   - A step is a jump of the time by more than attendance.MaxDrift.
//   - A run (attendance.ClockRun) is a period without a step or a restart. All its timestamps have the same error.
//   - A shift (attendance.TimeCorrection) is a time correction. It moves the times between From and Until by the amount
//     By.
//   - A run is checked if a time source, such as NTP, or a person has confirmed its time.
//   - An offer is a shift that an administrator must accept or decline. If By is 0, it suggests no amount.
//
// The error may be older than the current run. Each run gets its own offer, so that it can be declined separately.

const halfDay = attendance.DayMillis / 2

// maxShifted limits how far back a proposed correction reaches, because a running clock accumulates its error slowly.
const maxShifted = 7 * attendance.DayMillis

// isDrift reports whether a difference between two times is too small to count as a step.
func isDrift(d attendance.Millis) bool { return d.Abs() <= attendance.MaxDrift }

// TimeCorrections returns the time corrections that were proposed or in progress when the clock was last adjusted. It
// returns a cached slice without reading the database. The caller must not modify the slice.
func (n *Node) TimeCorrections() []attendance.TimeCorrection {
	if corrections := n.corrections.Load(); corrections != nil {
		return *corrections
	}
	return nil
}

// appendStep appends the commands that store a clock step and its time corrections. The leader must refuse other
// commands meanwhile (siteclock.Status.Paused), so that the state in tx stays current.
func appendStep(commands []attendance.Body, tx *store.ReadTx, step siteclock.Step) ([]attendance.Body, error) {
	all, err := tx.ClockRuns()
	if err != nil {
		return nil, err
	}
	next, current := step.Next, all.Current()
	// A step with Began 0 only confirms the current run. Skip it if no run is stored, or if the run is checked already.
	if next.Began == 0 && (len(all) == 0 || current.Checked) {
		return commands, nil
	}
	// Two records of a jump whose times differ by less than a minute describe the same jump.
	apart := max((next.Began - current.Began).Abs(), (next.After - current.After).Abs())
	if next.Step() != 0 && apart < attendance.MinuteMillis {
		return commands, nil // The previous leader has already stored this step.
	}

	// After a start, the previous run ended with the newest event. The step may name an earlier time, because the node
	// applied more entries after it had started.
	if next.IsStart && tx.Meta().Seq >= tx.Meta().FirstSeq {
		last, err := tx.Event(tx.Meta().Seq)
		if err != nil {
			return nil, err
		}
		next.After = max(next.After, last.At)
	}
	if next.Began != 0 {
		next.First = tx.Meta().Seq + 1
	}
	commands = append(commands, attendance.PutClockRun{ClockRun: next})

	// Propose the corrections. If the servers started with a time before the last stored time, the previous run was
	// ahead.
	correction := step.TimeCorrection
	if next.IsBehind() {
		correction = timeCorrectionBeforeStart(current, next)
	}
	if correction.By == 0 {
		return commands, nil
	}
	corrections, err := timeCorrectionsFor(tx, all, correction)
	if err != nil {
		return nil, err
	}
	for _, s := range corrections {
		commands = append(commands, attendance.PutTimeCorrection{TimeCorrection: s})
	}
	return commands, nil
}

// timeCorrectionBeforeStart returns the offer for the previous run, last, when the servers start with a time before the
// last stored time.
//
// The difference between these two times understates the error by the downtime. So if the difference roughly reverses
// the step that began the previous run, the offer reverses that step exactly. For example, a clock is set ahead by
// seven hours, and is correct again after a restart that takes one hour. The difference is six hours, but the offer is
// minus seven hours.
func timeCorrectionBeforeStart(last, next attendance.ClockRun) attendance.TimeCorrection {
	s := attendance.TimeCorrection{
		First: last.First, By: next.Began - next.After, State: attendance.TimeCorrectionOffered,
	}
	s.From, s.Until = last.Began, next.After+1
	if last.Began == 0 { // Only the times after the start are wrong for certain.
		s.From = next.Began
	}
	// off is the downtime that the reversal would imply. It is plausible from about zero up to a day.
	if off := last.Step() + s.By; -attendance.MaxDrift <= off && off < attendance.DayMillis {
		s.By = -last.Step()
	}
	return s
}

// timeCorrectionsFor returns all time corrections that follow from correcting the current run: amended open proposals,
// then proposals for earlier runs, and then the given correction. It omits new corrections that would move nothing.
func timeCorrectionsFor(
	tx *store.ReadTx, all attendance.ClockRuns, correction attendance.TimeCorrection,
) ([]attendance.TimeCorrection, error) {
	correction.Last = tx.Meta().Seq
	// The correction begins no earlier than the current run. shift.First may be too low, because it was read before the
	// node had applied all entries.
	if correction.First != 0 {
		correction.First = max(correction.First, all.Current().First)
	}
	earlier, origin := timeCorrectionsBefore(all, correction, tx.Params().Zone)
	corrections, err := amendOffers(tx, origin, correction)
	if err != nil {
		return nil, err
	}

	for _, s := range withOfflineScans(append(slices.Clip(earlier), correction)) {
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
		corrections = append(corrections, parts...)
	}
	return corrections, nil
}

// splitQueued splits a time correction in two: a proposal for its first card scans, which were queued before a restart,
// and the remainder. The device dated those scans before the restart, so their error may differ.
//
// For example, a scan is queued on Tuesday at 15:20. On Wednesday, the server starts with its clock at Tuesday 15:20,
// and decides the scan. That scan's time is correct, but Wednesday morning's scans wrongly show the same time.
func splitQueued(tx *store.ReadTx, s attendance.TimeCorrection) ([]attendance.TimeCorrection, error) {
	queued := s
	queued.Last, queued.State = 0, attendance.TimeCorrectionOffered
	for e, err := range tx.Shifted(s) {
		if err != nil {
			return nil, err
		}
		// WallClock marks a check-in that was queued across a restart, and OwnTime marks a time that the device
		// supplied. The queued part ends at the first event without WallClock.
		tap, _ := e.Detail.(attendance.Tap)
		if tap.WallClock && tap.OwnTime {
			queued.Last = min(e.Seq, s.Last)
		}
		if tap.WallClock {
			continue
		}
		// There is nothing to split if the correction covers no queued scans, or only such scans.
		if queued.Last == 0 || queued.Last == s.Last {
			break
		}
		s.First = queued.Last + 1
		return []attendance.TimeCorrection{queued, s}, nil
	}
	// A correction that covers only queued scans always needs an administrator's consent.
	if queued.Last != 0 {
		s.State = attendance.TimeCorrectionOffered
	}
	return []attendance.TimeCorrection{s}, nil
}

// withOfflineScans returns the shifts of consecutive runs, with an additional offer for each restart between two of
// them.
//
// That offer covers the cards that a kiosk scanned while the servers were off. The kiosk dates these scans with the
// time of the earlier run, but their events belong to the later run. They need a separate offer, because only one of
// the two runs may be wrong.
func withOfflineScans(chain []attendance.TimeCorrection) (all []attendance.TimeCorrection) {
	for i, s := range chain {
		if i > 0 {
			kept := attendance.TimeCorrection{
				First: s.First, Last: s.Last, By: chain[i-1].By, State: attendance.TimeCorrectionOffered,
			}
			// Cover at most the hour before the later run began, up to the last whole second.
			kept.From, kept.Until = max(chain[i-1].Until, s.From-attendance.HourMillis), s.From-s.From%1000
			all = append(all, kept)
		}
		all = append(all, s)
	}
	return all
}

// narrow returns the part of a time correction that is worth proposing: at most the last maxShifted of its span, and
// only the last hour if the machine seems to have been paused. origin is the run in which the error began. ok is false
// if that part would move nothing.
func narrow(
	tx *store.ReadTx, s attendance.TimeCorrection, origin attendance.ClockRun,
) (_ attendance.TimeCorrection, ok bool, err error) {
	if s.From < s.Until { // Round down, because some devices truncate the time of a scan to whole seconds.
		s.From -= s.From % 1000
	}
	// First 0 means that the first event must be looked up by its time.
	if s.Until-s.From > maxShifted {
		s.From, s.First = s.Until-maxShifted, 0
	}
	if s.First == 0 {
		if s.First, err = tx.FirstSince(s.From); err != nil {
			return s, false, err
		}
	}
	first, ok, err := tx.FirstShifted(s)
	// Only the correction of the current run is shortened further, and only after a pause of the machine.
	if err != nil || !ok || s.Last < tx.Meta().Seq || !wasPaused(origin, s, first.At, tx.Params().Zone) {
		return s, ok, err
	}

	s.State, s.From = attendance.TimeCorrectionOffered, max(s.From, s.Until-attendance.HourMillis)
	_, ok, err = tx.FirstShifted(s)
	return s, ok, err
}

// wasPaused reports whether a forward step suggests a virtual machine that was paused overnight, and whose clock was
// correct until then. For example, a machine runs from 06:40 to 15:20, and its clock jumps ahead by 15 hours when it
// resumes the next morning. Correcting the whole run would move the first day's scans into the night. first is the time
// of the earliest event that s would move.
func wasPaused(
	origin attendance.ClockRun, s attendance.TimeCorrection, first attendance.Millis, z attendance.Zone,
) bool {
	// The jump exceeds twelve hours, the run began with neither a backward step nor a stopped clock, and the correction
	// would move events into the night.
	return s.By > halfDay && origin.Step() >= 0 && !origin.MayHaveStoodStill(z) && movesIntoNight(first, s, z)
}

// movesIntoNight reports whether the interval between from and s.Until includes 04:00 after the correction, but not
// before it.
func movesIntoNight(from attendance.Millis, s attendance.TimeCorrection, z attendance.Zone) bool {
	const night = 4 * attendance.HourMillis
	hasNight := func(by attendance.Millis) bool {
		first, _ := z.Day(from + by - night)
		last, _ := z.Day(s.Until + by - night)
		return first != last
	}
	return hasNight(s.By) && !hasNight(0)
}

// timeCorrectionsBefore returns proposed corrections for the earlier runs that may share the current run's error,
// oldest first. It searches back across restarts, to the last step or confirmed time. origin is the run whose step
// introduced the error, or else the current run.
//
// For example, on Tuesday a PC starts with its clock at Monday 15:20, and restarts at 15:23. The clock is then set
// ahead by 15 hours. The run from 15:20 gets the same proposal. Monday morning's run gets no proposal, because its
// clock had kept running overnight.
func timeCorrectionsBefore(
	all attendance.ClockRuns, correction attendance.TimeCorrection, z attendance.Zone,
) (offers []attendance.TimeCorrection, origin attendance.ClockRun) {
	if !isDrift(all.Current().Began - correction.From) { // The run is not stored, or shift covers only its end.
		return nil, attendance.ClockRun{Began: correction.From, After: correction.From}
	}
	// Go back to the newest run that began with a step, or whose time is confirmed.
	first := len(all) - 1
	for first > 0 && all[first].IsStart && !all[first].Checked {
		first--
	}

	// A clock that was set back on Monday, and ahead by as much on Wednesday, was wrong in between.
	if !all[first].Checked && isDrift(all[first].Step()+correction.By) {
		for i := first; i < len(all)-1; i++ {
			offers = append(offers, all.Offer(i, correction.By))
		}
		return offers, all[first]
	}
	return offersOverRestarts(all[first:], correction, z), all.Current()
}

// offersOverRestarts returns offers for the earlier runs that only restarts separate from the current run, oldest
// first. The current run is the last of all, and shift is its correction. An offer suggests the same amount only if its
// run probably had the same error.
//
// There are two kinds of error. A clock that keeps running with a wrong time has the same error in every run. A clock
// with a flat battery stands still while the machine is off, so its error grows with each restart.
func offersOverRestarts(
	all attendance.ClockRuns, correction attendance.TimeCorrection, z attendance.Zone,
) []attendance.TimeCorrection {
	// A clock that stood still cannot be ahead, and is unlikely to be behind by a whole number of days. The argument of
	// isDrift is the distance of shift.By from the nearest whole number of days.
	isOfRunningClock := correction.By < 0 ||
		correction.By > halfDay && isDrift((correction.By+halfDay)%attendance.DayMillis-halfDay)
	hasStoodOvernight := !isOfRunningClock && correction.By > halfDay

	var offers []attendance.TimeCorrection
	// Go back run by run, until a run with a confirmed time, or a restart with the clock behind. isSameDay stays true
	// while every restart since run i has kept the date.
	isSameDay := true
	for i := len(all) - 2; i >= 0 && !all[i].Checked && !all[i+1].IsBehind(); i-- {
		offer, mayHaveStood := all.Offer(i, correction.By), all[i].MayHaveStoodStill(z)
		if correction.Until-offer.Until > maxShifted {
			break
		}
		isSameDay = isSameDay && all[i+1].MayHaveStoodStill(z)
		// Run i began on a new day, or with a jump of more than twelve hours, so its clock had accounted for the night.
		// If the correction would also move it into the night, its time is probably right.
		hasPassedNight := all[i].IsStart && !mayHaveStood || all[i].Step() > halfDay
		wouldBeNight := movesIntoNight(offer.From, correction, z)
		looksRight := hasPassedNight && wouldBeNight
		if hasStoodOvernight && isSameDay && looksRight { // The clock has stood still only after this run.
			break
		}

		// If the error of this run is uncertain, the administrator must supply the amount.
		hasSameError := isOfRunningClock || mayHaveStood && !wouldBeNight
		if !isSameDay || !hasSameError {
			offer.By = 0
		}
		offers = slices.Insert(offers, 0, offer)
	}
	return offers
}

// amendOffers returns the open offers that would move timestamps into the run into. It adds shift.By to their amounts,
// because that run has turned out to be wrong, too.
//
// For example, a clock is set from Monday 15:30 to Tuesday 15:30, and then back to Tuesday 06:50. Monday's check-ins
// are then wrong by 15 h 20 min instead of a day. An offer is declined if the steps cancel out, or if it came from a
// start whose own clock turns out to have been behind.
func amendOffers(
	tx *store.ReadTx, into attendance.ClockRun, correction attendance.TimeCorrection,
) ([]attendance.TimeCorrection, error) {
	all, err := tx.TimeCorrections()
	if err != nil {
		return nil, err
	}

	var amended []attendance.TimeCorrection
	for _, offer := range all {
		// lands is where the offer would move the end of its span. Skip the offers that are not open, suggest no
		// amount, or land more than half a day before the run.
		lands := offer.Until + offer.By
		if offer.State != attendance.TimeCorrectionOffered || offer.By == 0 || lands < into.Began-halfDay {
			continue
		}
		// Skip an offer that lands after the run. Skip all offers if the run began with an ordinary start.
		if lands > correction.Until+attendance.MaxDrift || into.IsStart && !into.IsBehind() {
			continue
		}

		offer.By += correction.By
		if isDrift(offer.By) || into.IsBehind() && offer.By > 0 {
			offer.State = attendance.TimeCorrectionDeclined
		}
		amended = append(amended, offer)
	}
	return amended, nil
}
