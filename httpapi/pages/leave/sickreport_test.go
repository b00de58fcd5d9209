package leave_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const sickReport = "/history/sick"

func wantSickDay(s world.School, who int, day string) {
	s.T.Helper()
	world.WantParts(s.T, s.Page(who, sickReport), `value="`+day+`" checked`)
}

func TestStaffReportSickInTwoTaps(t *testing.T) {
	t.Parallel()
	for _, countsStaff := range []bool{true, false} {
		s := world.NewRollMorning(t)
		s.Node.SetUp(t, settings.StaffAttendance.Put(countsStaff))
		for who, first := range map[int]string{
			world.TeacherID: "/", world.SariID: "/", world.PrincipalID: "/dashboard", world.AdminID: "/me",
		} {
			world.WantParts(t, s.Page(who, first), `href="`+sickReport+`"`)
			wantSickDay(s, who, world.Monday)
			sent := s.Form(who, "/history", world.Tiles("sick", world.Monday), http.StatusSeeOther)
			s.WantWords(who, sent.Header.Get("Location"), "Request sent.", "Sick leave waiting for")

			s.WantWords(who, sickReport, "Already entered: Sick", "23 Nov 2026 (awaiting a decision)")
			wantSickDay(s, who, world.Tuesday)
		}
		s.WantWords(world.PrincipalID, "/dashboard", "reported sick today")
	}
}

func TestSickReportSuggestsTheNextDayThatCanBeMissed(t *testing.T) {
	t.Parallel()
	s := world.NewHomeroom(t)
	wantSickDay(s, world.SariID, world.Monday)
	wantSickDay(s, world.TonoID, world.Tuesday) // He has checked in.
	s.SetClock(world.Monday, "20:00")
	wantSickDay(s, world.SariID, world.Tuesday)
	s.SetClock("2026-11-29", "09:00")
	wantSickDay(s, world.SariID, "2026-11-30")
}

func TestSickReportWithoutADayKeepsItsRemark(t *testing.T) {
	t.Parallel()
	s := world.NewHomeroom(t)
	refused := s.Form(world.SariID, "/history", world.Tiles("sick")+"&text=demam", http.StatusBadRequest)
	world.WantParts(t, string(refused.Bytes), `id="wrong-when"`, `value="demam"`)
}

func TestWaitingReportStaysWithThePrincipal(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.ReportSick(world.AniID, 0)
	s.SetClock("2026-11-27", "07:00")
	s.WantWords(world.PrincipalID, "/dashboard", "1 request waits for a teacher Ani · X-1 reported sick 23 Nov 2026")

	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	s.WantWords(world.PrincipalID, "/dashboard", "!"+texttest.Phrase(t, "board.with_teachers", "for a teacher"))
}
