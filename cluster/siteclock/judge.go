package siteclock

import (
	"cmp"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

const (
	// Tolerance is the difference that drift explains. The time follows such a change without a question.
	Tolerance attendance.Millis = 10 * 60_000
	// MaxGap is the longest time for which a site may have been off without a question. It is longer than any holiday,
	// and shorter than a mistake in the year.
	MaxGap = 100 * attendance.DayMillis
	// SettleFor is how long nothing expires after a gap of more than two weeks that only a machine vouches for.
	SettleFor = 7 * attendance.DayMillis

	// slack is the difference that is left as it is, so that a healthy node shows the clock of its machine.
	slack attendance.Millis = 500
	// youngFor is how long after its beginning a stretch may be corrected without a person.
	youngFor = attendance.DayMillis / 2
	longGap  = 14 * attendance.DayMillis
)

// Trust is what vouches for a time. The numbers are sent to other nodes, and the greatest counts.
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
	Ahead  Doubt = "ahead"  // all clocks show a time more than MaxGap after it
)

// View is the time of the site, with what a follower needs to continue it as a leader.
type View struct {
	Time    attendance.Millis
	Doubt   Doubt
	Trust   Trust             // of the clocks that count
	Agreed  bool              // a majority has confirmed the time, or the one from which it runs on
	Settles attendance.Millis // until then nothing may expire by this time
	Stretch
}

// Stretch is a time in which the clock has run without a step.
type Stretch struct {
	Began     attendance.Millis
	Floor     attendance.Millis // the last stored time before it
	First     uint64            // its first event
	Restarted bool              // it began with a start on stored data
	Checked   bool              // a source or a person has vouched for one of its times
}

// IsSettled reports whether data may be deleted because of its age.
func (v View) IsSettled() bool { return v.Doubt == "" && v.Time >= v.Settles }

// Evidence is what a node knows about the time besides its own clock.
type Evidence struct {
	Stored  attendance.Millis // the replicated clock; 0 for a new node
	Skew    attendance.Millis // by which that may be ahead
	Seq     uint64            // the last event
	History uint64            // changes when a restore replaces the stored data
	Gap     attendance.Span   // between the stored events before and after the time Stored - SettleFor
	Others  []Reading         // of the other voters that answer
	Missing int               // the number of the others
	Quorum  bool              // with this node they are a majority
}

// Follow takes the time of the leader, or its doubt.
func (c *Clock) Follow(leader View, e Evidence) {
	c.change(func(s *state, reading time.Time, now attendance.Millis) {
		c.moveTo(s, reading, now, leader.Time)
		s.View = leader
		s.history, s.steps = e.History, nil
		s.ahead = e.Stored-leader.Time > e.Skew
	})
}

// Judge adjusts the time by the clocks that count. Without a quorum, a time that was agreed on runs on.
func (c *Clock) Judge(e Evidence) {
	readings := append(slices.Clone(e.Others), c.Reading())
	c.change(func(s *state, reading time.Time, now attendance.Millis) {
		if s.history != e.History {
			s.history = e.History
			s.Agreed = s.Agreed && e.History <= 1 // A restore is judged like a start.
			s.Stretch = Stretch{Began: now, Floor: max(now, e.Stored), First: e.Seq + 1}
		}
		if s.Agreed && !e.Quorum {
			return
		}

		earliest, latest := s.plausible(now, e.Stored)
		times, trust := s.counting(readings, now, e.Missing, earliest, latest)
		if len(times) == 0 {
			c.doubt(s, reading, now, e.Stored, earliest, readings)
			return
		}
		to := times[(len(times)-1)/2]
		if s.Agreed {
			to = min(max(now, to), times[len(times)/2])
		}
		s.noteMove(now, to, attendance.Millis(reading.Sub(c.started).Milliseconds()), trust, e)
		c.moveTo(s, reading, now, to)
		s.Doubt, s.Trust = "", trust
		s.Agreed, s.ahead = e.Quorum, e.Stored-to > e.Skew
	})
}

// plausible returns the times that a clock may show without a source or a person.
func (s *state) plausible(now, stored attendance.Millis) (earliest, latest attendance.Millis) {
	earliest = stored
	if s.Doubt != "" { // Nothing is stored in a doubt, and a clock that is behind must not end it by catching up.
		earliest = max(stored, now)
	}
	switch {
	case stored == 0:
		return 0, attendance.MaxMillis
	case !s.Agreed:
		return earliest - Tolerance, stored + MaxGap
	case s.isYoung(now):
		earliest = min(earliest, s.Floor+now-s.Began)
	}
	return earliest - Tolerance, max(stored, now) + MaxGap
}

func (s Stretch) isYoung(now attendance.Millis) bool { return now-s.Began < youngFor }

// counting returns the times of the clocks that count, ascending, and what vouches for them.
//
// The loss of a voter or of its source must not move the time. So a missing voter counts as one that shows it, and a
// time that was vouched for stays while any clock shows it.
func (s *state) counting(
	readings []Reading, now attendance.Millis, missing int, earliest, latest attendance.Millis,
) (times []attendance.Millis, trust Trust) {
	isKnown := s.Agreed && s.Doubt == ""
	if isKnown {
		readings = slices.Concat(readings, slices.Repeat([]Reading{{Time: now}}, missing))
	}
	showsNow := func(r Reading) bool { return distance(r.Time, now) <= Tolerance }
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

// doubt puts the time in doubt. A time that was not agreed on, or that a restore has overtaken, continues from the
// stored one: neither 2010 nor 2037 must reach sessions, certificates and the names of backups.
func (c *Clock) doubt(s *state, reading time.Time, now, stored, earliest attendance.Millis, all []Reading) {
	if !s.Agreed && s.Doubt == "" || now < stored-Tolerance {
		s.anchor, s.Agreed = c.anchorFor(reading, stored), false
	}
	s.Doubt, s.Trust = Ahead, ByMachine
	if slices.ContainsFunc(all, func(r Reading) bool { return r.Time < earliest }) {
		s.Doubt = Behind
	}
}

// moveTo sets the time, which is now, to another one.
func (c *Clock) moveTo(s *state, reading time.Time, now, to attendance.Millis) {
	switch {
	case distance(attendance.MillisOf(reading), to) <= slack:
		s.off = 0
	case distance(now, to) > slack:
		s.anchor = c.anchorFor(reading, to)
	}
}

func distance(a, b attendance.Millis) attendance.Millis { return max(a-b, b-a) }

// noteMove notes what a move of the time means for the stretch and for the stored times. The node has run for uptime.
func (s *state) noteMove(now, to, uptime attendance.Millis, trust Trust, e Evidence) {
	last := now
	switch by := to - now; {
	case !s.Agreed:
		last = cmp.Or(e.Stored, to)
		s.Stretch = Stretch{Began: to - uptime, Floor: last, First: e.Seq + 1, Restarted: e.Stored != 0}
		if e.Gap.Until-e.Gap.From > longGap {
			s.Settles = e.Gap.Until + SettleFor
		}
		if to < last-Tolerance && e.Quorum { // Only the stored times after this one are wrong for certain.
			future := attendance.Span{From: to, Until: last + 1}
			s.steps = append(s.steps, attendance.Shift{Span: future, By: to - last, State: attendance.ShiftOffered})
			s.Floor = s.Began
		}
	case distance(now, to) <= Tolerance:
		s.Began += min(by, 0)
	default:
		step := s.step(now, by, trust)
		s.steps = append(s.steps, step)
		if step.State == attendance.ShiftRunning {
			s.Began += by
		} else {
			s.Stretch = Stretch{Began: to, Floor: min(to, e.Stored), First: e.Seq + 1}
		}
	}

	switch {
	case trust != ByMachine:
		s.Checked, s.Settles = true, 0
	case to-last > longGap:
		s.Settles = to + SettleFor
	default:
		s.Settles = min(s.Settles, to+SettleFor)
	}
}

// step returns the shift that a step of the time suggests for the stretch.
func (s Stretch) step(now, by attendance.Millis, trust Trust) attendance.Shift {
	step := attendance.Shift{First: s.First, By: by, State: attendance.ShiftOffered}
	step.From, step.Until = s.Began, now+1
	fits := trust == ByMachine && by < 0 && s.Began+by >= s.Floor-Tolerance
	switch {
	case !s.Checked && s.isYoung(now) && (trust == BySource || fits):
		step.State = attendance.ShiftRunning
	case trust == ByMachine && by > 0 && !s.Restarted: // Only a start leaves a clock behind.
		step.Until = step.From
	}
	return step
}
