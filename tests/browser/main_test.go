// Package browser_test tests hadir's pages in a real Chromium, against real server processes.
//
//	HADIR_BIN=path               use this binary instead of building one
//	HADIR_TEST_REQUIRE=chromium  fail without Chromium instead of skipping the tests
//
// Most tests share one demo and one browser, and must leave both healthy. Each test gets its own devices, and its own
// users who have not checked in yet.
package browser_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

var (
	bin string
	tmp string // temporary directory of this run
)

func TestMain(m *testing.M) {
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, "browser tests:", err)
		code = 1
	}
	os.Exit(code)
}

func run(m *testing.M) (code int, err error) {
	if tmp, err = os.MkdirTemp("", "hadir-browser-"); err != nil {
		return 1, err
	}
	defer os.RemoveAll(tmp)
	defer demos.Close()
	defer deployments.Close()
	defer func() {
		if browser != nil {
			browser.Close()
		}
	}()
	return m.Run(), nil
}

// uiDir is the directory in which Node builds the pages' JavaScript.
var uiDir = filepath.Join("..", "..", "ui")

// requirements returns an error if the tests cannot run.
var requirements = sync.OnceValue(func() error {
	if _, err := chromium.Find(); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(uiDir, "dist", "app.js")); err != nil {
		return errors.New("the scripts of the pages are missing: install Node and run make assets")
	}
	return nil
})

// buildOnce builds hadir, unless HADIR_BIN is set.
var buildOnce = sync.OnceValue(func() error {
	err := harness.DependOnSources()
	if err != nil {
		return err
	}
	// Without the race detector, which would slow down the browser. The system tests have it.
	bin, err = harness.Build(context.Background(), tmp, false)
	return err
})

// browser is shared by all tests.
var (
	browser      *chromium.Browser
	startBrowser = sync.OnceValue(func() (err error) { browser, err = chromium.Start(); return err })
)

// demos are shared by the tests.
var demos harness.Pool[*demo]

// demo is a running demo with its administrator.
type demo struct {
	*harness.Demo
	admin    api.Client
	info     harness.Info
	students []person // without check-ins
}

type person struct {
	ID              uint64
	Name            string
	Email, Password string
}

// requireBrowser returns the browser, or skips the test.
func requireBrowser(t *testing.T) *chromium.Browser {
	t.Helper()
	needs.Check(t, "chromium", requirements())
	must(t, buildOnce())
	must(t, startBrowser())
	return browser
}

// sharedDemo returns a healthy demo, which the test must leave healthy, and the browser.
func sharedDemo(t *testing.T) (*demo, *chromium.Browser) {
	t.Helper()
	b := requireBrowser(t)
	d := demos.Take(t, func() *demo { return startDemo(t, harness.DemoOptions{}) })
	d.healthy(t)
	return d, b
}

// zone is the default of the demos. It is about noon there, so that no day or session ends during a test.
var zone = func() *time.Location {
	west := time.Now().UTC().Hour() - 12
	return time.FixedZone(fmt.Sprintf("Etc/GMT%+d", west), -west*3600)
}()

// startDemo starts a demo, by default of three nodes.
func startDemo(t *testing.T, o harness.DemoOptions) *demo {
	t.Helper()
	o.Bin, o.Nodes = cmp.Or(o.Bin, bin), cmp.Or(o.Nodes, 3)
	o.Info = filepath.Join(tmp, api.NewKey()+".json")
	o.Env = append([]string{"HADIR_TIME_ZONE=" + zone.String()}, o.Env...)
	d, err := harness.StartDemo(within(t, 60*time.Second), o)
	s := &demo{Demo: d}
	if err == nil {
		s.info, err = d.Info()
	}
	if err == nil {
		s.admin, err = d.SignIn(within(t, 20*time.Second), "admin")
	}
	if err != nil {
		if d != nil {
			t.Log(d.Log())
			d.Close()
		}
		t.Fatal(err)
	}
	items, err := s.admin.List(within(t, 20*time.Second), "/api/v1/users", map[string][]string{"role": {"student"}})
	must(t, err)
	for _, item := range items {
		var p person
		must(t, json.Unmarshal(item, &p))
		p.Password = s.account(t, "student").Password // all students have the same
		s.students = append(s.students, p)
	}
	return s
}

// account returns the first account of a role.
func (s *demo) account(t *testing.T, role string) person {
	t.Helper()
	for _, a := range s.info.Accounts {
		if a.Role == role {
			return person{Email: a.Email, Password: a.Password}
		}
	}
	t.Fatalf("the demo has no account of role %q", role)
	return person{}
}

// student returns a student without check-ins, a different one each time.
func (s *demo) student(t *testing.T) person {
	t.Helper()
	if len(s.students) == 0 {
		t.Fatal("all students have checked in")
	}
	last := len(s.students) - 1
	p := s.students[last]
	s.students = s.students[:last]
	return p
}

// node returns the address of node i, past the load balancer.
func (s *demo) node(i int) string { return s.info.Nodes[i].URL }

// healthy waits until all nodes run and agree on the leader.
func (s *demo) healthy(t *testing.T) {
	t.Helper()
	must(t, api.Await(within(t, 40*time.Second), func() error {
		for _, n := range s.info.Nodes {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			v, err := s.admin.At(n.URL).Cluster(ctx)
			cancel()
			if err != nil {
				return err
			}
			if v.LeaderID == "" || v.CanLose != 1 {
				return fmt.Errorf("%s: leader %q, can lose %d", n.ID, v.LeaderID, v.CanLose)
			}
		}
		return nil
	}))
}

// process returns the process of a node.
func (s *demo) process(node string) (*harness.Child, error) {
	info, err := s.Info()
	if err != nil {
		return nil, err
	}
	for _, n := range info.Nodes {
		if n.ID == node {
			return harness.FindChild(n.PID, filepath.Base(n.DataDir))
		}
	}
	return nil, fmt.Errorf("the demo has no node %s", node)
}

// kill ends a node with SIGKILL and waits until it has ended.
func (s *demo) kill(t *testing.T, node string) {
	t.Helper()
	child, err := s.process(node)
	must(t, err)
	must(t, child.Signal(syscall.SIGKILL))
	must(t, api.Await(within(t, 10*time.Second), func() error {
		if child.Alive() {
			return fmt.Errorf("%s still runs", node)
		}
		return nil
	}))
}

// restart starts all nodes that do not run, and waits until the demo is healthy.
func (s *demo) restart(t *testing.T) {
	t.Helper()
	must(t, api.Await(within(t, 30*time.Second), func() error {
		for _, n := range s.info.Nodes {
			if child, err := s.process(n.ID); err == nil && child.Alive() {
				continue
			}
			return errors.Join(fmt.Errorf("%s does not run", n.ID), s.Control(within(t, 10*time.Second), s.admin, n.ID, "start"))
		}
		return nil
	}))
	s.healthy(t)
}

// records returns the records of a user.
func (s *demo) records(t *testing.T, user person) []record {
	t.Helper()
	items, err := s.admin.List(within(t, 20*time.Second), "/api/v1/attendances", map[string][]string{
		"user_id": {fmt.Sprint(user.ID)}, "consistency": {"strong"},
	})
	must(t, err)
	var out []record
	for _, item := range items {
		var r record
		must(t, json.Unmarshal(item, &r))
		out = append(out, r)
	}
	return out
}

type record struct {
	api.Attendance
	Latitude      *float64 `json:"latitude"`
	Longitude     *float64 `json:"longitude"`
	Accuracy      *float64 `json:"accuracy_m"`
	LocationError string   `json:"location_error"`
}

// tab is a page that fails the test when the page has an error.
type tab struct {
	*chromium.Page
	t    *testing.T
	base string
}

// newDevice returns a device that is closed when the test ends.
func newDevice(t *testing.T, b *chromium.Browser, spec chromium.Spec) *chromium.Device {
	t.Helper()
	d, err := b.Device(spec)
	must(t, err)
	t.Cleanup(d.Close)
	return d
}

// newTab opens a page on a device. base is the address of a node or of the load balancer.
func newTab(t *testing.T, d *chromium.Device, base string) *tab {
	t.Helper()
	p, err := d.Page()
	must(t, err)
	out := &tab{Page: p, t: t, base: base}
	t.Cleanup(func() {
		for _, fault := range p.Faults() {
			t.Errorf("error on the page: %s", fault)
		}
	})
	return out
}

// open navigates to a path of the site.
func (p *tab) open(path string) (status int) {
	p.t.Helper()
	status, err := p.Open(p.base + path)
	must(p.t, err)
	return status
}

// await waits until a JavaScript expression is true, and shows the page if that takes too long.
func (p *tab) await(expression string) {
	p.t.Helper()
	if err := p.Await(within(p.t, 30*time.Second), expression); err != nil {
		p.fail(err)
	}
}

// fail ends the test and shows the page.
func (p *tab) fail(reason any) {
	p.t.Helper()
	text, _ := chromium.Eval[string](p.Page, "location.href + '\\n' + document.body.innerText")
	p.t.Fatalf("%v\nthe page: %s", reason, text)
}

// value returns the value of a JavaScript expression.
func value[T any](p *tab, expression string) T {
	p.t.Helper()
	v, err := chromium.Eval[T](p.Page, expression)
	if err != nil {
		p.t.Fatalf("%v in %s", err, expression)
	}
	return v
}

func (p *tab) text(selector string) string {
	p.t.Helper()
	text, err := p.Text(selector)
	must(p.t, err)
	return text
}

func (p *tab) click(selector string) {
	p.t.Helper()
	must(p.t, p.Click(selector))
}

// signIn opens the first page in English and signs in.
func (p *tab) signIn(user person) {
	p.t.Helper()
	p.open("/?lang=en")
	must(p.t, p.Type("#login", user.Email))
	must(p.t, p.Type("#password", user.Password))
	p.click("button.main")
	p.await("document.querySelector('nav.rail')")
}

// signOut signs out on the user's own page.
func (p *tab) signOut() {
	p.t.Helper()
	p.open("/me")
	p.clickWhenLoaded("form[action='/sign-out'] button")
	p.await("document.querySelector('#login')")
}

// within returns a context with a timeout, which is cancelled when the test ends.
func within(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), d)
	t.Cleanup(cancel)
	return ctx
}

// must fails the test on an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
