package balancer

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Node is one server behind the load balancer.
type Node struct {
	ID  string
	URL *url.URL
}

// node is a Node with its state.
type node struct {
	Node
	down    atomic.Bool // a request has failed, and a goroutine probes the node until it is healthy
	cutOff  atomic.Bool // the node cannot reach the rest of the cluster
	serving atomic.Bool // the node takes part in the round robin

	mu     sync.Mutex
	awake  context.Context    // ends when the node is frozen: its process is suspended, and never responds
	freeze context.CancelFunc // ends awake
}

// Add adds a node with a new id. Until SetServing includes it, it receives only requests that address it by id.
func (f *Balancer) Add(added Node) {
	n := &node{Node: added}
	n.setFrozen(false)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.nodes = slices.Concat(f.nodes, []*node{n})
}

// Remove forgets a node. Its current requests continue.
func (f *Balancer) Remove(id string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.nodes = slices.DeleteFunc(slices.Clone(f.nodes), func(n *node) bool { return n.ID == id })
}

// SetServing includes a node in the round robin, or excludes it.
func (f *Balancer) SetServing(id string, isServing bool) {
	if n := f.node(id); n != nil {
		n.serving.Store(isServing)
	}
}

// list returns the current nodes. The caller must not modify the slice.
func (f *Balancer) list() []*node {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.nodes
}

// node returns the node with an id, or nil.
func (f *Balancer) node(id string) *node {
	for _, n := range f.list() {
		if n.ID == id {
			return n
		}
	}
	return nil
}

// setFrozen notes whether the node is frozen.
func (n *node) setFrozen(frozen bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if frozen {
		n.freeze()
	} else if n.awake == nil || n.awake.Err() != nil {
		n.awake, n.freeze = context.WithCancel(context.Background())
	}
}

// untilFrozen returns a context that ends when the node is frozen. If the node is frozen now, the context has already
// ended.
func (n *node) untilFrozen() context.Context {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.awake
}

// SetFrozen excludes a node that is known to be frozen, or includes it again. Requests that wait for its response go
// to the next node at once, if they may be retried.
func (f *Balancer) SetFrozen(id string, frozen bool) {
	if n := f.node(id); n != nil {
		n.setFrozen(frozen)
	}
}

// SetCutOff notes whether a node is cut off from the other nodes. Such a node can only queue check-ins and serve stale
// reads, so the other nodes are preferred.
func (f *Balancer) SetCutOff(id string, isCutOff bool) {
	if n := f.node(id); n != nil {
		n.cutOff.Store(isCutOff)
	}
}

// try sends a request that may be retried. It gives up when the node is frozen before it has responded.
func (f *Balancer) try(req *http.Request, n *node) (*http.Response, error) {
	ctx, cancel := context.WithCancel(req.Context()) // ends with the request, after the body was read
	// A freeze cancels the request only until try returns, because the deferred call unregisters cancel.
	defer context.AfterFunc(n.untilFrozen(), cancel)()
	return f.quick.RoundTrip(withHost(req, n.URL).WithContext(ctx))
}

// markDown excludes a node and starts to probe it.
func (f *Balancer) markDown(n *node, cause error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.life.Err() != nil || !n.down.CompareAndSwap(false, true) {
		return
	}
	f.cfg.Log.Info("node is down", "node", n.ID, "error", cause)
	f.wg.Go(func() { f.probe(n) })
}

// MarkDown excludes a node at once, before a request fails.
func (f *Balancer) MarkDown(id string, cause error) {
	if n := f.node(id); n != nil {
		f.markDown(n, cause)
	}
}

// probe waits until a node is healthy again, or has been removed.
func (f *Balancer) probe(n *node) {
	ticker := time.NewTicker(f.cfg.ProbeEvery)
	defer ticker.Stop()
	for !f.healthy(n) {
		select {
		case <-f.life.Done():
			return
		case <-ticker.C:
		}
		if f.node(n.ID) != n {
			return
		}
	}
	n.down.Store(false)
	f.cfg.Log.Info("node is up again", "node", n.ID)
}

func (f *Balancer) healthy(n *node) bool {
	ctx, cancel := context.WithTimeout(f.life, f.cfg.RetryTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, n.URL.JoinPath("healthz").String(), http.NoBody)
	if err != nil {
		return false
	}
	resp, err := f.quick.RoundTrip(req)
	if err != nil {
		return false
	}
	resp.Body.Close() //nolint:errcheck // only the status counts
	return resp.StatusCode == http.StatusOK
}
