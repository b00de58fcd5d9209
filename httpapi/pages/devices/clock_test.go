package devices_test

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/tests/http/world"
)

// rollOnPhoneAt fills in the time of the browser, as the JavaScript does.
func rollOnPhoneAt(f world.RollForm, day, clock string) world.RollForm {
	f.T.Helper()
	at, err := time.Parse(time.RFC3339, world.Local(day, clock))
	if err != nil {
		f.T.Fatal(err)
	}
	f.Values = maps.Clone(f.Values)
	f.Values.Set("device", fmt.Sprint(at.UnixMilli()))
	return f
}

func lessonOnPhoneAt(f world.LessonForm, day, clock string) world.LessonForm {
	f.T.Helper()
	f.RollForm = rollOnPhoneAt(f.RollForm, day, clock)
	return f
}

const mondayOnTuesday = "This form is for Monday, 23 November 2026, but this device shows Tuesday, 24 November 2026."

func TestStaffAndKiosksGetATimeToCompareUnlessItIsChecked(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.PairKiosk()
	unchecked := fmt.Sprintf(`data-server-time="%d"`, s.Clock.Now().UnixMilli())
	for _, path := range []string{"/", "/check-in", world.RollOfClass} {
		world.WantParts(t, s.Page(world.TeacherID, path), `id="clock-warning"`, "tell an admin", unchecked)
		world.WantAbsent(t, s.Page(world.TeacherID, path), "/admin/clock")
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin"), `id="clock-warning"`, `href="/admin/clock"`)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/clock"), `id="clock-warning"`)
	world.WantAbsent(t, s.Page(world.AniID, "/"), `id="clock-warning"`, "data-server-time")

	for trust, isChecked := range map[siteclock.Trust]bool{
		siteclock.ByMachine: false, siteclock.BySource: true, siteclock.ByPerson: false,
	} {
		s.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Time.Trust = trust } })
		if got := strings.Contains(s.Page(world.TeacherID, "/pulse"), unchecked); got == isChecked {
			t.Errorf("trust %d: the pulse has a time to compare: %t", trust, got)
		}
		if _, got := s.Get(world.KioskID, "/kiosk/state").Doc["time_is_checked"]; got != isChecked {
			t.Errorf("trust %d: the kiosk's time is checked: %t", trust, got)
		}
	}

	s.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Time.Doubt = siteclock.Behind } })
	if got := s.Get(world.KioskID, "/kiosk/state").Header.Get("X-Hadir-Time"); got != "unknown" {
		t.Errorf("in a doubt, the kiosk gets the header %q", got)
	}
}

func TestRollCallForTodayAsksOnAnotherDayOfThePhone(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	before := s.DayMarks("group_id=1&date=" + world.Monday)
	form := rollOnPhoneAt(s.OpenRoll(world.TeacherID, world.RollOfClass+"?all=true").Set(world.BudiID, "sick"),
		world.Tuesday, "07:20")

	asked := s.Form(world.TeacherID, world.RollOfClass, form.Values.Encode(), http.StatusOK)
	s.RollIn(world.TeacherID, string(asked.Bytes)).WantAnswers("ticked sick ticked")
	s.WantClass(world.Monday, before)

	form.Confirm(mondayOnTuesday)
	s.WantClass(world.Monday, "present, sick, present")
}

func TestRollCallStaysOneForTodayWhenTheClockIsCorrected(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	form := s.OpenRoll(world.TeacherID, world.RollOfClass)
	s.SetClock(world.Tuesday, "07:20")
	rollOnPhoneAt(form.All(), world.Tuesday, "07:20").Confirm(mondayOnTuesday)
}

func TestRollCallAsksOnlyIfItsDayIsNotThePhones(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name       string
		school     func(*testing.T) world.School
		date       string
		day, clock string // of the phone
		asks       bool
	}{
		{"first minute", world.NewRollSchool, world.Monday, world.Monday, "00:00", false},
		{"last minute", world.NewRollSchool, world.Monday, world.Monday, "23:59", false},
		{"next day", world.NewRollSchool, world.Monday, world.Tuesday, "00:00", true},
		{"server ahead", world.NewRollSchool, world.Monday, world.LastFriday, "07:20", true},
		{"chosen day", world.NewRollSchool, world.LastFriday, world.Monday, "07:20", false},
		{"chosen day, wrong server", world.NewRollSchool, world.LastFriday, world.Tuesday, "07:20", false},
		{"night", inNight, world.Monday, world.Tuesday, "00:30", false},
		{"just after the night", inNight, world.Monday, world.Tuesday, "06:59", false},
		{"next night", inNight, world.Monday, world.Tuesday, "22:00", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			form := rollOnPhoneAt(c.school(t).OpenRoll(world.TeacherID, world.RollOfClass+"?all=true&date="+c.date),
				c.day, c.clock)
			if c.asks {
				form.Confirm("but this device shows")
			} else {
				form.Save()
			}
		})
	}
}

func inNight(t *testing.T) world.School {
	t.Helper()
	return world.NewNightSchool(t)
}

func TestRollCallRefusesATimeThatNoPhoneHas(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	form := s.OpenRoll(world.TeacherID, world.RollOfClass+"?all=true")
	for _, device := range []string{"soon", "-1", "253402300799999"} {
		form.Values.Set("device", device)
		s.Form(world.TeacherID, world.RollOfClass, form.Values.Encode(), http.StatusBadRequest)
	}
}

func TestLessonForTodayAsksOnAnotherDayOfThePhone(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"held", "cancelled"} {
		s := world.NewLessonSchool(t)
		form := s.OpenLesson(world.SubjectTeacherID, world.NewMaths).With("topic=Pecahan&state="+state).
			Answer(world.BudiID, "present")

		asked := lessonOnPhoneAt(form, world.Tuesday, "09:00").Back(http.StatusOK)
		world.WantParts(t, asked.Page, mondayOnTuesday)
		asked.WantFields("topic=Pecahan&pick.4=on&state=" + state)
		world.WantAbsent(t, s.Page(world.SubjectTeacherID, "/teaching"), `href="/lessons/1"`)

		world.WantParts(t, asked.Saved(), "is saved")
		stored := lessonOnPhoneAt(s.OpenLesson(world.SubjectTeacherID, "/lessons/1"), world.Tuesday, "09:00")
		world.WantParts(t, stored.Back(http.StatusOK).Page, mondayOnTuesday)
	}
}

func TestLessonThatHasWaitedOnThePhoneDoesNotAsk(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	form := lessonOnPhoneAt(s.OpenLesson(world.SubjectTeacherID, world.NewMaths).Answer(world.BudiID, "present"),
		world.Monday, "09:00")
	s.SetClock(world.Tuesday, "07:00")
	world.WantParts(t, form.Saved(), "is saved")
	world.WantParts(t, lessonOnPhoneAt(s.OpenLesson(world.SubjectTeacherID, "/lessons/1").With("topic=Pecahan"),
		world.Tuesday, "07:00").Saved(),
		"is saved")
}
