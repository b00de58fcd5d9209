package cluster

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"
)

const (
	// catchUpLimit bounds the wait of AwaitAcknowledged and of CatchUp.
	catchUpLimit = 250 * time.Millisecond
	// askEvery is the shortest time between two questions of CatchUp to the leader.
	askEvery = 10 * time.Millisecond
)

// highest is a raft index that only grows. It stays valid as long as the process runs: a restore continues the
// indexes of the log, and a recovery needs a stopped node.
type highest struct{ atomic.Uint64 }

func (h *highest) raise(index uint64) {
	for old := h.Load(); old < index; old = h.Load() {
		if h.CompareAndSwap(old, index) {
			return
		}
	}
}

// leaderProgress is what CatchUp knows of the leader.
type leaderProgress struct {
	rounds  prover    // shares one question among all callers that came before it
	askedAt time.Time // used by one round at a time
	decided highest
}

// Acknowledged returns the highest index that Propose has returned on this node.
func (r *replica) Acknowledged() uint64 { return r.acknowledged.Load() }

// AwaitAcknowledged waits up to 250 ms until the local state contains every decision that Propose has returned on this
// node. It returns the index that it waited for, even after a timeout. A state below that index is stale.
//
// After one call has timed out, later calls wait only if there is a newer decision. A partitioned node therefore
// responds without delay.
func (r *replica) AwaitAcknowledged(ctx context.Context) uint64 {
	index := r.acknowledged.Load()
	if index <= r.appliedIndex.Load() || index <= r.missed.Load() {
		return index
	}

	limited, cancel := r.limitCatchUp(ctx)
	defer cancel()
	if r.hurry(limited, index) != nil && ctx.Err() == nil {
		r.missed.raise(index)
	}
	return index
}

// CatchUp waits up to 250 ms until the local state contains every decision that any node returned before the call.
// Concurrent calls share one request to the leader, so it is safe to call for unauthenticated clients.
//
// It returns [ErrNoLeader] if the leader does not respond, or immediately if no leader is known. It returns [ErrBehind]
// if this node does not apply the entries in time.
func (n *Node) CatchUp(ctx context.Context) error {
	if !n.isLeader() && n.following.Load() == nil {
		return ErrNoLeader
	}

	ctx, cancel := n.limitCatchUp(ctx)
	defer cancel()
	if err := n.progress.rounds.await(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	return n.hurry(ctx, n.progress.decided.Load())
}

// askProgress is one round of CatchUp.
func (n *Node) askProgress() error {
	if early := askEvery - n.clock.Now().Sub(n.progress.askedAt); early > 0 {
		if err := n.pause(n.life, min(early, askEvery), nil); err != nil {
			return err
		}
	}
	n.progress.askedAt = n.clock.Now()

	ctx, cancel := n.limitCatchUp(n.life)
	defer cancel()
	index, err := n.askIndex(ctx, false)
	if err != nil {
		return err
	}
	n.progress.decided.raise(index)
	return nil
}

// limitCatchUp returns a context that ends after catchUpLimit by the node's clock.
func (r *replica) limitCatchUp(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := r.clock.AfterFunc(catchUpLimit, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// hurry waits until this node has applied an index, and shortens the pause between commits meanwhile. Its error is
// ErrBehind.
func (r *replica) hurry(ctx context.Context, index uint64) error {
	r.wanted.raise(index)
	if applied := r.appliedIndex.Load(); applied < index && applied < r.decided.Load() {
		r.scheduleCommit()
	}
	if r.waitApplied(ctx, index) != nil {
		return fmt.Errorf("%w: entry %d is not applied yet", ErrBehind, index)
	}
	return nil
}
