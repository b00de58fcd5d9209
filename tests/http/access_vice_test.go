package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestVicePrincipalReadsWhatThePrincipalReads(t *testing.T) {
	t.Parallel()
	withDuty := func(post attendance.DutyKind) *matrix {
		m, days := newMatrix(t), attendance.Dates{First: 20_779, Last: 20_781} // around monday
		m.node.setUp(t, attendance.PutFact{Content: attendance.Duty{UserID: teacherID, Post: post, Dates: days}})
		return m
	}
	vice, principal := withDuty(attendance.VicePrincipalDuty), withDuty(attendance.PrincipalDuty)

	for _, route := range vice.routes() {
		if route.Method != http.MethodGet || route.Reach["teacher"] == "none" || route.Subject == "nothing" {
			continue
		}
		p := probes[route.Method+" "+route.Path]
		got, want := vice.request(route, p, teacherID, citraID), principal.request(route, p, teacherID, citraID)
		if got.StatusCode != want.StatusCode {
			t.Errorf("%s: status %d, and %d for the principal", route.Path, got.StatusCode, want.StatusCode)
		}
	}
}

func TestVicePrincipalDecidesAndNamesStandIns(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.must(adminID, "POST /duties", `{"user_id":9,"kind":"vice_principal","first":"2026-11-01","last":"2027-06-30"}`)

	wantParts(t, s.request(theHeadmistress, "code=sick&first="+jan14), "a vice-principal will decide.")
	s.must(theOtherTeacher, "PATCH /notes/1", `{"state":"approved"}`)
	if !s.isDone(s.nameBayu(theOtherTeacher, `"first":"`+jan14+`"`)) {
		t.Error("the vice-principal cannot name a stand-in")
	}
}

func TestSecondPrincipalBecomesVicePrincipalAndSignsNothing(t *testing.T) {
	t.Parallel()
	const days = `"first":"2026-11-01","last":"2027-06-30"}`
	s := newLessonSchool(t)
	s.mustTeach(`"present":[3]`)
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"`+monday+`","code":"absent","reason":"left"}`)
	s.must(adminID, "POST /duties", `{"user_id":7,"kind":"principal",`+days)
	s.wantWords(adminID, "/admin/duties", "!Make vice-principal")
	s.must(adminID, "POST /duties", `{"user_id":8,"kind":"principal",`+days)
	s.wantWords(adminID, "/admin/duties", "Several teachers sign as principal", "Make vice-principal")

	s.form(adminID, "/admin/duties/vice", "id=", http.StatusBadRequest)
	s.form(adminID, "/admin/duties/vice", "id=2", http.StatusSeeOther)
	s.wantWords(adminID, "/admin/duties", "Guru 8 Vice-principal", "!Make vice-principal")
	s.wantWords(adminID, "/admin/letterhead", "!Guru 8")
	for _, path := range []string{
		"/recap?group_id=1&month=2026-11", "/timesheets?user_id=2&month=2026-11", "/people/3/summons",
		journalPath + "?group_id=1&from=2026-11-23&to=" + monday,
	} {
		s.wantWords(adminID, path, "Principal Guru 7", "!Guru 8 NIP", "!/ Guru 8")
	}
}

// addPrincipal adds a teacher, who gets the given id, with the principal's duty from a day on.
func (s school) addPrincipal(teacher uint64, name string, first attendance.Day) {
	s.t.Helper()
	s.node.setUp(s.t, attendance.PutUser{Name: name, Role: attendance.Teacher, Active: new(true)})
	days := attendance.Dates{First: first, Last: attendance.NoEnd}
	duty := attendance.Duty{UserID: teacher, Post: attendance.PrincipalDuty, Dates: days}
	s.node.setUp(s.t, attendance.PutFact{Content: duty})
}

func TestClosedMonthKeepsThePrincipalWhoBecomesVicePrincipal(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.addPrincipal(43, "Kartini", firstOfNovember)
	s.addPrincipal(44, "Lilis", firstOfNovember)
	s.closeAt(attendance.MinLevel)
	signed := s.signedPaper(adminID, signedSheet)
	wantParts(t, signed, "Kartini", "Lilis")

	for range 2 {
		s.form(adminID, "/admin/duties/vice", "id=2", http.StatusSeeOther)
	}
	if got := s.signedPaper(adminID, signedSheet); got != signed {
		t.Errorf("the signed sheet has changed: %s", wordsOf(got))
	}
	s.wantWords(adminID, "/recap?group_id=3&month=2026-12", "Kartini", "!Lilis")
	s.wantWords(adminID, "/admin/duties", "Lilis Vice-principal", "!Make vice-principal")
	s.want(s.get(adminID, "/api/v1/duties/4"), http.StatusNotFound, "")

	s.form(adminID, "/admin/duties/vice", "id=1", http.StatusConflict) // The page was left open.
	s.wantWords(adminID, "/recap?group_id=3&month=2026-12", "Kartini")
}

func TestPrincipalWhoStepsDownStillSignsHerOwnMonths(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.addPrincipal(43, "Kartini", firstOfNovember)
	s.addPrincipal(44, "Lilis", firstOfNovember+30)
	// An interrupted request has added the new duty already.
	s.must(adminID, "POST /duties", `{"user_id":43,"kind":"vice_principal","first":"2026-12-01","last":"9999-12-31"}`)

	s.form(adminID, "/admin/duties/vice", "id=1", http.StatusSeeOther)
	s.wantWords(adminID, signedSheet, "Kartini", "!Lilis")
	s.wantWords(adminID, "/recap?group_id=3&month=2026-12", "Lilis", "!Kartini")
	s.want(s.get(adminID, "/api/v1/duties/4"), http.StatusNotFound, "")
}

func TestVicePrincipalDoesNotFillThePostOfPrincipal(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, "/admin/duties", "user_id=2&kind=vice_principal&weekday=0&last=&first="+monday, http.StatusSeeOther)
	s.wantOverview(tuesday, true)

	if _, isVacant := s.vacancies()["principal.0.0"]; !isVacant {
		t.Error("the duties page does not ask for a principal")
	}
	if got := s.steps("/admin/checklist")["principal"]; got != "open" {
		t.Errorf("the checklist's step for the principal is %s", got)
	}
}

func TestPrincipalAndVicePrincipalSeeWhoCorrectedADay(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, false)
	s.must(adminID, "POST /duties", `{"user_id":9,"kind":"vice_principal","first":"`+jan13+`"}`)
	s.must(adminID, "POST /duties", `{"user_id":8,"kind":"front_desk","first":"`+jan13+`"}`)
	s.must(theSubstitute, "POST /corrections", `{"user_id":3,"date":"`+jan13+`","code":"present","reason":"no card"}`)

	for _, who := range []int{theHeadmistress, theOtherTeacher} {
		s.wantWords(who, "/people/3/days/"+jan13, "07:20", "no card", "Bayu")
	}
}
