package deploy_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/system/harness"
)

// startTunnelNginx starts nginx with the configuration of deploy/tunnel, and fake nodes in place of the tunnels.
func startTunnelNginx(t *testing.T) *loadBalancer {
	t.Helper()
	site, err := os.ReadFile("../../deploy/tunnel/nginx.conf")
	must(t, err)

	// The harness replaces the addresses and paths of deploy/nginx with local ones.
	asLoadBalancer := strings.NewReplacer(
		"listen 80;", "listen 8080 ;", "listen 443 ", "listen 8443 ", "listen [::]", "#",
		"127.0.0.1:8481", "node-1:8080", "127.0.0.1:8482", "node-2:8080", "127.0.0.1:8483", "node-3:8080",
		"/etc/letsencrypt/live/hadir.example.org/fullchain.pem", "/run/secrets/tls_cert",
		"/etc/letsencrypt/live/hadir.example.org/privkey.pem", "/run/secrets/tls_key",
		"/var/log/nginx/", "/tmp/",
	)
	config := "pid /tmp/nginx.pid; error_log /dev/stderr; events {} http { access_log off;\n"
	for _, module := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config += module + "_temp_path /tmp/" + module + ";\n"
	}
	config += asLoadBalancer.Replace(string(site)) + "}"

	source := t.TempDir()
	must(t, os.WriteFile(filepath.Join(source, "nginx.conf"), []byte(config), 0o600))
	return startNginxWith(t, harness.NginxOptions{Source: source})
}

func TestTunnelExplainsItsErrors(t *testing.T) {
	lb := startTunnelNginx(t)
	lb.handleAll(breakConnection)
	for _, tc := range []struct {
		method       string
		size, status int
		text         string
	}{
		{"GET", 0, 502, "Reload this page"},
		{"POST", 10, 502, "not known whether your input was saved"},
		{"POST", 1<<20 + 1, 413, "Nothing was saved"},
	} {
		out := lb.send(t, tc.method, "/family", strings.Repeat("x", tc.size), "Accept", browserAccept)
		if out.status != tc.status || !strings.Contains(out.body, tc.text) {
			t.Errorf("%s: %d %s, want %d and %q", tc.method, out.status, out.body, tc.status, tc.text)
		}
	}
}

func TestTunnelPassesAPhotoOfAnySize(t *testing.T) {
	lb := startTunnelNginx(t)
	body := strings.Repeat("x", 9<<20)
	for _, path := range []string{"/family/3/notes/1/photo", "/notes/1/photo"} {
		out := lb.send(t, "POST", path, body)
		if received := lb.takeRequests(); out.status != 200 || len(received) != 1 || received[0].body != body {
			t.Errorf("%s: status %d, after %d requests", path, out.status, len(received))
		}
	}
}
