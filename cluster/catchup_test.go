package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock"
)

// memoryReplica returns a replica without a state. Its commits write nothing.
func memoryReplica() *replica {
	return &replica{clock: clock.System{}, applied: newSignal(), machine: fsm.New(nil, fsm.Options{})}
}

// waited returns how long AwaitAcknowledged takes by the fake clock of a synctest bubble.
func waited(ctx context.Context, r *replica) time.Duration {
	start := time.Now()
	r.AwaitAcknowledged(ctx)
	return time.Since(start)
}

func TestReaderWaitsOnceForAnIndexThatNeverArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := memoryReplica()
		want := func(ctx context.Context, who string, d time.Duration) {
			t.Helper()
			if got := waited(ctx, r); got != d {
				t.Errorf("%s waited %s, want %s", who, got, d)
			}
		}
		want(t.Context(), "a reader without a write before it", 0)

		r.acknowledged.raise(7)
		impatient, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		want(impatient, "a reader that disconnects", time.Millisecond)
		want(t.Context(), "the first patient reader", catchUpLimit)
		want(t.Context(), "the next reader", 0)
		if got := r.AwaitAcknowledged(t.Context()); got != 7 {
			t.Errorf("a state is stale before index %d, want 7", got)
		}

		r.acknowledged.raise(9)
		time.AfterFunc(30*time.Millisecond, func() { r.committed(fsm.Commit{Index: 9}) })
		want(t.Context(), "the reader of a newer write", 30*time.Millisecond)
	})
}

func TestWaitingReaderMovesTheCommitForward(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := memoryReplica()
		isScheduled := func() bool {
			synctest.Wait()
			r.next.mu.Lock()
			defer r.next.mu.Unlock()
			return r.next.stop != nil
		}
		r.committed(fsm.Commit{Index: 1})
		r.commitLater(2)
		r.acknowledged.raise(2)
		go r.AwaitAcknowledged(t.Context())

		time.Sleep(hurriedEvery - time.Nanosecond)
		if !isScheduled() {
			t.Error("a reader has forced a commit right after another")
		}
		time.Sleep(time.Nanosecond)
		if isScheduled() {
			t.Error("a reader waits for the whole pause")
		}

		r.committed(fsm.Commit{Index: 2})
		if got := r.commitPause(); got != commitEvery {
			t.Errorf("the pause without a reader is %s, want %s", got, commitEvery)
		}
	})
}

func TestNodesCatchUpWithAnsweredWrites(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	for i, n := range g.nodes {
		for _, kind := range []string{"decision", "replay"} {
			result := g.checkIn(i, uint64(i+1), fmt.Sprint("key-", i))
			got := n.AwaitAcknowledged(g.ctx())
			if gaveUp := n.missed.Load() >= got; got < result.Index || (n.Applied() < got && !gaveUp) {
				t.Errorf("%s %d at n%d: waited for %d, applied %d", kind, result.Index, i+1, got, n.Applied())
			}
		}

		result, other := g.checkIn(i, uint64(i+4), "other"), g.nodes[(i+1)%3]
		g.await("another node catches up", func() bool { return other.CatchUp(g.ctx()) == nil })
		if other.Applied() < result.Index {
			t.Errorf("caught up to %d, want %d", other.Applied(), result.Index)
		}
	}

	g.stop(1)
	g.stop(2)
	g.await("the node has no leader", func() bool { return g.nodes[0].Status().Leader == "" })
	if err := g.nodes[0].CatchUp(g.ctx()); !errors.Is(err, ErrNoLeader) {
		t.Errorf("without a leader: %v, want ErrNoLeader", err)
	}
}

func TestConcurrentCatchUpsShareTheirQuestions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &Node{replica: memoryReplica(), membership: newMembership(clock.System{})}
		var questions atomic.Int64
		n.progress.rounds.prove = func() error {
			questions.Add(1)
			time.Sleep(time.Millisecond)
			return nil
		}
		if err := n.CatchUp(t.Context()); !errors.Is(err, ErrNoLeader) || questions.Load() != 0 {
			t.Errorf("without a leader: %v after %d questions", err, questions.Load())
		}

		n.following.Store(&leader{})
		var callers sync.WaitGroup
		for range 100 {
			callers.Go(func() {
				if err := n.CatchUp(t.Context()); err != nil {
					t.Error(err)
				}
			})
		}
		callers.Wait()
		if got := questions.Load(); got > 2 {
			t.Errorf("100 callers asked %d questions, want at most 2", got)
		}
	})
}
