package http_test

import (
	"html"
	"net/http"
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/ui/texts"
)

var errorReason = regexp.MustCompile(`<p data-reason>(.*?)</p>`)

func TestErrorPageNamesTheCauseAndTheNextStep(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, false)
	for _, tc := range []struct {
		who    int
		path   string
		status int
		text   string
	}{
		{world.TeacherID, "/admin/params", 403, "problem.forbidden.admins_only"},
		{world.AniID, "/groups/1", 403, "problem.forbidden.staff_only"},
		{world.AniID, "/month-end/2026-12", 403, "problem.forbidden.principal_only"},
		{world.TheHeadmistress, "/month-end/2026-12", 403, "problem.forbidden.principal_only"},
		{world.TeacherID, "/desk", 403, "problem.forbidden.needs_duty"},
		{world.TeacherID, "/nowhere", 404, "problem.not_found"},
		{world.AdminID, "/groups/1/stand-in?date=x", 400, "formless.invalid_query"},

		// The text is the same whether or not the class or the person exists.
		{world.TheOtherTeacher, "/groups/1", 403, "problem.forbidden.own_groups"},
		{world.TheOtherTeacher, "/groups/999", 403, "problem.forbidden.own_groups"},
		{world.TheOtherTeacher, "/people/3/days/" + world.Jan13, 403, "problem.forbidden.own_members"},
		{world.TheOtherTeacher, "/people/999/days/" + world.Jan13, 403, "problem.forbidden.own_members"},
	} {
		for _, lang := range texts.All {
			r := s.Do(tc.who, http.MethodGet, tc.path, "", "Accept", "text/html", "Accept-Language", lang.Tag)
			got := errorReason.FindStringSubmatch(html.UnescapeString(string(r.Bytes)))
			if r.StatusCode != tc.status || got == nil || got[1] != lang.Text(tc.text) {
				t.Errorf("%s for user %d: %d %q, want %d %s", tc.path, tc.who, r.StatusCode, got, tc.status, tc.text)
			}
			world.WantNone(t, string(r.Bytes), "X-1")
		}
	}
}
