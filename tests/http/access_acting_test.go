package http_test

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	longLeave    = `"first":"2026-12-15","last":"2027-01-14"`
	decemberOfX1 = "/recap?group_id=1&month=2026-12"
)

// actingTeacherAdds has the routes about a class or its pupils that RunsClass opens to a stand-in.
var actingTeacherAdds = []string{
	"GET /api/v1/at-risk", "GET /api/v1/corrections", "GET /api/v1/earlier-totals", "GET /api/v1/earlier-totals/{id}",
	"GET /api/v1/guardians", "GET /api/v1/guardians/{id}", "GET /api/v1/notes", "GET /api/v1/recap",
	"GET /api/v1/roll-calls", "GET /api/v1/weeks", "GET /at-risk", "GET /groups/{id}/guardians",
	"GET /people/{id}/guardians", "GET /people/{id}/semester", "GET /people/{id}/semester/excel",
	"GET /people/{id}/summons", "GET /recap", "GET /recap/notes", "GET /records", "GET /records/rows", "GET /weeks",
}

// TestAuthorizationMatrixOfStandIns requests every route about people as a plain stand-in of X-1, and as one who runs
// that class. The second gains exactly actingTeacherAdds, and only about X-1.
func TestAuthorizationMatrixOfStandIns(t *testing.T) {
	t.Parallel()
	plain, acting := newStandInMatrix(t, false), newStandInMatrix(t, true)
	var added []string
	for _, route := range plain.routes() {
		if route.Subject == "nothing" || route.Subject == "self" || route.Reach["teacher"] == "none" {
			continue
		}
		key := route.Method + " " + route.Path
		reaches := func(m *matrix, subject int) bool {
			r := m.request(route, probes[key], theHeadmistress, subject)
			if route.Subject == "people" {
				isListed := strings.Contains(string(r.body), m.fill(probes[key].shows, subject))
				return r.StatusCode == http.StatusOK && isListed
			}
			return r.StatusCode != http.StatusForbidden
		}

		if reaches(acting, citraID) != reaches(plain, citraID) {
			t.Errorf("%s: the two stand-ins differ about a pupil of another class", key)
		}
		was, is := reaches(plain, aniID), reaches(acting, aniID)
		if was && !is {
			t.Errorf("%s: only the plain stand-in reaches her pupil", key)
		}
		if is && !was {
			added = append(added, key)
		}
	}

	slices.Sort(added)
	if !slices.Equal(added, actingTeacherAdds) {
		t.Errorf("running the class adds\n%q, want\n%q", added, actingTeacherAdds)
	}
}

// newStandInMatrix returns a matrix in which a new teacher, with the id theHeadmistress, stands in for X-1 today.
func newStandInMatrix(t *testing.T, runsClass bool) *matrix {
	t.Helper()
	const today attendance.Day = 20_780 // monday
	m := newMatrix(t)
	m.node.setUp(t, attendance.PutUser{Name: "Bayu", Role: attendance.Teacher, Active: new(true)})
	m.node.setUp(t, attendance.PutFact{Content: attendance.Duty{
		UserID: theHeadmistress, Post: attendance.StandInDuty, Dates: attendance.Dates{First: today, Last: today},
		Cover: attendance.Cover{GroupID: 1, RunsClass: runsClass},
	}})
	expires := m.clock.Now().Add(time.Hour)
	m.token[theHeadmistress] = signToken(bytes.Repeat([]byte{7}, 32), theHeadmistress, 0, 0, expires)
	return m
}

func TestActingTeacherRunsTheClassWhileHerDutyLasts(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.addGuardian(aniID, anisPhone)
	created := s.nameBayu(theHeadmistress, longLeave+`,"runs_class":true`)
	wantParts(t, string(created.body), `"runs_class":true`)

	// December began before her duty. Its sheet is whole nevertheless, and she signs it.
	s.wantWords(theSubstitute, decemberOfX1, "Ani", "Acting homeroom teacher Bayu",
		"!"+texttest.English(t, "sheet.partial"))
	s.wantWords(adminID, "/recap?group_id=1&month=2026-11", "Homeroom teacher Guru", "!Bayu")
	wantParts(t, s.page(theSubstitute, "/"), `href="/recap"`, `href="/groups/1"`)
	wantParts(t, s.page(theSubstitute, "/groups/1/guardians"), attendance.PhoneNumber(anisPhone).Display())
	wantNone(t, s.page(theSubstitute, "/recap?month=2026-12"), "X-2")
	wantNone(t, s.page(theSubstitute, "/people/3/days/"+jan13), "/password", "/card", "/link")
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-12-01","code":"absent","reason":"x"}`)
	s.wantWords(theSubstitute, "/people/3/summons?from=2026-12-01&to=2026-12-31", "Acting homeroom teacher Bayu")
	s.wantRepairs(theSubstitute, "xx.", jan13, "2026-12-15", "2026-12-14")

	s.setClock(jan15, "07:20")
	for _, path := range []string{decemberOfX1, "/groups/1/guardians", "/people/3/days/" + jan13} {
		s.want(s.get(theSubstitute, path), http.StatusForbidden, "")
	}
	wantNone(t, s.page(theSubstitute, "/"), `href="/recap"`)

	// The signature stays when she leaves the school.
	s.must(adminID, "PATCH /users/8", `{"active":false}`)
	s.wantWords(adminID, decemberOfX1, "Acting homeroom teacher Bayu")
	s.wantWords(adminID, "/recap?group_id=1&month=2027-01", "Homeroom teacher Guru", "!Bayu")
}

func TestParentsSeeTheActingTeacherWhileHerDutyLasts(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.node.setUp(t, attendance.PutUser{Name: "Bayu", Role: attendance.Teacher, Active: new(true)})
	s.must(adminID, "POST /duties", `{"user_id":7,"kind":"stand_in","group_id":1,"first":"`+monday+`"}`)
	wantNone(t, mother.open("/family/3", http.StatusOK, "Guru Homeroom teacher"), "Bayu")

	s.must(adminID, "PATCH /duties/1", `{"runs_class":true}`)
	mother.open("/family/3", http.StatusOK, "Bayu Acting homeroom teacher", "Guru Homeroom teacher")

	s.setClock(tuesday, "09:00")
	wantNone(t, mother.open("/family/3", http.StatusOK), "Bayu")
}

func TestStandInIsToldHowToGetTheReports(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	wantRefusal := func(path, rule string) {
		t.Helper()
		r := s.do(theSubstitute, http.MethodGet, path, "", "Accept", "text/html", "Accept-Language", "en")
		s.want(r, http.StatusForbidden, "")
		wantParts(t, wordsOf(string(r.body)), texttest.English(t, "problem.forbidden."+rule))
	}
	// The JSON of a plain stand-in stays as in 0.7.0, because the SQL export verifies its old events against it.
	wantAbsent(t, string(s.nameBayu(adminID, longLeave).body), "runs_class")
	s.wantWords(adminID, decemberOfX1, "Homeroom teacher Guru", "!Bayu")
	wantRefusal(decemberOfX1, "stand_in")
	wantRefusal("/people/3/guardians", "stand_in")
	wantRefusal("/recap?group_id=2&month=2026-12", "own_groups")

	const rights = "/groups/1/stand-in/rights?date=" + jan13
	wantParts(t, s.page(adminID, "/admin/duties"), `href="/groups/1/stand-in?date=`+jan13)
	s.form(theHeadmistress, rights, "duty=2&runs_class=on", http.StatusSeeOther)
	s.page(theSubstitute, decemberOfX1)
	wantRefusal("/groups/1/links", "present_class")

	s.form(theHeadmistress, rights, "duty=2", http.StatusSeeOther)
	wantRefusal(decemberOfX1, "stand_in")
	s.form(theHeadmistress, rights, "duty=1&runs_class=on", http.StatusBadRequest) // her own duty as the principal
}

func TestEachFormThatNamesAStandInOffersTheChoice(t *testing.T) {
	t.Parallel()
	const days = "&first=" + jan13 + "&last=" + jan14
	for path, fields := range map[string]string{
		"/admin/duties":      "user_id=8&kind=stand_in&group_id=1" + days,
		"/groups/1/stand-in": "user_id=8" + days,
	} {
		for choice, runs := range map[string]bool{"": false, "&runs_class=on": true} {
			s := newSmallSchool(t, true)
			wantParts(t, s.page(adminID, path), `name="runs_class" value="on" aria-describedby="about-runs-class">`)
			saved := s.form(adminID, path, fields+choice, http.StatusSeeOther)
			if duty := string(s.must(adminID, "GET /duties/2", "").body); strings.Contains(duty, "runs_class") != runs {
				t.Errorf("the choice %q has saved %s", choice, duty)
			}
			if path == "/admin/duties" {
				page := string(s.follow(adminID, saved).body)
				wantParts(t, page, "<strong>Bayu · X-1 · ", "13 Jan 2027 – 14 Jan 2027<")
			}
		}
	}

	s := newSmallSchool(t, true)
	refused := s.posted("/admin/duties", "user_id=8&kind=front_desk&runs_class=on"+days, http.StatusBadRequest)
	wantParts(t, refused, `id="wrong-kind"`, `"about-runs-class" checked>`)
}

func TestEndedStandInKeepsHerSignature(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.want(s.nameBayu(adminID, longLeave+`,"runs_class":true`), http.StatusCreated, "")
	wantParts(t, s.page(theHeadmistress, "/groups/1/stand-in"), `name="end" value="2"`)
	s.form(theHeadmistress, "/groups/1/stand-in/delete", "end=2", http.StatusSeeOther)
	s.want(s.get(theSubstitute, decemberOfX1), http.StatusForbidden, "")
	s.wantWords(adminID, decemberOfX1, "Acting homeroom teacher Bayu")

	// The same page is sent again two days later.
	s.setClock(jan15, "07:20")
	s.form(theHeadmistress, "/groups/1/stand-in/delete", "end=2", http.StatusSeeOther)
	wantParts(t, string(s.must(adminID, "GET /duties/2", "").body), `"last":"`+jan12)
}
