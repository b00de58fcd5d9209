// Package faults injects faults into a node from within its own process. It can skew the clock, simulate a slow or full
// disk, delay outgoing traffic, block inbound connections, and fail calls to Redis. "hadir chaos" uses it on the nodes
// of a demo, and the demo uses it to cut a node off. Fault injection is disabled on all other nodes.
//
// # Invariants
//
//   - A nil *Faults and the zero [State] have no effect.
//   - A skewed clock reports the wrong time of day, but measures durations correctly.
//   - Delayed bytes arrive complete and in order, as they would after TCP retransmissions.
package faults

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/fsync"
)

// State is the set of active faults. The zero State has none.
type State struct {
	ClockSeconds int64 `json:"clock_seconds,omitempty"` // how far the clock is ahead
	WriteMillis  int64 `json:"write_millis,omitempty"`  // delay of each write to the log
	DiskFull     bool  `json:"disk_full,omitempty"`
	Mute         bool  `json:"mute,omitempty"`     // bytes to other nodes are delayed until this ends
	Lossy        bool  `json:"lossy,omitempty"`    // a tenth of the writes to other nodes arrives 200 ms late
	Firewall     bool  `json:"firewall,omitempty"` // inbound connections carry no bytes until this ends
	NoRedis      bool  `json:"no_redis,omitempty"` // calls to Redis fail
}

// Active is a State with the time at which it took effect.
type Active struct {
	State State     `json:"state"`
	Since time.Time `json:"since"` // zero if the state has never changed
}

// Faults injects the current State into a node. Its methods may be called concurrently.
type Faults struct {
	mu      sync.Mutex
	state   State
	since   time.Time
	changed chan struct{} // closed at the next change
}

// New returns a Faults with no active faults.
func New() *Faults { return &Faults{changed: make(chan struct{})} }

// Set replaces the state.
func (f *Faults) Set(s State) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s != f.state {
		f.state, f.since = s, clock.System{}.Now()
		close(f.changed)
		f.changed = make(chan struct{})
	}
}

// Active returns the current state. f must not be nil.
func (f *Faults) Active() Active {
	f.mu.Lock()
	defer f.mu.Unlock()
	return Active{State: f.state, Since: f.since}
}

func (f *Faults) current() (s State, changed <-chan struct{}) {
	if f == nil {
		return s, nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state, f.changed
}

// Save writes a state to a file for Follow. It replaces the file atomically.
func Save(file string, s State) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return fsync.WriteFile(file, text)
}

// pollEvery is the interval at which Follow reads its file.
const pollEvery = 100 * time.Millisecond

// Follow reads the state from a file periodically until ctx ends. A missing file means no faults.
// Follow returns an error, and stops, when the file cannot be read.
func (f *Faults) Follow(ctx context.Context, file string) error {
	for ctx.Err() == nil {
		var s State
		text, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(text, &s)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("cannot read faults from %s: %w", file, err)
		}
		f.Set(s)
		sleep(ctx, pollEvery)
	}
	return nil
}

func sleep(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	<-ctx.Done()
}

// Clock is the clock of this machine with the clock fault applied.
type Clock struct {
	clock.System
	Faults *Faults // optional
}

// Now implements clock.Clock.
func (c Clock) Now() time.Time { return c.Faults.adjust(c.System.Now()) }

// adjust returns what the node's clock shows at t.
func (f *Faults) adjust(t time.Time) time.Time {
	s, _ := f.current()
	return clock.Step(t, time.Duration(s.ClockSeconds)*time.Second)
}

// Synchronized reports whether a time source synchronizes the clock. It returns false while the clock is skewed.
func (c Clock) Synchronized() bool {
	s, _ := c.Faults.current()
	return s.ClockSeconds == 0 && c.System.Synchronized()
}

// DelayWrite sleeps for [State.WriteMillis] milliseconds, to simulate a slow write to the log.
func (f *Faults) DelayWrite() {
	if s, _ := f.current(); s.WriteMillis > 0 {
		sleep(context.Background(), time.Duration(s.WriteMillis)*time.Millisecond)
	}
}

// WrapFree returns a function that reports no free bytes while the disk is full, and otherwise the
// result of free.
func (f *Faults) WrapFree(free func() (uint64, error)) func() (uint64, error) {
	return func() (uint64, error) {
		if s, _ := f.current(); s.DiskFull {
			return 0, nil
		}
		return free()
	}
}

// RedisError returns an error while calls to Redis must fail.
func (f *Faults) RedisError() error {
	if s, _ := f.current(); s.NoRedis {
		return errors.New("the demo has cut this node off")
	}
	return nil
}
