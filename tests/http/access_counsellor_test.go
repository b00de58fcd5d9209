package http_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

// The other teacher is a member of a department and, by mistake, of Citra's class.
func TestCounsellorSeesPupilsAndNoStaff(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("counsellor")
	s.Must(world.AdminID, "POST /users", `{"name":"Pak Staf","email":"staf@example.org","role":"teacher"}`)
	s.Must(world.AdminID, "POST /groups", `{"name":"Tata Usaha","kind":"department","members":[7]}`)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[7],"since":"2026-11-01"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":7,"first":"2026-11-23","code":"sick"}`)

	for _, path := range []string{
		"/api/v1/days?user_id=7", "/api/v1/days?group_id=3", "/api/v1/notes?user_id=7", "/api/v1/notes/1",
		"/api/v1/recap?group_id=3", "/groups/3", "/people/7/days/" + world.Monday,
	} {
		s.Want(s.Do(world.TeacherID, "GET", path, ""), http.StatusForbidden, "")
	}
	for path, pupil := range map[string]string{
		"/api/v1/days": `"user_id":5`, "/api/v1/days?group_id=2": `"user_id":5`, "/api/v1/notes": "items",
		"/api/v1/recap": "Citra", "/recap?group_id=2": "Citra", "/groups/2": "Citra", "/dashboard": "X-2",
	} {
		body := s.Page(world.TeacherID, path)
		world.WantParts(t, body, pupil)
		for _, staff := range []string{`"user_id":7`, "Pak Staf", "Tata Usaha"} {
			if strings.Contains(body, staff) {
				t.Errorf("%s has %s", path, staff)
			}
		}
	}
}

// counsellorReads has routes that the duty must open for a pupil of another class.
var counsellorReads = []string{
	"/api/v1/at-risk", "/api/v1/weeks", "/api/v1/days", "/api/v1/recap", "/api/v1/notes", "/api/v1/notes/{id}",
	"/api/v1/corrections", "/at-risk", "/weeks", "/pupils", "/recap", "/records", "/groups/{id}",
	"/people/{id}/summons", "/people/{id}/days/{date}", "/api/v1/notes/{id}/photo",
}

// TestCounsellorInTheAuthorizationMatrix has the cells that the matrix refuses to a teacher. The counsellor may read
// about a pupil what the principal may, and nothing else. No allowed request writes, so the cells share their worlds.
func TestCounsellorInTheAuthorizationMatrix(t *testing.T) {
	t.Parallel()
	withDuty := func(post attendance.DutyKind) *matrix {
		m, days := newMatrix(t), attendance.Dates{First: 20_779, Last: 20_781} // around monday
		m.Node.SetUp(t, attendance.PutFact{Content: attendance.Duty{UserID: world.TeacherID, Post: post, Dates: days}})
		return m
	}
	counsellor, principal := withDuty(attendance.CounsellorDuty), withDuty(attendance.PrincipalDuty)
	column := caller{name: "the counsellor", kind: "teacher", user: world.TeacherID}
	var opened []string
	for _, route := range counsellor.Routes() {
		p, reach := probes[route.Method+" "+route.Path], route.Reach[column.kind]
		isAboutPeople := route.Subject != "nothing" && route.Subject != "self"
		showsNobody := route.Subject == "people" && p.shows == ""
		if reaches(reach, foreign) || (reach != "none" && !isAboutPeople) || showsNobody {
			continue
		}
		reads := func(m *matrix) bool {
			if route.Method != http.MethodGet || reach == "none" {
				return false
			}
			r := m.request(route, p, world.TeacherID, world.CitraID)
			return r.StatusCode == http.StatusOK && strings.Contains(string(r.Bytes), m.fill(p.shows, world.CitraID))
		}
		may := reads(principal) && reads(counsellor)
		if may {
			opened = append(opened, route.Path)
		}
		t.Run(route.Method+" "+route.Path, func(t *testing.T) {
			counsellor.T = t
			counsellor.cell(route, p, column, world.CitraID, may)
			probed := p.path + p.body + p.shows
			isAboutGroup := strings.Contains(probed, "{group}") || strings.Contains(probed, "{roll}")
			if reach != "none" && !isAboutGroup {
				counsellor.cell(route, p, column, world.AdminID, false) // is of the staff
			}
		})
		counsellor.T = t
	}
	for _, path := range counsellorReads {
		if !slices.Contains(opened, path) {
			t.Errorf("the counsellor cannot read %s", path)
		}
	}
}
