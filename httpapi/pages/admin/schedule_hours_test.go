package admin_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// lenientHours returns special hours on Monday, at which 07:40 is on time.
func lenientHours(groups any) string {
	return fmt.Sprintf(`{"name":"Longgar","first":%q,"kind":"hours","keep_days_off":true,"groups":[%v],`+
		`"sessions":[{"start":"07:00","end":"14:15","tolerance":45}]}`, world.Monday, groups)
}

func TestSpecialHoursNameWhoKeepsTheirOwn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddDepartment("Satpam", "2")
	s.AssignHours(`"group_id":1`, "13:00", "17:30")
	s.AssignHours(`"group_id":2`, "06:30", "13:00")
	s.AssignHours(`"user_id":2`, "22:00", "30:00")
	s.AssignHours(fmt.Sprint(`"group_id":`, s.AddDepartment("Pramuka", "5")), "15:00", "17:00")
	const names = "These keep their own hours: X-1, Guru."
	world.WantParts(t, s.Page(world.AdminID, "/admin/calendar/new"), names)

	s.Form(world.AdminID, "/admin/calendar", "name=Ramadan&first=2026-11-16&last=2026-12-16&kind=hours&start=08:00&"+
		"tolerance=10&absent_from=09:00&end=12:00&end.4=11:00&keep_days_off=on", http.StatusSeeOther)
	world.Gate("in", world.LastFriday, "12:55")(s)
	s.WantAni(world.LastFriday, "present")
	s.CheckInAt("07:55", world.CitraID, "in")
	s.WantDayMarks(world.CitraID, world.Monday, "present")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /special-days/1/own-hours", "").Bytes),
		`[{"id":1,"name":"X-1","kind":"class"},{"id":2,"name":"Guru","kind":"person"}]`)

	s.AssignDuty("front_desk")
	desk := world.WordsOf(s.Page(world.TeacherID, "/desk"))
	world.WantParts(t, desk, "Ramadan", names, "X-1 13:00–17:30", "Guru 22:00–06:00")
	world.WantAbsent(t, desk, texttest.English(t, "entry.delete"), "15:00")
}

func TestClubOfAnOlderLevelKeepsItsEffect(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	club := s.AddDepartment("PKL", "3")
	off := fmt.Sprintf(`{"name":"Libur","first":%q,"kind":"off","groups":[%v]}`, world.LastFriday, club)
	world.StoreEdited(s, func(day *attendance.SpecialDay) { day.ClassWeek = 0 }, func() {
		s.Must(world.AdminID, "POST /special-days", off)
	})
	world.WantAbsent(t, string(s.Must(world.AdminID, "PATCH /special-days/1", `{"name":"PKL"}`).Bytes),
		"replaces_class")
	s.WantAni(world.LastFriday, "no_school")
}

func TestFrontDeskCannotChangeItsOwnAttendanceCode(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	staff := s.AddDepartment("Guru", "2")
	s.AssignDuty("front_desk")
	refused := func(request, body string) {
		t.Helper()
		if r := s.Send(world.TeacherID, request, body); r.Code() != "own_case" {
			t.Errorf("%s %s: %s", request, body, r.Bytes)
		}
	}
	refused("POST /special-days", lenientHours(staff))
	s.Must(world.TeacherID, "POST /special-days", lenientHours(""))
	s.CheckInAt("07:40", world.TeacherID, "in")
	s.CheckInAt("07:40", world.AniID, "in")
	s.Must(world.TeacherID, "PATCH /special-days/1", `{"name":"Banjir"}`)
	s.WantAni(world.Monday, "present")
	s.WantDayMarks(world.TeacherID, world.Monday, "late 40")
	world.WantParts(t, s.Page(world.TeacherID, "/desk"), "Not for Guru through")
	refused("POST /special-days", lenientHours(staff))
	s.Must(world.TeacherID, "POST /special-days", lenientHours(1))
	refused("PATCH /special-days/2", fmt.Sprintf(`{"groups":[%v]}`, staff))
	world.WantParts(t, s.Page(world.TeacherID, "/desk"), "only X-1")

	s.Must(world.AdminID, "PATCH /special-days/1", `{"name":"Banjir besar"}`)
	s.WantDayMarks(world.TeacherID, world.Monday, "late 40")
	s.Must(world.AdminID, "PATCH /special-days/1", `{}`)
	s.WantDayMarks(world.TeacherID, world.Monday, "present")
	s.Must(world.AdminID, "POST /special-days", strings.Replace(lenientHours(staff), "45", "5", 1))
	refused("DELETE /special-days/3", "")
	refused("PATCH /special-days/3", `{"groups":[2]}`)
	refused("PATCH /special-days/3", `{"sessions":`+world.LaterDay+`}`)
	s.WantDayMarks(world.TeacherID, world.Monday, "late 40")
}

func TestAdministratorKeepsOwnAttendanceCodesOfDaysThatHaveBegun(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	staff := s.AddDepartment("Guru", "1,2")
	off := `{"name":"Rapat","first":%q,"last":%q,"kind":"off","groups":[%v]}`
	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(off, world.LastFriday, world.Tuesday, staff))
	s.WantDayMarks(world.TeacherID, world.LastFriday, "no_school")
	s.WantDayMarks(world.AdminID, world.LastFriday, world.Unknown)
	s.WantDayMarks(world.AdminID, world.Tuesday, "no_school")
	s.SetClock(world.Friday, "09:00")
	s.Must(world.AdminID, "PATCH /special-days/1", `{"name":"Rapat kerja"}`)
	s.WantDayMarks(world.AdminID, world.LastFriday, world.Unknown)
	s.WantDayMarks(world.AdminID, world.Tuesday, "no_school")

	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(off, world.LastFriday, world.LastFriday, ""))
	s.WantDayMarks(world.AdminID, world.LastFriday, "no_school")
	s.Must(world.AdminID, "DELETE /special-days/1", "")
}

func TestHoursOfADayAreSetBeforeAttendanceCounts(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("08:05", world.AniID, "in")
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"undecided"}`)
	const flood = "name=Banjir&session=1&start=08:00&tolerance=10&absent_from=09:00&end=14:15&date="
	s.Form(world.AdminID, "/desk/hours", flood+world.Monday, http.StatusSeeOther)
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"always"}`)
	s.WantAni(world.Monday, "present")
}

func TestNobodyIsAbsentUntilAttendanceCounts(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("09:00", world.AniID, "in")
	for _, path := range []string{"/admin/cards", "/admin/people/import"} {
		world.WantParts(t, s.Page(world.AdminID, path), "Choose when attendance starts")
	}
	world.WantParts(t, string(s.Must(world.AniID, "GET /settings", "").Bytes), `"always"`)
	for _, body := range []string{`{}`, `{"counts_from":"1970-01-01"}`, `{"counts_from":"soon"}`} {
		s.Want(s.Send(world.AdminID, "PATCH /settings", body), http.StatusBadRequest, "")
	}
	wantUncounted := func(line string) {
		t.Helper()
		s.WantDayMarks(world.BudiID, world.Monday, "no_school")
		world.WantParts(t, string(s.Must(world.AdminID, "GET /days?user_id=3", "").Bytes),
			`"arrived_at":"2026-11-23T02:00`)
		if recap := s.Must(world.AdminID, "GET /recap?group_id=1&month=2026-11", ""); strings.Contains(
			strings.ReplaceAll(string(recap.Bytes), `"absent":0`, ""), `"absent"`) {
			t.Errorf("the recap has an absence: %s", recap.Bytes)
		}
		for _, path := range []string{"/dashboard", "/desk", "/groups/1"} {
			page := s.Page(world.AdminID, path)
			world.WantParts(t, page, line)
			world.WantNone(t, world.WordsOf(page), texttest.Phrase(t, "board.off", "no school"),
				texttest.English(t, "code.no_school"))
		}
		s.WantWords(world.AdminID, "/admin/people", "Not counted yet")
		s.WantWords(world.AdminID, "/groups/1/members", "Budi Not counted yet")
		s.WantWords(world.AdminID, "/groups?show=uncounted", "Budi Not counted yet")
	}
	save := func(fields string) {
		t.Helper()
		s.Form(world.AdminID, "/admin/params", s.SettingsForm()+fields+"&step=apply", http.StatusSeeOther)
	}

	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"undecided"}`)
	save("&school_name=A")
	wantUncounted("Attendance does not count yet")
	s.Form(world.AdminID, "/admin/first-day", "counts_from="+world.Tuesday, http.StatusSeeOther)
	save("&school_name=B")
	wantUncounted("Attendance counts from")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /logs?event_type=params.set", "").Bytes),
		`"counts_from":"undecided"`, `"counts_from":"2026-11-24"`)

	s.Form(world.AdminID, "/admin/first-day", "counts_from="+world.Monday, http.StatusSeeOther)
	s.WantDayMarks(world.BudiID, world.Monday, world.Unknown)
	s.WantDayMarks(world.BudiID, world.LastFriday, "no_school")
	world.WantAbsent(t, s.Page(world.AdminID, "/dashboard"), `id="counting"`)
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"always"}`)
	s.WantDayMarks(world.BudiID, world.LastFriday, world.Unknown)
}

func TestFrontDeskMissesNoRollOfALaterShift(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignHours(`"group_id":2`, "13:00", "17:30")
	s.Form(world.AdminID, "/admin/checklist/gate", "gate=no", http.StatusSeeOther)
	untakenAt := func(clock string) string {
		s.SetClock(world.Tuesday, clock)
		return world.WordsOf(world.Between(t, s.Page(world.AdminID, "/desk"), `id="untaken"`, "</details>"))
	}

	morning := untakenAt("07:05")
	world.WantParts(t, morning, "X-1")
	world.WantAbsent(t, morning, "X-2")
	world.WantParts(t, untakenAt("13:05"), "X-2")
}
