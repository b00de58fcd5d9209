package siteclock

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
)

// A school's server may have a wrong system clock, for example after a flat battery. All nodes therefore use one
// cluster time, which each node keeps as an offset from its system clock. This file holds that offset, and evaluate.go
// adjusts it.
//
// Three terms recur. The replicated clock is the latest timestamp that a leader has written to the log. A step is a
// change of the cluster time by more than [Tolerance], such as from 14:00 to 07:00. A run is the period of continuous
// time since the last startup or step.

// booted is a clock that knows the time since the start of its machine, including sleep.
type booted interface {
	Boot() (id string, since time.Duration)
}

// Clock provides the cluster time on one node. It is safe for concurrent use.
type Clock struct {
	machine      clock.Clock
	synchronized func() bool
	started      time.Time

	mu    sync.Mutex // orders the changes of state
	state atomic.Pointer[state]
}

// state is an immutable snapshot of a Clock. A change stores a new copy, so readers need no lock.
type state struct {
	anchor
	View
	history uint64  // Evidence.History at the last adjustment; a restore changes it
	ahead   bool    // the replicated clock is ahead of the cluster time
	steps   []Step  // steps that the leader has yet to store, oldest first
	person  *anchor // the time that an operator has entered; nil if there is none

	machines map[string]anchor // each voter's system clock, by ID; see recordMachines
	disputed bool              // see Status
	latest   attendance.Millis // the latest time of the current run at any adjustment; see suggestedTimeCorrection
}

// anchor records the offset between the cluster time and the system clock, at one reading of that clock. If the system
// clock is set later, the monotonic reading and the uptime reveal by how much; see jumpSince.
type anchor struct {
	at     time.Time     // the reading of the system clock
	uptime time.Duration // time since the machine booted, at that reading
	offset time.Duration // the cluster time minus the reading
}

// New returns a Clock that follows the system clock, machine, until its first adjustment. synchronized reports whether
// a time source, such as NTP, synchronizes the system clock. It may be nil.
func New(machine clock.Clock, synchronized func() bool) *Clock {
	c := &Clock{machine: machine, synchronized: synchronized, started: machine.Now()}
	c.state.Store(&state{anchor: c.anchorAt(c.started, 0)})
	return c
}

// Now implements clock.Clock. Setting the machine's clock has no effect before the next adjustment.
func (c *Clock) Now() time.Time { return c.timeBy(c.state.Load().anchor, c.machine.Now()) }

// AfterFunc implements clock.Clock.
func (c *Clock) AfterFunc(d time.Duration, f func()) (stop func() bool) {
	return c.machine.AfterFunc(d, f)
}

// UntilTick returns the time until the next tick of the machine's clock. See [clock.UntilTick].
func (c *Clock) UntilTick(interval time.Duration) time.Duration {
	return clock.UntilTick(c.machine, interval)
}

// Boot returns the machine's boot id and the time since it booted. The id is empty if this information is unavailable.
func (c *Clock) Boot() (id string, since time.Duration) {
	if m, ok := c.machine.(booted); ok {
		return m.Boot()
	}
	return "", 0
}

func (c *Clock) anchorAt(reading time.Time, off time.Duration) anchor {
	_, uptime := c.Boot()
	return anchor{reading, uptime, off}
}

// anchorFor returns the anchor that maps a reading of the machine's clock to the time t.
func (c *Clock) anchorFor(reading time.Time, t attendance.Millis) anchor {
	return c.anchorAt(reading, (t - attendance.MillisOf(reading)).Duration())
}

// timeBy converts a reading of the system clock to the cluster time. It ignores any jump of that clock since the
// anchor.
func (c *Clock) timeBy(a anchor, reading time.Time) time.Time {
	return clock.Step(reading, a.offset-c.jumpSince(a, reading))
}

// jumpSince returns how far the system clock was set forward since an anchor. The result is negative if it was set
// back.
//
// A jump shows as a difference between the wall clock and the monotonic clock. Sleep causes the same difference,
// because it stops the monotonic clock. The uptime includes sleep, so it is used instead where it is available.
func (c *Clock) jumpSince(a anchor, reading time.Time) time.Duration {
	const noise = 100 * time.Millisecond // The two clocks are read one after the other.
	passed := reading.Round(0).Sub(a.at.Round(0))
	set := passed - reading.Sub(a.at)
	if set.Abs() > noise {
		if id, uptime := c.Boot(); id != "" {
			set = passed - (uptime - a.uptime)
		}
	}
	if set.Abs() <= noise {
		return 0
	}
	return set
}

// unlessJumped returns person, the time that an operator has entered. It returns nil if the system clock has been set
// since, because the more recent setting wins.
func (c *Clock) unlessJumped(person *anchor, reading time.Time) *anchor {
	if person == nil || c.jumpSince(*person, reading).Abs() > time.Second {
		return nil
	}
	return person
}

// change copies the state, lets f modify the copy, and stores it. f gets a reading of the system clock, and the cluster
// time before the change.
func (c *Clock) change(f func(s *state, reading time.Time, now attendance.Millis)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, reading := *c.state.Load(), c.machine.Now()
	s.anchor = c.anchorAt(reading, s.offset-c.jumpSince(s.anchor, reading))
	s.person = c.unlessJumped(s.person, reading)
	f(&s, reading, attendance.MillisOf(reading.Add(s.offset)))
	c.state.Store(&s)
}

// Set records that an operator has entered t as the current time. [Clock.Reading] then reports that time with the
// highest trust, so the cluster time adopts it at the next adjustment.
func (c *Clock) Set(t attendance.Millis) {
	c.change(func(s *state, reading time.Time, _ attendance.Millis) { s.person = new(c.anchorFor(reading, t)) })
}

// personTrust is how long the time that a person has set outranks other clocks. It drifts with its machine.
const personTrust = 24 * time.Hour

// Reading returns this node's own estimate of the time, and its trust level. A time that an operator has entered takes
// precedence for 24 hours. After that, a synchronized system clock replaces it. Without a time source, the entered time
// remains in use, with the trust level [ByMachine].
func (c *Clock) Reading() Reading {
	reading := c.machine.Now()
	person := c.unlessJumped(c.state.Load().person, reading)
	own := Reading{Time: attendance.MillisOf(reading)}
	if c.synchronized != nil && c.synchronized() {
		own.Trust = BySource
	}
	switch {
	case person == nil:
		return own
	case reading.Sub(person.at) < personTrust:
		own.Trust = ByPerson
	case own.Trust == BySource:
		return own
	}
	own.Time = attendance.MillisOf(reading.Add(person.offset))
	return own
}

// self returns the clocks of this node.
func (c *Clock) self() Voter {
	return Voter{Reading: c.Reading(), Machine: attendance.MillisOf(c.machine.Now())}
}

// WasSet reports whether the system clock has been changed and a quorum has not yet evaluated the change. In that case
// this node's cluster time may be outdated, for example after a virtual machine was paused.
func (c *Clock) WasSet() bool {
	s, reading := c.state.Load(), c.machine.Now()
	return c.wasSet(s, c.self(), attendance.MillisOf(c.timeBy(s.anchor, reading)))
}

// Status is the state of a Clock.
type Status struct {
	View
	Machine  attendance.Millis // current time of the system clock
	Paused   bool              // commands must be refused: the time is unknown, Jumped is set, or a Step is pending
	Jumped   bool              // the leader has yet to store a step, or to set back the replicated clock
	Disputed bool              // at least half of the responding clocks differ from Time by more than MaxSplit
}

// Status returns the present state.
func (c *Clock) Status() Status {
	s, reading := c.state.Load(), c.machine.Now()
	v := s.View
	v.Time = attendance.MillisOf(c.timeBy(s.anchor, reading))
	jumped := s.ahead || slices.ContainsFunc(s.steps, func(step Step) bool { return step.TimeCorrection.By != 0 })
	return Status{v, attendance.MillisOf(reading), v.Doubt != "" || s.ahead || len(s.steps) > 0, jumped, s.disputed}
}

// Step is a clock event that the leader must write to the log: a startup, a jump of the time, or the first confirmation
// of the time.
type Step struct {
	TimeCorrection attendance.TimeCorrection // proposed for the run that ends; the leader sets its last event
	Next           attendance.ClockRun       // the run that begins; for a confirmation, only Checked is set
}

// NextStep returns the oldest step that the leader has yet to store.
func (c *Clock) NextStep() (step Step, ok bool) {
	if steps := c.state.Load().steps; len(steps) > 0 {
		return steps[0], true
	}
	return step, false
}

// Stored removes a step that NextStep has returned, after the leader has stored it.
func (c *Clock) Stored(step Step) {
	c.change(func(s *state, _ time.Time, _ attendance.Millis) {
		if len(s.steps) > 0 && s.steps[0] == step {
			s.steps = s.steps[1:]
		}
	})
}
