package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestVicePrincipalReadsWhatThePrincipalReads(t *testing.T) {
	t.Parallel()
	withDuty := func(post attendance.DutyKind) *matrix {
		m, days := newMatrix(t), attendance.Dates{First: 20_779, Last: 20_781} // around monday
		m.Node.SetUp(t, attendance.PutFact{Content: attendance.Duty{UserID: world.TeacherID, Post: post, Dates: days}})
		return m
	}
	vice, principal := withDuty(attendance.VicePrincipalDuty), withDuty(attendance.PrincipalDuty)

	for _, route := range vice.Routes() {
		if route.Method != http.MethodGet || route.Reach["teacher"] == "none" || route.Subject == "nothing" {
			continue
		}
		p := probes[route.Method+" "+route.Path]
		got := vice.request(route, p, world.TeacherID, world.CitraID)
		want := principal.request(route, p, world.TeacherID, world.CitraID)
		if got.StatusCode != want.StatusCode {
			t.Errorf("%s: status %d, and %d for the principal", route.Path, got.StatusCode, want.StatusCode)
		}
	}
}

func TestVicePrincipalDecidesAndNamesStandIns(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Must(world.AdminID, "POST /duties",
		`{"user_id":9,"kind":"vice_principal","first":"2026-11-01","last":"2027-06-30"}`)

	world.WantParts(t, s.RequestLeave(world.TheHeadmistress, "code=sick&first="+world.Jan14),
		"a vice-principal will decide.")
	s.Must(world.TheOtherTeacher, "PATCH /notes/1", `{"state":"approved"}`)
	if !s.IsDone(s.NameBayu(world.TheOtherTeacher, `"first":"`+world.Jan14+`"`)) {
		t.Error("the vice-principal cannot name a stand-in")
	}
}

func TestSecondPrincipalBecomesVicePrincipalAndSignsNothing(t *testing.T) {
	t.Parallel()
	const days = `"first":"2026-11-01","last":"2027-06-30"}`
	s := world.NewLessonSchool(t)
	s.MustTeach(`"present":[3]`)
	s.Must(world.AdminID, "POST /corrections",
		`{"user_id":3,"date":"`+world.Monday+`","code":"absent","reason":"left"}`)
	s.Must(world.AdminID, "POST /duties", `{"user_id":7,"kind":"principal",`+days)
	s.WantWords(world.AdminID, "/admin/duties", "!Make vice-principal")
	s.Must(world.AdminID, "POST /duties", `{"user_id":8,"kind":"principal",`+days)
	s.WantWords(world.AdminID, "/admin/duties", "Several teachers sign as principal", "Make vice-principal")

	s.Form(world.AdminID, "/admin/duties/vice", "id=", http.StatusBadRequest)
	s.Form(world.AdminID, "/admin/duties/vice", "id=2", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/duties", "Guru 8 Vice-principal", "!Make vice-principal")
	s.WantWords(world.AdminID, "/admin/letterhead", "!Guru 8")
	for _, path := range []string{
		"/recap?group_id=1&month=2026-11", "/timesheets?user_id=2&month=2026-11", "/people/3/summons",
		world.JournalPath + "?group_id=1&from=2026-11-23&to=" + world.Monday,
	} {
		s.WantWords(world.AdminID, path, "Principal Guru 7", "!Guru 8 NIP", "!/ Guru 8")
	}
}

// addPrincipal adds a teacher, who gets the given id, with the principal's duty from a day on.
func addPrincipal(s world.School, teacher uint64, name string, first attendance.Day) {
	s.T.Helper()
	s.Node.SetUp(s.T, attendance.PutUser{Name: name, Role: attendance.Teacher, Active: new(true)})
	days := attendance.Dates{First: first, Last: attendance.NoEnd}
	duty := attendance.Duty{UserID: teacher, Post: attendance.PrincipalDuty, Dates: days}
	s.Node.SetUp(s.T, attendance.PutFact{Content: duty})
}

func TestClosedMonthKeepsThePrincipalWhoBecomesVicePrincipal(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	addPrincipal(s, 43, "Kartini", world.FirstOfNovember)
	addPrincipal(s, 44, "Lilis", world.FirstOfNovember)
	s.CloseAt(attendance.ImprintLevel - 1)
	signed := s.SignedPaper(world.AdminID, world.SignedSheet)
	world.WantParts(t, signed, "Kartini", "Lilis")

	for range 2 {
		s.Form(world.AdminID, "/admin/duties/vice", "id=2", http.StatusSeeOther)
	}
	if got := s.SignedPaper(world.AdminID, world.SignedSheet); got != signed {
		t.Errorf("the signed sheet has changed: %s", world.WordsOf(got))
	}
	s.WantWords(world.AdminID, "/recap?group_id=3&month=2026-12", "Kartini", "!Lilis")
	s.WantWords(world.AdminID, "/admin/duties", "Lilis Vice-principal", "!Make vice-principal")
	s.Want(s.Get(world.AdminID, "/api/v1/duties/4"), http.StatusNotFound, "")

	s.Form(world.AdminID, "/admin/duties/vice", "id=1", http.StatusConflict) // The page was left open.
	s.WantWords(world.AdminID, "/recap?group_id=3&month=2026-12", "Kartini")
}

func TestPrincipalWhoStepsDownStillSignsHerOwnMonths(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	addPrincipal(s, 43, "Kartini", world.FirstOfNovember)
	addPrincipal(s, 44, "Lilis", world.FirstOfNovember+30)
	// An interrupted request has added the new duty already.
	s.Must(world.AdminID, "POST /duties",
		`{"user_id":43,"kind":"vice_principal","first":"2026-12-01","last":"9999-12-31"}`)

	s.Form(world.AdminID, "/admin/duties/vice", "id=1", http.StatusSeeOther)
	s.WantWords(world.AdminID, world.SignedSheet, "Kartini", "!Lilis")
	s.WantWords(world.AdminID, "/recap?group_id=3&month=2026-12", "Lilis", "!Kartini")
	s.Want(s.Get(world.AdminID, "/api/v1/duties/4"), http.StatusNotFound, "")
}

func TestVicePrincipalDoesNotFillThePostOfPrincipal(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/duties", "user_id=2&kind=vice_principal&weekday=0&last=&first="+world.Monday,
		http.StatusSeeOther)
	s.WantOverview(world.Tuesday, true)

	if _, isVacant := s.Vacancies()["principal.0.0"]; !isVacant {
		t.Error("the duties page does not ask for a principal")
	}
	if got := s.Steps("/admin/checklist")["principal"]; got != "open" {
		t.Errorf("the checklist's step for the principal is %s", got)
	}
}

func TestPrincipalAndVicePrincipalSeeWhoCorrectedADay(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, false)
	s.Must(world.AdminID, "POST /duties", `{"user_id":9,"kind":"vice_principal","first":"`+world.Jan13+`"}`)
	s.Must(world.AdminID, "POST /duties", `{"user_id":8,"kind":"front_desk","first":"`+world.Jan13+`"}`)
	s.Must(world.TheSubstitute, "POST /corrections",
		`{"user_id":3,"date":"`+world.Jan13+`","code":"present","reason":"no card"}`)

	for _, who := range []int{world.TheHeadmistress, world.TheOtherTeacher} {
		s.WantWords(who, "/people/3/days/"+world.Jan13, "07:20", "no card", "Bayu")
	}
}
