package photos

import (
	"context"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
)

// This file shares a fixed amount of memory among the files that are arriving, or waiting for their conversion.

// slowAfter is how long a file may wait for its sender while other files wait for its memory.
const slowAfter = 5 * time.Second

// sender identifies the source of an upload. The guardians of a pupil share a principal, and differ in their sessions.
type sender struct {
	principal attendance.Principal
	signIn    attendance.SignInID // 0 unless the principal is a guardian
}

// inbox accounts for the memory of a node's uploads. Its methods may be called concurrently.
//
// A file takes memory as its bytes arrive, and only while the rest of it would fit, too. One file can therefore always
// be completed. If a file finds no memory for slowAfter, the largest slow upload is ended to make room.
type inbox struct {
	clock clock.Clock

	mu       sync.Mutex
	free     int64               // in bytes
	current  map[sender]*arrival // the newest upload of each sender
	released chan struct{}       // closed and replaced when a waiting upload must look again
}

// arrival is one upload. The mutex of the inbox guards its fields.
type arrival struct {
	from      sender
	interrupt func() // see File.Interrupt
	size      int64  // the most memory that it may take
	held      int64

	state arrivalState
	since time.Time // when it began, or last got memory after a wait
}

type arrivalState uint8

const (
	receiving arrivalState = iota // it waits for its sender
	waiting                       // it waits for memory
	complete                      // the whole file has arrived
	ended                         // another upload has taken its place or its memory
)

func newInbox(c clock.Clock, size int64) *inbox {
	return &inbox{clock: c, free: size, current: make(map[sender]*arrival), released: make(chan struct{})}
}

// begin registers an upload, which the caller must pass to leave. It ends the sender's previous upload if that is still
// arriving, because a phone that has lost its network leaves its connection open. It returns errBusy if the previous
// file is complete, and will be stored in a moment.
func (in *inbox) begin(from sender, size int64, interrupt func()) (*arrival, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if previous := in.current[from]; previous != nil {
		if previous.state == complete {
			return nil, errBusy
		}
		in.end(previous)
	}

	a := &arrival{from: from, interrupt: interrupt, size: size, since: in.clock.Now()}
	in.current[from] = a
	return a, nil
}

// take reserves n more bytes for an upload. It returns errBusy if the upload was ended, or after maxWait without
// memory.
func (in *inbox) take(ctx context.Context, a *arrival, n int64) error {
	start := in.clock.Now()
	for {
		waited := in.clock.Now().Sub(start)
		released, err := in.tryTake(a, n, waited)
		if err != nil || released == nil {
			return err
		}
		if waited >= maxWait || clock.Sleep(ctx, in.clock, time.Second, released) != nil {
			return errBusy
		}
	}
}

// tryTake is one attempt of take. If the memory is not free, it returns a channel to wait for.
func (in *inbox) tryTake(a *arrival, n int64, waited time.Duration) (<-chan struct{}, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if a.state == ended {
		return nil, errBusy
	}
	if a.size-a.held > in.free {
		a.state = waiting
		if waited >= slowAfter {
			in.endSlowest()
		}
		return in.released, nil
	}

	if a.state == waiting {
		a.state, a.since = receiving, in.clock.Now()
	}
	a.held += n
	in.free -= n
	return nil, nil
}

// endSlowest ends the upload with the most memory among those that have been receiving for slowAfter, if there is one.
func (in *inbox) endSlowest() {
	var largest *arrival
	for _, a := range in.current {
		isSlow := a.state == receiving && in.clock.Now().Sub(a.since) >= slowAfter
		if isSlow && (largest == nil || a.held > largest.held) {
			largest = a
		}
	}
	if largest != nil {
		in.end(largest)
	}
}

// end makes an upload fail. Its own goroutine then releases its memory.
func (in *inbox) end(a *arrival) {
	a.state = ended
	a.interrupt()
	in.wake()
}

func (in *inbox) wake() {
	close(in.released)
	in.released = make(chan struct{})
}

// finish records that an upload reads no more bytes. It returns errBusy if the upload was ended.
func (in *inbox) finish(a *arrival) error {
	in.mu.Lock()
	defer in.mu.Unlock()
	if a.state == ended {
		return errBusy
	}
	a.state = complete
	return nil
}

// release returns the memory of an upload.
func (in *inbox) release(a *arrival) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.free += a.held
	a.held = 0
	in.wake()
}

// leave lets the sender of an upload begin another one.
func (in *inbox) leave(a *arrival) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.current[a.from] == a {
		delete(in.current, a.from)
	}
}
