package leave_test

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
)

var decisionLine = regexp.MustCompile(`(?s)id="decision-\d+"[^>]*>(.*?)</p>`)

// wantDecisions checks the decisions on a page.
func wantDecisions(s world.School, who int, path string, want ...string) {
	s.T.Helper()
	var got []string
	for _, line := range decisionLine.FindAllStringSubmatch(s.Page(who, path), -1) {
		got = append(got, world.WordsOf(line[1]))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("%s of user %d has %q, want %q", path, who, got, want)
	}
}

func TestFirstPageShowsADecisionForThreeDays(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	pages := []struct {
		who  int
		path string
	}{{world.TeacherID, "/"}, {world.SariID, "/"}, {world.PrincipalID, "/dashboard"}, {world.AniID, "/"}}
	for i, p := range pages {
		s.Must(p.who, "POST /notes", `{"first":"2026-12-01","code":"excused","text":"Umrah"}`)
		s.Must(p.who, "POST /notes", `{"first":"2026-11-23","code":"sick"}`)
		wantDecisions(s, p.who, p.path)
		s.Must(world.AdminID, fmt.Sprint("PATCH /notes/", 2*i+1), `{"state":"refused"}`)
		s.Must(world.AdminID, fmt.Sprint("PATCH /notes/", 2*i+2), `{"state":"approved"}`)
	}

	const refused, approved = "Leave refused · 1 Dec 2026", "Sick leave approved · 23 Nov 2026"
	for _, c := range []struct {
		day  string
		want []string
	}{
		{world.Monday, []string{approved, refused}}, {world.Tuesday, []string{refused}},
		{"2026-11-26", []string{refused}}, {"2026-11-27", nil},
	} {
		s.SetClock(c.day, "12:00")
		for _, p := range pages {
			wantDecisions(s, p.who, p.path, c.want...)
		}
		wantDecisions(s, world.TonoID, "/")
	}
}

func TestDecisionStandsAboveTheFirstRollAndEndsWhenUndone(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.Node.SetUp(t, settings.Gate.Put(false))
	s.SetClock(world.Monday, "07:12")
	s.Must(world.AdminID, "POST /notes",
		fmt.Sprintf(`{"user_id":%d,"first":"2026-12-03","code":"sick"}`, world.TeacherID))
	s.Must(world.TeacherID, "POST /notes", `{"first":"2026-12-01","code":"excused"}`)
	s.Must(world.PrincipalID, "PATCH /notes/2", `{"state":"approved"}`)
	world.WantParts(t, s.Page(world.TeacherID, "/"), `<form class="roll`)
	for _, path := range []string{"/", "/?later=true", "/agenda/board"} {
		wantDecisions(s, world.TeacherID, path, "Leave approved · 1 Dec 2026")
	}

	s.Must(world.PrincipalID, "PATCH /notes/2", `{"state":"requested"}`)
	wantDecisions(s, world.TeacherID, "/")
}

func TestParentSeesTheDecisionOnAPastDay(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	mother.Post(world.AnisPage+"/report", "code=sick&form=leave&on."+world.Monday+"="+world.Monday, http.StatusOK)
	s.SetClock(world.Tuesday, "09:00")
	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"refused"}`)
	const refusal = "Refused. Please contact the homeroom teacher."
	mother.Open("/family", http.StatusOK, refusal)

	s.SetClock("2026-11-28", "09:00")
	world.WantAbsent(t, mother.Open("/family", http.StatusOK), refusal)
}
