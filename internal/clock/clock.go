// Package clock defines the time source that is injected into hadir's packages, so that tests and simulations can
// control time.
package clock

import (
	"context"
	"time"
)

// Clock returns the time and runs timers. Its methods may be called concurrently.
type Clock interface {
	// Now returns the time with a monotonic reading: differences between two readings are
	// right even if the wall clock was set in between.
	Now() time.Time
	// AfterFunc calls f in its own goroutine after d. The returned function stops the timer,
	// like time.Timer.Stop.
	AfterFunc(d time.Duration, f func()) (stop func() bool)
}

// After returns a channel that is closed after d, and a function that stops the timer.
func After(c Clock, d time.Duration) (over <-chan struct{}, stop func() bool) {
	done := make(chan struct{})
	return done, c.AfterFunc(d, func() { close(done) })
}

// Sleep waits until d has passed, wake receives a value or is closed, or ctx ends. It returns ctx.Err(). wake may be
// nil.
func Sleep(ctx context.Context, c Clock, d time.Duration, wake <-chan struct{}) error {
	over, stop := After(c, d)
	defer stop()
	select {
	case <-over:
	case <-wake:
	case <-ctx.Done():
	}
	return ctx.Err()
}

// System is the clock of this machine.
type System struct{}

// Now implements Clock.
func (System) Now() time.Time { return time.Now() }

// AfterFunc implements Clock.
func (System) AfterFunc(d time.Duration, f func()) (stop func() bool) {
	return time.AfterFunc(d, f).Stop
}
