package access

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"

	"github.com/hadir-school/hadir/cluster"
)

// These are the usual widths of a [Batch], that is, how many steps it runs at a time. They are large enough for the
// commands to share Raft log entries, and small enough that a check-in waits only briefly behind them.
const (
	PeopleAtOnce = 32 // for commands about one person
	GroupsAtOnce = 4  // for commands about all members of a group
)

// maxInOrder is the largest number of items that a [Batch] handles one after another. Running so few concurrently would
// save few disk syncs, and the activity log is easier to read in order.
const maxInOrder = 8

// Batch calls step for each item, for up to width items at a time, so that their commands share log entries and disk
// syncs. The steps must be independent of each other. Batch reports to [Caller.Progress], and returns the number of
// steps that succeeded.
//
// After an error or the end of ctx, Batch starts no further step, and waits for the running steps. It returns the first
// error, except that cluster.ErrUnknown takes precedence: the caller must learn that a command may still be decided. A
// panic of a step continues in the caller's goroutine.
func Batch[T any](ctx context.Context, c *Caller, width int, items []T, step func(T) error) (done int, err error) {
	if len(items) <= maxInOrder {
		width = 1
	}

	b := batch{size: len(items), progress: c.Progress}
	var workers sync.WaitGroup
	for range min(width, len(items)) {
		workers.Go(func() {
			defer b.keepPanic()
			for i, ok := b.take(ctx); ok; i, ok = b.take(ctx) {
				b.finish(step(items[i]))
			}
		})
	}
	workers.Wait()

	if b.panicked != "" {
		panic(b.panicked)
	}
	return b.done, b.err
}

// batch is the state that the workers of a [Batch] share.
type batch struct {
	size     int
	progress func(done, of int) // may be nil

	mu          sync.Mutex
	taken, done int
	err         error
	panicked    string // reason and stack
}

// take returns the index of the next item. ok is false if the batch has ended.
func (b *batch) take(ctx context.Context) (index int, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.taken == b.size || b.err != nil || b.panicked != "" {
		return 0, false
	}
	if err := ctx.Err(); err != nil {
		b.err = err
		return 0, false
	}
	b.taken++
	return b.taken - 1, true
}

// finish records the result of a step.
func (b *batch) finish(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		if b.err == nil || errors.Is(err, cluster.ErrUnknown) {
			b.err = err
		}
		return
	}

	b.done++
	if b.progress != nil {
		b.progress(b.done, b.size)
	}
}

// keepPanic records the panic of a worker, which would otherwise crash the node. It must be deferred.
func (b *batch) keepPanic() {
	reason := recover()
	if reason == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.panicked = fmt.Sprintf("%v\n%s", reason, debug.Stack())
}
