package deploy_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
)

// hang responds to no request, as a frozen node does.
func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

// aliveButNotReady answers probes as a node without a quorum does.
func aliveButNotReady(w http.ResponseWriter, r *http.Request) {
	if r.URL.RequestURI() == "/readyz?decide" {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func TestRequestGoesOnlyToTheBestNode(t *testing.T) {
	for name, probes := range map[string][3]http.HandlerFunc{
		"the others hang":         {hang, hang, nil},
		"the others are cut off":  {aliveButNotReady, aliveButNotReady, nil},
		"the others fail":         {breakConnection, respondWith(http.StatusInternalServerError), nil},
		"it alone is still alive": {breakConnection, hang, aliveButNotReady},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			lb := startNginx(t)
			for i, n := range lb.nodes {
				n.handleProbes(probes[i])
			}

			for _, request := range []string{
				"GET /", "GET /api/v1/stream", "GET /family", "GET /api/v1/backup", "POST /sign-in", "POST " + checkIns,
				"POST /groups/1/call", "POST /api/v1/imports", "PATCH /api/v1/users/1",
			} {
				method, path, _ := strings.Cut(request, " ")
				node := lb.send(t, method, path, "").header.Get("X-Hadir-Node")
				if copies := len(lb.takeRequests()); node != "node-3" || copies != 1 {
					t.Errorf("%s: %q has responded and %d nodes have it, want only node-3", request, node, copies)
				}
			}
		})
	}
}

func TestUploadOfAMachineGoesToAReadyNode(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	lb.url = lb.MachineURL
	lb.nodes[0].handleProbes(hang)
	lb.nodes[1].handleProbes(aliveButNotReady)
	if node := lb.send(t, "POST", "/iclock/cdata", "line").header.Get("X-Hadir-Node"); node != "node-3" {
		t.Errorf("%q has responded, want node-3", node)
	}
}

func TestMostRequestsReachTheLastNodeWithoutProbingSilentNodes(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	var unanswered atomic.Int64
	for _, n := range lb.nodes[:2] {
		n.handleProbes(func(w http.ResponseWriter, r *http.Request) {
			unanswered.Add(1)
			hang(w, r)
		})
	}
	lb.nodes[2].handleProbes(aliveButNotReady)

	const requests = 60
	for _, lb.url = range []string{lb.URL, lb.MachineURL} {
		for range requests {
			if node := lb.send(t, "POST", "/iclock/cdata", "").header.Get("X-Hadir-Node"); node != "node-3" {
				t.Fatalf("%s: %q has responded, want node-3", lb.url, node)
			}
		}
		if n := unanswered.Swap(0); n > requests/2 {
			t.Errorf("%s: %d requests have waited for %d probes of silent nodes", lb.url, requests, n)
		}
	}
}

func TestLastNodeIsStillChosenAfterItFailsAProbe(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	for _, n := range lb.nodes {
		n.handleProbes(breakConnection)
	}
	lb.send(t, "GET", "/", "")

	lb.nodes[2].handleProbes(aliveButNotReady)
	for range lb.nodes {
		if node := lb.send(t, "GET", "/", "").header.Get("X-Hadir-Node"); node != "node-3" {
			t.Errorf("%q has responded, want node-3", node)
		}
	}
}

func TestRequestIsServedIfEveryProbeFails(t *testing.T) {
	for name, probe := range map[string]http.HandlerFunc{
		"too slow":     hang,
		"refused":      respondWith(http.StatusForbidden),
		"unknown name": func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("X-Hadir-Node", "other") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			lb := startNginx(t)
			for _, n := range lb.nodes {
				n.handleProbes(probe)
			}

			for _, lb.url = range []string{lb.URL, lb.MachineURL} {
				out := lb.send(t, "POST", "/iclock/a%2Fb?c=%26", "body")
				got := lb.takeRequests()
				if out.status != http.StatusOK || len(got) != 1 {
					t.Fatalf("%s: status %d, and %d nodes have the request", lb.url, out.status, len(got))
				}
				if r := got[0]; r.method != "POST" || r.path != "/iclock/a%2Fb?c=%26" || r.body != "body" {
					t.Errorf("%s: the request has changed: %+v", lb.url, r)
				}
			}
		})
	}
}

func TestBusyNodeIsNotExcluded(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	lb.nodes[0].handle(respondWith(http.StatusServiceUnavailable))
	lb.nodes[1].handle(breakConnection)
	for range 30 {
		lb.send(t, "POST", checkIns, checkInBody, "Idempotency-Key", "k")
	}

	lb.handleAll(nil)
	responded := make(map[string]bool)
	for range lb.nodes {
		responded[lb.send(t, "GET", "/", "").header.Get("X-Hadir-Node")] = true
	}
	if len(responded) != len(lb.nodes) {
		t.Errorf("%v have responded, want every node", responded)
	}
}

func TestProbeHasNoSecretOfItsRequest(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	lb.send(t, "POST", "/sign-in?k=secret", "secret", "Cookie", "hadir_session=secret")
	if out := lb.send(t, "GET", "/-/ready", ""); out.status != http.StatusNotFound {
		t.Errorf("a client's request for the probe has status %d, want 404", out.status)
	}

	first := lb.nodes[0]
	first.mu.Lock()
	defer first.mu.Unlock()
	if len(first.probes) != 1 {
		t.Fatalf("the first node has the probes %+v, want one", first.probes)
	}
	if p := first.probes[0]; p.path != "/readyz?decide" || p.body != "" || p.header.Get("Cookie") != "" {
		t.Errorf("the probe is %+v", p)
	}
}
