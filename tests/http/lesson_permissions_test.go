package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// lessonPermissions returns what a user may do with a lesson of the subject teacher: r for reading it, l for finding it
// in the list, c for changing it.
func (s school) lessonPermissions(who, id int) string {
	s.t.Helper()
	path := fmt.Sprint("/api/v1/lessons/", id)
	rights := []byte("...")
	for i, may := range []bool{
		s.reveals(who, "GET "+path, "", `"marks"`),
		s.reveals(who, "GET /api/v1/lessons", "", fmt.Sprintf(`{"id":%d,`, id)),
		s.reveals(who, "PATCH "+path, "{}", `"marks"`),
	} {
		if may {
			rights[i] = "rlc"[i]
		}
	}
	return string(rights)
}

func TestPermissionsForLessons(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	club := s.addDepartment("Pramuka", "3")
	s.must(adminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	for _, fields := range []string{
		`"date":"2026-11-23"`, `"date":"2026-11-16"`, `"date":"2026-11-15"`, `"group_id":2`,
		fmt.Sprint(`"group_id":`, club),
	} {
		s.must(adminID, "POST /lessons", lessonBody(fields+`,"teacher_id":7,"state":"task"`))
	}
	want := func(name string, who int, want string) {
		t.Helper()
		var got []string
		for id := 1; id <= 5; id++ {
			got = append(got, s.lessonPermissions(who, id))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s has %v, want %s", name, got, want)
		}
	}

	// The lessons are in class 1 today, 7 and 8 days ago, and today in class 2 and in the club.
	want("the administrator", adminID, "rlc rlc rlc rlc rlc")
	want("their teacher", subjectTeacherID, "rlc rlc rl. rlc rl.")
	want("another teacher", otherTeacherID, "... ... ... ... ...")
	want("the homeroom teacher", teacherID, "rl. rl. rl. ... ...")
	want("a pupil", aniID, "... ... ... ... ...")
	want("a device", deviceID, "... ... ... ... ...")
	for duty, rights := range map[string]string{
		"front_desk": "rlc ... ... rlc rlc", "principal": "rl. rl. rl. rl. rl.", "counsellor": "rl. rl. rl. rl. rl.",
	} {
		id := s.must(adminID, "POST /duties", fmt.Sprintf(`{"user_id":8,"kind":%q,"first":%q}`, duty, monday)).at("id")
		want(duty, otherTeacherID, rights)
		s.must(adminID, fmt.Sprint("DELETE /duties/", id), "")
	}

	s.must(adminID, fmt.Sprintf("POST /groups/%v/join", club), `{"users":[7],"as_teachers":true,"since":"2026-11-23"}`)
	want("the head of the club", subjectTeacherID, "rlc rlc rl. rlc rlc")
	for _, change := range []string{`{"teacher_id":8}`, `{"date":"2026-11-14"}`} {
		s.want(s.send(subjectTeacherID, "PATCH /lessons/1", change), http.StatusForbidden, "forbidden")
	}
}

func TestSubjectTeacherSeesNothingElseOfAClass(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.want(s.teach(`"present":[3],"sick":[4]`), http.StatusCreated, "")

	for _, path := range []string{
		"/api/v1/groups/1", "/api/v1/users/3", "/api/v1/days?group_id=1", "/api/v1/notes/1", "/api/v1/notes?user_id=4",
		"/api/v1/guardians?user_id=3", "/api/v1/recap?group_id=1&month=2026-11", "/api/v1/roll-calls?group_id=1",
		"/api/v1/logs", "/groups/1", "/groups/1/roll-call", "/people/3/days/" + monday,
	} {
		if r := s.get(subjectTeacherID, path); r.StatusCode != http.StatusForbidden {
			t.Errorf("%s has the status %d", path, r.StatusCode)
		}
	}
}

func TestOnlyAdministratorsGetTheEventsOfLessons(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	admin, pupil := s.subscribe(adminID, ""), s.subscribe(aniID, "")
	admin.next("hello")
	pupil.next("hello")

	s.teach(`"present":[3],"missing":[4]`)
	s.checkInAt("09:05", aniID, "out")
	wantParts(t, fmt.Sprint(admin.next("event")["text"]), `"kind":"lesson"`, `"missing":[4]`)
	wantParts(t, fmt.Sprint(pupil.next("event")["text"]), `"type":"attendance.accepted"`)
}

func TestLessonOutlastsAHolidayAClosingAndItsGroup(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.teach(`"missing":[3]`)
	s.must(adminID, "POST /special-days", `{"name":"Libur","first":"2026-11-23","kind":"off"}`)
	s.wantMarks(1, "3 absent")
	s.must(adminID, "DELETE /special-days/1", "")

	s.setClock("2026-12-01", "08:00")
	s.token[adminID] = ""
	s.must(adminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	s.must(adminID, "PATCH /lessons/1", `{"late":[4]}`)
	s.must(adminID, "DELETE /groups/1", "")
	s.must(adminID, "PATCH /lessons/1", `{"topic":"Pecahan"}`)
	s.wantMarks(1, "3 skipped, 4 late")
}

func TestLessonThatAWrongClockHasDatedAheadCanBeFixed(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	for from := range 2 {
		l := attendance.Lesson{Title: "IPA", State: attendance.LessonHeld, Missing: []uint64{aniID}}
		l.Slot = attendance.Slot{GroupID: 1, TeacherID: subjectTeacherID, Day: attendance.Day(20_790 + from)}
		l.From, l.Until = 8*60, 9*60
		s.node.setUp(t, attendance.PutFact{Content: l})
	}

	s.must(subjectTeacherID, "PATCH /lessons/1", `{"date":"2026-11-23"}`)
	s.must(subjectTeacherID, "DELETE /lessons/2", "")
	s.wantMarks(1, "3 skipped")
}
