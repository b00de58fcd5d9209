package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
)

var decisionLine = regexp.MustCompile(`(?s)id="decision-\d+"[^>]*>(.*?)</p>`)

// wantDecisions checks the decisions on a page.
func (s school) wantDecisions(who int, path string, want ...string) {
	s.t.Helper()
	var got []string
	for _, line := range decisionLine.FindAllStringSubmatch(s.page(who, path), -1) {
		got = append(got, wordsOf(line[1]))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("%s of user %d has %q, want %q", path, who, got, want)
	}
}

func TestFirstPageShowsADecisionForThreeDays(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	pages := []struct {
		who  int
		path string
	}{{teacherID, "/"}, {sariID, "/"}, {principalID, "/dashboard"}, {aniID, "/"}}
	for i, p := range pages {
		s.must(p.who, "POST /notes", `{"first":"2026-12-01","code":"excused","text":"Umrah"}`)
		s.must(p.who, "POST /notes", `{"first":"2026-11-23","code":"sick"}`)
		s.wantDecisions(p.who, p.path)
		s.must(adminID, fmt.Sprint("PATCH /notes/", 2*i+1), `{"state":"refused"}`)
		s.must(adminID, fmt.Sprint("PATCH /notes/", 2*i+2), `{"state":"approved"}`)
	}

	const refused, approved = "Leave refused · 1 Dec 2026", "Sick leave approved · 23 Nov 2026"
	for _, c := range []struct {
		day  string
		want []string
	}{
		{monday, []string{approved, refused}}, {tuesday, []string{refused}},
		{"2026-11-26", []string{refused}}, {"2026-11-27", nil},
	} {
		s.setClock(c.day, "12:00")
		for _, p := range pages {
			s.wantDecisions(p.who, p.path, c.want...)
		}
		s.wantDecisions(tonoID, "/")
	}
}

func TestDecisionStandsAboveTheFirstRollAndEndsWhenUndone(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.node.setUp(t, settings.Gate.Put(false))
	s.setClock(monday, "07:12")
	s.must(adminID, "POST /notes", fmt.Sprintf(`{"user_id":%d,"first":"2026-12-03","code":"sick"}`, teacherID))
	s.must(teacherID, "POST /notes", `{"first":"2026-12-01","code":"excused"}`)
	s.must(principalID, "PATCH /notes/2", `{"state":"approved"}`)
	wantParts(t, s.page(teacherID, "/"), `<form class="roll`)
	for _, path := range []string{"/", "/?later=true", "/agenda/board"} {
		s.wantDecisions(teacherID, path, "Leave approved · 1 Dec 2026")
	}

	s.must(principalID, "PATCH /notes/2", `{"state":"requested"}`)
	s.wantDecisions(teacherID, "/")
}

func TestParentSeesTheDecisionOnAPastDay(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.post(anisPage+"/report", "code=sick&form=leave&on."+monday+"="+monday, http.StatusOK)
	s.setClock(tuesday, "09:00")
	s.must(teacherID, "PATCH /notes/1", `{"state":"refused"}`)
	const refusal = "Refused. Please contact the homeroom teacher."
	mother.open("/family", http.StatusOK, refusal)

	s.setClock("2026-11-28", "09:00")
	wantAbsent(t, mother.open("/family", http.StatusOK), refusal)
}
