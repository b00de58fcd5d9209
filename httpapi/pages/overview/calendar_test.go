package overview_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wantOnFirstPages checks the first page of each role for some words.
func wantOnFirstPages(s world.School, mother world.Parent, words ...string) {
	s.T.Helper()
	s.WantWords(world.AniID, "/", words...)
	s.WantWords(world.TeacherID, "/", words...)
	for _, path := range []string{"/admin", "/dashboard", "/desk"} {
		s.WantWords(world.AdminID, path, words...)
	}
	for _, path := range []string{"/family", world.AnisPage} {
		mother.Open(path, http.StatusOK, words...)
	}
}

func TestEachFirstPageNamesSpecialHoursAndADayOff(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.Must(world.AdminID, "POST /special-days",
		`{"name":"Ramadan","first":"2026-11-23","last":"2026-12-23","kind":"hours",`+
			`"keep_days_off":true,"sessions":[{"start":"08:00","end":"12:00"}]}`)
	wantOnFirstPages(s, mother, "Ramadan · starts 08:00, ends 12:00")

	s.CheckInAt("09:05", world.BudiID, "in")
	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(`{"name":"Banjir","first":%q,"last":%q,"kind":"off"}`,
		world.Monday, world.Tuesday))
	wantOnFirstPages(s, mother, "No school today Banjir School resumes on Wednesday, 25 November, at 08:00")
	s.WantWords(world.TeacherID, "/", "1 from X-1 had already come", "Budi Arrived at 09:05",
		"!"+texttest.English(t, "agenda.complete"), "!Ramadan")
}

func TestDayOffOfOneClassIsNamedOnlyWhereItApplies(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /special-days",
		fmt.Sprintf(`{"name":"Wisata","first":%q,"kind":"off","groups":[1]}`, world.Monday))
	today := texttest.English(t, "dayoff.today")
	s.WantWords(world.AniID, "/", today+" Wisata")
	s.WantWords(world.CitraID, "/", "!Wisata")
	s.WantWords(world.TeacherID, "/", "Wisata · No school · only X-1", "!"+today)
	s.WantWords(world.AdminID, "/dashboard", "Wisata · No school · only X-1", "!"+today)
}

func TestSchoolHolidayIsNotLimitedToTheClassOfATeacherWhoWorks(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(`{"name":"Libur","first":%q,"kind":"off"}`, world.Monday))
	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(`{"name":"Raker","first":%q,"kind":"hours","groups":[%v],`+
		`"sessions":[{"start":"08:00","end":"12:00"}]}`, world.Monday, s.AddDepartment("Guru", "2")))
	s.WantWords(world.TeacherID, "/", "Raker · starts 08:00, ends 12:00", "Libur · No school",
		"!"+texttest.English(t, "calendar.only", "X-1"))
}

func TestPrincipalAndFrontDeskCloseTheSchoolForTodayOnly(t *testing.T) {
	t.Parallel()
	for duty, page := range map[string]string{"principal": "/desk/hours", "front_desk": "/desk"} {
		s := world.NewSchool(t)
		s.AddDepartment("Guru", "2")
		const closure = "closure=Banjir&key=" + world.Key1 + "&date="
		s.Form(world.TeacherID, "/desk/hours/close", closure+world.Monday, http.StatusForbidden)
		s.AssignDuty(duty)
		world.WantParts(t, s.Page(world.TeacherID, "/dashboard"), `href="/desk/hours?return=/dashboard"`)
		s.WantWords(world.TeacherID, page, "Close the school on 23 Nov 2026")

		for _, day := range []string{world.LastFriday, world.Tuesday} {
			s.Form(world.TeacherID, "/desk/hours/close", closure+day, http.StatusForbidden)
		}
		unnamed := s.Form(world.TeacherID, "/desk/hours/close", "closure=&date="+world.Monday, http.StatusBadRequest)
		world.WantParts(t, string(unnamed.Bytes), `id="wrong-closure"`, `value="14:15"`)
		forOneClass := fmt.Sprintf(`{"name":"A","first":%q,"kind":"off","keep_days_off":true,"groups":[1]}`,
			world.Monday)
		s.Want(s.Send(world.TeacherID, "POST /special-days", forOneClass), http.StatusForbidden, "")

		for range 2 {
			saved := s.Submit(world.TeacherID, "/desk/hours/close", closure+world.Monday+"&return=/dashboard",
				http.StatusSeeOther)
			world.WantParts(t, s.MessageAfter(world.TeacherID, saved), "Banjir · No school · Monday, 23 November 2026")
		}
		s.WantEntries("[Banjir]")
		s.WantAni(world.Monday, "no_school")
		s.WantDayMarks(world.TeacherID, world.Monday, "no_school")

		s.Press(world.TeacherID, page, "1")
		s.WantAni(world.Monday, "not_yet")

		s.Must(world.AdminID, "POST /special-days",
			fmt.Sprintf(`{"name":"Nyepi","first":%q,"kind":"off"}`, world.Monday))
		s.Form(world.TeacherID, "/desk/hours/delete", "delete=2", http.StatusForbidden)
	}
}

func TestClosureNamesTheGroupsThatKeepTheirHours(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("principal")
	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(
		`{"name":"Ujian","first":%q,"kind":"hours","groups":[1],"sessions":[{"start":"07:30","end":"11:00"}]}`,
		world.Monday))
	s.WantWords(world.TeacherID, "/desk/hours", "Today still counts for X-1")

	closure := "closure=Banjir&return=/dashboard&date=" + world.Monday
	saved := s.Submit(world.TeacherID, "/desk/hours/close", closure, http.StatusSeeOther)
	world.WantParts(t, s.MessageAfter(world.TeacherID, saved), "tetap memakai jam khususnya", "Banjir")
}

func TestCounsellorCannotCloseTheSchool(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("counsellor")
	s.Form(world.TeacherID, "/desk/hours/close", "closure=Banjir&date="+world.Monday, http.StatusForbidden)
	world.WantAbsent(t, s.Page(world.TeacherID, "/dashboard"), "/desk/hours")
}
