package password

import (
	"context"
	"errors"
	"sync"
)

// ErrBusy is returned when too many callers are waiting.
var ErrBusy = errors.New("too many sign-ins at once")

// Limiter limits how many functions run at a time, and how many wait. Hashing a password takes much CPU time and
// memory, so a burst of sign-ins must wait its turn.
type Limiter struct {
	admitted chan struct{} // semaphore of functions that run or wait
	running  chan struct{} // semaphore of those that run
}

// NewLimiter returns a limiter with these limits.
func NewLimiter(running, waiting int) *Limiter {
	return &Limiter{admitted: make(chan struct{}, running+waiting), running: make(chan struct{}, running)}
}

// Do waits until f may run, calls it, and returns its error. It returns ErrBusy at once if too many callers are
// waiting, and the context's error if ctx ends first.
func (l *Limiter) Do(ctx context.Context, f func() error) error {
	select {
	case l.admitted <- struct{}{}:
	default:
		return ErrBusy
	}
	defer func() { <-l.admitted }()
	select {
	case l.running <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-l.running }()
	return f()
}

// Limiters keeps one limiter for each key that is in use. All have the same limits. It is safe for concurrent use.
type Limiters[K comparable] struct {
	running, waiting int

	mu    sync.Mutex
	byKey map[K]*sharedLimiter
}

type sharedLimiter struct {
	*Limiter
	callers int
}

// NewLimiters returns limiters with these limits.
func NewLimiters[K comparable](running, waiting int) *Limiters[K] {
	return &Limiters[K]{running: running, waiting: waiting, byKey: make(map[K]*sharedLimiter)}
}

// Do runs f under the limiter of a key; see [Limiter.Do].
func (l *Limiters[K]) Do(ctx context.Context, key K, f func() error) error {
	limiter := l.addCallers(key, 1)
	defer l.addCallers(key, -1)
	return limiter.Do(ctx, f)
}

// addCallers adds n to the number of callers that use the limiter of a key, and returns that limiter. The limiter is
// created for the first caller, and forgotten after the last.
func (l *Limiters[K]) addCallers(key K, n int) *Limiter {
	l.mu.Lock()
	defer l.mu.Unlock()
	limiter := l.byKey[key]
	if limiter == nil {
		limiter = &sharedLimiter{Limiter: NewLimiter(l.running, l.waiting)}
		l.byKey[key] = limiter
	}
	limiter.callers += n
	if limiter.callers == 0 {
		delete(l.byKey, key)
	}
	return limiter.Limiter
}
