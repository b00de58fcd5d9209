package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wantOnFirstPages checks the first page of each role for some words.
func (s school) wantOnFirstPages(mother parent, words ...string) {
	s.t.Helper()
	s.wantWords(aniID, "/", words...)
	s.wantWords(teacherID, "/", words...)
	for _, path := range []string{"/admin", "/dashboard", "/desk"} {
		s.wantWords(adminID, path, words...)
	}
	for _, path := range []string{"/family", anisPage} {
		mother.open(path, http.StatusOK, words...)
	}
}

func TestEachFirstPageNamesSpecialHoursAndADayOff(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.must(adminID, "POST /special-days", `{"name":"Ramadan","first":"2026-11-23","last":"2026-12-23","kind":"hours",`+
		`"keep_days_off":true,"sessions":[{"start":"08:00","end":"12:00"}]}`)
	s.wantOnFirstPages(mother, "Ramadan · starts 08:00, ends 12:00")

	s.checkInAt("09:05", budiID, "in")
	s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Banjir","first":%q,"last":%q,"kind":"off"}`,
		monday, tuesday))
	s.wantOnFirstPages(mother, "No school today Banjir School resumes on Wednesday, 25 November, at 08:00")
	s.wantWords(teacherID, "/", "1 from X-1 had already come", "Budi Arrived at 09:05",
		"!"+texttest.English(t, "agenda.complete"), "!Ramadan")
}

func TestDayOffOfOneClassIsNamedOnlyWhereItApplies(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Wisata","first":%q,"kind":"off","groups":[1]}`, monday))
	today := texttest.English(t, "dayoff.today")
	s.wantWords(aniID, "/", today+" Wisata")
	s.wantWords(citraID, "/", "!Wisata")
	s.wantWords(teacherID, "/", "Wisata · No school · only X-1", "!"+today)
	s.wantWords(adminID, "/dashboard", "Wisata · No school · only X-1", "!"+today)
}

func TestSchoolHolidayIsNotLimitedToTheClassOfATeacherWhoWorks(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Libur","first":%q,"kind":"off"}`, monday))
	s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Raker","first":%q,"kind":"hours","groups":[%v],`+
		`"sessions":[{"start":"08:00","end":"12:00"}]}`, monday, s.addDepartment("Guru", "2")))
	s.wantWords(teacherID, "/", "Raker · starts 08:00, ends 12:00", "Libur · No school",
		"!"+texttest.English(t, "calendar.only", "X-1"))
}

func TestPrincipalAndFrontDeskCloseTheSchoolForTodayOnly(t *testing.T) {
	t.Parallel()
	for duty, page := range map[string]string{"principal": "/desk/hours", "front_desk": "/desk"} {
		s := newSchool(t)
		s.addDepartment("Guru", "2")
		const closure = "closure=Banjir&key=" + key1 + "&date="
		s.form(teacherID, "/desk/hours/close", closure+monday, http.StatusForbidden)
		s.assignDuty(duty)
		wantParts(t, s.page(teacherID, "/dashboard"), `href="/desk/hours?return=/dashboard"`)
		s.wantWords(teacherID, page, "Close the school on 23 Nov 2026")

		for _, day := range []string{lastFriday, tuesday} {
			s.form(teacherID, "/desk/hours/close", closure+day, http.StatusForbidden)
		}
		unnamed := s.form(teacherID, "/desk/hours/close", "closure=&date="+monday, http.StatusBadRequest)
		wantParts(t, string(unnamed.body), `id="wrong-closure"`, `value="14:15"`)
		forOneClass := fmt.Sprintf(`{"name":"A","first":%q,"kind":"off","keep_days_off":true,"groups":[1]}`, monday)
		s.want(s.send(teacherID, "POST /special-days", forOneClass), http.StatusForbidden, "")

		for range 2 {
			saved := s.submit(teacherID, "/desk/hours/close", closure+monday+"&return=/dashboard", http.StatusSeeOther)
			wantParts(t, s.messageAfter(teacherID, saved), "Banjir · No school · Monday, 23 November 2026")
		}
		s.wantEntries("[Banjir]")
		s.wantAni(monday, "no_school")
		s.wantDayMarks(teacherID, monday, "no_school")

		s.press(teacherID, page, "1")
		s.wantAni(monday, "not_yet")

		s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Nyepi","first":%q,"kind":"off"}`, monday))
		s.form(teacherID, "/desk/hours/delete", "delete=2", http.StatusForbidden)
	}
}

func TestClosureNamesTheGroupsThatKeepTheirHours(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("principal")
	s.must(adminID, "POST /special-days", fmt.Sprintf(
		`{"name":"Ujian","first":%q,"kind":"hours","groups":[1],"sessions":[{"start":"07:30","end":"11:00"}]}`, monday))
	s.wantWords(teacherID, "/desk/hours", "Today still counts for X-1")

	closure := "closure=Banjir&return=/dashboard&date=" + monday
	saved := s.submit(teacherID, "/desk/hours/close", closure, http.StatusSeeOther)
	wantParts(t, s.messageAfter(teacherID, saved), "tetap memakai jam khususnya", "Banjir")
}

func TestCounsellorCannotCloseTheSchool(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("counsellor")
	s.form(teacherID, "/desk/hours/close", "closure=Banjir&date="+monday, http.StatusForbidden)
	wantAbsent(t, s.page(teacherID, "/dashboard"), "/desk/hours")
}
