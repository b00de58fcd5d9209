package schooltest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// faultKind selects how injected faults make the calls to a node fail.
type faultKind string

const (
	oneFailure   faultKind = "one failure"   // The call has no effect, and later calls work.
	lostResponse faultKind = "lost response" // A proposal is decided, but returns cluster.ErrUnknown.
	outage       faultKind = "outage"        // All later calls fail, too.
)

// EachFault runs a test once for each way in which each call of an operation can fail, and without a failure. The calls
// are the reads and proposals of s.Cluster.Node, and the writes to the outbox of [School.Queue], the file of undecided
// check-ins.
//
// Each run gets a new school. The test prepares that school, passes the operation to inject, and checks the result.
// Calls fail only during inject. Each run shows whether another call follows, so -run cannot select a later run alone.
func EachFault(t *testing.T, test func(s *School, inject func(operation func()))) {
	t.Helper()
	for _, kind := range []faultKind{oneFailure, lostResponse, outage} {
		for call := int64(1); ; call++ {
			node := &faultyNode{kind: kind, failAt: call}
			passed := t.Run(fmt.Sprintf("%s at call %d", kind, call), func(t *testing.T) {
				node.School = New(t)
				node.Cluster.Node = node
				test(node.School, node.inject)
				if kind == oneFailure && node.calls.Load() == 0 {
					t.Fatal("the operation does not use s.Cluster.Node")
				}
			})
			// If the operation made fewer calls than failAt, this run had no failure, and every call has been tried.
			if !passed || node.calls.Load() < call {
				break
			}
		}
	}
}

// faultyNode is a school whose calls fail during inject.
type faultyNode struct {
	*School
	kind   faultKind
	failAt int64 // counted from 1

	active atomic.Bool
	calls  atomic.Int64
}

func (n *faultyNode) inject(operation func()) {
	n.active.Store(true)
	defer n.active.Store(false)
	operation()
}

// fails counts a call, and reports whether it must fail.
func (n *faultyNode) fails() bool {
	if !n.active.Load() {
		return false
	}
	call := n.calls.Add(1)
	return call == n.failAt || n.kind == outage && call > n.failAt
}

// Read implements access.Node.
func (n *faultyNode) Read(
	ctx context.Context, how cluster.Read, f func(*store.ReadTx) error,
) (cluster.Freshness, error) {
	// Only a proposal can lose its response, so that kind of fault neither counts nor fails a read.
	if n.kind == lostResponse || !n.fails() {
		return n.School.Read(ctx, how, f)
	}
	if how.Consistency == cluster.Strong {
		return cluster.Freshness{}, cluster.ErrNoLeader
	}
	return cluster.Freshness{}, store.ErrCorrupt
}

// Propose implements access.Node.
func (n *faultyNode) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	if !n.fails() {
		return n.School.Propose(ctx, req)
	}
	if n.kind != lostResponse {
		return cluster.Result{}, cluster.ErrNoLeader
	}
	if _, err := n.School.Propose(ctx, req); err != nil {
		return cluster.Result{}, err
	}
	return cluster.Result{}, cluster.ErrUnknown
}

// Damage overwrites all rows of a bucket, such as "users", with bytes that cannot be decoded. It replaces State, so no
// other method may run meanwhile.
func (s *School) Damage(bucket string) {
	s.T.Helper()
	path := s.State.Path()
	s.Must(s.State.Close())
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true})
	s.Must(err)

	err = db.Update(func(tx *bbolt.Tx) error {
		rows := tx.Bucket([]byte(bucket))
		if rows == nil || rows.Stats().KeyN == 0 {
			return fmt.Errorf("cannot damage bucket %s: it contains no rows", bucket)
		}
		var keys [][]byte
		cursor := rows.Cursor()
		for key, _ := cursor.First(); key != nil; key, _ = cursor.Next() {
			keys = append(keys, bytes.Clone(key))
		}
		for _, key := range keys {
			if err := rows.Put(key, []byte{0xff}); err != nil {
				return err
			}
		}
		return nil
	})
	s.Must(errors.Join(err, db.Close()))
	s.openAt(path)
}
