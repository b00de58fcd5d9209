package pages

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gorilla/mux"
	"github.com/hadir-school/hadir/school/site/admin"
)

// The first route that matches wins, so /groups/{id} before /groups/list would hide the latter.
func TestNoRouteHidesALaterOne(t *testing.T) {
	t.Parallel()
	site, err := New(Config{Operator: &admin.Operator{}})
	if err != nil {
		t.Fatal(err)
	}
	earlier := make(map[string]*mux.Route)
	for _, route := range site.Routes() {
		if earlier[route.Path] != nil {
			continue
		}
		path := strings.NewReplacer("{", "", "}", "").Replace(route.Path)
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil)
		for other, pattern := range earlier {
			if pattern.Match(request, new(mux.RouteMatch)) {
				t.Errorf("%s hides %s", other, route.Path)
			}
		}
		earlier[route.Path] = mux.NewRouter().Path(route.Path)
	}
}
