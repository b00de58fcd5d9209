package rollcall_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

const rollOfFirstPart = world.RollOfClass + "?date=" + world.Monday + "&session=1"

var rollAction = regexp.MustCompile(`<form class="roll[^"]*" method="post" action="([^"]+)"`)

// newLargeRollSchool returns a school without a gate whose class has 410 pupils, and the id of the first who was added.
// The first part of the roll call ends with Pupil 397.
func newLargeRollSchool(t *testing.T) (_ world.School, first int) {
	t.Helper()
	s := world.NewSchoolByRoll(t)
	first = s.Enrol("Pupil 001")
	var names []string
	for n := 2; n <= 407; n++ {
		names = append(names, fmt.Sprintf("Pupil %03d", n))
	}
	for some := range slices.Chunk(names, 300) {
		s.Must(world.AdminID, "POST /groups/1/join", `{"users":`+s.AddPupils(true, some...)+`,"since":"2026-11-01"}`)
	}
	return s, first
}

// tickPart opens a part, presses "all present", and returns the form with the URL to which it is sent.
func tickPart(s world.School, path string, wantRows int) (_ world.RollForm, action string) {
	s.T.Helper()
	page := s.Page(world.TeacherID, path)
	if got := strings.Count(page, `id="seat-`); got != wantRows || !strings.Contains(page, `name="all"`) {
		s.T.Fatalf("%s has %d rows, want %d and the button for all", path, got, wantRows)
	}
	action = html.UnescapeString(rollAction.FindStringSubmatch(page)[1])
	ticked := s.Form(world.TeacherID, action, s.RollIn(world.TeacherID, page).Values.Encode()+"&all=1", http.StatusOK)
	return s.RollIn(world.TeacherID, string(ticked.Bytes)), action
}

func saveTo(f world.RollForm, action string) string {
	f.T.Helper()
	return f.Form(f.Who, action, f.Values.Encode(), http.StatusSeeOther).Header.Get("Location")
}

func wantCode(s world.School, user int, want string) {
	s.T.Helper()
	if got, _, _ := strings.Cut(s.DayMarks(fmt.Sprintf("date=%s&user_id=%d", world.Monday, user)), " "); got != want {
		s.T.Errorf("user %d has the code %q, want %q", user, got, want)
	}
}

func TestRollCallOfALargeGroupIsTakenInParts(t *testing.T) {
	t.Parallel()
	s, first := newLargeRollSchool(t)
	last := first + 406
	s.WantWords(world.TeacherID, world.RollOfClass, "Part 1 of 2 · Ani")

	form, action := tickPart(s, world.RollOfClass, 400)
	if action != rollOfFirstPart {
		t.Errorf("the first part is sent to %s, want %s", action, rollOfFirstPart)
	}
	next := saveTo(form.Set(world.BudiID, "sick"), action)
	s.WantWords(world.TeacherID, next, "Continue with the names below", "Part 2 of 2 · Pupil 398")
	wantCode(s, first, "present")
	wantCode(s, last, "not_yet")

	form, action = tickPart(s, next, 10)
	next = saveTo(form.Set(last, "absent"), action)
	if !strings.HasPrefix(next, "/groups/1?did=called&") {
		t.Errorf("the last part leads to %s, want the class", next)
	}
	s.SetClock(world.Monday, "18:00")
	for user, want := range map[int]string{
		world.BudiID: "sick", first: "present", last - 1: "present", last: "absent",
	} {
		wantCode(s, user, want)
	}
}

func TestPartsOfARollCallPassOverNobodyWhenTheMembersChange(t *testing.T) {
	t.Parallel()
	s, first := newLargeRollSchool(t)
	form, action := tickPart(s, world.RollOfClass, 400)

	// Agus pushes Pupil 397 into the second part. The open form keeps her row when it comes back with a question.
	s.Enrol("Agus")
	for user := first; user < first+397; user++ {
		form.Values.Del(fmt.Sprint("pick.", user))
	}
	asked := string(s.Form(world.TeacherID, action, form.Set(first+396, "excused").Values.Encode(), http.StatusOK).
		Bytes)
	form = s.RollIn(world.TeacherID, asked)
	if got := form.Values.Get(fmt.Sprint("why.", first+396)); got != "excused" {
		t.Fatalf("the form came back with %q for Pupil 397, want excused", got)
	}

	// A pupil who joins among the rows of the open form is on none of them, so the first part opens again.
	joiner := s.Enrol("Dewi")
	next := saveTo(form, action)
	s.WantWords(world.TeacherID, next, "Part 1 of 2", "Dewi")
	wantCode(s, first+396, "excused")
	s.SetClock(world.Monday, "18:00")
	if got := s.DayMarks(fmt.Sprintf("date=%s&user_id=%d", world.Monday, joiner)); !strings.Contains(got, "unknown") {
		t.Errorf("the pupil who was on no form has %q, want an unknown attendance", got)
	}
}
