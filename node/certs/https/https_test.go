package https

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/node/certs/acme"
	"github.com/hadir-school/hadir/node/certs/acme/acmetest"
	"github.com/hadir-school/hadir/node/certs/authority"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/ports"
)

const name, day = "absen.sman1.sch.id", 24 * time.Hour

// school is a cluster whose nodes take one step at a time.
type school struct {
	t      *testing.T
	state  *store.State
	system *items.System
	clock  *clocktest.Clock
	found  []string // addresses of the domain
	orders int
	during func() error // runs within each order, which fails with its error
}

func newSchool(t *testing.T) *school {
	node := schooltest.NewAt(t, clocktest.Start)
	return &school{
		t: t, state: node.State, system: node.Items(), clock: node.Clock, during: func() error { return nil },
	}
}

func (s *school) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

type named struct {
	items.Node
	name string
}

func (n named) Name() string { return n.name }

// node returns a node with one address, which is also its name.
func (s *school) node(host, dir string) *Manager {
	system := *s.system
	system.Node = named{system.Node, host}
	port, err := ports.Free(2)
	s.check(err)
	m, err := New(Config{
		Items: &system, Log: slog.New(slog.DiscardHandler), Dir: dir,
		Addr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 8080}, Ports: Ports{port, port + 1},
		Hosts:   func() ([]string, error) { return []string{host, "pc.local", "pc"}, nil },
		Members: func() ([]string, bool) { return []string{"10.0.0.9"}, false },
		Lookup:  func(context.Context, string) ([]string, error) { return s.found, nil },
		Serve:   func(net.Listener) {},
		Guard:   acmetest.OnlyLoopback,
	})
	s.check(err)
	m.order = s.order
	s.t.Cleanup(func() { m.setPorts(false, nil) })
	return m
}

func (s *school) order(_ context.Context, settings domain.Settings) ([]byte, error) {
	s.orders++
	if err := s.during(); err != nil {
		return nil, err
	}
	both, err := authority.NewSchool()
	s.check(err)
	signer, err := authority.ParseSchool(both)
	s.check(err)
	cert, err := signer.Issue(authority.Hosts{Names: []string{settings.Domain}}, s.clock.Now())
	s.check(err)
	key, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	return slices.Concat(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Leaf.Raw}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
	), err
}

func (s *school) step(nodes ...*Manager) {
	s.t.Helper()
	for _, m := range nodes {
		s.check(errors.Join(m.maintain(s.t.Context()), m.refresh(s.t.Context())))
	}
}

func (s *school) setDomain(name string) {
	item := domain.SettingsItem(s.system.Keys)
	put, err := item.Put(domain.Settings{Domain: name, Method: domain.Cloudflare})
	if name == "" {
		put = item.Delete()
	}
	s.check(err)
	_, err = s.system.Write(s.t.Context(), put)
	s.check(err)
}

func (s *school) leaf(m *Manager, serverName string) *x509.Certificate {
	cert, err := m.GetCertificate(&tls.ClientHelloInfo{ServerName: serverName})
	s.check(err)
	return cert.Leaf
}

// wantTrusted verifies a node's certificate in the same way as a phone that has installed the given CA.
func (s *school) wantTrusted(m *Manager, authority []byte, host string) {
	s.t.Helper()
	s.check(s.verify(m, authority, host))
}

func (s *school) verify(m *Manager, authority []byte, host string) error {
	options := x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), DNSName: host, CurrentTime: s.clock.Now(),
	}
	options.Roots.AppendCertsFromPEM(authority)

	cert, err := m.GetCertificate(&tls.ClientHelloInfo{})
	s.check(err)
	for _, der := range cert.Certificate[1:] {
		intermediate, err := x509.ParseCertificate(der)
		s.check(err)
		options.Intermediates.AddCert(intermediate)
	}
	_, err = cert.Leaf.Verify(options)
	return err
}

func TestPhoneInstallsTheCAOnce(t *testing.T) {
	s, dir := newSchool(t), t.TempDir()
	a, b := s.node("10.0.0.1", dir), s.node("10.0.0.2", t.TempDir())
	s.step(a, b)
	installed, first := a.Served().Authority, s.leaf(a, "")
	s.wantTrusted(a, installed, "pc.local")
	s.wantTrusted(b, installed, "10.0.0.2")

	a = s.node("10.0.0.1", dir)
	if s.step(a); !s.leaf(a, "").Equal(first) {
		t.Error("a restart has replaced the certificate")
	}
	s.wantTrusted(a, installed, "10.0.0.1")
	a.Hosts = func() ([]string, error) { return []string{"192.168.7.7", "203.0.113.1"}, nil }
	s.step(a)
	s.wantTrusted(a, installed, "192.168.7.7")
	for _, jump := range []time.Duration{300 * day, 300 * day, -500 * day} {
		s.clock.Advance(jump)
		s.step(a)
		s.wantTrusted(a, installed, "192.168.7.7")
	}
}

func TestCAEncryptedWithAnotherKeyIsKept(t *testing.T) {
	s := newSchool(t)
	a := s.node("10.0.0.1", t.TempDir())
	s.step(a)
	installed, old := a.Served().Authority, a.Items.Keys[0]

	a.Items.Keys = items.Keys{bytes.Repeat([]byte{2}, 32)}
	if s.step(a); bytes.Equal(a.Served().Authority, installed) {
		t.Fatal("the node has no new authority")
	}
	s.wantTrusted(a, a.Served().Authority, "10.0.0.1")
	a.Items.Keys = append(a.Items.Keys, old)
	s.step(a)
	s.wantTrusted(a, installed, "10.0.0.1")
}

func TestOneNodeOrdersAndAllServe(t *testing.T) {
	s := newSchool(t)
	a, b := s.node("10.0.0.1", t.TempDir()), s.node("10.0.0.2", t.TempDir())
	s.during = func() error { return b.orderIfDue(t.Context()) }
	if s.step(a, b); s.orders != 0 || len(a.extra) != 0 {
		t.Fatalf("without a domain: %d orders, %d ports", s.orders, len(a.extra))
	}
	s.setDomain(name)
	var serials []string
	for i, wait := range []time.Duration{0, 200 * day, 50 * day} {
		s.clock.Advance(wait)
		s.step(a, b)
		leaf := s.leaf(b, name)
		if s.orders != 1+i/2 || !leaf.Equal(s.leaf(a, name)) || leaf.VerifyHostname(name) != nil {
			t.Fatalf("step %d: %d orders, certificate for %s", i, s.orders, leaf.DNSNames)
		}
		serials = append(serials, s.leaf(b, name).SerialNumber.String())
	}
	if serials[0] != serials[1] || serials[1] == serials[2] {
		t.Errorf("serial numbers %s", serials)
	}
	s.wantTrusted(a, a.Served().Authority, "10.0.0.1")
	if got, want := a.Served().DomainURL, fmt.Sprintf("https://%s:%d", name, a.Ports.HTTPS); got != want {
		t.Errorf("%s, want %s", got, want)
	}

	s.setDomain("")
	if s.step(a); a.Served().Domain != "" || len(a.extra) != 0 || s.leaf(a, name).VerifyHostname(name) == nil {
		t.Errorf("after the removal: %+v", a.Served())
	}
}

func TestFailedOrdersAreRepeatedWithGrowingPauses(t *testing.T) {
	s := newSchool(t)
	a, b := s.node("10.0.0.1", t.TempDir()), s.node("10.0.0.2", t.TempDir())
	s.during = func() error { return &acme.Error{Fault: domain.WrongSecret, Detail: "KO"} }
	s.setDomain(name)
	for range 60 {
		s.step(a, b)
		s.clock.Advance(time.Minute)
	}
	order, _, err := domain.OrderItem.Read(t.Context(), s.system)
	if s.orders != 4 || order.Fault != domain.WrongSecret || order.Running || err != nil {
		t.Fatalf("%d orders in an hour, the last is %+v, %v", s.orders, order, err)
	}
	s.during = func() error { return nil }
	s.setDomain(name)
	if s.step(b); b.Served().Domain != name {
		t.Error("saving the settings has started no order")
	}
}

func TestLockOfADeadNodeEnds(t *testing.T) {
	s := newSchool(t)
	a, b := s.node("10.0.0.1", t.TempDir()), s.node("10.0.0.2", t.TempDir())
	s.setDomain(name)
	ctx, die := context.WithCancel(t.Context())
	s.during = func() error { die(); return nil }
	if err := a.orderIfDue(ctx); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if s.step(b); s.orders != 1 {
		t.Fatalf("%d orders", s.orders)
	}
	s.clock.Advance(lockTime)
	if s.step(b); b.Served().Domain != name {
		t.Error("the lock has not ended")
	}
}

func TestTakenPortAndStrayNameAreReported(t *testing.T) {
	s := newSchool(t)
	a := s.node("10.0.0.1", t.TempDir())
	other, err := net.Listen("tcp", ports.Loopback(a.Ports.HTTPS))
	s.check(err)
	s.found = []string{"203.0.113.1"}
	s.setDomain(name)
	s.step(a)
	if got := a.Served(); !slices.Equal(got.Ports, []domain.PortFault{{Port: a.Ports.HTTPS, Harm: domain.NoAddress}}) ||
		got.DomainURL != "https://"+name+":8080" || fmt.Sprint(got.Astray) != "&{[203.0.113.1] 10.0.0.1 true}" {
		t.Errorf("%v, %s, %v", got.Ports, got.DomainURL, got.Astray)
	}

	s.check(other.Close())
	s.found = []string{"10.0.0.9"}
	s.clock.Advance(nameInterval)
	if s.step(a); a.Served().Ports != nil || a.Served().Astray != nil {
		t.Errorf("%v, %v", a.Served().Ports, a.Served().Astray)
	}
}

func TestDeniedPortDoesLessHarmThanATakenOne(t *testing.T) {
	a := newSchool(t).node("10.0.0.1", t.TempDir())
	for isDenied, want := range map[bool]domain.Harm{true: domain.NoPermission, false: domain.NoAddress} {
		if got := a.harmOf(domain.PortFault{Port: a.Ports.HTTPS, Denied: isDenied}, domain.Settings{}); got != want {
			t.Errorf("denied %t: harm %d, want %d", isDenied, got, want)
		}
	}
}

func TestCopyLeavesTheDomainAloneUntilItIsConfirmed(t *testing.T) {
	s := newSchool(t)
	write := func(put attendance.PutItem, err error) {
		s.check(err)
		_, err = s.system.Write(t.Context(), put)
		s.check(err)
	}
	write(domain.SettingsItem(s.system.Keys).Put(domain.Settings{Domain: name, Method: domain.DuckDNS}))
	s.check(s.state.Update(backups.MarkCopy))
	s.found = []string{"10.0.0.2"}
	a := s.node("10.0.0.1", t.TempDir())
	a.Members = func() ([]string, bool) { return nil, true }
	a.point = func(_ context.Context, _ domain.Settings, ip string) error {
		s.found = []string{ip}
		return nil
	}

	s.step(a)
	if s.orders != 0 || s.found[0] != "10.0.0.2" {
		t.Fatalf("the copy has made %d orders, and the name leads to %s", s.orders, s.found)
	}
	write(items.Plain[bool](backups.ConfirmedItem).Put(true))
	s.step(a)
	if s.orders != 1 || s.found[0] != "10.0.0.1" {
		t.Errorf("the school has made %d orders, and the name leads to %s", s.orders, s.found)
	}
}

func TestOnePortSpeaksBothProtocols(t *testing.T) {
	s := newSchool(t)
	s.clock.Set(time.Now())
	m := s.node("10.0.0.1", t.TempDir())
	s.step(m)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	s.check(err)
	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Proto, " ", r.URL) })
	server := &http.Server{Handler: Redirect{Next: echo}}
	go server.Serve(Listen(l, m.TLS())) //nolint:errcheck // ends with the test
	defer server.Close()
	silent, err := net.Dial("tcp", l.Addr().String())
	s.check(err)
	defer silent.Close()

	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(m.Served().Authority)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
	defer transport.CloseIdleConnections()
	for path, want := range map[string]string{
		"/a%2Fb?c=d": "HTTP/2.0 /a%2Fb?c=d", "/certificate": "HTTP/1.1 /certificate",
	} {
		resp, err := (&http.Client{Transport: transport}).Get("http://" + l.Addr().String() + path)
		s.check(err)
		body, err := io.ReadAll(resp.Body)
		s.check(errors.Join(err, resp.Body.Close()))
		if string(body) != want {
			t.Errorf("%q, want %q", body, want)
		}
	}
}

func TestPlainRequestsAreRedirected(t *testing.T) {
	proxies := []netip.Prefix{netip.MustParsePrefix("10.0.0.9/32")}
	for _, tt := range []struct {
		port               int
		method, url, proxy string
		want               string // "" for a request that is served
	}{
		{8080, "GET", "http://pc.local:9000/", "", "https://pc.local:9000/"},
		{80, "GET", "http://[::1]/", "", "https://[::1]:80/"},
		{443, "GET", "http://pc.local/x", "", "https://pc.local/x"},
		{443, "POST", "http://pc.local/sign-in", "", "https://pc.local/sign-in"},
		{443, "POST", "http://pc.local/certificate", "", "https://pc.local/certificate"},
		{443, "GET", "http://pc.local/certificates", "", "https://pc.local/certificates"},
		{443, "GET", "http://pc.local/certificate/hadir.crt", "", ""},
		{443, "GET", "http://pc.local/readyz", "", ""},
		{443, "GET", "http://pc.local/", "10.0.0.9:1", ""},
	} {
		r, w := httptest.NewRequest(tt.method, tt.url, nil), httptest.NewRecorder()
		if tt.proxy != "" {
			r.RemoteAddr = tt.proxy
			r.Header.Set("X-Forwarded-Proto", "https")
		}
		Redirect{Next: http.NotFoundHandler(), Port: tt.port, Proxies: proxies}.ServeHTTP(w, r)
		if got := w.Header().Get("Location"); got != tt.want || (w.Code == http.StatusNotFound) != (tt.want == "") {
			t.Errorf("%+v: %d to %q", tt, w.Code, got)
		}
	}
}

func TestPlainRequestThroughAProxyLeadsToItsAddress(t *testing.T) {
	const proxy = "https://smp1.yayasan.test"
	for from, want := range map[string]string{
		"http://smp1.yayasan.test/a?b": proxy + "/a?b", "http://localhost:8080/a": "https://localhost:8080/a",
	} {
		w := httptest.NewRecorder()
		Redirect{Port: 8080, Proxy: proxy}.ServeHTTP(w, httptest.NewRequest(http.MethodGet, from, nil))
		if got := w.Header().Get("Location"); got != want {
			t.Errorf("%s leads to %s, want %s", from, got, want)
		}
	}
}
