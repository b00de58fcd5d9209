package servers_test

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/http/world"
)

const (
	warningEN = "Check-ins may be missing: a server does not answer."
	warningID = "Data absen mungkin belum lengkap: ada server yang tidak menjawab."
)

func TestPagesSayThatCheckInsMayBeMissing(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	display := s.Browser()
	world.PostPage(s.World, display, "/wall", url.Values{"code": {s.NewDisplay("[1]")}})
	for _, reasons := range []incomplete.Reasons{0, incomplete.NodeAway | incomplete.Queued} {
		s.SetIncomplete(reasons)
		for lang, warning := range map[string]string{"en": warningEN, "id": warningID} {
			check := func(path, page string) {
				if strings.Contains(world.WordsOf(page), warning) != (reasons != 0) {
					t.Errorf("%s in %s with %q: %s", path, lang, reasons.Names(), world.WordsOf(page))
				}
			}
			for _, path := range []string{
				"/groups/1", "/desk", "/desk/inside", "/dashboard", "/people/3/days/" + world.Monday, "/history",
				"/recap",
				"/records", "/pulse",
			} {
				check(path, s.Page(world.TeacherID, path+"?lang="+lang))
			}
			_, wall := world.GetPage(s.World, display, "/wall/counts?lang="+lang)
			check("wall", wall)
		}
	}
	world.WantParts(t, s.Page(world.TeacherID, "/recap"), `<p class="site status">`+warningEN, " data-reload>")
	if page := s.Page(0, "/"); strings.Contains(page, warningEN) {
		t.Error("a guest learns that a server is away")
	}
	for reason := incomplete.NoLeader; reason <= incomplete.SetAside; reason <<= 1 {
		s.SetIncomplete(reason)
		world.WantParts(t, s.Page(world.AniID, "/"), "Check-ins may be missing: ")
	}
}

func TestResponsesAndFilesSayThatCheckInsMayBeMissing(t *testing.T) {
	t.Parallel()
	w, jobs := world.NewJobsWorld(t)
	s := world.School{World: w}
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	file := func(request, body string) []byte {
		r := s.Must(world.AdminID, request, body)
		if r.StatusCode != http.StatusAccepted {
			return r.Bytes
		}
		if err := jobs.Work(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s.Get(world.AdminID, r.Header.Get("Location")+"/result").Bytes
	}
	for _, c := range []struct{ request, body, head, cell string }{
		{"GET /recap?format=csv", "", "Peringatan", warningID},
		{"POST /reports/recap?format=csv&lang=en&view=report_card", "", "Warning", warningEN},
		{"GET /attendances?format=csv", "", "warning", "check-ins may be missing: node_away queued"},
		{"POST /reports", `{"from":"2020-01-01"}`, "warning", "check-ins may be missing: node_away queued"},
	} {
		s.SetIncomplete(0)
		want := s.LinesOf(file(c.request, c.body))
		want[0] = append(want[0], c.head)
		for i := range want[1:] {
			want[i+1] = append(want[i+1], c.cell)
		}
		s.SetIncomplete(incomplete.NodeAway | incomplete.Queued)
		if got := s.LinesOf(file(c.request, c.body)); len(got) < 2 || !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("%s: %q, want %q", c.request, got, want)
		}
	}
	const status = "Draf · Tidak ada hari yang dihitung pada periode ini. · " // The school has no hours.
	for _, request := range []string{"GET /recap?format=xlsx", "POST /reports/recap"} {
		got, err := s.Workbook(file(request, "")).GetCellValue("X-2", "A3")
		if err != nil || got != status+warningID {
			t.Errorf("%s: %q, %v", request, got, err)
		}
	}
	for reasons, want := range map[incomplete.Reasons]string{0: "[]", incomplete.Queued: "[queued]"} {
		s.SetIncomplete(reasons)
		for _, path := range []string{"/days", "/recap", "/stats/today"} {
			if got := fmt.Sprint(s.Must(world.TeacherID, "GET "+path, "").Doc["incomplete"]); got != want {
				t.Errorf("%s: incomplete is %s, want %s", path, got, want)
			}
		}
	}
}

func TestPageAsksBeforeItClosesAnIncompleteMonth(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.SetIncomplete(incomplete.NodeAway)
	asked := s.Form(world.AdminID, "/recap?"+world.November, "", http.StatusConflict)
	world.WantParts(t, string(asked.Bytes), `name="anyway" value="on" required data-focus`)
	if got := s.Sheet(world.November).Revision; got != 0 {
		t.Errorf("revision %d without an answer", got)
	}
	s.Form(world.AdminID, "/recap?"+world.November, "anyway=on", http.StatusSeeOther)
	if got := s.Sheet(world.November).Revision; got != 1 {
		t.Errorf("revision %d after the answer", got)
	}
	closed := s.Must(world.AdminID, "POST /closings", `{"month":"2026-11"}`)
	if got := fmt.Sprint(closed.Doc["incomplete"]); got != "[node_away]" {
		t.Errorf("the API closes with the reasons %s", got)
	}
}

// setShifted makes a pending time correction affect one past day.
func setShifted(s world.School, date string) {
	day, err := attendance.ParseDay(date)
	if err != nil {
		s.T.Fatal(err)
	}
	s.Node.Set(func(n *world.FakeNode) { n.Shifted.Days = attendance.DaySet{day.Only()} })
}

func TestTimeCorrectionMakesOnlyItsDaysIncomplete(t *testing.T) {
	t.Parallel()
	const dates, warning = "from=2026-11-23&to=2026-11-24", "a wrong clock waits"
	s := world.NewNovember(t)
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`) // A file has its warning in each row.
	for date, want := range map[string]bool{"2026-11-23": true, "2026-10-31": false} {
		setShifted(s, date)
		check := func(path, body, part string) {
			if strings.Contains(body, part) != want {
				t.Errorf("%s with a correction of %s: warns is %t", path, date, !want)
			}
		}
		for _, path := range []string{
			"/days?" + dates, "/recap?" + world.November, "/timesheets?" + dates, "/at-risk?" + dates,
			"/weeks?" + dates,
			"/lessons?" + dates, "/attendances?format=csv&from=2026-11-23",
		} {
			check(path, string(s.Must(world.AdminID, "GET "+path, "").Bytes), "wrong_time")
		}
		for _, path := range []string{
			"/recap?" + world.November, "/timesheets?" + dates, "/at-risk?" + dates, "/records?" + dates,
			"/people/3/days/2026-11-23", "/history?date=2026-11-23", "/groups/1/roll-call?date=2026-11-23",
		} {
			check(path, s.Page(world.AdminID, path), warning)
		}
		world.WantAbsent(t, s.Page(world.AdminID, "/dashboard"), warning)
		world.WantAbsent(t, string(s.Must(world.AdminID, "GET /stats/today", "").Bytes), "wrong_time")
	}

	setShifted(s, "2026-11-30")
	s.Form(world.AdminID, "/recap?"+world.November, "", http.StatusConflict)
	setShifted(s, "2026-12-01")
	s.Form(world.AdminID, "/recap?"+world.November, "", http.StatusSeeOther)

	s.Node.Set(func(n *world.FakeNode) { n.Shifted.HasToday = true })
	world.WantParts(t, s.Page(world.AdminID, "/dashboard"), warning)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /stats/today", "").Bytes), "wrong_time")
}

func TestTimeCorrectionIsAnErrorOnlyIfItAffectsADay(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.Want(s.Do(world.AniID, "POST", "/api/v1/checkins", world.CheckInBody), http.StatusCreated, "")
	send(s, "/admin/clock/suggest", "dated_from", "2026-11-23T06:00", "dated_until", "2026-11-23T07:30")
	for _, want := range []string{"ok\n", "error: "} {
		if got := s.Open("/health"); !strings.HasPrefix(got, want) || !strings.Contains(got, "clock was changed") {
			t.Errorf("/health has %q, want %q and the correction", got, want)
		}
		s.Node.Set(func(n *world.FakeNode) { n.Shifted.Days = attendance.DaySet{attendance.Always()} })
	}
}
