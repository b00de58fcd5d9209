package demo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/school/site/admin"
)

const cutsPath = "/demo/cuts"

// cutOffFaults are the faults that isolate a node. They also block Redis, through which the other nodes would otherwise
// take over the node's queued check-ins.
var cutOffFaults = faults.State{Mute: true, Firewall: true, NoRedis: true}

// cuts simulates network partitions: it cuts a node off from the other nodes, and reconnects it. Each node reads the
// faults that it must inject from a file, and cuts writes that file. It therefore needs no access to a process or a
// container, and a cut outlasts a restart of its node.
type cuts struct {
	nodes   func() []InfoNode
	client  *http.Client
	control *control
	morning *Morning // lists the cuts in its report, and measures how they delay the simulated check-ins
	// changed informs the load balancer. It is nil for nginx, which finds a cut with its own probes.
	changed func(node string, isCutOff bool)

	mu sync.Mutex // serializes the changes
}

// clearFaults ends the faults that an earlier demo has left in the nodes' files.
func clearFaults(nodes []InfoNode) error {
	for _, n := range nodes {
		if err := faults.Save(n.Faults, faults.State{}); err != nil {
			return fmt.Errorf("cannot clear the faults of %s: %w", n.ID, err)
		}
	}
	return nil
}

// routes returns the handler of cutsPath and the paths below it. It does not check permissions.
func (c *cuts) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+cutsPath, c.serveList)
	mux.HandleFunc("PUT "+cutsPath+"/{node}", c.serveChange)
	mux.HandleFunc("DELETE "+cutsPath+"/{node}", c.serveChange)
	return mux
}

// serveList responds with the nodes that are cut off now, and for how long they have been.
func (c *cuts) serveList(w http.ResponseWriter, _ *http.Request) {
	type cut struct {
		Node  string `json:"node"`
		ForMS int64  `json:"for_ms"`
	}
	list := []cut{}
	report := c.morning.Report()
	for _, f := range report.Faults {
		if f.Kind == Cut && f.Until == nil {
			list = append(list, cut{Node: f.Node, ForMS: report.Now.Sub(f.At).Milliseconds()})
		}
	}
	writeJSON(w, map[string][]cut{"cuts": list})
}

// serveChange cuts a node off for PUT, and reconnects it for DELETE.
func (c *cuts) serveChange(w http.ResponseWriter, r *http.Request) {
	// The change is completed even if the browser leaves the page.
	ctx := context.WithoutCancel(r.Context())
	if err := c.set(ctx, r.PathValue("node"), r.Method == http.MethodPut); err != nil {
		writeActionError(w, err)
		return
	}
	c.serveList(w, r)
}

// set cuts off a node that runs and is serving, or reconnects a node in any state. If the node does not confirm the
// change, set returns an error, and the change still applies when the node next reads its file.
func (c *cuts) set(ctx context.Context, id string, isCutOff bool) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	nodes := c.nodes()
	i := slices.IndexFunc(nodes, func(n InfoNode) bool { return n.ID == id })
	if i < 0 {
		return admin.ErrUnknownNode
	}
	// A cut needs other nodes to be cut off from, and a running node that is neither joining nor leaving.
	if isCutOff && (len(nodes) == 1 || nodes[i].State != Serving || !c.isRunning(id)) {
		return admin.ErrNotNow
	}

	var state faults.State
	if isCutOff {
		state = cutOffFaults
	}
	if err := faults.Save(nodes[i].Faults, state); err != nil {
		return err
	}
	if c.changed != nil {
		c.changed(id, isCutOff)
	}

	// Valid with an error: the node applies the change later.
	since, err := c.await(ctx, nodes[i], state)
	c.morning.cutChanged(id, isCutOff, since)
	return err
}

// isCutOff reports whether a node is cut off now.
func (m *Morning) isCutOff(node string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.cuts.down(node)
}

func (c *cuts) isRunning(id string) bool { return c.control.states()[id] == proc.Running }

// await waits until a node has applied a state, or no longer runs. It returns the time of the change as the node
// reports it, and otherwise the time of the call.
func (c *cuts) await(ctx context.Context, n InfoNode, want faults.State) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	node, since := api.Client{HTTP: c.client, Base: n.URL}, time.Now()
	err := api.Await(ctx, func() error {
		if !c.isRunning(n.ID) {
			return nil
		}
		var active faults.Active
		if err := node.Get(ctx, serve.FaultsPath, &active); err != nil {
			return err
		}
		if active.State != want {
			return errors.New("the node has not applied the change")
		}
		if active.Since.After(since) {
			since = active.Since
		}
		return nil
	})
	return since, err
}
