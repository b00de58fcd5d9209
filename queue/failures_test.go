package queue

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

var errDisk = errors.New("input/output error")

// failingOutbox returns an error from the next call of one method.
type failingOutbox struct {
	Outbox
	method string
	err    error
	armed  atomic.Bool
}

func (o *failingOutbox) install(c *Config) {
	o.Outbox = c.Outbox
	c.Outbox = o
}

func (o *failingOutbox) fails(method string) bool { return method == o.method && o.armed.Swap(false) }

func (o *failingOutbox) Put(e store.OutboxEntry) (store.OutboxEntry, error) {
	if o.fails("Put") {
		return e, o.err
	}
	return o.Outbox.Put(e)
}

func (o *failingOutbox) Find(p attendance.Principal, key string) (store.OutboxEntry, error) {
	if o.fails("Find") {
		return store.OutboxEntry{}, o.err
	}
	return o.Outbox.Find(p, key)
}

func (o *failingOutbox) Waits(subject uint64) (bool, error) {
	if o.fails("Waits") {
		return false, o.err
	}
	return o.Outbox.Waits(subject)
}

func (o *failingOutbox) Waiting(after uint64, limit int) ([]store.OutboxEntry, error) {
	if o.fails("Waiting") {
		return nil, o.err
	}
	return o.Outbox.Waiting(after, limit)
}

func (o *failingOutbox) Decide(d store.OutboxDecision) error {
	if o.fails("Decide") {
		return o.err
	}
	return o.Outbox.Decide(d)
}

func (o *failingOutbox) Fail(n uint64, reason string, at attendance.Millis) error {
	if o.fails("Fail") {
		return o.err
	}
	return o.Outbox.Fail(n, reason, at)
}

func TestCheckInIsNotAcknowledgedAfterAnOutboxError(t *testing.T) {
	for _, method := range []string{"Find", "Waits", "Put"} {
		t.Run(method, func(t *testing.T) {
			simulate(t, func(t *testing.T, s *testCluster) {
				outbox := &failingOutbox{method: method, err: errDisk}
				n := s.node("n1", outbox.install)
				defer n.stop()
				n.set(func(p *proc) { p.refuse = cluster.ErrNoLeader })
				n.wantQueued(1, in, "first")

				outbox.armed.Store(true)
				if a, err := n.checkIn(1, out, "second"); !errors.Is(err, errDisk) {
					t.Fatalf("got %+v, %v, want the error of the disk", a, err)
				}

				n.set(func(p *proc) { p.refuse = nil })
				n.wantDecided(1, out, "second", accepted)
				s.decision(1, "first")
				s.decision(1, "second")
			})
		})
	}
}

func TestDrainSettlesEachEntryOnceAfterAnOutboxError(t *testing.T) {
	for _, method := range []string{"Waiting", "Decide", "Fail"} {
		t.Run(method, func(t *testing.T) {
			simulate(t, func(t *testing.T, s *testCluster) {
				outbox := &failingOutbox{method: method, err: errDisk}
				n := s.node("n1", outbox.install)
				defer n.stop()
				n.setLink(false)
				n.wantQueued(1, in, "valid")
				n.wantQueued(2, in, "invalid")
				n.set(func(p *proc) { p.invalid["invalid"] = true })

				outbox.armed.Store(true)
				n.setLink(true)
				n.awaitDrained()

				s.decision(1, "valid")
				depth, audits := n.outbox.Depth(), s.audits("queue.poison")
				if depth.Decided != 1 || depth.Failed != 1 || len(audits) != 1 {
					t.Errorf("outbox %+v, audit records %q, want one decided and one failed entry", depth, audits)
				}
				if outbox.armed.Load() {
					t.Errorf("the drain never called %s", method)
				}
			})
		})
	}
}

// foreignEntry returns a check-in of user 1 under the key "k", which a node queued before it stopped.
func foreignEntry(s *testCluster) store.OutboxEntry {
	origin := s.node("n2")
	defer origin.stop()
	origin.setLink(false)
	return origin.wantQueued(1, in, "k")
}

// The mirror deletes its copy, which may be the last one, when Adopt reports that the entry is settled.
func TestAdoptedEntryIsSettledOnlyByADecision(t *testing.T) {
	for name, tt := range map[string]struct {
		put, propose, wantErr error
		wantSettled           bool
	}{
		"no quorum":   {propose: cluster.ErrNoLeader},
		"closed file": {put: store.ErrClosed, wantErr: store.ErrClosed},
		"full outbox": {put: store.ErrOutboxFull, wantSettled: true},
		"broken outbox and no quorum": {
			put: store.ErrOutboxBroken, propose: cluster.ErrNoLeader, wantErr: cluster.ErrNoLeader,
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, s *testCluster) {
				outbox := &failingOutbox{method: "Put", err: tt.put}
				outbox.armed.Store(tt.put != nil)
				n := s.node("n1", outbox.install)
				defer n.stop()
				n.set(func(p *proc) { p.refuse = tt.propose })

				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				settled, err := n.queue.Adopt(ctx, foreignEntry(s))
				if !errors.Is(err, tt.wantErr) {
					t.Fatalf("got %v, want %v", err, tt.wantErr)
				}
				if decided := len(s.decisions()) == 1; settled != tt.wantSettled || decided != tt.wantSettled {
					t.Errorf("settled %t, decided %t, want %t", settled, decided, tt.wantSettled)
				}
			})
		})
	}
}

// The operator discards the old disk after an import without an error.
func TestImportReportsAFailedWrite(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		outbox := &failingOutbox{method: "Put", err: errDisk}
		outbox.armed.Store(true)
		n := s.node("n1", outbox.install)
		defer n.stop()
		if _, err := n.queue.Import(foreignEntry(s)); !errors.Is(err, errDisk) {
			t.Errorf("got %v, want the error of the disk", err)
		}
	})
}

// The node loses its quorum after the leader's response, and before it has applied the decision.
func TestRetryGetsTheDecisionFromTheOutbox(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		n.wantQueued(1, in, "k")
		n.setLink(true)
		n.awaitDrained()
		n.setLink(false)
		n.set(func(p *proc) { p.lastSeen = 0 })

		event, _ := s.decision(1, "k")
		if got := n.wantDecided(1, in, "k", accepted).Outcome; !got.Replayed || got.Seq != event.Seq {
			t.Errorf("got %+v, want a replay of event %d", got, event.Seq)
		}
	})
}
