package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestFrontDeskReadsOnlyTodaysSickReportOfAColleague(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		first, last attendance.Day
		read        int
	}{
		"today":      {weekStart, weekStart, http.StatusOK},
		"three days": {weekStart, weekStart + 2, http.StatusOK},
		"tomorrow":   {weekStart + 1, weekStart + 1, http.StatusForbidden},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.assignDuty("front_desk")
			s.node.setUp(t, attendance.PutUser{Name: "Sari", Role: attendance.Teacher, Active: new(true)})
			for i, state := range []string{"approved", "refused"} {
				s.node.setUp(t, attendance.PutFact{Content: attendance.Note{
					UserID: sariID, Dates: attendance.Dates{First: tt.first, Last: tt.last},
					Code: attendance.Sick, State: attendance.Requested, Text: "demam",
				}})
				path := fmt.Sprint("/notes/", i+1)
				r := s.send(teacherID, "GET "+path, "")
				if r.StatusCode != tt.read || r.doc["text"] == "demam" {
					t.Errorf("read: status %d, want %d: %s", r.StatusCode, tt.read, r.body)
				}
				r = s.send(teacherID, "PATCH "+path, `{"state":"`+state+`"}`)
				if r.StatusCode != http.StatusForbidden {
					t.Errorf("%s: status %d, want 403: %s", state, r.StatusCode, r.body)
				}
			}
		})
	}
}

const privateReason = "a private diagnosis"

// newDeskWithColleague returns a school whose teacher is at the front desk on Monday, and the id of her colleague.
func newDeskWithColleague(t *testing.T) (s school, colleague int) {
	t.Helper()
	s = newSchool(t)
	colleague = goneID + 1
	s.must(adminID, "POST /users", `{"name":"Endang","role":"teacher"}`)
	s.token[colleague] = s.longToken(uint64(colleague))
	s.must(adminID, "POST /groups", fmt.Sprintf(`{"name":"Guru","kind":"department","members":[2,%d]}`, colleague))
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"front_desk","first":"2026-11-23"}`)
	return s, colleague
}

// enterWithReason creates a note or a correction about a user with privateReason as its text, and returns its id.
func (s school) enterWithReason(who int, collection string, user int, fields string) any {
	s.t.Helper()
	body := fmt.Sprintf(`{"user_id":%d,"text":%q,%s}`, user, privateReason, fields)
	return s.must(who, "POST /"+collection, body).at("id")
}

func TestFrontDeskSeesAColleaguesCodeButNoReason(t *testing.T) {
	t.Parallel()
	s, colleague := newDeskWithColleague(t)
	s.checkInAt("07:30", colleague, "in")
	const today = `"first":"2026-11-23",`
	request := s.enterWithReason(colleague, "notes", colleague, today+`"code":"sick"`)
	s.enterWithReason(adminID, "notes", colleague, today+`"reason":"annual_leave","from":"11:00","until":"12:00"`)
	s.enterWithReason(adminID, "notes", colleague, today+`"code":"late"`)
	permit := s.enterWithReason(adminID, "notes", colleague, today+`"reason":"permit","from":"07:20","until":"07:25"`)
	correction := s.enterWithReason(adminID, "corrections", colleague,
		`"date":"2026-11-23","session":1,"out":"13:00","reason":"`+privateReason+`"`)
	batch := s.must(adminID, "POST /note-batches", fmt.Sprintf(
		`{"user_ids":[%d],"first":"2026-11-23","code":"on_duty","from":"12:00","text":%q}`, colleague, privateReason,
	)).at("id")

	day := fmt.Sprintf("/people/%d/days/%s", colleague, monday)
	for _, path := range []string{
		fmt.Sprint("/api/v1/notes/", request), "/api/v1/notes?date=" + monday, "/api/v1/corrections?date=" + monday,
		fmt.Sprint("/api/v1/corrections/", correction), fmt.Sprint("/api/v1/note-batches/", batch),
		day, day + "/slip", "/desk", "/desk/report", "/groups/3", fmt.Sprintf("/notes/%v/slip", permit),
		fmt.Sprint("/note-batches/", batch),
	} {
		wantAbsent(t, s.page(teacherID, path), privateReason, "annual_leave", "Annual leave")
	}
	if note := s.must(teacherID, fmt.Sprint("GET /notes/", request), ""); note.at("code") != "sick" {
		t.Errorf("the front desk reads %s", note.body)
	}

	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-23"}`)
	s.wantWords(teacherID, day, privateReason)
}

func TestFrontDeskNeitherDecidesNorEditsAColleaguesLeave(t *testing.T) {
	t.Parallel()
	s, colleague := newDeskWithColleague(t)
	const sick = `"first":"2026-11-23","code":"sick"`
	request := fmt.Sprint("/notes/", s.enterWithReason(colleague, "notes", colleague, sick))
	for _, body := range []string{`{"state":"approved"}`, `{"state":"refused"}`, `{"code":"excused"}`} {
		s.want(s.send(teacherID, "PATCH "+request, body), http.StatusForbidden, "forbidden")
	}
	s.must(adminID, "PATCH "+request, `{"state":"approved"}`)
	s.want(s.send(teacherID, "DELETE "+request, ""), http.StatusForbidden, "forbidden")

	// She keeps what she has entered herself, and all that concerns pupils.
	own := fmt.Sprint("/notes/", s.enterWithReason(teacherID, "notes", colleague, sick))
	pupils := fmt.Sprint("/notes/", s.enterWithReason(citraID, "notes", citraID, sick))
	for _, note := range []string{own, pupils} {
		wantParts(t, s.page(teacherID, "/api/v1"+note), privateReason)
		s.must(teacherID, "PATCH "+note, `{"state":"refused"}`)
	}
}

func TestRollCallShowsTheFrontDeskNoColleaguesKindOfLeave(t *testing.T) {
	t.Parallel()
	const path = "/groups/3/roll-call"
	s, colleague := newDeskWithColleague(t)
	s.enterWithReason(colleague, "notes", colleague, `"first":"2026-11-23","reason":"annual_leave"`)
	s.wantWords(adminID, path, "requests annual leave")
	s.wantWords(teacherID, path, "Endang", "!annual leave")
}
