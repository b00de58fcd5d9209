package http_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

// wantRevealed checks reveals for the old and the new teacher.
func wantRevealed(s world.School, request, body, text, want string) {
	s.T.Helper()
	got := fmt.Sprint(s.Reveals(world.TeacherID, request, body, text),
		s.Reveals(world.NewTeacherID, request, body, text))
	if got != want {
		s.T.Errorf("%s %s has %q for the old and the new teacher: %s, want %s", request, body, text, got, want)
	}
}

func TestPermissionsForADayFollowTheClassOfThatDay(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddTeacher(2, "2026-11-01")
	s.CheckInAt("09:00", world.AniID, "in")
	record := s.Must(world.AdminID, "GET /attendances", "").At("items").([]any)[0].(map[string]any)["id"]
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-23","text":"demam"}`)
	world.Correct(`"code":"late"`)(s)
	s.SetClock(world.Tuesday, "09:00")
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-24"}`)

	const old, next, both, neither = "true false", "false true", "true true", "false false"
	note := func(first, last string) string {
		return fmt.Sprintf(`{"user_id":3,"code":"excused","first":%q,"last":%q}`, first, last)
	}
	for _, c := range []struct{ request, body, text, want string }{
		{"GET /api/v1/days?user_id=3&date=" + world.Monday, "", world.Monday, old},
		{"GET /api/v1/days?user_id=3&date=" + world.Tuesday, "", world.Tuesday, next},
		{"GET /api/v1/days?user_id=3&from=" + world.Monday + "&to=" + world.Tuesday, "", world.Monday, old},
		{"GET /api/v1/days?date=" + world.Monday, "", `"user_id":3`, old},
		{"GET /api/v1/notes", "", "demam", old},
		{"GET /api/v1/notes?user_id=3", "", "demam", old},
		{"GET /api/v1/notes/1", "", "demam", old},
		{"GET /api/v1/corrections?date=" + world.Monday, "", "kartu", old},
		{"GET /api/v1/attendances", "", `"user_id":3`, old},
		{"GET /api/v1/attendances?user_id=3", "", `"user_id":3`, old},
		{fmt.Sprint("GET /api/v1/attendances/", record), "", `"user_id":3`, old},
		{"GET /api/v1/users/3", "", "Ani", next},
		{"GET /people/3/days/" + world.Monday, "", "X-1", old},
		{"GET /people/3/days/" + world.Tuesday, "", "X-2", next},
		{"GET /people/3/days/" + world.Tuesday, "", "demam", neither},
		{"GET /people/3/days/" + world.Tuesday, "", "/days/" + world.Monday, neither},
		{"GET /recap?month=2026-11", "", "Ani", both},
		{"GET /recap?month=2026-11", "", "/people/3/days/" + world.Tuesday, next},
		{"GET /api/v1/recap?view=report_card&from=" + world.Monday + "&to=" + world.Tuesday, "", `"late":1`, both},

		{"POST /api/v1/notes", note(world.Monday, world.Monday), "", old},
		{"POST /api/v1/notes", note(world.Tuesday, world.Friday), "", next},
		{"POST /api/v1/notes", note(world.Monday, world.Tuesday), "", neither},
		{"PATCH /api/v1/notes/1", `{"code":"excused"}`, "", old},
		{"POST /api/v1/corrections", `{"user_id":3,"date":"2026-11-23","code":"sick","reason":"x"}`, "", old},
		{"POST /api/v1/corrections", `{"user_id":3,"date":"2026-11-24","code":"sick","reason":"x"}`, "", next},
	} {
		wantRevealed(s, c.request, c.body, c.text, c.want)
	}

	streams := map[string]*world.Subscriber{
		world.Monday:  s.Subscribe(world.TeacherID, "topics=attendance"),
		world.Tuesday: s.Subscribe(world.NewTeacherID, "topics=attendance"),
	}
	for _, stream := range streams {
		stream.Next("hello")
	}
	for _, day := range []string{world.Monday, world.Tuesday, world.Monday} {
		s.Must(world.AdminID, "POST /notes", note(day, day))
	}
	for day, want := range map[string]int{world.Monday: 2, world.Tuesday: 1} {
		for range want {
			if got := fmt.Sprint(streams[day].Next("event")["text"]); !strings.Contains(got, `"first":"`+day) {
				t.Errorf("the teacher of %s has received %s", day, got)
			}
		}
	}
}

func TestTeacherWhoTakesOverGetsTheSchoolYearOfThePresentPupils(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[3,4],"since":"2026-06-01"}`)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-06-01"}`)
	s.SetClock(world.Tuesday, "09:00")
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[4],"since":"2026-11-10","until":"2026-11-10"}`)
	s.Must(world.AdminID, "PATCH /groups/1", `{"remove_teachers":[2]}`)
	s.AddTeacher(1, world.Tuesday)

	const old, next, both = "true false", "false true", "true true"
	for _, c := range []struct{ request, body, text, want string }{
		{"GET /api/v1/recap?group_id=1&month=2026-06", "", "Ani", old},
		{"GET /api/v1/recap?group_id=1&month=2026-10", "", "Ani", both},
		{"GET /api/v1/recap?group_id=1&month=2026-11", "", "Ani", both},
		{"GET /api/v1/recap?group_id=1&month=2026-11", "", "Budi", old},
		{"GET /api/v1/recap?group_id=1&month=2026-11", "", `"partial":true`, both},
		{"GET /recap?group_id=1&from=2026-11-01&to=2026-11-23", "", "Extract", next},
		{"GET /api/v1/days?group_id=1&date=2026-11-09", "", `"user_id":4`, old},
		{"GET /api/v1/groups/1?date=2026-11-09", "", "[3,4]", old},
		{"GET /people/4/days/2026-11-09", "", "Budi", old},
		{"GET /people/3/days/2026-06-30", "", "Ani", old},
		{"POST /api/v1/notes", `{"user_id":3,"code":"sick","first":"2026-11-23"}`, "", both},

		// Today has changed hands at once.
		{"GET /api/v1/days?group_id=1", "", `"user_id":3`, next},
		{"GET /api/v1/groups/1", "", "X-1", next},
		{"GET /api/v1/users/3", "", "Ani", next},
		{"POST /api/v1/notes", `{"user_id":3,"code":"sick","first":"2026-11-24"}`, "", next},
	} {
		wantRevealed(s, c.request, c.body, c.text, c.want)
	}

	s.Must(world.AdminID, "DELETE /groups/1", "")
	if !s.Reveals(world.TeacherID, "GET /recap?group_id=1&month=2026-10", "", "Budi") {
		t.Error("the teacher has lost the sheet of an archived class")
	}
}

func TestDayThatStaysWithTheOldClassStaysWithItsTeacher(t *testing.T) {
	t.Parallel()
	for _, change := range []world.Step{
		world.Enter("POST /groups/2/join", `{"users":[3],"since":"2026-11-24"}`),
		world.Enter("PATCH /groups/2", `{"add_members":[3]}`),
		world.Enter("DELETE /groups/1", ""),
	} {
		s := world.NewSchool(t)
		s.AddTeacher(2, "2026-11-01")
		world.GroupHours(2, world.LaterDay)(s)
		world.Came(world.Tuesday, "06:55")(s)
		change(s)
		for _, day := range []string{world.Tuesday, world.Friday} {
			s.SetClock(day, "10:00")
			const sick = `{"user_id":3,"date":"2026-11-24","code":"sick","reason":"x"}`
			wantRevealed(s, "GET /api/v1/days?user_id=3&date="+world.Tuesday, "", world.Tuesday, "true false")
			wantRevealed(s, "POST /api/v1/corrections", sick, "", "true false")
		}
	}
}
