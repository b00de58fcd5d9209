package http_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const rollOfFirstPart = rollOfClass + "?date=" + monday + "&session=1"

var rollAction = regexp.MustCompile(`<form class="roll[^"]*" method="post" action="([^"]+)"`)

// newLargeRollSchool returns a school without a gate whose class has 410 pupils, and the id of the first who was added.
// The first part of the roll call ends with Pupil 397.
func newLargeRollSchool(t *testing.T) (_ school, first int) {
	t.Helper()
	s := newSchoolByRoll(t)
	first = s.enrol("Pupil 001")
	var names []string
	for n := 2; n <= 407; n++ {
		names = append(names, fmt.Sprintf("Pupil %03d", n))
	}
	for some := range slices.Chunk(names, 300) {
		s.must(adminID, "POST /groups/1/join", `{"users":`+s.addPupils(true, some...)+`,"since":"2026-11-01"}`)
	}
	return s, first
}

// tickPart opens a part, presses "all present", and returns the form with the URL to which it is sent.
func (s school) tickPart(path string, wantRows int) (_ rollForm, action string) {
	s.t.Helper()
	page := s.page(teacherID, path)
	if got := strings.Count(page, `id="seat-`); got != wantRows || !strings.Contains(page, `name="all"`) {
		s.t.Fatalf("%s has %d rows, want %d and the button for all", path, got, wantRows)
	}
	action = html.UnescapeString(rollAction.FindStringSubmatch(page)[1])
	ticked := s.form(teacherID, action, s.rollIn(teacherID, page).values.Encode()+"&all=1", http.StatusOK)
	return s.rollIn(teacherID, string(ticked.body)), action
}

func (f rollForm) saveTo(action string) string {
	f.t.Helper()
	return f.form(f.who, action, f.values.Encode(), http.StatusSeeOther).Header.Get("Location")
}

func (s school) wantCode(user int, want string) {
	s.t.Helper()
	if got, _, _ := strings.Cut(s.dayMarks(fmt.Sprintf("date=%s&user_id=%d", monday, user)), " "); got != want {
		s.t.Errorf("user %d has the code %q, want %q", user, got, want)
	}
}

func TestRollCallOfALargeGroupIsTakenInParts(t *testing.T) {
	t.Parallel()
	s, first := newLargeRollSchool(t)
	last := first + 406
	s.wantWords(teacherID, rollOfClass, "Part 1 of 2 · Ani")

	form, action := s.tickPart(rollOfClass, 400)
	if action != rollOfFirstPart {
		t.Errorf("the first part is sent to %s, want %s", action, rollOfFirstPart)
	}
	next := form.set(budiID, "sick").saveTo(action)
	s.wantWords(teacherID, next, "Continue with the names below", "Part 2 of 2 · Pupil 398")
	s.wantCode(first, "present")
	s.wantCode(last, "not_yet")

	form, action = s.tickPart(next, 10)
	next = form.set(last, "absent").saveTo(action)
	if !strings.HasPrefix(next, "/groups/1?did=called&") {
		t.Errorf("the last part leads to %s, want the class", next)
	}
	s.setClock(monday, "18:00")
	for user, want := range map[int]string{budiID: "sick", first: "present", last - 1: "present", last: "absent"} {
		s.wantCode(user, want)
	}
}

func TestPartsOfARollCallPassOverNobodyWhenTheMembersChange(t *testing.T) {
	t.Parallel()
	s, first := newLargeRollSchool(t)
	form, action := s.tickPart(rollOfClass, 400)

	// Agus pushes Pupil 397 into the second part. The open form keeps her row when it comes back with a question.
	s.enrol("Agus")
	for user := first; user < first+397; user++ {
		form.values.Del(fmt.Sprint("pick.", user))
	}
	asked := string(s.form(teacherID, action, form.set(first+396, "excused").values.Encode(), http.StatusOK).body)
	form = s.rollIn(teacherID, asked)
	if got := form.values.Get(fmt.Sprint("why.", first+396)); got != "excused" {
		t.Fatalf("the form came back with %q for Pupil 397, want excused", got)
	}

	// A pupil who joins among the rows of the open form is on none of them, so the first part opens again.
	joiner := s.enrol("Dewi")
	next := form.saveTo(action)
	s.wantWords(teacherID, next, "Part 1 of 2", "Dewi")
	s.wantCode(first+396, "excused")
	s.setClock(monday, "18:00")
	if got := s.dayMarks(fmt.Sprintf("date=%s&user_id=%d", monday, joiner)); !strings.Contains(got, "unknown") {
		t.Errorf("the pupil who was on no form has %q, want an unknown attendance", got)
	}
}
