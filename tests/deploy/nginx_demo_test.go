package deploy_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/system/harness"
)

func startDemoNginx(t *testing.T) *loadBalancer {
	t.Helper()
	demo := httptest.NewServer(&fakeNode{id: "demo"})
	t.Cleanup(demo.Close)
	return startNginxWith(t, harness.NginxOptions{Demo: demo.Listener.Addr().String()})
}

func TestNginxOfTheDemoServesPlainHTTPAndTheDemosRoutes(t *testing.T) {
	lb := startDemoNginx(t)
	conf, err := os.ReadFile(lb.Config)
	must(t, err)
	if strings.Contains(string(conf), "/run/secrets") {
		t.Error("the configuration reads a secret, which the demo lacks")
	}

	for request, want := range map[string]string{
		"GET /":                          "node-",
		"POST " + checkIns:               "node-",
		"GET /api/v1/demo/accounts":      "node-",
		"GET /n/node-2/readyz":           "node-2",
		"GET /n/node-3":                  "node-3",
		"POST /n/node-3" + checkIns:      "node-3",
		"PUT /demo/cuts/node-1":          "demo",
		"GET /demo/servers":              "demo",
		"GET /demo/phone/sign-in":        "demo",
		"POST /demo/resume":              "demo",
		"GET /demo/audience":             "demo",
		"GET /demo/morning":              "demo",
		"POST /demo/pupils":              "demo",
		"POST /api/v1/demo/morning/stop": "demo",
		"POST /demo/nodes/node-1/kill":   "demo",
		"GET /demo/gateway/messages":     "demo",
	} {
		method, path, _ := strings.Cut(request, " ")
		r := lb.send(t, method, path, "")
		if got := r.header.Get("X-Hadir-Node"); r.status != http.StatusOK || !strings.HasPrefix(got, want) {
			t.Errorf("%s: status %d from %q, want 200 from %q", request, r.status, got, want)
		}
	}
}

func TestNginxOfTheDemoPassesAWebSocketToTheNamedNode(t *testing.T) {
	lb := startDemoNginx(t)
	const path = "/api/v1/stream?topics=a%2Cb"
	lb.send(t, "GET", "/n/node-2"+path, "", "Upgrade", "websocket", "Connection", "Upgrade")
	got := lb.takeRequests()
	if len(got) != 1 || got[0].path != path || "http://"+got[0].host != lb.url {
		t.Fatalf("the nodes received %v, want one request for %s", got, path)
	}
	headers := map[string]string{"Upgrade": "websocket", "Connection": "upgrade", "X-Forwarded-Prefix": "/n/node-2"}
	for name, want := range headers {
		if value := got[0].header.Get(name); value != want {
			t.Errorf("%s = %q, want %q", name, value, want)
		}
	}

	lb.nodes[1].server.Close()
	if r := lb.send(t, "GET", "/n/node-2"+path, ""); r.status != http.StatusBadGateway {
		t.Errorf("status %d for a dead node, want 502", r.status)
	}
}

func TestNginxOfTheDemoSpreadsTheCheckInsOfBrowsersEvenly(t *testing.T) {
	lb := startDemoNginx(t)
	for live := 3; live >= 2; live-- {
		got := map[string]int{}
		for range 30 {
			// With a shared rotation, these would give every check-in to the same node.
			for range live - 1 {
				lb.send(t, "POST", checkIns, "{}", "Idempotency-Key", "morning")
			}
			r := lb.send(t, "POST", checkIns, "{}", "Idempotency-Key", "page", "Cookie", "hadir_session=admin")
			got[r.header.Get("X-Hadir-Node")]++
		}
		for _, n := range lb.nodes[:live] {
			if share := 30 / live; got[n.id] < share-1 || got[n.id] > share+1 {
				t.Errorf("%d live nodes received %v", live, got)
			}
		}
		lb.nodes[live-1].server.Close()
	}
}

func TestNginxOfTheDemoSendsARepeatedCheckInWithoutAKeyToAnotherNode(t *testing.T) {
	lb := startDemoNginx(t)
	checkIn := func() string {
		for range len(lb.nodes) - 1 {
			lb.send(t, "POST", checkIns, "{}", "Idempotency-Key", "morning")
		}
		return lb.send(t, "POST", checkIns, "{}").header.Get("X-Hadir-Node")
	}
	if first, second := checkIn(), checkIn(); first == second {
		t.Errorf("both check-ins reached %q", first)
	}
}

func TestNginxOfTheDemoLeavesTheOutagePageToTheDemo(t *testing.T) {
	lb := startDemoNginx(t)
	for _, n := range lb.nodes {
		n.server.Close()
	}
	requests := map[string]string{"/cluster": "text/html", "/n/node-1/": "text/html", "/assets/a": "*/*"}
	for path, accept := range requests {
		if r := lb.send(t, "GET", path, "", "Accept", accept); r.header.Get("X-Hadir-Node") != "demo" {
			t.Errorf("%s: %d %s, want the response of the demo", path, r.status, r.body)
		}
	}
	if r := lb.send(t, "GET", "/healthz", ""); !strings.Contains(r.body, "no_node") {
		t.Errorf("an API client gets %d %s, want no_node", r.status, r.body)
	}
}
