package leave_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

// The days around the end of November: Friday, and Monday to Wednesday.
const (
	nov27, nov30 = "2026-11-27", "2026-11-30"
	dec1, dec2   = "2026-12-01", "2026-12-02"
)

// report sends a sick report about Ani for a range of days.
func report(p world.Parent, first, last string) {
	p.T.Helper()
	p.Post(world.AnisReport, world.OtherDates+"code=sick&first="+first+"&last="+last, http.StatusOK)
}

// newReportIntoAClosedMonth returns a school on Tuesday 1 December, which has closed November. Ani's mother has just
// reported her sick from Friday to Wednesday, with a letter.
func newReportIntoAClosedMonth(t *testing.T) (world.School, world.Parent) {
	t.Helper()
	s, mother := world.NewFamily(t)
	s.CallRolls(1, "2026-11-02", dec1, world.AniID)
	s.SetClock(dec1, "09:00")
	s.Must(world.AdminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	report(mother, nov27, dec2)
	upload(mother, world.PhotoForm(world.LetterFile(t)), http.StatusOK)
	return s, mother
}

func TestTeacherDecidesTheOpenMonthAndAnAdministratorTheClosedOne(t *testing.T) {
	t.Parallel()
	s, mother := newReportIntoAClosedMonth(t)
	const november, december = "27 Nov 2026 – 30 Nov 2026", "1 Dec 2026 – 2 Dec 2026"
	const withOffice = "Sick · " + november + ". Sent at 09:00. Waiting for the school office."
	mother.Open("/family", http.StatusOK, withOffice, december+". Sent at 09:00. Waiting for the homeroom teacher.")
	for _, page := range []string{"/", "/people/3/days/" + dec1} {
		s.WantWords(world.TeacherID, page, november+": waiting for an admin", "Approve "+december)
	}

	path, body := s.ButtonOf(s.Page(world.TeacherID, "/"), "approved")
	for range 2 { // The second press is a retry.
		s.Form(world.TeacherID, path, body+"&key="+world.Key1, http.StatusSeeOther)
	}
	s.WantDayMarks(world.AniID, dec1, "sick")
	s.WantDayMarks(world.AniID, nov30, "absent")
	mother.Open("/family", http.StatusOK, withOffice, december+". Approved.")
	s.WantWords(world.TeacherID, "/people/3/days/"+nov30, november+": waiting for an admin", "!Approve")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /notes/2", "").Bytes), `"part_of":1`, `"state":"requested"`)
	s.Want(s.Send(world.AdminID, "GET /notes/3", ""), http.StatusNotFound, "not_found")

	reviews := s.Page(world.AdminID, "/reviews")
	world.WantParts(t, reviews, "/notes/2/photo.jpg", "Reason for revising the closed month")
	path, body = s.ButtonOf(reviews, "approved")
	s.Form(world.TeacherID, path, body+"&text=Surat", http.StatusForbidden)
	s.Form(world.AdminID, path, body, http.StatusBadRequest)
	s.Form(world.AdminID, path, body+"&text=Surat", http.StatusSeeOther)
	s.WantDayMarks(world.AniID, nov30, "sick")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /recap?group_id=1&month=2026-11", "").Bytes), `"revision":2`)
	world.WantNone(t, mother.Open("/family", http.StatusOK, november+". Approved."), "Waiting for", "Surat")
}

func TestReasonForAClosedMonthFollowsTheParentsRemark(t *testing.T) {
	t.Parallel()
	for remark, want := range map[string]string{
		"demam": "demam · Surat", strings.Repeat("é", 150): strings.Repeat("é", 144) + "… · Surat",
	} {
		s, mother := world.NewFamily(t)
		s.SetClock(dec1, "09:00")
		s.Must(world.AdminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
		mother.Post(world.AnisReport, world.OtherDates+"code=sick&first="+nov30+"&last="+nov30+"&text="+remark,
			http.StatusOK)

		path, body := s.ButtonOf(s.Page(world.AdminID, "/reviews"), "approved")
		s.Form(world.AdminID, path, body+"&text=Surat", http.StatusSeeOther)
		world.WantParts(t, string(s.Must(world.AdminID, "GET /notes/1", "").Bytes), `"text":"`+want+`"`,
			`"state":"approved"`)
	}
}

func TestUndoOfAPartialApprovalRequestsNoDayTwice(t *testing.T) {
	t.Parallel()
	s, _ := newReportIntoAClosedMonth(t)
	s.Press(world.TeacherID, "/", "approved")

	const day = "/people/3/days/" + dec1
	world.WantAbsent(t, s.Page(world.TeacherID, day), "/undo")
	s.Press(world.TeacherID, day, "requested")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /notes/1", "").Bytes), `"first":"`+dec1+`"`,
		`"state":"requested"`)
	s.WantCount("notes?date="+nov30, 1)
}

func TestRefusalLeavesTheDaysOfAClosedMonthToAnAdministrator(t *testing.T) {
	t.Parallel()
	s, mother := newReportIntoAClosedMonth(t)
	s.Press(world.TeacherID, "/", "refused")
	mother.Open("/family", http.StatusOK, "2 Dec 2026. Refused.", "30 Nov 2026. Sent at 09:00. Waiting for the school")
	s.Press(world.AdminID, "/reviews", "refused")
	mother.Open("/family", http.StatusOK, "30 Nov 2026. Refused.")
}

func TestRequestThatIsRecordedByHandWaitsNoLonger(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	report(mother, world.Monday, world.Tuesday)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	mother.Open("/family", http.StatusOK, "Sick · 23 Nov 2026. Recorded by the school.", "24 Nov 2026. Sent at 09:00.")
	s.WantWords(world.TeacherID, "/", "23 Nov 2026: already recorded", "Approve")

	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-24","code":"excused"}`)
	page := mother.Open("/family", http.StatusOK, "Excused · 24 Nov 2026. Recorded by the school.")
	world.WantNone(t, page, "Waiting for", "Reported sick", "Withdraw")
	s.WantRequests(world.TeacherID, "/")
	s.WantWords(world.TeacherID, "/groups/1", "!Approve")
	s.WantWords(world.TeacherID, world.AnisMonday, "already recorded", "!awaiting a decision")
	world.WantNone(t, s.Page(world.AdminID, "/dashboard"), "for a teacher", "from a parent")

	// An old request is an administrator's, and waits again when the entry that answered it is withdrawn.
	s.SetClock("2026-12-04", "09:00")
	s.WantRequests(world.AdminID, "/reviews")
	s.WantWords(world.AdminID, "/month-end/2026-11", "!Sick leave")
	s.Must(world.AdminID, "PATCH /notes/3", `{"state":"withdrawn"}`)
	s.WantWords(world.AdminID, "/reviews", "Ani · X-1 · Sick leave", "23 Nov 2026: already recorded")
	s.WantWords(world.AdminID, "/month-end/2026-11", "Ani · Sick leave")
}

func TestParentReadsNoRefusalForADayThatIsRecordedAsSick(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	report(mother, world.Monday, world.Monday)
	s.Press(world.TeacherID, "/", "refused")
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	world.WantNone(t, mother.Open("/family", http.StatusOK, "Recorded by the school."), "Refused")
	world.WantNone(t, mother.Open(world.AnisPage, http.StatusOK, "Sick · already recorded"), "· refused")
}

func TestStandInDecidesTheDaysOfHerDuty(t *testing.T) {
	t.Parallel()
	for _, runsClass := range []string{"false", "true"} {
		s := world.NewSmallSchool(t, true)
		duty := `"first":"2027-01-13","last":"2027-01-14","runs_class":` + runsClass
		s.Want(s.NameBayu(world.AdminID, duty), http.StatusCreated, "")
		s.Must(world.AniID, "POST /notes", `{"first":"2027-01-12","last":"2027-01-15","code":"sick"}`)

		s.WantWords(world.TheSubstitute, "/", "12 Jan 2027: waiting for the homeroom teacher",
			"15 Jan 2027: waiting for the homeroom teacher", "Approve 13 Jan 2027 – 14 Jan 2027")
		s.Form(world.TheSubstitute, "/notes/1", "seq=999&state=approved&first="+world.Jan12+"&last="+world.Jan14,
			http.StatusForbidden)
		s.Press(world.TheSubstitute, "/", "approved")
		s.WantDayMarks(world.AniID, world.Jan13, "sick")
		s.WantWords(world.TheSubstitute, "/", "Undo", "!Approve")

		s.Press(world.TeacherID, "/", "approved")
		s.WantDayMarks(world.AniID, world.Jan12, "sick")
		s.WantWords(world.TeacherID, "/", "15 Jan 2027 Approve")
	}
}

func TestStandInSeesHerDutyOnHomeBeforeItBegins(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.SetClock(world.Jan15, "10:00")
	s.Want(s.NameBayu(world.TheHeadmistress, `"first":"2027-01-18"`), http.StatusCreated, "")
	s.WantWords(world.TheSubstitute, "/", "You will cover X-1: Monday, 18 January 2027. Assigned by Sri.")
	s.WantWords(world.TheOtherTeacher, "/", "!You will cover")

	s.SetClock("2027-01-18", "06:00")
	s.WantWords(world.TheSubstitute, "/", "You are covering", "!You will cover")
}

func TestLetterReturnsARefusedRequestToTheTeacher(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	report(mother, world.Monday, world.Monday)
	s.Press(world.TeacherID, "/", "refused")
	s.SetClock(world.Monday, "10:00")
	s.WantRequests(world.TeacherID, "/")

	upload(mother, world.PhotoForm(world.LetterFile(t)), http.StatusOK, "awaiting a decision")
	mother.Open("/family", http.StatusOK, "Sent at 09:00. Waiting for the homeroom teacher.")
	world.WantParts(t, s.Page(world.TeacherID, "/"), "/notes/1/photo.jpg", `class="approve"`)
}

func TestTimeOfSendingSurvivesAnUndo(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	report(mother, world.Monday, world.Monday)
	s.SetClock(world.Monday, "10:23")
	s.Press(world.TeacherID, "/", "approved")
	s.Press(world.TeacherID, "/", "undone")
	mother.Open("/family", http.StatusOK, "Sent at 09:00.")
}

func TestWaitingRequestsComeFirstAndRefusedOnesHaveAQuietButton(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	report(mother, world.Monday, world.Monday)
	s.Press(world.TeacherID, "/", "refused")
	report(mother, world.Tuesday, world.Tuesday)

	page := s.Page(world.TeacherID, "/")
	waiting, refused, ok := strings.Cut(page, `id="request-1"`)
	if !ok {
		t.Fatalf("the refused request is missing: %s", world.WordsOf(page))
	}
	world.WantParts(t, waiting, `id="request-2"`, `class="approve"`)
	world.WantNone(t, refused, `class="approve"`)
}

func TestParentWithdrawsTheComingDaysOfAnApprovedReport(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	report(mother, world.Monday, "2026-11-25")
	s.Press(world.TeacherID, "/", "approved")
	mother.Open("/family", http.StatusOK, "Approved.", "Withdraw 24 Nov 2026 – 25 Nov 2026")

	for range 2 {
		page := mother.Post(world.AnisPage+"/withdraw", "delete=1&return=/family", http.StatusOK,
			"The request is withdrawn.", "Sick · 23 Nov 2026. Approved.")
		world.WantNone(t, page, `name="delete"`)
	}
	s.WantDayMarks(world.AniID, world.Monday, "sick")
	s.WantWords(world.TeacherID, "/", "24 Nov 2026 – 25 Nov 2026 · from a parent · withdrawn by the parent")
	s.SetClock(world.Tuesday, "06:00")
	s.WantDayMarks(world.AniID, world.Tuesday, "not_yet")
	s.SetClock("2026-11-26", "06:00")
	s.WantRequests(world.TeacherID, "/")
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
			s, mother := world.NewFamily(t)
			mother.Post(world.AnisReport, world.Tiles("excused", world.Tuesday)+tt.hours, http.StatusOK)
			s.Press(world.TeacherID, "/", "approved")
			s.SetClock(world.Tuesday, tt.now)
			if tt.hasRoll {
				s.CallRolls(1, world.Tuesday, world.Tuesday)
			}

			mother.Post(world.AnisPage+"/withdraw", "delete=1", tt.want)
			isShown := strings.Contains(s.Page(world.TeacherID, "/"), "withdrawn by the parent")
			if isShown != (tt.want == http.StatusOK) {
				t.Errorf("the teacher sees a withdrawal: %t", isShown)
			}
		})
	}
}
