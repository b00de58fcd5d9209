package items

import (
	"context"
	"io"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// Writer reads and changes items, the small named values that all nodes share, on behalf of a person or a node.
type Writer interface {
	// View runs f on a state that contains every change that was decided before the call.
	View(ctx context.Context, f func(*store.ReadTx) error) error
	// Write returns the new version, or ErrChanged. After cluster.ErrUnknown the change may have happened.
	Write(ctx context.Context, put attendance.PutItem) (version uint64, err error)
}

// For returns the Writer of a caller. It checks no permissions: the route must admit only those who may change the
// item.
func For(c *access.Caller) Writer { return person{c} }

// person is the Writer that acts for a signed-in user.
type person struct{ caller *access.Caller }

func (p person) View(ctx context.Context, f func(*store.ReadTx) error) error {
	_, err := p.caller.Read(ctx, access.Strong, func(s *access.Scope) error { return f(unchecked.Tx(s)) })
	return err
}

func (p person) Write(ctx context.Context, put attendance.PutItem) (uint64, error) {
	return versionOf(p.caller.Step(ctx, put))
}

// versionOf returns an item's version after a write, which is the sequence number of the write's event.
func versionOf(result cluster.Result, err error) (uint64, error) {
	if result.Outcome.Reason == attendance.FactChanged {
		return 0, ErrChanged
	}
	if err != nil {
		return 0, err
	}
	return result.Outcome.Seq, nil
}

// Node is a node of the cluster; *cluster.Node implements it and documents the methods.
type Node interface {
	Name() string
	Propose(ctx context.Context, req cluster.Request) (cluster.Result, error)
	Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error)
}

// System is the Writer that acts for a node itself. A backup can be restored only into an empty cluster. A cluster
// still counts as empty after changes by a System.
type System struct {
	Node  Node
	Clock clock.Clock
	Rand  io.Reader
	Keys  Keys
}

// budget bounds each read and each decision of a System.
const budget = 10 * time.Second

// View implements Writer.
func (s *System) View(ctx context.Context, f func(*store.ReadTx) error) error {
	ctx, cancel := context.WithTimeout(ctx, budget)
	defer cancel()
	_, err := s.Node.Read(ctx, access.Strong, f)
	return err
}

// ViewLocal runs f on the state of this node, which may lag. It needs no leader.
func (s *System) ViewLocal(ctx context.Context, f func(*store.ReadTx) error) error {
	_, err := s.Node.Read(ctx, cluster.Read{}, f)
	return err
}

// Write implements Writer.
func (s *System) Write(ctx context.Context, put attendance.PutItem) (uint64, error) {
	key, err := access.NewKey(s.Rand)
	if err != nil {
		return 0, err
	}
	command := attendance.SystemCommand(s.Node.Name(), key, put)

	ctx, cancel := context.WithTimeout(ctx, budget)
	defer cancel()
	result, err := s.Node.Propose(ctx, cluster.Request{Command: command, ReceivedAt: s.Clock.Now()})
	if err != nil {
		return 0, access.Uncertain(err)
	}
	return versionOf(result, access.Refusal(result.Outcome))
}
