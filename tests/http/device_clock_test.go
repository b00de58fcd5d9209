package http_test

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
)

// onPhoneAt fills in the time of the browser, as the JavaScript does.
func (f rollForm) onPhoneAt(day, clock string) rollForm {
	f.t.Helper()
	at, err := time.Parse(time.RFC3339, local(day, clock))
	if err != nil {
		f.t.Fatal(err)
	}
	f.values = maps.Clone(f.values)
	f.values.Set("device", fmt.Sprint(at.UnixMilli()))
	return f
}

func (f lessonForm) onPhoneAt(day, clock string) lessonForm {
	f.t.Helper()
	f.rollForm = f.rollForm.onPhoneAt(day, clock)
	return f
}

const mondayOnTuesday = "This form is for Monday, 23 November 2026, but this device shows Tuesday, 24 November 2026."

func TestStaffAndKiosksGetATimeToCompareUnlessItIsChecked(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.pairKiosk()
	unchecked := fmt.Sprintf(`data-server-time="%d"`, s.clock.Now().UnixMilli())
	for _, path := range []string{"/", "/check-in", rollOfClass} {
		wantParts(t, s.page(teacherID, path), `id="clock-warning"`, "tell an admin", unchecked)
		wantAbsent(t, s.page(teacherID, path), "/admin/clock")
	}
	wantParts(t, s.page(adminID, "/admin"), `id="clock-warning"`, `href="/admin/clock"`)
	wantAbsent(t, s.page(adminID, "/admin/clock"), `id="clock-warning"`)
	wantAbsent(t, s.page(aniID, "/"), `id="clock-warning"`, "data-server-time")

	for trust, isChecked := range map[siteclock.Trust]bool{
		siteclock.ByMachine: false, siteclock.BySource: true, siteclock.ByPerson: false,
	} {
		s.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Time.Trust = trust } })
		if got := strings.Contains(s.page(teacherID, "/pulse"), unchecked); got == isChecked {
			t.Errorf("trust %d: the pulse has a time to compare: %t", trust, got)
		}
		if _, got := s.get(kioskID, "/kiosk/state").doc["time_is_checked"]; got != isChecked {
			t.Errorf("trust %d: the kiosk's time is checked: %t", trust, got)
		}
	}

	s.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Time.Doubt = siteclock.Behind } })
	if got := s.get(kioskID, "/kiosk/state").Header.Get("X-Hadir-Time"); got != "unknown" {
		t.Errorf("in a doubt, the kiosk gets the header %q", got)
	}
}

func TestRollCallForTodayAsksOnAnotherDayOfThePhone(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	before := s.dayMarks("group_id=1&date=" + monday)
	form := s.openRoll(teacherID, rollOfClass+"?all=true").set(budiID, "sick").onPhoneAt(tuesday, "07:20")

	asked := s.form(teacherID, rollOfClass, form.values.Encode(), http.StatusOK)
	s.rollIn(teacherID, string(asked.body)).wantAnswers("ticked sick ticked")
	s.wantClass(monday, before)

	form.confirm(mondayOnTuesday)
	s.wantClass(monday, "present, sick, present")
}

func TestRollCallStaysOneForTodayWhenTheClockIsCorrected(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	form := s.openRoll(teacherID, rollOfClass)
	s.setClock(tuesday, "07:20")
	form.all().onPhoneAt(tuesday, "07:20").confirm(mondayOnTuesday)
}

func TestRollCallAsksOnlyIfItsDayIsNotThePhones(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name       string
		school     func(*testing.T) school
		date       string
		day, clock string // of the phone
		asks       bool
	}{
		{"first minute", newRollSchool, monday, monday, "00:00", false},
		{"last minute", newRollSchool, monday, monday, "23:59", false},
		{"next day", newRollSchool, monday, tuesday, "00:00", true},
		{"server ahead", newRollSchool, monday, lastFriday, "07:20", true},
		{"chosen day", newRollSchool, lastFriday, monday, "07:20", false},
		{"chosen day, wrong server", newRollSchool, lastFriday, tuesday, "07:20", false},
		{"night", inNight, monday, tuesday, "00:30", false},
		{"just after the night", inNight, monday, tuesday, "06:59", false},
		{"next night", inNight, monday, tuesday, "22:00", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			form := c.school(t).openRoll(teacherID, rollOfClass+"?all=true&date="+c.date).onPhoneAt(c.day, c.clock)
			if c.asks {
				form.confirm("but this device shows")
			} else {
				form.save()
			}
		})
	}
}

func inNight(t *testing.T) school {
	t.Helper()
	return newNightSchool(t)
}

func TestRollCallRefusesATimeThatNoPhoneHas(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	form := s.openRoll(teacherID, rollOfClass+"?all=true")
	for _, device := range []string{"soon", "-1", "253402300799999"} {
		form.values.Set("device", device)
		s.form(teacherID, rollOfClass, form.values.Encode(), http.StatusBadRequest)
	}
}

func TestLessonForTodayAsksOnAnotherDayOfThePhone(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"held", "cancelled"} {
		s := newLessonSchool(t)
		form := s.openLesson(subjectTeacherID, newMaths).with("topic=Pecahan&state="+state).answer(budiID, "present")

		asked := form.onPhoneAt(tuesday, "09:00").back(http.StatusOK)
		wantParts(t, asked.page, mondayOnTuesday)
		asked.wantFields("topic=Pecahan&pick.4=on&state=" + state)
		wantAbsent(t, s.page(subjectTeacherID, "/teaching"), `href="/lessons/1"`)

		wantParts(t, asked.saved(), "is saved")
		stored := s.openLesson(subjectTeacherID, "/lessons/1").onPhoneAt(tuesday, "09:00")
		wantParts(t, stored.back(http.StatusOK).page, mondayOnTuesday)
	}
}

func TestLessonThatHasWaitedOnThePhoneDoesNotAsk(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	form := s.openLesson(subjectTeacherID, newMaths).answer(budiID, "present").onPhoneAt(monday, "09:00")
	s.setClock(tuesday, "07:00")
	wantParts(t, form.saved(), "is saved")
	wantParts(t, s.openLesson(subjectTeacherID, "/lessons/1").with("topic=Pecahan").onPhoneAt(tuesday, "07:00").saved(),
		"is saved")
}
