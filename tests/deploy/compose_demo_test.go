package deploy_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
)

// startDemo starts the demo, waits until it has printed its URL and accounts, and signs in as its administrator.
func (c *composeClone) startDemo(url string) *client {
	c.t.Helper()
	c.run("up", "-d", "--no-build")
	eventually(c.t, func() error {
		out := c.try("logs", "demo")
		if !strings.Contains(out, "is ready. Open "+url) || !strings.Contains(out, sample.Admin().Password) {
			return fmt.Errorf("the demo is not ready: %s", out)
		}
		return nil
	})
	admin := &client{t: c.t, base: url, http: &http.Client{Timeout: time.Minute}}
	admin.signIn(sample.Admin().Email, sample.Admin().Password)
	return admin
}

// awaitSQL waits until a query in the demo's MySQL has a result.
func (c *composeClone) awaitSQL(query, want string) {
	c.t.Helper()
	eventually(c.t, func() error {
		got := strings.Fields(c.try("exec", "-T", "mysql", "mysql", "-uroot", "-N", "hadir", "-e", query))
		if !slices.Equal(got, strings.Fields(want)) {
			return fmt.Errorf("%s = %s, want %s", query, got, want)
		}
		return nil
	})
}

// wantStatus sends a request, and checks the status of its response.
func (c *client) wantStatus(want int, method, path string, body any) {
	c.t.Helper()
	if status, b := c.do(method, path, "", body); status != want {
		c.t.Fatalf("%s %s: %d %s, want %d", method, path, status, b, want)
	}
}

// acceptedCheckIn checks in, and returns the path of the decision.
func (c *client) acceptedCheckIn() string {
	c.t.Helper()
	key := api.NewKey()
	if status, b := c.checkIn(key); status != http.StatusCreated {
		c.t.Fatalf("check-in: %d %s", status, b)
	}
	return checkIns + "/" + key
}

// serversPage is the Servers page in Chromium.
type serversPage struct {
	*chromium.Page
	t *testing.T
}

// newDesktop starts a browser that runs until the test ends.
func newDesktop(t *testing.T) *chromium.Device {
	t.Helper()
	_, err := chromium.Find()
	needs.Check(t, "chromium", err)
	b, err := chromium.Start()
	must(t, err)
	t.Cleanup(b.Close)
	d, err := b.Device(chromium.Desktop)
	must(t, err)
	return d
}

// openServersPage signs in as the administrator with one click.
func openServersPage(t *testing.T, url string) serversPage {
	t.Helper()
	p, err := newDesktop(t).Page()
	must(t, err)

	_, err = p.Open(url + "/?lang=en")
	must(t, err)
	must(t, p.Click(".roles button"))
	return serversPage{p, t}
}

// read waits until the text of an element matches a pattern, and returns it.
func (p serversPage) read(selector, pattern string) (text string) {
	p.t.Helper()
	eventually(p.t, func() (err error) {
		text, err = chromium.Eval[string](p.Page, fmt.Sprintf("document.querySelector(%q).innerText", selector))
		if err != nil {
			return fmt.Errorf("%s: %w", selector, err)
		}
		if !regexp.MustCompile(pattern).MatchString(text) {
			return fmt.Errorf("%s reads %q, want %q", selector, text, pattern)
		}
		return nil
	})
	return strings.TrimSpace(text)
}

// card returns the selector of a node's card while it has a role.
func card(node, role string) string { return fmt.Sprintf("[data-end=%s][data-role=%s] ", node, role) }

func TestComposeDemoLosesNothingWhenContainersFail(t *testing.T) {
	s := newProject(t)
	admin := s.startDemo(s.demoURL)
	before, err := api.Client{HTTP: admin.http, Base: admin.base, Token: admin.token}.Cluster(t.Context())
	must(t, err)
	p := openServersPage(t, s.demoURL)
	p.read(`[data-end^="mysql:"] b`, "up to date")
	p.read(`[data-end=Redis] b`, "empty")
	must(t, p.Click(".outcome > .main"))
	p.read(".sum b", `\d\d`)

	for _, fault := range []struct{ command, role, undo, story string }{
		{"kill", "down", "start", "ended"},
		{"pause", "frozen", "unpause", "was frozen"},
	} {
		leader := p.read("[data-role=leader] h2 span", "node-")
		p.read(card(leader, "leader"), "docker compose "+fault.command+" "+leader)
		s.run(fault.command, leader)
		p.read(card(leader, fault.role), "docker compose "+fault.undo+" "+leader)
		p.read(".story", "(?s)"+leader+".* "+fault.story+".*became the leader")
		p.read(".loss b", "^0 lost$")
		t.Logf("%s %s: %q", fault.command, leader, p.read(".took", `\d`))
		s.run(fault.undo, leader)
		p.read(card(leader, "follower"), leader)
	}

	admin.wantStatus(http.StatusConflict, "POST", "/demo/nodes/node-1/kill", nil)
	p.read(".terminal", "docker compose up -d buttons")
	s.run("up", "-d", "--no-build", "buttons")
	node := p.read("[data-role=follower] h2 span", "node-")
	for _, step := range []struct{ role, button, want string }{
		{"follower", "Freeze", "paused"},
		{"frozen", "Unfreeze", "running"},
		{"follower", "Kill", "exited"},
		{"down", "Start", "running"},
	} {
		button := card(node, step.role) + "[aria-label^=" + step.button + "]"
		p.read(button, step.button)
		must(t, p.Click(button))
		s.awaitState(node, step.want)
	}

	r := finishMorning(t, admin)
	t.Log(r)
	if r.Accepted == 0 || r.Waiting != 0 || *r.Lost != 0 || *r.Doubled != 0 {
		t.Errorf("morning: %s", r)
	}
	s.awaitSQL(fmt.Sprint("SELECT COUNT(*), COUNT(DISTINCT idempotency_key) FROM attendance_logs ",
		"WHERE event_type LIKE 'attendance.%' AND id > ", before.Self().Seq), fmt.Sprint(r.Sent, r.Sent))
	s.awaitSQL(fmt.Sprint("SELECT COUNT(*) FROM attendances WHERE id > ", before.Self().Seq), fmt.Sprint(r.Accepted))
	s.awaitExport()
}

// awaitState waits until the engine reports a state for the container of a service.
func (s *composeProject) awaitState(service, want string) {
	s.t.Helper()
	id := s.containers(service)[0]
	eventually(s.t, func() error {
		if got := docker(s.t, "inspect", "-f", "{{.State.Status}}", id); got != want {
			return fmt.Errorf("%s is %s, want %s", service, got, want)
		}
		return nil
	})
}

// finishMorning stops the morning, and returns its report when all nodes are compared.
func finishMorning(t *testing.T, admin *client) (r demo.Report) {
	t.Helper()
	admin.wantStatus(http.StatusOK, "POST", "/demo/morning/stop", nil)
	eventually(t, func() error {
		_, b := admin.do("GET", "/demo/morning", "", nil)
		must(t, json.Unmarshal(b, &r))
		if r.State != demo.Checked || len(r.Checked) != len(nodes) {
			return fmt.Errorf("the morning is %s: %s", r.State, r)
		}
		return nil
	})
	return r
}

func TestComposeDemoKeepsItsDataUntilItsVolumesAreRemoved(t *testing.T) {
	s := newProject(t)
	decision := s.startDemo(s.demoURL).acceptedCheckIn()

	s.run("down")
	s.startDemo(s.demoURL).wantStatus(http.StatusOK, "GET", decision, nil)
	s.awaitExport()

	s.run("down", "-v")
	s.startDemo(s.demoURL).wantStatus(http.StatusNotFound, "GET", decision, nil)
	s.awaitExport()
}

func TestComposeDemoPassesChaos(t *testing.T) {
	s := newProject(t)
	must(t, os.Mkdir(filepath.Join(s.dir, "chaos-report"), 0o755)) // The engine would create it for root.
	s.startDemo(s.demoURL)
	out := s.run("--profile", "chaos", "run", "--rm", "-T", "chaos", "--duration", "30s")
	if !strings.Contains(out, "lost 0, doubled 0") {
		t.Error(out)
	}
	t.Log(lastLines(out, 4))
}

// TestComposeTourOfTheREADME runs the commands of the tour, and compares their output with the README's.
func TestComposeTourOfTheREADME(t *testing.T) {
	s := newProject(t)
	needs.Programs(t, "docker", "curl")
	s.startDemo(s.demoURL)
	for line := range strings.Lines(s.run("logs", "demo", "node-1", "node-2", "node-3", "nginx")) {
		if strings.Contains(strings.ToLower(line), "warn") {
			t.Errorf("the demo starts with a warning: %s", line)
		}
	}

	_, tour, _ := strings.Cut(file(t, "README.md"), "\n## A short tour\n")
	tour, _, _ = strings.Cut(tour, "\n## ")
	compose := "'" + strings.Join(s.compose, "' '") + "'"
	local := strings.NewReplacer("http://127.0.0.1:8080", s.demoURL, "docker compose", compose)
	var script strings.Builder
	for i, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(tour, -1) {
		commands := local.Replace(block[1])
		if i == 0 {
			if banner := s.run("logs", "demo"); !strings.Contains(banner, commands) {
				t.Errorf("the demo does not print %s:\n%s", commands, banner)
			}
			script.WriteString(commands) // The tour says to run it twice.
		}
		script.WriteString(commands)
	}
	out, err := s.command("bash", "-euo", "pipefail", "-c", script.String())
	must(t, err)
	t.Log(out)

	responses := regexp.MustCompile(`\{"status":"(\w+)",.*"attendance":\{"id":(\d+),.*"handled_by":"(node-\d)"`)
	got, shown := responses.FindAllStringSubmatch(out, -1), responses.FindAllStringSubmatch(tour, -1)
	hasSameStatus := func(a, b []string) bool { return a[1] == b[1] }
	if len(got) != 3 || !slices.EqualFunc(got[:2], shown, hasSameStatus) || got[2][1] != "accepted" {
		t.Fatalf("responses = %q, but the README shows %q, and then an accepted check-out", got, shown)
	}
	if got[1][2] != got[0][2] || got[1][3] == got[0][3] {
		t.Errorf("the duplicate %s must name the record of %s, from another node", got[1][0], got[0][0])
	}

	// The export is asynchronous, so the tour says to repeat its last command.
	rows := regexp.MustCompile(fmt.Sprintf("^id.*\n%s\tout.*\n%s\tin.*\n$", got[2][2], got[0][2]))
	eventually(t, func() error {
		out, err := s.command("bash", "-c", lastLines(script.String(), 1))
		if err == nil && !rows.MatchString(out) {
			return fmt.Errorf("rows = %q, want %q", out, rows)
		}
		return err
	})
}

// TestComposeDemoLeavesAnInstallationAlone uses the most destructive commands of the demo beside an installation. Then
// it repeats them while the installation's settings are in .env, as in 0.8.0.
func TestComposeDemoLeavesAnInstallationAlone(t *testing.T) {
	s := newProject(t)
	s.install()
	s.mustMake("up")
	admin := s.client()
	demoLogin := map[string]string{"email": sample.Admin().Email, "password": sample.Admin().Password}
	admin.wantStatus(http.StatusUnauthorized, "POST", "/api/v1/session", demoLogin)
	admin.wantStatus(http.StatusNotFound, "GET", "/api/v1/demo/accounts", nil)
	admin.signIn("admin@hadir.example", s.password)
	decision := admin.acceptedCheckIn()
	const state = "{{.State.Status}} {{.State.StartedAt}}"
	inspect := append([]string{"inspect", "-f", state}, s.containers(services...)...)
	before := docker(t, inspect...)

	s.demo.startDemo(s.demoURL).wantStatus(http.StatusNotFound, "GET", decision, nil)
	s.demo.run("kill", "node-1")
	s.demo.run("down", "-v", "--remove-orphans")

	released := filepath.Join(s.dir, ".env")
	must(t, os.Rename(filepath.Join(s.dir, settingsFile), released))
	refusal := s.demo.try("up", "-d", "--no-build")
	after := docker(t, inspect...)
	t.Log(s.demo.try("down", "-v", "--remove-orphans"))
	must(t, os.Rename(released, filepath.Join(s.dir, settingsFile)))
	if after != before || !strings.Contains(refusal, "upgrade step") {
		t.Errorf("the containers of the installation were\n%s\nand are\n%s\nafter: %s", before, after, refusal)
	}

	s.mustMake("up")
	admin.wantStatus(http.StatusOK, "GET", decision, nil)
}

// Compose merges the override file of an installation of 0.8.0 into the demo, until the file is moved.
func TestComposeDemoIsSafeWithTheOverrideFileOfAnInstallation(t *testing.T) {
	s := newProject(t)
	const override = "docker-compose.override.yml"
	s.write(override, fmt.Sprintf(`services: {nginx: {ports: ["127.0.0.1:%d:8080"]}}`, s.port))
	s.startDemo(s.demoURL)
	published := &client{t: t, base: "http://" + ports.Loopback(s.port), http: &http.Client{Timeout: time.Minute}}
	if status, _, err := published.try("GET", "/-/health", "", nil); err == nil {
		t.Errorf("the demo responds with %d on the port of the installation", status)
	}

	data := t.TempDir()
	must(t, os.Chmod(data, 0o777))
	for service, path := range map[string]string{"node-1": "/data", "redis": "/data", "mysql": "/var/lib/mysql"} {
		s.write(override, fmt.Sprintf(`services: {%s: {volumes: ["%s:%s"]}}`, service, data, path))
		out := s.try("up", "--wait", "--no-build", service) + s.try("logs", service)
		files, err := os.ReadDir(data)
		must(t, err)
		if len(files) > 0 || (service != "node-1" && !strings.Contains(out, "is not the volume of the demo")) {
			t.Errorf("%s has written %v into the installation's data, or gives no reason:\n%s", service, files, out)
		}
	}
}
