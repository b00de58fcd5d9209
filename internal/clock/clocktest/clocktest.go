// Package clocktest provides a test clock that is independent of the real date.
package clocktest

import (
	"sync"
	"time"
)

// Start is the time that every new Clock shows: Monday, 23 November 2026, 06:58 in Jakarta.
var Start = time.Date(2026, 11, 22, 23, 58, 0, 0, time.UTC)

// Clock is a clock.Clock that tests move. Its methods may be called concurrently.
type Clock struct {
	mu      sync.Mutex
	at      time.Time
	running time.Time // real time at which it showed at; zero while it stands still
	timers  map[*timer]struct{}
}

type timer struct {
	at time.Time
	f  func()
}

// New returns a clock that stands still at Start.
func New() *Clock { return &Clock{at: Start, timers: make(map[*timer]struct{})} }

// Running returns a clock that runs from Start until Freeze is called, with real timers.
func Running() *Clock {
	c := New()
	c.running = time.Now()
	return c
}

// Now implements clock.Clock.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now()
}

func (c *Clock) now() time.Time {
	if c.running.IsZero() {
		return c.at
	}
	return c.at.Add(time.Since(c.running))
}

// AfterFunc implements clock.Clock. While the clock stands still, Advance and Set call f.
func (c *Clock) AfterFunc(d time.Duration, f func()) (stop func() bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.running.IsZero() {
		return time.AfterFunc(d, f).Stop
	}
	t := &timer{at: c.now().Add(d), f: f}
	c.timers[t] = struct{}{}
	return func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		_, armed := c.timers[t]
		delete(c.timers, t)
		return armed
	}
}

// Timers returns how many timers wait for Advance.
func (c *Clock) Timers() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.timers)
}

// Advance moves the clock by d, which may be negative, and fires what is due.
func (c *Clock) Advance(d time.Duration) {
	c.mu.Lock()
	c.at = c.at.Add(d)
	now := c.now()
	var due []*timer
	for t := range c.timers {
		if !t.at.After(now) {
			due = append(due, t)
			delete(c.timers, t)
		}
	}
	c.mu.Unlock()
	for _, t := range due {
		t.f()
	}
}

// Set moves the clock to t and fires what is due.
func (c *Clock) Set(t time.Time) { c.Advance(t.Sub(c.Now())) }

// Freeze stops the clock at the time that it shows.
func (c *Clock) Freeze() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at = c.now()
	c.running = time.Time{}
}
