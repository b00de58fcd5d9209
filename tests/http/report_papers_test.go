package http_test

import (
	"net/http"
	"strings"
	"testing"
)

// workbookWords returns the cells of a download's only worksheet, separated by spaces.
func (s school) workbookWords(who int, path string) string {
	s.t.Helper()
	file := s.get(who, path+"&lang=en")
	s.want(file, http.StatusOK, "")
	book := s.workbook(file.body)
	rows, err := book.GetRows(book.GetSheetName(0))
	if err != nil || book.SheetCount != 1 {
		s.t.Fatalf("%s has %d worksheets: %v", path, book.SheetCount, err)
	}
	var cells []string
	for _, row := range rows {
		cells = append(cells, row...)
	}
	return strings.Join(strings.Fields(strings.Join(cells, " ")), " ")
}

// newPapersSchool returns a school on 1 December. On 27 November, Ani of X-1 was sick and Citra of X-2 had leave. All
// were absent on the other days of November, except that the roll of X-2 was not taken on the 30th.
func newPapersSchool(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-27","code":"sick","text":"demam"}`)
	s.must(adminID, "POST /notes", `{"user_id":5,"first":"2026-11-27","code":"excused","text":"pernikahan"}`)
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-26","code":"excused","state":"requested"}`)
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-27","code":"on_duty"}`)
	s.setClock("2026-12-01", "06:00")
	s.token[adminID], s.token[teacherID] = "", ""
	s.callRolls(1, "2026-11-02", "2026-11-30")
	s.callRolls(2, "2026-11-02", "2026-11-28")
	return s
}

func TestAbsenteesOfAPastDayNameNoUnknownPupilAndNoReason(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	const path = "/recap/absentees?date="
	want := []string{"1 X-1 Ani S", "2 X-2 Citra I", "1 sick (S), 1 excused (I) and 0 absent (A), of 3 pupils"}
	s.wantWords(adminID, path+"2026-11-27", append(want, "Whole school", "!Budi", "!demam")...)
	wantParts(t, s.workbookWords(adminID, "/recap/absentees/excel?date=2026-11-27"), want...)

	s.wantWords(teacherID, path+"2026-11-27", "Your classes", "Ani S", "!Citra")
	s.wantWords(adminID, path+"2026-11-30", "not taken, so not on this list: X-2 (1)", "!Citra")
	s.wantWords(adminID, path+"2026-11-29", "No pupil had school")
	s.wantWords(adminID, path+"2026-12-01", "No attendance yet, so not on this list: X-1 (2), X-2 (1)")
	s.wantWords(adminID, path+"2020-01-06", "No class had school: 6 Jan 2020")
	s.want(s.get(adminID, path+"yesterday"), http.StatusBadRequest, "")
	s.want(s.get(adminID, path+"2026-12-02"), http.StatusBadRequest, "")
}

func TestSummaryHasOneRowForEachClass(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	const dates = "?from=2026-07-01&to=2026-12-31"
	wantParts(t, s.page(adminID, "/recap?view=totals"), "/recap/summary?from=2026-07-01", "/recap/absentees?date=")

	want := []string{"1 X-1 2 1 0 48 1 0", "2 X-2 1 0 1 23 0 0", "Total 3 1 1 71 1 0"}
	s.wantWords(adminID, "/recap/summary"+dates, append(want, "Semester 1, 2026/2027", "!Draft", "!Ani")...)
	wantParts(t, s.workbookWords(adminID, "/recap/summary/excel"+dates), want...)
	s.wantWords(adminID, "/recap/summary?month=2026-11", append(want, "Draft")...)

	// X-2 has one unknown day, and no percentage.
	s.wantWords(adminID, "/recap/summary?from=2026-11-30&to=2026-11-30", "2 X-2 1 0 0 0 0 0 1 Total")

	s.wantWords(teacherID, "/recap/summary"+dates, "Your classes", want[0], "!X-2", "!Whole school")
	s.wantWords(adminID, "/recap/summary?month=2020-01", "No class had school: January 2020")
	s.wantWords(teacherID, "/recap/summary?month=2020-01", "nothing that you may see")
	wantParts(t, s.workbookWords(adminID, "/recap/summary/excel?month=2020-01"), "No class had school")
}

func TestSemesterOfAPupilWhoHasLeftIncludesThePaperRegister(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	s.must(adminID, "POST /earlier-totals",
		`{"user_id":3,"last":"2026-10-31","sick":2,"excused":1,"absent":0}`)
	s.form(adminID, "/admin/people/3/active", "active=false&last_day=2026-11-30", http.StatusSeeOther)

	want := []string{
		"Class X-1", "From the paper register", "November 2026 1 0 24 0 0", "Total 3 1 24 0 0",
		"Counted up to 30 Nov 2026", "Homeroom teacher",
	}
	s.wantWords(adminID, "/people/3/semester", append(want, "!December", "!demam")...)
	wantParts(t, s.workbookWords(adminID, "/people/3/semester/excel?date=2026-11-01"), want...)
	s.want(s.get(teacherID, "/people/5/semester"), http.StatusForbidden, "")
}

func TestNotesOfAClassAreForThoseWhoMayReadThem(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	const path = "/recap/notes?month=2026-11&group_id="
	wantParts(t, s.page(teacherID, "/recap?month=2026-11&group_id=1"), "/recap/notes?")

	words := s.workbookWords(teacherID, path+"1")
	wantParts(t, words, "Ani 2026-11-27 2026-11-27 Sick approved demam", "Budi 2026-11-26 2026-11-26 Excused awaiting")
	wantAbsent(t, words, "pernikahan")
	s.want(s.get(teacherID, path+"2"), http.StatusForbidden, "")
	wantAbsent(t, s.workbookWords(adminID, "/recap/notes?month=2026-12&group_id=1"), "demam")
}

func TestPupilSeesHerOwnSemester(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	s.token[aniID] = ""
	s.wantWords(aniID, "/history", "This semester 1 sick 24 absent")
	wantParts(t, s.page(teacherID, "/people/3/days/2026-12-01"), `href="/people/3/semester?date=2026-12-01"`)
}

func TestAdministratorLearnsWhyASignatureHasNoName(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	const notice = `id="no-signer"`
	const sheet, summary = "/recap?group_id=1&month=2026-11", "/recap/summary?month=2026-11"
	for _, path := range []string{sheet, summary, "/month-end/2026-11/sheets"} {
		wantParts(t, s.page(adminID, path), notice)
	}
	wantAbsent(t, s.page(teacherID, sheet), notice)

	s.form(adminID, "/admin/letterhead", "principal=Sri", http.StatusSeeOther)
	wantAbsent(t, s.page(adminID, sheet), notice)
	wantAbsent(t, s.page(adminID, summary), notice)
	wantParts(t, s.page(adminID, "/recap?group_id=2&month=2026-11"), notice) // X-2 has no homeroom teacher.
}
