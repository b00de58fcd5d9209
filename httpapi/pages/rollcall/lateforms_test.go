package rollcall_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const mathsForm = "/lessons/new?group_id=1&date=" + world.Monday + "&first=3&last=4&subject=Matematika"

// waysToLeave has the ways in which Budi leaves class 1 on Monday, with what the confirmation of a form then says.
var waysToLeave = map[string]struct {
	leave  func(world.School)
	notice string
}{
	"moved":  {moveBudi, "not saved here: Budi"},
	"erased": {eraseBudi, "removed or erased were skipped"},
}

func moveBudi(s world.School) {
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[4],"since":"2026-11-23"}`)
}

func eraseBudi(s world.School) {
	s.Must(world.AdminID, "PATCH /users/4", `{"active":false}`)
	s.Must(world.AdminID, "POST /users/4/erase", "")
}

func TestRollCallSkipsAndNamesAPupilWhoHasLeft(t *testing.T) {
	t.Parallel()
	for name, c := range waysToLeave {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := world.NewSchoolByRoll(t)
			form := s.OpenRoll(world.TeacherID, "/").All().Set(world.BudiID, "absent").Set(world.CitraID, "sick").
				TakenAt("07:20")
			s.SetClock(world.Monday, "09:00")
			c.leave(s)

			for range 2 {
				location := form.Save()
				world.WantParts(t, location, "kept=")
				s.WantWords(world.TeacherID, location, c.notice)
			}
			s.WantDayMarks(world.AniID, world.Monday, "present")
			s.WantDayMarks(world.CitraID, world.Monday, "sick")

			const marks = `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"absent"}]}`
			s.Want(s.Send(world.TeacherID, "POST /roll-calls", marks), http.StatusBadRequest, "")
		})
	}
}

func TestLessonSkipsAndNamesAPupilWhoHasLeft(t *testing.T) {
	t.Parallel()
	for name, c := range waysToLeave {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := world.NewLessonSchool(t)
			form := s.OpenLesson(world.SubjectTeacherID, mathsForm).Answer(world.BudiID, "sick")
			c.leave(s)

			for range 2 {
				s.WantWords(world.SubjectTeacherID, form.Post(http.StatusSeeOther).Header.Get("Location"), c.notice)
			}
			s.WantMarks(1, "3 present")
			s.WantCount("notes", 0)
		})
	}
}

func TestRetryOfALessonIsStoredAlthoughAPupilHasLeftSince(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	form := s.OpenLesson(world.SubjectTeacherID, mathsForm).Answer(world.BudiID, "present")
	form.Saved()
	eraseBudi(s)
	world.WantAbsent(t, form.Post(http.StatusSeeOther).Header.Get("Location"), "kept=")
}

func TestConfirmationNamesOnlyPupilsWhoHaveLeftThatClass(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	world.WantAbsent(t, world.WordsOf(s.Page(world.TeacherID, world.RollOfClass+"?left=1-99")),
		texttest.Phrase(t, "call.skipped", "not saved here"))
}

func TestLessonCountsAtTheTimeOfItsForm(t *testing.T) {
	t.Parallel()
	// Budi passes the gate at 08:50, and may need until 09:00 to reach the room.
	for _, c := range []struct{ takenAt, changedAt, want string }{
		{"08:55", "", "absent"}, {"09:05", "", "skipped"}, {"08:55", "09:05", "skipped"}, {"23:00", "", "skipped"},
	} {
		s := world.NewLessonSchool(t)
		s.CheckInAt("08:50", world.BudiID, "in")
		s.SetClock(world.Monday, "09:00")
		form := s.OpenLesson(world.SubjectTeacherID, mathsForm).Answer(world.BudiID, "absent")
		form.RollForm = form.TakenAt(c.takenAt)
		if c.changedAt != "" {
			form = form.With("changed_4=" + form.TakenAt(c.changedAt).Values.Get("taken_at"))
		}

		s.SetClock(world.Monday, "12:00")
		form.Saved()
		s.WantMarks(1, "3 present, 4 "+c.want)
	}
}

func TestDelayedCorrectionTakesItsPlaceAmongLaterEntries(t *testing.T) {
	t.Parallel()
	const sickNote = `{"user_id":4,"first":"2026-11-23","code":"sick"}`
	hasCard := func(s world.School) { s.CheckInAt("07:20", world.BudiID, "in") }
	api := func(request, body string) func(world.School) {
		return func(s world.School) { s.Must(world.AdminID, request, body) }
	}

	for name, c := range map[string]struct {
		before, later func(world.School)
		answer, want  string
	}{
		"sick despite a card, then a note": {hasCard, api("POST /notes", sickNote), "sick", "sick"},
		"a lent card, then a check-in": {
			hasCard, api("POST /checkins", `{"user_id":4,"type":"in"}`), "never", "absent",
		},
		"present despite a note, which is extended": {
			api("POST /notes", sickNote), api("PATCH /notes/1", `{"last":"2026-11-24"}`), "present", "present",
		},
		"present despite a note, then a correction": {
			api("POST /notes", sickNote),
			api("POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"late","reason":"checked"}`),
			"present", "late",
		},
	} {
		for _, isDelayed := range []bool{false, true} {
			s := world.NewRollSchool(t)
			c.before(s)
			s.SetClock(world.Monday, "07:25")
			form := s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.BudiID, c.answer).Sure().TakenAt("07:25")
			if !isDelayed {
				form.Save()
			}
			s.SetClock(world.Monday, "09:00")
			c.later(s)
			s.SetClock(world.Monday, "11:00")
			form.Save()

			got := s.DayMarks("user_id=4&date=" + world.Monday)
			isInside := strings.Contains(s.Page(world.AdminID, "/desk/inside"), "Budi")
			if !strings.HasPrefix(got, c.want) || !isInside {
				t.Errorf("%s, delayed %t: %q, inside %t; want %q, inside", name, isDelayed, got, isInside, c.want)
			}
		}
	}
}

func TestStandInAcceptsASickReportForHerDayAlone(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		moreDays      attendance.Day
		sentOn, state string
	}{
		{0, world.Jan13, "approved"}, {1, world.Jan13, "requested"}, {0, world.Jan15, "requested"},
		{1, world.Jan15, "requested"},
	} {
		s := world.NewSmallSchool(t, false)
		s.Node.SetUp(s.T, settings.Gate.Put(false))
		s.Want(s.NameBayu(world.AdminID, `"first":"2027-01-13"`), http.StatusCreated, "")
		s.ReportSick(world.BudiID, c.moreDays)
		if page := s.Page(world.TheSubstitute, world.RollOfClass); strings.Contains(page,
			"fever") != (c.moreDays == 0) {
			t.Errorf("she must read only a report that lies within her days: %s", world.WordsOf(page))
		}
		form := s.OpenRoll(world.TheSubstitute, world.RollOfClass).Set(world.AniID, "present")
		form.Values.Set("taken_at", fmt.Sprint(s.Clock.Now().UnixMilli()))

		s.SetClock(c.sentOn, "07:21")
		s.Must(world.TheOtherTeacher, "POST /checkins", `{"type":"in"}`) // The cluster has a decision of that day.
		world.WantAbsent(t, form.Save(), "kept=")
		s.WantDayMarks(world.BudiID, world.Jan13, "sick")
		world.WantParts(t, string(s.Must(world.AdminID, "GET /notes/1", "").Bytes), `"state":"`+c.state+`"`)
	}
}
