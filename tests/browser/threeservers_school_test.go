package browser_test

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// threeServers is a school that has followed the guide: three servers from the setup, on three addresses, with the
// school's certificates and without a load balancer.
type threeServers struct {
	*demo   // has only the administrator's client and the students
	t       *testing.T
	servers []*lateSchool
	setup   *chromium.Browser
	phones  *chromium.Browser // trusts only the school's certificate authority
}

func newThreeServers(t *testing.T) *threeServers {
	t.Helper()
	requireBrowser(t)
	s := &threeServers{demo: &demo{}, t: t, setup: newSetupBrowser(t)}
	first := s.startEmpty()
	first.setUp()

	chain := chainOf(t, first.base)
	root := chain[len(chain)-1]
	s.phones = browserTrusting(t, root)
	roots := x509.NewCertPool()
	roots.AddCert(root)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	guest := api.Client{HTTP: &http.Client{Transport: transport, Timeout: 5 * time.Second}, Base: first.base}
	eventually(t, func() (err error) {
		s.admin, err = guest.SignIn(t.Context(), lateAdmin.Email, lateAdmin.Password)
		return err
	})

	s.addServer()
	s.addServer()
	s.awaitHealthy()
	return s
}

// chainOf returns the certificates that a server presents, from its own to the root.
func chainOf(t *testing.T, base string) []*x509.Certificate {
	t.Helper()
	dialer := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}} //nolint:gosec // nothing is trusted yet
	conn, err := dialer.DialContext(t.Context(), "tcp", strings.TrimPrefix(base, "https://"))
	must(t, err)
	defer conn.Close()
	return conn.(*tls.Conn).ConnectionState().PeerCertificates
}

// browserTrusting starts a browser that accepts only the chains that contain a certificate.
func browserTrusting(t *testing.T, c *x509.Certificate) *chromium.Browser {
	t.Helper()
	key := sha256.Sum256(c.RawSubjectPublicKeyInfo)
	trusted := base64.StdEncoding.EncodeToString(key[:])
	b, err := chromium.Start(chromedp.Flag("ignore-certificate-errors-spki-list", trusted))
	must(t, err)
	t.Cleanup(b.Close)
	return b
}

func (s *threeServers) startEmpty() *lateSchool {
	server := newEmptyServer(s.t, s.setup, bin, fmt.Sprint("127.0.0.", len(s.servers)+1))
	server.startAt(time.Now())
	s.servers = append(s.servers, server)
	return server
}

// addServer joins an empty server with a token from the first one.
func (s *threeServers) addServer() *lateSchool {
	s.t.Helper()
	first := s.servers[0]
	first.open("/admin/servers/add")
	must(s.t, first.Type("[name=current_password]", lateAdmin.Password))
	first.follow(`form[action="/admin/servers/add"] button.main`)
	token := regexp.MustCompile(`HADIR1-[A-Z0-9-]+`).FindString(value[string](first.tab, "document.body.innerHTML"))

	server := s.startEmpty()
	server.openSetup()
	server.follow(`a[href="/setup/join"]`)
	value[string](server.tab, fmt.Sprintf(`document.querySelector("#token").value = %q`, token))
	server.follow("button.main")
	eventually(s.t, func() error { return s.admin.At(server.base).Ready(s.t.Context()) })
	return server
}

// awaitHealthy waits until every server has a leader and reaches all others.
func (s *threeServers) awaitHealthy() {
	s.t.Helper()
	for _, server := range s.servers {
		eventually(s.t, func() error {
			v, err := s.admin.At(server.base).Cluster(s.t.Context())
			isMissing := func(n api.Node) bool { return !n.Reachable }
			if err == nil && (v.LeaderID == "" || v.CanLose != 1 || slices.ContainsFunc(v.Nodes, isMissing)) {
				return fmt.Errorf("%s: leader %q, can lose %d", server.base, v.LeaderID, v.CanLose)
			}
			return err
		})
	}
}

func (s *threeServers) nameOf(server *lateSchool) string {
	s.t.Helper()
	v, err := s.admin.At(server.base).Cluster(s.t.Context())
	must(s.t, err)
	return v.NodeID
}

// restart starts a killed server again.
func (s *threeServers) restart(server *lateSchool) {
	server.server = nil
	server.startAt(time.Now())
}

// freeze stops a server's process, and returns the function that continues it.
func (s *threeServers) freeze(server *lateSchool) (thaw func()) {
	s.t.Helper()
	must(s.t, server.server.Signal(syscall.SIGSTOP))
	return func() { must(s.t, server.server.Signal(syscall.SIGCONT)) }
}

// addPupil creates a pupil with a card and a temporary password.
func (s *threeServers) addPupil() person {
	s.t.Helper()
	n := len(s.students)
	p := person{Name: fmt.Sprint("Siswa ", n), Email: harness.StudentEmail(n), Password: "kata sandi sementara"}
	pupil := api.NewUser{Name: p.Name, Email: p.Email, Role: "student", Password: p.Password}
	user, err := s.admin.AddUser(s.t.Context(), api.NewKey(), pupil)
	must(s.t, err)
	p.ID = user.ID
	card := map[string]any{"value": fmt.Sprint(1_000_000_000 + p.ID)}
	s.call(s.t, http.MethodPut, fmt.Sprintf("/users/%d/identifiers/card", p.ID), card, nil)
	s.students = append(s.students, p)
	return p
}

// phoneAt returns the check-in page of a new pupil, once it can be opened without its server.
func (s *threeServers) phoneAt(server *lateSchool) (*tab, person) {
	s.t.Helper()
	pupil := s.addPupil()
	p := newTab(s.t, newDevice(s.t, s.phones, chromium.Phone), server.base)
	p.signIn(pupil)
	p.choosePassword()
	p.await("navigator.serviceWorker.controller")
	return p, pupil
}

// choosePassword replaces a pupil's temporary password, and opens the check-in page.
func (p *tab) choosePassword() {
	p.t.Helper()
	for _, field := range []string{"#password", "#repeated_password"} {
		must(p.t, p.Type(field, "empat kupu-kupu kuning"))
	}
	p.click(`form[action="/account/password"] button.main`)
	p.await(`location.search.includes("did=")`)
	p.open("/check-in")
	p.awaitScript()
}

// adminAt returns a page of the administrator, once it can be opened without its server.
func (s *threeServers) adminAt(server *lateSchool, path string) *tab {
	s.t.Helper()
	p := newTab(s.t, newDevice(s.t, s.phones, chromium.Desktop), server.base)
	p.signIn(lateAdmin)
	p.await("navigator.serviceWorker.controller")
	p.open(path)
	return p
}

// wantOneRecord returns the only record of a pupil.
func (s *threeServers) wantOneRecord(pupil person) record {
	s.t.Helper()
	records := s.records(s.t, pupil)
	if len(records) != 1 {
		s.t.Fatalf("%s has the records %+v, want one", pupil.Name, records)
	}
	return records[0]
}
