package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

const classHours, anisHours = "/admin/hours/own?group_id=1", "/admin/hours/own?user_id=3"

// sessionForm returns the fields of a session from Monday to Friday.
func sessionForm(number int, start, end string) string {
	fields := "N.start=" + start + "&N.end=" + end + "&N.tolerance=10&" +
		"N.day.0=on&N.day.1=on&N.day.2=on&N.day.3=on&N.day.4=on&"
	return strings.ReplaceAll(fields, "N", fmt.Sprint(number))
}

func (s school) wantCount(collection string, want int) {
	s.t.Helper()
	if got, _ := s.must(adminID, "GET /"+collection, "").doc["items"].([]any); len(got) != want {
		s.t.Errorf("%d %s, want %d: %v", len(got), collection, want, got)
	}
}

func TestPageSetsTwoSessionsAndNightsFromAFirstDayOn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("07:20", aniID, "in")
	split := sessionForm(1, "07:00", "12:00") + sessionForm(2, "13:00", "16:00") + "1.end.4=11:00&since=" + tuesday
	for range 2 { // the second is a retry
		s.form(adminID, classHours, split+"&key="+key1, http.StatusSeeOther)
	}
	s.form(adminID, "/admin/hours/own?group_id=2", split, http.StatusSeeOther)
	nights := sessionForm(1, "22:00", "06:00") + "since=2026-11-25&through=2026-11-26"
	s.form(adminID, anisHours, nights, http.StatusSeeOther)
	s.wantCount("assignments", 4)
	s.wantCount("schedules", 3)
	wantParts(t, wordsOf(s.page(adminID, "/admin/time?q=citra")),
		"X-1, X-2 From 24 Nov 2026: Monday–Thursday 07:00–12:00, 13:00–16:00; Friday 07:00–11:00, 13:00–16:00",
		"Ani From 25 Nov 2026: Monday–Friday 22:00–06:00 From 27 Nov 2026: the usual hours", "Citra X-2")

	s.setClock("2026-11-26", "12:00")
	wantParts(t, s.page(adminID, classHours),
		`name="2.start" value="13:00"`, `name="1.end.4" value="11:00"`)
	s.form(adminID, classHours, "usual_from=2026-11-30", http.StatusSeeOther)
	s.setClock("2026-11-30", "18:00")
	want := strings.ReplaceAll("late 20, ?/?, ?, ?, ?/?, no_school, no_school, ?", "?", unknown)
	if got := s.dayMarks("user_id=3&from=" + monday + "&to=2026-11-30"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	wantParts(t, wordsOf(s.timeCard("others", "")), "to set its hours. X-1 X-2 X-2 Monday–Thursday")
}

func TestHoursChangePastAttendanceCodesOnlyAfterAConfirmation(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("07:20", aniID, "in")
	s.checkInAt("07:25", budiID, "in")
	later := sessionForm(1, "07:30", "14:15") + "since=" + monday
	s.setClock(tuesday, "06:00")
	wantParts(t, s.confirm(adminID, classHours, later),
		"Nothing has been saved", "past days of 2 people. 1 school day: Monday, 23 November 2026.")
	s.wantDayMarks(aniID, monday, "present")

	// The same first day replaces the entry and its schedule.
	s.confirm(adminID, classHours, sessionForm(1, "07:10", "14:15")+"since="+monday)
	s.wantDayMarks(budiID, monday, "late 15")
	s.wantCount("assignments", 2)
	s.wantCount("schedules", 2)
	s.form(adminID, classHours, "usual_from="+monday, http.StatusOK)
	s.confirm(adminID, classHours, "delete=3")
	s.wantDayMarks(aniID, monday, "late 20")
	s.wantCount("schedules", 1)

	s.setClock("2026-12-01", "06:00")
	s.must(adminID, "POST /closings", `{"month":"2026-11"}`)
	wantParts(t, s.confirm(adminID, anisHours, later),
		"2 school days", "closed month November 2026 (X-1)") // also Saturday
}

func TestEndOfHoursKeepsTheShorterOnesThatBeganWithThem(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, classHours, sessionForm(1, "09:00", "14:00")+"since="+tuesday, http.StatusSeeOther)
	split := sessionForm(1, "07:00", "12:00") + sessionForm(2, "13:00", "16:00")
	s.form(adminID, classHours, split+"since="+tuesday+"&through="+tuesday, http.StatusSeeOther)
	s.setClock("2026-11-25", "18:00")
	s.form(adminID, classHours, "usual_from="+friday, http.StatusSeeOther)
	s.wantDayMarks(aniID, tuesday, bothUnknown)
}

func TestDepartmentHoursThatMissItsPupilsAreRefusedOrMarked(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	hours := sessionForm(1, "08:00", "16:00") + "1.day.5=on&since=" + tuesday
	placement := fmt.Sprint("/admin/hours/own?group_id=", s.addDepartment("PKL", "3"))
	wantParts(t, string(s.form(adminID, placement, hours, http.StatusBadRequest).body), `id="wrong-replaces_class"`)
	s.wantCount("assignments", 1)
	s.form(adminID, placement, hours+"&replaces_class=on", http.StatusSeeOther)

	for name, members := range map[string]string{"Guru": "2", "Paduan": "2,4"} {
		s.form(adminID, fmt.Sprint("/admin/hours/own?group_id=", s.addDepartment(name, members)), hours,
			http.StatusSeeOther)
	}
	const week = " From 24 Nov 2026: Monday–Saturday 08:00–16:00 "
	wantParts(t, wordsOf(s.timeCard("others", "")),
		"Guru"+week+"Paduan"+week+"· the class week stays PKL"+week+"· replaces the class week")

	s.setClock("2026-11-28", "18:00")
	s.wantAni("2026-11-28", unknown)
}

func TestDeactivatedMemberDoesNotJustifyDepartmentHours(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const graduate = 7
	s.must(adminID, "POST /users", `{"name":"Dewi","role":"student"}`)
	dormitory := fmt.Sprint("/admin/hours/own?group_id=", s.addDepartment("Asrama", fmt.Sprint("3,", graduate)))
	s.node.setUp(t, attendance.DeactivateUser{UserID: graduate})
	refusal := s.form(adminID, dormitory, sessionForm(1, "04:30", "05:30")+"since="+tuesday, http.StatusBadRequest)
	wantParts(t, string(refusal.body), `id="wrong-replaces_class"`)
}

func TestInvalidHoursAreMarkedAtTheirField(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	placement := fmt.Sprint("/admin/hours/own?group_id=", s.addDepartment("PKL", "3"))
	morning, since := sessionForm(1, "07:00", "12:00"), "since="+tuesday
	s.form(adminID, placement, morning+since+"&replaces_class=on", http.StatusSeeOther)
	before := s.node.proposals()
	for field, body := range map[string]string{
		"1.start":        sessionForm(1, "", "12:00") + since,
		"1.end":          sessionForm(1, "07:00", "02:15") + since,
		"1.tolerance":    "1.start=07:00&1.end=12:00&1.tolerance=-1&" + since,
		"1.absent_from":  morning + "1.absent_from=13:00&" + since,
		"1.days":         "1.start=07:00&1.end=12:00&1.tolerance=0&" + since,
		"1.end.4":        morning + "1.end.4=06:00&" + since,
		"2.start":        morning + sessionForm(2, "11:00", "16:00") + since,
		"2.start.1":      morning + sessionForm(2, "13:00", "16:00") + "2.start.1=11:59&" + since,
		"2.end":          morning + sessionForm(2, "22:00", "08:00") + since,
		"since":          morning,
		"through":        morning + since + "&through=" + monday,
		"usual_from":     "usual_from=",
		"replaces_class": morning + "since=" + friday,
	} {
		page := string(s.form(adminID, placement, body, http.StatusBadRequest).body)
		if !strings.Contains(page, `id="wrong-`+field+`"`) || strings.Count(page, `class="wrong"`) != 1 {
			t.Errorf("%s is not the one marked field: %s", field, wordsOf(page))
		}
	}
	if s.node.proposals() != before {
		t.Error("invalid hours were proposed")
	}
	s.form(adminID, "/admin/hours/own?user_id=99", morning+since, http.StatusNotFound)
}
