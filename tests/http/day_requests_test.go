package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

// request sends a request for leave from the user's own page, and returns the words of the page that follows.
func (s school) request(who int, fields string) string {
	s.t.Helper()
	sent := s.form(who, "/history", otherDates+fields, http.StatusSeeOther)
	return wordsOf(s.page(who, sent.Header.Get("Location")))
}

func TestPrincipalSeesAndDecidesRequestsOfTheStaff(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	wantParts(t, s.request(sariID, "kind=annual_leave&first=2026-12-01&last=2026-12-02&text=Umrah"),
		"a vice-principal will decide.", "Annual leave waiting for the principal")
	wantParts(t, s.request(watiID, "kind=official_travel&first="+tuesday), "a vice-principal will decide.")
	wantParts(t, s.request(principalID, "code=sick&first="+monday), "An admin will decide.")
	wantParts(t, s.request(aniID, "code=sick&first="+monday), "Sent to the homeroom teacher.")
	s.form(aniID, "/history", otherDates+"kind=annual_leave&first="+monday, http.StatusForbidden)
	refused := s.form(sariID, "/history", otherDates+"code=x&first="+monday, http.StatusBadRequest)
	wantParts(t, string(refused.body), "wrong-code")

	const sari = "request-1: Sari · Annual leave Tuesday, 1 December 2026 – Wednesday, 2 December 2026 · Umrah"
	const wati = "request-2: Wati · Official travel Tuesday, 24 November 2026 Approve Refuse"
	const own = "request-3: Bu Kepala · Sick leave Monday, 23 November 2026 Approve Refuse"
	s.wantRequests(principalID, "/dashboard", sari+" Approve Refuse", wati)
	s.wantRequests(adminID, "/reviews", sari+" Approve Refuse", wati, own)
	s.wantRequests(tonoID, "/dashboard")
	wantParts(t, wordsOf(s.page(adminID, "/admin")), "To review Waiting for a decision. 3")

	s.press(principalID, "/dashboard", "approved")
	s.wantRequests(principalID, "/dashboard", wati, strings.Replace(sari, "leave", "leave approved", 1)+" Undo")
	s.press(principalID, "/dashboard", "requested")
	s.press(principalID, "/dashboard", "approved")
	s.press(principalID, "/dashboard", "refused")
	wantParts(t, wordsOf(s.page(watiID, "/history")), "Official travel refused")
	wantParts(t, wordsOf(s.page(sariID, "/history")), "Annual leave approved")

	s.clock.Advance(10 * time.Minute)
	s.wantRequests(principalID, "/dashboard")
	s.must(principalID, "PATCH /notes/2", `{"state":"requested"}`)
	s.wantRequests(principalID, "/dashboard", wati)
	s.must(principalID, "PATCH /notes/2", `{"state":"refused"}`)

	s.setClock("2026-12-02", "12:00")
	const tooOld = "request-4: Ani · X-1 · Sick leave Monday, 23 November 2026 Approve Refuse"
	s.wantRequests(adminID, "/dashboard", own, tooOld)
	s.press(adminID, "/reviews", "approved")
	s.wantDayMarks(principalID, monday, "sick")
	if got := s.timesheets(sariID, "")[0].Totals["annual_leave"]; got != 2 {
		t.Errorf("%v days of annual leave, want 2", got)
	}
}

// wantRequests checks the rows of requests on a page.
func (s school) wantRequests(who int, path string, want ...string) {
	s.t.Helper()
	var got []string
	for _, row := range rowPattern.FindAllStringSubmatch(s.page(who, path), -1) {
		if strings.HasPrefix(row[1], "request-") {
			got = append(got, row[1]+": "+wordsOf(row[2]))
		}
	}
	if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		s.t.Errorf("%s has\n%q\nwant\n%q", path, got, want)
	}
}

func TestPrincipalOnlyDecidesAndOnlyForOtherStaff(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.must(adminID, "POST /duties", `{"user_id":10,"kind":"counsellor","first":"2026-11-01","last":"2026-12-31"}`)
	for _, who := range []int{sariID, principalID, aniID, tonoID, watiID, sariID} {
		s.must(who, "POST /notes", `{"first":"2026-11-24","code":"sick"}`)
	}
	s.must(tonoID, "PATCH /notes/4", `{"state":"withdrawn"}`)
	const approve = `{"state":"approved"}`
	for _, c := range []struct {
		who           int
		request, body string
	}{
		{principalID, "PATCH /notes/2", approve}, // the own one
		{principalID, "PATCH /notes/3", approve}, // a pupil's
		{principalID, "PATCH /notes/4", approve}, // a withdrawn one
		{principalID, "PATCH /notes/1", `{"state":"approved","last":"2026-11-27"}`},
		{principalID, "DELETE /notes/1", ""},
		{principalID, "POST /notes", `{"user_id":7,"first":"2026-11-25","code":"sick"}`},
		{tonoID, "PATCH /notes/1", approve},
		{watiID, "PATCH /notes/1", approve},
	} {
		if r := s.send(c.who, c.request, c.body); r.StatusCode != http.StatusForbidden && r.code() != "own_case" {
			t.Errorf("%s %s by user %d: %d", c.request, c.body, c.who, r.StatusCode)
		}
	}

	s.setClock("2026-12-10", "07:00")
	s.must(principalID, "PATCH /notes/5", approve)
	s.want(s.send(principalID, "PATCH /notes/5", `{"state":"refused"}`), http.StatusForbidden, "forbidden")
	s.must(adminID, "POST /closings", `{"group_id":3,"month":"2026-11"}`)
	if r := s.send(principalID, "PATCH /notes/1", approve); r.code() != "month_closed" {
		t.Errorf("in a closed month: %s", r.body)
	}
	s.wantRequests(principalID, "/dashboard")
	wantParts(t, wordsOf(s.page(adminID, "/reviews")), "Reason for revising the closed month Approve Refuse")
	wantParts(t, wordsOf(s.page(sariID, "/history")), "Sick leave waiting for an admin")
}

func TestRequestThatBeginsInTheLastNightOfAClosedMonthAwaitsAnAdministrator(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	week := `[` + nightHours + `,[],[],[],[],[],[]]`
	s.must(adminID, "POST /schedules", `{"name":"Malam","since":"2026-11-23","week":`+week+`}`)
	s.must(adminID, "POST /assignments", `{"to":"group","group_id":3,"schedule_id":2,"since":"2026-11-30"}`)
	s.setClock("2026-12-01", "12:00")
	s.must(sariID, "POST /notes", fmt.Sprintf(`{"user_id":%d,"code":"sick","state":"requested","continuous":true,`+
		`"first":"2026-12-01","from":"03:00","last":"2026-12-02","until":"02:00"}`, sariID))
	s.must(adminID, "POST /closings", `{"group_id":3,"month":"2026-11"}`)
	wantParts(t, wordsOf(s.page(sariID, "/history")), "waiting for an admin")
}

func TestAnswerNamesWhoDecidesInASchoolWithoutAPrincipal(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const sick = "code=sick&first=" + monday
	wantParts(t, s.request(teacherID, sick), "An admin will decide.")
	wantParts(t, s.request(adminID, sick), "no one else can approve it yet. Assign a principal")
	s.must(adminID, fmt.Sprintf("POST /groups/%v/join", s.addDepartment("TU", "1")),
		`{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	wantParts(t, s.request(adminID, "code=sick&first="+tuesday), "The head of your department will decide.")
}
