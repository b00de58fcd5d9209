// Package copies lets any node list and repair the SQL exports of the whole cluster.
//
// A target is one export URL, and a copy is one database. A MySQL target is one copy, which the leader writes. A SQLite
// target is one copy on each node, which only that node can open. So the node that serves a request asks the others for
// their status, and sends each action to the node that has the copy.
package copies

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
)

// Exporter reports and repairs the export targets of one node; *export.Exporter implements it and documents the
// methods.
type Exporter interface {
	Status(ctx context.Context) ([]report.Status, error)
	Reset(ctx context.Context, target string, how report.Reset) (decision string, err error)
	Retry(ctx context.Context, target string, seqs []uint64) (int, error)
	Verify(ctx context.Context, target string) (report.Verification, error)
}

// Peers calls the other nodes; *cluster.Node implements it and documents the methods.
type Peers interface {
	Name() string
	Status() cluster.Status
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

// The names of the RPCs.
const (
	questionStatus = "export.status"
	questionReset  = "export.reset"
	questionRetry  = "export.retry"
	questionVerify = "export.verify"
)

// statusTimeout bounds the wait for the status of a node that hangs.
const statusTimeout = 500 * time.Millisecond

// Copies provides access to the exporters of all nodes. It is safe for concurrent use.
type Copies struct {
	own   Exporter
	peers Peers
}

// New returns the copies of a cluster, and offers this node's exporter to the other nodes.
func New(own Exporter, peers Peers) *Copies {
	c := &Copies{own: own, peers: peers}
	peers.Answer(questionStatus, answerer(c.status))
	peers.Answer(questionReset, answerer(c.reset))
	peers.Answer(questionRetry, answerer(c.retry))
	peers.Answer(questionVerify, answerer(c.verifyBriefly))
	return c
}

// List returns the state of each copy, ordered by target and node. A node that does not respond is assumed to have the
// SQLite targets of the others, and its copies have the state [report.Silent]. List returns an error only if this
// node's own status cannot be read.
func (c *Copies) List(ctx context.Context) ([]report.Status, error) {
	own, err := c.own.Status(ctx)
	if err != nil {
		return nil, err
	}

	status := c.peers.Status()
	views := map[string][]report.Status{c.peers.Name(): own}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var mu sync.Mutex
	status.EachPeer(func(node string) {
		view, err := call(ctx, c.peers, node, questionStatus, request{}, c.status)
		if err != nil {
			return // The node is listed as silent.
		}
		mu.Lock()
		defer mu.Unlock()
		views[node] = view
	})
	return merge(views, status), nil
}

// merge returns one status for each copy. views contains the targets of each node that has responded.
func merge(views map[string][]report.Status, members cluster.Status) []report.Status {
	var all []report.Status
	files := make(map[string]bool)           // the SQLite targets
	shared := make(map[string]report.Status) // the best view of each other target
	for _, node := range slices.Sorted(maps.Keys(views)) {
		for _, s := range views[node] {
			s.Node = node
			if s.Kind == report.SQLite {
				files[s.Target] = true
				all = append(all, s)
				continue
			}
			if best, ok := shared[s.Target]; !ok || rank(s, members.Leader) > rank(best, members.Leader) {
				shared[s.Target] = s
			}
		}
	}
	all = slices.AppendSeq(all, maps.Values(shared))

	for _, n := range members.Nodes {
		if _, hasResponded := views[n.Name]; hasResponded {
			continue
		}
		for target := range files {
			all = append(all, report.Status{Target: target, Node: n.Name, Kind: report.SQLite, State: report.Silent})
		}
	}
	slices.SortFunc(all, func(a, b report.Status) int {
		return cmp.Or(cmp.Compare(a.Target, b.Target), cmp.Compare(a.Node, b.Node))
	})
	return all
}

// rank returns how well a node knows a database that all nodes share. The leader writes to it, and knows most. A node
// without the target in its configuration knows least.
func rank(s report.Status, leader string) int {
	switch {
	case s.State == report.Unknown:
		return 0
	case s.Node == leader:
		return 3
	case s.Known:
		return 2
	}
	return 1
}

// Reset calls [Exporter.Reset] on a node. It returns that method's errors, or [report.ErrSilent].
func (c *Copies) Reset(ctx context.Context, node, target string, how report.Reset) (decision string, err error) {
	return call(ctx, c.peers, node, questionReset, request{Target: target, How: how}, c.reset)
}

// Retry calls [Exporter.Retry] on a node. It returns that method's errors, or [report.ErrSilent].
func (c *Copies) Retry(ctx context.Context, node, target string, seqs []uint64) (int, error) {
	return call(ctx, c.peers, node, questionRetry, request{Target: target, Seqs: seqs}, c.retry)
}

// Verify calls [Exporter.Verify] on a node. It returns that method's errors, or [report.ErrSilent]. Another node's
// result lists only the days that differ.
func (c *Copies) Verify(ctx context.Context, node, target string) (report.Verification, error) {
	return call(ctx, c.peers, node, questionVerify, request{Target: target}, c.verify)
}

func (c *Copies) status(ctx context.Context, _ request) ([]report.Status, error) {
	return c.own.Status(ctx)
}

func (c *Copies) reset(ctx context.Context, r request) (string, error) {
	return c.own.Reset(ctx, r.Target, r.How)
}

func (c *Copies) retry(ctx context.Context, r request) (int, error) {
	return c.own.Retry(ctx, r.Target, r.Seqs)
}

func (c *Copies) verify(ctx context.Context, r request) (report.Verification, error) {
	return c.own.Verify(ctx, r.Target)
}

// verifyBriefly omits the equal days, because the days of many years would exceed the size of a response.
func (c *Copies) verifyBriefly(ctx context.Context, r request) (report.Verification, error) {
	found, err := c.verify(ctx, r)
	if err != nil {
		return report.Verification{}, err
	}
	found.Days = slices.DeleteFunc(found.Days, report.Day.Equal)
	return found, nil
}
