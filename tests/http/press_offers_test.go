// A crawl makes one request at a time, and would take the race detector many minutes.

//go:build !race

package http_test

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
)

// notOffered has the routes of pages that the test cannot reach, each with its reason.
var notOffered = map[string]string{
	"GET /dashboard/changed":    "only a school with more closed sheets than one request checks polls it",
	"GET /admin/not-taken/asks": "only a school with more open days than one request checks polls it",

	"GET /admin/calendar":          "only the roll call of a day without school links to it",
	"GET /n/{node}/api/v1/cluster": "only a script composes its address",
	"GET /sign-in/again":           "only a script asks for it",
	"GET /offline/classes":         "only a script asks for it",
	"GET /check-in/nodes":          "only a page below a demo's /n/NODE polls it",
	"GET /admin/replicas/state":    "only a script asks for it",
	"POST /family/ask":             "it needs a leader that answers",
	"GET /family/key":              "only a message has its address",
	"POST /family/key":             "only a message leads to its form",
	"POST /admin/restored/done":    "it needs a former cluster, which only a real restore records",
	"POST /admin/leavers":          "it needs a departure from below command level 20",
	"POST /admin/new-rules":        "it needs letters from below command level 16",
}

// TestEveryLinkAndFormOfEveryPageWorks presses the links and forms of all pages as each role. Package presstest has
// the rules. As a long test, it presses more of each family, and the choices of each list. A sample visits one
// of the schools.
func TestEveryLinkAndFormOfEveryPageWorks(t *testing.T) {
	t.Parallel()
	seen := &crawls{isWide: longtest.Enabled(t), routes: make(map[string]bool)}
	withGate := newLivedSchool(t, true)
	if longtest.IsSample() {
		seen.crawl(t, "with a gate", withGate.site, withGate.visitors(seen.isWide))
		return
	}

	withoutGate := newLivedSchool(t, false)
	restored := newRestoredSchool(t)
	withoutGate.site.query = foreignParams // So each page also shows that it ignores them.
	admin := map[string]presstest.Visitor{"administrator": restored.user(world.ManagedNode.URL, world.AdminID)}

	var all sync.WaitGroup
	all.Go(func() { seen.crawl(t, "with a gate", withGate.site, withGate.visitors(seen.isWide)) })
	all.Go(func() { seen.crawl(t, "without a gate", withoutGate.site, withoutGate.visitors(seen.isWide)) })
	all.Go(func() { seen.crawl(t, "just restored", restored.site, admin) })
	all.Wait()

	// The schools above lack the wider permissions.
	withoutGate.widenPermissions()
	seen.crawl(t, "with wider rights", withoutGate.site, withoutGate.widerVisitors(seen.isWide))
	wantAllPagesReached(t, withGate.Routes(), seen.routes)
	wantAllExceptionsUsed(t)
}

// breadthOf returns how much of the pages a visitor presses. The guide is the same for all, so guests read it.
func breadthOf(role string, isWide bool) presstest.Breadth {
	b := presstest.Breadth{PerFamily: 1, Refusals: true, Shown: true}
	if isWide {
		b = presstest.Breadth{PerFamily: 2, Choices: true, Refusals: true, Shown: true}
	}
	if !strings.HasPrefix(role, "guest") {
		b.Leaves = []string{"/guide"}
	}
	return b
}

// crawls has what the crawls of a test have met.
type crawls struct {
	isWide bool

	mu     sync.Mutex
	routes map[string]bool // by method and path
}

func (s *crawls) trace(c world.TracedRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.routes[c.Key] = true
}

// crawl presses a school's pages as each visitor, and reports each link or form that fails.
func (s *crawls) crawl(t *testing.T, school string, site *pressedSite, visitors map[string]presstest.Visitor) {
	t.Helper()
	site.trace = s.trace
	var links, forms, refused int
	for _, role := range slices.Sorted(maps.Keys(visitors)) {
		report, err := presstest.Crawl(t.Context(), site, visitors[role], breadthOf(role, s.isWide))
		if err != nil {
			t.Errorf("%s, %s: %v", school, role, err)
			continue
		}
		links, forms = links+report.Links, forms+report.Forms
		refused += report.Refused

		for _, f := range report.Faults {
			t.Errorf("%s, %s: %s offers %s, which ends in %d: %s", school, role, f.Page, f.Offer, f.Status, f.Text)
		}
	}
	t.Logf("%s: pressed %d links and %d forms, and refused %d kinds of forms", school, links, forms, refused)
}

// wantAllPagesReached checks that each route of a page was either reached, or is in notOffered.
func wantAllPagesReached(t *testing.T, routes []world.RouteInfo, reached map[string]bool) {
	t.Helper()
	unused := maps.Clone(notOffered)
	for _, r := range routes {
		key := r.Method + " " + world.PlainPath(r.Path)
		if !r.Page || reached[key] {
			continue
		}
		if notOffered[key] == "" {
			t.Errorf("no page offered %s: link it, or let the lived school meet its condition", key)
		}
		delete(unused, key)
	}
	for key := range unused {
		t.Errorf("%s was reached or does not exist: remove it from notOffered", key)
	}
}
