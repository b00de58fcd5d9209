package siteclock

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file computes the cluster time, the one time that all nodes use, from the voters' system clocks. Any of them may
// be wrong: after a power cut, a server with a flat battery may show 2010. It uses these terms:
//
//   - The replicated clock is the latest timestamp that a leader has written to the log.
//   - A clock is confirmed (or checked) if a time source such as NTP synchronizes it, or an operator has entered it.
//   - A step is a change of the cluster time by more than Tolerance.
//   - A run is the period of continuous time since the last startup or step.
//   - A time correction (attendance.TimeCorrection) moves the events that a wrong clock has dated. After a step from
//     06:00 to 07:00, it moves a check-in from 05:50 to 06:50.
//
// In the functions below, reading is the system clock, and now is the cluster time before the adjustment.

const (
	// Tolerance is the largest difference that is attributed to clock drift. A larger change is a step.
	Tolerance = attendance.MaxDrift
	// MaxSplit is the largest difference at which two clocks still agree. If two equally trusted clocks differ by more
	// at startup, one of them must be wrong, and neither is used without a majority.
	MaxSplit = 5 * Tolerance
	// MaxGap is the longest time for which a school's servers can plausibly have been switched off: longer than any
	// holiday.
	MaxGap = 100 * attendance.DayMillis
	// SettleFor is how long data expiry is suspended after the time has advanced by more than two weeks without
	// confirmation from a time source or an operator. It keeps a wrong clock from deleting data.
	SettleFor = 7 * attendance.DayMillis

	hour        = attendance.HourMillis
	year        = 360 * attendance.DayMillis // a little less than the error of a clock with the wrong year
	maxStepBack = 2 * hour                   // the most by which a clock can plausibly have been ahead
	youngFor    = 12 * hour                  // a run is young up to this age; see suggestedTimeCorrection
	longGap     = 14 * attendance.DayMillis  // a longer unconfirmed gap suspends data expiry; see SettleFor
	slack       = attendance.Millis(500)     // smaller differences are ignored; see moveTo
)

// Trust ranks clock readings by how they were confirmed. Readings with the highest Trust take precedence. The numeric
// values are part of the wire format.
type Trust uint8

// The levels of trust.
const (
	ByMachine Trust = 0 // an unconfirmed system clock
	BySource  Trust = 1 // synchronized by a time source, such as NTP
	ByPerson  Trust = 2 // entered by an operator
)

// Reading is one node's estimate of the time, with its trust level.
type Reading struct {
	Time  attendance.Millis
	Trust Trust
}

// Voter holds the clock readings of a reachable voter.
type Voter struct {
	Reading
	ID      string            // empty for this node
	Machine attendance.Millis // its system clock, regardless of any time that an operator has entered
}

// Doubt is the reason why the cluster time is unknown. It is empty while the time is known.
type Doubt string

// The reasons why the time can be unknown.
const (
	Behind Doubt = "behind" // no clock is plausible, and at least one is behind the replicated clock
	Ahead  Doubt = "ahead"  // all clocks are implausibly far ahead of the replicated clock
	Split  Doubt = "split"  // the clocks contradict each other
)

// View holds the cluster time, and the state that a follower needs to maintain that time if it becomes the leader.
type View struct {
	Time    attendance.Millis
	Doubt   Doubt
	Trust   Trust             // trust level of the clocks that determined Time
	Agreed  bool              // whether a quorum has agreed on Time, or on an earlier time that it continues
	Settles attendance.Millis // no data may expire before this time
	CurrentRun
}

// CurrentRun describes the current [attendance.ClockRun], the period since the last startup or step.
type CurrentRun struct {
	Began   attendance.Millis // when the run began, by the cluster time
	Floor   attendance.Millis // the last stored time before the run
	First   uint64            // sequence number of the run's first event
	MayLag  bool              // whether a restart or a backward step may have left the clock behind
	Checked bool              // whether a time source or an operator confirmed the time during the run
}

// IsSettled reports whether the time is reliable enough to delete expired data.
func (v View) IsSettled() bool { return v.Doubt == "" && v.Time >= v.Settles }

// Evidence holds the inputs to a clock adjustment, other than the node's own clock.
type Evidence struct {
	Stored  attendance.Millis // the replicated clock; 0 for a new node
	Skew    attendance.Millis // how far the replicated clock may be ahead of the cluster time
	Seq     uint64            // sequence number of the last event
	History uint64            // changes when a restore replaces the stored data
	Gap     attendance.Span   // the interval without events that contains the time Stored - SettleFor
	Others  []Voter           // the other reachable voters
	Voters  int               // the number of voters, reachable or not; this node always counts
	Quorum  bool              // whether the reachable voters, including this node, are a majority
	Trusted bool              // the operator trusts the clocks: a gap of two years is plausible
	Sleeps  bool              // a forward jump of the machines' clocks follows a pause, and corrects no error
}

// isLong reports whether an unconfirmed gap of length d is so long that no data may expire for SettleFor. The limit is
// two weeks, or a year if the operator trusts the clocks.
func (e Evidence) isLong(d attendance.Millis) bool { return d > year || d > longGap && !e.Trusted }

// maxGap returns how far an unconfirmed clock may be ahead of the replicated clock.
func (e Evidence) maxGap() attendance.Millis {
	if e.Trusted {
		return 2 * year
	}
	return MaxGap
}

// IsPlausible reports whether this node's clock is confirmed, or its cluster time fits the replicated clock. Even an
// agreed time may not fit, if the node has missed a step, or had no data when it agreed.
func (c *Clock) IsPlausible(e Evidence) bool {
	now := c.Status().Time
	return c.Reading().Trust != ByMachine || e.Stored-Tolerance <= now && now <= e.Stored+e.maxGap()
}

// Follow adopts another node's view of the time, including any [Doubt]. If the voters' clocks are consistent with that
// time, Follow also records them as [Clock.Evaluate] does, because this node may become the next leader.
func (c *Clock) Follow(other View, e Evidence) {
	readings := append(slices.Clone(e.Others), c.self())
	c.change(func(s *state, reading time.Time, now attendance.Millis) {
		c.moveTo(s, reading, now, other.Time)
		s.View = other
		s.history, s.steps = e.History, nil
		s.ahead = e.Stored-other.Time > e.Skew
		s.disputed = !mostShow(readings, other.Time)
		if to, doubt := c.vote(s, other.Time, readings, e); doubt == "" && (to.Time-other.Time).Abs() <= Tolerance {
			c.recordMachines(s, reading, readings, e)
		}
	})
}

// Evaluate computes the cluster time as the median of the most trusted plausible clocks. If they do not determine a
// time, it sets [View.Doubt]. For example, unconfirmed clocks at 07:00, 07:01 and 14:00 yield 07:01, but the first and
// the last alone yield [Split] at startup.
//
// Without a quorum, a previously agreed time keeps running unchanged. A [Split] also remains unless a clock is
// confirmed, because the clocks that disagreed may be the absent ones.
func (c *Clock) Evaluate(e Evidence) {
	readings := append(slices.Clone(e.Others), c.self())
	c.change(func(s *state, reading time.Time, now attendance.Millis) {
		// This node sees the stored data for the first time, or a restore has replaced the data. A new run begins.
		if s.history != e.History {
			wasKnown := s.Agreed && s.Doubt == ""
			s.history = e.History
			s.Agreed = s.Agreed && e.History <= 1 // After a restore, the time is determined as at startup.
			s.CurrentRun = CurrentRun{Began: now, Floor: max(now, e.Stored), First: e.Seq + 1}

			// The leader is the only voter during a restore, so its system clock alone would determine the time. If the
			// previously agreed time is still plausible, use that as its reading instead.
			earliest, latest := s.plausibleRange(now, e, readings)
			if wasKnown && !s.Agreed && earliest <= now && now <= latest {
				readings[len(e.Others)].Reading = Reading{now, s.Trust}
			}
		}
		needsQuorum := s.Agreed || s.Doubt == Split && greatestTrust(readings) == ByMachine
		if needsQuorum && !e.Quorum {
			return
		}

		to, doubt := c.vote(s, now, readings, e)
		if doubt != "" {
			// Continue from the replicated clock if no time was agreed yet, or if a restore has moved the replicated
			// clock past the current time.
			if !s.Agreed && s.Doubt == "" || now < e.Stored-Tolerance {
				s.anchor, s.Agreed = c.anchorFor(reading, e.Stored), false
			}
			s.Doubt, s.Trust = doubt, ByMachine
			return
		}

		// The time is known. Adopt it.
		s.recordMove(now, to.Time, attendance.Millis(reading.Sub(c.started).Milliseconds()), to.Trust, e)
		c.recordMachines(s, reading, readings, e)
		c.moveTo(s, reading, now, to.Time)
		s.Doubt, s.Trust = "", to.Trust
		s.Agreed, s.ahead = e.Quorum, e.Stored-to.Time > e.Skew
		s.disputed = !mostShow(readings, to.Time)
	})
}

// vote returns the next cluster time, or the reason why it is unknown. now is the current cluster time. The result is
// normally the median of the clocks. Two rules apply if a time is already agreed, no clock is confirmed, and the median
// is far from that time:
//
//   - If the time was never confirmed, it yields to a majority of all voters, and at least two, whose clocks agree. For
//     example, if the time is 14:00 and two of three voters show 07:00, it becomes 07:00.
//   - Otherwise the time continues, unless a system clock was set. The median also changes when a voter or a time
//     source disappears, and that is no evidence against the time. A clock that has jumped away from the median, as a
//     virtual machine's clock does after a pause, does not count as set.
func (c *Clock) vote(s *state, now attendance.Millis, all []Voter, e Evidence) (Reading, Doubt) {
	to, doubt := s.median(now, all, e)
	// Neither rule applies in three cases: at startup, with a confirmed clock, and with a median near the current time.
	if !s.Agreed || greatestTrust(all) != ByMachine || doubt == "" && (to.Time-now).Abs() <= Tolerance {
		return to, doubt
	}
	// The first rule: a majority overrules a time that was never confirmed.
	if !s.Checked && doubt == "" && countNear(all, to.Time, Tolerance) > max(e.Voters/2, 1) {
		return to, ""
	}

	// The second rule. set contains the voters whose system clocks were set.
	set := slices.DeleteFunc(slices.Clone(all), func(v Voter) bool {
		return !c.wasSet(s, v, now) || doubt == "" && c.hasMovedAway(s, v, to.Time)
	})
	// The current time may continue unless it is behind the replicated clock. A time in doubt also needs a clock that
	// shows it.
	mayContinue := now >= e.Stored-Tolerance && (s.Doubt == "" || countNear(all, now, Tolerance) > 0)
	switch {
	case len(set) == 0 && mayContinue:
		return Reading{Time: now}, ""
	case doubt == "" && countNear(set, to.Time, MaxSplit) == 0: // No clock that was set supports the median.
		return Reading{}, Split
	}
	return to, doubt
}

// median returns the median of the most trusted clocks, ignoring unconfirmed clocks that are implausible. It returns a
// Doubt if no clock remains, or if most of them disagree at a start or a step.
func (s *state) median(now attendance.Millis, all []Voter, e Evidence) (Reading, Doubt) {
	earliest, latest := s.plausibleRange(now, e, all)
	trust := greatestTrust(all)
	// Count only the most trusted clocks. If those are unconfirmed, they must also be plausible.
	counted := slices.DeleteFunc(slices.Clone(all), func(r Voter) bool {
		return r.Trust < trust || trust == ByMachine && (r.Time < earliest || r.Time > latest)
	})
	switch {
	case len(counted) == 0 && slices.ContainsFunc(all, func(r Voter) bool { return r.Time < earliest }):
		return Reading{}, Behind
	case len(counted) == 0:
		return Reading{}, Ahead
	}

	slices.SortFunc(counted, func(a, b Voter) int { return cmp.Compare(a.Time, b.Time) })
	to, upper := counted[(len(counted)-1)/2], counted[len(counted)/2]
	if s.Agreed { // An even count has two medians. The time stays if it lies between them.
		to.Time = min(max(now, to.Time), upper.Time)
	}
	isStart, isStep := !s.Agreed && e.Stored != 0, s.Agreed && (to.Time-now).Abs() > Tolerance
	if (isStart || isStep) && !mostShow(counted, upper.Time) {
		return Reading{}, Split
	}
	return to.Reading, ""
}

func greatestTrust(all []Voter) Trust {
	return slices.MaxFunc(all, func(a, b Voter) int { return cmp.Compare(a.Trust, b.Trust) }).Trust
}

// recordMachines records the system clocks of the reachable voters, so that wasSet can detect later jumps. It does
// nothing without a quorum, and keeps the records of absent voters.
func (c *Clock) recordMachines(s *state, reading time.Time, all []Voter, e Evidence) {
	if !e.Quorum {
		return
	}
	machines := make(map[string]anchor)
	maps.Copy(machines, s.machines)
	for _, v := range all {
		machines[v.ID] = c.anchorFor(reading, v.Machine)
	}
	s.machines = machines
}

// wasSet reports whether a voter's system clock has jumped since it was recorded, and now differs from the cluster
// time, now. A differing clock without a record counts as set, unless the cluster time is confirmed.
func (c *Clock) wasSet(s *state, v Voter, now attendance.Millis) bool {
	if (v.Time - now).Abs() <= Tolerance {
		return false
	}
	recorded, ok := s.machines[v.ID]
	if !ok {
		return !s.Checked
	}
	return (v.Machine - attendance.MillisOf(c.timeBy(recorded, c.machine.Now()))).Abs() > Tolerance
}

// hasMovedAway reports whether a voter's system clock has moved away from t since it was recorded.
func (c *Clock) hasMovedAway(s *state, v Voter, t attendance.Millis) bool {
	recorded, ok := s.machines[v.ID]
	return ok && (v.Machine-t).Abs() > (attendance.MillisOf(c.timeBy(recorded, c.machine.Now()))-t).Abs()
}

// mostShow reports whether more than half of the readings are within MaxSplit of t.
func mostShow(all []Voter, t attendance.Millis) bool {
	return countNear(all, t, MaxSplit) > len(all)/2
}

// countNear returns the number of readings that differ from t by at most limit.
func countNear(readings []Voter, t, limit attendance.Millis) (count int) {
	for _, r := range readings {
		if (r.Time - t).Abs() <= limit {
			count++
		}
	}
	return count
}

// plausibleRange returns the earliest and the latest time that an unconfirmed clock may show and still count.
func (s *state) plausibleRange(now attendance.Millis, e Evidence, all []Voter) (earliest, latest attendance.Millis) {
	last, gap := e.Stored, e.maxGap()
	if s.Doubt != "" { // The replicated clock stops while the time is unknown. A slow clock must not catch up with it.
		last = max(e.Stored, now)
	}
	fits := func(r Voter) bool { return last-Tolerance <= r.Time && r.Time <= e.Stored+gap }
	switch {
	case e.Stored == 0: // A new node has no stored time to compare with.
		return 0, attendance.MaxMillis
	case s.Agreed:
		// A step may go back to maxStepBack before the last stored time, or in a young run as far as earliestTime.
		return min(last-maxStepBack, s.earliestTime(now)) - Tolerance, max(e.Stored, now) + gap
	case slices.ContainsFunc(all, fits): // At startup, prefer a clock that is not behind the replicated clock.
		return last - Tolerance, e.Stored + gap
	}
	return last - maxStepBack - Tolerance, e.Stored + gap
}

// earliestTime returns the earliest that the true time can be: the last stored time before the run, plus the run's
// length. For a run older than youngFor it returns MaxMillis, which sets no bound.
func (s CurrentRun) earliestTime(now attendance.Millis) attendance.Millis {
	if now-s.Began >= youngFor {
		return attendance.MaxMillis
	}
	return s.Floor + now - s.Began
}

// moveTo changes the cluster time from now to the time to. It ignores a change of up to slack. If to is within slack of
// the system clock, the node uses its system clock unchanged.
func (c *Clock) moveTo(s *state, reading time.Time, now, to attendance.Millis) {
	s.latest = max(s.latest, now)
	if beginsRun := !s.Agreed || (to-now).Abs() > Tolerance; beginsRun {
		s.latest = to
	}

	switch {
	case (attendance.MillisOf(reading) - to).Abs() <= slack:
		s.offset = 0
	case (to - now).Abs() > slack:
		s.anchor = c.anchorFor(reading, to)
	}
}

// recordMove updates the current run for a change of the cluster time from now to the time to. At a start, a step or
// the first confirmation, it queues a Step for the leader to store. It also updates Settles, the time before which no
// data may expire. uptime is how long this node has been running.
func (s *state) recordMove(now, to, uptime attendance.Millis, trust Trust, e Evidence) {
	last, isChecked := now, trust != ByMachine
	step := Step{Next: attendance.ClockRun{Checked: isChecked && !s.Checked}}
	switch by := to - now; {
	case !s.Agreed:
		// Startup. The run began when this node started, but not before the last stored time.
		last = cmp.Or(e.Stored, to)
		began := max(to-uptime, min(to, last))
		s.CurrentRun = CurrentRun{Began: began, Floor: min(last, began), First: e.Seq + 1, MayLag: e.Stored != 0}
		step.Next = attendance.ClockRun{Began: began, After: last, IsStart: true, Checked: isChecked}
		if e.isLong(e.Gap.Until - e.Gap.From) {
			s.Settles = e.Gap.Until + SettleFor
		}
	case by.Abs() <= Tolerance: // Drift. The run continues, and its beginning follows a backward change.
		s.Began += min(by, 0)
	default: // A step. Floor carries over, because a clock is often set twice: first its date, then its time.
		step = Step{
			s.suggestedTimeCorrection(now, by, trust, e),
			attendance.ClockRun{Began: to, After: now, Checked: isChecked},
		}
		floor, mayLag := min(to, e.Stored, s.earliestTime(now)), by < 0 || s.MayLag && !isChecked
		s.CurrentRun = CurrentRun{Began: to, Floor: floor, First: e.Seq + 1, MayLag: mayLag}
	}
	// Queue the step only if there is something to store, and the cluster is set up and able to store it.
	if step != (Step{}) && e.Quorum && e.Stored != 0 {
		s.steps = append(s.steps, step)
	}

	// A confirmed time lets data expire at once. A long unconfirmed leap suspends expiry, because it may be an error.
	s.Checked = s.Checked || isChecked
	switch {
	case isChecked:
		s.Settles = 0
	case e.isLong(to - last):
		s.Settles = to + SettleFor
	default:
		s.Settles = min(s.Settles, to+SettleFor)
	}
}

// suggestedTimeCorrection returns the time correction for the current run after a step of the amount by. Usually an
// administrator must accept the correction. A correction whose Until equals its From moves nothing. There are these
// special cases, in order:
//
//   - A forward step on a machine that may sleep corrects nothing, unless an operator has entered the time.
//   - If a time source corrects a run that is younger than youngFor and was never confirmed, the correction starts at
//     once.
//   - A forward step of unconfirmed clocks corrects nothing, unless the clock may have been behind (MayLag).
//   - If a time source was synchronizing the old time, only the last hour is corrected.
//
// The correction ends at the latest time of the run, which is later than now after a small backward change. For
// example, a clock is set from 08:05 to 08:00, and then to 07:00. The check-in of 08:04 must move, too.
func (s *state) suggestedTimeCorrection(now, by attendance.Millis, trust Trust, e Evidence) attendance.TimeCorrection {
	correction := attendance.TimeCorrection{First: s.First, By: by, State: attendance.TimeCorrectionOffered}
	correction.From, correction.Until = s.Began, max(now, s.latest)+1
	switch {
	case e.Sleeps && by > 0 && trust != ByPerson:
		correction.Until = correction.From
	case !s.Checked && now-s.Began < youngFor && trust == BySource:
		correction.State = attendance.TimeCorrectionRunning
	case trust == ByMachine && by > 0 && !s.MayLag:
		correction.Until = correction.From
	case s.Trust == BySource: // The source has confirmed the time within the last hour.
		correction.From = max(s.Began, now-hour)
	}
	return correction
}
