package rest

import (
	"context"
	"net/http"
	"strings"
	"sync"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/openapi"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/store"
)

// This file serves the endpoints about the cluster itself: its status, leadership transfer, removal of a node,
// comparison of the replicas, the controls of a demo, and the probes /healthz, /readyz and /metrics.

func (a *API) getCluster(r *auth.Request) error {
	return r.SendJSON(http.StatusOK, a.Live.ClusterView())
}

type nodeHealthJSON struct {
	ID        string `json:"id"`
	State     string `json:"state"`
	Reachable bool   `json:"reachable"`
	Lag       uint64 `json:"lag"`
}

type clusterHealthJSON struct {
	NodeID   string           `json:"node_id"`
	LeaderID *string          `json:"leader_id"`
	Term     uint64           `json:"term"`
	Quorum   int              `json:"quorum"`
	CanLose  int              `json:"can_lose"`
	Nodes    []nodeHealthJSON `json:"nodes"`
	web.Freshness
}

// getClusterHealth is public, so it reveals neither addresses nor versions.
func (a *API) getClusterHealth(r *auth.Request) error {
	s := a.Node.Status()
	nodes := []nodeHealthJSON{}
	for _, n := range s.Nodes {
		nodes = append(nodes, nodeHealthJSON{n.Name, string(n.State), n.Reachable, n.Lag})
	}
	return r.SendJSON(http.StatusOK, clusterHealthJSON{
		s.Node, live.LeaderOf(s), s.Term, s.Quorum, s.CanLose, nodes, web.FreshnessOf(s.Fresh),
	})
}

type leadershipJSON struct {
	LeaderID *string `json:"leader_id"`
	Term     uint64  `json:"term"`
}

func (a *API) postTransfer(r *auth.Request) error {
	if err := a.Operator.Transfer(r.Context(), r.Caller); err != nil {
		return err
	}
	s := a.Node.Status()
	return r.SendJSON(http.StatusOK, leadershipJSON{live.LeaderOf(s), s.Term})
}

// maxServer bounds the id or name of a server.
const maxServer = 128

type removedJSON struct {
	Removed string `json:"removed"`
	leadershipJSON
}

func (a *API) postRemove(r *auth.Request) error {
	in := r.ReadJSON()
	server := in.RequiredText("id", maxServer)
	if err := in.Done(); err != nil {
		return err
	}
	id, err := a.Operator.Remove(r.Context(), r.Caller, server)
	if err != nil {
		return err
	}
	s := a.Node.Status()
	return r.SendJSON(http.StatusOK, removedJSON{id, leadershipJSON{live.LeaderOf(s), s.Term}})
}

type hashesJSON struct {
	NodeID string  `json:"node_id"`
	Index  uint64  `json:"index"`
	Seq    uint64  `json:"seq"`
	Chain  string  `json:"chain"`
	State  string  `json:"state"`
	Error  *string `json:"error"`
}

type comparisonJSON struct {
	Equal bool         `json:"equal"`
	Items []hashesJSON `json:"items"`
}

// postVerify compares the replicas. Each node reports a hash of its events (chain) and a hash of its state.
func (a *API) postVerify(r *auth.Request) error {
	found, equal, err := a.Operator.Compare(r.Context(), r.Caller)
	if err != nil {
		return err
	}
	out := comparisonJSON{Equal: equal, Items: []hashesJSON{}}
	for _, f := range found {
		item := hashesJSON{NodeID: f.Node, Index: f.Index, Seq: f.Seq, Chain: f.Chain.String(), State: f.State.String()}
		if f.Err != "" {
			item.Error, item.Chain, item.State = &f.Err, "", ""
		}
		out.Items = append(out.Items, item)
	}
	return r.SendJSON(http.StatusOK, out)
}

// getPresence lists the users who are connected now. It is unrelated to attendance.
func (a *API) getPresence(r *auth.Request) error {
	q := r.FreshQuery("limit", "cursor")
	limit, after, how := q.Limit(), q.ID("cursor"), q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}
	items, next, fresh, err := a.Live.Present(r, how, after, limit)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, web.NewList(items, web.Cursor(next), fresh))
}

type accountsJSON struct {
	Items []admin.Account `json:"items"`
}

func (a *API) getDemoAccounts(r *auth.Request) error {
	return r.SendJSON(http.StatusOK, accountsJSON{a.Accounts})
}

type demoActJSON struct {
	NodeID string `json:"node_id"`
	Act    string `json:"act"`
}

func (a *API) postDemo(r *auth.Request) error {
	node, act := r.Var("node"), r.Var("act")
	if err := a.Operator.ActOnDemo(r.Context(), r.Caller, node, act); err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, demoActJSON{node, act})
}

func getHealth(r *auth.Request) error { return r.SendText(http.StatusOK, "ok\n") }

func (a *API) getMetrics(r *auth.Request) error {
	a.Metrics.ServeHTTP(r.Writer(), r.HTTP)
	return nil
}

// description returns the OpenAPI description as JSON.
var description = sync.OnceValues(openapi.JSON)

func getDescription(r *auth.Request) error {
	text, err := description()
	if err != nil {
		return err
	}
	return r.Send(http.StatusOK, "application/json", text)
}

// check is one line in the response of /readyz.
type check struct {
	name     string
	ok       bool
	optional bool // the node is ready without it
}

// readiness returns the checks of /readyz. By default, a node is ready if it can get a check-in decided, or can queue
// it for later. If decide is set, queueing is not enough: the node also needs a leader, a quorum and a fresh state.
func (a *API) readiness(ctx context.Context, decide bool) []check {
	s := a.Node.Status()

	// Find this node's state, count the working voters, and list the nodes that are stalled: running without progress.
	state, diskFree := cluster.Joining, true
	reachable := 0
	var stalls []check
	for _, n := range s.Nodes {
		if n.Name == s.Node {
			state, diskFree = n.State, !n.DiskLow
		}
		if n.Voter && (n.Reachable || n.Name == s.Node) && n.Stall == "" {
			reachable++
		}
		if n.Stall != "" {
			needed := decide && (n.Name == s.Node || n.Name == s.Leader)
			stalls = append(stalls, check{name: n.Name + " is stalled: " + string(n.Stall), optional: !needed})
		}
		if n.Damaged { // If the damage stops its decisions, the node is also reported as stalled.
			stalls = append(stalls, check{name: n.Name + " has damaged data", optional: true})
		}
	}

	// Either a leader or a usable queue is enough by default, so each of the two is optional while the other exists.
	_, err := a.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		_, err := tx.Secret(access.SecretName)
		return err
	})
	canQueue := a.CheckIns.Queue.Usable() == nil
	checks := []check{
		{name: "member of a cluster", ok: state != cluster.Joining},
		{name: "not shutting down", ok: state != cluster.Stopping},
		{name: "state readable, sign-in possible", ok: err == nil},
		{name: "raft leader known", ok: s.Leader != "", optional: !decide && canQueue},
		{name: "disk space available", ok: diskFree},
		{name: "queue accepts check-ins", ok: canQueue, optional: s.Leader != ""},
	}
	for _, r := range s.Refusals {
		// If the other nodes exclude this one, it could only queue check-ins that they could decide at once. It then
		// reports itself as not ready.
		checks = append(checks, check{name: r.String(), optional: !s.Excluded})
	}
	if decide {
		checks = append(checks,
			check{name: "quorum reachable", ok: s.Quorum > 0 && reachable >= s.Quorum},
			// A node with a stale state queues check-ins.
			check{name: "state is fresh", ok: !s.Fresh.Stale})
	}
	// The remaining checks are listed only while they fail.
	if s.Time.Doubt != "" {
		checks = append(checks, check{name: "time is known", optional: !decide && canQueue})
	}
	if s.Starting {
		checks = append(checks, check{name: "node is starting", optional: true})
	}
	return append(checks, stalls...)
}

func (a *API) getReady(r *auth.Request) error {
	decide := r.Query("decide").Has("decide") // other parameters of probes do not matter
	status := http.StatusOK
	var lines strings.Builder
	for _, c := range a.readiness(r.Context(), decide) {
		mark := "[+]"
		if !c.ok {
			mark = "[-]"
			if !c.optional {
				status = http.StatusServiceUnavailable
			}
		}
		lines.WriteString(mark + c.name + "\n")
	}
	if status != http.StatusOK {
		r.Header().Set("Retry-After", "1")
	}
	if a.Hosting.IsOn() { // If an operator hosts the school, only the operator may see the reasons.
		return r.SendText(status, http.StatusText(status)+"\n")
	}
	return r.SendText(status, lines.String())
}
