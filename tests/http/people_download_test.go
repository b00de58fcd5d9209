package http_test

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/httpapi/web"
)

func TestPeoplePageDownloadsWhatItLists(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	page := s.page(adminID, "/admin/people?role=student&q=ani")
	link := regexp.MustCompile(`href="(/admin/people/export.*?)"`).FindStringSubmatch(page)[1]
	file := s.get(adminID, html.UnescapeString(link))
	wantParts(t, file.Header.Get("Content-Disposition"), ".xlsx")

	cells := unzipped(t, file.body)
	wantParts(t, cells, "Ani", "X-1")
	wantAbsent(t, cells, "Budi")
}

func TestAPIImportsItsOwnListOfPeopleWithoutEffect(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	for query, media := range map[string]string{"": web.MediaXLSX, "?format=csv&lang=en": web.MediaCSV} {
		file := w.get(adminID, "/api/v1/users/export"+query)
		if got := file.Header.Get("Content-Type"); !strings.HasPrefix(got, media) {
			t.Fatalf("%q has the type %s", query, got)
		}
		r := w.finish(w.do(adminID, "POST", importPath, string(file.body), "Content-Type", media))
		if r.Rows == 0 || r.Unchanged != r.Rows || len(r.Warnings) > 0 || w.node.proposals() != 0 {
			t.Errorf("%q: %s, with the warnings %v", query, outcomes(r), r.Warnings)
		}
	}
	w.wantPage(w.get(adminID, "/api/v1/users/export?format=json"), http.StatusBadRequest, "csv, xlsx")
}
