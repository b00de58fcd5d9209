package acmetest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/certs/authority"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/ports"
)

// Pebble is a running test CA.
type Pebble struct {
	Directory string         // URL of the ACME directory
	Root      string         // PEM root that verifies the HTTPS server at Directory
	Issuers   *x509.CertPool // roots that verify the certificates that Pebble issues
}

// NewPebble starts a CA that resolves names with d, and validates HTTP-01 on httpPort. Its certificates last for
// validity. NewPebble skips the test unless long tests are enabled.
func NewPebble(t testing.TB, d *DNS, httpPort int, validity time.Duration) Pebble {
	t.Helper()
	longtest.Only(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// Write the certificate of Pebble's own HTTPS server, and its configuration.
	dir := t.TempDir()
	hosts := authority.LocalHosts(nil)
	_, err := authority.Write(authority.Request{Dir: dir, Hosts: hosts, Valid: time.Hour, Now: time.Now()})
	check(err)
	root, err := os.ReadFile(filepath.Join(dir, authority.AuthorityCert))
	check(err)
	port, err := ports.Free(2)
	check(err)
	config, err := json.Marshal(map[string]any{"pebble": map[string]any{
		"listenAddress": ports.Loopback(port), "managementListenAddress": ports.Loopback(port + 1),
		"certificate": authority.ServerCert, "privateKey": authority.ServerKey, "httpPort": httpPort,
		"keyAlgorithm": "ecdsa", "retryAfter": map[string]int{"authz": 1, "order": 1},
		"profiles": map[string]any{"default": map[string]any{"validityPeriod": validity.Seconds()}},
	}})
	check(err)
	check(os.WriteFile(filepath.Join(dir, "pebble.json"), config, 0o600))

	program, err := build()
	check(err)
	cmd := exec.CommandContext(t.Context(), program, "-config", "pebble.json", "-dnsserver", d.Addr)
	cmd.Dir, cmd.Stderr = dir, t.Output()
	// Turn off Pebble's random delays, random nonce rejections and reuse of earlier validations.
	cmd.Env = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=0"}
	check(cmd.Start())
	t.Cleanup(func() { cmd.Wait() }) //nolint:errcheck // the end of the context has killed it

	// Wait until Pebble responds, and fetch the root that it has generated for issuing.
	p := Pebble{Directory: "https://" + ports.Loopback(port) + "/dir", Root: string(root), Issuers: x509.NewCertPool()}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	check(api.Await(ctx, func() error {
		issuer, err := p.get("https://" + ports.Loopback(port+1) + "/roots/0")
		p.Issuers.AppendCertsFromPEM(issuer)
		if err == nil {
			_, err = p.get(p.Directory)
		}
		return err
	}))
	return p
}

// build returns the path of the Pebble binary, whose version tests/tests.mk pins.
func build() (string, error) {
	module, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return "", err
	}
	root := filepath.Dir(string(module))
	path, err := exec.Command("make", "-s", "--no-print-directory", "-C", root, "pebble").Output()
	return strings.TrimSpace(string(path)), err
}

func (p Pebble) get(url string) ([]byte, error) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(p.Root))
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}
	resp, err := (&http.Client{Transport: transport}).Get(url)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	return io.ReadAll(resp.Body)
}
