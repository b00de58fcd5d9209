package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const mathsForm = "/lessons/new?group_id=1&date=" + monday + "&first=3&last=4&subject=Matematika"

// waysToLeave has the ways in which Budi leaves class 1 on Monday, with what the confirmation of a form then says.
var waysToLeave = map[string]struct {
	leave  func(school)
	notice string
}{
	"moved":  {school.moveBudi, "not saved here: Budi"},
	"erased": {school.eraseBudi, "removed or erased were skipped"},
}

func (s school) moveBudi() {
	s.must(adminID, "POST /groups/2/join", `{"users":[4],"since":"2026-11-23"}`)
}

func (s school) eraseBudi() {
	s.must(adminID, "PATCH /users/4", `{"active":false}`)
	s.must(adminID, "POST /users/4/erase", "")
}

func TestRollCallSkipsAndNamesAPupilWhoHasLeft(t *testing.T) {
	t.Parallel()
	for name, c := range waysToLeave {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSchoolByRoll(t)
			form := s.openRoll(teacherID, "/").all().set(budiID, "absent").set(citraID, "sick").takenAt("07:20")
			s.setClock(monday, "09:00")
			c.leave(s)

			for range 2 {
				location := form.save()
				wantParts(t, location, "kept=")
				s.wantWords(teacherID, location, c.notice)
			}
			s.wantDayMarks(aniID, monday, "present")
			s.wantDayMarks(citraID, monday, "sick")

			const marks = `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"absent"}]}`
			s.want(s.send(teacherID, "POST /roll-calls", marks), http.StatusBadRequest, "")
		})
	}
}

func TestLessonSkipsAndNamesAPupilWhoHasLeft(t *testing.T) {
	t.Parallel()
	for name, c := range waysToLeave {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newLessonSchool(t)
			form := s.openLesson(subjectTeacherID, mathsForm).answer(budiID, "sick")
			c.leave(s)

			for range 2 {
				s.wantWords(subjectTeacherID, form.post(http.StatusSeeOther).Header.Get("Location"), c.notice)
			}
			s.wantMarks(1, "3 present")
			s.wantCount("notes", 0)
		})
	}
}

func TestRetryOfALessonIsStoredAlthoughAPupilHasLeftSince(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	form := s.openLesson(subjectTeacherID, mathsForm).answer(budiID, "present")
	form.saved()
	s.eraseBudi()
	wantAbsent(t, form.post(http.StatusSeeOther).Header.Get("Location"), "kept=")
}

func TestConfirmationNamesOnlyPupilsWhoHaveLeftThatClass(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	wantAbsent(t, wordsOf(s.page(teacherID, rollOfClass+"?left=1-99")),
		texttest.Phrase(t, "call.skipped", "not saved here"))
}

func TestLessonCountsAtTheTimeOfItsForm(t *testing.T) {
	t.Parallel()
	// Budi passes the gate at 08:50, and may need until 09:00 to reach the room.
	for _, c := range []struct{ takenAt, changedAt, want string }{
		{"08:55", "", "absent"}, {"09:05", "", "skipped"}, {"08:55", "09:05", "skipped"}, {"23:00", "", "skipped"},
	} {
		s := newLessonSchool(t)
		s.checkInAt("08:50", budiID, "in")
		s.setClock(monday, "09:00")
		form := s.openLesson(subjectTeacherID, mathsForm).answer(budiID, "absent")
		form.rollForm = form.takenAt(c.takenAt)
		if c.changedAt != "" {
			form = form.with("changed_4=" + form.takenAt(c.changedAt).values.Get("taken_at"))
		}

		s.setClock(monday, "12:00")
		form.saved()
		s.wantMarks(1, "3 present, 4 "+c.want)
	}
}

func TestDelayedCorrectionTakesItsPlaceAmongLaterEntries(t *testing.T) {
	t.Parallel()
	const sickNote = `{"user_id":4,"first":"2026-11-23","code":"sick"}`
	hasCard := func(s school) { s.checkInAt("07:20", budiID, "in") }
	api := func(request, body string) func(school) { return func(s school) { s.must(adminID, request, body) } }

	for name, c := range map[string]struct {
		before, later func(school)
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
			s := newRollSchool(t)
			c.before(s)
			s.setClock(monday, "07:25")
			form := s.openRoll(teacherID, rollOfClass).set(budiID, c.answer).sure().takenAt("07:25")
			if !isDelayed {
				form.save()
			}
			s.setClock(monday, "09:00")
			c.later(s)
			s.setClock(monday, "11:00")
			form.save()

			got := s.dayMarks("user_id=4&date=" + monday)
			isInside := strings.Contains(s.page(adminID, "/desk/inside"), "Budi")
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
	}{{0, jan13, "approved"}, {1, jan13, "requested"}, {0, jan15, "requested"}, {1, jan15, "requested"}} {
		s := newSmallSchool(t, false)
		s.node.setUp(s.t, settings.Gate.Put(false))
		s.want(s.nameBayu(adminID, `"first":"2027-01-13"`), http.StatusCreated, "")
		s.reportSick(budiID, c.moreDays)
		if page := s.page(theSubstitute, rollOfClass); strings.Contains(page, "fever") != (c.moreDays == 0) {
			t.Errorf("she must read only a report that lies within her days: %s", wordsOf(page))
		}
		form := s.openRoll(theSubstitute, rollOfClass).set(aniID, "present")
		form.values.Set("taken_at", fmt.Sprint(s.clock.Now().UnixMilli()))

		s.setClock(c.sentOn, "07:21")
		s.must(theOtherTeacher, "POST /checkins", `{"type":"in"}`) // The cluster has a decision of that day.
		wantAbsent(t, form.save(), "kept=")
		s.wantDayMarks(budiID, jan13, "sick")
		wantParts(t, string(s.must(adminID, "GET /notes/1", "").body), `"state":"`+c.state+`"`)
	}
}
