package http_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
)

const (
	warningEN = "Check-ins may be missing: a server does not answer."
	warningID = "Data absen mungkin belum lengkap: ada server yang tidak menjawab."
)

func (s school) setIncomplete(r incomplete.Reasons) {
	s.node.set(func(n *fakeNode) { n.incomplete = r })
}

func (s school) linesOf(file []byte) [][]string {
	s.t.Helper()
	lines, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
	if err != nil {
		s.t.Fatal(err)
	}
	return lines
}

func TestPagesSayThatCheckInsMayBeMissing(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	display := s.browser()
	postPage(s.world, display, "/wall", url.Values{"code": {s.newDisplay("[1]")}})
	for _, reasons := range []incomplete.Reasons{0, incomplete.NodeAway | incomplete.Queued} {
		s.setIncomplete(reasons)
		for lang, warning := range map[string]string{"en": warningEN, "id": warningID} {
			check := func(path, page string) {
				if strings.Contains(wordsOf(page), warning) != (reasons != 0) {
					t.Errorf("%s in %s with %q: %s", path, lang, reasons.Names(), wordsOf(page))
				}
			}
			for _, path := range []string{
				"/groups/1", "/desk", "/desk/inside", "/dashboard", "/people/3/days/" + monday, "/history", "/recap",
				"/records", "/pulse",
			} {
				check(path, s.page(teacherID, path+"?lang="+lang))
			}
			_, wall := getPage(s.world, display, "/wall/counts?lang="+lang)
			check("wall", wall)
		}
	}
	wantParts(t, s.page(teacherID, "/recap"), `<p class="site status">`+warningEN, " data-reload>")
	if page := s.page(0, "/"); strings.Contains(page, warningEN) {
		t.Error("a guest learns that a server is away")
	}
	for reason := incomplete.NoLeader; reason <= incomplete.SetAside; reason <<= 1 {
		s.setIncomplete(reason)
		wantParts(t, s.page(aniID, "/"), "Check-ins may be missing: ")
	}
}

func TestResponsesAndFilesSayThatCheckInsMayBeMissing(t *testing.T) {
	t.Parallel()
	w, jobs := newJobsWorld(t)
	s := school{w}
	s.must(aniID, "POST /checkins", `{"type":"in"}`)
	file := func(request, body string) []byte {
		r := s.must(adminID, request, body)
		if r.StatusCode != http.StatusAccepted {
			return r.body
		}
		if err := jobs.work(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s.get(adminID, r.Header.Get("Location")+"/result").body
	}
	for _, c := range []struct{ request, body, head, cell string }{
		{"GET /recap?format=csv", "", "Peringatan", warningID},
		{"POST /reports/recap?format=csv&lang=en&view=report_card", "", "Warning", warningEN},
		{"GET /attendances?format=csv", "", "warning", "check-ins may be missing: node_away queued"},
		{"POST /reports", `{"from":"2020-01-01"}`, "warning", "check-ins may be missing: node_away queued"},
	} {
		s.setIncomplete(0)
		want := s.linesOf(file(c.request, c.body))
		want[0] = append(want[0], c.head)
		for i := range want[1:] {
			want[i+1] = append(want[i+1], c.cell)
		}
		s.setIncomplete(incomplete.NodeAway | incomplete.Queued)
		if got := s.linesOf(file(c.request, c.body)); len(got) < 2 || !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("%s: %q, want %q", c.request, got, want)
		}
	}
	const status = "Draf · Tidak ada hari yang dihitung pada periode ini. · " // The school has no hours.
	for _, request := range []string{"GET /recap?format=xlsx", "POST /reports/recap"} {
		got, err := s.workbook(file(request, "")).GetCellValue("X-2", "A3")
		if err != nil || got != status+warningID {
			t.Errorf("%s: %q, %v", request, got, err)
		}
	}
	for reasons, want := range map[incomplete.Reasons]string{0: "[]", incomplete.Queued: "[queued]"} {
		s.setIncomplete(reasons)
		for _, path := range []string{"/days", "/recap", "/stats/today"} {
			if got := fmt.Sprint(s.must(teacherID, "GET "+path, "").doc["incomplete"]); got != want {
				t.Errorf("%s: incomplete is %s, want %s", path, got, want)
			}
		}
	}
}

func TestPageAsksBeforeItClosesAnIncompleteMonth(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.setIncomplete(incomplete.NodeAway)
	asked := s.form(adminID, "/recap?"+november, "", http.StatusConflict)
	wantParts(t, string(asked.body), `name="anyway" value="on" required data-focus`)
	if got := s.sheet(november).Revision; got != 0 {
		t.Errorf("revision %d without an answer", got)
	}
	s.form(adminID, "/recap?"+november, "anyway=on", http.StatusSeeOther)
	if got := s.sheet(november).Revision; got != 1 {
		t.Errorf("revision %d after the answer", got)
	}
	closed := s.must(adminID, "POST /closings", `{"month":"2026-11"}`)
	if got := fmt.Sprint(closed.doc["incomplete"]); got != "[node_away]" {
		t.Errorf("the API closes with the reasons %s", got)
	}
}

func (n *fakeNode) shiftedDays() incomplete.Shifted {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.shifted
}

// setShifted makes a pending time correction affect one past day.
func (s school) setShifted(date string) {
	day, err := attendance.ParseDay(date)
	if err != nil {
		s.t.Fatal(err)
	}
	s.node.set(func(n *fakeNode) { n.shifted.Days = attendance.DaySet{day.Only()} })
}

func TestTimeCorrectionMakesOnlyItsDaysIncomplete(t *testing.T) {
	t.Parallel()
	const dates, warning = "from=2026-11-23&to=2026-11-24", "a wrong clock waits"
	s := newNovember(t)
	s.must(aniID, "POST /checkins", `{"type":"in"}`) // A file has its warning in each row.
	for date, want := range map[string]bool{"2026-11-23": true, "2026-10-31": false} {
		s.setShifted(date)
		check := func(path, body, part string) {
			if strings.Contains(body, part) != want {
				t.Errorf("%s with a correction of %s: warns is %t", path, date, !want)
			}
		}
		for _, path := range []string{
			"/days?" + dates, "/recap?" + november, "/timesheets?" + dates, "/at-risk?" + dates, "/weeks?" + dates,
			"/lessons?" + dates, "/attendances?format=csv&from=2026-11-23",
		} {
			check(path, string(s.must(adminID, "GET "+path, "").body), "wrong_time")
		}
		for _, path := range []string{
			"/recap?" + november, "/timesheets?" + dates, "/at-risk?" + dates, "/records?" + dates,
			"/people/3/days/2026-11-23", "/history?date=2026-11-23", "/groups/1/roll-call?date=2026-11-23",
		} {
			check(path, s.page(adminID, path), warning)
		}
		wantAbsent(t, s.page(adminID, "/dashboard"), warning)
		wantAbsent(t, string(s.must(adminID, "GET /stats/today", "").body), "wrong_time")
	}

	s.setShifted("2026-11-30")
	s.form(adminID, "/recap?"+november, "", http.StatusConflict)
	s.setShifted("2026-12-01")
	s.form(adminID, "/recap?"+november, "", http.StatusSeeOther)

	s.node.set(func(n *fakeNode) { n.shifted.HasToday = true })
	wantParts(t, s.page(adminID, "/dashboard"), warning)
	wantParts(t, string(s.must(adminID, "GET /stats/today", "").body), "wrong_time")
}

func TestTimeCorrectionIsAnErrorOnlyIfItAffectsADay(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.want(s.do(aniID, "POST", "/api/v1/checkins", checkInBody), http.StatusCreated, "")
	s.send("/admin/clock/suggest", "dated_from", "2026-11-23T06:00", "dated_until", "2026-11-23T07:30")
	for _, want := range []string{"ok\n", "error: "} {
		if got := s.open("/health"); !strings.HasPrefix(got, want) || !strings.Contains(got, "clock was changed") {
			t.Errorf("/health has %q, want %q and the correction", got, want)
		}
		s.node.set(func(n *fakeNode) { n.shifted.Days = attendance.DaySet{attendance.Always()} })
	}
}
