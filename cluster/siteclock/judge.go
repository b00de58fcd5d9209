package siteclock

import (
	"cmp"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

const (
	// Tolerance is the largest difference that drift explains. Only a larger change is a step.
	Tolerance = attendance.MaxDrift
	// MaxSplit is the difference above which one of two clocks must be set wrongly. At a start, neither is believed.
	MaxSplit = 5 * Tolerance
	// MaxGap is the longest time for which a site can plausibly have been switched off: longer than any holiday.
	MaxGap = 100 * attendance.DayMillis
	// SettleFor is how long no data expires after a gap of more than two weeks that no source or person has confirmed.
	SettleFor = 7 * attendance.DayMillis

	hour        = attendance.HourMillis
	year        = 360 * attendance.DayMillis // a little less than the error of a clock with the wrong year
	maxStepBack = 2 * hour                   // the most by which a clock can plausibly have been ahead
	youngFor    = 12 * hour                  // a run is young up to this age; see suggestedShift
	longGap     = 14 * attendance.DayMillis
	slack       = attendance.Millis(500) // a smaller offset is dropped, so a healthy node shows its own clock
)

// Trust is what has confirmed a time: nothing but the machine, a time source, or a person. The greatest wins. The
// numbers are sent to other nodes.
type Trust uint8

// The levels of trust.
const (
	ByMachine Trust = 0
	BySource  Trust = 1
	ByPerson  Trust = 2
)

// Reading is the time by the clock of one node.
type Reading struct {
	Time  attendance.Millis
	Trust Trust
}

// Doubt is why the time is unknown. It is empty while the time is known.
type Doubt string

// The doubts.
const (
	Behind Doubt = "behind" // a clock shows a time before the last stored one
	Ahead  Doubt = "ahead"  // all clocks show a time long after it
	Split  Doubt = "split"  // at a start, the clocks that count are too far apart for a majority
)

// View is the time of the site, with all that a follower needs to continue it if it becomes the leader.
type View struct {
	Time    attendance.Millis
	Doubt   Doubt
	Trust   Trust             // of the clocks that count
	Agreed  bool              // a quorum has confirmed this time, or the earlier one that it continues
	Settles attendance.Millis // no data may expire before this time
	CurrentRun
}

// CurrentRun is what a node knows about the current [attendance.ClockRun].
type CurrentRun struct {
	Began   attendance.Millis
	Floor   attendance.Millis // the last stored time before the run
	First   uint64            // the seq of its first event
	MayLag  bool              // a start on stored data or a step back may have left the clock behind
	Checked bool              // a source or a person has confirmed one of its times
}

// IsSettled reports whether data may be deleted because of its age.
func (v View) IsSettled() bool { return v.Doubt == "" && v.Time >= v.Settles }

// Evidence is what a node knows about the time besides its own clock.
type Evidence struct {
	Stored  attendance.Millis // the replicated clock; 0 for a new node
	Skew    attendance.Millis // by how much the replicated clock may be ahead
	Seq     uint64            // the last event
	History uint64            // changes when a restore replaces the stored data
	Gap     attendance.Span   // the time without events that contains the moment Stored - SettleFor
	Others  []Reading         // of the other voters that answer
	Missing int               // the number of voters that do not answer
	Quorum  bool              // this node and those that answer are a majority
	Trusted bool              // the operator trusts the clocks: a gap of two years is plausible
	Keeps   bool              // the command level allows steps to be stored
}

// isLong reports whether an unconfirmed gap of length d is so long that no data may expire for SettleFor.
func (e Evidence) isLong(d attendance.Millis) bool { return d > year || d > longGap && !e.Trusted }

// Follow copies the time of the leader, or its doubt.
func (c *Clock) Follow(leader View, e Evidence) {
	c.change(func(s *state, reading time.Time, now attendance.Millis) {
		c.moveTo(s, reading, now, leader.Time)
		s.View = leader
		s.history, s.steps = e.History, nil
		s.ahead = e.Stored-leader.Time > e.Skew
	})
}

// Judge adjusts the time to the median of the clocks that count, or puts it in doubt. Without a quorum, a time that was
// agreed on continues unchanged.
func (c *Clock) Judge(e Evidence) {
	readings := append(slices.Clone(e.Others), c.Reading())
	c.change(func(s *state, reading time.Time, now attendance.Millis) {
		if s.history != e.History {
			s.history = e.History
			s.Agreed = s.Agreed && e.History <= 1 // A restore is judged like a start.
			s.CurrentRun = CurrentRun{Began: now, Floor: max(now, e.Stored), First: e.Seq + 1}
		}
		if s.Agreed && !e.Quorum {
			return
		}

		earliest, latest := s.plausibleRange(now, e, readings)
		times, trust := s.countedTimes(readings, now, e.Missing, earliest, latest)
		if doubt := doubtOf(times, readings, earliest, !s.Agreed && e.Stored != 0); doubt != "" {
			// A time that was not agreed on, or that a restore has overtaken, continues from the stored one.
			if !s.Agreed && s.Doubt == "" || now < e.Stored-Tolerance {
				s.anchor, s.Agreed = c.anchorFor(reading, e.Stored), false
			}
			s.Doubt, s.Trust = doubt, ByMachine
			return
		}
		to := times[(len(times)-1)/2]
		if s.Agreed { // An even count has two medians. The time stays if it lies between them.
			to = min(max(now, to), times[len(times)/2])
		}
		s.recordMove(now, to, attendance.Millis(reading.Sub(c.started).Milliseconds()), trust, e)
		c.moveTo(s, reading, now, to)
		s.Doubt, s.Trust = "", trust
		s.Agreed, s.ahead = e.Quorum, e.Stored-to > e.Skew
	})
}

// plausibleRange returns the earliest and the latest time that an unconfirmed clock may show and still count.
func (s *state) plausibleRange(now attendance.Millis, e Evidence, all []Reading) (earliest, latest attendance.Millis) {
	last, gap := e.Stored, MaxGap
	if e.Trusted {
		gap = 2 * year
	}
	if s.Doubt != "" { // Nothing is stored in a doubt, and a clock that is behind must not end it by catching up.
		last = max(e.Stored, now)
	}
	fits := func(r Reading) bool { return last-Tolerance <= r.Time && r.Time <= e.Stored+gap }
	switch {
	case e.Stored == 0:
		return 0, attendance.MaxMillis
	case s.Agreed:
		return min(last-maxStepBack, s.earliestTime(now)) - Tolerance, max(e.Stored, now) + gap
	case slices.ContainsFunc(all, fits): // At a start, a clock that needs no step back is the better one.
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

// countedTimes returns the times of the clocks with the greatest trust, ascending, and that trust. It leaves out
// unconfirmed clocks outside the range from earliest to latest.
//
// The loss of a voter or of its time source must not move the time. So a missing voter counts as one that shows the
// present time, and a confirmed time stays while any clock shows it.
func (s *state) countedTimes(
	readings []Reading, now attendance.Millis, missing int, earliest, latest attendance.Millis,
) (times []attendance.Millis, trust Trust) {
	isKnown := s.Agreed && s.Doubt == ""
	if isKnown {
		readings = slices.Concat(readings, slices.Repeat([]Reading{{Time: now}}, missing))
	}
	showsNow := func(r Reading) bool { return (r.Time - now).Abs() <= Tolerance }
	if isKnown && s.Checked && slices.ContainsFunc(readings, showsNow) {
		earliest, latest = now-Tolerance, now+Tolerance
	}

	for _, r := range readings {
		trust = max(trust, r.Trust)
	}
	for _, r := range readings {
		if r.Trust == trust && (trust != ByMachine || earliest <= r.Time && r.Time <= latest) {
			times = append(times, r.Time)
		}
	}
	slices.Sort(times)
	return times, trust
}

// doubtOf returns why the counted times, which are sorted, do not determine the time, or "". At a start, over half of
// them must be within MaxSplit of their median.
func doubtOf(times []attendance.Millis, all []Reading, earliest attendance.Millis, isStart bool) Doubt {
	isFar := func(t attendance.Millis) bool { return (t - times[len(times)/2]).Abs() > MaxSplit }
	switch {
	case len(times) == 0 && slices.ContainsFunc(all, func(r Reading) bool { return r.Time < earliest }):
		return Behind
	case len(times) == 0:
		return Ahead
	case isStart && len(slices.DeleteFunc(slices.Clone(times), isFar)) <= len(times)/2:
		return Split
	}
	return ""
}

// moveTo changes the time of the site from now to another one. It ignores a difference of up to slack.
func (c *Clock) moveTo(s *state, reading time.Time, now, to attendance.Millis) {
	switch {
	case (attendance.MillisOf(reading) - to).Abs() <= slack:
		s.offset = 0
	case (to - now).Abs() > slack:
		s.anchor = c.anchorFor(reading, to)
	}
}

// recordMove updates the current run for a change of the time from now to another one. It queues a Step for the leader
// at a start, a step or a first confirmation, and sets until when no data may expire. The node has run for uptime.
func (s *state) recordMove(now, to, uptime attendance.Millis, trust Trust, e Evidence) {
	last, isChecked := now, trust != ByMachine
	step := Step{Next: attendance.ClockRun{Checked: isChecked && !s.Checked}}
	switch by := to - now; {
	case !s.Agreed:
		last = cmp.Or(e.Stored, to)
		began := max(to-uptime, min(to, last))
		s.CurrentRun = CurrentRun{Began: began, Floor: min(last, began), First: e.Seq + 1, MayLag: e.Stored != 0}
		step.Next = attendance.ClockRun{Began: began, After: last, IsStart: true, Checked: isChecked}
		if e.isLong(e.Gap.Until - e.Gap.From) {
			s.Settles = e.Gap.Until + SettleFor
		}
	case by.Abs() <= Tolerance:
		s.Began += min(by, 0)
	default: // The floor carries over, because a clock is often set in two steps: its date, and then its time.
		step = Step{s.suggestedShift(now, by, trust), attendance.ClockRun{Began: to, After: now, Checked: isChecked}}
		floor, mayLag := min(to, e.Stored, s.earliestTime(now)), by < 0 || s.MayLag && !isChecked
		s.CurrentRun = CurrentRun{Began: to, Floor: floor, First: e.Seq + 1, MayLag: mayLag}
	}
	if step != (Step{}) && e.Quorum && e.Keeps {
		s.steps = append(s.steps, step)
	}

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

// suggestedShift returns the correction of the current run's stored times that a step suggests. Usually it is an offer,
// which a person must accept. It runs at once if a time source corrects a young run that was never confirmed.
func (s *state) suggestedShift(now, by attendance.Millis, trust Trust) attendance.Shift {
	shift := attendance.Shift{First: s.First, By: by, State: attendance.ShiftOffered}
	shift.From, shift.Until = s.Began, now+1
	switch {
	case !s.Checked && now-s.Began < youngFor && trust == BySource:
		shift.State = attendance.ShiftRunning
	case trust == ByMachine && by > 0 && !s.MayLag:
		shift.Until = shift.From
	case s.Trust == BySource: // The source has confirmed the time within the last hour.
		shift.From = max(s.Began, now-hour)
	}
	return shift
}
