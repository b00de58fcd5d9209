package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const lastFriday = "2026-11-20"

// addDepartment adds a department whose members have been in it since 1 November, and returns its id.
func (s school) addDepartment(name, users string) any {
	s.t.Helper()
	id := s.must(adminID, "POST /groups", fmt.Sprintf(`{"name":%q,"kind":"department"}`, name)).doc["id"]
	s.must(adminID, fmt.Sprintf("POST /groups/%v/join", id), `{"users":[`+users+`],"since":"2026-11-01"}`)
	return id
}

// assignHours gives a target, such as "group_id":2, one session on all days.
func (s school) assignHours(target, start, end string) {
	s.t.Helper()
	day := fmt.Sprintf(`[{"start":%q,"end":%q}]`, start, end)
	week := `{"name":"Lain","since":"2026-11-01","week":[` + strings.Repeat(day+",", 6) + day + `]}`
	id := s.must(adminID, "POST /schedules", week).doc["id"]
	s.must(adminID, "POST /assignments", fmt.Sprintf(`{%s,"schedule_id":%v,"since":"2026-11-01"}`, target, id))
}

func (s school) wantDayMarks(user int, day, want string) {
	s.t.Helper()
	if got := s.dayMarks(fmt.Sprintf("user_id=%d&date=%s", user, day)); got != want {
		s.t.Errorf("user %d on %s: %q, want %q", user, day, got, want)
	}
}

// lenientHours returns special hours on Monday, at which 07:40 is on time.
func lenientHours(groups any) string {
	return fmt.Sprintf(`{"name":"Longgar","first":%q,"kind":"hours","keep_days_off":true,"groups":[%v],`+
		`"sessions":[{"start":"07:00","end":"14:15","tolerance":45}]}`, monday, groups)
}

func TestSpecialHoursNameWhoKeepsTheirOwn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addDepartment("Satpam", "2")
	s.assignHours(`"group_id":1`, "13:00", "17:30")
	s.assignHours(`"group_id":2`, "06:30", "13:00")
	s.assignHours(`"user_id":2`, "22:00", "30:00")
	s.assignHours(fmt.Sprint(`"group_id":`, s.addDepartment("Pramuka", "5")), "15:00", "17:00")
	const names = "These keep their own hours: X-1, Guru."
	wantParts(t, s.page(adminID, "/admin/calendar/new"), names)

	s.form(adminID, "/admin/calendar", "name=Ramadan&first=2026-11-16&last=2026-12-16&kind=hours&start=08:00&"+
		"tolerance=10&absent_from=09:00&end=12:00&end.4=11:00&keep_days_off=on", http.StatusSeeOther)
	gate("in", lastFriday, "12:55")(s)
	s.wantAni(lastFriday, "present")
	s.checkInAt("07:55", citraID, "in")
	s.wantDayMarks(citraID, monday, "present")
	wantParts(t, string(s.must(adminID, "GET /special-days/1/own-hours", "").body),
		`[{"id":1,"name":"X-1","kind":"class"},{"id":2,"name":"Guru","kind":"person"}]`)

	s.assignDuty("front_desk")
	desk := wordsOf(s.page(teacherID, "/desk"))
	wantParts(t, desk, "Ramadan", names, "X-1 13:00–17:30", "Guru 22:00–06:00")
	wantAbsent(t, desk, texttest.English(t, "entry.delete"), "15:00")
}

func TestClubLeavesTheClassWeekAloneUnlessItReplacesIt(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	club := s.addDepartment("Paduan", "2,3")
	off := fmt.Sprintf(`{"name":"Libur","first":%q,"kind":"off","groups":[%v]}`, lastFriday, club)
	wantParts(t, string(s.must(adminID, "POST /special-days", off).body), `"replaces_class":false`)
	s.wantAni(lastFriday, unknown)
	s.wantDayMarks(teacherID, lastFriday, "no_school")
	s.must(adminID, "PATCH /special-days/1", `{"replaces_class":true}`)
	s.must(adminID, "PATCH /special-days/1", `{"name":"PKL"}`)
	s.wantAni(lastFriday, "no_school")
	s.want(s.send(adminID, "PATCH /special-days/1", `{"groups":[],"replaces_class":true}`), http.StatusBadRequest, "")

	form := fmt.Sprintf("name=PKL&kind=off&pick.%v=on&first=", club)
	s.confirm(adminID, "/admin/calendar", form+"2026-11-18")
	s.confirm(adminID, "/admin/calendar", form+"2026-11-19&replaces_class=on")
	s.wantAni("2026-11-18", unknown)
	s.wantAni("2026-11-19", "no_school")
	wantParts(t, s.page(adminID, "/admin/time"), "the class week stays", "replaces the class week")

	s.must(adminID, "POST /special-days", strings.Replace(off, lastFriday+`"`, `2026-11-17","replaces_class":true`, 1))
	s.wantAni("2026-11-17", "no_school")
	s.assignHours(fmt.Sprint(`"group_id":`, club), "15:00", "17:00")
	s.wantAni("2026-11-22", "no_school")
	s.assignHours(fmt.Sprint(`"replaces_class":true,"group_id":`, club), "08:00", "16:00")
	s.wantAni("2026-11-22", unknown)

	s.must(adminID, fmt.Sprint("DELETE /groups/", club), "")
	s.wantAni("2026-11-18", unknown)
}

func TestClubOfAnOlderLevelKeepsItsEffect(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	club := s.addDepartment("PKL", "3")
	off := fmt.Sprintf(`{"name":"Libur","first":%q,"kind":"off","groups":[%v]}`, lastFriday, club)
	storeEdited(s, func(day *attendance.SpecialDay) { day.ClassWeek = 0 }, func() {
		s.must(adminID, "POST /special-days", off)
	})
	wantAbsent(t, string(s.must(adminID, "PATCH /special-days/1", `{"name":"PKL"}`).body), "replaces_class")
	s.wantAni(lastFriday, "no_school")
}

func TestFrontDeskCannotChangeItsOwnAttendanceCode(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	staff := s.addDepartment("Guru", "2")
	s.assignDuty("front_desk")
	refused := func(request, body string) {
		t.Helper()
		if r := s.send(teacherID, request, body); r.code() != "own_case" {
			t.Errorf("%s %s: %s", request, body, r.body)
		}
	}
	refused("POST /special-days", lenientHours(staff))
	s.must(teacherID, "POST /special-days", lenientHours(""))
	s.checkInAt("07:40", teacherID, "in")
	s.checkInAt("07:40", aniID, "in")
	s.must(teacherID, "PATCH /special-days/1", `{"name":"Banjir"}`)
	s.wantAni(monday, "present")
	s.wantDayMarks(teacherID, monday, "late 40")
	wantParts(t, s.page(teacherID, "/desk"), "Not for Guru through")
	refused("POST /special-days", lenientHours(staff))
	s.must(teacherID, "POST /special-days", lenientHours(1))
	refused("PATCH /special-days/2", fmt.Sprintf(`{"groups":[%v]}`, staff))
	wantParts(t, s.page(teacherID, "/desk"), "only X-1")

	s.must(adminID, "PATCH /special-days/1", `{"name":"Banjir besar"}`)
	s.wantDayMarks(teacherID, monday, "late 40")
	s.must(adminID, "PATCH /special-days/1", `{}`)
	s.wantDayMarks(teacherID, monday, "present")
	s.must(adminID, "POST /special-days", strings.Replace(lenientHours(staff), "45", "5", 1))
	refused("DELETE /special-days/3", "")
	refused("PATCH /special-days/3", `{"groups":[2]}`)
	refused("PATCH /special-days/3", `{"sessions":`+laterDay+`}`)
	s.wantDayMarks(teacherID, monday, "late 40")
}

func TestAdministratorKeepsOwnAttendanceCodesOfDaysThatHaveBegun(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	staff := s.addDepartment("Guru", "1,2")
	off := `{"name":"Rapat","first":%q,"last":%q,"kind":"off","groups":[%v]}`
	s.must(adminID, "POST /special-days", fmt.Sprintf(off, lastFriday, tuesday, staff))
	s.wantDayMarks(teacherID, lastFriday, "no_school")
	s.wantDayMarks(adminID, lastFriday, unknown)
	s.wantDayMarks(adminID, tuesday, "no_school")
	s.setClock(friday, "09:00")
	s.must(adminID, "PATCH /special-days/1", `{"name":"Rapat kerja"}`)
	s.wantDayMarks(adminID, lastFriday, unknown)
	s.wantDayMarks(adminID, tuesday, "no_school")

	s.must(adminID, "POST /special-days", fmt.Sprintf(off, lastFriday, lastFriday, ""))
	s.wantDayMarks(adminID, lastFriday, "no_school")
	s.must(adminID, "DELETE /special-days/1", "")
}

func TestHoursOfADayAreSetBeforeAttendanceCounts(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("08:05", aniID, "in")
	s.must(adminID, "PATCH /settings", `{"counts_from":"undecided"}`)
	const flood = "name=Banjir&session=1&start=08:00&tolerance=10&absent_from=09:00&end=14:15&date="
	s.form(adminID, "/desk/hours", flood+monday, http.StatusSeeOther)
	s.must(adminID, "PATCH /settings", `{"counts_from":"always"}`)
	s.wantAni(monday, "present")
}

func TestNobodyIsAbsentUntilAttendanceCounts(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("09:00", aniID, "in")
	for _, path := range []string{"/admin/cards", "/admin/people/import"} {
		wantParts(t, s.page(adminID, path), "Choose when attendance starts")
	}
	wantParts(t, string(s.must(aniID, "GET /settings", "").body), `"always"`)
	for _, body := range []string{`{}`, `{"counts_from":"1970-01-01"}`, `{"counts_from":"soon"}`} {
		s.want(s.send(adminID, "PATCH /settings", body), http.StatusBadRequest, "")
	}
	wantUncounted := func(line string) {
		t.Helper()
		s.wantDayMarks(budiID, monday, "no_school")
		wantParts(t, string(s.must(adminID, "GET /days?user_id=3", "").body), `"arrived_at":"2026-11-23T02:00`)
		if recap := s.must(adminID, "GET /recap?group_id=1&month=2026-11", ""); strings.Contains(
			strings.ReplaceAll(string(recap.body), `"absent":0`, ""), `"absent"`) {
			t.Errorf("the recap has an absence: %s", recap.body)
		}
		for _, path := range []string{"/dashboard", "/desk", "/groups/1"} {
			page := s.page(adminID, path)
			wantParts(t, page, line)
			wantNone(t, wordsOf(page), texttest.Phrase(t, "board.off", "no school"),
				texttest.English(t, "code.no_school"))
		}
		s.wantWords(adminID, "/admin/people", "Not counted yet")
		s.wantWords(adminID, "/groups/1/members", "Budi Not counted yet")
		s.wantWords(adminID, "/groups?show=uncounted", "Budi Not counted yet")
	}
	save := func(fields string) {
		t.Helper()
		s.form(adminID, "/admin/params", s.settingsForm()+fields+"&step=apply", http.StatusSeeOther)
	}

	s.must(adminID, "PATCH /settings", `{"counts_from":"undecided"}`)
	save("&school_name=A")
	wantUncounted("Attendance does not count yet")
	s.form(adminID, "/admin/first-day", "counts_from="+tuesday, http.StatusSeeOther)
	save("&school_name=B")
	wantUncounted("Attendance counts from")
	wantParts(t, string(s.must(adminID, "GET /logs?event_type=params.set", "").body),
		`"counts_from":"undecided"`, `"counts_from":"2026-11-24"`)

	s.form(adminID, "/admin/first-day", "counts_from="+monday, http.StatusSeeOther)
	s.wantDayMarks(budiID, monday, unknown)
	s.wantDayMarks(budiID, lastFriday, "no_school")
	wantAbsent(t, s.page(adminID, "/dashboard"), `id="counting"`)
	s.must(adminID, "PATCH /settings", `{"counts_from":"always"}`)
	s.wantDayMarks(budiID, lastFriday, unknown)
}

func TestFrontDeskMissesNoRollOfALaterShift(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignHours(`"group_id":2`, "13:00", "17:30")
	s.form(adminID, "/admin/checklist/gate", "gate=no", http.StatusSeeOther)
	untakenAt := func(clock string) string {
		s.setClock(tuesday, clock)
		return wordsOf(between(t, s.page(adminID, "/desk"), `id="untaken"`, "</details>"))
	}

	morning := untakenAt("07:05")
	wantParts(t, morning, "X-1")
	wantAbsent(t, morning, "X-2")
	wantParts(t, untakenAt("13:05"), "X-2")
}
