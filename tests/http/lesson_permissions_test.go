package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestPermissionsForLessons(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	club := s.AddDepartment("Pramuka", "3")
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	for _, fields := range []string{
		`"date":"2026-11-23"`, `"date":"2026-11-16"`, `"date":"2026-11-15"`, `"group_id":2`,
		fmt.Sprint(`"group_id":`, club),
	} {
		s.Must(world.AdminID, "POST /lessons", world.LessonBody(fields+`,"teacher_id":7,"state":"task"`))
	}
	want := func(name string, who int, want string) {
		t.Helper()
		var got []string
		for id := 1; id <= 5; id++ {
			got = append(got, s.LessonPermissions(who, id))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s has %v, want %s", name, got, want)
		}
	}

	// The lessons are in class 1 today, 7 and 8 days ago, and today in class 2 and in the club.
	want("the administrator", world.AdminID, "rlc rlc rlc rlc rlc")
	want("their teacher", world.SubjectTeacherID, "rlc rlc rl. rlc rl.")
	want("another teacher", world.OtherTeacherID, "... ... ... ... ...")
	want("the homeroom teacher", world.TeacherID, "rl. rl. rl. ... ...")
	want("a pupil", world.AniID, "... ... ... ... ...")
	want("a device", world.DeviceID, "... ... ... ... ...")
	for duty, rights := range map[string]string{
		"front_desk": "rlc ... ... rlc rlc", "principal": "rl. rl. rl. rl. rl.", "counsellor": "rl. rl. rl. rl. rl.",
	} {
		id := s.Must(world.AdminID, "POST /duties",
			fmt.Sprintf(`{"user_id":8,"kind":%q,"first":%q}`, duty, world.Monday)).At("id")
		want(duty, world.OtherTeacherID, rights)
		s.Must(world.AdminID, fmt.Sprint("DELETE /duties/", id), "")
	}

	s.Must(world.AdminID, fmt.Sprintf("POST /groups/%v/join", club),
		`{"users":[7],"as_teachers":true,"since":"2026-11-23"}`)
	want("the head of the club", world.SubjectTeacherID, "rlc rlc rl. rlc rlc")
	for _, change := range []string{`{"teacher_id":8}`, `{"date":"2026-11-14"}`} {
		s.Want(s.Send(world.SubjectTeacherID, "PATCH /lessons/1", change), http.StatusForbidden, "forbidden")
	}
}

func TestSubjectTeacherSeesNothingElseOfAClass(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Want(s.Teach(`"present":[3],"sick":[4]`), http.StatusCreated, "")

	for _, path := range []string{
		"/api/v1/groups/1", "/api/v1/users/3", "/api/v1/days?group_id=1", "/api/v1/notes/1", "/api/v1/notes?user_id=4",
		"/api/v1/guardians?user_id=3", "/api/v1/recap?group_id=1&month=2026-11", "/api/v1/roll-calls?group_id=1",
		"/api/v1/logs", "/groups/1", "/groups/1/roll-call", "/people/3/days/" + world.Monday,
	} {
		if r := s.Get(world.SubjectTeacherID, path); r.StatusCode != http.StatusForbidden {
			t.Errorf("%s has the status %d", path, r.StatusCode)
		}
	}
}

func TestOnlyAdministratorsGetTheEventsOfLessons(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	admin, pupil := s.Subscribe(world.AdminID, ""), s.Subscribe(world.AniID, "")
	admin.Next("hello")
	pupil.Next("hello")

	s.Teach(`"present":[3],"missing":[4]`)
	s.CheckInAt("09:05", world.AniID, "out")
	world.WantParts(t, fmt.Sprint(admin.Next("event")["text"]), `"kind":"lesson"`, `"missing":[4]`)
	world.WantParts(t, fmt.Sprint(pupil.Next("event")["text"]), `"type":"attendance.accepted"`)
}

func TestLessonOutlastsAHolidayAClosingAndItsGroup(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Teach(`"missing":[3]`)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2026-11-23","kind":"off"}`)
	s.WantMarks(1, "3 absent")
	s.Must(world.AdminID, "DELETE /special-days/1", "")

	s.SetClock("2026-12-01", "08:00")
	s.Token[world.AdminID] = ""
	s.Must(world.AdminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	s.Must(world.AdminID, "PATCH /lessons/1", `{"late":[4]}`)
	s.Must(world.AdminID, "DELETE /groups/1", "")
	s.Must(world.AdminID, "PATCH /lessons/1", `{"topic":"Pecahan"}`)
	s.WantMarks(1, "3 skipped, 4 late")
}

func TestLessonThatAWrongClockHasDatedAheadCanBeFixed(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	for from := range 2 {
		l := attendance.Lesson{Title: "IPA", State: attendance.LessonHeld, Missing: []uint64{world.AniID}}
		l.Slot = attendance.Slot{GroupID: 1, TeacherID: world.SubjectTeacherID, Day: attendance.Day(20_790 + from)}
		l.From, l.Until = 8*60, 9*60
		s.Node.SetUp(t, attendance.PutFact{Content: l})
	}

	s.Must(world.SubjectTeacherID, "PATCH /lessons/1", `{"date":"2026-11-23"}`)
	s.Must(world.SubjectTeacherID, "DELETE /lessons/2", "")
	s.WantMarks(1, "3 skipped")
}
