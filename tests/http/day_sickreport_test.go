package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const sickReport = "/history/sick"

func (s school) wantSickDay(who int, day string) {
	s.t.Helper()
	wantParts(s.t, s.page(who, sickReport), `value="`+day+`" checked`)
}

func TestStaffReportSickInTwoTaps(t *testing.T) {
	t.Parallel()
	for _, countsStaff := range []bool{true, false} {
		s := newRollMorning(t)
		s.node.setUp(t, settings.StaffAttendance.Put(countsStaff))
		for who, first := range map[int]string{teacherID: "/", sariID: "/", principalID: "/dashboard", adminID: "/me"} {
			wantParts(t, s.page(who, first), `href="`+sickReport+`"`)
			s.wantSickDay(who, monday)
			sent := s.form(who, "/history", tiles("sick", monday), http.StatusSeeOther)
			s.wantWords(who, sent.Header.Get("Location"), "Request sent.", "Sick leave waiting for")

			s.wantWords(who, sickReport, "Already entered: Sick", "23 Nov 2026 (awaiting a decision)")
			s.wantSickDay(who, tuesday)
		}
		s.wantWords(principalID, "/dashboard", "reported sick today")
	}
}

func TestSickReportSuggestsTheNextDayThatCanBeMissed(t *testing.T) {
	t.Parallel()
	s := newHomeroom(t)
	s.wantSickDay(sariID, monday)
	s.wantSickDay(tonoID, tuesday) // He has checked in.
	s.setClock(monday, "20:00")
	s.wantSickDay(sariID, tuesday)
	s.setClock("2026-11-29", "09:00")
	s.wantSickDay(sariID, "2026-11-30")
}

func TestSickReportWithoutADayKeepsItsRemark(t *testing.T) {
	t.Parallel()
	s := newHomeroom(t)
	refused := s.form(sariID, "/history", tiles("sick")+"&text=demam", http.StatusBadRequest)
	wantParts(t, string(refused.body), `id="wrong-when"`, `value="demam"`)
}

func TestWaitingReportStaysWithThePrincipal(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.reportSick(aniID, 0)
	s.setClock("2026-11-27", "07:00")
	s.wantWords(principalID, "/dashboard", "1 request waits for a teacher Ani · X-1 reported sick 23 Nov 2026")

	s.must(teacherID, "PATCH /notes/1", `{"state":"approved"}`)
	s.wantWords(principalID, "/dashboard", "!"+texttest.Phrase(t, "board.with_teachers", "for a teacher"))
}
