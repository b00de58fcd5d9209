package queue

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// A check-in that the cluster cannot decide yet waits in the outbox, the on-disk queue of the node that received it.
// Behind a load balancer, the client's next request may reach another node. This file lets any node look up such a
// check-in in the other nodes' outboxes.

// Peers is the interface for RPCs between the queues of different nodes. [*cluster.Node] implements it.
type Peers interface {
	Status() cluster.Status
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

const (
	questionFind = "queue.find" // the name of the RPC
	// askTimeout bounds the wait for nodes that hang.
	askTimeout = 500 * time.Millisecond
)

// Found is an outbox entry, together with the name of the node that stores it.
type Found struct {
	store.OutboxEntry
	Node string
}

// FindAnywhere looks up an idempotency key in the outboxes of all nodes that respond within half a second. It prefers a
// decided entry, and otherwise this node's entry. It returns [store.ErrNotFound] if no responding node has the key. In
// that case, an unreachable node may still have it.
func (q *Queue) FindAnywhere(ctx context.Context, p attendance.Principal, key string) (Found, error) {
	e, err := q.Find(p, key)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return Found{}, err
	}
	known := err == nil
	best := Found{e, q.cfg.Node.Name()}
	if known && e.State == store.OutboxDecided {
		return best, nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var mu sync.Mutex
	q.cfg.Peers.Status().EachPeer(func(name string) {
		e, err := q.FindAt(ctx, name, p, key)
		if err != nil {
			if !errors.Is(err, store.ErrNotFound) {
				q.cfg.Log.Debug("cannot ask a node for a key", "peer", name, "error", err)
			}
			return
		}
		mu.Lock()
		defer mu.Unlock()
		// Keep the first entry that is found, unless a later one has been decided.
		if !known || e.State == store.OutboxDecided && best.State != store.OutboxDecided {
			best, known = Found{e, name}, true
		}
	})
	if !known {
		return Found{}, store.ErrNotFound
	}
	return best, nil
}

// answerFind serves the RPC questionFind. It reports a damaged entry as missing.
func (q *Queue) answerFind(_ context.Context, question []byte) ([]byte, error) {
	r := attendance.NewReader(question)
	r.Version(1)
	p := attendance.Principal{Kind: attendance.PrincipalKind(r.Uint8()), ID: r.Uint()}
	key := r.String()
	if err := r.Err(); err != nil {
		return nil, err
	}
	e, err := q.Find(p, key)
	if errors.Is(err, store.ErrNotFound) || err == nil && e.Damaged != nil {
		return encodeFound(nil)
	} else if err != nil {
		return nil, err
	}
	return encodeFound(&e)
}

// encodeFind encodes the request: the format version 1, the sender of the check-in, and its idempotency key.
func encodeFind(p attendance.Principal, key string) []byte {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.Uint(uint64(p.Kind))
	w.Uint(p.ID)
	w.String(key)
	return w.Data()
}

// encodeFound encodes the response: the format version 1, whether an entry was found, and the entry. e is nil if none
// was found.
func encodeFound(e *store.OutboxEntry) ([]byte, error) {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.Bool(e != nil)
	if e == nil {
		return w.Data(), nil
	}
	row, err := e.Encode()
	if err != nil {
		return nil, err
	}
	w.Uint(e.N)
	w.Uint(uint64(e.State))
	w.Millis(e.At)
	w.String(e.Reason)
	w.Bytes(e.Outcome.Encode())
	w.Bytes(row)
	return w.Data(), nil
}

// decodeFound decodes the result of encodeFound. It returns store.ErrNotFound if that contains no entry.
func decodeFound(b []byte) (e store.OutboxEntry, err error) {
	r := attendance.NewReader(b)
	r.Version(1)
	if !r.Bool() {
		if err := r.Err(); err != nil {
			return e, err
		}
		return e, store.ErrNotFound
	}
	n, state, at, reason := r.Uint(), store.OutboxState(r.Uint8()), r.Millis(), r.String()
	outcome, row := r.Bytes(), r.Bytes()
	if err := r.Err(); err != nil {
		return e, err
	}
	if e, err = store.DecodeOutboxEntry(row); err != nil {
		return e, fmt.Errorf("entry of another node: %w", err)
	}
	e.N, e.State, e.At, e.Reason = n, state, at, reason
	e.Outcome, err = attendance.DecodeOutcome(outcome)
	return e, err
}

// FindAt looks up an idempotency key in another node's outbox. It returns [store.ErrNotFound] if the entry is missing
// or corrupt.
func (q *Queue) FindAt(ctx context.Context, node string, p attendance.Principal, key string) (store.OutboxEntry, error) {
	raw, err := q.cfg.Peers.Ask(ctx, node, questionFind, encodeFind(p, key))
	if err != nil {
		return store.OutboxEntry{}, err
	}
	return decodeFound(raw)
}
