package pages

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/reports"
)

func TestPageIsCompressedUnlessItEchoesOrShowsASecret(t *testing.T) {
	for _, tc := range []struct {
		name, method, target string
		status               int
		data                 any
		want                 bool
	}{
		{"a page", http.MethodGet, "/groups/3", http.StatusOK, overview.Class{}, true},
		{"closed parameters", http.MethodGet, "/recap?month=2026-11&all=true", http.StatusOK, reports.Recap{}, true},
		{"a search", http.MethodGet, "/admin/people?q=0051", http.StatusOK, admin.People{}, false},
		{"an unknown parameter", http.MethodGet, "/recap?x=0051", http.StatusOK, reports.Recap{}, false},
		{"a malformed query", http.MethodGet, "/recap?q=0051;", http.StatusOK, reports.Recap{}, false},
		{"a refused query", http.MethodGet, "/recap?from=0051", http.StatusBadRequest, reports.Recap{}, false},
		{"a form", http.MethodPost, "/admin/promotion", http.StatusOK, admin.Promotion{}, false},
		{"passwords", http.MethodGet, "/slips", http.StatusOK, admin.Slips{}, false},
		{"links", http.MethodGet, "/admin/links", http.StatusOK, family.GuardianLinks{}, false},
	} {
		r := httptest.NewRequestWithContext(t.Context(), tc.method, tc.target, nil)
		if got := page.MayCompress(r, tc.status, tc.data); got != tc.want {
			t.Errorf("%s: mayCompress is %t, want %t", tc.name, got, tc.want)
		}
	}
}
