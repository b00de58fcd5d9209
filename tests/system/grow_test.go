package system_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hadir/client/api"
	"hadir/client/chaos/judge"
	"hadir/client/chaos/load"
	"hadir/tests/system/harness"
)

// patience bounds each wait of a school, on a busy machine.
const patience = 2 * time.Minute

// pc is a computer of a school in a network namespace, with the browser of the teacher who sets it up.
type pc struct {
	t       *testing.T
	wrap    []string
	dir     string
	proc    *harness.Proc
	browser *http.Client
	base    string // URL without a path
}

// startPC runs hadir serve in an empty directory, and follows its link.
func startPC(t *testing.T, namespace string) *pc {
	t.Helper()
	jar, err := cookiejar.New(nil)
	must(t, err)
	// The teacher passes the browser's warning about the school's own authority.
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, MaxIdleConnsPerHost: 64}
	p := &pc{
		t: t, wrap: []string{"netns", "exec", namespace, bin}, dir: t.TempDir(),
		browser: &http.Client{Jar: jar, Transport: transport, Timeout: patience},
	}
	p.proc = p.run("serve", "--raft-multiplier", "3")

	found := p.awaitOutput(p.proc.Stdout, `(http://[^/]+)/setup\?\S+`)
	p.base = found[1]
	p.want(p.open(strings.TrimPrefix(found[0], p.base)), "Set up hadir")
	return p
}

// run starts hadir on this computer.
func (p *pc) run(args ...string) *harness.Proc {
	p.t.Helper()
	proc, err := harness.Start(args[0], "ip", slices.Concat(p.wrap, args, []string{"--data-dir", p.dir}), nil)
	must(p.t, err)
	p.t.Cleanup(func() {
		proc.Kill()
		log := proc.Stderr.String()
		checkRaces(p.t, log)
		if strings.Contains(log, "HADIR1-") {
			p.t.Error("a log has a token")
		}
		if p.t.Failed() {
			p.t.Logf("===== %s %s\n%s", p.wrap[2], args[0], log)
		}
	})
	return proc
}

func (p *pc) await(f func() error) {
	p.t.Helper()
	must(p.t, api.Await(within(p.t, patience), f))
}

// awaitOutput returns the first match of a pattern, and its groups.
func (p *pc) awaitOutput(out *harness.Output, pattern string) (found []string) {
	p.t.Helper()
	p.await(func() error {
		if found = regexp.MustCompile(pattern).FindStringSubmatch(out.String()); found == nil {
			return fmt.Errorf("no %s in the output", pattern)
		}
		return nil
	})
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

// awaitPage waits until the page of the servers has a text, and returns it.
func (p *pc) awaitPage(part string) (page string) {
	p.t.Helper()
	p.await(func() error {
		if page = p.open("/cluster"); !strings.Contains(page, part) {
			return fmt.Errorf("%q is not on the page:\n%s", part, page)
		}
		return nil
	})
	return page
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
	p.submit("/sign-in", "login", pcLogin, "password", pcPassword)
	return admin
}

func (p *pc) createToken() string {
	p.t.Helper()
	page := p.submit("/admin/servers/add")
	p.want(page, "HADIR1-")
	return regexp.MustCompile(`HADIR1-[A-Z0-9-]+`).FindString(page)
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

// nightlyFile restarts the node as one that has missed a night, and returns the path of its backup.
func (p *pc) nightlyFile() string {
	p.t.Helper()
	p.proc.Kill()
	must(p.t, os.RemoveAll(filepath.Join(p.dir, "backups.json")))
	p.proc = p.run("serve", "--raft-multiplier", "3")
	p.awaitOutput(p.proc.Stderr, "backup created")
	files, err := filepath.Glob(filepath.Join(p.dir, "backups", "*.backup"))
	must(p.t, err)
	return files[len(files)-1]
}

// watchVoters reads a node's members without a pause. stop returns each change, as voters/servers.
func watchVoters(t *testing.T, at api.Client) (stop func() []string) {
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan []string, 1)
	go func() {
		var seen []string
		_ = api.Await(ctx, func() error { // it ends with ctx
			view, err := at.Cluster(ctx)
			if err != nil {
				return err
			}
			servers := len(view.Nodes)
			voters := len(slices.DeleteFunc(view.Nodes, func(n api.Node) bool { return !n.Voter }))
			seen = slices.Compact(append(seen, fmt.Sprintf("%d/%d", voters, servers)))
			return errors.New("watching")
		})
		result <- seen
	}()
	return func() []string {
		cancel()
		return <-result
	}
}

// checkSchool fails the test if the nodes differ from each other, or from the responses that clients got.
func checkSchool(t *testing.T, ops []*load.Op, clients ...api.Client) {
	t.Helper()
	nodes := map[string]api.Client{}
	for _, c := range clients {
		view, err := c.Cluster(t.Context())
		must(t, err)
		nodes[view.NodeID] = c
	}
	verdict, err := judge.Nodes(within(t, patience), nodes, ops)
	must(t, err)
	if len(verdict.Faults) > 0 {
		t.Errorf("faults: %q", verdict)
	}
	t.Logf("%d nodes, %d faults: %s", len(nodes), len(verdict.Faults), load.Summary(ops))
}

// foundSchool sets a new school up, and returns the client of its administrator and the ids of its pupils.
func (p *pc) foundSchool() (admin api.Client, pupils []uint64) {
	p.t.Helper()
	p.want(p.submit("/setup/new", "school", "SMAN 1 Contoh", "zone", "Asia/Jakarta", "name", "Admin",
		"email", pcLogin, "password", pcPassword, "again", pcPassword,
	), "The server is running")
	admin = p.signIn()
	for i := range 300 {
		pupil := api.NewUser{Name: fmt.Sprint("Student ", i), Email: harness.StudentEmail(i), Role: "student"}
		u, err := admin.AddUser(p.t.Context(), api.NewKey(), pupil)
		must(p.t, err)
		pupils = append(pupils, u.ID)
	}
	return admin, pupils
}

// All computers have the same host name, and no flag names an address or a key.
func TestSchoolGrowsByTokensAndLosesItsFirstServer(t *testing.T) {
	skipUnlessLong(t)
	net := newNetwork(t, 4)
	first, second, third := startPC(t, net.names[0]), startPC(t, net.names[1]), startPC(t, net.names[2])
	atFirst, pupils := first.foundSchool()
	first.awaitPage("Only one server runs.")
	pairs := load.AllPairs(pupils)
	growing := load.Start(load.Config{Rate: 10, URLs: []string{first.base}, StopTimeout: patience}, atFirst, pairs)
	t.Cleanup(func() { growing.Stop() })
	stopWatching := watchVoters(t, atFirst)

	token := first.createToken()
	second.want(second.submit("/setup/join", "token", token[:40]), "This token is incomplete")
	second.want(second.submit("/setup/join", "token", token[:40]+" \r\n"+token[40:]), "This server joins the school")
	atSecond := second.signIn()
	first.awaitPage("One server records, another keeps a copy.")
	third.want(third.submit("/setup/join", "token", token), "Another server has used this token.")

	// This takes longer than the promotion of a server that waits for no other.
	token = second.createToken()
	net.isolate(t, 2, false)
	third.want(third.submit("/setup/join", "token", token), "cannot be reached")
	net.heal(t, 2)
	must(t, ip("netns", "exec", net.names[2], "iptables", "-A", "INPUT", "-p", "tcp", "--dport", "7400", "-j", "DROP"))
	third.want(third.submit("/setup/join", "token", token), "cannot reach this computer at "+net.hosts[2]+":7400")
	net.heal(t, 2)
	if code, err := third.run("join", token).Wait(within(t, patience)); err != nil || code != 0 {
		t.Fatalf("hadir join: code %d, %v", code, err)
	}
	first.awaitPage("Any one server may fail.")
	atThird := third.signIn()

	seen := stopWatching()
	t.Logf("voters/servers: %v\n%s", seen,
		strings.Join(regexp.MustCompile(`.*promoted a server.*`).FindAllString(first.proc.Stderr.String(), -1), "\n"))
	if slices.Contains(seen, "2/2") || !slices.Contains(seen, "1/2") {
		t.Errorf("voters/servers went through %v", seen)
	}
	ops := growing.Stop()

	urls := []string{first.base, second.base, third.base}
	failing := load.Start(load.Config{Rate: 10, URLs: urls, StopTimeout: patience}, atFirst, pairs)
	t.Cleanup(func() { failing.Stop() })
	must(t, failing.Progress(within(t, patience), 20))
	first.proc.Kill()
	page := second.awaitPage("Check-ins work without")
	second.want(page, ">"+third.base+"<")
	must(t, failing.Progress(within(t, patience), 20))

	// The teacher replaces it.
	fourth := startPC(t, net.names[3])
	fourth.want(fourth.submit("/setup/join", "token", third.createToken()), "This server joins the school")
	atFourth := fourth.signIn()
	second.awaitPage("It keeps a full copy.")
	dead := regexp.MustCompile(`(?s)chip off.*?href="(/admin/servers/[^"]+/remove)"`).FindStringSubmatch(page)
	second.want(second.submit(dead[1]), "The server is removed.")
	second.awaitPage("Any one server may fail.")
	ops = append(ops, failing.Stop()...)
	checkSchool(t, ops, atSecond, atThird, atFourth)

	// All servers are lost after the night's backup of one that was added.
	key, file := second.sheetKey(), second.nightlyFile()
	for _, p := range []*pc{second, third, fourth} {
		p.proc.Kill()
	}
	empty := newSparePC(t)
	empty.openSetup()
	empty.upload(key, file)
	empty.await("node is up")
	checkSchool(t, ops, empty.signIn())
}
