package rollcall_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestFrontDeskReadsOnlyTodaysSickReportOfAColleague(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		first, last attendance.Day
		read        int
	}{
		"today":      {world.WeekStart, world.WeekStart, http.StatusOK},
		"three days": {world.WeekStart, world.WeekStart + 2, http.StatusOK},
		"tomorrow":   {world.WeekStart + 1, world.WeekStart + 1, http.StatusForbidden},
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewSchool(t)
			s.AssignDuty("front_desk")
			s.Node.SetUp(t, attendance.PutUser{Name: "Sari", Role: attendance.Teacher, Active: new(true)})
			for i, state := range []string{"approved", "refused"} {
				s.Node.SetUp(t, attendance.PutFact{Content: attendance.Note{
					UserID: world.SariID, Dates: attendance.Dates{First: tt.first, Last: tt.last},
					Code: attendance.Sick, State: attendance.Requested, Text: "demam",
				}})
				path := fmt.Sprint("/notes/", i+1)
				r := s.Send(world.TeacherID, "GET "+path, "")
				if r.StatusCode != tt.read || r.Doc["text"] == "demam" {
					t.Errorf("read: status %d, want %d: %s", r.StatusCode, tt.read, r.Bytes)
				}
				r = s.Send(world.TeacherID, "PATCH "+path, `{"state":"`+state+`"}`)
				if r.StatusCode != http.StatusForbidden {
					t.Errorf("%s: status %d, want 403: %s", state, r.StatusCode, r.Bytes)
				}
			}
		})
	}
}

func TestFrontDeskSeesAColleaguesCodeButNoReason(t *testing.T) {
	t.Parallel()
	s, colleague := world.NewDeskWithColleague(t)
	s.CheckInAt("07:30", colleague, "in")
	const today = `"first":"2026-11-23",`
	request := s.EnterWithReason(colleague, "notes", colleague, today+`"code":"sick"`)
	s.EnterWithReason(world.AdminID, "notes", colleague, today+`"reason":"annual_leave","from":"11:00","until":"12:00"`)
	s.EnterWithReason(world.AdminID, "notes", colleague, today+`"code":"late"`)
	permit := s.EnterWithReason(world.AdminID, "notes", colleague,
		today+`"reason":"permit","from":"07:20","until":"07:25"`)
	correction := s.EnterWithReason(world.AdminID, "corrections", colleague,
		`"date":"2026-11-23","session":1,"out":"13:00","reason":"`+world.PrivateReason+`"`)
	batch := s.Must(world.AdminID, "POST /note-batches", fmt.Sprintf(
		`{"user_ids":[%d],"first":"2026-11-23","code":"on_duty","from":"12:00","text":%q}`, colleague,
		world.PrivateReason,
	)).At("id")

	day := fmt.Sprintf("/people/%d/days/%s", colleague, world.Monday)
	for _, path := range []string{
		fmt.Sprint("/api/v1/notes/", request), "/api/v1/notes?date=" + world.Monday,
		"/api/v1/corrections?date=" + world.Monday,
		fmt.Sprint("/api/v1/corrections/", correction), fmt.Sprint("/api/v1/note-batches/", batch),
		day, day + "/slip", "/desk", "/desk/report", "/groups/3", fmt.Sprintf("/notes/%v/slip", permit),
		fmt.Sprint("/note-batches/", batch),
	} {
		world.WantAbsent(t, s.Page(world.TeacherID, path), world.PrivateReason, "annual_leave", "Annual leave")
	}
	if note := s.Must(world.TeacherID, fmt.Sprint("GET /notes/", request), ""); note.At("code") != "sick" {
		t.Errorf("the front desk reads %s", note.Bytes)
	}

	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-23"}`)
	s.WantWords(world.TeacherID, day, world.PrivateReason)
}

func TestFrontDeskNeitherDecidesNorEditsAColleaguesLeave(t *testing.T) {
	t.Parallel()
	s, colleague := world.NewDeskWithColleague(t)
	const sick = `"first":"2026-11-23","code":"sick"`
	request := fmt.Sprint("/notes/", s.EnterWithReason(colleague, "notes", colleague, sick))
	for _, body := range []string{`{"state":"approved"}`, `{"state":"refused"}`, `{"code":"excused"}`} {
		s.Want(s.Send(world.TeacherID, "PATCH "+request, body), http.StatusForbidden, "forbidden")
	}
	s.Must(world.AdminID, "PATCH "+request, `{"state":"approved"}`)
	s.Want(s.Send(world.TeacherID, "DELETE "+request, ""), http.StatusForbidden, "forbidden")

	// She keeps what she has entered herself, and all that concerns pupils.
	own := fmt.Sprint("/notes/", s.EnterWithReason(world.TeacherID, "notes", colleague, sick))
	pupils := fmt.Sprint("/notes/", s.EnterWithReason(world.CitraID, "notes", world.CitraID, sick))
	for _, note := range []string{own, pupils} {
		world.WantParts(t, s.Page(world.TeacherID, "/api/v1"+note), world.PrivateReason)
		s.Must(world.TeacherID, "PATCH "+note, `{"state":"refused"}`)
	}
}

func TestRollCallShowsTheFrontDeskNoColleaguesKindOfLeave(t *testing.T) {
	t.Parallel()
	const path = "/groups/3/roll-call"
	s, colleague := world.NewDeskWithColleague(t)
	s.EnterWithReason(colleague, "notes", colleague, `"first":"2026-11-23","reason":"annual_leave"`)
	s.WantWords(world.AdminID, path, "requests annual leave")
	s.WantWords(world.TeacherID, path, "Endang", "!annual leave")
}
