package system_test

import (
	"crypto/x509"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestNodeWithFlagsTakesPasswordsFromTheNetworkOnlyOverHTTPS(t *testing.T) {
	t.Parallel()
	if !isolate(t) {
		return
	}
	net := newNetwork(t, 1)
	inside := []string{"ip", "netns", "exec", net.names[0]}
	c := newCluster(t, harness.Options{
		Nodes: 1, Hosts: net.hosts, Wrap: func(int) []string { return inside },
		Args: []string{"--http-addr=:8080", "--metrics-allow", networkClient},
	})
	node, ctx := c.Nodes[0], within(t, 40*time.Second)
	must(t, node.Start())
	plain := api.Client{HTTP: api.NewHTTP(nil), Base: "http://" + net.hosts[0] + ":8080"}
	secure := api.Client{Base: "https://" + net.hosts[0] + ":8080"}

	// Probes and scrapes stay plain.
	must(t, api.Await(ctx, func() error { return plain.Ready(ctx) }))
	if resp := do(t, plain, "GET", "/metrics", "", nil); resp.Status != http.StatusOK {
		t.Errorf("metrics: %s", resp)
	}
	if _, err := plain.SignIn(ctx, harness.AdminEmail, harness.AdminPassword); err == nil {
		t.Error("a sign-in in plain HTTP has succeeded")
	}

	// The node's CA covers the address that it announces.
	ca := filepath.Join(node.Dir, "ca.crt")
	must(t, api.Await(ctx, func() error {
		pem, err := os.ReadFile(ca)
		if err != nil {
			return err
		}
		pool := x509.NewCertPool()
		pool.AppendCertsFromPEM(pem)
		secure.HTTP = api.NewHTTP(pool)
		_, err = secure.SignIn(ctx, harness.AdminEmail, harness.AdminPassword)
		return err
	}))
	if !strings.Contains(c.Log(), secure.Base) {
		t.Errorf("the node does not announce %s", secure.Base)
	}

	// The commands name the way out, and need nothing on the node's own machine.
	status := []string{"cluster", "status", "--email", harness.AdminEmail, "--password", harness.AdminPassword}
	err := call(bin, append(status, "--url", plain.Base)...)
	if err == nil || !strings.Contains(err.Error(), "use "+secure.Base) {
		t.Errorf("a command in plain HTTP: %v", err)
	}
	must(t, call(bin, append(status, "--url", secure.Base, "--ca", ca)...))
	must(t, call(inside[0], append(append(inside[1:], bin), status...)...))
	must(t, call(inside[0], append(inside[1:], bin, "health", "--ready")...))
}
