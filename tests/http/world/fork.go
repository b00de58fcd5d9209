package world

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/store"
)

// Fork calls f with a copy of the node, whose state is a file below dir. The copy shares the node's clock.
func (n *FakeNode) Fork(dir string, f func(*FakeNode) error) (err error) {
	original := n.Machine.State()
	content, err := os.ReadFile(original.Path())
	if err != nil {
		return err
	}
	dir, err = os.MkdirTemp(dir, "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	path := filepath.Join(dir, "state.db")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		return err
	}
	state, err := store.OpenState(path, original.Options())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, state.Close()) }()

	return f(&FakeNode{
		Clock: n.Clock, Level: n.Level, Index: n.Applied(), EditStatus: n.EditStatus,
		Machine: fsm.New(state, fsm.Options{Halt: func(reason error) { panic(reason) }}),
	})
}

// QuietAPI is an API that starts quickly, because its stream stays empty. Loading the latest events into the stream
// would be half of the cost of a fork. Several can serve one node, as the servers of a cluster serve one state.
type QuietAPI struct {
	*httpapi.API
	// BeforePropose, if set, is called before each proposal reaches the node. The request has been checked by then, so
	// a change by BeforePropose comes between the check and the commit.
	BeforePropose func(cluster.Request)
}

// NewQuietAPI returns an API of a node, with full rates and empty indexes. If c has [PromptJobs], it gets a copy.
func NewQuietAPI(c httpapi.Config, n *FakeNode) (*QuietAPI, error) {
	a := new(QuietAPI)
	node := &quietNode{FakeNode: n, api: a}
	c.Node, c.Clock, c.Watcher = node, n.Clock, quietWatch{NewWatch(n)}
	c.Metrics = nil // Each API registers its own.
	c.Queue = &FakeQueue{Node: n, Entries: make(map[string]store.OutboxEntry)}
	if p, ok := c.Jobs.(PromptJobs); ok {
		c.Jobs = PromptJobs{&FakeJobs{
			API:  func() *httpapi.API { return a.API },
			Jobs: slices.Clone(p.Jobs), Tasks: slices.Clone(p.Tasks), Results: slices.Clone(p.Results),
		}}
	}

	var err error
	if a.API, err = httpapi.New(c); err != nil {
		return nil, err
	}
	node.hasStarted.Store(true)
	return a, nil
}

// quietNode shows no state to an API that starts, and quietWatch reports no commits.
type quietNode struct {
	*FakeNode
	api        *QuietAPI
	hasStarted atomic.Bool
}

func (n *quietNode) Read(
	ctx context.Context, how cluster.Read, f func(*store.ReadTx) error,
) (cluster.Freshness, error) {
	if !n.hasStarted.Load() {
		return cluster.Freshness{}, nil
	}
	return n.FakeNode.Read(ctx, how, f)
}

func (n *quietNode) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	if n.api.BeforePropose != nil {
		n.api.BeforePropose(req)
	}
	return n.FakeNode.Propose(ctx, req)
}

type quietWatch struct{ *FakeWatch }

func (quietWatch) Subscribe(func(fsm.Commit)) {}

// PromptJobs runs each job before Start returns.
type PromptJobs struct{ *FakeJobs }

// Start implements the queue of jobs.
func (p PromptJobs) Start(ctx context.Context, t jobs.Task) (jobs.Job, error) {
	job, err := p.FakeJobs.Start(ctx, t)
	if err != nil {
		return job, err
	}
	_ = p.Work(ctx) // The job keeps the error, and its page shows it.
	return job, nil
}

// Forget deletes all jobs.
func (p PromptJobs) Forget() { *p.FakeJobs = FakeJobs{API: p.API} }
