package system_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/ui"
)

// TestGoAloneInstallsAUsableBinary runs both recipes of the manual. With the binary that was installed without a
// clone, a school then begins without JavaScript, and the demo builds the JavaScript for itself and for that school.
func TestGoAloneInstallsAUsableBinary(t *testing.T) {
	longtest.Only(t)
	requireBrowser(t)
	t.Parallel()
	m := newGoMachine(t)
	commit := m.publishWorkingTree()

	install := func(start, flags string) (program string) {
		began := time.Now()
		program = filepath.Join(t.TempDir(), "hadir")
		m.run(recipe(t, "With Go alone", start), "GOBIN="+filepath.Dir(program),
			"GOFLAGS=-trimpath -gcflags=all=-dwarf=false -modcacherw -ldflags=-w "+flags)
		version := m.run(`"$program" version`, "program="+program)
		wantText(t, version, "\ncommit "+commit[:12])
		t.Logf("%s …: %s\n%s", start, time.Since(began).Round(time.Second), version)
		return program
	}
	install("git clone", "")
	// The build cache has the libraries. It knows hadir's own packages by their version, which each change renews, so
	// they are compiled in the quickest way.
	program := install("GONOPROXY", "'-gcflags=github.com/hadir-school/...=-N -l -dwarf=false'")

	home := t.TempDir()
	user := userOf(t, home)
	school := takeCheckInAndRoll(t, program, user)
	if left, err := os.ReadDir(home); err != nil || len(left) > 0 {
		t.Errorf("hadir serve has written %v into the home directory: %v", left, err)
	}

	watchCheckInOnTheDemo(t, program, user)
	wantText(t, m.run(recipe(t, "Build the JavaScript", ""), append(user, "PATH="+filepath.Dir(program))...),
		"already built")
	school.proc.Kill()
	school.serve("node is up")
	page := school.openWhole("/records")
	if !strings.Contains(page, "<script") || strings.Contains(page, notLive) {
		t.Errorf("after the build and a restart, the school's page is not live:\n%s", page)
	}
}

// notLive marks the notice of a page that should be live.
const notLive = `id="not-live"`

// userOf returns the environment of a user with an empty cache in home. npm keeps the settings and the cache of the
// real user, so it downloads only what make assets has not.
func userOf(t *testing.T, home string) []string {
	t.Helper()
	env := []string{"HOME=" + home, "XDG_CACHE_HOME=", "NODE_ENV=production", "npm_config_prefer_offline=true"}
	for _, setting := range []string{"cache", "userconfig"} {
		value, err := exec.CommandContext(t.Context(), "npm", "config", "get", setting).Output()
		must(t, err)
		env = append(env, "npm_config_"+setting+"="+strings.TrimSpace(string(value)))
	}
	return env
}

// watchCheckInOnTheDemo starts the demo. A pupil checks in on a phone, while the administrator watches the records.
func watchCheckInOnTheDemo(t *testing.T, program string, env []string) {
	// Valid with an error: a demo that has not become ready must be stopped, too.
	demo, err := harness.StartDemo(within(t, 10*time.Minute), harness.DemoOptions{
		Bin: program, Nodes: 3, Dir: t.TempDir(), Info: filepath.Join(t.TempDir(), "info.json"),
		Env: env, BuildUI: true, Serve: []string{"--raft-multiplier=3"},
	})
	if demo != nil {
		defer demo.Close()
	}
	must(t, err)
	wantText(t, demo.Proc.Stdout.String(), "Building the JavaScript with Node")
	if log := demo.Log(); strings.Contains(log, ui.MissingScripts) {
		t.Fatal(log)
	}

	browser, err := chromium.Start()
	must(t, err)
	defer browser.Close()
	admin := signInToDemo(t, browser, demo, "admin")
	admin.open(demo.Client.Base + "/records?lang=en")
	admin.await(`/Live · via n\d · \d+ ms/.test(document.querySelector('#sync').innerText)`)
	admin.onElement("#records", "window.isSamePage = true")

	pupil := signInToDemo(t, browser, demo, "student")
	pupil.open(demo.Client.Base + "/?lang=en")
	pupil.await("document.querySelector('.place')?.dataset.state === 'found'")
	pupil.click("[data-kind=in] button")
	const receipt = `At school \(± 12 m\) · via n\d · \d+ ms`
	pupil.await("/" + receipt + "/.test(document.querySelector('#receipt .via')?.innerText)")

	// The page was open before the check-in. Without sample history, it has no other row.
	row := admin.text("#records tbody tr")
	wantText(t, row, "At school", "± 12 m", "Arrived")
	if !regexp.MustCompile(`\bn[123]\b`).MatchString(row) {
		t.Errorf("the row names no node: %s", row)
	}
	admin.await("window.isSamePage")
	t.Logf("receipt: %s\nrow: %q\nindicator: %s", pupil.text("#receipt .via"), row, admin.text("#sync"))
}

// signInToDemo signs in with one click, on a new device at the sample school.
func signInToDemo(t *testing.T, browser *chromium.Browser, demo *harness.Demo, role string) visitor {
	t.Helper()
	info, err := demo.Info()
	must(t, err)
	var email string
	for _, account := range slices.Backward(info.Accounts) {
		if account.Role == role {
			email = account.Email
		}
	}

	device, err := browser.Device(chromium.Desktop)
	must(t, err)
	must(t, device.AllowLocation(true))
	page, err := device.Page()
	must(t, err)
	must(t, page.SetLocation(-6.2, 106.8, 12))
	v := visitor{page, t, new(int)}
	v.open(demo.Client.Base)
	v.follow(fmt.Sprintf("form:has([value=%q]) button", email))
	return v
}

// goMachine is a machine with Go and git, and without Node or a network. It shares only the build cache with the user.
type goMachine struct {
	t   *testing.T
	env []string
}

func newGoMachine(t *testing.T) goMachine {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT", "GOCACHE", "GOMODCACHE").Output()
	must(t, err)
	dirs := strings.Split(string(out), "\n")
	goRoot, buildCache := dirs[0], dirs[1]
	modules := http.FileServer(http.Dir(filepath.Join(dirs[2], "cache", "download")))

	// The server is the proxy of modules, and the proxy of any request that would leave the machine.
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Host != "" || strings.Contains(r.URL.Path, "hadir") {
			t.Errorf("the installation requests %s", r.URL)
			http.NotFound(w, r)
			return
		}
		modules.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)

	git, err := exec.LookPath("git")
	must(t, err)
	home, tools := t.TempDir(), t.TempDir()
	must(t, os.Symlink(git, filepath.Join(tools, "git")))
	must(t, os.Symlink(filepath.Join(goRoot, "bin", "go"), filepath.Join(tools, "go")))

	return goMachine{t, []string{
		"HOME=" + home, "PATH=" + tools, "url=file://" + filepath.Join(home, "hadir.git"),
		"GOCACHE=" + buildCache, "GOTOOLCHAIN=local",
		"GOPROXY=" + proxy.URL, "GOSUMDB=off", "HTTP_PROXY=" + proxy.URL, "HTTPS_PROXY=" + proxy.URL,
		"GIT_ALLOW_PROTOCOL=file", "GIT_CONFIG_NOSYSTEM=1",
	}}
}

// run runs a script in an empty directory, and returns its standard output.
func (m goMachine) run(script string, env ...string) string {
	m.t.Helper()
	cmd := shell(within(m.t, 12*time.Minute), script)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = m.t.TempDir(), &stderr
	cmd.Env = slices.Concat(m.env, env)
	out, err := cmd.Output()
	if err != nil {
		m.t.Fatalf("%s\n%v\n%s", script, err, &stderr)
	}
	return string(out)
}

// publishWorkingTree commits the files that git does not ignore to a new repository at $url, and returns the commit.
// It reads nothing of the clone's own repository. The commit is dated at the start of today: the same files then give
// the same commit and hit the build cache, and hadir does not warn that it is old.
func (m goMachine) publishWorkingTree() string {
	m.t.Helper()
	root, err := harness.ModuleRoot()
	must(m.t, err)
	const script = `export GIT_DIR="$HOME/hadir.git" GIT_AUTHOR_DATE="$date" GIT_COMMITTER_DATE="$date"
		git init --quiet --bare
		git --work-tree="$root" add --all
		git --work-tree="$root" -c user.name=test -c user.email=test@system.example commit --quiet --message=Test
		git rev-parse HEAD`
	return m.run(script, "root="+root, "date="+time.Now().UTC().Format(time.DateOnly)+"T00:00:00Z")
}

// takeCheckInAndRoll creates a school with a binary that contains no JavaScript. Ani comes late, and the roll call
// marks Budi as sick.
func takeCheckInAndRoll(t *testing.T, program string, env []string) *pc {
	notice := ui.English.Text("unbuilt")
	p := onLoopback(t, program)
	p.program = slices.Concat([]string{"env"}, env, p.program)
	p.openSetup()
	wantText(t, p.proc.Stderr.String(), "JavaScript is not built", "kiosk", "live pages", "offline", "hadir build-ui")

	today := time.Now().In(noonZone()).Format(time.DateOnly)
	p.want(p.sendForm("/setup/new", "/setup/new", "school", "SMP Contoh", "zone", pages.OtherZone,
		"other_zone", noonZone().String(), "name", "Admin", "email", pcLogin,
		"password", pcPassword, "again", pcPassword,
	), "The server is running")
	admin := p.signIn()
	// Home would warn about the unprinted recovery sheet, and later about a backup on the same disk as the data.
	p.sheetKey()
	p.submit("/admin/aside", "aside", "backup")
	home := p.openWhole("/")
	p.want(home, notice)
	p.want(home, `id="healthy"`)
	p.submit("/admin/first-day", "key", api.NewKey(), "counts_from", today)
	class, pupils := addClassWithSchool(t, admin, today)
	ani, budi := pupils[0], pupils[1]

	phone := newPC(t, nil)
	phone.base = p.base
	phone.sendForm("/", "/sign-in", "login", harness.StudentEmail(0), "password", harness.StudentPassword)
	phone.sendForm("/", "/account/password", "password", pcPassword, "repeated_password", pcPassword)
	if page := phone.openWhole("/"); strings.Contains(page, notice) {
		t.Errorf("a pupil gets the administrator's notice:\n%s", page)
	}
	phone.want(phone.sendForm("/", "/check-in"), "Recorded at")

	roll := fmt.Sprintf("/groups/%d/roll-call", class)
	p.want(p.sendForm(roll, roll, fmt.Sprint("why.", budi), "sick"), "The roll call is saved.")
	for pupil, want := range map[uint64]string{ani: "late", budi: "sick"} {
		var days struct {
			Items []struct{ Sessions []struct{ Code string } }
		}
		path := fmt.Sprintf("/api/v1/days?user_id=%d&from=%s&to=%[2]s&consistency=strong", pupil, today)
		must(t, admin.Get(t.Context(), path, &days))
		if len(days.Items) != 1 || len(days.Items[0].Sessions) != 1 || days.Items[0].Sessions[0].Code != want {
			t.Errorf("pupil %d has the days %v, want one that is %s", pupil, days.Items, want)
		}
	}

	p.want(p.pairScreen("kiosk", "/kiosk"), "Nothing is recorded here.")
	p.want(p.pairScreen("display", "/wall"), "VII A")
	for _, path := range []string{"/records", "/dashboard", "/desk", "/cluster", "/admin/queue"} {
		p.want(p.openWhole(path), notLive)
	}
	return p
}

// addClassWithSchool creates a class of two pupils, who have school today from 11:00 to 18:00.
func addClassWithSchool(t *testing.T, admin api.Client, today string) (class uint64, pupils []uint64) {
	t.Helper()
	type object = map[string]any
	create := func(path string, body object) uint64 {
		t.Helper()
		var created struct{ ID uint64 }
		must(t, admin.Call(t.Context(), http.MethodPost, "/api/v1"+path, api.NewKey(), body, &created))
		return created.ID
	}
	for i, name := range []string{"Ani", "Budi"} {
		pupils = append(pupils, create("/users", object{
			"name": name, "role": "student", "email": harness.StudentEmail(i), "password": harness.StudentPassword,
		}))
	}
	class = create("/groups", object{"name": "VII A", "kind": "class"})
	join := fmt.Sprintf("/api/v1/groups/%d/join", class)
	must(t, admin.Call(t.Context(), http.MethodPost, join, api.NewKey(), object{"users": pupils, "since": today}, nil))
	create("/special-days", object{
		"name": "School", "first": today, "kind": "hours", "sessions": []object{{"start": "11:00", "end": "18:00"}},
	})
	return class, pupils
}

// pairScreen adds a device, types its code in another browser, and returns the page that this browser then shows.
func (p *pc) pairScreen(scope, path string) string {
	p.t.Helper()
	page := p.sendForm("/admin/tokens", "/admin/tokens", "name", scope, "scope", scope)
	_, code, _ := strings.Cut(page, `class="token digits">`)
	code, _, _ = strings.Cut(code, "<")

	screen := newPC(p.t, nil)
	screen.base = p.base
	screen.sendForm(path, path, "code", code)
	return screen.openWhole(path)
}

// linkedFile matches what a browser loads with a page.
var linkedFile = regexp.MustCompile(`<(?:link|img|script) [^>]*\b(?:href|src)="([^"]*)"`)

// openWhole returns a page, and fails the test unless the server has each file that the page links.
func (p *pc) openWhole(path string) string {
	p.t.Helper()
	page := p.open(path)
	p.want(page, `rel="stylesheet"`)
	for _, m := range linkedFile.FindAllStringSubmatch(page, -1) {
		resp, err := p.browser.Get(p.base + m[1])
		must(p.t, err)
		must(p.t, resp.Body.Close())
		if m[1] == "" || resp.StatusCode != http.StatusOK {
			p.t.Errorf("%s has %s: %s", path, m[0], resp.Status)
		}
	}
	return page
}

// sendForm opens a page, and sends its first form that posts to an action. The inputs keep their own values, except for
// the pairs of names and values in typed.
func (p *pc) sendForm(path, action string, typed ...string) string {
	p.t.Helper()
	page := p.openWhole(path)
	root, err := html.Parse(strings.NewReader(page))
	must(p.t, err)
	for n := range root.Descendants() {
		form := attributes(n)
		target, _, _ := strings.Cut(form["action"], "?")
		if n.Data != "form" || form["method"] != "post" || target != action {
			continue
		}
		values := p.fill(n, typed)
		return p.send("POST", form["action"], "application/x-www-form-urlencoded", strings.NewReader(values.Encode()))
	}
	p.t.Fatalf("%s has no form for %s:\n%s", path, action, page)
	return ""
}

// fill returns the values of a form's inputs, with those of typed. It fails the test if the form lacks a typed field.
func (p *pc) fill(form *html.Node, typed []string) url.Values {
	p.t.Helper()
	values := url.Values{}
	var names []string
	for n := range form.Descendants() {
		a := attributes(n)
		if a["name"] == "" {
			continue
		}
		names = append(names, a["name"])
		_, isChecked := a["checked"]
		isChoice := a["type"] == "checkbox" || a["type"] == "radio"
		if n.Data == "input" && (isChecked || !isChoice) {
			values.Add(a["name"], a["value"])
		}
	}
	for pair := range slices.Chunk(typed, 2) {
		if !slices.Contains(names, pair[0]) {
			p.t.Fatalf("the form for %s has no field %s, only %q", attributes(form)["action"], pair[0], names)
		}
		values.Set(pair[0], pair[1])
	}
	return values
}

func attributes(n *html.Node) map[string]string {
	all := make(map[string]string)
	for _, a := range n.Attr {
		all[a.Key] = a.Val
	}
	return all
}
