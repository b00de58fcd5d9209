package cluster

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file groups the commands that wait on the leader, such as check-ins, into Raft log entries. A command is decided
// when its entry is committed and the state machine has computed its outcome.

// pending is a command that waits for its decision.
type pending struct {
	command  attendance.Command
	received time.Time     // monotonic time from which a check-in's age is measured
	dated    bool          // received is an explicit past time instead, as for sample data
	size     int           // upper bound of the encoded size, in bytes
	claimed  atomic.Uint32 // unclaimed, sent or abandoned
	done     chan decision // receives at most one decision; buffered, so sending never blocks
}

// decision is the response to a pending command: a result or an error.
type decision struct {
	result Result
	err    error
}

// The batcher, which sends a command, races with the caller, which may time out. The first to claim the command wins,
// so a caller that wins knows that the command will never be sent.
const (
	unclaimed = iota
	sent
	abandoned
)

// claim moves an unclaimed command to the given state, and reports whether it did.
func (p *pending) claim(state uint32) bool { return p.claimed.CompareAndSwap(unclaimed, state) }

// newPending validates a command and measures its size. An error means that the command can never be proposed.
func newPending(c attendance.Command, received time.Time) (*pending, error) {
	if body, ok := c.Body.(attendance.SetLevel); ok && body.Level > attendance.Level {
		// Once committed, this command would halt every node that runs this binary.
		return nil, fmt.Errorf("%w: command level %d, but this binary supports only %d",
			ErrInvalid, body.Level, attendance.Level)
	}

	// The age of a check-in is set when it is sent, so reserve room for the largest value.
	largest := c
	if body, ok := c.Body.(attendance.CheckIn); ok && !body.WallClock {
		body.Age = attendance.MaxMillis
		largest.Body = body
	}
	size, err := largest.Size()
	if err != nil {
		return nil, err
	}
	return &pending{command: c, received: received, size: size, done: make(chan decision, 1)}, nil
}

// aged returns the command with the age of a check-in set to the monotonic time since its receipt. Nodes exchange ages
// instead of timestamps, so only the leader's wall clock matters. A check-in with WallClock set has lost its age in a
// restart, and keeps its timestamp instead.
func (p *pending) aged(now time.Time) attendance.Command {
	c := p.command
	if body, ok := c.Body.(attendance.CheckIn); ok && !body.WallClock {
		age := attendance.Millis(now.Sub(p.received).Milliseconds())
		body.Age = min(max(0, age), attendance.MaxMillis)
		c.Body = body
	}
	return c
}

// await waits for the decision. If ctx ends first, it withdraws an unsent command and returns ErrNoLeader. A command
// that was already sent may still be decided, so await returns ErrUnknown for it.
func (p *pending) await(ctx context.Context) (Result, error) {
	select {
	case d := <-p.done:
		return d.result, d.err
	case <-ctx.Done():
	}
	if p.claim(abandoned) {
		return Result{}, ErrNoLeader
	}
	select {
	case d := <-p.done: // The decision arrived just as ctx ended.
		return d.result, d.err
	default:
		return Result{}, ErrUnknown
	}
}

// Limits of a batcher.
const (
	queueLength   = 4096 // waiting commands, beyond which submit returns ErrOverloaded
	maxInFlight   = 2    // batches that are being sent
	entryOverhead = 64   // bytes reserved for an entry's level, cluster id, time and salt
)

// batcher packs waiting commands into batches, so that they share a log entry and its disk syncs.
//
// It needs no timer: commands accumulate only while maxInFlight batches are in flight. For example, a lone check-in is
// sent at once, but 100 check-ins that arrive while both slots are taken leave together when a slot is free.
type batcher struct {
	queue chan *pending
	slots chan struct{}    // semaphore that limits the batches in flight
	send  func([]*pending) // sends a batch and responds to each command; runs in its own goroutine
	wg    sync.WaitGroup

	sending atomic.Int32 // batches in flight

	mu     sync.Mutex // ensures that no command is queued after close
	closed bool
}

// newBatcher returns a batcher that passes its batches to send once run is called.
func newBatcher(send func([]*pending)) *batcher {
	return &batcher{queue: make(chan *pending, queueLength), slots: make(chan struct{}, maxInFlight), send: send}
}

// submit queues a command without blocking. It returns ErrOverloaded if the queue is full, and ErrClosing after run has
// ended. In both cases, the command is never sent.
func (b *batcher) submit(p *pending) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closed {
		return ErrClosing
	}
	select {
	case b.queue <- p:
		return nil
	default:
		return ErrOverloaded
	}
}

// decide queues a command and waits for its decision. It returns any error from submit or await.
func (b *batcher) decide(ctx context.Context, p *pending) (Result, error) {
	if err := b.submit(p); err != nil {
		return Result{}, err
	}
	return p.await(ctx)
}

// run sends batches until ctx ends. It then fails the unsent commands with ErrClosing, and waits for the batches in
// flight.
func (b *batcher) run(ctx context.Context) {
	defer b.wg.Wait()

	var next *pending // taken from the queue, but not yet in a batch
	defer func() { b.close(next) }()
	for {
		// Wait for the slot first, so that all commands that arrive meanwhile join one batch.
		select {
		case b.slots <- struct{}{}:
		case <-ctx.Done():
			return
		}
		if next == nil {
			select {
			case next = <-b.queue:
			case <-ctx.Done():
				return
			}
		}

		// The callers of the previous batch wake up together. Yield so that they can all submit again. Otherwise, the
		// first would get an entry of its own, which costs a sync on every node.
		runtime.Gosched()

		var batch []*pending
		batch, next = b.pack(next)
		b.dispatch(batch)
	}
}

// dispatch sends a batch in the background, and then releases the slot that the caller has acquired.
func (b *batcher) dispatch(batch []*pending) {
	if len(batch) == 0 {
		<-b.slots
		return
	}
	b.wg.Go(func() {
		defer func() { <-b.slots }()
		b.sending.Add(1)
		defer b.sending.Add(-1)
		b.send(batch)
	})
}

// pack builds a batch from first and the queued commands, up to the limits of a log entry. It skips abandoned commands,
// so the batch may be empty. overflow is a command that left the queue but did not fit, or nil.
func (b *batcher) pack(first *pending) (batch []*pending, overflow *pending) {
	size := entryOverhead
	for p := first; p != nil; p = b.poll() {
		// The first command always fits, so a very large command gets an entry of its own.
		if len(batch) > 0 && size+p.size > attendance.MaxEntryBytes {
			return batch, p
		}
		if !p.claim(sent) {
			continue
		}
		batch = append(batch, p)
		size += p.size
		if len(batch) == attendance.MaxCommands {
			break
		}
	}
	return batch, nil
}

// poll returns the next queued command, or nil if the queue is empty.
func (b *batcher) poll() *pending {
	select {
	case p := <-b.queue:
		return p
	default:
		return nil
	}
}

// close fails first, which may be nil, and all queued and future commands with ErrClosing.
func (b *batcher) close(first *pending) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true

	if first == nil {
		first = b.poll()
	}
	for p := first; p != nil; p = b.poll() {
		if p.claim(sent) {
			p.done <- decision{err: ErrClosing}
		}
	}
}

// splitBatch retries a batch that could not be encoded, in two halves. Each command was validated alone, but together
// they may be too large. Only a command that fails alone gets ErrInvalid.
func splitBatch(batch []*pending, err error, send func([]*pending)) {
	if len(batch) == 1 {
		failAll(batch, fmt.Errorf("%w: %w", ErrInvalid, err))
		return
	}
	send(batch[:len(batch)/2])
	send(batch[len(batch)/2:])
}

// failAll returns the same error to every command of a batch.
func failAll(batch []*pending, err error) {
	for _, p := range batch {
		p.done <- decision{err: err}
	}
}
