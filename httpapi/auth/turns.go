package auth

import (
	"context"
	"sync"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

const (
	// turnLength is the longest time that a request keeps its turn. A slower request is probably waiting for its client
	// or for the leader, so it continues without a turn, and the next request starts.
	turnLength = 100 * time.Millisecond
	// maxTurnWait is how long a request waits for its turn.
	maxTurnWait = 2 * time.Second
)

// Turns limits the CPU cores that page requests from the internet may use, so that check-ins at school stay fast. A
// turn is the permission to run one request. A [Share] only counts requests, but a guardian's page with a year of
// attendance codes costs a hundred times as much as a refusal. Its methods may be called concurrently.
type Turns struct {
	clock clock.Clock
	taken chan struct{}
}

// NewTurns returns a Turns that lets n requests run at a time.
func NewTurns(n int, c clock.Clock) *Turns { return &Turns{clock: c, taken: make(chan struct{}, n)} }

// Do waits for a turn, and calls serve. It returns ErrOverShare if the wait is too long, or ctx ends.
func (t *Turns) Do(ctx context.Context, serve func() error) error {
	isLate, stopWait := clock.After(t.clock, maxTurnWait)
	defer stopWait()
	select {
	case t.taken <- struct{}{}:
	case <-isLate:
		return ErrOverShare
	case <-ctx.Done():
		return ErrOverShare
	}

	// The turn ends when serve returns, or after turnLength. The last defer starts the timer now, and stops it on
	// return.
	end := sync.OnceFunc(func() { <-t.taken })
	defer end()
	defer t.clock.AfterFunc(turnLength, end)()
	return serve()
}
