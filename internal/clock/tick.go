package clock

import (
	"context"
	"time"
)

// Waking an idle process costs more than most periodic checks do. Periodic loops therefore wake at ticks: the multiples
// of their interval since the process started. For example, ten loops with intervals of 250 ms, 500 ms and 1 s wake the
// process four times per second in total. Each process has its own origin, so hosted schools do not all wake at once.

// origin is the first tick of every interval.
var origin = time.Now()

// ticker is a Clock that has ticks.
type ticker interface {
	UntilTick(interval time.Duration) time.Duration
}

// UntilTick returns the time until the next tick of an interval. The result is positive, and at most the interval. If c
// has no UntilTick method, like most clocks in tests, the result is the interval.
func UntilTick(c Clock, interval time.Duration) time.Duration {
	if t, ok := c.(ticker); ok {
		return t.UntilTick(interval)
	}
	return interval
}

// AwaitTick is like [Sleep], but waits for the next tick of an interval. That tick may be imminent, so use AwaitTick
// for periodic work, and Sleep for a minimum pause.
func AwaitTick(ctx context.Context, c Clock, interval time.Duration, wake <-chan struct{}) error {
	return Sleep(ctx, c, UntilTick(c, interval), wake)
}

// UntilTick returns the time until the next tick of an interval. Setting the wall clock does not move the ticks.
func (System) UntilTick(interval time.Duration) time.Duration {
	// The elapsed time is negative in a bubble of testing/synctest.
	return interval - max(0, time.Since(origin))%interval
}
