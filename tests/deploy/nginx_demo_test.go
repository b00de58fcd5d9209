package deploy_test

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestNginxOfTheDemoServesPlainHTTPAndTheDemosRoutes(t *testing.T) {
	script, original := filepath.Join(root, demoFolder, "nginx.sed"), filepath.Join(root, "deploy/nginx/nginx.conf")
	conf, err := exec.Command("sed", "-f", script, original).Output()
	must(t, err)
	if strings.Contains(string(conf), "/run/secrets") {
		t.Error("the configuration reads a secret, which the demo lacks")
	}
	demo := httptest.NewServer(&fakeNode{id: "demo"})
	defer demo.Close()
	// startNginxWith replaces only the ports of an installation with free ones.
	usualPorts := strings.NewReplacer("listen 8088 ", "listen 8080 ", "listen 127.0.0.1:8080", "listen 8443 ")
	lb := startNginxWith(t, map[string]string{
		"nginx.conf":  usualPorts.Replace(string(conf)),
		"routes.conf": strings.Replace(file(t, demoFolder, "routes.conf"), "http://demo:8080", demo.URL, 1),
	})
	lb.url = lb.plain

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
