package promises_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// pc is a site of one computer that is set up in the browser.
type pc struct {
	*site
	home    string       // working directory of the process
	address string       // of the pages
	setup   *http.Client // the browser that has followed the link
}

// openSetup runs hadir serve in an empty directory, and follows its link. Only this start gets free ports.
func openSetup(t *testing.T, zone *time.Location, program string, shift time.Duration) *pc {
	port, err := ports.Free(3)
	must(t, err)
	jar, err := cookiejar.New(nil)
	must(t, err)
	p := &pc{home: t.TempDir(), address: ports.Loopback(port), setup: &http.Client{Jar: jar, Timeout: patience}}
	node := &harness.Node{ID: "pc", URL: "https://" + p.address, Dir: filepath.Join(p.home, "data")}
	p.site = &site{t: t, zone: zone, Cluster: &harness.Cluster{Nodes: []*harness.Node{node}}}
	t.Cleanup(node.Kill)

	p.serve(program, shift,
		"--http-addr", p.address, "--peer-addr", ports.Loopback(port+1), "--gossip-addr", ports.Loopback(port+2))
	link, err := node.Proc().Stdout.Await(within(t), regexp.MustCompile(`http://\S+\n`))
	p.check(err)
	p.plain(http.MethodGet, strings.TrimPrefix(strings.TrimSpace(link[0]), "http://"+p.address), "", nil)
	return p
}

// serve starts a binary in the home directory. The variables of systemd would keep the link out of its output.
func (p *pc) serve(program string, shift time.Duration, flags ...string) {
	n := p.Nodes[0]
	p.shift = shift
	n.SetProgram("env", timeshift.Env(shift))
	n.SetArgs(append([]string{"-C", p.home, "-u", "JOURNAL_STREAM", "-u", "INVOCATION_ID", program, "serve"}, flags...))
	p.check(n.Start())
}

// restart stops the node, starts a binary without flags, and signs the administrator in.
func (p *pc) restart(program string) {
	p.stop()
	p.serve(program, 0)
	p.signIn()
}

// plain sends a request of the setup's browser, without TLS, and returns the page at the end of all redirects.
func (p *pc) plain(method, path, media string, body io.Reader) []byte {
	p.t.Helper()
	page, err := p.tryPlain(method, path, media, body)
	p.check(err)
	return page
}

func (p *pc) tryPlain(method, path, media string, body io.Reader) ([]byte, error) {
	req, err := http.NewRequestWithContext(p.t.Context(), method, "http://"+p.address+path, body)
	must(p.t, err)
	req.Header.Set("Content-Type", media)
	resp, err := p.setup.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	page, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, page)
	}
	return page, err
}

// authority returns the CA certificate that phones install.
func (p *pc) authority() (pem []byte) {
	p.await("the authority of the school", func() (err error) {
		pem, err = p.tryPlain(http.MethodGet, "/certificate/hadir.crt", "", nil)
		return err
	})
	return pem
}

// trust makes the clients accept only the certificates that one CA has issued, and signs the administrator in.
func (p *pc) trust(authority []byte) {
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(authority) {
		p.t.Fatalf("the authority is not a certificate: %s", authority)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Time: p.now}, DisableKeepAlives: true}
	p.client = newClient(transport)
	p.Admin = api.Client{HTTP: p.client, Base: p.Nodes[0].URL}
	p.signIn()
}

// certificate returns the certificate that the node presents.
func (p *pc) certificate() []byte {
	resp, err := p.client.Get(p.Nodes[0].URL + "/healthz")
	p.check(err)
	must(p.t, resp.Body.Close())
	return resp.TLS.PeerCertificates[0].Raw
}

var keyGroup = regexp.MustCompile(`<li>(\w{5})</li>`)

// sheet returns the cluster key as the recovery sheet has it.
func (p *pc) sheet(cookie string) (key string) {
	form := url.Values{"current_password": {harness.AdminPassword}}
	r := p.call(newRequest("POST /admin/backups/sheet", form, atPage(cookie)))
	for _, group := range keyGroup.FindAllStringSubmatch(string(r.raw), -1) {
		key += group[1] + " "
	}
	return key
}

// awaitBackup waits until the running binary has written a backup, and returns its path.
func (p *pc) awaitBackup() string {
	p.t.Helper()
	found, err := p.Nodes[0].Proc().Stderr.Await(within(p.t), regexp.MustCompile(`backup created.* file=(\S+) `))
	p.check(err)
	return found[1]
}

func (p *pc) choices() (choices object) {
	must(p.t, json.Unmarshal(readFile(p.t, filepath.Join(p.Nodes[0].Dir, "choices.json")), &choices))
	return choices
}

// data returns what the school has entered.
func (p *pc) data() object {
	all := object{"settings": p.settings()}
	for _, path := range []string{"/users", "/attendances", "/settings"} {
		all[path] = p.read(nil, path)
	}
	return all
}

// smallSchool is what the release has made of a PC.
type smallSchool struct {
	authority, certificate, keyFile []byte
	file                            []byte // content of the nightly backup
	choices, data                   object
	cookie, sheet                   string
	disk, nightly                   string // paths
}

// followSetup sets a school up with the release, and lets it write a nightly backup. Then the current binary starts on
// its directory, and restores that backup on another PC.
func (g *guard) followSetup(zone *time.Location) {
	p := openSetup(g.t, zone, g.old, -day)
	was := p.found()
	p.restart(g.old) // a day later, so it has missed its night
	was.nightly = p.awaitBackup()
	was.file = readFile(g.t, was.nightly)

	was.cookie = p.adminBrowser()
	was.sheet = p.sheet(was.cookie)
	was.certificate = p.certificate()
	was.keyFile = readFile(g.t, filepath.Join(p.Nodes[0].Dir, "cluster.key"))
	was.choices, was.data = p.choices(), p.data()
	if was.sheet == "" || len(list(was.data["/attendances"], "items")) != 1 {
		g.t.Fatalf("the release has the recovery sheet %q and the data %v", was.sheet, was.data)
	}

	g.upgradePC(p, was)
	g.restorePC(openSetup(g.t, zone, g.current, 0), was)
}

// found founds a school, chooses a disk for its backups, and then checks a pupil in.
func (p *pc) found() (s smallSchool) {
	form, media := encode(p.t, url.Values{
		"school": {schoolName}, "zone": {p.zone.String()}, "name": {"Bu Sri"}, "email": {harness.AdminEmail},
		"password": {harness.AdminPassword}, "again": {harness.AdminPassword},
	})
	p.plain(http.MethodPost, "/setup/new", media, strings.NewReader(form))
	s.authority = p.authority()
	p.trust(s.authority)

	var err error
	s.disk, err = filepath.EvalSymlinks(p.t.TempDir())
	must(p.t, err)
	p.submit("/admin/backups/folder", p.adminBrowser(),
		url.Values{"node": {text(p.choices(), "node")}, "dir": {s.disk}})
	p.awaitBackup()

	ani := p.call(newRequest("POST /users", object{"name": aniName, "email": aniEmail, "role": "student"}))
	p.call(newRequest("POST /checkins", atSchool(object{"type": "in", "user_id": ani.id()})))
	return s
}

// upgradePC starts the current binary without flags. Its clients still trust only the CA that the release has created.
func (g *guard) upgradePC(p *pc, was smallSchool) {
	const when = "upgrade of a PC"
	p.restart(g.current)
	g.addAll(storage, when, changed(was.data, p.data(), "", everything))
	g.addAll(storage, when+": choices.json", changed(was.choices, p.choices(), "", everything))

	backups, _ := p.open("/admin/backups", was.cookie)
	for what, kept := range map[string]bool{
		"authority":      bytes.Equal(p.authority(), was.authority),
		"certificate":    bytes.Equal(p.certificate(), was.certificate),
		"cluster.key":    bytes.Equal(readFile(g.t, filepath.Join(p.Nodes[0].Dir, "cluster.key")), was.keyFile),
		"recovery sheet": p.sheet(was.cookie) == was.sheet,
		"name":           text(p.call(newRequest("GET /cluster", nil)).body, "leader_id") == was.choices["node"],
		"sign-in":        p.call(newRequest("GET /admin/people", nil, atPage(was.cookie))).ok(),
		"nightly backup": bytes.Contains(backups.raw, []byte(filepath.Base(was.nightly))),
	} {
		if !kept {
			g.add(storage, "%s: its %s is lost", when, what)
		}
	}

	p.submit("/admin/backups/now", p.adminBrowser(), url.Values{})
	if !strings.HasPrefix(p.awaitBackup(), was.disk) {
		g.add(storage, "%s: its backup folder is lost", when)
	}
	_, err := runProgram(g.t, "env", []string{"-C", p.home, g.current, "cluster", "verify"},
		"HADIR_EMAIL="+harness.AdminEmail, "HADIR_PASSWORD="+harness.AdminPassword)
	if err != nil {
		g.add(storage, "%s: a command does not find the node by its files: %v", when, err)
	}
	p.replaceAuthority(was)
	p.stop()
}

var authorityVersion = regexp.MustCompile(`name="version" value="(\d+)"`)

// replaceAuthority replaces the CA that the release has created. The start page asks for that if the CA signs with its
// root key.
func (p *pc) replaceAuthority(was smallSchool) {
	const path = "/admin/address/authority"
	wantWarning := func(want bool) {
		p.await("the verdict on the authority", func() error {
			home, _ := p.open("/admin", was.cookie)
			if got := bytes.Contains(home.raw, []byte(`data-warning="old_authority"`)); got != want {
				return fmt.Errorf("the warning is shown: %t", got)
			}
			return nil
		})
	}
	root, _ := pem.Decode(was.authority)
	parsed, err := x509.ParseCertificate(root.Bytes)
	must(p.t, err)
	wantWarning(parsed.MaxPathLenZero)

	page, _ := p.open(path, was.cookie)
	version := string(authorityVersion.FindSubmatch(page.raw)[1])
	form := url.Values{"version": {version}, "current_password": {harness.AdminPassword}}
	p.call(newRequest("POST "+path, form, atPage(was.cookie)))
	if bytes.Equal(p.authority(), was.authority) {
		p.t.Fatal("the authority of the release is not replaced")
	}
	p.trust(p.authority())
	wantWarning(false)
}

// restorePC gives the setup the nightly backup and the recovery sheet of the release.
func (g *guard) restorePC(p *pc, was smallSchool) {
	const when = "restore of a nightly backup"
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	must(g.t, form.WriteField("cluster_key", was.sheet))
	part, err := form.CreateFormFile("backup", filepath.Base(was.nightly))
	must(g.t, err)
	_, err = part.Write(was.file)
	must(g.t, err)
	must(g.t, form.Close())

	_, err = p.tryPlain(http.MethodPost, "/setup/restore", form.FormDataContentType(), &body)
	if err != nil {
		g.add(storage, "%s: the file is refused: %.300v", when, err)
		return
	}
	p.trust(was.authority)
	g.addAll(storage, when, changed(was.data, p.data(), "", everything))
	p.stop()
}
