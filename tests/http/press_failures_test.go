package http_test

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// A failed form is shown again at the address of its POST, which often lacks GET. An empty or relative link on that
// page would end in 405. The crawl never sees most of these pages, because its node never fails.
func TestFailedFormsOfferOnlyExistingRoutes(t *testing.T) {
	t.Parallel()
	failures := []struct{ propose, read error }{
		{propose: cluster.ErrUnknown},
		{propose: cluster.ErrNoLeader},
		{propose: context.DeadlineExceeded, read: context.DeadlineExceeded},
	}
	users := map[string]int{
		"guest": 0, "student": world.AniID, "teacher": world.TeacherID, "admin": world.AdminID, "guardian": guardianID,
		"kiosk": world.KioskID,
	}

	for _, route := range world.New(t).Routes() {
		if !route.Page || route.Method != http.MethodPost {
			continue
		}
		t.Run(route.Path, func(t *testing.T) {
			t.Parallel()
			m := newMatrix(t)
			filled := probes["POST "+route.Path]
			empty := probe{path: filled.path, media: world.FormMedia}
			for _, failure := range failures {
				m.Node.Set(func(n *world.FakeNode) { n.ProposeErr, n.ReadErr = failure.propose, failure.read })
				for _, kind := range slices.Sorted(maps.Keys(users)) {
					if route.Reach[kind] == "none" {
						continue
					}
					what := kind + ", " + failure.propose.Error()
					wantOffersRouted(t, what, m.request(route, filled, users[kind], world.AniID))
					wantOffersRouted(t, what+", empty form", m.request(route, empty, users[kind], world.AniID))
				}
			}
		})
	}
}

// answersOtherwise contains the routes that do not pass on cluster.ErrUpgrading, each with its reason.
var answersOtherwise = map[string]string{
	"POST /check-in":          "a check-in is never refused for the level",
	"POST /sign-out":          "it removes the cookie in any case",
	"POST /admin/clock":       "its command only logs a time that is already set",
	"POST /admin/servers/add": "its page has its own text",
}

// Any command may need a level that the cluster has not reached. TestEveryLinkAndFormOfEveryPageWorks checks that each
// form then keeps its input.
func TestEveryRouteReportsACommandThatNeedsAnUpgrade(t *testing.T) {
	t.Parallel()
	m := newMatrix(t) // It stores nothing, so all routes share it.
	m.TokenOf(world.AdminID)
	m.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrUpgrading })
	const message = "Semua server harus menyala dengan versi hadir yang sama"

	var forms, calls int
	for _, route := range m.Routes() {
		name, who := route.Method+" "+route.Path, world.AdminID
		if route.Method == http.MethodGet || answersOtherwise[name] != "" {
			continue
		}
		if route.IsFamily() {
			who = guardianID
		}

		before := m.Node.Proposals()
		r := m.request(route, probes[name], who, world.AniID)
		if m.Node.Proposals() == before {
			continue
		}

		words := world.WordsOf(string(r.Bytes))
		isReported := r.Code() == "upgrading"
		if route.Page {
			isReported = isReported || strings.Contains(words, message) ||
				strings.Contains(words, texttest.English(t, "problem.upgrading"))
			forms++
		} else {
			calls++
		}
		if r.StatusCode != http.StatusServiceUnavailable || !isReported {
			t.Errorf("%s: status %d, want 503 with the cause: %.500s", name, r.StatusCode, words)
		}
	}
	if forms < 100 || calls < 60 {
		t.Errorf("only %d forms and %d API routes have proposed a command", forms, calls)
	}
}

// wantOffersRouted checks that the redirect of a response, or each link and form of its page, has a route.
func wantOffersRouted(t *testing.T, what string, r world.Reply) {
	t.Helper()
	if r.StatusCode == http.StatusSeeOther {
		to, err := r.Location()
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if !world.FullTable().HasRoute(http.MethodGet, to.Path) {
			t.Errorf("%s: the redirect to %s has no route", what, to)
		}
		return
	}
	if !strings.HasPrefix(r.Header.Get("Content-Type"), "text/html") {
		return
	}

	faults, err := presstest.Unrouted(world.FullTable(), r.Request.URL, r.Bytes)
	if err != nil {
		t.Fatalf("%s: %v", what, err)
	}
	t.Logf("%s: status %d", what, r.StatusCode)
	for _, f := range faults {
		t.Errorf("%s: the page offers %s, which has no route", what, f.Offer)
	}
}
