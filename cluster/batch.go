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

// pending is a command that waits for its decision.
type pending struct {
	command  attendance.Command
	received time.Time // monotonic; a check-in counts from then
	dated    bool      // received is a past time of the wall clock; see Dated
	size     int       // bytes in an entry
	claimed  atomic.Uint32
	done     chan decision // buffered: sending never blocks
}

// decision is the result of a pending command, or why there is none.
type decision struct {
	result Result
	err    error
}

// A pending command is claimed either by the batch that sends it or by a caller that has given
// up. So a caller that gives up in time knows that nothing was sent.
const (
	unclaimed = iota
	sent
	abandoned
)

func (p *pending) claim(by uint32) bool { return p.claimed.CompareAndSwap(unclaimed, by) }

func newPending(c attendance.Command, received time.Time) (*pending, error) {
	if body, ok := c.Body.(attendance.SetLevel); ok && body.Level > attendance.Level {
		// In the log it would stop every node that runs this program.
		return nil, fmt.Errorf("%w: command level %d, this program knows %d", ErrInvalid, body.Level, attendance.Level)
	}
	// A check-in grows while it waits: its age is added when it is sent.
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

// aged returns the command with its age: monotonic time since it was received, so that no wall
// clock but the leader's matters.
func (p *pending) aged(now time.Time) attendance.Command {
	c := p.command
	if body, ok := c.Body.(attendance.CheckIn); ok && !body.WallClock {
		body.Age = min(max(0, attendance.Millis(now.Sub(p.received).Milliseconds())), attendance.MaxMillis)
		c.Body = body
	}
	return c
}

// await waits for the decision. When ctx ends first it withdraws the command if that is still
// possible, and else returns ErrUnknown.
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
	case d := <-p.done: // it came meanwhile
		return d.result, d.err
	default:
		return Result{}, ErrUnknown
	}
}

// Limits of a batcher.
const (
	queueLength = 4096
	maxInFlight = 2
	// entryOverhead is what an entry needs beside its commands: level, cluster id, time and salt.
	entryOverhead = 64
)

// batcher packs waiting commands into batches and has at most two of them in flight. It needs
// no timer: the next batch gathers commands while the ones before are in flight, and those of
// all goroutines that can run when it leaves. So a single command never waits for others, and many
// share an entry.
type batcher struct {
	queue chan *pending
	slots chan struct{}
	send  func([]*pending) // sends a batch and answers each command; runs in its own goroutine
	wg    sync.WaitGroup

	sending atomic.Int32 // batches in flight

	mu     sync.Mutex // orders submit and close
	closed bool
}

func newBatcher(send func([]*pending)) *batcher {
	return &batcher{queue: make(chan *pending, queueLength), slots: make(chan struct{}, maxInFlight), send: send}
}

// submit queues a command. Errors: ErrOverloaded, ErrClosing after run has ended.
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

// decide queues a command and waits for its decision. The errors are those of submit and of await.
func (b *batcher) decide(ctx context.Context, p *pending) (Result, error) {
	if err := b.submit(p); err != nil {
		return Result{}, err
	}
	return p.await(ctx)
}

// run sends batches until ctx ends, then waits for those in flight.
func (b *batcher) run(ctx context.Context) {
	defer b.wg.Wait()
	var first *pending // did not fit into the batch before
	for {
		// The slot first: what arrives while both are taken goes into one batch.
		select {
		case b.slots <- struct{}{}:
		case <-ctx.Done():
			b.close(first)
			return
		}
		if first == nil {
			select {
			case first = <-b.queue:
			case <-ctx.Done():
				b.close(nil)
				return
			}
		}
		// The clients of the batch that was just decided return together. Without this, the first of them would
		// get an entry of its own, and with it a sync of every disk.
		runtime.Gosched()
		var batch []*pending
		batch, first = b.pack(first)
		if len(batch) == 0 {
			<-b.slots
			continue
		}
		b.wg.Go(func() {
			defer func() { <-b.slots }()
			b.sending.Add(1)
			defer b.sending.Add(-1)
			b.send(batch)
		})
	}
}

// pack takes queued commands up to the limits of an entry, and returns the one that did not
// fit. It drops those that were abandoned.
func (b *batcher) pack(first *pending) (batch []*pending, next *pending) {
	size := entryOverhead
	for p := first; ; {
		if len(batch) > 0 && size+p.size > attendance.MaxEntryBytes { // a large item has an entry of its own
			return batch, p
		}
		if p.claim(sent) {
			batch = append(batch, p)
			size += p.size
		}
		if len(batch) == attendance.MaxCommands {
			return batch, nil
		}
		select {
		case p = <-b.queue:
		default:
			return batch, nil
		}
	}
}

// close rejects queued and later commands.
func (b *batcher) close(first *pending) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	for p := first; ; {
		if p != nil && p.claim(sent) {
			p.done <- decision{err: ErrClosing}
		}
		select {
		case p = <-b.queue:
		default:
			return
		}
	}
}

// splitBatch handles a batch that could not be encoded, so nothing of it was sent: each command
// was checked when it came, but together they may be too large. It sends the two halves; only a
// command that fails alone is invalid.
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
