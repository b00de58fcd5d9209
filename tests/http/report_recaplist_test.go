package http_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// rowsOfRecap returns the words of each row in the list of sheets.
func rowsOfRecap(page string) (rows []string) {
	for _, row := range rowPattern.FindAllStringSubmatch(page, -1) {
		rows = append(rows, wordsOf(row[2]))
	}
	return rows
}

func TestRecapListsAndClosesASchoolOfAnySize(t *testing.T) {
	t.Parallel()
	const size, classes = 100, recap.MaxCodes/30/100 + 2
	s := newSchool(t)
	for class := range uint64(classes) {
		var bodies []attendance.Body
		join := attendance.Join{GroupID: 3 + class, DayRange: attendance.DayRange{Since: firstOfNovember + 1}}
		join.DayRange.Until = join.DayRange.Since + 1
		for i := range uint64(size) {
			bodies = append(bodies, attendance.PutUser{
				Name: "Siswa", Email: fmt.Sprintf("%d.%d@sekolah.test", class, i), Role: attendance.Student,
				Active: new(true),
			})
			join.Users = append(join.Users, firstPupil+class*size+i)
		}
		group := attendance.PutGroup{Name: fmt.Sprint("XI-", class+1), Kind: attendance.Class}
		call := attendance.RollCall{GroupID: join.GroupID, Day: join.Since, Session: 1, Missing: join.Users}
		s.node.setUpAll(t, append(bodies, group, join, attendance.PutFact{Content: call})...)
	}
	s.callRolls(1, "2026-11-02", "2026-11-30")
	s.callRolls(2, "2026-11-02", "2026-11-30")
	s.setClock("2026-12-01", "07:00")

	last := fmt.Sprint("XI-", classes)
	for _, query := range []string{"month=2026-11", "view=report_card"} {
		page := s.page(adminID, "/recap?"+query)
		rows := rowsOfRecap(page)
		if len(rows) != classes+2 || !strings.Contains(rows[0], "2 pupils") || rows[classes+1] != last+" Show figures" {
			t.Fatalf("%s: %q", query, rows)
		}
		wantAbsent(t, page, "format=csv", "format=xlsx")
		wantParts(t, page, "all=true")
	}
	rows := rowsOfRecap(s.page(adminID, fmt.Sprint("/recap?view=totals&start=", classes+2)))
	if got := rows[classes+1]; got != last+" 0% attended · 100 pupils" {
		t.Errorf("figures of the last class: %s", got)
	}

	wantAbsent(t, s.page(adminID, "/month-end/2026-11"), "/excel")
	runBulk(t, s, adminID, "/month-end/2026-11", "")
	if got := s.sheet(fmt.Sprint("month=2026-11&group_id=", classes+2)).Revision; got != 1 {
		t.Errorf("the last class has revision %d", got)
	}
}

func TestPercentageSaysWhatItIsOf(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	const want = "X/3 97% attended · 36 pupils" // They have missed 23 of 756 days.
	if list := rowsOfRecap(s.page(adminID, "/recap?month=2026-11")); !slices.Contains(list, want) {
		t.Errorf("the list lacks %q: %q", want, list)
	}
	wantParts(t, s.page(teacherID, "/recap?lang=id&view=totals&"+november), `class="percent">% tidak hadir<`)

	// The columns of 0.2.0 keep their names and places.
	lines := s.linesOf(s.must(teacherID, "GET /recap?format=csv&lang=en&view=totals&"+november, "").body)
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
	s := newSchool(t)
	const tab = `<a href="/recap"`
	wantParts(t, s.page(teacherID, "/"), tab)
	s.node.setUp(t, attendance.PutUser{
		Name: "Piket", Email: "piket@sekolah.test", Role: attendance.Teacher, Active: new(true),
	})
	const other = 7
	s.token[other] = signToken(slices.Repeat([]byte{7}, 32), other, 0, 0, s.clock.Now().AddDate(0, 0, 1))
	s.must(adminID, "POST /duties", `{"user_id":7,"kind":"front_desk","first":"`+monday+`"}`)
	wantAbsent(t, s.page(other, "/me"), `href="/recap"`)
	wantParts(t, s.page(other, "/recap"), "You were not in charge of a class")
	s.must(adminID, "POST /duties", `{"user_id":7,"kind":"principal","first":"`+monday+`"}`)
	wantParts(t, s.page(other, "/me"), `href="/recap"`)
	wantParts(t, s.page(other, "/recap"), "X-2")
}

func TestPrincipalSeesAllRecordsOnThePage(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(citraID, "POST /checkins", `{"type":"in"}`)
	s.assignDuty("front_desk")
	page := s.page(teacherID, "/records?date="+monday)
	wantAbsent(t, page, "Citra")
	wantParts(t, page, "Download Excel")

	s.assignDuty("principal")
	for _, query := range []string{"", "?q=cit", "?user_id=5"} {
		page := s.page(teacherID, "/records"+query)
		wantParts(t, page, "Citra")
		wantAbsent(t, page, texttest.English(t, "records.xlsx")) // the file would have fewer records than the page
	}
}

func TestFormerTeacherListsTheRecordsOfTheirDays(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.must(aniID, "POST /checkins", `{"type":"in"}`)
	s.setClock(tuesday, "09:00")
	s.node.setUp(t, attendance.PutGroup{GroupID: 1, RemoveTeachers: []uint64{teacherID}})
	wantParts(t, s.page(teacherID, "/records"), ">Ani<")
}
