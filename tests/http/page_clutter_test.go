package http_test

import (
	"strings"
	"testing"
)

func TestOverviewListsCheckInsWithoutAChart(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(aniID, "POST /checkins", `{"type":"in"}`)

	page := s.page(adminID, "/dashboard")
	wantParts(t, page, `<section class="card" id="arrivals">`)
	wantAbsent(t, page, `id="minutes"`)
}
