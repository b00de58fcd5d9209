package overview_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestRollCallIsEvidenceOfItsTeachersAttendance(t *testing.T) {
	t.Parallel()
	const present, unknown = "H||||||took a roll at school", "?||||||Not taken · took a roll, place unknown"
	const started = "H|07:20|||||no check-out · took a roll at school"
	const absent, sick = "A||||||Absent", `{"user_id":7,"first":"2026-11-23","code":"sick"}`
	take := func(s world.School) { s.OpenRoll(world.SariID, world.RollOfClass).All().Save() }
	fromHome := func(s world.School) { take(world.School{World: s.Outside(world.ForMembers)}) }
	for name, c := range map[string]struct {
		act  func(world.School)
		want string
	}{
		"at school":        {take, started},
		"after hours":      {func(s world.School) { s.SetClock(world.Monday, "15:00"); take(s) }, present},
		"in the evening":   {func(s world.School) { s.SetClock(world.Monday, "19:00"); take(s) }, unknown},
		"from outside":     {fromHome, unknown},
		"hosted":           {func(s world.School) { take(world.School{World: s.Hosted(world.Smp1)}) }, unknown},
		"outside, then in": {func(s world.School) { fromHome(s); take(s) }, started},
		"ill in bed": {
			func(s world.School) { s.Must(world.AdminID, "POST /notes", sick); fromHome(s) }, "S||||||Sick",
		},
		"an earlier day": {func(s world.School) { s.OpenRoll(world.SariID, world.RollOfFriday).All().Save() }, absent},
		"by a colleague": {
			func(s world.School) { s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save() }, absent,
		},
		"missed by the head": {func(s world.School) {
			fromHome(s)
			s.Must(world.AdminID, "POST /roll-calls",
				`{"group_id":3,"date":"2026-11-23","marks":[{"user_id":7,"code":"absent"}]}`)
		}, absent},
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewHomeroom(t)
			c.act(s)
			s.SetClock(world.Tuesday, "06:00")
			s.WantSarisRow(world.Monday, c.want)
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
		{world.Monday, "15:30", false, "present"},
		{world.Monday, "19:00", true, "unknown"},
		{world.Tuesday, "06:30", false, "unknown"},
	} {
		s := world.NewHomeroom(t)
		form := s.OpenRoll(world.SariID, world.RollOfClass).All().TakenAt("07:20")
		if c.isOutside {
			form.School = world.School{World: s.Outside(world.ForMembers)}
		}
		s.SetClock(c.day, c.clock)
		form.Save()

		s.SetClock(world.Tuesday, "07:30")
		if got := s.DayMarks("user_id=7&from=" + world.Monday + "&to=" + world.Tuesday); got != c.want+", not_yet" {
			t.Errorf("%+v: Sari has %s", c, got)
		}
	}
}

// newLessonStaff returns world.NewLessonSchool with both subject teachers in a department.
func newLessonStaff(t *testing.T) world.School {
	t.Helper()
	s := world.NewLessonSchool(t)
	staff := []uint64{world.SubjectTeacherID, world.OtherTeacherID}
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department},
		attendance.Join{GroupID: 3, Users: staff, DayRange: world.WeekStart.Onwards()})
	return s
}

func TestLessonWithoutPupilsSpeaksForNobody(t *testing.T) {
	t.Parallel()
	s := newLessonStaff(t)
	s.MustTeach(`"state":"cancelled"`)
	s.MustTeach(`"group_id":2,"state":"task"`)
	s.WantDayMarks(world.SubjectTeacherID, world.Monday, "absent")
}

func TestLateLessonLeavesItsTeacherNoAbsence(t *testing.T) {
	t.Parallel()
	for _, day := range []string{world.Tuesday, "2026-11-27"} {
		s := newLessonStaff(t)
		late := s.OpenLesson(world.SubjectTeacherID, world.NewMaths)
		repair := s.OpenLesson(world.OtherTeacherID, world.NewMaths)
		world.WantParts(t, late.Page, `name="taken_at"`)
		late.RollForm = late.TakenAt("09:00")

		s.SetClock(day, "06:30")
		s.Must(world.DeviceID, "POST /checkins", `{"user_id":4,"type":"in"}`)
		late.With("anyway=on").Saved()
		repair.With("anyway=on").Saved()
		s.WantDayMarks(world.SubjectTeacherID, world.Monday, "unknown")
		s.WantDayMarks(world.OtherTeacherID, world.Monday, "absent")
	}
}

func TestTimesheetDoesNotCountARollCallAsOnTime(t *testing.T) {
	t.Parallel()
	s := world.NewHomeroom(t)
	s.OpenRoll(world.SariID, world.RollOfClass).All().Save()
	s.WantWords(world.SariID, "/timesheets?user_id=7&from="+world.Monday+"&to="+world.Monday, "1 present",
		"!"+texttest.Phrase(t, "tallied.on_time", "on time"), "!"+texttest.English(t, "board.on_time"))
}

func TestLessonSpeaksForTheTeacherWhoSavesIt(t *testing.T) {
	t.Parallel()
	s := newLessonStaff(t)
	s.MustTeach(fmt.Sprintf(`"present":[3,4],"for_id":%d`, world.OtherTeacherID))

	s.WantDayMarks(world.SubjectTeacherID, world.Monday, "present")
	s.WantDayMarks(world.OtherTeacherID, world.Monday, "absent")
	s.WantWords(world.SubjectTeacherID, "/agenda/own", "Marked present at 09:00, when you took the roll for X-1")
}

func TestOwnDayNamesTheRollCall(t *testing.T) {
	t.Parallel()
	s := world.NewHomeroom(t)
	world.School{World: s.Outside(world.ForMembers)}.OpenRoll(world.SariID, world.RollOfClass).All().Save()
	s.WantWords(world.SariID, "/agenda/own", "does not record you as present. Check in at school. I'm here")

	s.SetClock(world.Monday, "07:25")
	s.OpenRoll(world.SariID, world.RollOfClass).Save()
	s.WantWords(world.SariID, "/agenda/own", "Marked present at 07:25, when you took the roll for X-1 I'm leaving",
		"!"+texttest.English(t, "tap.in"))

	s.SetClock(world.Monday, "14:20")
	s.TapOwnDay(world.SariID, "/agenda/own", "out")
	s.WantWords(world.SariID, "/agenda/own", "You left at 14:20", "!"+texttest.English(t, "tap.out"))
	s.SetClock(world.Tuesday, "06:00")
	s.WantSarisRow(world.Monday, "H|07:25|14:20|6:55|||took a roll at school")
}

func TestPrincipalChecksInWithOneTap(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.SetClock(world.Monday, "06:55")
	s.TapOwnDay(world.PrincipalID, "/dashboard", "in")

	s.WantDayMarks(world.PrincipalID, world.Monday, "present")
	s.WantWords(world.PrincipalID, "/dashboard", "!"+texttest.English(t, "tap.in"))
}

func TestCheckInWithEvidenceOpensItsPage(t *testing.T) {
	t.Parallel()
	const link = `<a class="button" href="/check-in">`
	for name, ask := range map[string]func(world.School){
		"gate code": func(s world.School) {
			s.Must(world.AdminID, "POST /tokens", `{"name":"Gerbang","scope":"gate"}`)
		},
		"place": func(s world.School) { s.Must(world.AdminID, "POST /places", world.Campus) },
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewHomeroom(t)
			world.WantAbsent(t, s.Page(world.SariID, "/agenda/own"), link)
			ask(s)
			world.WantParts(t, s.Page(world.SariID, "/agenda/own"), link)
		})
	}
}

func TestFirstPagesAskAboutTheStaffAfterADayWithoutPower(t *testing.T) {
	t.Parallel()
	const roll = `href="/groups/3/roll-call?date=` + world.Monday + `&amp;session=1&amp;return=`
	s := world.NewStaff(t)
	s.Node.SetUp(t, settings.WiderPermissions.Put(true))
	s.SetClock(world.Tuesday, "06:00")
	world.WantParts(t, s.Page(world.PrincipalID, "/dashboard"), roll)
	world.WantParts(t, s.Page(world.AdminID, "/admin"), roll)

	s.Must(world.AdminID, "POST /roll-calls", `{"group_id":3,"date":"2026-11-23","all_present":true}`)
	world.WantAbsent(t, s.Page(world.PrincipalID, "/dashboard"), roll)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), roll)
}

func TestSchoolWithoutStaffAttendanceCountsNoTeacher(t *testing.T) {
	t.Parallel()
	const wednesday, thursday = "2026-11-25", "2026-11-26"
	s := world.NewHomeroom(t)
	s.OpenRoll(world.SariID, world.RollOfClass).All().Save()
	s.SetClock(world.Tuesday, "09:00")
	type ask struct {
		who        int
		path, text string
	}
	asks := []ask{
		{world.SariID, "/agenda/own", "/check-in"}, {world.SariID, "/me", "/check-in"},
		{world.SariID, "/me", "/timesheets"},
		{world.TonoID, "/", "/timesheets"}, {world.TeacherID, "/", `id="class-3"`},
		{world.PrincipalID, "/dashboard", "/check-in"}, {world.PrincipalID, "/dashboard", "/timesheets"},
		{world.PrincipalID, "/dashboard", `id="group-3"`}, {world.PrincipalID, "/me", "/timesheets"},
		{world.AdminID, "/admin", "/timesheets"}, {world.AdminID, "/recap?month=2026-12", "group_id=3"},
	}
	for _, a := range asks {
		world.WantParts(t, s.Page(a.who, a.path), a.text)
	}

	s.Form(world.AdminID, "/admin/checklist/staff", "staff_attendance=no", http.StatusSeeOther)
	for _, a := range asks {
		world.WantAbsent(t, s.Page(a.who, a.path), a.text)
	}
	world.WantAbsent(t, string(s.Must(world.AdminID, "GET /days?group_id=3&date="+world.Tuesday, "").Bytes), `"code"`)
	s.WantWords(world.AdminID, "/timesheets?user_id=7&from="+world.Tuesday+"&to="+world.Tuesday,
		"staff attendance is switched off",
		"!"+texttest.Phrase(t, "timesheets.no_group", "Not in any department"))

	s.Form(world.SariID, "/history", world.OtherDates+"code=sick&first="+world.Tuesday, http.StatusSeeOther)
	s.WantWords(world.PrincipalID, "/dashboard", "Sari")

	s.SetClock(wednesday, "13:00")
	s.Form(world.AdminID, "/admin/checklist/staff", "staff_attendance=yes", http.StatusSeeOther)
	s.SetClock(thursday, "09:00")
	codes := map[string]string{world.Monday: "present", world.Tuesday: "", wednesday: "", thursday: "unknown"}
	for day, want := range codes {
		if got := s.DayMarks("user_id=7&date=" + day); got != want {
			t.Errorf("on %s Sari has %q, want %q", day, got, want)
		}
	}
}
