package reports_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// rowsOfRecap returns the words of each row in the list of sheets.
func rowsOfRecap(page string) (rows []string) {
	for _, row := range world.RowPattern.FindAllStringSubmatch(page, -1) {
		rows = append(rows, world.WordsOf(row[2]))
	}
	return rows
}

func TestRecapListsAndClosesASchoolOfAnySize(t *testing.T) {
	t.Parallel()
	const size, classes = 100, recap.MaxCodes/30/100 + 2
	s := world.NewSchool(t)
	for class := range uint64(classes) {
		var bodies []attendance.Body
		join := attendance.Join{GroupID: 3 + class, DayRange: attendance.DayRange{Since: world.FirstOfNovember + 1}}
		join.DayRange.Until = join.DayRange.Since + 1
		for i := range uint64(size) {
			bodies = append(bodies, attendance.PutUser{
				Name: "Siswa", Email: fmt.Sprintf("%d.%d@sekolah.test", class, i), Role: attendance.Student,
				Active: new(true),
			})
			join.Users = append(join.Users, world.FirstPupil+class*size+i)
		}
		group := attendance.PutGroup{Name: fmt.Sprint("XI-", class+1), Kind: attendance.Class}
		call := attendance.RollCall{GroupID: join.GroupID, Day: join.Since, Session: 1, Missing: join.Users}
		s.Node.SetUpAll(t, append(bodies, group, join, attendance.PutFact{Content: call})...)
	}
	s.CallRolls(1, "2026-11-02", "2026-11-30")
	s.CallRolls(2, "2026-11-02", "2026-11-30")
	s.SetClock("2026-12-01", "07:00")

	last := fmt.Sprint("XI-", classes)
	for _, query := range []string{"month=2026-11", "view=report_card"} {
		page := s.Page(world.AdminID, "/recap?"+query)
		rows := rowsOfRecap(page)
		if len(rows) != classes+2 || !strings.Contains(rows[0], "2 pupils") || rows[classes+1] != last+" Show figures" {
			t.Fatalf("%s: %q", query, rows)
		}
		world.WantAbsent(t, page, "format=csv", "format=xlsx")
		world.WantParts(t, page, "all=true")
	}
	rows := rowsOfRecap(s.Page(world.AdminID, fmt.Sprint("/recap?view=totals&start=", classes+2)))
	if got := rows[classes+1]; got != last+" 0% attended · 100 pupils" {
		t.Errorf("figures of the last class: %s", got)
	}

	world.WantAbsent(t, s.Page(world.AdminID, "/month-end/2026-11"), "/excel")
	world.RunBulk(t, s, world.AdminID, "/month-end/2026-11", "")
	if got := s.Sheet(fmt.Sprint("month=2026-11&group_id=", classes+2)).Revision; got != 1 {
		t.Errorf("the last class has revision %d", got)
	}
}

func TestPercentageSaysWhatItIsOf(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	const want = "X/3 97% attended · 36 pupils" // They have missed 23 of 756 days.
	if list := rowsOfRecap(s.Page(world.AdminID, "/recap?month=2026-11")); !slices.Contains(list, want) {
		t.Errorf("the list lacks %q: %q", want, list)
	}
	world.WantParts(t, s.Page(world.TeacherID, "/recap?lang=id&view=totals&"+world.November),
		`class="percent">% tidak hadir<`)

	// The columns of 0.2.0 keep their names and places.
	lines := s.LinesOf(s.Must(world.TeacherID, "GET /recap?format=csv&lang=en&view=totals&"+world.November, "").Bytes)
	for i, want := range map[int]string{
		0: "No,NIS,NISN,Name,Sex,S,I,A,H,T,%,Class,Meaning of %",
		2: "2,0001,0051234501,Siswa 02,F,0,5,0,16,0,24,X/3,absent (S + I + A) on 5 of 21 days",
	} {
		if got := strings.Join(lines[i], ","); got != want {
			t.Errorf("line %d is %s", i, got)
		}
	}
}

func TestTeacherWithoutAClassHasNoRecap(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const tab = `<a href="/recap"`
	world.WantParts(t, s.Page(world.TeacherID, "/"), tab)
	s.Node.SetUp(t, attendance.PutUser{
		Name: "Piket", Email: "piket@sekolah.test", Role: attendance.Teacher, Active: new(true),
	})
	const other = 7
	s.Token[other] = world.SignToken(slices.Repeat([]byte{7}, 32), other, 0, 0, s.Clock.Now().AddDate(0, 0, 1))
	s.Must(world.AdminID, "POST /duties", `{"user_id":7,"kind":"front_desk","first":"`+world.Monday+`"}`)
	world.WantAbsent(t, s.Page(other, "/me"), `href="/recap"`)
	world.WantParts(t, s.Page(other, "/recap"), "You were not in charge of a class")
	s.Must(world.AdminID, "POST /duties", `{"user_id":7,"kind":"principal","first":"`+world.Monday+`"}`)
	world.WantParts(t, s.Page(other, "/me"), `href="/recap"`)
	world.WantParts(t, s.Page(other, "/recap"), "X-2")
}

func TestPrincipalSeesAllRecordsOnThePage(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.CitraID, "POST /checkins", `{"type":"in"}`)
	s.AssignDuty("front_desk")
	page := s.Page(world.TeacherID, "/records?date="+world.Monday)
	world.WantAbsent(t, page, "Citra")
	world.WantParts(t, page, "Download Excel")

	s.AssignDuty("principal")
	for _, query := range []string{"", "?q=cit", "?user_id=5"} {
		page := s.Page(world.TeacherID, "/records"+query)
		world.WantParts(t, page, "Citra")
		world.WantAbsent(t, page, texttest.English(t, "records.xlsx")) // the file would have fewer records than the page
	}
}

func TestFormerTeacherListsTheRecordsOfTheirDays(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	s.SetClock(world.Tuesday, "09:00")
	s.Node.SetUp(t, attendance.PutGroup{GroupID: 1, RemoveTeachers: []uint64{world.TeacherID}})
	world.WantParts(t, s.Page(world.TeacherID, "/records"), ">Ani<")
}
