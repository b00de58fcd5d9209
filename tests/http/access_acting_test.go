package http_test

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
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
	for _, route := range plain.Routes() {
		if route.Subject == "nothing" || route.Subject == "self" || route.Reach["teacher"] == "none" {
			continue
		}
		key := route.Method + " " + route.Path
		reaches := func(m *matrix, subject int) bool {
			r := m.request(route, probes[key], world.TheHeadmistress, subject)
			if route.Subject == "people" {
				isListed := strings.Contains(string(r.Bytes), m.fill(probes[key].shows, subject))
				return r.StatusCode == http.StatusOK && isListed
			}
			return r.StatusCode != http.StatusForbidden
		}

		if reaches(acting, world.CitraID) != reaches(plain, world.CitraID) {
			t.Errorf("%s: the two stand-ins differ about a pupil of another class", key)
		}
		was, is := reaches(plain, world.AniID), reaches(acting, world.AniID)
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

// newStandInMatrix returns a matrix in which a new teacher, with the id world.TheHeadmistress, stands in for X-1 today.
func newStandInMatrix(t *testing.T, runsClass bool) *matrix {
	t.Helper()
	const today attendance.Day = 20_780 // monday
	m := newMatrix(t)
	m.Node.SetUp(t, attendance.PutUser{Name: "Bayu", Role: attendance.Teacher, Active: new(true)})
	m.Node.SetUp(t, attendance.PutFact{Content: attendance.Duty{
		UserID: world.TheHeadmistress, Post: attendance.StandInDuty, Dates: attendance.Dates{First: today, Last: today},
		Cover: attendance.Cover{GroupID: 1, RunsClass: runsClass},
	}})
	expires := m.Clock.Now().Add(time.Hour)
	m.Token[world.TheHeadmistress] = world.SignToken(bytes.Repeat([]byte{7}, 32), world.TheHeadmistress, 0, 0, expires)
	return m
}

func TestActingTeacherRunsTheClassWhileHerDutyLasts(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.AddGuardian(world.AniID, world.AnisPhone)
	created := s.NameBayu(world.TheHeadmistress, world.LongLeave+`,"runs_class":true`)
	world.WantParts(t, string(created.Bytes), `"runs_class":true`)

	// December began before her duty. Its sheet is whole nevertheless, and she signs it.
	s.WantWords(world.TheSubstitute, world.DecemberOfX1, "Ani", "Acting homeroom teacher Bayu",
		"!"+texttest.English(t, "sheet.partial"))
	s.WantWords(world.AdminID, "/recap?group_id=1&month=2026-11", "Homeroom teacher Guru", "!Bayu")
	world.WantParts(t, s.Page(world.TheSubstitute, "/"), `href="/recap"`, `href="/groups/1"`)
	world.WantParts(t, s.Page(world.TheSubstitute, "/groups/1/guardians"),
		attendance.PhoneNumber(world.AnisPhone).Display())
	world.WantNone(t, s.Page(world.TheSubstitute, "/recap?month=2026-12"), "X-2")
	world.WantNone(t, s.Page(world.TheSubstitute, "/people/3/days/"+world.Jan13), "/password", "/card", "/link")
	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-12-01","code":"absent","reason":"x"}`)
	s.WantWords(world.TheSubstitute, "/people/3/summons?from=2026-12-01&to=2026-12-31", "Acting homeroom teacher Bayu")
	s.WantRepairs(world.TheSubstitute, "xx.", world.Jan13, "2026-12-15", "2026-12-14")

	s.SetClock(world.Jan15, "07:20")
	for _, path := range []string{world.DecemberOfX1, "/groups/1/guardians", "/people/3/days/" + world.Jan13} {
		s.Want(s.Get(world.TheSubstitute, path), http.StatusForbidden, "")
	}
	world.WantNone(t, s.Page(world.TheSubstitute, "/"), `href="/recap"`)

	// The signature stays when she leaves the school.
	s.Must(world.AdminID, "PATCH /users/8", `{"active":false}`)
	s.WantWords(world.AdminID, world.DecemberOfX1, "Acting homeroom teacher Bayu")
	s.WantWords(world.AdminID, "/recap?group_id=1&month=2027-01", "Homeroom teacher Guru", "!Bayu")
}

func TestParentsSeeTheActingTeacherWhileHerDutyLasts(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.Node.SetUp(t, attendance.PutUser{Name: "Bayu", Role: attendance.Teacher, Active: new(true)})
	s.Must(world.AdminID, "POST /duties", `{"user_id":7,"kind":"stand_in","group_id":1,"first":"`+world.Monday+`"}`)
	world.WantNone(t, mother.Open("/family/3", http.StatusOK, "Guru Homeroom teacher"), "Bayu")

	s.Must(world.AdminID, "PATCH /duties/1", `{"runs_class":true}`)
	mother.Open("/family/3", http.StatusOK, "Bayu Acting homeroom teacher", "Guru Homeroom teacher")

	s.SetClock(world.Tuesday, "09:00")
	world.WantNone(t, mother.Open("/family/3", http.StatusOK), "Bayu")
}
