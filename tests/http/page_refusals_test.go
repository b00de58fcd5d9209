package http_test

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/ui/texts"
)

var errorReason = regexp.MustCompile(`<p data-reason>(.*?)</p>`)

// genericRefusal returns the text that a page shows for a problem without its own text, or "" if the page has none.
func genericRefusal(page []byte) string {
	for _, lang := range texts.All {
		start, _, _ := strings.Cut(lang.Text("problem.other"), "{0}")
		if _, rest, found := strings.Cut(string(page), start); found {
			end, _, _ := strings.Cut(rest, "<")
			return start + end
		}
	}
	return ""
}

func TestErrorPageNamesTheCauseAndTheNextStep(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, false)
	for _, tc := range []struct {
		who    int
		path   string
		status int
		text   string
	}{
		{teacherID, "/admin/params", 403, "problem.forbidden.admins_only"},
		{aniID, "/groups/1", 403, "problem.forbidden.staff_only"},
		{aniID, "/month-end/2026-12", 403, "problem.forbidden.principal_only"},
		{theHeadmistress, "/month-end/2026-12", 403, "problem.forbidden.principal_only"},
		{teacherID, "/desk", 403, "problem.forbidden.needs_duty"},
		{teacherID, "/nowhere", 404, "problem.not_found"},
		{adminID, "/groups/1/stand-in?date=x", 400, "formless.invalid_query"},

		// The text is the same whether or not the class or the person exists.
		{theOtherTeacher, "/groups/1", 403, "problem.forbidden.own_groups"},
		{theOtherTeacher, "/groups/999", 403, "problem.forbidden.own_groups"},
		{theOtherTeacher, "/people/3/days/" + jan13, 403, "problem.forbidden.own_members"},
		{theOtherTeacher, "/people/999/days/" + jan13, 403, "problem.forbidden.own_members"},
	} {
		for _, lang := range texts.All {
			r := s.do(tc.who, http.MethodGet, tc.path, "", "Accept", "text/html", "Accept-Language", lang.Tag)
			got := errorReason.FindStringSubmatch(html.UnescapeString(string(r.body)))
			if r.StatusCode != tc.status || got == nil || got[1] != lang.Text(tc.text) {
				t.Errorf("%s for user %d: %d %q, want %d %s", tc.path, tc.who, r.StatusCode, got, tc.status, tc.text)
			}
			wantNone(t, string(r.body), "X-1")
		}
	}
}
