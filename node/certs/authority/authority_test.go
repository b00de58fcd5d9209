package authority

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var now = time.Date(2026, 11, 23, 6, 30, 0, 0, time.UTC)

func request(t *testing.T, dir string, hosts ...string) Request {
	t.Helper()
	h, err := ParseHosts(hosts)
	if err != nil {
		t.Fatal(err)
	}
	return Request{Dir: dir, Hosts: h, Valid: 397 * 24 * time.Hour, Now: now}
}

func write(t *testing.T, r Request) Result {
	t.Helper()
	result, err := Write(r)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func read(t *testing.T, dir, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// roots returns the root certificates of a phone that has installed the CA.
func roots(t *testing.T, dir string) *x509.CertPool {
	t.Helper()
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM([]byte(read(t, dir, AuthorityCert))) {
		t.Fatal("no authority")
	}
	return pool
}

func TestClientsThatTrustTheCAConnectToAllNames(t *testing.T) {
	dir := t.TempDir()
	r := request(t, dir, "absen.lan", "192.168.1.10")
	r.Now = time.Now()
	write(t, r)
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, ServerCert), filepath.Join(dir, ServerKey))
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNoContent)
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	server.StartTLS()
	defer server.Close()
	for name, want := range map[string]bool{
		"absen.lan": true, "192.168.1.10": true, "localhost": true, "127.0.0.1": true, "other.lan": false, "192.168.1.11": false,
	} {
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots(t, dir), ServerName: name}}}
		resp, err := client.Get(server.URL)
		if err == nil {
			resp.Body.Close() //nolint:errcheck // only the handshake counts
		}
		if (err == nil) != want {
			t.Errorf("as %s: %v", name, err)
		}
		client.CloseIdleConnections()
	}
}

func TestFilesAreReadableByTheirOwnerOnly(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "folder")
	write(t, request(t, dir, "absen.lan"))
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	if len(entries) != 4 {
		t.Errorf("%d files, want 4 and no leftover", len(entries))
	}
	for _, e := range entries {
		if info, err := e.Info(); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v %v", e.Name(), info.Mode(), err)
		}
	}
	if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the folder: %v %v", info.Mode(), err)
	}
}

func TestExistingCAIsReused(t *testing.T) {
	dir := t.TempDir()
	first := write(t, request(t, dir, "absen.lan"))
	ca, server := read(t, dir, AuthorityCert), read(t, dir, ServerCert)
	second := write(t, request(t, dir, "absen.lan", "pintu.absen.lan", "10.1.2.3"))
	if !first.NewAuthority || second.NewAuthority || first.Fingerprint != second.Fingerprint || read(t, dir, AuthorityCert) != ca {
		t.Errorf("the authority changed: %+v, %+v", first, second)
	}
	if read(t, dir, ServerCert) == server {
		t.Error("the server's certificate is the old one")
	}
	if len(strings.Split(first.Fingerprint, ":")) != 32 {
		t.Errorf("fingerprint %q", first.Fingerprint)
	}
}

func TestCACannotSignOtherNames(t *testing.T) {
	dir := t.TempDir()
	write(t, request(t, dir, "absen.lan", "203.0.113.7"))
	before := read(t, dir, ServerCert)
	for _, host := range []string{"bank.example", "lan", "xabsen.lan", "203.0.113.8", "2001:db8::1"} {
		if _, err := Write(request(t, dir, host)); !errors.Is(err, ErrNotAllowed) {
			t.Errorf("%s: %v", host, err)
		}
	}
	if read(t, dir, ServerCert) != before {
		t.Error("a refusal replaced the certificate")
	}
}

func TestDamagedCAIsNotReplaced(t *testing.T) {
	for name, spoil := range map[string]func(dir string) error{
		"key missing":         func(dir string) error { return os.Remove(filepath.Join(dir, AuthorityKey)) },
		"certificate missing": func(dir string) error { return os.Remove(filepath.Join(dir, AuthorityCert)) },
		"certificate damaged": func(dir string) error { return os.WriteFile(filepath.Join(dir, AuthorityCert), []byte("x"), 0o600) },
		"of a server": func(dir string) error {
			return errors.Join(os.Rename(filepath.Join(dir, ServerCert), filepath.Join(dir, AuthorityCert)),
				os.Rename(filepath.Join(dir, ServerKey), filepath.Join(dir, AuthorityKey)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			r := request(t, dir, "absen.lan")
			write(t, r)
			if err := spoil(dir); err != nil {
				t.Fatal(err)
			}
			if result, err := Write(r); err == nil {
				t.Errorf("a new authority beside the damaged one: %+v", result)
			}
		})
	}
}

func TestExpiredCADoesNotSign(t *testing.T) {
	dir := t.TempDir()
	r := request(t, dir, "absen.lan")
	write(t, r)
	r.Now = now.Add(authorityValid - 24*time.Hour)
	if result := write(t, r); !result.Until.Equal(now.Add(authorityValid)) {
		t.Errorf("until %s: longer than the authority, or shorter than it could be", result.Until)
	}
	r.Now = now.Add(authorityValid + time.Hour)
	if _, err := Write(r); err == nil {
		t.Error("an expired authority signs")
	}
}

func TestHostsAreNormalizedAndChecked(t *testing.T) {
	h, err := ParseHosts([]string{"Absen.LAN.", "absen.lan", "[fd00::1]", "::ffff:10.0.0.1", "10.0.0.1"})
	if got := strings.Join(h.Strings(), " "); err != nil || got != "absen.lan fd00::1 10.0.0.1" {
		t.Errorf("%q, %v", got, err)
	}
	for _, host := range []string{"", "https://absen.lan", "absen.lan:8443", "a..b", "-a.lan", "*.lan", "fe80::1%eth0", "a b", strings.Repeat("a", 64)} {
		if h, err := ParseHosts([]string{host}); err == nil {
			t.Errorf("%q passes as %v", host, h)
		}
	}
	if _, err := ParseHosts(nil); err == nil {
		t.Error("nothing passes")
	}
}
