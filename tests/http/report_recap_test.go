package http_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
)

const (
	november                       = "group_id=3&month=2026-11"
	firstOfNovember attendance.Day = 20_758
	firstPupil                     = 7 // of newNovember
)

// newNovember returns the acceptance case of §4 on 1 December: group 3 has 36 pupils and school from Monday to Friday.
// The first three were sick on 9 days, excused on 5 and absent on 9. The fourth was late once, the fifth on duty.
func newNovember(t *testing.T) school {
	s := newSchool(t)
	var pupils []uint64
	for i := range uint64(36) {
		pupils = append(pupils, firstPupil+i)
		s.node.setUp(t, attendance.PutUser{
			Name: fmt.Sprintf("Siswa %02d", i+1), Role: attendance.Student, Active: new(true), Sex: attendance.Sex(i%2 + 1),
			Identifiers: []attendance.Identifier{{Kind: attendance.NIS, Value: fmt.Sprintf("00%02d", i)}, {Kind: attendance.NISN, Value: fmt.Sprintf("00512345%02d", i)}},
		})
	}
	day := []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	week := attendance.Version{Since: firstOfNovember, Week: attendance.Week{day, day, day, day, day}}
	s.node.setUpAll(t, attendance.PutGroup{Name: "X/3", Kind: attendance.Class},
		attendance.Join{GroupID: 3, Users: pupils, DayRange: firstOfNovember.Onwards()},
		attendance.Join{GroupID: 3, Users: []uint64{teacherID}, AsTeachers: true, DayRange: firstOfNovember.Onwards()},
		attendance.PutFact{Content: attendance.Schedule{Name: "B", Versions: []attendance.Version{week}}},
		attendance.PutFact{Content: attendance.Assignment{ScheduleID: 2, DayRange: (firstOfNovember + 1).Onwards()}})
	note := func(user uint64, days attendance.Day, code attendance.Code) attendance.Body {
		dates := attendance.Dates{First: firstOfNovember + 1, Last: firstOfNovember + days}
		return attendance.PutFact{Content: attendance.Note{UserID: user, Dates: dates, Code: code, State: attendance.Approved}}
	}
	s.node.setUpAll(t, note(firstPupil, 11, attendance.Sick), note(firstPupil+1, 7, attendance.Excused), note(firstPupil+4, 1, attendance.OnDuty))
	lastMissed := map[uint64]attendance.Day{firstPupil: 11, firstPupil + 1: 7, firstPupil + 2: 11, firstPupil + 4: 1}
	for n := attendance.Day(1); n < 30; n++ {
		var arrivals []attendance.Body
		for _, id := range pupils {
			fix := attendance.Correction{UserID: id, Day: firstOfNovember + n, Session: 1, In: attendance.Override{Set: true, At: 7 * 60}, Reason: "x"}
			if id == firstPupil+3 && n == 1 {
				fix.In.At += 20
			}
			if n > lastMissed[id] {
				arrivals = append(arrivals, attendance.PutFact{Content: fix})
			}
		}
		s.node.setUpAll(t, arrivals...)
	}
	s.callRolls(3, "2026-11-02", "2026-11-12")
	s.setClock("2026-12-01", "07:00")
	return s
}

type sheet struct {
	Name, Fingerprint string
	Revision          int
	Revisions         []struct{ Fingerprint, Reason string }
	Rows              []sheetRow
	Totals            map[string]float64
}

type sheetRow struct {
	Name     string
	Days     [][]string
	NotTaken []untakenSession `json:"not_taken"`
	Totals   map[string]float64
}

type untakenSession struct {
	Date    string
	Session int
}

func (s school) sheets(who int, query string) []sheet {
	s.t.Helper()
	var recap struct{ Items []sheet }
	if err := json.Unmarshal(s.must(who, "GET /recap?"+query, "").body, &recap); err != nil {
		s.t.Fatal(err)
	}
	return recap.Items
}

func (s school) sheet(query string) sheet { s.t.Helper(); return s.sheets(adminID, query)[0] }

var (
	tableRows  = regexp.MustCompile(`(?s)<tr>(.*?)</tr>`)
	tableCells = regexp.MustCompile(`(?s)<t[dh][ >].*?</t[dh]>`)
)

// cellsOf returns the texts of all tables of a page.
func cellsOf(page string) (rows [][]string) {
	for _, row := range tableRows.FindAllString(page, -1) {
		cells := tableCells.FindAllString(row, -1)
		for i, cell := range cells {
			cells[i] = wordsOf(cell)
		}
		rows = append(rows, cells)
	}
	return rows
}

func (s school) workbook(file []byte) *excelize.File {
	s.t.Helper()
	book, err := excelize.OpenReader(bytes.NewReader(file))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = book.Close() })
	return book
}

func TestScreenXLSXAndCSVAreEqualCellByCell(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	want := map[string]float64{
		"present": 731, "late": 1, "sick": 9, "excused": 5, "on_duty": 1, "absent": 9, "school_days": 756, "percent": 3, "exact_percent": 3.04,
		"unknown": 0,
	}
	if diff := cmp.Diff(want, s.sheet(november).Totals); diff != "" {
		t.Error(diff)
	}
	wantParts(t, s.page(teacherID, "/recap?"+november), "23 of 756 days = 3.04 %, rounded 3 %", "Attendance · X/3 · November 2026")
	for view, second := range map[string]string{
		"days":        "2|0001|0051234501|Siswa 02|F||I|I|I|I|I|||H|H|H|H|H|||H|H|H|H|H|||H|H|H|H|H|||H|0|5|0|16|0|24",
		"totals":      "2|0001|0051234501|Siswa 02|F|0|5|0|16|0|24",
		"report_card": "2|0051234501|Siswa 02|0|5|0",
	} {
		query := november + "&lang=en&view=" + view
		screen := cellsOf(s.page(teacherID, "/recap?"+query))
		if len(screen) != 38 || strings.Join(screen[2], "|") != second {
			t.Fatalf("%s: screen has %q", view, screen)
		}
		lines, errCSV := csv.NewReader(bytes.NewReader(s.must(teacherID, "GET /recap?"+query, "", "Accept", web.MediaCSV).body)).ReadAll()
		book := s.workbook(s.must(teacherID, "GET /recap?"+query, "", "Accept", web.MediaXLSX).body)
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
	s := newNovember(t)
	s.must(adminID, "POST /groups/2/join", `{"users":[7],"since":"2026-11-16"}`)
	totals := func(query string) string {
		rows := s.sheet(query).Rows
		t := rows[slices.IndexFunc(rows, func(r sheetRow) bool { return r.Name == "Siswa 01" })].Totals
		return fmt.Sprint(t["school_days"], t["sick"])
	}
	for query, want := range map[string]string{
		november: "10 9", "group_id=2&month=2026-11": "11 0", "group_id=2&view=totals": "11 0", "group_id=2&view=report_card&to=2026-12-31": "21 9",
		"group_id=3&from=2026-11-10&to=2026-11-20": "4 3", "group_id=3&view=report_card": "10 9",
	} {
		if got := totals(query); got != want {
			t.Errorf("%s: school days and sick days %s, want %s", query, got, want)
		}
	}
}

func TestRecapOpensAPupilOnHerFirstSchoolDayInTheClass(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.must(adminID, "POST /groups/2/join", `{"users":[7],"since":"2026-11-16"}`)
	for group, want := range map[string]string{"3": "2026-11-02", "2": "2026-11-16"} {
		wantParts(t, s.page(adminID, "/recap?month=2026-11&group_id="+group), "/people/7/days/"+want)
	}
}

func TestRecapCountsHalfDaysAndNoFutureOnes(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	hoursOn("2026-11-20", splitDay)(s)
	s.callRolls(1, "2026-11-02", "2026-11-21")
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-20","last":"2026-11-25","session":1,"code":"sick"}`)
	ani := s.sheets(aniID, "")
	if len(ani) != 1 || len(ani[0].Rows) != 1 || ani[0].Totals["sick"] != 2.5 {
		t.Fatalf("a pupil sees %+v", ani)
	}
	if got := fmt.Sprint(ani[0].Rows[0].Days[19:24]); got != "[[sick absent] [sick] [no_school] [sick] [not_yet]]" {
		t.Errorf("days %s", got)
	}
	wantParts(t, string(s.must(teacherID, "GET /recap?format=csv", "").body), "No,NIS,NISN,Nama,L/P,1,", ",S/A,S,,S,–,", ",2.5,0,16.5,")
	wantParts(t, wordsOf(s.page(teacherID, "/recap?lang=id")), " 2,5 0 16,5 ")
	s.want(s.send(adminID, "POST /closings", `{"month":"2026-11"}`), http.StatusConflict, "not_now")
}

func TestCorrectionAfterClosingMakesTheNextRevision(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	for range 2 {
		s.must(adminID, "POST /closings", `{"month":"2026-11"}`)
	}
	first := s.sheet(november)
	printed := s.page(teacherID, "/recap?"+november)
	wantParts(t, printed, "Revision 1 · verification code "+first.Fingerprint)

	const note, fix = `{"user_id":9,"first":"2026-11-30","last":"2026-12-01","code":"sick"`, `{"user_id":9,"date":"2026-11-02","code":"sick","reason":"surat"}`
	s.want(s.send(teacherID, "POST /notes", note+`,"text":"demam"}`), http.StatusForbidden, "month_closed")
	s.want(s.send(adminID, "POST /notes", note+"}"), http.StatusBadRequest, "invalid_body")
	s.want(s.send(adminID, "DELETE /notes/1", ""), http.StatusForbidden, "month_closed")
	s.want(s.send(adminID, "PATCH /notes/1", `{"first":"2026-12-01","last":"2026-12-01"}`), http.StatusBadRequest, "invalid_body")
	s.must(teacherID, "POST /notes", `{"user_id":9,"first":"2026-12-01","code":"sick"}`)
	seq := s.must(adminID, "POST /notes", note+`,"text":"the letter stays"}`).doc["seq"]
	s.must(teacherID, "PATCH /notes/5", `{"last":"2026-12-02"}`)
	s.want(s.send(teacherID, "PATCH /notes/5", `{"first":"2026-12-01"}`), http.StatusForbidden, "month_closed")
	s.want(s.send(adminID, "PATCH /notes/5", `{"state":"withdrawn"}`), http.StatusBadRequest, "invalid_body")
	s.want(s.send(adminID, "PATCH /corrections/1", `{"code":"absent"}`), http.StatusBadRequest, "invalid_body")
	for range 2 {
		s.must(adminID, "POST /corrections", fix, "Idempotency-Key", key1)
	}

	second := s.sheet(november)
	if second.Revision != 2 || len(second.Revisions) != 2 || second.Fingerprint == first.Fingerprint {
		t.Errorf("after the correction: revision %d, %s of %+v", second.Revision, second.Fingerprint, second.Revisions)
	}
	if n := strings.Count(s.page(teacherID, "/recap?"+november), ` changed"`); n != 1 || second.Rows[2].Days[1][0] != "sick" {
		t.Errorf("%d cells differ", n)
	}
	if diff := cmp.Diff(cellsOf(printed), cellsOf(s.page(teacherID, "/recap?revision=1&"+november))); diff != "" {
		t.Errorf("revision 1 has changed: %s", diff)
	}
	wantParts(t, string(s.must(adminID, "GET /recap?format=csv&revision=1&"+november, "").body), ",X/3,1,"+first.Fingerprint)
	events := s.must(adminID, fmt.Sprint("GET /logs?after=", seq), "")
	wantParts(t, string(events.body), `"revision":2,"fingerprint":"`+second.Fingerprint)
	s.want(s.send(adminID, "GET /recap?revision=3&"+november, ""), http.StatusNotFound, "not_found")
}

func TestOtherChangesOfAClosedMonthAreADraftUntilItIsClosedAgain(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	const path = "/recap?" + november
	s.setClock("2026-11-30", "11:00")
	s.form(adminID, path, "", http.StatusConflict)
	s.setClock("2026-12-01", "07:00")
	s.form(adminID, path, "", http.StatusSeeOther)
	s.must(adminID, "POST /special-days", `{"name":"Libur","first":"2026-11-25","kind":"off"}`)
	s.must(adminID, "POST /corrections", `{"user_id":9,"date":"2026-11-02","code":"sick","reason":"signs no holiday"}`)
	wantParts(t, s.page(adminID, path), "Draft: changed since revision 1", "Save a new revision")
	wantParts(t, s.page(adminID, "/recap?month=2026-11"), "Changed since revision 1")
	wantParts(t, string(s.form(adminID, path, "", http.StatusBadRequest).body), `id="wrong-reason"`)
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3,"reason":"libur"}`)
	if got := s.sheet(november); got.Revision != 2 || got.Revisions[1].Reason != "libur" || got.Totals["school_days"] != 720 {
		t.Errorf("revision %d of %+v, %v", got.Revision, got.Revisions, got.Totals)
	}
}

func TestRevisionOutlivesItsGroupButNotAnErasedName(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	before := s.sheet(november)
	for _, request := range []string{"DELETE /users/7", "POST /users/7/erase", "DELETE /groups/3"} {
		s.must(adminID, request, "")
	}
	before.Rows[0].Name = "#7"
	if diff := cmp.Diff(before, s.sheet(november)); diff != "" {
		t.Error(diff)
	}
	s.want(s.send(adminID, "GET /recap?group_id=3&month=2026-10", ""), http.StatusNotFound, "not_found")
}

func TestRevisionThatFailsIsStoredByTheRetry(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.must(adminID, "POST /closings", `{"month":"2026-11"}`)
	s.node.set(func(n *fakeNode) {
		n.onPropose = func(r cluster.Request) error {
			if put, _ := r.Command.Body.(attendance.PutFact); put.Kind() == attendance.ClosingFact {
				return cluster.ErrNoLeader
			}
			return nil
		}
	})
	const fix = `{"user_id":9,"date":"2026-11-02","code":"sick","reason":"surat"}`
	s.want(s.send(adminID, "POST /corrections", fix, "Idempotency-Key", key1), http.StatusServiceUnavailable, "partly_done")
	if got := s.sheet(november); got.Revision != 0 || got.Fingerprint != "" {
		t.Errorf("changed letters have revision %d", got.Revision)
	}
	s.node.set(func(n *fakeNode) { n.onPropose = nil })
	s.must(adminID, "POST /corrections", fix, "Idempotency-Key", key1)
	if got := s.sheet(november); got.Revision != 2 {
		t.Errorf("revision %d after the retry", got.Revision)
	}
}

func TestInvalidRecapsAreRefused(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, query := range []string{
		"month=2026-13", "month=0001-01", "month=2026-11&from=2026-11-01", "from=2026-11-02&to=2026-11-01", "from=2025-01-01&to=2026-11-01", "from=x",
		"to=0001-01-01", "view=year", "view=days&from=2026-11-01", "revision=1", "group_id=1&view=totals&revision=1",
	} {
		s.want(s.send(adminID, "GET /recap?"+query, ""), http.StatusBadRequest, "invalid_query")
		s.want(s.do(adminID, "GET", "/recap?"+query, ""), http.StatusBadRequest, "")
	}
	s.want(s.send(adminID, "GET /recap?lang=de", ""), http.StatusBadRequest, "invalid_query")
	s.want(s.send(adminID, "POST /closings", `{"month":"November"}`), http.StatusBadRequest, "invalid_body")
	s.want(s.send(adminID, "POST /closings", `{"month":"2026-10","group_id":9}`), http.StatusNotFound, "not_found")
	for _, who := range []int{aniID, teacherID} {
		s.want(s.send(who, "GET /recap?group_id=2", ""), http.StatusForbidden, "forbidden")
	}
}

func TestWorkbookHasASheetForEachGroup(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PATCH /users/3", `{"name":"=1+1"}`)
	long := strings.Repeat("é", 40)
	for names, want := range map[[2]string][]string{
		{"x:1", "X?1"}: {"x-1", "X-1#2"}, {long, "'"}: {"-", long[:20] + "#1"},
	} {
		for i, name := range names {
			s.must(adminID, fmt.Sprint("PATCH /groups/", i+1), fmt.Sprintf(`{"name":%q}`, name))
		}
		if got := s.workbook(s.must(adminID, "GET /recap?format=xlsx", "").body).GetSheetList(); !slices.Equal(got, want) {
			t.Errorf("sheets %q, want %q", got, want)
		}
	}
	wantParts(t, string(s.must(adminID, "GET /recap?format=csv", "").body), ",'=1+1,")
	s.workbook(s.must(adminID, "GET /recap?format=xlsx&month=2020-01", "").body)
}

func TestRecapJobEqualsTheRecap(t *testing.T) {
	t.Parallel()
	w, jobs := newJobsWorld(t)
	s := school{w}
	run := func(query string) reply {
		started := s.must(adminID, "POST /reports/recap?"+query, "")
		if err := jobs.work(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s.get(adminID, started.Header.Get("Location")+"/result")
	}
	const query = "view=report_card&format=csv&lang=en"
	job, direct := run(query), s.must(adminID, "GET /recap?"+query, "")
	if !bytes.Equal(job.body, direct.body) || bytes.Count(job.body, []byte("\n")) != 4 {
		t.Errorf("job has %s, request %s", job.body, direct.body)
	}
	wantParts(t, job.Header.Get("Content-Disposition"), "recap-report_card-2026-07-01-2026-12-31.csv")
	if sheets := s.workbook(run("").body).GetSheetList(); len(sheets) != 2 {
		t.Errorf("sheets %q", sheets)
	}
	s.want(s.send(adminID, "POST /reports/recap?format=json", ""), http.StatusBadRequest, "invalid_query")
}
