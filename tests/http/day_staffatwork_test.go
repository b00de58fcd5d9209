package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newHomeroom returns newStaff on Monday at 07:20, with Sari as a teacher of class 1. Her colleagues have checked in,
// so she is absent unless something speaks for her.
func newHomeroom(t *testing.T) school {
	t.Helper()
	s := newStaff(t)
	s.must(adminID, "POST /groups/1/join", `{"users":[7],"as_teachers":true,"since":"2026-11-01"}`)
	s.checkInAt("06:50", tonoID, "in")
	s.checkInAt("06:51", principalID, "in")
	s.setClock(monday, "07:20")
	return s
}

func TestRollCallIsEvidenceOfItsTeachersAttendance(t *testing.T) {
	t.Parallel()
	const present, unknown = "H||||||took a roll at school", "?||||||Not taken · took a roll, place unknown"
	const started = "H|07:20|||||no check-out · took a roll at school"
	const absent, sick = "A||||||Absent", `{"user_id":7,"first":"2026-11-23","code":"sick"}`
	take := func(s school) { s.openRoll(sariID, rollOfClass).all().save() }
	fromHome := func(s school) { take(school{s.outside(forMembers)}) }
	for name, c := range map[string]struct {
		act  func(school)
		want string
	}{
		"at school":        {take, started},
		"after hours":      {func(s school) { s.setClock(monday, "15:00"); take(s) }, present},
		"in the evening":   {func(s school) { s.setClock(monday, "19:00"); take(s) }, unknown},
		"from outside":     {fromHome, unknown},
		"hosted":           {func(s school) { take(school{s.hosted(smp1)}) }, unknown},
		"outside, then in": {func(s school) { fromHome(s); take(s) }, started},
		"ill in bed":       {func(s school) { s.must(adminID, "POST /notes", sick); fromHome(s) }, "S||||||Sick"},
		"an earlier day":   {func(s school) { s.openRoll(sariID, rollOfFriday).all().save() }, absent},
		"by a colleague":   {func(s school) { s.openRoll(teacherID, rollOfClass).all().save() }, absent},
		"missed by the head": {func(s school) {
			fromHome(s)
			s.must(adminID, "POST /roll-calls",
				`{"group_id":3,"date":"2026-11-23","marks":[{"user_id":7,"code":"absent"}]}`)
		}, absent},
	} {
		t.Run(name, func(t *testing.T) {
			s := newHomeroom(t)
			c.act(s)
			s.setClock(tuesday, "06:00")
			s.wantSarisRow(monday, c.want)
		})
	}
}

func TestLateRollCallLeavesItsTeacherNoAbsence(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		day, clock string
		isOutside  bool
		want       string
	}{
		{monday, "15:30", false, "present"},
		{monday, "19:00", true, "unknown"},
		{tuesday, "06:30", false, "unknown"},
	} {
		s := newHomeroom(t)
		form := s.openRoll(sariID, rollOfClass).all().takenAt("07:20")
		if c.isOutside {
			form.school = school{s.outside(forMembers)}
		}
		s.setClock(c.day, c.clock)
		form.save()

		s.setClock(tuesday, "07:30")
		if got := s.dayMarks("user_id=7&from=" + monday + "&to=" + tuesday); got != c.want+", not_yet" {
			t.Errorf("%+v: Sari has %s", c, got)
		}
	}
}

// newLessonStaff returns newLessonSchool with both subject teachers in a department.
func newLessonStaff(t *testing.T) school {
	t.Helper()
	s := newLessonSchool(t)
	staff := []uint64{subjectTeacherID, otherTeacherID}
	s.node.setUpAll(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department},
		attendance.Join{GroupID: 3, Users: staff, DayRange: weekStart.Onwards()})
	return s
}

func TestLessonWithoutPupilsSpeaksForNobody(t *testing.T) {
	t.Parallel()
	s := newLessonStaff(t)
	s.mustTeach(`"state":"cancelled"`)
	s.mustTeach(`"group_id":2,"state":"task"`)
	s.wantDayMarks(subjectTeacherID, monday, "absent")
}

func TestLateLessonLeavesItsTeacherNoAbsence(t *testing.T) {
	t.Parallel()
	for _, day := range []string{tuesday, "2026-11-27"} {
		s := newLessonStaff(t)
		late, repair := s.openLesson(subjectTeacherID, newMaths), s.openLesson(otherTeacherID, newMaths)
		wantParts(t, late.page, `name="taken_at"`)
		late.rollForm = late.takenAt("09:00")

		s.setClock(day, "06:30")
		s.must(deviceID, "POST /checkins", `{"user_id":4,"type":"in"}`)
		late.with("anyway=on").saved()
		repair.with("anyway=on").saved()
		s.wantDayMarks(subjectTeacherID, monday, "unknown")
		s.wantDayMarks(otherTeacherID, monday, "absent")
	}
}

func TestTimesheetDoesNotCountARollCallAsOnTime(t *testing.T) {
	t.Parallel()
	s := newHomeroom(t)
	s.openRoll(sariID, rollOfClass).all().save()
	s.wantWords(sariID, "/timesheets?user_id=7&from="+monday+"&to="+monday, "1 present",
		"!"+texttest.Phrase(t, "tallied.on_time", "on time"), "!"+texttest.English(t, "board.on_time"))
}

func TestLessonSpeaksForTheTeacherWhoSavesIt(t *testing.T) {
	t.Parallel()
	s := newLessonStaff(t)
	s.mustTeach(fmt.Sprintf(`"present":[3,4],"for_id":%d`, otherTeacherID))

	s.wantDayMarks(subjectTeacherID, monday, "present")
	s.wantDayMarks(otherTeacherID, monday, "absent")
	s.wantWords(subjectTeacherID, "/agenda/own", "Marked present at 09:00, when you took the roll for X-1")
}

func TestOwnDayNamesTheRollCall(t *testing.T) {
	t.Parallel()
	s := newHomeroom(t)
	school{s.outside(forMembers)}.openRoll(sariID, rollOfClass).all().save()
	s.wantWords(sariID, "/agenda/own", "does not record you as present. Check in at school. I'm here")

	s.setClock(monday, "07:25")
	s.openRoll(sariID, rollOfClass).save()
	s.wantWords(sariID, "/agenda/own", "Marked present at 07:25, when you took the roll for X-1 I'm leaving",
		"!"+texttest.English(t, "tap.in"))

	s.setClock(monday, "14:20")
	s.tapOwnDay(sariID, "/agenda/own", "out")
	s.wantWords(sariID, "/agenda/own", "You left at 14:20", "!"+texttest.English(t, "tap.out"))
	s.setClock(tuesday, "06:00")
	s.wantSarisRow(monday, "H|07:25|14:20|6:55|||took a roll at school")
}

// tapOwnDay presses the button for a kind of check-in on a page.
func (s school) tapOwnDay(who int, page, kind string) {
	s.t.Helper()
	path, body := s.buttonOf(s.page(who, page), kind)
	s.form(who, path, body, http.StatusOK)
}

func TestPrincipalChecksInWithOneTap(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.setClock(monday, "06:55")
	s.tapOwnDay(principalID, "/dashboard", "in")

	s.wantDayMarks(principalID, monday, "present")
	s.wantWords(principalID, "/dashboard", "!"+texttest.English(t, "tap.in"))
}

func TestCheckInWithEvidenceOpensItsPage(t *testing.T) {
	t.Parallel()
	const link = `<a class="button" href="/check-in">`
	for name, ask := range map[string]func(school){
		"gate code": func(s school) { s.must(adminID, "POST /tokens", `{"name":"Gerbang","scope":"gate"}`) },
		"place":     func(s school) { s.must(adminID, "POST /places", campus) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newHomeroom(t)
			wantAbsent(t, s.page(sariID, "/agenda/own"), link)
			ask(s)
			wantParts(t, s.page(sariID, "/agenda/own"), link)
		})
	}
}

func TestFirstPagesAskAboutTheStaffAfterADayWithoutPower(t *testing.T) {
	t.Parallel()
	const roll = `href="/groups/3/roll-call?date=` + monday + `&amp;session=1&amp;return=`
	s := newStaff(t)
	s.node.setUp(t, settings.WiderPermissions.Put(true))
	s.setClock(tuesday, "06:00")
	wantParts(t, s.page(principalID, "/dashboard"), roll)
	wantParts(t, s.page(adminID, "/admin"), roll)

	s.must(adminID, "POST /roll-calls", `{"group_id":3,"date":"2026-11-23","all_present":true}`)
	wantAbsent(t, s.page(principalID, "/dashboard"), roll)
	wantAbsent(t, s.page(adminID, "/admin"), roll)
}

func TestSchoolWithoutStaffAttendanceCountsNoTeacher(t *testing.T) {
	t.Parallel()
	const wednesday, thursday = "2026-11-25", "2026-11-26"
	s := newHomeroom(t)
	s.openRoll(sariID, rollOfClass).all().save()
	s.setClock(tuesday, "09:00")
	type ask struct {
		who        int
		path, text string
	}
	asks := []ask{
		{sariID, "/agenda/own", "/check-in"}, {sariID, "/me", "/check-in"}, {sariID, "/me", "/timesheets"},
		{tonoID, "/", "/timesheets"}, {teacherID, "/", `id="class-3"`},
		{principalID, "/dashboard", "/check-in"}, {principalID, "/dashboard", "/timesheets"},
		{principalID, "/dashboard", `id="group-3"`}, {principalID, "/me", "/timesheets"},
		{adminID, "/admin", "/timesheets"}, {adminID, "/recap?month=2026-12", "group_id=3"},
	}
	for _, a := range asks {
		wantParts(t, s.page(a.who, a.path), a.text)
	}

	s.form(adminID, "/admin/checklist/staff", "staff_attendance=no", http.StatusSeeOther)
	for _, a := range asks {
		wantAbsent(t, s.page(a.who, a.path), a.text)
	}
	wantAbsent(t, string(s.must(adminID, "GET /days?group_id=3&date="+tuesday, "").body), `"code"`)
	s.wantWords(adminID, "/timesheets?user_id=7&from="+tuesday+"&to="+tuesday, "staff attendance is switched off",
		"!"+texttest.Phrase(t, "timesheets.no_group", "Not in any department"))

	s.form(sariID, "/history", otherDates+"code=sick&first="+tuesday, http.StatusSeeOther)
	s.wantWords(principalID, "/dashboard", "Sari")

	s.setClock(wednesday, "13:00")
	s.form(adminID, "/admin/checklist/staff", "staff_attendance=yes", http.StatusSeeOther)
	s.setClock(thursday, "09:00")
	codes := map[string]string{monday: "present", tuesday: "", wednesday: "", thursday: "unknown"}
	for day, want := range codes {
		if got := s.dayMarks("user_id=7&date=" + day); got != want {
			t.Errorf("on %s Sari has %q, want %q", day, got, want)
		}
	}
}
