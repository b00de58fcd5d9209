package queue

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/store"
)

// This file covers the check-ins of a node that leaves or is lost. A removed node drains its own outbox, the queue of
// undecided check-ins on its disk (Leave). If a node is lost, another node takes its check-ins over, from their copies
// in Redis (Adopt) or from its disk (Import).

// Leave prepares the queue of a node that was removed from its cluster, and returns what remains to be drained. From
// then on, the queue refuses new entries, and drains even though the node's state is stale.
func (q *Queue) Leave() store.OutboxDepth {
	q.putting.Lock()
	first := !q.leaving.Swap(true)
	q.putting.Unlock()
	if first {
		q.wakeUp()
	}
	return q.Depth()
}

// Adopt takes over another node's entry from its copy in Redis, and reports whether the entry was decided or has failed
// before ctx ended. Several nodes may adopt the same entry, because its idempotency key leads to one decision.
func (q *Queue) Adopt(ctx context.Context, e store.OutboxEntry) (settled bool, err error) {
	adopted, err := q.put(e)
	if errors.Is(err, store.ErrKeyReused) || isOutboxUnusable(err) {
		// The entry cannot wait here, but the cluster may be able to decide it now.
		_, err := q.cfg.Node.Propose(ctx, q.request(e))
		return err == nil, err
	}
	if err != nil {
		return false, err
	}
	if adopted.State != store.OutboxWaiting {
		return true, nil
	}

	q.announce(adopted)
	if _, decided := q.await(ctx, adopted); decided {
		return true, nil
	}
	current, err := q.Find(e.Command.Principal, e.Command.Key)
	if err != nil {
		return false, nil //nolint:nilerr // The caller keeps the copy, and tries again.
	}
	return current.State != store.OutboxWaiting, nil
}

// Import queues an entry from the disk of a node that will not run again, and reports whether this outbox already
// contained it. The check-in keeps the time at which the original node received it.
func (q *Queue) Import(e store.OutboxEntry) (known bool, err error) {
	before := q.cfg.Outbox.Depth().Newest
	taken, err := q.put(e)
	if err != nil {
		return false, err
	}
	// Entries are numbered in order, so a number that existed before the write belongs to an earlier entry.
	if taken.N <= before {
		return true, nil
	}
	q.announce(taken)
	return false, nil
}
