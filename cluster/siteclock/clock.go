package siteclock

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
)

// booted is a clock that knows the time since the start of its machine, including sleep.
type booted interface {
	Boot() (id string, since time.Duration)
}

// Clock is the time of the site on one node. Its methods may be called concurrently.
type Clock struct {
	machine      clock.Clock
	synchronized func() bool
	started      time.Time

	mu    sync.Mutex // orders the changes of state
	state atomic.Pointer[state]
}

// state is never changed after it was stored.
type state struct {
	anchor
	View
	history uint64 // the epoch of the stored data
	ahead   bool   // the replicated clock is ahead
	steps   []Step
	person  *anchor // the time that a person has set
}

// anchor ties a time to a reading of the machine's clock.
type anchor struct {
	at     time.Time
	uptime time.Duration
	offset time.Duration // by which the time was ahead of the reading
}

// New returns a clock that shows the time of its machine until it is adjusted. synchronized reports whether a time
// source keeps that right, and may be nil.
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

// Boot returns an id of the last start of the machine, and the time since then. The id is empty if that is unknown.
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

// anchorFor returns an anchor by which the time is t at a reading.
func (c *Clock) anchorFor(reading time.Time, t attendance.Millis) anchor {
	return c.anchorAt(reading, (t - attendance.MillisOf(reading)).Duration())
}

// timeBy returns the time at a reading of the machine's clock.
func (c *Clock) timeBy(a anchor, reading time.Time) time.Time {
	return clock.Step(reading, a.offset-c.jumpSince(a, reading))
}

// jumpSince returns by how much the machine's clock was set ahead since an anchor. Sleep does not count, although the
// monotonic clock stands still in it.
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

// unlessJumped returns the time of a person, or nil if the machine's clock was set since.
func (c *Clock) unlessJumped(person *anchor, reading time.Time) *anchor {
	if person == nil || c.jumpSince(*person, reading).Abs() > time.Second {
		return nil
	}
	return person
}

// change stores the state that f makes of a copy. now is the time by the present state.
func (c *Clock) change(f func(s *state, reading time.Time, now attendance.Millis)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, reading := *c.state.Load(), c.machine.Now()
	s.anchor = c.anchorAt(reading, s.offset-c.jumpSince(s.anchor, reading))
	s.person = c.unlessJumped(s.person, reading)
	f(&s, reading, attendance.MillisOf(reading.Add(s.offset)))
	c.state.Store(&s)
}

// Set makes t the reading of this node, as the word of a person. It takes effect with the next adjustment.
func (c *Clock) Set(t attendance.Millis) {
	c.change(func(s *state, reading time.Time, _ attendance.Millis) { s.person = new(c.anchorFor(reading, t)) })
}

// personTrust is how long the time of a person outranks other clocks. It drifts like that of its machine.
const personTrust = 24 * time.Hour

// Reading returns what this node takes the time to be, without the others.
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

// Status is the state of a Clock.
type Status struct {
	View
	Machine attendance.Millis // what the clock of this machine shows
	Paused  bool              // a leader must wait: for the end of a doubt, or until it has stored the steps
	Jumped  bool              // it has yet to store a step of more than drift, or to set back the replicated clock
}

// Status returns the present state.
func (c *Clock) Status() Status {
	s, reading := c.state.Load(), c.machine.Now()
	v := s.View
	v.Time = attendance.MillisOf(c.timeBy(s.anchor, reading))
	jumped := s.ahead || slices.ContainsFunc(s.steps, func(step Step) bool { return step.Shift.By != 0 })
	return Status{v, attendance.MillisOf(reading), v.Doubt != "" || s.ahead || len(s.steps) > 0, jumped}
}

// Step is a start, a step or the first check of the time.
type Step struct {
	Shift attendance.Shift    // of the run that a step ends, without its last event
	Next  attendance.ClockRun // a check has only Checked
}

// NextStep returns the oldest step that the leader has yet to store.
func (c *Clock) NextStep() (step Step, ok bool) {
	if steps := c.state.Load().steps; len(steps) > 0 {
		return steps[0], true
	}
	return step, false
}

// Stored forgets a step that NextStep has returned.
func (c *Clock) Stored(step Step) {
	c.change(func(s *state, _ time.Time, _ attendance.Millis) {
		if len(s.steps) > 0 && s.steps[0] == step {
			s.steps = s.steps[1:]
		}
	})
}
