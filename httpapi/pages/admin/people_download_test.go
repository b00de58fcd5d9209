package admin_test

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestPeoplePageDownloadsWhatItLists(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	page := s.Page(world.AdminID, "/admin/people?role=student&q=ani")
	link := regexp.MustCompile(`href="(/admin/people/export.*?)"`).FindStringSubmatch(page)[1]
	file := s.Get(world.AdminID, html.UnescapeString(link))
	world.WantParts(t, file.Header.Get("Content-Disposition"), ".xlsx")

	cells := unzipped(t, file.Bytes)
	world.WantParts(t, cells, "Ani", "X-1")
	world.WantAbsent(t, cells, "Budi")
}

func TestAPIImportsItsOwnListOfPeopleWithoutEffect(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	for query, media := range map[string]string{"": web.MediaXLSX, "?format=csv&lang=en": web.MediaCSV} {
		file := w.Get(world.AdminID, "/api/v1/users/export"+query)
		if got := file.Header.Get("Content-Type"); !strings.HasPrefix(got, media) {
			t.Fatalf("%q has the type %s", query, got)
		}
		r := w.Finish(w.Do(world.AdminID, "POST", world.ImportPath, string(file.Bytes), "Content-Type", media))
		if r.Rows == 0 || r.Unchanged != r.Rows || len(r.Warnings) > 0 || w.Node.Proposals() != 0 {
			t.Errorf("%q: %s, with the warnings %v", query, world.Outcomes(r), r.Warnings)
		}
	}
	w.WantPage(w.Get(world.AdminID, "/api/v1/users/export?format=json"), http.StatusBadRequest, "csv, xlsx")
}
