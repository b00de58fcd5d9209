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
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestStudentPages(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	b := w.Browser()
	r, page := world.GetPage(w, b, "/")
	world.WantParts(t, page, `<html lang="id">`, "Kata sandi", "Admin: seluruh sekolah")
	csp := r.Header.Get("Content-Security-Policy")
	if strings.Contains(csp, "unsafe") || !strings.Contains(csp, "default-src 'none'") || strings.Contains(page, "<style") || strings.Contains(page, " style=") ||
		strings.Contains(page, " onclick") {
		t.Errorf("policy %q", csp)
	}
	for _, asset := range regexp.MustCompile(`/assets/[^"]+`).FindAllString(page, -1) {
		a, _ := world.GetPage(w, b, asset)
		if a.StatusCode != http.StatusOK || !strings.Contains(a.Header.Get("Cache-Control"), "immutable") {
			t.Errorf("%s: %d %v", asset, a.StatusCode, a.Header)
		}
	}
	if a, _ := world.GetPage(w, b, "/assets/app.0000000000.css"); a.StatusCode != http.StatusOK || a.Header.Get("Cache-Control") != "no-store" {
		t.Errorf("an asset of another version: %d %v", a.StatusCode, a.Header)
	}
	w.Want(w.Get(0, "/assets/secret.css"), http.StatusNotFound, "not_found")

	r, page = world.PostPage(w, b, "/sign-in", url.Values{"login": {world.Emails[world.AniID]}, "password": {"wrong"}})
	world.WantParts(t, page, "Akun dan kata sandi tidak cocok.", world.Emails[world.AniID])
	if r.StatusCode != http.StatusUnauthorized {
		t.Errorf("wrong password: %d", r.StatusCode)
	}
	_, page = world.PostPage(w, b, "/sign-in", url.Values{
		"login": {world.Emails[world.AniID]}, "password": {world.TestPassword},
	})
	world.WantParts(t, page, "Ani · X-1", "Saya hadir", "Saya pulang", "Belum ada.")
	_, shown, _ := strings.Cut(page, "<body")
	if strings.Contains(shown, `href="/cluster"`) || strings.Contains(shown, "n1") || strings.Contains(shown, "n2") {
		t.Errorf("the page speaks of servers to a student:\n%s", page)
	}
	keys := world.HiddenKey.FindAllStringSubmatch(page, -1)
	if len(keys) != 2 || keys[0][1] == keys[1][1] {
		t.Fatalf("keys: %v", keys)
	}
	form := url.Values{"key": {keys[0][1]}, "type": {"in"}}
	r, page = world.PostPage(w, b, "/check-in", form)
	world.WantParts(t, page, "Datang ", "HP boleh disimpan.", "Disahkan, nomor ", keys[0][1])
	if r.StatusCode != http.StatusOK {
		t.Errorf("check-in: %d", r.StatusCode)
	}
	_, page = world.PostPage(w, b, "/check-in", form)
	world.WantParts(t, page, "Datang ", "HP boleh disimpan.")
	_, page = world.PostPage(w, b, "/check-in", url.Values{"key": {world.Key2}, "type": {"in"}})
	world.WantParts(t, page, "Sudah tercatat ")
	_, page = world.PostPage(w, b, "/check-in", url.Values{"key": {world.Key2}, "type": {"out"}})
	world.WantParts(t, page, "Tidak dapat dicatat", "Formulir ini sudah pernah dikirim")
	for err, text := range map[error]string{cluster.ErrNoLeader: "Belum tercatat", cluster.ErrUnknown: "Belum ada kepastian"} {
		w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = err })
		r, page = world.PostPage(w, b, "/check-in", url.Values{"key": {world.Key3}, "type": {"out"}})
		if world.WantParts(t, page, text, "Coba lagi", `name="key" value="`+world.Key3+`"`); r.StatusCode != http.StatusServiceUnavailable {
			t.Errorf("%v: %d", err, r.StatusCode)
		}
	}
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	_, page = world.GetPage(w, b, "/today")
	world.WantParts(t, page, `<span class="chip good">Datang</span>`)
	if strings.Contains(page, "<html") {
		t.Error("a part is a whole page")
	}
	r, page = world.GetPage(w, b, "/cluster")
	if world.WantParts(t, page, "Ini khusus untuk guru dan admin."); r.StatusCode != http.StatusForbidden {
		t.Errorf("the cluster for a student: %d", r.StatusCode)
	}

	// A cookie keeps the other language.
	_, page = world.GetPage(w, b, "/?lang=en")
	world.WantParts(t, page, `<html lang="en">`, "Ani · X-1", "I&#39;m here")
	_, page = world.GetPage(w, b, "/")
	world.WantParts(t, page, `<html lang="en">`)
	_, page = world.PostPage(w, b, "/sign-out", nil)
	world.WantParts(t, page, "Password")
	if r, _ := world.GetPage(w, b, "/today"); r.StatusCode != http.StatusUnauthorized {
		t.Errorf("a part for a guest: %d", r.StatusCode)
	}

	for _, form := range []url.Values{{"type": {"in"}}, {"key": {world.Key1}}, {"key": {"x"}, "type": {"in"}}, {"key": {world.Key1, world.Key2}, "type": {"in"}}, {"key": {world.Key1}, "type": {"\xff"}}} {
		before := w.Node.Proposals()
		r := w.Do(world.AniID, "POST", "/check-in", form.Encode(), "Content-Type", "application/x-www-form-urlencoded")
		if r.StatusCode != http.StatusBadRequest || w.Node.Proposals() != before {
			t.Errorf("form %v: %d", form, r.StatusCode)
		}
	}
}

func TestStaffPages(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for _, who := range []int{world.AniID, world.BudiID, world.CitraID} {
		w.Want(w.Do(who, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	}
	b := w.Browser()
	_, page := world.PostPage(w, b, "/sign-in", url.Values{
		"login": {world.Emails[world.TeacherID]}, "password": {world.TestPassword},
	})
	world.WantAbsent(t, page, `href="/cluster"`)
	world.WantParts(t, page, `href="/groups/1"`)
	_, page = world.GetPage(w, b, "/groups/1")
	world.WantParts(t, page, ">Ani<", ">Budi<")
	if strings.Contains(page, ">Citra<") {
		t.Error("a teacher sees a foreign class")
	}
	_, page = world.GetPage(w, b, "/cluster")
	world.WantParts(t, page, "pemimpin n2", "Mati", "Periode 3: n2")
	if strings.Contains(page, "/cluster/demo") || strings.Contains(page, "/cluster/transfer") {
		t.Error("a teacher sees the actions of administrators")
	}
	admin := w.Browser()
	_, page = world.PostPage(w, admin, "/sign-in", url.Values{
		"login": {world.Emails[world.AdminID]}, "password": {world.TestPassword},
	})
	world.WantParts(t, page, "Layar penuh") // in a demo, the servers are the first page
	_, page = world.GetPage(w, admin, "/cluster")
	world.WantParts(t, page, `action="/cluster/demo"`, "Bekukan", "Ganti pemimpin")
	world.PostPage(w, admin, "/cluster/demo", url.Values{"node": {"n3"}, "act": {"start"}})
	world.PostPage(w, admin, "/cluster/transfer", nil)
	if strings.Join(w.Demo.Actions, ",") != "start n3" || w.Node.Transferred != 1 {
		t.Errorf("actions %v, %d transfers", w.Demo.Actions, w.Node.Transferred)
	}
	if r, _ := world.PostPage(w, admin, "/cluster/demo", url.Values{"node": {"n3"}, "act": {"explode"}}); r.StatusCode != http.StatusBadRequest {
		t.Errorf("an unknown action: %d", r.StatusCode)
	}
	w.Node.Set(func(n *world.FakeNode) {
		n.EditStatus = func(s *cluster.Status) { s.Leader, s.CanLose, s.Nodes[1].Reachable = "", 0, false }
	})
	_, page = world.GetPage(w, admin, "/cluster/nodes")
	world.WantParts(t, page, "Terlalu sedikit server", "tidak ada")
}

func TestDemoIsAbsentByDefault(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) { c.Demo, c.Accounts = nil, nil })
	w.Want(w.Get(0, "/api/v1/demo/accounts"), http.StatusNotFound, "not_found")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/demo/n1/kill", ""), http.StatusNotFound, "not_found")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/demo/failing-job", ""), http.StatusNotFound, "not_found")
	if _, page := world.GetPage(w, w.Browser(), "/"); strings.Contains(page, world.TestPassword) ||
		strings.Contains(page, texttest.Phrase(t, "cluster.demo", "Demo")) {
		t.Error("the first page shows the demo")
	}
	demo := world.New(t)
	r := demo.Get(0, "/api/v1/demo/accounts")
	if got := strings.Join(world.IDs(r, "password"), " "); got != world.TestPassword+" "+world.TestPassword {
		t.Errorf("accounts: %s", r.Bytes)
	}
}

func TestLeavingComesFirstThreeHoursAfterTheArrival(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	b := w.SignedIn(world.AniID)
	first := func(want string) {
		t.Helper()
		_, page := world.GetPage(w, b, "/")
		_, part := world.GetPage(w, b, "/today")
		if !strings.Contains(page, `data-first="`+want+`"`) || !strings.Contains(part, `data-next="`+want+`"`) {
			t.Errorf("%s is not the first button of\n%s", want, page)
		}
	}
	w.Clock.Freeze()
	first("in")
	w.Want(w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	w.Clock.Advance(3*time.Hour - time.Second)
	first("in")
	w.Clock.Advance(time.Second)
	first("out")
	w.Want(w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"out"}`), http.StatusCreated, "")
	first("in")
}

func TestUnknownPageKeepsTheNavigation(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.WantPage(w.Do(world.AniID, "GET", "/nothing", "", "Accept", "text/html"), http.StatusNotFound, `href="/history"`)
	world.WantAbsent(t, w.WantPage(w.Do(0, "GET", "/nothing", "", "Accept", "text/html"), http.StatusNotFound), "<nav")
}
