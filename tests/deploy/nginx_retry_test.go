package deploy_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"
)

// slowResponse is longer than the timeout of a first attempt.
const slowResponse = 6 * time.Second

// TestSlowRequestIsNotCutOff checks that a request succeeds although every node is slow. Only a request that is safe to
// repeat may reach more than one node.
func TestSlowRequestIsNotCutOff(t *testing.T) {
	t.Parallel()
	want := map[string]int{
		"GET /recap": 3, "POST " + checkIns: 3, "POST /api/v1/notes": 3, "PATCH /api/v1/users/1": 3,
		"GET /admin/clock": 1, "POST /admin/export/act": 1, "POST /api/v1/closings": 1, "POST /api/v1/restore": 1,
		"POST /api/v1/imports": 1, "POST /api/v1/groups/promote": 1,
	}
	lb := startNginx(t)
	lb.handleAll(respondSlowly)

	var wg sync.WaitGroup
	for request := range want {
		wg.Go(func() {
			method, path, _ := strings.Cut(request, " ")
			out, err := lb.do(t.Context(), method, path, "body", "Idempotency-Key", "k")
			if err != nil || out.status != http.StatusOK {
				t.Errorf("%s: status %d, error %v", request, out.status, err)
			}
		})
	}
	wg.Wait()

	got := make(map[string]int)
	for _, r := range lb.takeRequests() {
		got[r.method+" "+r.path]++
		if r.body != "body" || r.header.Get("Idempotency-Key") != "k" {
			t.Errorf("the request has changed: %+v", r)
		}
	}
	for request, attempts := range want {
		if got[request] != attempts {
			t.Errorf("%s: %d attempts, want %d", request, got[request], attempts)
		}
	}
}

func TestSlowRequestIsNotCutOffAtTheLastNode(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	lb.nodes[0].server.Close()
	lb.nodes[1].server.Close()
	lb.nodes[2].handleProbes(aliveButNotReady)
	lb.nodes[2].handle(respondSlowly)
	if out := lb.send(t, "POST", checkIns, checkInBody, "Idempotency-Key", "k"); out.status != http.StatusOK {
		t.Errorf("%d %s", out.status, out.body)
	}
}

func respondSlowly(_ http.ResponseWriter, r *http.Request) {
	select {
	case <-time.After(slowResponse):
	case <-r.Context().Done():
	}
}

func TestKeyedWriteSurvivesTwoNodesThatFreeze(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	for _, n := range lb.nodes[:2] {
		n.handle(func(w http.ResponseWriter, r *http.Request) {
			n.handleProbes(hang)
			hang(w, r)
		})
	}
	out := lb.send(t, "POST", "/api/v1/notes", "{}", "Idempotency-Key", "k")
	if node := out.header.Get("X-Hadir-Node"); node != "node-3" || len(lb.takeRequests()) != 3 {
		t.Errorf("status %d from %q, want the third attempt to reach node-3", out.status, node)
	}
}

func TestTimeoutOfAllNodesIsReportedAs504(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	for _, n := range lb.nodes {
		n.handleProbes(breakConnection)
		n.handle(hang)
	}

	type problem struct {
		Status      int
		Title, Code string
	}
	var got problem
	out := lb.send(t, "POST", checkIns, checkInBody, "Idempotency-Key", "k")
	must(t, json.Unmarshal([]byte(out.body), &got))
	if want := (problem{504, "Gateway Timeout", "no_node"}); got != want || out.status != want.Status {
		t.Errorf("status %d with %+v, want %+v", out.status, got, want)
	}
}
