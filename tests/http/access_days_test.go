package http_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// newTeacherID is the user of addTeacher.
const newTeacherID = 7

// addTeacher puts a second teacher in charge of a group from a day on.
func (s school) addTeacher(group int, since string) {
	s.t.Helper()
	s.node.setUp(s.t, attendance.PutUser{Name: "Baru", Email: "baru@x.id", Role: attendance.Teacher, Active: new(true)})
	s.token[newTeacherID] = signToken(bytes.Repeat([]byte{7}, 32), newTeacherID, 0, 0, s.clock.Now().AddDate(0, 0, 29))
	s.must(adminID, fmt.Sprintf("POST /groups/%d/join", group),
		fmt.Sprintf(`{"users":[7],"as_teachers":true,"since":%q}`, since))
}

// reveals reports whether a request succeeds, and its response has a text.
func (s school) reveals(who int, request, body, text string) bool {
	s.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r := s.do(who, method, path, body, "Accept-Language", "en")
	if r.StatusCode/100 != 2 && r.StatusCode != http.StatusForbidden {
		s.t.Fatalf("%s: %s", request, r.body)
	}
	return r.StatusCode/100 == 2 && bytes.Contains(r.body, []byte(text))
}

// wantRevealed checks reveals for the old and the new teacher.
func (s school) wantRevealed(request, body, text, want string) {
	s.t.Helper()
	got := fmt.Sprint(s.reveals(teacherID, request, body, text), s.reveals(newTeacherID, request, body, text))
	if got != want {
		s.t.Errorf("%s %s has %q for the old and the new teacher: %s, want %s", request, body, text, got, want)
	}
}

func TestPermissionsForADayFollowTheClassOfThatDay(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addTeacher(2, "2026-11-01")
	s.checkInAt("09:00", aniID, "in")
	record := s.must(adminID, "GET /attendances", "").at("items").([]any)[0].(map[string]any)["id"]
	s.must(adminID, "POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-23","text":"demam"}`)
	correct(`"code":"late"`)(s)
	s.setClock(tuesday, "09:00")
	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-24"}`)

	const old, next, both, neither = "true false", "false true", "true true", "false false"
	note := func(first, last string) string {
		return fmt.Sprintf(`{"user_id":3,"code":"excused","first":%q,"last":%q}`, first, last)
	}
	for _, c := range []struct{ request, body, text, want string }{
		{"GET /api/v1/days?user_id=3&date=" + monday, "", monday, old},
		{"GET /api/v1/days?user_id=3&date=" + tuesday, "", tuesday, next},
		{"GET /api/v1/days?user_id=3&from=" + monday + "&to=" + tuesday, "", monday, old},
		{"GET /api/v1/days?date=" + monday, "", `"user_id":3`, old},
		{"GET /api/v1/notes", "", "demam", old},
		{"GET /api/v1/notes?user_id=3", "", "demam", old},
		{"GET /api/v1/notes/1", "", "demam", old},
		{"GET /api/v1/corrections?date=" + monday, "", "kartu", old},
		{"GET /api/v1/attendances", "", `"user_id":3`, old},
		{"GET /api/v1/attendances?user_id=3", "", `"user_id":3`, old},
		{fmt.Sprint("GET /api/v1/attendances/", record), "", `"user_id":3`, old},
		{"GET /api/v1/users/3", "", "Ani", next},
		{"GET /people/3/days/" + monday, "", "X-1", old},
		{"GET /people/3/days/" + tuesday, "", "X-2", next},
		{"GET /people/3/days/" + tuesday, "", "demam", neither},
		{"GET /people/3/days/" + tuesday, "", "/days/" + monday, neither},
		{"GET /recap?month=2026-11", "", "Ani", both},
		{"GET /recap?month=2026-11", "", "/people/3/days/" + tuesday, next},
		{"GET /api/v1/recap?view=report_card&from=" + monday + "&to=" + tuesday, "", `"late":1`, both},

		{"POST /api/v1/notes", note(monday, monday), "", old},
		{"POST /api/v1/notes", note(tuesday, friday), "", next},
		{"POST /api/v1/notes", note(monday, tuesday), "", neither},
		{"PATCH /api/v1/notes/1", `{"code":"excused"}`, "", old},
		{"POST /api/v1/corrections", `{"user_id":3,"date":"2026-11-23","code":"sick","reason":"x"}`, "", old},
		{"POST /api/v1/corrections", `{"user_id":3,"date":"2026-11-24","code":"sick","reason":"x"}`, "", next},
	} {
		s.wantRevealed(c.request, c.body, c.text, c.want)
	}

	streams := map[string]*subscriber{
		monday: s.subscribe(teacherID, "topics=attendance"), tuesday: s.subscribe(newTeacherID, "topics=attendance"),
	}
	for _, stream := range streams {
		stream.next("hello")
	}
	for _, day := range []string{monday, tuesday, monday} {
		s.must(adminID, "POST /notes", note(day, day))
	}
	for day, want := range map[string]int{monday: 2, tuesday: 1} {
		for range want {
			if got := fmt.Sprint(streams[day].next("event")["text"]); !strings.Contains(got, `"first":"`+day) {
				t.Errorf("the teacher of %s has received %s", day, got)
			}
		}
	}
}

func TestTeacherWhoTakesOverGetsTheSchoolYearOfThePresentPupils(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /groups/1/join", `{"users":[3,4],"since":"2026-06-01"}`)
	s.must(adminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-06-01"}`)
	s.setClock(tuesday, "09:00")
	s.must(adminID, "POST /groups/1/join", `{"users":[4],"since":"2026-11-10","until":"2026-11-10"}`)
	s.must(adminID, "PATCH /groups/1", `{"remove_teachers":[2]}`)
	s.addTeacher(1, tuesday)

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
		s.wantRevealed(c.request, c.body, c.text, c.want)
	}

	s.must(adminID, "DELETE /groups/1", "")
	if !s.reveals(teacherID, "GET /recap?group_id=1&month=2026-10", "", "Budi") {
		t.Error("the teacher has lost the sheet of an archived class")
	}
}

func TestDayThatStaysWithTheOldClassStaysWithItsTeacher(t *testing.T) {
	t.Parallel()
	for _, change := range []step{
		enter("POST /groups/2/join", `{"users":[3],"since":"2026-11-24"}`),
		enter("PATCH /groups/2", `{"add_members":[3]}`),
		enter("DELETE /groups/1", ""),
	} {
		s := newSchool(t)
		s.addTeacher(2, "2026-11-01")
		groupHours(2, laterDay)(s)
		came(tuesday, "06:55")(s)
		change(s)
		for _, day := range []string{tuesday, friday} {
			s.setClock(day, "10:00")
			const sick = `{"user_id":3,"date":"2026-11-24","code":"sick","reason":"x"}`
			s.wantRevealed("GET /api/v1/days?user_id=3&date="+tuesday, "", tuesday, "true false")
			s.wantRevealed("POST /api/v1/corrections", sick, "", "true false")
		}
	}
}
