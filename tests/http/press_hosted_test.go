//go:build !race

package http_test

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
)

// watchedSite is a site in English. It checks that no response shows the machine, or has a form for it.
type watchedSite struct {
	presstest.Site
	t      *testing.T
	lacked map[string]bool // paths of routes
}

var anyAction = regexp.MustCompile(`action="([^"?#]*)`)

// ServeHTTP implements http.Handler.
func (s watchedSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Header.Set("Accept-Language", "en")
	response := httptest.NewRecorder()
	s.Site.ServeHTTP(response, r)
	wantNoMachine(s.t, r.URL.Path, response)
	for _, m := range anyAction.FindAllStringSubmatch(response.Body.String(), -1) {
		if s.lacked[m[1]] {
			s.t.Errorf("%s has a form for %s", r.URL.Path, m[1])
		}
	}

	maps.Copy(w.Header(), response.Header())
	w.WriteHeader(response.Code)
	if _, err := response.Body.WriteTo(w); err != nil {
		s.t.Error(err)
	}
}

// Fork implements presstest.Site.
func (s watchedSite) Fork(f func(presstest.Site) error) error {
	return s.Site.Fork(func(fork presstest.Site) error { return f(watchedSite{fork, s.t, s.lacked}) })
}

// The first school has moved in with a domain, a tunnel and a private gateway. The second is still a copy.
func TestNoLinkLeadsAHostedSchoolToItsMachine(t *testing.T) {
	longtest.NotInSample(t)
	t.Parallel()
	for s, users := range map[*livedSchool][]int{
		newLivedSchool(t, true): {world.AdminID, world.TeacherID, world.AniID},
		newRestoredSchool(t):    {world.AdminID},
	} {
		lacked := make(map[string]bool)
		for _, route := range s.API.Routes() {
			lacked[route.Path] = route.OfMachine
		}
		s.World = s.Hosted(world.Smp1)
		s.site.api, s.site.trace = s.API, func(world.TracedRequest) {}
		for _, user := range users {
			visitor := s.user(world.Smp1.URL, user)
			visitor.Cookies[0].Name = hostedSignIn
			breadth := presstest.Breadth{PerFamily: 1, OnlyLinks: true, Leaves: []string{"/guide"}}
			report, err := presstest.Crawl(t.Context(), watchedSite{s.site, t, lacked}, visitor, breadth)
			if err != nil {
				t.Fatal(err)
			}

			if report.Links < 5 {
				t.Errorf("user %d has not been signed in: %+v", user, report)
			}
			for _, f := range report.Faults {
				t.Errorf("user %d: %s offers %s, which ends in %d: %s", user, f.Page, f.Offer, f.Status, f.Text)
			}
		}
	}
}
