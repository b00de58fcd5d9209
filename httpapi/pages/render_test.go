package pages

import (
	"bytes"
	"compress/gzip"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/ui"
)

var (
	wib = time.FixedZone("WIB", 7*3600)
	at  = time.Date(2026, 11, 23, 6, 58, 14, 0, wib)
)

// pages renders every page in every state.
func pages(t *testing.T, lang ui.Lang) map[string]string {
	t.Helper()
	p, err := templates()
	if err != nil {
		t.Fatal(err)
	}
	out := make(map[string]string)
	part := func(name, template string, f ui.Frame, data any) {
		t.Helper()
		b, err := p.Render(template, f, data)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		out[name] = string(b)
	}
	keep := func(name string, f ui.Frame, page any) {
		t.Helper()
		part(name, ui.TemplateOf(page), f, page)
	}
	f := ui.Frame{
		Lang: lang, User: &ui.User{Name: "<Ani>", Role: "student"}, Pulse: ui.Pulse{Node: "n1", Leader: "n2"}, Now: at,
		Nav: []ui.NavItem{{Key: "home", Href: "/"}, {Key: "me", Href: "/me"}},
		Tab: ui.NavItem{Key: "home", Href: "/"},
	}
	signedOut := f
	signedOut.User, signedOut.Pulse = nil, ui.Pulse{Node: "n1"}
	for _, problem := range []string{"", "error.wrong", "error.limited", "error.busy", "error.not_ready"} {
		d := account.SignIn{Login: `"><script>`, Error: problem}
		if problem == "" {
			for _, role := range []string{"student", "teacher", "admin"} {
				d.Accounts = append(d.Accounts, account.Account{Name: "A", Email: "a@b", Password: "p", Role: role})
			}
		}
		keep("signin "+problem, signedOut, d)
	}
	today := checkins.Today{Live: ui.Live{Now: at, Stale: true, AsOf: at}, Next: "in", Rows: []checkins.Row{
		{Kind: "in", At: at}, {Kind: "out", At: at, Seen: at.Add(-time.Minute)},
	}}
	taps := []checkins.Tap{{Kind: "in", Key: "k1"}, {Kind: "out", Key: "k2"}}
	keep("home", f, checkins.Home{Classes: []string{"X-1"}, Taps: taps, Today: today})
	keep("empty", f, checkins.Home{Taps: taps, Today: checkins.Today{Live: ui.Live{Now: at, Stale: true}}})
	rows := []checkins.Row{{Name: "Ani", Kind: "in", At: at, Seen: at.Add(-time.Minute), Node: "n1", ID: 7}}
	keep("history", f, checkins.History{Days: []checkins.Day{{Rows: rows}, {Rows: rows}}, Older: "1.2.3", Inputs: ui.Inputs{Stale: true}})
	keep("no history", f, checkins.History{First: true})
	live, count := ui.Live{Now: at, Stale: true}, ui.Count{People: 2, Present: 1, NotYet: 1}
	roll := frontdesk.Roll{ID: 3, Name: "X-1", Members: []ui.Member{
		{Name: "Budi", Code: ui.NotYet}, {Name: "<Ani>", Code: ui.Present, In: at, Out: at.Add(time.Hour), Flags: []string{"offline"}},
	}}
	for _, show := range []string{"all", "arrived", "late", "excused", "missing", "left"} {
		keep("groups "+show, f, overview.Groups{Live: live, Show: show, Rolls: []frontdesk.Roll{roll}})
	}
	part("no groups", "grouplist", f, overview.Groups{})
	part("group", "members", f, overview.Group{Live: live, Count: count, Roll: roll})
	part("empty group", "members", f, overview.Group{})
	cards := []ui.Card{{Count: count, ID: 3, Name: "<Ani>", Cells: []ui.Code{ui.Present, ui.NotYet}}, {ID: 4, Name: "X-2"}}
	keep("dashboard", f, overview.Dashboard{
		Live: live, Summary: schoolday.Summary{Count: count}, Classes: cards, Others: cards, Rows: rows,
	})
	keep("wall", signedOut, devices.Wall{
		Live: live, Summary: schoolday.Summary{Count: count}, School: "<Ani>", Classes: cards,
	})
	wanted := []rollcall.UntakenClass{
		{
			ID: 1, Link: ui.Link{Name: "<Ani>"}, Leave: rollcall.TeacherLeave{Name: "<Ani>"}, StandInHref: "/",
			MayTake: true,
		},
		{ID: 2, Link: ui.Link{Name: "<Ani>"}, StandIns: []string{"<Ani>"}, StandInHref: "/", MayRemind: true},
	}
	rolls := &schoolday.Rolls{
		Count: count, Classes: []schoolday.RollMark{{Name: "<Ani>"}, {Name: "Kelas 4", IsTaken: true}},
	}
	keep("dashboard without a gate", f, overview.Dashboard{
		Live: live, Summary: schoolday.Summary{Count: count, Rolls: rolls}, Classes: cards,
		Untaken: rollcall.UntakenClasses{Rows: wanted[:1], Folded: wanted[1:]},
	})
	keep("pairing", signedOut, devices.Pairing{Error: "error.code"})
	keep("empty dashboard", f, overview.Dashboard{})
	part("offline roll", "offlineroll", ui.Frame{Lang: lang}, rollcall.BlankRoll())
	part("offline", "offline", ui.Frame{Lang: lang}, checkins.Home{Taps: taps})
	part("today", "today", f, today)
	part("pulse", "pulse", f, nil)
	admin := f
	admin.User = &ui.User{Name: "Ani", Role: "admin"}
	part("pulse for an administrator", "pulse", admin, nil)
	admin.Pulse.Leader = ""
	part("pulse without a leader", "pulse", admin, nil)
	for _, look := range []string{
		"accepted", "late", "uncounted", "duplicate", "review", "rejected", "recorded", "unrecorded", "unknown",
	} {
		for _, reason := range []string{"", "unknown_user", "inactive_user", "key_reused", "too_old", "clock_suspect", "of_tomorrow"} {
			keep(look+" "+reason, f, checkins.Result{Look: look, Kind: "in", Reason: reason, At: at, Key: "k", Seq: 46})
		}
	}
	c := servers.Cluster{Node: "n1", ID: "c7f2-1", Leader: "n2", Term: 7, Quorum: 2, CanLose: 1, Decides: true, Transfer: true, Demo: true,
		Elections: []servers.Election{{Term: 7, Leader: "n2", At: at, Leaderless: time.Second}}}
	for _, state := range []string{"leader", "follower", "candidate", "joining", "down", "stopping"} {
		c.Nodes = append(c.Nodes, servers.Node{Name: "n-" + state, URL: "javascript:alert(1)", State: state, Reachable: true, Started: at})
	}
	keep("cluster", f, c)
	c.Decides, c.Leader, c.Nodes[0].URL = false, "", ""
	part("no quorum", "nodes", f, c)
	op := DocOperation{
		ID: "getThings", Method: "GET", Path: "/things/{id}", Summary: "<Things>", Detail: []string{"They are."},
		Params: []DocField{{Name: "id", Where: "path", Description: "The id.", Type: DocType{Text: "integer"}}, {Name: "q", Where: "query", Optional: true}, {Name: "Key", Where: "header"}},
		Body: &DocBody{
			Media: "application/json", Example: `{"a":"<b>"}`,
			Type: DocType{Text: "array of", Name: "Thing", ShapeID: "shape-thing"},
		},
		Responses: []DocResponse{{Status: "200", Description: "Here.", Headers: []string{"Location", "Set-Cookie"}, Bodies: []DocBody{{Media: "text/plain", Fields: []DocField{{Name: "a"}}}}}},
		Problems:  []DocProblem{{Status: "404", Codes: []string{"not_found", "gone"}}},
	}
	for _, kind := range []string{"student", "teacher", "admin", "device"} {
		for _, reach := range []string{"", "own", "group", "all"} {
			op.Access = append(op.Access, DocAccess{Kind: kind, Reach: reach})
		}
	}
	open := op
	open.Public = true
	docs := Docs{
		Version: "1.0", Document: "/openapi.json", Intro: []string{"One.", "Two."},
		Shapes: []DocShape{{ID: "shape-thing", Name: "Thing", Fields: op.Params}},
		Areas:  []DocArea{{ID: "area-things", Name: "Things", Description: "All of them.", Operations: []DocOperation{op, open}}},
	}
	keep("components", signedOut, ui.NewComponents())
	for _, docs.Shown = range []string{"", "area-things", ShapesArea} {
		keep("docs "+docs.Shown, signedOut, docs)
	}
	for name, d := range adminPages() {
		keep(name, f, d)
	}
	for name, d := range deskPages() {
		keep(name, f, d)
	}
	for name, d := range setupPages() {
		keep(name, ui.Frame{Lang: lang}, d)
	}
	for name, d := range recapPages() {
		keep(name, f, d)
	}
	part("online list", "onlinelist", f, checkins.Online{})
	for _, status := range []int{400, 403, 404, 429, 503} {
		keep("error", signedOut, ui.ErrorPage{Status: status, Code: "x", Request: "r"})
	}
	return out
}

func TestPagesRenderInBothLanguages(t *testing.T) {
	empty := regexp.MustCompile(`\{\d`) // a value that is missing
	forScripts := regexp.MustCompile(` data-texts="[^"]*"`)
	inline := regexp.MustCompile(`<style|<script>|<script [^st]| style=| on[a-z]+=|javascript:`)
	for _, lang := range []ui.Lang{ui.Indonesian, ui.English, "xx"} {
		for name, page := range pages(t, lang) {
			if empty.MatchString(forScripts.ReplaceAllString(page, "")) || strings.Contains(page, "<Ani>") || inline.MatchString(page) {
				t.Errorf("%s, %s:\n%s", lang, name, page)
			}
			if strings.Contains(page, "<title>") && !regexp.MustCompile(`<title>[^<]+ · hadir</title>`).MatchString(page) {
				t.Errorf("%s, %s: the page has no title of its own", lang, name)
			}
		}
	}
	id, en := pages(t, ui.Indonesian), pages(t, ui.English)
	for page, parts := range map[string][]string{
		id["home"]:      {"Senin, 23 November 2026", "&lt;Ani&gt; · X-1", ">06.58<", "hadir sejak 06.57", "2026-11-22T23:58:14.000Z", "Data pukul 06.58.14 WIB"},
		en["home"]:      {"Monday, 23 November 2026", "06:58", "present since"},
		id["accepted "]: {"Datang 06.58", "Disahkan, nomor 46"},
		en["accepted "]: {"Arrived 06:58"}, id["accepted of_tomorrow"]: {"of_tomorrow"},
		id["group"]:     {"1 dari 2 sudah datang", "pulang 07.58"},
		en["history"]:   {"/history?cursor=1.2.3"},
		id["unknown "]:  {"tidak akan tercatat dua kali", "Coba lagi"},
		en["no quorum"]: {"Too few servers are responding: nothing can be recorded for now."},
	} {
		for _, part := range parts {
			if !strings.Contains(page, part) {
				t.Errorf("%q is not in\n%s", part, page)
			}
		}
	}
}

func TestAssetsAreServedByHashedName(t *testing.T) {
	p, err := templates()
	if err != nil {
		t.Fatal(err)
	}
	page := pages(t, ui.English)["home"]
	links := regexp.MustCompile(`/assets/([^"]+)`).FindAllStringSubmatch(page, -1)
	want := 3 // style sheet, icon and emblem; the JavaScript only if it was built
	if ui.HasScripts() {
		want = 6
	}
	if len(links) != want {
		t.Errorf("links: %v", links)
	}
	for _, m := range links {
		a, exact, exists := p.Asset(m[1])
		if !exists || !exact || a.Type == "" || len(a.Content) == 0 {
			t.Errorf("%s: %v %v", m[1], exact, exists)
		}
		isWhole := bytes.Contains(a.Content, []byte("@media print")) && !bytes.Contains(a.Content, []byte("@import"))
		if strings.HasSuffix(m[1], ".css") && !isWhole {
			t.Errorf("%s is incomplete", m[1])
		}
		if a.Gzip != nil {
			in, err := gzip.NewReader(bytes.NewReader(a.Gzip))
			if err != nil {
				t.Fatal(err)
			}
			if plain, err := io.ReadAll(in); err != nil || !bytes.Equal(plain, a.Content) {
				t.Errorf("%s: the compressed form differs: %v", m[1], err)
			}
		}
	}
	if _, exact, exists := p.Asset("app.0000000000.css"); !exists || exact {
		t.Errorf("another version: %v %v", exact, exists)
	}
	for _, name := range []string{"", "app.css", "app", "..", "words.0.go", "app.x.exe"} {
		if _, _, exists := p.Asset(name); exists {
			t.Errorf("%q is served", name)
		}
	}
}
