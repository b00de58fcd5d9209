package system_test

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// patience bounds each wait of a school, on a busy machine.
const patience = 2 * time.Minute

const pcLogin, pcPassword = "sri@sekolah.example", "kopi tubruk pagi"

// pc is a computer of a school, with the browser of the teacher who sets it up.
type pc struct {
	t       *testing.T
	program []string // the words that start hadir there
	flags   []string // of hadir serve
	dir     string
	proc    *harness.Proc
	browser *http.Client
	base    string // URL without a path
}

func newPC(t *testing.T, program []string, flags ...string) *pc {
	t.Helper()
	jar, err := cookiejar.New(nil)
	must(t, err)
	// The teacher passes the browser's warning about the school's own CA.
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, MaxIdleConnsPerHost: 64}
	return &pc{
		t: t, program: program, flags: flags, dir: filepath.Join(t.TempDir(), "data"),
		browser: &http.Client{Jar: jar, Transport: transport, Timeout: patience},
	}
}

// inNamespace returns a computer with a network of its own. No flag names an address.
func inNamespace(t *testing.T, namespace string) *pc {
	t.Helper()
	return newPC(t, []string{"ip", "netns", "exec", namespace, bin}, "--raft-multiplier", "3")
}

// onLoopback returns a computer whose flags name free ports.
func onLoopback(t *testing.T, program string) *pc {
	t.Helper()
	port, err := ports.Free(3)
	must(t, err)
	p := newPC(t, []string{program}, "--http-addr", ports.Loopback(port),
		"--peer-addr", ports.Loopback(port+1), "--gossip-addr", ports.Loopback(port+2))
	p.base = "http://" + ports.Loopback(port)
	return p
}

// serve starts the server, and waits for a line of its log.
func (p *pc) serve(line string, flags ...string) {
	p.t.Helper()
	p.browser.CloseIdleConnections()
	p.proc = p.run(slices.Concat([]string{"serve"}, p.flags, flags)...)
	awaitMatch(p.t, p.proc.Stderr, line)
}

// openSetup starts the server in an empty directory, and follows its link.
func (p *pc) openSetup() *pc {
	p.t.Helper()
	p.serve("waiting for the setup")
	found := awaitMatch(p.t, p.proc.Stdout, `(http://[^/]+)/setup\?\S+`)
	p.base = found[1]
	p.want(p.open(strings.TrimPrefix(found[0], p.base)), "Set up hadir")
	return p
}

// run starts hadir on this computer.
func (p *pc) run(args ...string) *harness.Proc {
	p.t.Helper()
	words := slices.Concat(p.program, args, []string{"--data-dir", p.dir})
	proc, err := harness.Start(args[0], words[0], words[1:], nil)
	must(p.t, err)
	p.t.Cleanup(func() {
		proc.Kill()
		log := proc.Stderr.String()
		checkRaces(p.t, log)
		if strings.Contains(log, "HADIR1-") {
			p.t.Error("a log has a token")
		}
		if p.t.Failed() {
			p.t.Logf("===== %s\n%s", words, log)
		}
	})
	return proc
}

func (p *pc) await(f func() error) {
	p.t.Helper()
	must(p.t, api.Await(within(p.t, patience), f))
}

// awaitMatch waits until an output matches a pattern, and returns the match and its groups.
func awaitMatch(t *testing.T, out *harness.Output, pattern string) []string {
	t.Helper()
	found, err := out.Await(within(t, patience), regexp.MustCompile(pattern))
	must(t, err)
	return found
}

// send returns the page at the end of all redirects, and keeps its scheme.
func (p *pc) send(method, path, media string, body io.Reader) string {
	p.t.Helper()
	req, err := http.NewRequestWithContext(p.t.Context(), method, p.base+path, body)
	must(p.t, err)
	req.Header.Set("Accept-Language", "en")
	req.Header.Set("Content-Type", media)
	resp, err := p.browser.Do(req)
	must(p.t, err)
	defer resp.Body.Close()
	page, err := io.ReadAll(resp.Body)
	must(p.t, err)
	p.base = resp.Request.URL.Scheme + "://" + resp.Request.URL.Host
	return string(page)
}

func (p *pc) open(path string) string {
	p.t.Helper()
	return p.send("GET", path, "", nil)
}

// submit sends a form with pairs of names and values.
func (p *pc) submit(path string, fields ...string) string {
	p.t.Helper()
	form := url.Values{}
	for pair := range slices.Chunk(fields, 2) {
		form.Set(pair[0], pair[1])
	}
	return p.send("POST", path, "application/x-www-form-urlencoded", strings.NewReader(form.Encode()))
}

func (p *pc) want(page, part string) {
	p.t.Helper()
	if !strings.Contains(page, part) {
		p.t.Fatalf("%q is not on the page:\n%s", part, page)
	}
}

// signIn waits for the node, and signs the administrator in: in the browser, and for the returned client.
func (p *pc) signIn() (admin api.Client) {
	p.t.Helper()
	p.await(func() (err error) {
		admin = api.Client{HTTP: &http.Client{Transport: p.browser.Transport, Timeout: patience}, Base: p.base}
		resp, err := admin.HTTP.Get(p.base + "/")
		if err != nil {
			return err
		}
		p.base = resp.Request.URL.Scheme + "://" + resp.Request.URL.Host
		admin = admin.At(p.base)
		return errors.Join(resp.Body.Close(), admin.Ready(p.t.Context()))
	})
	p.await(func() (err error) {
		admin, err = admin.SignIn(p.t.Context(), pcLogin, pcPassword)
		return err
	})
	p.submit("/sign-in", "login", pcLogin, "email", pcLogin, "password", pcPassword) // 0.1.0 knows only email
	return admin
}

// sheetKey returns the key of the recovery sheet.
func (p *pc) sheetKey() (key string) {
	p.t.Helper()
	sheet := p.submit("/admin/backups/sheet", "current_password", pcPassword)
	for _, group := range regexp.MustCompile(`<li>(\w{5})</li>`).FindAllStringSubmatch(sheet, -1) {
		key += group[1] + " "
	}
	return key
}

// foundSchool sets a new school up.
func (p *pc) foundSchool() {
	p.t.Helper()
	p.want(p.submit("/setup/new", "school", "SMAN 1 Contoh", "zone", "Asia/Jakarta", "name", "Admin",
		"email", pcLogin, "password", pcPassword, "again", pcPassword,
	), "The server is running")
}

// noonZone returns a zone in which it was about noon when the first test asked for it.
var noonZone = sync.OnceValue(func() *time.Location {
	west := time.Now().UTC().Hour() - 12
	return time.FixedZone(fmt.Sprintf("Etc/GMT%+d", west), -west*3600)
})

// foundSchoolAtNoon founds the school in noonZone, for a test that needs a running session.
func (p *pc) foundSchoolAtNoon() {
	p.t.Helper()
	p.want(p.submit("/setup/new", "school", "SMAN 1 Contoh", "zone", pages.OtherZone, "other_zone", noonZone().String(),
		"name", "Admin", "email", pcLogin, "password", pcPassword, "again", pcPassword,
	), "The server is running")
}

// addPupils creates pupils, and returns their ids.
func addPupils(t *testing.T, admin api.Client, n int) (pupils []uint64) {
	t.Helper()
	for i := range n {
		pupil := api.NewUser{Name: fmt.Sprint("Student ", i), Email: harness.StudentEmail(i), Role: "student"}
		u, err := admin.AddUser(t.Context(), api.NewKey(), pupil)
		must(t, err)
		pupils = append(pupils, u.ID)
	}
	return pupils
}

// missNight restarts the node as one that has missed its nightly backup.
func (p *pc) missNight() {
	p.t.Helper()
	p.proc.Kill()
	// The version stays, so that the start does not count as an upgrade.
	path := filepath.Join(p.dir, "backups.json")
	var record map[string]any
	text, err := os.ReadFile(path)
	must(p.t, err)
	must(p.t, json.Unmarshal(text, &record))
	delete(record, "result")
	text, err = json.Marshal(record)
	must(p.t, err)
	must(p.t, os.WriteFile(path, text, 0o600))
	p.serve("node is up")
}

// nightlyFile waits for the backup after a start, and returns its path.
func (p *pc) nightlyFile() string {
	p.t.Helper()
	awaitMatch(p.t, p.proc.Stderr, "backup created")
	files, err := filepath.Glob(filepath.Join(p.dir, "backups", "*.backup"))
	must(p.t, err)
	return files[len(files)-1]
}

// upload sends a backup to the setup, without waiting for the last page.
func (p *pc) upload(key, path string) {
	p.t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	must(p.t, form.WriteField("cluster_key", key))
	part, err := form.CreateFormFile("backup", filepath.Base(path))
	must(p.t, err)
	content, err := os.ReadFile(path)
	must(p.t, err)
	_, err = part.Write(content)
	must(p.t, err)
	must(p.t, form.Close())

	once := *p.browser
	once.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	resp, err := once.Post(p.base+"/setup/restore", form.FormDataContentType(), &body)
	must(p.t, err)
	if resp.StatusCode != http.StatusSeeOther {
		p.t.Fatalf("upload: %s", resp.Status)
	}
	must(p.t, resp.Body.Close())
}
