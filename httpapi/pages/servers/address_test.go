package servers_test

import (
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
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// newServingSchool returns a school, and a function that sets what its node serves.
func newServingSchool(t *testing.T) (world.School, func(domain.Served)) {
	var served atomic.Pointer[domain.Served]
	served.Store(&world.ManagedNode)
	s := world.School{World: world.New(t, world.WithOwnHTTPS, func(c *httpapi.Config) {
		c.Address.Report = func() domain.Served { return *served.Load() }
	})}
	return s, func(next domain.Served) { served.Store(&next) }
}

func domainSettings(s world.School) (settings domain.Settings, version uint64) {
	s.T.Helper()
	if _, err := s.Node.Read(s.T.Context(), cluster.Read{}, func(tx *store.ReadTx) (err error) {
		settings, version, err = domain.SettingsItem(world.ItemKeys).Get(tx)
		return err
	}); err != nil {
		s.T.Fatal(err)
	}
	return settings, version
}

func TestDomainIsSetAndItsSecretNeverShown(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	const path, secret = "/admin/address", "token-of-a-test"
	const update = "method=rfc2136&domain=a.sch.id&algorithm=hmac-sha256&secret=c2VjcmV0IQ=="
	s.Form(world.AdminID, path, "method=duckdns&domain=SMAN1&dns_server=x&secret="+secret, http.StatusSeeOther)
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
		page := string(s.Form(world.AdminID, path, tt.body, http.StatusBadRequest).Bytes)
		if world.WantParts(t, page, `id="wrong-`+tt.field+`"`); strings.Contains(page, secret) {
			t.Errorf("%s: the page has the secret", tt.body)
		}
	}
	s.Form(world.AdminID, path, "method=duckdns&domain=https://sman2.duckdns.org/", http.StatusSeeOther)
	want := domain.Settings{Domain: "sman2.duckdns.org", Method: domain.DuckDNS, Secret: secret}
	if got, _ := domainSettings(s); got != want {
		t.Errorf("%+v", got)
	}
	pages := s.Page(world.AdminID, path) + s.Page(world.AdminID, "/admin/audit")
	world.WantParts(t, pages, "The certificate for sman2.duckdns.org is being ordered", "secret/https/settings")
	if strings.Contains(pages, secret) {
		t.Error("a page has the secret")
	}

	s.Form(world.AdminID, path+"/delete", "delete=domain", http.StatusSeeOther)
	serve(domain.Served{})
	s.Form(world.AdminID, path, "method=http&domain=a.sch.id", http.StatusNotFound)
	world.WantParts(t, s.Page(world.AdminID, path), "started without HTTPS")
	if got, version := domainSettings(s); version != 0 {
		t.Errorf("%+v", got)
	}
}

func TestAddressPageSaysWhatToDo(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	s.Form(world.AdminID, "/admin/address", "method=http&domain=a.sch.id", http.StatusSeeOther)
	_, version := domainSettings(s)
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
		s.Node.SetUp(t, put)
		world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/address/state")), want, "n2: why")
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin"), `data-warning="no_certificate"`)

	served := world.ManagedNode
	served.Ports = []domain.PortFault{{Port: 80, Denied: true}, {Port: 443}}
	served.Astray = &domain.Astray{Found: []string{"203.0.113.1"}, Want: "192.168.1.5"}
	serve(served)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/address")),
		"may not open port 80. Install hadir from the .deb package", "Another program uses port 443",
		"a.sch.id points to 203.0.113.1", "Point its A record to 192.168.1.5")

	served.Astray.IsDeliberate = true
	page := s.Page(world.AdminID, "/admin/address")
	world.WantParts(t, page, "a.sch.id was pointed to 203.0.113.1, and hadir leaves it unchanged")
	world.WantNone(t, page, "data-astray")
}

func TestCertificateNearItsEndIsAWarning(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	for days, want := range map[int]string{29: "", 20: "certificate_ends", -1: "certificate_ended"} {
		until := s.Clock.Now().Add(time.Duration(days) * 24 * time.Hour)
		valid := domain.Validity{From: until.AddDate(0, 0, -90), Until: until}
		for _, served := range []domain.Served{{File: valid}, {Managed: true, Ordered: valid}} {
			serve(served)
			if got := regexp.MustCompile(`certificate_end\w+`).
				FindString(s.Page(world.AdminID, "/admin")); got != want {
				t.Errorf("%d days left: warning %q, want %q", days, got, want)
			}
		}
	}
}

func TestGuestGetsTheCACertificate(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	page := s.Page(0, "/certificate")
	world.WantParts(t, page, "AB CD", "http://192.168.1.5:8080/certificate", "Android", "iPhone",
		`<path d="M4 4h7v1h-7z`)
	if strings.Contains(page, "data-poll") {
		t.Error("the page polls over plain HTTP")
	}
	file := s.Get(0, "/certificate/hadir.crt")
	if string(file.Bytes) != "PEM" || file.Header.Get("Content-Type") != "application/x-x509-ca-cert" {
		t.Errorf("%s, %s", file.Bytes, file.Header)
	}
	serve(domain.Served{})
	world.WantParts(t, s.Page(0, "/certificate"), "does not provide a certificate")
	s.Want(s.Get(0, "/certificate/hadir.crt"), http.StatusNotFound, "")
}

func TestPairingInstructionsHaveACompleteAddress(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	withDomain := world.ManagedNode
	withDomain.DomainURL = "https://a.sch.id"
	for want, served := range map[string]domain.Served{
		s.URL: {}, "https://192.168.1.5:8080": world.ManagedNode, "https://a.sch.id": withDomain,
	} {
		serve(served)
		r := s.Do(world.AdminID, "POST", "/admin/tokens", "name=Gerbang&scope="+attendance.KioskScope.String(),
			"Content-Type", world.FormMedia)
		world.WantParts(t, string(r.Bytes), want+"/kiosk")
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
		served := world.ManagedNode
		served.Ports = []domain.PortFault{{Port: 443, Harm: harm}}
		serve(served)
		got := s.Page(world.AdminID, "/health")
		if !strings.Contains(got, want) || strings.Contains(got, "port 443") == (harm == domain.Harmless) ||
			strings.HasPrefix(got, "ok\n") == (harm == domain.NoAddress) {
			t.Errorf("harm %d: %q, want %q", harm, got, want)
		}
	}

	s.Form(world.AdminID, "/admin/address", "method=http&domain=a.sch.id&keeps_port=on", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, "/admin/address"), `name="keeps_port" value="on" checked`)
}

func TestPagesBehindAProxyHaveItsAddressAndNoOwnCertificate(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	served := world.ManagedNode
	served.Proxy = "https://smp1.yayasan.test"
	serve(served)
	for _, path := range []string{"/admin/address", "/admin/address/authority", "/certificate"} {
		world.WantNone(t, s.Page(world.AdminID, path), "192.168.1.5", `href="/certificate"`, "hadir.crt",
			`name="domain"`,
			"AB CD", "K7Q2ZD")
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin/address"), `href="`+served.Proxy+`"`,
		"A proxy in front of this server")
	r := s.Do(world.AdminID, "POST", "/admin/tokens", "name=Gerbang&scope="+attendance.KioskScope.String(),
		"Content-Type", world.FormMedia)
	world.WantParts(t, string(r.Bytes), served.Proxy+"/kiosk")

	// A domain of earlier days can still be removed.
	s.Form(world.AdminID, "/admin/address", "method=http&domain=a.sch.id", http.StatusSeeOther)
	served.Domain, served.DomainURL = "a.sch.id", "https://a.sch.id:8080"
	serve(served)
	page := s.Page(world.AdminID, "/admin/address")
	world.WantParts(t, page, `href="`+served.Proxy+`"`, `action="/admin/address/delete"`)
	world.WantNone(t, page, served.DomainURL, `href="/certificate`)
}

func TestLinkBehindAProxyHasItsAddress(t *testing.T) {
	t.Parallel()
	served := world.ManagedNode
	served.Proxy = "https://smp1.yayasan.test"
	s, _ := world.NewFamily(t, func(c *httpapi.Config) { c.Address.Report = func() domain.Served { return served } })
	want := served.Proxy + "/family?k=" + world.AnisLink.Code()
	if got := s.Must(world.TeacherID, "GET /users/3/guardian-link", "").At("url"); got != want {
		t.Errorf("the link is %s, want %s", got, want)
	}
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1/links"), want)
}
