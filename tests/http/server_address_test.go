package http_test

import (
	"bytes"
	"context"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

var (
	itemKeys    = items.Keys{bytes.Repeat([]byte{6}, 32)}
	managedNode = domain.Served{
		Managed: true, URL: "https://192.168.1.5:8080", Authority: []byte("PEM"), Fingerprint: "AB:CD",
		Name: "hadir K7Q2ZD", Version: 7,
	}
)

// withOwnHTTPS makes the node one that was set up.
func withOwnHTTPS(c *httpapi.Config) {
	c.Address = domain.Service{Keys: itemKeys, Report: func() domain.Served { return managedNode }, Changed: func() {}}
	c.Address.Replace = func(ctx context.Context, w items.Writer, version uint64) error {
		if version != managedNode.Version {
			return items.ErrChanged
		}
		_, err := w.Write(ctx, attendance.PutItem{Name: "secret/https/authority/1", Value: []byte("new")})
		return err
	}
}

// newServingSchool returns a school, and a function that sets what its node serves.
func newServingSchool(t *testing.T) (school, func(domain.Served)) {
	var served atomic.Pointer[domain.Served]
	served.Store(&managedNode)
	s := school{newWorld(t, withOwnHTTPS, func(c *httpapi.Config) {
		c.Address.Report = func() domain.Served { return *served.Load() }
	})}
	return s, func(next domain.Served) { served.Store(&next) }
}

func (s school) domainSettings() (settings domain.Settings, version uint64) {
	s.t.Helper()
	if _, err := s.node.Read(s.t.Context(), cluster.Read{}, func(tx *store.ReadTx) (err error) {
		settings, version, err = domain.SettingsItem(itemKeys).Get(tx)
		return err
	}); err != nil {
		s.t.Fatal(err)
	}
	return settings, version
}

func TestDomainIsSetAndItsSecretNeverShown(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	const path, secret = "/admin/address", "token-of-a-test"
	const update = "method=rfc2136&domain=a.sch.id&algorithm=hmac-sha256&secret=c2VjcmV0IQ=="
	s.form(adminID, path, "method=duckdns&domain=SMAN1&dns_server=x&secret="+secret, http.StatusSeeOther)
	for _, tt := range []struct{ field, body string }{
		{"domain", "method=http&domain=192.168.1.5"},
		{"domain", "method=http&domain=absen.lan"},
		{"domain", "method=http&domain=absen.sekolah.test"},
		{"domain", "method=duckdns&domain=absen.sch.id&secret=" + secret},
		{"method", "method=dns&domain=a.sch.id"},
		{"secret", "method=cloudflare&domain=a.sch.id"}, // the stored one is another provider's
		{"dns_server", update + "&key_name=k&dns_server=ns:dns"},
		{"key_name", update + "&dns_server=10.0.0.1"},
		{"directory", "method=http&domain=a.sch.id&directory=http://127.0.0.1/dir"},
		{"root", "method=http&domain=a.sch.id&directory=https://127.0.0.1/dir&root=x"},
	} {
		page := string(s.form(adminID, path, tt.body, http.StatusBadRequest).body)
		if wantParts(t, page, `id="wrong-`+tt.field+`"`); strings.Contains(page, secret) {
			t.Errorf("%s: the page has the secret", tt.body)
		}
	}
	s.form(adminID, path, "method=duckdns&domain=https://sman2.duckdns.org/", http.StatusSeeOther)
	want := domain.Settings{Domain: "sman2.duckdns.org", Method: domain.DuckDNS, Secret: secret}
	if got, _ := s.domainSettings(); got != want {
		t.Errorf("%+v", got)
	}
	pages := s.page(adminID, path) + s.page(adminID, "/admin/audit")
	wantParts(t, pages, "The certificate for sman2.duckdns.org is being ordered", "secret/https/settings")
	if strings.Contains(pages, secret) {
		t.Error("a page has the secret")
	}

	s.form(adminID, path+"/delete", "delete=domain", http.StatusSeeOther)
	serve(domain.Served{})
	s.form(adminID, path, "method=http&domain=a.sch.id", http.StatusNotFound)
	wantParts(t, s.page(adminID, path), "started without HTTPS")
	if got, version := s.domainSettings(); version != 0 {
		t.Errorf("%+v", got)
	}
}

func TestAddressPageSaysWhatToDo(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	s.form(adminID, "/admin/address", "method=http&domain=a.sch.id", http.StatusSeeOther)
	_, version := s.domainSettings()
	for fault, want := range map[domain.Fault]string{
		domain.AuthorityUnreachable: "certificate authority cannot be reached. Check the server's internet connection",
		domain.AuthorityUntrusted:   "Check the server's date and time",
		domain.ProviderUnreachable:  "The DNS provider cannot be reached",
		domain.WrongSecret:          "refuses the token or key. Copy it from there again",
		domain.UnknownName:          "Check its spelling",
		domain.PointsElsewhere:      "points to another computer or program. Point its A record to this server",
		domain.PortClosed:           "cannot reach port 80",
		domain.RecordUnseen:         "did not find the DNS record",
		domain.RateLimited:          "Just wait",
		domain.OtherFault:           "Show the details",
	} {
		put, err := domain.OrderItem.Put(domain.Order{Settings: version, Node: "n2", Fault: fault, Detail: "why"})
		if err != nil {
			t.Fatal(err)
		}
		s.node.setUp(t, put)
		wantParts(t, wordsOf(s.page(adminID, "/admin/address/state")), want, "n2: why")
	}
	wantParts(t, s.page(adminID, "/admin"), `data-warning="no_certificate"`)

	served := managedNode
	served.Ports = []domain.PortFault{{Port: 80, Denied: true}, {Port: 443}}
	served.Astray = &domain.Astray{Found: []string{"203.0.113.1"}, Want: "192.168.1.5"}
	serve(served)
	wantParts(t, wordsOf(s.page(adminID, "/admin/address")),
		"may not open port 80. Install hadir from the .deb package", "Another program uses port 443",
		"a.sch.id points to 203.0.113.1", "Point its A record to 192.168.1.5")

	served.Astray.IsDeliberate = true
	page := s.page(adminID, "/admin/address")
	wantParts(t, page, "a.sch.id was pointed to 203.0.113.1, and hadir leaves it unchanged")
	wantNone(t, page, "data-astray")
}

func TestCertificateNearItsEndIsAWarning(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	for days, want := range map[int]string{29: "", 20: "certificate_ends", -1: "certificate_ended"} {
		until := s.clock.Now().Add(time.Duration(days) * 24 * time.Hour)
		valid := domain.Validity{From: until.AddDate(0, 0, -90), Until: until}
		for _, served := range []domain.Served{{File: valid}, {Managed: true, Ordered: valid}} {
			serve(served)
			if got := regexp.MustCompile(`certificate_end\w+`).FindString(s.page(adminID, "/admin")); got != want {
				t.Errorf("%d days left: warning %q, want %q", days, got, want)
			}
		}
	}
}

func TestGuestGetsTheCACertificate(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	page := s.page(0, "/certificate")
	wantParts(t, page, "AB CD", "http://192.168.1.5:8080/certificate", "Android", "iPhone", `<path d="M4 4h7v1h-7z`)
	if strings.Contains(page, "data-poll") {
		t.Error("the page polls over plain HTTP")
	}
	file := s.get(0, "/certificate/hadir.crt")
	if string(file.body) != "PEM" || file.Header.Get("Content-Type") != "application/x-x509-ca-cert" {
		t.Errorf("%s, %s", file.body, file.Header)
	}
	serve(domain.Served{})
	wantParts(t, s.page(0, "/certificate"), "does not provide a certificate")
	s.want(s.get(0, "/certificate/hadir.crt"), http.StatusNotFound, "")
}

func TestPairingInstructionsHaveACompleteAddress(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	withDomain := managedNode
	withDomain.DomainURL = "https://a.sch.id"
	for want, served := range map[string]domain.Served{
		s.url: {}, "https://192.168.1.5:8080": managedNode, "https://a.sch.id": withDomain,
	} {
		serve(served)
		r := s.do(adminID, "POST", "/admin/tokens", "name=Gerbang&scope="+attendance.KioskScope.String(),
			"Content-Type", formMedia)
		wantParts(t, string(r.body), want+"/kiosk")
	}
}

func TestLostPortIsInTheHealthStatus(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	for harm, want := range map[domain.Harm]string{
		domain.Harmless:     "ok\n",
		domain.NoPermission: "warning: The school's domain opens hadir only with a port number",
		domain.NoRenewal:    "warning: The domain's certificate may not renew.",
		domain.NoAddress:    "error: The school's domain does not open hadir without a port number. This server cannot",
	} {
		served := managedNode
		served.Ports = []domain.PortFault{{Port: 443, Harm: harm}}
		serve(served)
		got := s.page(adminID, "/health")
		if !strings.Contains(got, want) || strings.Contains(got, "port 443") == (harm == domain.Harmless) ||
			strings.HasPrefix(got, "ok\n") == (harm == domain.NoAddress) {
			t.Errorf("harm %d: %q, want %q", harm, got, want)
		}
	}

	s.form(adminID, "/admin/address", "method=http&domain=a.sch.id&keeps_port=on", http.StatusSeeOther)
	wantParts(t, s.page(adminID, "/admin/address"), `name="keeps_port" value="on" checked`)
}

func TestPagesBehindAProxyHaveItsAddressAndNoOwnCertificate(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	served := managedNode
	served.Proxy = "https://smp1.yayasan.test"
	serve(served)
	for _, path := range []string{"/admin/address", "/admin/address/authority", "/certificate"} {
		wantNone(t, s.page(adminID, path), "192.168.1.5", `href="/certificate"`, "hadir.crt", `name="domain"`,
			"AB CD", "K7Q2ZD")
	}
	wantParts(t, s.page(adminID, "/admin/address"), `href="`+served.Proxy+`"`, "A proxy in front of this server")
	r := s.do(adminID, "POST", "/admin/tokens", "name=Gerbang&scope="+attendance.KioskScope.String(),
		"Content-Type", formMedia)
	wantParts(t, string(r.body), served.Proxy+"/kiosk")

	// A domain of earlier days can still be removed.
	s.form(adminID, "/admin/address", "method=http&domain=a.sch.id", http.StatusSeeOther)
	served.Domain, served.DomainURL = "a.sch.id", "https://a.sch.id:8080"
	serve(served)
	page := s.page(adminID, "/admin/address")
	wantParts(t, page, `href="`+served.Proxy+`"`, `action="/admin/address/delete"`)
	wantNone(t, page, served.DomainURL, `href="/certificate`)
}

func TestLinkBehindAProxyHasItsAddress(t *testing.T) {
	t.Parallel()
	served := managedNode
	served.Proxy = "https://smp1.yayasan.test"
	s, _ := newFamily(t, func(c *httpapi.Config) { c.Address.Report = func() domain.Served { return served } })
	want := served.Proxy + "/family?k=" + anisLink.Code()
	if got := s.must(teacherID, "GET /users/3/guardian-link", "").at("url"); got != want {
		t.Errorf("the link is %s, want %s", got, want)
	}
	wantParts(t, s.page(teacherID, "/groups/1/links"), want)
}
