package http_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// getPage returns the page at a path, after redirects.
func getPage(w *world, b *http.Client, path string) (reply, string) {
	w.t.Helper()
	response, err := b.Get(w.url + path)
	r := read(w.t, response, err)
	return r, string(r.body)
}

func postPage(w *world, b *http.Client, path string, form url.Values) (reply, string) {
	w.t.Helper()
	response, err := b.PostForm(w.url+path, form)
	r := read(w.t, response, err)
	return r, string(r.body)
}

func wantParts(t testing.TB, page string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(page, part) {
			t.Errorf("%q is not on the page:\n%s", part, page)
		}
	}
}

var hiddenKey = regexp.MustCompile(`name="key" value="([^"]+)"`)

func TestStudentPages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	b := w.browser()
	r, page := getPage(w, b, "/")
	wantParts(t, page, `<html lang="id">`, "Kata sandi", "Admin: seluruh sekolah")
	csp := r.Header.Get("Content-Security-Policy")
	if strings.Contains(csp, "unsafe") || !strings.Contains(csp, "default-src 'none'") || strings.Contains(page, "<style") || strings.Contains(page, " style=") ||
		strings.Contains(page, " onclick") {
		t.Errorf("policy %q", csp)
	}
	for _, asset := range regexp.MustCompile(`/assets/[^"]+`).FindAllString(page, -1) {
		a, _ := getPage(w, b, asset)
		if a.StatusCode != http.StatusOK || !strings.Contains(a.Header.Get("Cache-Control"), "immutable") {
			t.Errorf("%s: %d %v", asset, a.StatusCode, a.Header)
		}
	}
	if a, _ := getPage(w, b, "/assets/app.0000000000.css"); a.StatusCode != http.StatusOK || a.Header.Get("Cache-Control") != "no-store" {
		t.Errorf("an asset of another version: %d %v", a.StatusCode, a.Header)
	}
	w.want(w.get(0, "/assets/secret.css"), http.StatusNotFound, "not_found")

	r, page = postPage(w, b, "/sign-in", url.Values{"login": {emails[aniID]}, "password": {"wrong"}})
	wantParts(t, page, "Akun dan kata sandi tidak cocok.", emails[aniID])
	if r.StatusCode != http.StatusUnauthorized {
		t.Errorf("wrong password: %d", r.StatusCode)
	}
	_, page = postPage(w, b, "/sign-in", url.Values{"login": {emails[aniID]}, "password": {testPassword}})
	wantParts(t, page, "Ani · X-1", "Saya hadir", "Saya pulang", "Belum ada.")
	_, shown, _ := strings.Cut(page, "<body")
	if strings.Contains(shown, `href="/cluster"`) || strings.Contains(shown, "n1") || strings.Contains(shown, "n2") {
		t.Errorf("the page speaks of servers to a student:\n%s", page)
	}
	keys := hiddenKey.FindAllStringSubmatch(page, -1)
	if len(keys) != 2 || keys[0][1] == keys[1][1] {
		t.Fatalf("keys: %v", keys)
	}
	form := url.Values{"key": {keys[0][1]}, "type": {"in"}}
	r, page = postPage(w, b, "/check-in", form)
	wantParts(t, page, "Datang ", "HP boleh disimpan.", "Disahkan, nomor ", keys[0][1])
	if r.StatusCode != http.StatusOK {
		t.Errorf("check-in: %d", r.StatusCode)
	}
	_, page = postPage(w, b, "/check-in", form)
	wantParts(t, page, "Datang ", "HP boleh disimpan.")
	_, page = postPage(w, b, "/check-in", url.Values{"key": {key2}, "type": {"in"}})
	wantParts(t, page, "Sudah tercatat ")
	_, page = postPage(w, b, "/check-in", url.Values{"key": {key2}, "type": {"out"}})
	wantParts(t, page, "Tidak dapat dicatat", "Formulir ini sudah pernah dikirim")
	for err, text := range map[error]string{cluster.ErrNoLeader: "Belum tercatat", cluster.ErrUnknown: "Belum ada kepastian"} {
		w.node.set(func(n *fakeNode) { n.proposeErr = err })
		r, page = postPage(w, b, "/check-in", url.Values{"key": {key3}, "type": {"out"}})
		if wantParts(t, page, text, "Coba lagi", `name="key" value="`+key3+`"`); r.StatusCode != http.StatusServiceUnavailable {
			t.Errorf("%v: %d", err, r.StatusCode)
		}
	}
	w.node.set(func(n *fakeNode) { n.proposeErr = nil })
	_, page = getPage(w, b, "/today")
	wantParts(t, page, `<span class="chip good">Datang</span>`)
	if strings.Contains(page, "<html") {
		t.Error("a part is a whole page")
	}
	r, page = getPage(w, b, "/cluster")
	if wantParts(t, page, "Ini khusus untuk guru dan admin."); r.StatusCode != http.StatusForbidden {
		t.Errorf("the cluster for a student: %d", r.StatusCode)
	}

	// A cookie keeps the other language.
	_, page = getPage(w, b, "/?lang=en")
	wantParts(t, page, `<html lang="en">`, "Ani · X-1", "I&#39;m here")
	_, page = getPage(w, b, "/")
	wantParts(t, page, `<html lang="en">`)
	_, page = postPage(w, b, "/sign-out", nil)
	wantParts(t, page, "Password")
	if r, _ := getPage(w, b, "/today"); r.StatusCode != http.StatusUnauthorized {
		t.Errorf("a part for a guest: %d", r.StatusCode)
	}

	for _, form := range []url.Values{{"type": {"in"}}, {"key": {key1}}, {"key": {"x"}, "type": {"in"}}, {"key": {key1, key2}, "type": {"in"}}, {"key": {key1}, "type": {"\xff"}}} {
		before := w.node.proposals()
		r := w.do(aniID, "POST", "/check-in", form.Encode(), "Content-Type", "application/x-www-form-urlencoded")
		if r.StatusCode != http.StatusBadRequest || w.node.proposals() != before {
			t.Errorf("form %v: %d", form, r.StatusCode)
		}
	}
}

func TestStaffPages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, who := range []int{aniID, budiID, citraID} {
		w.want(w.do(who, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	}
	b := w.browser()
	_, page := postPage(w, b, "/sign-in", url.Values{"login": {emails[teacherID]}, "password": {testPassword}})
	wantAbsent(t, page, `href="/cluster"`)
	wantParts(t, page, `href="/groups/1"`)
	_, page = getPage(w, b, "/groups/1")
	wantParts(t, page, ">Ani<", ">Budi<")
	if strings.Contains(page, ">Citra<") {
		t.Error("a teacher sees a foreign class")
	}
	_, page = getPage(w, b, "/cluster")
	wantParts(t, page, "pemimpin n2", "Mati", "Periode 3: n2")
	if strings.Contains(page, "/cluster/demo") || strings.Contains(page, "/cluster/transfer") {
		t.Error("a teacher sees the actions of administrators")
	}
	admin := w.browser()
	_, page = postPage(w, admin, "/sign-in", url.Values{"login": {emails[adminID]}, "password": {testPassword}})
	wantParts(t, page, "Layar penuh") // in a demo, the servers are the first page
	_, page = getPage(w, admin, "/cluster")
	wantParts(t, page, `action="/cluster/demo"`, "Bekukan", "Ganti pemimpin")
	postPage(w, admin, "/cluster/demo", url.Values{"node": {"n3"}, "act": {"start"}})
	postPage(w, admin, "/cluster/transfer", nil)
	if strings.Join(w.demo.actions, ",") != "start n3" || w.node.transferred != 1 {
		t.Errorf("actions %v, %d transfers", w.demo.actions, w.node.transferred)
	}
	if r, _ := postPage(w, admin, "/cluster/demo", url.Values{"node": {"n3"}, "act": {"explode"}}); r.StatusCode != http.StatusBadRequest {
		t.Errorf("an unknown action: %d", r.StatusCode)
	}
	w.node.set(func(n *fakeNode) {
		n.status = func(s *cluster.Status) { s.Leader, s.CanLose, s.Nodes[1].Reachable = "", 0, false }
	})
	_, page = getPage(w, admin, "/cluster/nodes")
	wantParts(t, page, "Terlalu sedikit server", "tidak ada")
}

func TestDemoIsAbsentByDefault(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.Demo, c.Accounts = nil, nil })
	w.want(w.get(0, "/api/v1/demo/accounts"), http.StatusNotFound, "not_found")
	w.want(w.do(adminID, "POST", "/api/v1/demo/n1/kill", ""), http.StatusNotFound, "not_found")
	w.want(w.do(adminID, "POST", "/api/v1/demo/failing-job", ""), http.StatusNotFound, "not_found")
	if _, page := getPage(w, w.browser(), "/"); strings.Contains(page, testPassword) ||
		strings.Contains(page, texttest.Phrase(t, "cluster.demo", "Demo")) {
		t.Error("the first page shows the demo")
	}
	demo := newWorld(t)
	r := demo.get(0, "/api/v1/demo/accounts")
	if got := strings.Join(ids(r, "password"), " "); got != testPassword+" "+testPassword {
		t.Errorf("accounts: %s", r.body)
	}
}

func TestLeavingComesFirstThreeHoursAfterTheArrival(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	b := w.signedIn(aniID)
	first := func(want string) {
		t.Helper()
		_, page := getPage(w, b, "/")
		_, part := getPage(w, b, "/today")
		if !strings.Contains(page, `data-first="`+want+`"`) || !strings.Contains(part, `data-next="`+want+`"`) {
			t.Errorf("%s is not the first button of\n%s", want, page)
		}
	}
	w.clock.Freeze()
	first("in")
	w.want(w.do(aniID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	w.clock.Advance(3*time.Hour - time.Second)
	first("in")
	w.clock.Advance(time.Second)
	first("out")
	w.want(w.do(aniID, "POST", "/api/v1/checkins", `{"type":"out"}`), http.StatusCreated, "")
	first("in")
}

func TestUnknownPageKeepsTheNavigation(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.wantPage(w.do(aniID, "GET", "/nothing", "", "Accept", "text/html"), http.StatusNotFound, `href="/history"`)
	wantAbsent(t, w.wantPage(w.do(0, "GET", "/nothing", "", "Accept", "text/html"), http.StatusNotFound), "<nav")
}
