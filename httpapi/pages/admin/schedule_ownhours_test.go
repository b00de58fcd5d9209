package admin_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestPageSetsTwoSessionsAndNightsFromAFirstDayOn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("07:20", world.AniID, "in")
	split := world.SessionForm(1, "07:00", "12:00") + world.SessionForm(2, "13:00",
		"16:00") + "1.end.4=11:00&since=" + world.Tuesday
	for range 2 { // the second is a retry
		s.Form(world.AdminID, world.ClassHours, split+"&key="+world.Key1, http.StatusSeeOther)
	}
	s.Form(world.AdminID, "/admin/hours/own?group_id=2", split, http.StatusSeeOther)
	nights := world.SessionForm(1, "22:00", "06:00") + "since=2026-11-25&through=2026-11-26"
	s.Form(world.AdminID, world.AnisHours, nights, http.StatusSeeOther)
	s.WantCount("assignments", 4)
	s.WantCount("schedules", 3)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/time?q=citra")),
		"X-1, X-2 From 24 Nov 2026: Monday–Thursday 07:00–12:00, 13:00–16:00; Friday 07:00–11:00, 13:00–16:00",
		"Ani From 25 Nov 2026: Monday–Friday 22:00–06:00 From 27 Nov 2026: the usual hours", "Citra X-2")

	s.SetClock("2026-11-26", "12:00")
	world.WantParts(t, s.Page(world.AdminID, world.ClassHours),
		`name="2.start" value="13:00"`, `name="1.end.4" value="11:00"`)
	s.Form(world.AdminID, world.ClassHours, "usual_from=2026-11-30", http.StatusSeeOther)
	s.SetClock("2026-11-30", "18:00")
	want := strings.ReplaceAll("late 20, ?/?, ?, ?, ?/?, no_school, no_school, ?", "?", world.Unknown)
	if got := s.DayMarks("user_id=3&from=" + world.Monday + "&to=2026-11-30"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	world.WantParts(t, world.WordsOf(timeCard(s, "others", "")), "to set its hours. X-1 X-2 X-2 Monday–Thursday")
}

func TestHoursChangePastAttendanceCodesOnlyAfterAConfirmation(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("07:20", world.AniID, "in")
	s.CheckInAt("07:25", world.BudiID, "in")
	later := world.SessionForm(1, "07:30", "14:15") + "since=" + world.Monday
	s.SetClock(world.Tuesday, "06:00")
	world.WantParts(t, s.Confirm(world.AdminID, world.ClassHours, later),
		"Nothing has been saved", "past days of 2 people. 1 school day: Monday, 23 November 2026.")
	s.WantDayMarks(world.AniID, world.Monday, "present")

	// The same first day replaces the entry and its schedule.
	s.Confirm(world.AdminID, world.ClassHours, world.SessionForm(1, "07:10", "14:15")+"since="+world.Monday)
	s.WantDayMarks(world.BudiID, world.Monday, "late 15")
	s.WantCount("assignments", 2)
	s.WantCount("schedules", 2)
	s.Form(world.AdminID, world.ClassHours, "usual_from="+world.Monday, http.StatusOK)
	s.Confirm(world.AdminID, world.ClassHours, "delete=3")
	s.WantDayMarks(world.AniID, world.Monday, "late 20")
	s.WantCount("schedules", 1)

	s.SetClock("2026-12-01", "06:00")
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11"}`)
	world.WantParts(t, s.Confirm(world.AdminID, world.AnisHours, later),
		"2 school days", "closed month November 2026 (X-1)") // also Saturday
}

func TestEndOfHoursKeepsTheShorterOnesThatBeganWithThem(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, world.ClassHours, world.SessionForm(1, "09:00", "14:00")+"since="+world.Tuesday,
		http.StatusSeeOther)
	split := world.SessionForm(1, "07:00", "12:00") + world.SessionForm(2, "13:00", "16:00")
	s.Form(world.AdminID, world.ClassHours, split+"since="+world.Tuesday+"&through="+world.Tuesday, http.StatusSeeOther)
	s.SetClock("2026-11-25", "18:00")
	s.Form(world.AdminID, world.ClassHours, "usual_from="+world.Friday, http.StatusSeeOther)
	s.WantDayMarks(world.AniID, world.Tuesday, world.BothUnknown)
}

func TestDepartmentHoursThatMissItsPupilsAreRefusedOrMarked(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	hours := world.SessionForm(1, "08:00", "16:00") + "1.day.5=on&since=" + world.Tuesday
	placement := fmt.Sprint("/admin/hours/own?group_id=", s.AddDepartment("PKL", "3"))
	world.WantParts(t, string(s.Form(world.AdminID, placement, hours, http.StatusBadRequest).Bytes),
		`id="wrong-replaces_class"`)
	s.WantCount("assignments", 1)
	s.Form(world.AdminID, placement, hours+"&replaces_class=on", http.StatusSeeOther)

	for name, members := range map[string]string{"Guru": "2", "Paduan": "2,4"} {
		s.Form(world.AdminID, fmt.Sprint("/admin/hours/own?group_id=", s.AddDepartment(name, members)), hours,
			http.StatusSeeOther)
	}
	const week = " From 24 Nov 2026: Monday–Saturday 08:00–16:00 "
	world.WantParts(t, world.WordsOf(timeCard(s, "others", "")),
		"Guru"+week+"Paduan"+week+"· the class week stays PKL"+week+"· replaces the class week")

	s.SetClock("2026-11-28", "18:00")
	s.WantAni("2026-11-28", world.Unknown)
}

func TestDeactivatedMemberDoesNotJustifyDepartmentHours(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const graduate = 7
	s.Must(world.AdminID, "POST /users", `{"name":"Dewi","role":"student"}`)
	dormitory := fmt.Sprint("/admin/hours/own?group_id=", s.AddDepartment("Asrama", fmt.Sprint("3,", graduate)))
	s.Node.SetUp(t, attendance.DeactivateUser{UserID: graduate})
	refusal := s.Form(world.AdminID, dormitory, world.SessionForm(1, "04:30", "05:30")+"since="+world.Tuesday,
		http.StatusBadRequest)
	world.WantParts(t, string(refusal.Bytes), `id="wrong-replaces_class"`)
}

func TestInvalidHoursAreMarkedAtTheirField(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	placement := fmt.Sprint("/admin/hours/own?group_id=", s.AddDepartment("PKL", "3"))
	morning, since := world.SessionForm(1, "07:00", "12:00"), "since="+world.Tuesday
	s.Form(world.AdminID, placement, morning+since+"&replaces_class=on", http.StatusSeeOther)
	before := s.Node.Proposals()
	for field, body := range map[string]string{
		"1.start":        world.SessionForm(1, "", "12:00") + since,
		"1.end":          world.SessionForm(1, "07:00", "02:15") + since,
		"1.tolerance":    "1.start=07:00&1.end=12:00&1.tolerance=-1&" + since,
		"1.absent_from":  morning + "1.absent_from=13:00&" + since,
		"1.days":         "1.start=07:00&1.end=12:00&1.tolerance=0&" + since,
		"1.end.4":        morning + "1.end.4=06:00&" + since,
		"2.start":        morning + world.SessionForm(2, "11:00", "16:00") + since,
		"2.start.1":      morning + world.SessionForm(2, "13:00", "16:00") + "2.start.1=11:59&" + since,
		"2.end":          morning + world.SessionForm(2, "22:00", "08:00") + since,
		"since":          morning,
		"through":        morning + since + "&through=" + world.Monday,
		"usual_from":     "usual_from=",
		"replaces_class": morning + "since=" + world.Friday,
	} {
		page := string(s.Form(world.AdminID, placement, body, http.StatusBadRequest).Bytes)
		if !strings.Contains(page, `id="wrong-`+field+`"`) || strings.Count(page, `class="wrong"`) != 1 {
			t.Errorf("%s is not the one marked field: %s", field, world.WordsOf(page))
		}
	}
	if s.Node.Proposals() != before {
		t.Error("invalid hours were proposed")
	}
	s.Form(world.AdminID, "/admin/hours/own?user_id=99", morning+since, http.StatusNotFound)
}
