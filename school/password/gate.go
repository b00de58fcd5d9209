package password

import (
	"context"
	"errors"
	"sync"
)

// ErrBusy is returned when too many callers are waiting.
var ErrBusy = errors.New("too many sign-ins at once")

// Gate limits how many functions run at a time and how many wait.
type Gate struct {
	admitted chan struct{} // semaphore of functions that run or wait
	running  chan struct{} // semaphore of those that run
}

// NewGate returns a gate with these limits.
func NewGate(running, waiting int) *Gate {
	return &Gate{admitted: make(chan struct{}, running+waiting), running: make(chan struct{}, running)}
}

// Do waits until f may run, and calls it. Errors: ErrBusy without waiting when too many wait, the
// context's error when it ends first, or f's.
func (g *Gate) Do(ctx context.Context, f func() error) error {
	select {
	case g.admitted <- struct{}{}:
	default:
		return ErrBusy
	}
	defer func() { <-g.admitted }()
	select {
	case g.running <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-g.running }()
	return f()
}

// Gates has a gate with the same limits for each key, while that is in use. It is safe for concurrent use.
type Gates[K comparable] struct {
	running, waiting int

	mu    sync.Mutex
	byKey map[K]*sharedGate
}

type sharedGate struct {
	*Gate
	callers int
}

// NewGates returns gates with these limits.
func NewGates[K comparable](running, waiting int) *Gates[K] {
	return &Gates[K]{running: running, waiting: waiting, byKey: make(map[K]*sharedGate)}
}

// Do is Gate.Do at the gate of a key.
func (g *Gates[K]) Do(ctx context.Context, key K, f func() error) error {
	gate := g.addCallers(key, 1)
	defer g.addCallers(key, -1)
	return gate.Do(ctx, f)
}

func (g *Gates[K]) addCallers(key K, n int) *Gate {
	g.mu.Lock()
	defer g.mu.Unlock()
	gate := g.byKey[key]
	if gate == nil {
		gate = &sharedGate{Gate: NewGate(g.running, g.waiting)}
		g.byKey[key] = gate
	}
	gate.callers += n
	if gate.callers == 0 {
		delete(g.byKey, key)
	}
	return gate.Gate
}
