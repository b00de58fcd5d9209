package deploy_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestNginxOfTheDemoServesPlainHTTPAndTheDemosRoutes(t *testing.T) {
	demo := httptest.NewServer(&fakeNode{id: "demo"})
	defer demo.Close()
	lb := startNginxWith(t, harness.NginxOptions{Demo: demo.Listener.Addr().String()})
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
		"GET /demo/morning":              "demo",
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
