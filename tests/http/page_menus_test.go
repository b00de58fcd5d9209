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
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/ui"
)

// menuPages returns the pages to which the administrator's tabs lead.
func menuPages(w *world.World) []string {
	all := []string{"/recap"}
	for _, menu := range []string{"/admin", "/admin/data", "/admin/settings"} {
		all = slices.AppendSeq(all, maps.Keys(w.MenuRows(menu)))
	}
	return all
}

func TestMenusLeadToAtMostTwentyPages(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PUT /bells", world.UsualBells)
	for _, gate := range []string{"yes", "no"} {
		s.Node.SetUp(s.T, settings.Gate.Put(gate == "yes"))
		pages := menuPages(s.World)
		if len(pages) != 20 {
			t.Errorf("with gate=%s the menus lead to %d pages, want the recap and 19: %v", gate, len(pages), pages)
		}
		for _, path := range pages {
			s.Page(world.AdminID, path)
		}
	}
}

func TestEachFormerPageLeadsToItsPlace(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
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
			if to := s.Get(world.AdminID, path).Header.Get("Location"); to != "" {
				path, _, _ = strings.Cut(to, "#")
			}
			if got := world.WayBack.FindStringSubmatch(s.Page(world.AdminID, path)); got == nil || got[1] != back {
				t.Errorf("%s leads back to %v, want %s", path, got, back)
			}
		}
	}
	for _, path := range []string{"/admin/schedule", "/admin/bells", "/admin/calendar"} {
		if to := s.Get(world.AdminID, path).Header.Get("Location"); to != "" {
			path, _, _ = strings.Cut(to, "#")
		}
		world.WantParts(t, world.TabsOn(s.Page(world.AdminID, path)), "School data*")
	}
	world.WantParts(t, world.HeaderOf(s.Page(world.AdminID, "/doubts")), `aria-current="page">Doubtful<`,
		`href="/records"`)
	world.WantParts(t, world.HeaderOf(s.Page(world.AdminID, "/admin/journal")), `aria-current="page">Refused<`,
		`href="/admin/audit"`)
}

func TestMenuDescribesTheBackups(t *testing.T) {
	t.Parallel()
	pc := world.NewSinglePC(t)
	last := "Last backup: today at " + pc.Clock.Now().Add(-4*time.Hour).In(time.FixedZone("", 7*3600)).Format("15:04")
	for want, change := range map[string]func(*backup.Report){
		"good: " + last: nil,
		"warn: The backups are only on the same disk as the data": func(r *backup.Report) { r.SameDisk = true },

		"warn: No backup yet":          func(r *backup.Report) { r.Result, r.Files = backup.Result{}, nil },
		"warn: The last backup failed": func(r *backup.Report) { r.Fault = backup.ErrFolder },
	} {
		pc.Set(nil, change)
		pc.WantMenuRow("/admin/settings", "/admin/backups", want)
	}

	pc.Set(func(s *cluster.Status) { s.Leader, s.Fresh.Stale = "", true }, nil)
	line := pc.MenuRows("/admin/settings")["/cluster"]
	if !strings.HasPrefix(line, "bad: ") || world.Jargon.MatchString(line) {
		t.Errorf("a single PC that records nothing reads %q", line)
	}
}

func TestMenuDescribesTheMachines(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t)
	w.Add()
	w.SetClock(world.Monday, "15:00")
	w.Restart()
	w.UploadLines()
	world.WantParts(t, w.MenuRows("/admin/settings")["/admin/tokens"], "good: ", "1 connected")
	w.SetClock(world.Tuesday, "10:00")
	w.WantMenuRow("/admin/settings", "/admin/tokens", "warn: Lobi has been offline since yesterday at 15:00")

	w.Node.SetUp(w.T, settings.Gate.Put(false))
	world.WantParts(t, w.Page(world.AdminID, "/admin/tokens"), `id="machines"`, "Lobi")
}

func TestMenuCallsNoDeviceDisconnectedWhileAServerIsSilent(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Do(world.AdminID, "POST", "/api/v1/tokens", `{"name":"Gerbang"}`)
	w.WantPage(w.Get(world.AdminID, "/admin/tokens"), http.StatusOK, "Ada server yang tidak menjawab")
	w.WantMenuRow("/admin/settings", "/admin/tokens", "plain: 1 device")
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
		w := world.New(t, func(cfg *httpapi.Config) { cfg.Exports = oneCopy{status: c.status} })
		w.WantMenuRow("/admin/settings", "/admin/export", c.want)
	}
}

func TestMenuDescribesTheMessages(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.WantMenuRow("/admin/settings", "/admin/gateway", "plain: Not set up")
	endpoint := gateway.Endpoint{URL: "https://gateway.example/send"}
	set := func(isOn bool) {
		put, err := notices.SettingsItem(world.ItemKeys).Put(notices.Settings{Enabled: isOn, Gateway: endpoint})
		if err != nil {
			t.Fatal(err)
		}
		s.Node.SetUp(t, put)
	}
	set(false)
	s.WantMenuRow("/admin/settings", "/admin/gateway", "plain: Off · no message is sent")
	set(true)
	s.WantMenuRow("/admin/settings", "/admin/gateway", "warn: Confirm a test message")
	endpoint, _ = gateway.PresetOf(gateway.Presets()[0].Key) // Its sign of a success is known.
	set(true)
	s.WantMenuRow("/admin/settings", "/admin/gateway", "good: On")
	s.AddNotice(world.Monday, world.AniID, attendance.NoticeSent, "")
	s.WantMenuRow("/admin/settings", "/admin/gateway", "good: On · 1 message sent today")
	s.AddNotice(world.Monday, world.BudiID, attendance.NoticeFailed, "refused")
	world.WantParts(t, s.MenuRows("/admin/settings")["/admin/gateway"], "warn: ", "1")
}

func TestMenuCountsActivePeopleAndServers(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.WantMenuRow("/admin/data", "/admin/people", "good: 3 pupils, 1 teacher · import and cards")
	world.WantParts(t, s.MenuRows("/admin/data")["/admin/time"], "good: ", "07:00")
	s.WantMenuRow("/admin/data", "/admin/groups", "good: 2 classes")
	s.WantMenuRow("/admin/data", "/admin/promotion", "good: Next in July 2027")
	s.WantMenuRow("/admin/data", "/admin/duties", "plain: No front desk today")

	servers := world.NewServerPages(t)
	servers.SetStatus(func(s *cluster.Status) { s.Nodes[2].Reachable = false })
	world.WantParts(t, servers.MenuRows("/admin/settings")["/cluster"], "warn: ", "n3")
}

func TestSchoolWithoutAGateSeesNoCardsOrMachines(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo, world.WithOwnHTTPS)
	s.Node.SetUp(s.T, settings.Gate.Put(false))
	world.WantParts(t, s.Page(world.AdminID, "/admin/tokens"), `value="kiosk"`) // The school still has a reader.
	s.Form(world.AdminID, "/admin/tokens/1/revoke", "", http.StatusSeeOther)
	s.AssignDuty("front_desk")
	s.AssignDuty("principal")

	// The pages of people and of the log have tests of their own. The guide and the API are the same for all schools.
	others := regexp.MustCompile(`^/(admin/(people|audit|journal)|guide|api/|assets/|manifest)|\.(xlsx|csv|crt|cer)$`)
	for _, who := range []int{world.AdminID, world.TeacherID} {
		queue, seen := []string{"/me", "/dashboard"}, make(map[string]bool)
		for len(queue) > 0 {
			link, _, _ := strings.Cut(queue[0], "?")
			queue = queue[1:]
			// One day stands for all, because each links the one before.
			path := world.AnyNumber.ReplaceAllString(link, "N")
			if seen[path] || others.MatchString(path) {
				continue
			}
			seen[path] = true

			r := s.Do(who, "GET", link, "", "Accept-Language", "en")
			if !strings.HasPrefix(r.Header.Get("Content-Type"), "text/html") {
				continue
			}
			words := world.ReportCard.ReplaceAllString(world.WordsOf(string(r.Bytes)), "")
			// A build without JavaScript lists everything that it lacks.
			words = strings.ReplaceAll(words, ui.English.Text("unbuilt"), "")
			for _, at := range world.GateThings.FindAllStringIndex(words, -1) {
				t.Errorf("user %d reads on %s: …%s…", who, link, words[max(0, at[0]-50):min(len(words), at[1]+30)])
			}
			for _, m := range world.PageLink.FindAllStringSubmatch(string(r.Bytes), -1) {
				queue = append(queue, m[1])
			}
		}
		if !seen["/records"] || !seen["/desk"] {
			t.Errorf("user %d has only reached %v", who, slices.Sorted(maps.Keys(seen)))
		}
	}
}
