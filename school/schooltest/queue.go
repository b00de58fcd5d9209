package schooltest

import (
	"context"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// Queue is the real queue in which a node keeps the check-ins that the cluster has not decided yet. It stores them in a
// file, the outbox. Its entries wait until the test calls Drain.
type Queue struct {
	*queue.Queue
	school  *School
	changed chan struct{}
}

// Queue returns an empty queue that proposes through s.Cluster.Node.
func (s *School) Queue() *Queue {
	s.T.Helper()
	file, err := store.OpenNode(filepath.Join(scratch.Dir(s.T), "node.db"), s.Cluster.Rand)
	s.Must(err)
	s.T.Cleanup(func() { s.Must(file.Close()) })
	outbox, err := file.Outbox(store.OutboxOptions{})
	s.Must(err)

	q := &Queue{school: s, changed: make(chan struct{}, 1)}
	config := queue.Config{
		Node: queueNode{s.Cluster.Node, s}, Outbox: outbox, Clock: bootClock{s.Clock, s.Clock.Now()}, Peers: s,
		Log: slog.New(slog.DiscardHandler), Origin: file.Incarnation(), Budget: time.Minute, Changed: q.notify,
	}
	if node, isFaulty := s.Cluster.Node.(*faultyNode); isFaulty {
		config.Outbox = faultyOutbox{outbox, node}
	}
	q.Queue = queue.New(config)
	return q
}

// notify wakes Drain after an entry has changed.
func (q *Queue) notify(store.OutboxEntry) {
	select {
	case q.changed <- struct{}{}:
	default:
	}
}

// Drain runs the queue until no entry waits.
func (q *Queue) Drain() {
	t := q.school.T
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		q.Run(ctx)
	}()

	for q.Depth().Waiting > 0 && ctx.Err() == nil {
		select {
		case <-q.changed:
		case <-ctx.Done():
			t.Errorf("timed out: the outbox still contains %+v", q.Depth())
		}
	}
	cancel()
	<-stopped
}

// CheckIns returns the decided check-ins in their order, including duplicates and rejections.
func (s *School) CheckIns() (all []attendance.Tap) {
	s.T.Helper()
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		for seq := uint64(1); seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if tap, ok := e.Detail.(attendance.Tap); ok {
				all = append(all, tap)
			}
		}
		return nil
	}))
	return all
}

// Ask implements queue.Peers. The cluster has no other member.
func (*School) Ask(context.Context, string, string, []byte) ([]byte, error) {
	return nil, cluster.ErrUnknownServer
}

// Answer implements queue.Peers.
func (*School) Answer(string, cluster.Answerer) {}

// queueNode adapts the school's node to queue.Node.
type queueNode struct {
	access.Node
	school *School
}

// Freshness implements queue.Node.
func (n queueNode) Freshness() cluster.Freshness {
	return cluster.Freshness{AsOf: n.school.Clock.Now()}
}

// Answered implements queue.Node. It finds no decision, like a follower that has yet to apply the entry.
func (queueNode) Answered(attendance.Command) (out attendance.Outcome, known bool, err error) {
	return out, false, nil
}

// bootClock is the clock of a machine that started at booted, and never restarts.
type bootClock struct {
	clock.Clock
	booted time.Time
}

// Boot implements queue.Clock.
func (c bootClock) Boot() (id string, since time.Duration) { return "boot", c.Now().Sub(c.booted) }

// faultyOutbox is an outbox whose writes fail when EachFault injects a fault.
type faultyOutbox struct {
	*store.Outbox
	node *faultyNode
}

// Put implements queue.Outbox.
func (o faultyOutbox) Put(e store.OutboxEntry) (store.OutboxEntry, error) {
	if o.node.fails() {
		return e, store.ErrOutboxBroken
	}
	return o.Outbox.Put(e)
}
