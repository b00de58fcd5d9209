package http_test

import (
	"context"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/copies"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

var (
	menuRow    = regexp.MustCompile(`(?s)<a class="row" href="([^"]+)"><span class="tile (\w+)">.*?</strong>(.*?)</a>`)
	anyNumber  = regexp.MustCompile(`\d+`)
	wayBack    = regexp.MustCompile(`back" href="([^"]+)"`)
	reportCard = regexp.MustCompile(`(?i)report cards?`)
	// gateThings are the words for what only a school with a gate has.
	gateThings = regexp.MustCompile(`(?i)\b(cards?|kiosks?|machines?|doubtful|kartu|tablet absen|mesin|tidak biasa)\b`)
)

// menuRows returns the tone and the line of each row of a menu, by address.
func (w *world) menuRows(path string) map[string]string {
	w.t.Helper()
	_, menu, _ := strings.Cut(w.wantPage(w.get(adminID, path+"?lang=en"), http.StatusOK), `<div class="menu">`)
	rows := make(map[string]string)
	for _, m := range menuRow.FindAllStringSubmatch(menu, -1) {
		rows[m[1]] = m[2] + ": " + wordsOf(m[3])
	}
	return rows
}

func (w *world) wantMenuRow(menu, href, want string) {
	w.t.Helper()
	if got := w.menuRows(menu)[href]; got != want {
		w.t.Errorf("the row %s reads %q, want %q", href, got, want)
	}
}

// menuPages returns the pages to which the administrator's tabs lead.
func (w *world) menuPages() []string {
	all := []string{"/recap"}
	for _, menu := range []string{"/admin", "/admin/data", "/admin/settings"} {
		all = slices.AppendSeq(all, maps.Keys(w.menuRows(menu)))
	}
	return all
}

func TestMenusLeadToAtMostTwentyPages(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PUT /bells", usualBells)
	for _, gate := range []string{"yes", "no"} {
		s.node.setUp(s.t, settings.Gate.Put(gate == "yes"))
		pages := s.menuPages()
		if len(pages) != 20 {
			t.Errorf("with gate=%s the menus lead to %d pages, want the recap and 19: %v", gate, len(pages), pages)
		}
		for _, path := range pages {
			s.page(adminID, path)
		}
	}
}

func TestEachFormerPageLeadsToItsPlace(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for back, paths := range map[string]string{
		"/admin":      "/dashboard /desk /at-risk /timesheets /teaching/journal /records /doubts /admin/checklist",
		"/admin/data": "/admin/people /admin/groups /admin/duties /admin/promotion",
		"/admin/settings": "/admin/gateway /admin/tokens /admin/machines /cluster /admin/queue /online /admin/clock " +
			"/admin/backups /admin/audit /admin/journal /admin/export /admin/params",
		"/admin/people": "/admin/people/import /admin/cards",
		"/admin/params": "/admin/letterhead /admin/places /admin/limits",
		"/admin/access": "/admin/address /admin/home",
		"/cluster":      "/admin/servers/add",
		"/admin/export": "/api/docs",
	} {
		for path := range strings.FieldsSeq(paths) {
			if to := s.get(adminID, path).Header.Get("Location"); to != "" {
				path, _, _ = strings.Cut(to, "#")
			}
			if got := wayBack.FindStringSubmatch(s.page(adminID, path)); got == nil || got[1] != back {
				t.Errorf("%s leads back to %v, want %s", path, got, back)
			}
		}
	}
	for _, path := range []string{"/admin/schedule", "/admin/bells", "/admin/calendar"} {
		if to := s.get(adminID, path).Header.Get("Location"); to != "" {
			path, _, _ = strings.Cut(to, "#")
		}
		wantParts(t, tabsOn(s.page(adminID, path)), "School data*")
	}
	wantParts(t, headerOf(s.page(adminID, "/doubts")), `aria-current="page">Doubtful<`, `href="/records"`)
	wantParts(t, headerOf(s.page(adminID, "/admin/journal")), `aria-current="page">Refused<`, `href="/admin/audit"`)
}

func TestMenuDescribesTheBackups(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	last := "Last backup: today at " + pc.clock.Now().Add(-4*time.Hour).In(time.FixedZone("", 7*3600)).Format("15:04")
	for want, change := range map[string]func(*backup.Report){
		"good: " + last: nil,
		"warn: The backups are only on the same disk as the data": func(r *backup.Report) { r.SameDisk = true },

		"warn: No backup yet":          func(r *backup.Report) { r.Result, r.Files = backup.Result{}, nil },
		"warn: The last backup failed": func(r *backup.Report) { r.Fault = backup.ErrFolder },
	} {
		pc.set(nil, change)
		pc.wantMenuRow("/admin/settings", "/admin/backups", want)
	}

	pc.set(func(s *cluster.Status) { s.Leader, s.Fresh.Stale = "", true }, nil)
	line := pc.menuRows("/admin/settings")["/cluster"]
	if !strings.HasPrefix(line, "bad: ") || jargon.MatchString(line) {
		t.Errorf("a single PC that records nothing reads %q", line)
	}
}

func TestMenuDescribesTheMachines(t *testing.T) {
	t.Parallel()
	w := newWall(t)
	w.add()
	w.setClock(monday, "15:00")
	w.restart()
	w.upload()
	wantParts(t, w.menuRows("/admin/settings")["/admin/tokens"], "good: ", "1 connected")
	w.setClock(tuesday, "10:00")
	w.wantMenuRow("/admin/settings", "/admin/tokens", "warn: Lobi has been offline since yesterday at 15:00")

	w.node.setUp(w.t, settings.Gate.Put(false))
	wantParts(t, w.page(adminID, "/admin/tokens"), `id="machines"`, "Lobi")
}

func TestMenuCallsNoDeviceDisconnectedWhileAServerIsSilent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.do(adminID, "POST", "/api/v1/tokens", `{"name":"Gerbang"}`)
	w.wantPage(w.get(adminID, "/admin/tokens"), http.StatusOK, "Ada server yang tidak menjawab")
	w.wantMenuRow("/admin/settings", "/admin/tokens", "plain: 1 device")
}

// oneCopy has one target with a fixed status.
type oneCopy struct {
	copies.Exporter
	status report.Status
}

func (c oneCopy) Status(context.Context) ([]report.Status, error) {
	return []report.Status{c.status}, nil
}

func TestMenuCallsNoCopyHealthyThatThisServerCannotRead(t *testing.T) {
	t.Parallel()
	const unseen = "plain: Another server writes to it"
	for _, c := range []struct {
		status report.Status
		want   string
	}{
		{report.Status{State: report.Standby, Known: true}, "good: The database copy is up to date"},
		{report.Status{State: report.Standby}, unseen},
		{report.Status{State: report.Standby, Known: true, LastError: &report.Failure{}}, unseen},
	} {
		w := newWorld(t, func(cfg *httpapi.Config) { cfg.Exports = oneCopy{status: c.status} })
		w.wantMenuRow("/admin/settings", "/admin/export", c.want)
	}
}

func TestMenuDescribesTheMessages(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.wantMenuRow("/admin/settings", "/admin/gateway", "plain: Not set up")
	endpoint := gateway.Endpoint{URL: "https://gateway.example/send"}
	set := func(isOn bool) {
		put, err := notices.SettingsItem(itemKeys).Put(notices.Settings{Enabled: isOn, Gateway: endpoint})
		if err != nil {
			t.Fatal(err)
		}
		s.node.setUp(t, put)
	}
	set(false)
	s.wantMenuRow("/admin/settings", "/admin/gateway", "plain: Off · no message is sent")
	set(true)
	s.wantMenuRow("/admin/settings", "/admin/gateway", "warn: Confirm a test message")
	endpoint, _ = gateway.PresetOf(gateway.Presets()[0].Key) // Its sign of a success is known.
	set(true)
	s.wantMenuRow("/admin/settings", "/admin/gateway", "good: On")
	s.addNotice(monday, aniID, attendance.NoticeSent, "")
	s.wantMenuRow("/admin/settings", "/admin/gateway", "good: On · 1 message sent today")
	s.addNotice(monday, budiID, attendance.NoticeFailed, "refused")
	wantParts(t, s.menuRows("/admin/settings")["/admin/gateway"], "warn: ", "1")
}

func TestMenuCountsActivePeopleAndServers(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.wantMenuRow("/admin/data", "/admin/people", "good: 3 pupils, 1 teacher · import and cards")
	wantParts(t, s.menuRows("/admin/data")["/admin/time"], "good: ", "07:00")
	s.wantMenuRow("/admin/data", "/admin/groups", "good: 2 classes")
	s.wantMenuRow("/admin/data", "/admin/promotion", "good: Next in July 2027")
	s.wantMenuRow("/admin/data", "/admin/duties", "plain: No front desk today")

	servers := newServerPages(t)
	servers.setStatus(func(s *cluster.Status) { s.Nodes[2].Reachable = false })
	wantParts(t, servers.menuRows("/admin/settings")["/cluster"], "warn: ", "n3")
}

func TestSchoolWithoutAGateSeesNoCardsOrMachines(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo, withOwnHTTPS)
	s.node.setUp(s.t, settings.Gate.Put(false))
	wantParts(t, s.page(adminID, "/admin/tokens"), `value="kiosk"`) // The school still has a reader.
	s.form(adminID, "/admin/tokens/1/revoke", "", http.StatusSeeOther)
	s.assignDuty("front_desk")
	s.assignDuty("principal")

	// The pages of people and of the log have tests of their own. The guide and the API are the same for all schools.
	others := regexp.MustCompile(`^/(admin/(people|audit|journal)|guide|api/|assets/|manifest)|\.(xlsx|csv|crt|cer)$`)
	for _, who := range []int{adminID, teacherID} {
		queue, seen := []string{"/me", "/dashboard"}, make(map[string]bool)
		for len(queue) > 0 {
			link, _, _ := strings.Cut(queue[0], "?")
			queue = queue[1:]
			path := anyNumber.ReplaceAllString(link, "N") // One day stands for all, because each links the one before.
			if seen[path] || others.MatchString(path) {
				continue
			}
			seen[path] = true

			r := s.do(who, "GET", link, "", "Accept-Language", "en")
			if !strings.HasPrefix(r.Header.Get("Content-Type"), "text/html") {
				continue
			}
			words := reportCard.ReplaceAllString(wordsOf(string(r.body)), "")
			// A build without JavaScript lists everything that it lacks.
			words = strings.ReplaceAll(words, ui.English.Text("unbuilt"), "")
			for _, at := range gateThings.FindAllStringIndex(words, -1) {
				t.Errorf("user %d reads on %s: …%s…", who, link, words[max(0, at[0]-50):min(len(words), at[1]+30)])
			}
			for _, m := range pageLink.FindAllStringSubmatch(string(r.body), -1) {
				queue = append(queue, m[1])
			}
		}
		if !seen["/records"] || !seen["/desk"] {
			t.Errorf("user %d has only reached %v", who, slices.Sorted(maps.Keys(seen)))
		}
	}
}
