package front

import (
	"context"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"
)

// Node is one server behind the front.
type Node struct {
	ID  string
	URL *url.URL
}

// node is a Node with its state.
type node struct {
	Node
	down atomic.Bool // a goroutine probes it
}

// markDown excludes a node and starts to probe it.
func (f *Front) markDown(n *node, cause error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.life.Err() != nil || !n.down.CompareAndSwap(false, true) {
		return
	}
	f.cfg.Log.Info("node is down", "node", n.ID, "error", cause)
	f.wg.Go(func() { f.probe(n) })
}

// MarkDown excludes a node at once, before a request fails.
func (f *Front) MarkDown(id string, cause error) {
	for _, n := range f.nodes {
		if n.ID == id {
			f.markDown(n, cause)
		}
	}
}

// probe waits until a node is healthy again.
func (f *Front) probe(n *node) {
	ticker := time.NewTicker(f.cfg.ProbeEvery)
	defer ticker.Stop()
	for !f.healthy(n) {
		select {
		case <-f.life.Done():
			return
		case <-ticker.C:
		}
	}
	n.down.Store(false)
	f.cfg.Log.Info("node is up again", "node", n.ID)
}

func (f *Front) healthy(n *node) bool {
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
