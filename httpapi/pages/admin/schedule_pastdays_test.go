package admin_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestDayOffInAClosedMonthIsAskedAboutAndStaysOnHome(t *testing.T) {
	t.Parallel()
	const changed = "November 2026 has changed since it was closed"
	s := world.NewSchool(t)
	s.CheckInAt("06:58", world.AniID, "in")
	s.CloseNovember()
	s.WantWords(world.AdminID, "/admin", "!"+changed)

	world.WantParts(t,
		s.Confirm(world.AdminID, "/admin/calendar", "name=Libur&kind=off&first=2026-11-21&last=2026-12-04"),
		"You entered: Saturday, 21 November 2026 – Friday, 4 December 2026",
		"10 school days: Saturday, 21 November 2026 – Wednesday, 2 December 2026.", "recorded on 1 day.",
		"closed month November 2026 (X-1, X-2)")

	s.TravelTo("2027-03-01")
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2027-03-01"}`)
	s.WantWords(world.AdminID, "/admin", changed, "closes it again: X-1, X-2")
	s.WantWords(world.TeacherID, "/dashboard", changed)
	s.WantWords(world.TeacherID, "/dashboard/changed", changed)
	world.WantParts(t, string(s.Do(world.TeacherID, "GET", "/dashboard/changed", "").Bytes), "data-final")

	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","reason":"libur"}`)
	s.WantWords(world.AdminID, "/admin", "!"+changed)
	world.WantParts(t, s.Confirm(world.AdminID, "/admin/calendar/delete", "delete=1"), "closed month November 2026")
	s.WantWords(world.AdminID, "/admin", changed)
}

func TestLaterFirstDayThatCountsNeedsTheNameOfAClosedMonth(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CloseNovember()
	form := "counts_from=2026-12-01&past_since=2026-11-01"
	world.WantParts(t, world.WordsOf(s.Posted("/admin/first-day", form, http.StatusOK)), "closed month November 2026")
	s.Form(world.AdminID, "/admin/first-day", "counts_from=2026-12-03", http.StatusOK)
	if s.Sheet("group_id=1&month=2026-11").Revision != 1 {
		t.Fatal("November has changed without a confirmation")
	}

	s.Form(world.AdminID, "/admin/first-day", form+"&closed.2026-11=on", http.StatusSeeOther)
	s.WantDayMarks(world.AniID, world.Monday, "no_school")
}

func TestCheckInsOfAMachineNeedTheNameOfAClosedMonth(t *testing.T) {
	t.Parallel()
	const asked = "closed month November 2026 (X-1)"
	w := world.NewWall(t).Add().Connect()
	w.CloseNovember()

	w.TouchAt(world.Monday, "06:50", "13")
	page := w.Do(world.AdminID, "POST", world.BundlePath+"/files", world.OnlyFile(w.Attlog()), "Content-Type",
		world.UploadMedia)
	w.Work()
	page = w.Form(world.AdminID, page.Header.Get("Location"), "since=2026-11-02", http.StatusSeeOther)
	preview := page.Header.Get("Location")
	w.Work()
	world.WantParts(t, w.Posted(preview, "apply=on", http.StatusOK), `href="`+preview+`"`)
	world.WantParts(t, w.Confirm(world.AdminID, preview, "apply=on"), asked)
	w.Work()
	w.WantAni(world.Monday, "present")

	w.TouchAt(world.Tuesday, "06:50", "13")
	w.TouchAt("2026-12-01", "06:50", "13")
	w.UploadLines()
	w.Form(world.AdminID, world.BundlePath, "decision=accept&since=2026-12-01", http.StatusSeeOther)
	w.Work()
	world.WantParts(t, w.Confirm(world.AdminID, world.BundlePath, "decision=accept&since=2026-11-02"), asked,
		"2 November 2026")
	w.Work()
	w.WantAni(world.Tuesday, "present")
}
