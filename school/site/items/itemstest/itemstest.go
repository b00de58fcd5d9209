// Package itemstest runs the state machine without a cluster, for tests of code that uses items.
package itemstest

import (
	"bytes"
	"context"
	"crypto/rand" //nolint:depguard // only tests import this package
	"path/filepath"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// New returns the writer of a node with an empty state. Copies of it act as further nodes.
func New(t testing.TB) *items.System {
	t.Helper()
	state, err := store.OpenState(filepath.Join(t.TempDir(), "state.db"), store.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := state.Close(); err != nil {
			t.Error(err)
		}
	})
	n := &node{state: state, machine: fsm.New(state, fsm.Options{Halt: func(err error) { t.Error(err) }})}
	raise := attendance.Command{
		Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: n.Name(),
		Body: attendance.SetLevel{Level: attendance.Level},
	}
	if _, err := n.Propose(t.Context(), cluster.Request{Command: raise}); err != nil {
		t.Fatal(err)
	}
	keys := items.Keys{bytes.Repeat([]byte{1}, 32)}
	return &items.System{Node: n, Clock: clock.System{}, Rand: rand.Reader, Keys: keys}
}

// Update changes the state of a writer from New without a command, as a restore does.
func Update(s *items.System, f func(*store.Tx) error) error {
	n, _ := s.Node.(*node)
	return n.state.Update(f)
}

type node struct {
	state   *store.State
	machine *fsm.Machine

	mu    sync.Mutex
	index uint64
}

func (*node) Name() string { return "n1" }

func (n *node) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	if err := ctx.Err(); err != nil {
		return cluster.Result{}, err
	}
	entry, err := attendance.NewEntry(req.Command.Level(), attendance.ClusterID{1}, 1, rand.Reader)
	if err != nil {
		return cluster.Result{}, err
	}
	entry.Commands = []attendance.Command{req.Command}
	data, err := attendance.EncodeEntry(entry)
	if err != nil {
		return cluster.Result{}, err
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	n.index++
	outcomes, err := n.machine.Apply([]fsm.Entry{{Index: n.index, Term: 1, Data: data}})
	if err != nil {
		return cluster.Result{}, err
	}
	return cluster.Result{Outcome: outcomes[0][0], Index: n.index}, nil
}

func (n *node) Read(_ context.Context, _ cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	return cluster.Freshness{}, n.state.View(f)
}
