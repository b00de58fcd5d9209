package reports_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

// workbookWords returns the cells of a download's only worksheet, separated by spaces.
func workbookWords(s world.School, who int, path string) string {
	s.T.Helper()
	file := s.Get(who, path+"&lang=en")
	s.Want(file, http.StatusOK, "")
	book := s.Workbook(file.Bytes)
	rows, err := book.GetRows(book.GetSheetName(0))
	if err != nil || book.SheetCount != 1 {
		s.T.Fatalf("%s has %d worksheets: %v", path, book.SheetCount, err)
	}
	var cells []string
	for _, row := range rows {
		cells = append(cells, row...)
	}
	return strings.Join(strings.Fields(strings.Join(cells, " ")), " ")
}

func TestAbsenteesOfAPastDayNameNoUnknownPupilAndNoReason(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	const path = "/recap/absentees?date="
	want := []string{"1 X-1 Ani S", "2 X-2 Citra I", "1 sick (S), 1 excused (I) and 0 absent (A), of 3 pupils"}
	s.WantWords(world.AdminID, path+"2026-11-27", append(want, "Whole school", "!Budi", "!demam")...)
	world.WantParts(t, workbookWords(s, world.AdminID, "/recap/absentees/excel?date=2026-11-27"), want...)

	s.WantWords(world.TeacherID, path+"2026-11-27", "Your classes", "Ani S", "!Citra")
	s.WantWords(world.AdminID, path+"2026-11-30", "not taken, so not on this list: X-2 (1)", "!Citra")
	s.WantWords(world.AdminID, path+"2026-11-29", "No pupil had school")
	s.WantWords(world.AdminID, path+"2026-12-01", "No attendance yet, so not on this list: X-1 (2), X-2 (1)")
	s.WantWords(world.AdminID, path+"2020-01-06", "No class had school: 6 Jan 2020")
	s.Want(s.Get(world.AdminID, path+"yesterday"), http.StatusBadRequest, "")
	s.Want(s.Get(world.AdminID, path+"2026-12-02"), http.StatusBadRequest, "")
}

func TestSummaryHasOneRowForEachClass(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	const dates = "?from=2026-07-01&to=2026-12-31"
	world.WantParts(t, s.Page(world.AdminID, "/recap?view=totals"), "/recap/summary?from=2026-07-01",
		"/recap/absentees?date=")

	want := []string{"1 X-1 2 1 0 48 1 0", "2 X-2 1 0 1 23 0 0", "Total 3 1 1 71 1 0"}
	s.WantWords(world.AdminID, "/recap/summary"+dates, append(want, "Semester 1, 2026/2027", "!Draft", "!Ani")...)
	world.WantParts(t, workbookWords(s, world.AdminID, "/recap/summary/excel"+dates), want...)
	s.WantWords(world.AdminID, "/recap/summary?month=2026-11", append(want, "Draft")...)

	// X-2 has one unknown day, and no percentage.
	s.WantWords(world.AdminID, "/recap/summary?from=2026-11-30&to=2026-11-30", "2 X-2 1 0 0 0 0 0 1 Total")

	s.WantWords(world.TeacherID, "/recap/summary"+dates, "Your classes", want[0], "!X-2", "!Whole school")
	s.WantWords(world.AdminID, "/recap/summary?month=2020-01", "No class had school: January 2020")
	s.WantWords(world.TeacherID, "/recap/summary?month=2020-01", "nothing that you may see")
	world.WantParts(t, workbookWords(s, world.AdminID, "/recap/summary/excel?month=2020-01"), "No class had school")
}

func TestSemesterOfAPupilWhoHasLeftIncludesThePaperRegister(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	s.Must(world.AdminID, "POST /earlier-totals",
		`{"user_id":3,"last":"2026-10-31","sick":2,"excused":1,"absent":0}`)
	s.Form(world.AdminID, "/admin/people/3/active", "active=false&last_day=2026-11-30", http.StatusSeeOther)

	want := []string{
		"Class X-1", "From the paper register", "November 2026 1 0 24 0 0", "Total 3 1 24 0 0",
		"Counted up to 30 Nov 2026", "Homeroom teacher",
	}
	s.WantWords(world.AdminID, "/people/3/semester", append(want, "!December", "!demam")...)
	world.WantParts(t, workbookWords(s, world.AdminID, "/people/3/semester/excel?date=2026-11-01"), want...)
	s.Want(s.Get(world.TeacherID, "/people/5/semester"), http.StatusForbidden, "")
}

func TestNotesOfAClassAreForThoseWhoMayReadThem(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	const path = "/recap/notes?month=2026-11&group_id="
	world.WantParts(t, s.Page(world.TeacherID, "/recap?month=2026-11&group_id=1"), "/recap/notes?")

	words := workbookWords(s, world.TeacherID, path+"1")
	world.WantParts(t, words, "Ani 2026-11-27 2026-11-27 Sick approved demam",
		"Budi 2026-11-26 2026-11-26 Excused awaiting")
	world.WantAbsent(t, words, "pernikahan")
	s.Want(s.Get(world.TeacherID, path+"2"), http.StatusForbidden, "")
	world.WantAbsent(t, workbookWords(s, world.AdminID, "/recap/notes?month=2026-12&group_id=1"), "demam")
}

func TestPupilSeesHerOwnSemester(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	s.Token[world.AniID] = ""
	s.WantWords(world.AniID, "/history", "This semester 1 sick 24 absent")
	world.WantParts(t, s.Page(world.TeacherID, "/people/3/days/2026-12-01"),
		`href="/people/3/semester?date=2026-12-01"`)
}

func TestAdministratorLearnsWhyASignatureHasNoName(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	const notice = `id="no-signer"`
	const sheet, summary = "/recap?group_id=1&month=2026-11", "/recap/summary?month=2026-11"
	for _, path := range []string{sheet, summary, "/month-end/2026-11/sheets"} {
		world.WantParts(t, s.Page(world.AdminID, path), notice)
	}
	world.WantAbsent(t, s.Page(world.TeacherID, sheet), notice)

	s.Form(world.AdminID, "/admin/letterhead", "principal=Sri", http.StatusSeeOther)
	world.WantAbsent(t, s.Page(world.AdminID, sheet), notice)
	world.WantAbsent(t, s.Page(world.AdminID, summary), notice)
	world.WantParts(t, s.Page(world.AdminID, "/recap?group_id=2&month=2026-11"), notice) // X-2 has no homeroom teacher.
}
