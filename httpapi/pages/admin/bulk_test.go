package admin_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestPartsOfAPrintoutNameEverybodyOnce(t *testing.T) {
	t.Parallel()
	s := world.NewBulkSchool(t)
	after := func(path, form string) string {
		return s.Get(world.AdminID, world.RunBulk(t, s, world.AdminID, path, form)).Header.Get("Location")
	}
	for _, first := range []string{
		after("/admin/cards/print", ""), after("/admin/links", ""), after(world.MonthEnd, "open=9999"),
		"/class-lists", "/recap?all=true&month=2026-11", "/recap?all=true&view=report_card",
	} {
		seen, parts := make(map[string]bool), 0
		for path := first; path != ""; parts++ {
			page := s.Page(world.AdminID, path)
			world.WantAbsent(t, page, "parts-changed")
			for _, name := range world.BulkPupilName.FindAllString(page, -1) {
				if seen[name] {
					t.Fatalf("%s repeats %s", path, name)
				}
				seen[name] = true
			}
			path = world.NextPartOf(page)
		}
		if len(seen) != world.BulkClasses*world.BulkClassSize || parts != 3 {
			t.Errorf("%s names %d pupils in %d parts", first, len(seen), parts)
		}
	}
	s.WantWords(world.AdminID, world.MonthEnd+"/sheets", "Total 1103",
		"!"+texttest.Phrase(t, "monthend.drafts", "drafts"))
	world.WantParts(t, s.Get(world.AdminID, world.MonthEnd+"/excel?part=2").Header.Get("Content-Disposition"),
		"-part-2-of-3.xlsx")

	second := world.NextPartOf(s.Page(world.AdminID, "/admin/links"))
	s.Node.SetUp(t, attendance.PutGroup{GroupID: 3, RemoveMembers: []uint64{world.FirstPupil}})
	s.WantWords(world.AdminID, second, "The lists have changed", "Pupils without a class: 1")
}

func TestRefusedJobShowsItsFormAgain(t *testing.T) {
	t.Parallel()
	s := world.NewBulkSchool(t)
	form := "on=2026-12-07&who=Citra&to.1=999"
	for class := range world.BulkClasses {
		form += fmt.Sprintf("&to.%d=0", 3+class)
	}
	refused := s.Get(world.AdminID, world.RunBulk(t, s, world.AdminID, "/admin/promotion", form))
	s.Want(refused, http.StatusUnprocessableEntity, "")
	world.WantParts(t, string(refused.Bytes), `value="2026-12-07"`, "citra@")
}

func TestPrincipalClosesALargeSchoolInAJob(t *testing.T) {
	t.Parallel()
	s := world.NewBulkSchool(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	s.Node.SetUp(t, settings.WiderPermissions.Put(true))
	s.Want(s.Get(world.TeacherID, world.RunBulk(t, s, world.TeacherID, world.MonthEnd, "open=1")),
		http.StatusConflict, "")
	s.WantWords(world.TeacherID, world.MonthEnd, "Close and print all",
		"!"+texttest.Phrase(t, "monthend.partly", "Closed so far"))

	job := world.RunBulk(t, s, world.TeacherID, world.MonthEnd, "open=9999")
	world.WantParts(t, s.Get(world.TeacherID, job).Header.Get("Location"), world.MonthEnd+"/sheets?did=closed")

	// The job of another user is as unknown as a job that a restart has lost.
	for _, path := range []string{job, "/admin/promotion?job=lost", "/admin/links?job=lost"} {
		lost := s.Get(world.AdminID, path+"&lang=en")
		s.Want(lost, http.StatusConflict, "")
		world.WantParts(t, string(lost.Bytes), "may have stopped before it was finished")
	}
}

// The job is lost after it has served Ani, so its page shows her card or slip, and offers to make Budi's.
func TestRetryOfAnInterruptedPrintoutKeepsItsPeople(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/admin/cards/print", "/admin/links"} {
		s := world.NewSchool(t)
		s.Form(world.AdminID, path+"?only=3-3", "", http.StatusSeeOther)
		s.WantPage(s.Get(world.AdminID, path+"?job=lost&only=3-4"), http.StatusConflict, `action="`+path+`?only=3-4"`)

		// From the menu, the button makes only the missing ones, and their printout says that it omits Ani.
		to := s.Form(world.AdminID, path+"?only=4-5", "", http.StatusSeeOther).Header.Get("Location")
		s.WantWords(world.AdminID, to, "This printout leaves out 1 other person")
	}
}
