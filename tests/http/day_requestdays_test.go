package http_test

import (
	"net/http"
	"strings"
	"testing"
)

// The days around the end of November: Friday, and Monday to Wednesday.
const (
	nov27, nov30 = "2026-11-27", "2026-11-30"
	dec1, dec2   = "2026-12-01", "2026-12-02"
)

// report sends a sick report about Ani for a range of days.
func (p parent) report(first, last string) {
	p.t.Helper()
	p.post(anisReport, otherDates+"code=sick&first="+first+"&last="+last, http.StatusOK)
}

// newReportIntoAClosedMonth returns a school on Tuesday 1 December, which has closed November. Ani's mother has just
// reported her sick from Friday to Wednesday, with a letter.
func newReportIntoAClosedMonth(t *testing.T) (school, parent) {
	t.Helper()
	s, mother := newFamily(t)
	s.callRolls(1, "2026-11-02", dec1, aniID)
	s.setClock(dec1, "09:00")
	s.must(adminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	mother.report(nov27, dec2)
	mother.upload(photoForm(letterFile(t)), http.StatusOK)
	return s, mother
}

func TestTeacherDecidesTheOpenMonthAndAnAdministratorTheClosedOne(t *testing.T) {
	t.Parallel()
	s, mother := newReportIntoAClosedMonth(t)
	const november, december = "27 Nov 2026 – 30 Nov 2026", "1 Dec 2026 – 2 Dec 2026"
	const withOffice = "Sick · " + november + ". Sent at 09:00. Waiting for the school office."
	mother.open("/family", http.StatusOK, withOffice, december+". Sent at 09:00. Waiting for the homeroom teacher.")
	for _, page := range []string{"/", "/people/3/days/" + dec1} {
		s.wantWords(teacherID, page, november+": waiting for an admin", "Approve "+december)
	}

	path, body := s.buttonOf(s.page(teacherID, "/"), "approved")
	for range 2 { // The second press is a retry.
		s.form(teacherID, path, body+"&key="+key1, http.StatusSeeOther)
	}
	s.wantDayMarks(aniID, dec1, "sick")
	s.wantDayMarks(aniID, nov30, "absent")
	mother.open("/family", http.StatusOK, withOffice, december+". Approved.")
	s.wantWords(teacherID, "/people/3/days/"+nov30, november+": waiting for an admin", "!Approve")
	wantParts(t, string(s.must(adminID, "GET /notes/2", "").body), `"part_of":1`, `"state":"requested"`)
	s.want(s.send(adminID, "GET /notes/3", ""), http.StatusNotFound, "not_found")

	reviews := s.page(adminID, "/reviews")
	wantParts(t, reviews, "/notes/2/photo.jpg", "Reason for revising the closed month")
	path, body = s.buttonOf(reviews, "approved")
	s.form(teacherID, path, body+"&text=Surat", http.StatusForbidden)
	s.form(adminID, path, body, http.StatusBadRequest)
	s.form(adminID, path, body+"&text=Surat", http.StatusSeeOther)
	s.wantDayMarks(aniID, nov30, "sick")
	wantParts(t, string(s.must(adminID, "GET /recap?group_id=1&month=2026-11", "").body), `"revision":2`)
	wantNone(t, mother.open("/family", http.StatusOK, november+". Approved."), "Waiting for", "Surat")
}

func TestReasonForAClosedMonthFollowsTheParentsRemark(t *testing.T) {
	t.Parallel()
	for remark, want := range map[string]string{
		"demam": "demam · Surat", strings.Repeat("é", 150): strings.Repeat("é", 144) + "… · Surat",
	} {
		s, mother := newFamily(t)
		s.setClock(dec1, "09:00")
		s.must(adminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
		mother.post(anisReport, otherDates+"code=sick&first="+nov30+"&last="+nov30+"&text="+remark, http.StatusOK)

		path, body := s.buttonOf(s.page(adminID, "/reviews"), "approved")
		s.form(adminID, path, body+"&text=Surat", http.StatusSeeOther)
		wantParts(t, string(s.must(adminID, "GET /notes/1", "").body), `"text":"`+want+`"`, `"state":"approved"`)
	}
}

func TestUndoOfAPartialApprovalRequestsNoDayTwice(t *testing.T) {
	t.Parallel()
	s, _ := newReportIntoAClosedMonth(t)
	s.press(teacherID, "/", "approved")

	const day = "/people/3/days/" + dec1
	wantAbsent(t, s.page(teacherID, day), "/undo")
	s.press(teacherID, day, "requested")
	wantParts(t, string(s.must(adminID, "GET /notes/1", "").body), `"first":"`+dec1+`"`, `"state":"requested"`)
	s.wantCount("notes?date="+nov30, 1)
}

func TestRefusalLeavesTheDaysOfAClosedMonthToAnAdministrator(t *testing.T) {
	t.Parallel()
	s, mother := newReportIntoAClosedMonth(t)
	s.press(teacherID, "/", "refused")
	mother.open("/family", http.StatusOK, "2 Dec 2026. Refused.", "30 Nov 2026. Sent at 09:00. Waiting for the school")
	s.press(adminID, "/reviews", "refused")
	mother.open("/family", http.StatusOK, "30 Nov 2026. Refused.")
}

func TestRequestThatIsRecordedByHandWaitsNoLonger(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.report(monday, tuesday)
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	mother.open("/family", http.StatusOK, "Sick · 23 Nov 2026. Recorded by the school.", "24 Nov 2026. Sent at 09:00.")
	s.wantWords(teacherID, "/", "23 Nov 2026: already recorded", "Approve")

	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-24","code":"excused"}`)
	page := mother.open("/family", http.StatusOK, "Excused · 24 Nov 2026. Recorded by the school.")
	wantNone(t, page, "Waiting for", "Reported sick", "Withdraw")
	s.wantRequests(teacherID, "/")
	s.wantWords(teacherID, "/groups/1", "!Approve")
	s.wantWords(teacherID, anisMonday, "already recorded", "!awaiting a decision")
	wantNone(t, s.page(adminID, "/dashboard"), "for a teacher", "from a parent")

	// An old request is an administrator's, and waits again when the entry that answered it is withdrawn.
	s.setClock("2026-12-04", "09:00")
	s.wantRequests(adminID, "/reviews")
	s.wantWords(adminID, "/month-end/2026-11", "!Sick leave")
	s.must(adminID, "PATCH /notes/3", `{"state":"withdrawn"}`)
	s.wantWords(adminID, "/reviews", "Ani · X-1 · Sick leave", "23 Nov 2026: already recorded")
	s.wantWords(adminID, "/month-end/2026-11", "Ani · Sick leave")
}

func TestParentReadsNoRefusalForADayThatIsRecordedAsSick(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.report(monday, monday)
	s.press(teacherID, "/", "refused")
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	wantNone(t, mother.open("/family", http.StatusOK, "Recorded by the school."), "Refused")
	wantNone(t, mother.open(anisPage, http.StatusOK, "Sick · already recorded"), "· refused")
}

func TestStandInDecidesTheDaysOfHerDuty(t *testing.T) {
	t.Parallel()
	for _, runsClass := range []string{"false", "true"} {
		s := newSmallSchool(t, true)
		duty := `"first":"2027-01-13","last":"2027-01-14","runs_class":` + runsClass
		s.want(s.nameBayu(adminID, duty), http.StatusCreated, "")
		s.must(aniID, "POST /notes", `{"first":"2027-01-12","last":"2027-01-15","code":"sick"}`)

		s.wantWords(theSubstitute, "/", "12 Jan 2027: waiting for the homeroom teacher",
			"15 Jan 2027: waiting for the homeroom teacher", "Approve 13 Jan 2027 – 14 Jan 2027")
		s.form(theSubstitute, "/notes/1", "seq=999&state=approved&first="+jan12+"&last="+jan14, http.StatusForbidden)
		s.press(theSubstitute, "/", "approved")
		s.wantDayMarks(aniID, jan13, "sick")
		s.wantWords(theSubstitute, "/", "Undo", "!Approve")

		s.press(teacherID, "/", "approved")
		s.wantDayMarks(aniID, jan12, "sick")
		s.wantWords(teacherID, "/", "15 Jan 2027 Approve")
	}
}

func TestStandInSeesHerDutyOnHomeBeforeItBegins(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.setClock(jan15, "10:00")
	s.want(s.nameBayu(theHeadmistress, `"first":"2027-01-18"`), http.StatusCreated, "")
	s.wantWords(theSubstitute, "/", "You will cover X-1: Monday, 18 January 2027. Assigned by Sri.")
	s.wantWords(theOtherTeacher, "/", "!You will cover")

	s.setClock("2027-01-18", "06:00")
	s.wantWords(theSubstitute, "/", "You are covering", "!You will cover")
}

func TestLetterReturnsARefusedRequestToTheTeacher(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.report(monday, monday)
	s.press(teacherID, "/", "refused")
	s.setClock(monday, "10:00")
	s.wantRequests(teacherID, "/")

	mother.upload(photoForm(letterFile(t)), http.StatusOK, "awaiting a decision")
	mother.open("/family", http.StatusOK, "Sent at 09:00. Waiting for the homeroom teacher.")
	wantParts(t, s.page(teacherID, "/"), "/notes/1/photo.jpg", `class="approve"`)
}

func TestTimeOfSendingSurvivesAnUndo(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.report(monday, monday)
	s.setClock(monday, "10:23")
	s.press(teacherID, "/", "approved")
	s.press(teacherID, "/", "requested")
	mother.open("/family", http.StatusOK, "Sent at 09:00.")
}

func TestWaitingRequestsComeFirstAndRefusedOnesHaveAQuietButton(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.report(monday, monday)
	s.press(teacherID, "/", "refused")
	mother.report(tuesday, tuesday)

	page := s.page(teacherID, "/")
	waiting, refused, ok := strings.Cut(page, `id="request-1"`)
	if !ok {
		t.Fatalf("the refused request is missing: %s", wordsOf(page))
	}
	wantParts(t, waiting, `id="request-2"`, `class="approve"`)
	wantNone(t, refused, `class="approve"`)
}

func TestParentWithdrawsTheComingDaysOfAnApprovedReport(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.report(monday, "2026-11-25")
	s.press(teacherID, "/", "approved")
	mother.open("/family", http.StatusOK, "Approved.", "Withdraw 24 Nov 2026 – 25 Nov 2026")

	for range 2 {
		page := mother.post(anisPage+"/withdraw", "delete=1&return=/family", http.StatusOK,
			"The request is withdrawn.", "Sick · 23 Nov 2026. Approved.")
		wantNone(t, page, `name="delete"`)
	}
	s.wantDayMarks(aniID, monday, "sick")
	s.wantWords(teacherID, "/", "24 Nov 2026 – 25 Nov 2026 · from a parent · withdrawn by the parent")
	s.setClock(tuesday, "06:00")
	s.wantDayMarks(aniID, tuesday, "not_yet")
	s.setClock("2026-11-26", "06:00")
	s.wantRequests(teacherID, "/")
}

func TestParentWithdrawsTodayOnlyBeforeTheLeaveBegins(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		hours, now string
		hasRoll    bool
		want       int
	}{
		"before school":       {"", "06:59", false, http.StatusOK},
		"at its start":        {"", "07:00", false, http.StatusConflict},
		"after an early roll": {"", "06:55", true, http.StatusConflict},
		"before the dentist":  {"&from=11:00&until=12:00", "10:59", true, http.StatusOK},
		"at the dentist":      {"&from=11:00&until=12:00", "11:00", true, http.StatusConflict},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, mother := newFamily(t)
			mother.post(anisReport, tiles("excused", tuesday)+tt.hours, http.StatusOK)
			s.press(teacherID, "/", "approved")
			s.setClock(tuesday, tt.now)
			if tt.hasRoll {
				s.callRolls(1, tuesday, tuesday)
			}

			mother.post(anisPage+"/withdraw", "delete=1", tt.want)
			isShown := strings.Contains(s.page(teacherID, "/"), "withdrawn by the parent")
			if isShown != (tt.want == http.StatusOK) {
				t.Errorf("the teacher sees a withdrawal: %t", isShown)
			}
		})
	}
}
