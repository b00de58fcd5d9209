package queue

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/store"
)

// Leave is for a node that was removed from its cluster: from now on it records nothing, and the drain ignores
// that the node's state is old. It returns how much is left.
func (q *Queue) Leave() store.OutboxDepth {
	q.putting.Lock()
	first := !q.leaving.Swap(true)
	q.putting.Unlock()
	if first {
		q.wakeUp()
	}
	return q.Depth()
}

// Adopt takes over an entry of another node, from a copy, and reports whether it was decided or has failed before
// ctx ended. Several nodes may adopt the same entry: its key leads to one decision.
func (q *Queue) Adopt(ctx context.Context, e store.OutboxEntry) (settled bool, err error) {
	adopted, err := q.put(e)
	if errors.Is(err, store.ErrKeyReused) || errors.Is(err, store.ErrOutboxFull) || errors.Is(err, store.ErrOutboxBroken) {
		// It cannot wait here, but it may be decided at once.
		_, err = q.cfg.Node.Propose(ctx, q.request(e))
		return err == nil, err
	}
	if err != nil || adopted.State != store.OutboxWaiting {
		return err == nil, err
	}
	q.cfg.Changed(adopted)
	q.wakeUp()
	if _, settled = q.await(ctx, adopted); !settled {
		known, err := q.Find(e.Command.Principal, e.Command.Key)
		return err == nil && known.State != store.OutboxWaiting, nil //nolint:nilerr // the copy is checked again
	}
	return true, nil
}

// Import takes over an entry from the disk of a node that will not run again, and reports whether it was known
// before. It is decided with the time of its own receipt.
func (q *Queue) Import(e store.OutboxEntry) (known bool, err error) {
	before := q.cfg.Outbox.Depth().Newest
	taken, err := q.put(e)
	if err != nil {
		return false, err
	}
	if known = taken.N <= before; !known {
		q.cfg.Changed(taken)
		q.wakeUp()
	}
	return known, nil
}
