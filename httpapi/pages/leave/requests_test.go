package leave_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestPrincipalSeesAndDecidesRequestsOfTheStaff(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	world.WantParts(t, s.RequestLeave(world.SariID, "kind=annual_leave&first=2026-12-01&last=2026-12-02&text=Umrah"),
		"a vice-principal will decide.", "Annual leave waiting for the principal")
	world.WantParts(t, s.RequestLeave(world.WatiID, "kind=official_travel&first="+world.Tuesday),
		"a vice-principal will decide.")
	world.WantParts(t, s.RequestLeave(world.PrincipalID, "code=sick&first="+world.Monday), "An admin will decide.")
	world.WantParts(t, s.RequestLeave(world.AniID, "code=sick&first="+world.Monday), "Sent to the homeroom teacher.")
	s.Form(world.AniID, "/history", world.OtherDates+"kind=annual_leave&first="+world.Monday, http.StatusForbidden)
	refused := s.Form(world.SariID, "/history", world.OtherDates+"code=x&first="+world.Monday, http.StatusBadRequest)
	world.WantParts(t, string(refused.Bytes), "wrong-code")

	const sari = "request-1: Sari · Annual leave Tuesday, 1 December 2026 – Wednesday, 2 December 2026 · Umrah"
	const wati = "request-2: Wati · Official travel Tuesday, 24 November 2026 Approve Refuse"
	const own = "request-3: Bu Kepala · Sick leave Monday, 23 November 2026 Approve Refuse"
	s.WantRequests(world.PrincipalID, "/dashboard", sari+" Approve Refuse", wati)
	s.WantRequests(world.AdminID, "/reviews", sari+" Approve Refuse", wati, own)
	s.WantRequests(world.TonoID, "/dashboard")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin")), "To review Waiting for a decision. 3")

	s.Press(world.PrincipalID, "/dashboard", "approved")
	s.WantRequests(world.PrincipalID, "/dashboard", wati, strings.Replace(sari, "leave", "leave approved", 1)+" Undo")
	s.Press(world.PrincipalID, "/dashboard", "undone")
	s.Press(world.PrincipalID, "/dashboard", "approved")
	s.Press(world.PrincipalID, "/dashboard", "refused")
	world.WantParts(t, world.WordsOf(s.Page(world.WatiID, "/history")), "Official travel refused")
	world.WantParts(t, world.WordsOf(s.Page(world.SariID, "/history")), "Annual leave approved")

	s.Clock.Advance(10 * time.Minute)
	s.WantRequests(world.PrincipalID, "/dashboard")
	s.Must(world.PrincipalID, "PATCH /notes/2", `{"state":"requested"}`)
	s.WantRequests(world.PrincipalID, "/dashboard", wati)
	s.Must(world.PrincipalID, "PATCH /notes/2", `{"state":"refused"}`)

	s.SetClock("2026-12-02", "12:00")
	const tooOld = "request-4: Ani · X-1 · Sick leave Monday, 23 November 2026 Approve Refuse"
	s.WantRequests(world.AdminID, "/dashboard", own, tooOld)
	s.Press(world.AdminID, "/reviews", "approved")
	s.WantDayMarks(world.PrincipalID, world.Monday, "sick")
	if got := s.Timesheets(world.SariID, "")[0].Totals["annual_leave"]; got != 2 {
		t.Errorf("%v days of annual leave, want 2", got)
	}
}

func TestPrincipalOnlyDecidesAndOnlyForOtherStaff(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":10,"kind":"counsellor","first":"2026-11-01","last":"2026-12-31"}`)
	for _, who := range []int{world.SariID, world.PrincipalID, world.AniID, world.TonoID, world.WatiID, world.SariID} {
		s.Must(who, "POST /notes", `{"first":"2026-11-24","code":"sick"}`)
	}
	s.Must(world.TonoID, "PATCH /notes/4", `{"state":"withdrawn"}`)
	const approve = `{"state":"approved"}`
	for _, c := range []struct {
		who           int
		request, body string
	}{
		{world.PrincipalID, "PATCH /notes/2", approve}, // the own one
		{world.PrincipalID, "PATCH /notes/3", approve}, // a pupil's
		{world.PrincipalID, "PATCH /notes/4", approve}, // a withdrawn one
		{world.PrincipalID, "PATCH /notes/1", `{"state":"approved","last":"2026-11-27"}`},
		{world.PrincipalID, "DELETE /notes/1", ""},
		{world.PrincipalID, "POST /notes", `{"user_id":7,"first":"2026-11-25","code":"sick"}`},
		{world.TonoID, "PATCH /notes/1", approve},
		{world.WatiID, "PATCH /notes/1", approve},
	} {
		if r := s.Send(c.who, c.request, c.body); r.StatusCode != http.StatusForbidden && r.Code() != "own_case" {
			t.Errorf("%s %s by user %d: %d", c.request, c.body, c.who, r.StatusCode)
		}
	}

	s.SetClock("2026-12-10", "07:00")
	s.Must(world.PrincipalID, "PATCH /notes/5", approve)
	s.Want(s.Send(world.PrincipalID, "PATCH /notes/5", `{"state":"refused"}`), http.StatusForbidden, "forbidden")
	s.Must(world.AdminID, "POST /closings", `{"group_id":3,"month":"2026-11"}`)
	if r := s.Send(world.PrincipalID, "PATCH /notes/1", approve); r.Code() != "month_closed" {
		t.Errorf("in a closed month: %s", r.Bytes)
	}
	s.WantRequests(world.PrincipalID, "/dashboard")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/reviews")),
		"Reason for revising the closed month Approve Refuse")
	world.WantParts(t, world.WordsOf(s.Page(world.SariID, "/history")), "Sick leave waiting for an admin")
}

func TestRequestThatBeginsInTheLastNightOfAClosedMonthAwaitsAnAdministrator(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	week := `[` + world.NightHours + `,[],[],[],[],[],[]]`
	s.Must(world.AdminID, "POST /schedules", `{"name":"Malam","since":"2026-11-23","week":`+week+`}`)
	s.Must(world.AdminID, "POST /assignments", `{"to":"group","group_id":3,"schedule_id":2,"since":"2026-11-30"}`)
	s.SetClock("2026-12-01", "12:00")
	s.Must(world.SariID, "POST /notes",
		fmt.Sprintf(`{"user_id":%d,"code":"sick","state":"requested","continuous":true,`+
			`"first":"2026-12-01","from":"03:00","last":"2026-12-02","until":"02:00"}`, world.SariID))
	s.Must(world.AdminID, "POST /closings", `{"group_id":3,"month":"2026-11"}`)
	world.WantParts(t, world.WordsOf(s.Page(world.SariID, "/history")), "waiting for an admin")
}

func TestAnswerNamesWhoDecidesInASchoolWithoutAPrincipal(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const sick = "code=sick&first=" + world.Monday
	world.WantParts(t, s.RequestLeave(world.TeacherID, sick), "An admin will decide.")
	world.WantParts(t, s.RequestLeave(world.AdminID, sick), "no one else can approve it yet. Assign a principal")
	s.Must(world.AdminID, fmt.Sprintf("POST /groups/%v/join", s.AddDepartment("TU", "1")),
		`{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	world.WantParts(t, s.RequestLeave(world.AdminID, "code=sick&first="+world.Tuesday),
		"The head of your department will decide.")
}
