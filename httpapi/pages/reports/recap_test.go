package reports_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/xuri/excelize/v2"
)

func TestScreenXLSXAndCSVAreEqualCellByCell(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	want := map[string]float64{
		"present": 731, "late": 1, "sick": 9, "excused": 5, "on_duty": 1, "absent": 9, "school_days": 756, "percent": 3, "exact_percent": 3.04,
		"unknown": 0,
	}
	if diff := cmp.Diff(want, s.Sheet(world.November).Totals); diff != "" {
		t.Error(diff)
	}
	world.WantParts(t, s.Page(world.TeacherID, "/recap?"+world.November), "23 of 756 days = 3.04 %, rounded 3 %", "Attendance · X/3 · November 2026")
	for view, second := range map[string]string{
		"days":        "2|0001|0051234501|Siswa 02|F||I|I|I|I|I|||H|H|H|H|H|||H|H|H|H|H|||H|H|H|H|H|||H|0|5|0|16|0|24",
		"totals":      "2|0001|0051234501|Siswa 02|F|0|5|0|16|0|24",
		"report_card": "2|0051234501|Siswa 02|0|5|0",
	} {
		query := world.November + "&lang=en&view=" + view
		screen := world.CellsOf(s.Page(world.TeacherID, "/recap?"+query))
		if len(screen) != 38 || strings.Join(screen[2], "|") != second {
			t.Fatalf("%s: screen has %q", view, screen)
		}
		lines, errCSV := csv.NewReader(bytes.NewReader(s.Must(world.TeacherID, "GET /recap?"+query, "", "Accept",
			web.MediaCSV).Bytes)).ReadAll()
		book := s.Workbook(s.Must(world.TeacherID, "GET /recap?"+query, "", "Accept", web.MediaXLSX).Bytes)
		rows, err := book.GetRows("X-3")
		if err != nil || errCSV != nil {
			t.Fatal(err, errCSV)
		}
		for i := range lines {
			lines[i] = lines[i][:len(screen[0])]
		}
		if head := &lines[0][len(screen[0])-1]; *head == "%" { // a later column of the file explains it
			*head = "% absent"
		}
		if diff := cmp.Diff(screen[:37], lines) + cmp.Diff(screen, rows[3:41]); diff != "" {
			t.Errorf("%s: %s", view, diff)
		}
		nisn, _ := book.GetCellType("X-3", "B5")
		if number, _ := book.GetCellType("X-3", "A5"); nisn != excelize.CellTypeInlineString || number != excelize.CellTypeUnset {
			t.Errorf("%s: an identifier has the type %d, a number %d", view, nisn, number)
		}
	}
}

func TestPupilWhoMovesIsOnBothSheets(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[7],"since":"2026-11-16"}`)
	totals := func(query string) string {
		rows := s.Sheet(query).Rows
		t := rows[slices.IndexFunc(rows, func(r world.SheetRow) bool { return r.Name == "Siswa 01" })].Totals
		return fmt.Sprint(t["school_days"], t["sick"])
	}
	for query, want := range map[string]string{
		world.November: "10 9", "group_id=2&month=2026-11": "11 0", "group_id=2&view=totals": "11 0", "group_id=2&view=report_card&to=2026-12-31": "21 9",
		"group_id=3&from=2026-11-10&to=2026-11-20": "4 3", "group_id=3&view=report_card": "10 9",
	} {
		if got := totals(query); got != want {
			t.Errorf("%s: school days and sick days %s, want %s", query, got, want)
		}
	}
}

func TestRecapOpensAPupilOnHerFirstSchoolDayInTheClass(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[7],"since":"2026-11-16"}`)
	for group, want := range map[string]string{"3": "2026-11-02", "2": "2026-11-16"} {
		world.WantParts(t, s.Page(world.AdminID, "/recap?month=2026-11&group_id="+group), "/people/7/days/"+want)
	}
}

func TestRecapCountsHalfDaysAndNoFutureOnes(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.HoursOn("2026-11-20", world.SplitDay)(s)
	s.CallRolls(1, "2026-11-02", "2026-11-21")
	s.Must(world.AdminID, "POST /notes",
		`{"user_id":3,"first":"2026-11-20","last":"2026-11-25","session":1,"code":"sick"}`)
	ani := s.Sheets(world.AniID, "")
	if len(ani) != 1 || len(ani[0].Rows) != 1 || ani[0].Totals["sick"] != 2.5 {
		t.Fatalf("a pupil sees %+v", ani)
	}
	if got := fmt.Sprint(ani[0].Rows[0].Days[19:24]); got != "[[sick absent] [sick] [no_school] [sick] [not_yet]]" {
		t.Errorf("days %s", got)
	}
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /recap?format=csv", "").Bytes), "No,NIS,NISN,Nama,L/P,1,",
		",S/A,S,,S,–,", ",2.5,0,16.5,")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/recap?lang=id")), " 2,5 0 16,5 ")
	s.Want(s.Send(world.AdminID, "POST /closings", `{"month":"2026-11"}`), http.StatusConflict, "not_now")
}

func TestCorrectionAfterClosingMakesTheNextRevision(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	for range 2 {
		s.Must(world.AdminID, "POST /closings", `{"month":"2026-11"}`)
	}
	first := s.Sheet(world.November)
	printed := s.Page(world.TeacherID, "/recap?"+world.November)
	world.WantParts(t, printed, "Revision 1 · verification code "+first.Fingerprint)

	const note, fix = `{"user_id":9,"first":"2026-11-30","last":"2026-12-01","code":"sick"`, `{"user_id":9,"date":"2026-11-02","code":"sick","reason":"surat"}`
	s.Want(s.Send(world.TeacherID, "POST /notes", note+`,"text":"demam"}`), http.StatusForbidden, "month_closed")
	s.Want(s.Send(world.AdminID, "POST /notes", note+"}"), http.StatusBadRequest, "invalid_body")
	s.Want(s.Send(world.AdminID, "DELETE /notes/1", ""), http.StatusForbidden, "month_closed")
	s.Want(s.Send(world.AdminID, "PATCH /notes/1", `{"first":"2026-12-01","last":"2026-12-01"}`), http.StatusBadRequest, "invalid_body")
	s.Must(world.TeacherID, "POST /notes", `{"user_id":9,"first":"2026-12-01","code":"sick"}`)
	seq := s.Must(world.AdminID, "POST /notes", note+`,"text":"the letter stays"}`).Doc["seq"]
	s.Must(world.TeacherID, "PATCH /notes/5", `{"last":"2026-12-02"}`)
	s.Want(s.Send(world.TeacherID, "PATCH /notes/5", `{"first":"2026-12-01"}`), http.StatusForbidden, "month_closed")
	s.Want(s.Send(world.AdminID, "PATCH /notes/5", `{"state":"withdrawn"}`), http.StatusBadRequest, "invalid_body")
	s.Want(s.Send(world.AdminID, "PATCH /corrections/1", `{"code":"absent"}`), http.StatusBadRequest, "invalid_body")
	for range 2 {
		s.Must(world.AdminID, "POST /corrections", fix, "Idempotency-Key", world.Key1)
	}

	second := s.Sheet(world.November)
	if second.Revision != 2 || len(second.Revisions) != 2 || second.Fingerprint == first.Fingerprint {
		t.Errorf("after the correction: revision %d, %s of %+v", second.Revision, second.Fingerprint, second.Revisions)
	}
	if n := strings.Count(s.Page(world.TeacherID, "/recap?"+world.November), ` changed"`); n != 1 || second.Rows[2].Days[1][0] != "sick" {
		t.Errorf("%d cells differ", n)
	}
	if diff := cmp.Diff(world.CellsOf(printed),
		world.CellsOf(s.Page(world.TeacherID, "/recap?revision=1&"+world.November))); diff != "" {
		t.Errorf("revision 1 has changed: %s", diff)
	}
	world.WantParts(t, string(s.Must(world.AdminID, "GET /recap?format=csv&revision=1&"+world.November, "").Bytes),
		",X/3,1,"+first.Fingerprint)
	events := s.Must(world.AdminID, fmt.Sprint("GET /logs?after=", seq), "")
	world.WantParts(t, string(events.Bytes), `"revision":2,"fingerprint":"`+second.Fingerprint)
	s.Want(s.Send(world.AdminID, "GET /recap?revision=3&"+world.November, ""), http.StatusNotFound, "not_found")
}

func TestOtherChangesOfAClosedMonthAreADraftUntilItIsClosedAgain(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	const path = "/recap?" + world.November
	s.SetClock("2026-11-30", "11:00")
	s.Form(world.AdminID, path, "", http.StatusConflict)
	s.SetClock("2026-12-01", "07:00")
	s.Form(world.AdminID, path, "", http.StatusSeeOther)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2026-11-25","kind":"off"}`)
	s.Must(world.AdminID, "POST /corrections",
		`{"user_id":9,"date":"2026-11-02","code":"sick","reason":"signs no holiday"}`)
	world.WantParts(t, s.Page(world.AdminID, path), "Draft: changed since revision 1", "Save a new revision")
	world.WantParts(t, s.Page(world.AdminID, "/recap?month=2026-11"), "Changed since revision 1")
	world.WantParts(t, string(s.Form(world.AdminID, path, "", http.StatusBadRequest).Bytes), `id="wrong-reason"`)
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3,"reason":"libur"}`)
	if got := s.Sheet(world.November); got.Revision != 2 || got.Revisions[1].Reason != "libur" || got.Totals["school_days"] != 720 {
		t.Errorf("revision %d of %+v, %v", got.Revision, got.Revisions, got.Totals)
	}
}

func TestRevisionOutlivesItsGroupButNotAnErasedName(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	before := s.Sheet(world.November)
	for _, request := range []string{"DELETE /users/7", "POST /users/7/erase", "DELETE /groups/3"} {
		s.Must(world.AdminID, request, "")
	}
	before.Rows[0].Name = "#7"
	if diff := cmp.Diff(before, s.Sheet(world.November)); diff != "" {
		t.Error(diff)
	}
	s.Want(s.Send(world.AdminID, "GET /recap?group_id=3&month=2026-10", ""), http.StatusNotFound, "not_found")
}

func TestRevisionThatFailsIsStoredByTheRetry(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11"}`)
	s.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(r cluster.Request) error {
			if put, _ := r.Command.Body.(attendance.PutFact); put.Kind() == attendance.ClosingFact {
				return cluster.ErrNoLeader
			}
			return nil
		}
	})
	const fix = `{"user_id":9,"date":"2026-11-02","code":"sick","reason":"surat"}`
	s.Want(s.Send(world.AdminID, "POST /corrections", fix, "Idempotency-Key", world.Key1), http.StatusServiceUnavailable, "partly_done")
	if got := s.Sheet(world.November); got.Revision != 0 || got.Fingerprint != "" {
		t.Errorf("changed letters have revision %d", got.Revision)
	}
	s.Node.Set(func(n *world.FakeNode) { n.OnPropose = nil })
	s.Must(world.AdminID, "POST /corrections", fix, "Idempotency-Key", world.Key1)
	if got := s.Sheet(world.November); got.Revision != 2 {
		t.Errorf("revision %d after the retry", got.Revision)
	}
}

func TestInvalidRecapsAreRefused(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, query := range []string{
		"month=2026-13", "month=0001-01", "month=2026-11&from=2026-11-01", "from=2026-11-02&to=2026-11-01", "from=2025-01-01&to=2026-11-01", "from=x",
		"to=0001-01-01", "view=year", "view=days&from=2026-11-01", "revision=1", "group_id=1&view=totals&revision=1",
	} {
		s.Want(s.Send(world.AdminID, "GET /recap?"+query, ""), http.StatusBadRequest, "invalid_query")
		s.Want(s.Do(world.AdminID, "GET", "/recap?"+query, ""), http.StatusBadRequest, "")
	}
	s.Want(s.Send(world.AdminID, "GET /recap?lang=de", ""), http.StatusBadRequest, "invalid_query")
	s.Want(s.Send(world.AdminID, "POST /closings", `{"month":"November"}`), http.StatusBadRequest, "invalid_body")
	s.Want(s.Send(world.AdminID, "POST /closings", `{"month":"2026-10","group_id":9}`), http.StatusNotFound,
		"not_found")
	for _, who := range []int{world.AniID, world.TeacherID} {
		s.Want(s.Send(who, "GET /recap?group_id=2", ""), http.StatusForbidden, "forbidden")
	}
}

func TestWorkbookHasASheetForEachGroup(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /users/3", `{"name":"=1+1"}`)
	long := strings.Repeat("é", 40)
	for names, want := range map[[2]string][]string{
		{"x:1", "X?1"}: {"x-1", "X-1#2"}, {long, "'"}: {"-", long[:20] + "#1"},
	} {
		for i, name := range names {
			s.Must(world.AdminID, fmt.Sprint("PATCH /groups/", i+1), fmt.Sprintf(`{"name":%q}`, name))
		}
		if got := s.Workbook(s.Must(world.AdminID, "GET /recap?format=xlsx", "").Bytes).
			GetSheetList(); !slices.Equal(got, want) {
			t.Errorf("sheets %q, want %q", got, want)
		}
	}
	world.WantParts(t, string(s.Must(world.AdminID, "GET /recap?format=csv", "").Bytes), ",'=1+1,")
	s.Workbook(s.Must(world.AdminID, "GET /recap?format=xlsx&month=2020-01", "").Bytes)
}

func TestRecapJobEqualsTheRecap(t *testing.T) {
	t.Parallel()
	w, jobs := world.NewJobsWorld(t)
	s := world.School{World: w}
	run := func(query string) world.Reply {
		started := s.Must(world.AdminID, "POST /reports/recap?"+query, "")
		if err := jobs.Work(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s.Get(world.AdminID, started.Header.Get("Location")+"/result")
	}
	const query = "view=report_card&format=csv&lang=en"
	job, direct := run(query), s.Must(world.AdminID, "GET /recap?"+query, "")
	if !bytes.Equal(job.Bytes, direct.Bytes) || bytes.Count(job.Bytes, []byte("\n")) != 4 {
		t.Errorf("job has %s, request %s", job.Bytes, direct.Bytes)
	}
	world.WantParts(t, job.Header.Get("Content-Disposition"), "recap-report_card-2026-07-01-2026-12-31.csv")
	if sheets := s.Workbook(run("").Bytes).GetSheetList(); len(sheets) != 2 {
		t.Errorf("sheets %q", sheets)
	}
	s.Want(s.Send(world.AdminID, "POST /reports/recap?format=json", ""), http.StatusBadRequest, "invalid_query")
}
