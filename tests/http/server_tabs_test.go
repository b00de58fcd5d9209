package http_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/incomplete"
)

var serverTab = regexp.MustCompile(`<a href="([^"]+)"( aria-current="page")?>([^<]+)</a>`)

// headerOf returns the part of a page above its content.
func headerOf(page string) string {
	_, body, _ := strings.Cut(page, "<header")
	header, _, _ := strings.Cut(body, "</header>")
	return header
}

func TestServerTabsAreThoseThatTheUserMayOpen(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	for _, tt := range []struct {
		who                 int
		path, tabs, heading string
	}{
		{adminID, "/cluster", "Live*, Queue, Online, Clock", ""},
		{adminID, "/admin/queue", "Live, Queue*, Online, Clock", ">Queue</h1>"},
		{adminID, "/online", "Live, Queue, Online*, Clock", ">Who is online</h1>"},
		{adminID, "/admin/clock", "Live, Queue, Online, Clock*", ">Clock</h1>"},
		{teacherID, "/cluster", "Live*, Online", ""},
		{teacherID, "/online", "Live, Online*", ">Who is online</h1>"},
	} {
		page := string(s.get(tt.who, tt.path+"?lang=en").body)
		wantParts(t, page, `<p class="name">Servers</p>`, tt.heading)
		if n := strings.Count(page, "<h1"); n != 1 {
			t.Errorf("%s has %d first headings", tt.path, n)
		}

		var tabs []string
		for _, link := range serverTab.FindAllStringSubmatch(headerOf(page), -1) {
			if r := s.get(tt.who, link[1]); r.StatusCode != http.StatusOK {
				t.Errorf("the tab %s of user %d: %d", link[1], tt.who, r.StatusCode)
			}
			if link[2] != "" {
				link[3] += "*"
			}
			tabs = append(tabs, link[3])
		}
		if got := strings.Join(tabs, ", "); got != tt.tabs {
			t.Errorf("%s has the tabs %s for user %d, want %s", tt.path, got, tt.who, tt.tabs)
		}
	}

	menu := s.open("/admin/settings")
	wantParts(t, menu, "<strong>Servers</strong>")
	wantAbsent(t, menu, `href="/admin/queue"`, `href="/online"`, `row" href="/admin/clock"`)
}

func TestRefusedFormKeepsItsServerTab(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	_, page := s.send("/admin/clock/suggest", "dated_from", "yesterday")
	wantParts(t, headerOf(page), `back" href="/admin/settings"`, `aria-current="page">Clock<`)
}

func TestHeaderLeavesTheStateToTheStage(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(func(s *cluster.Status) {
		s.Leader, s.Fresh.Stale = "", true
		s.Nodes[0].DiskFree = 900 << 20
		s.Nodes[1].Reachable, s.Nodes[2].Reachable = false, false
	})
	s.node.set(func(n *fakeNode) { n.incomplete = incomplete.NoLeader | incomplete.Queued })
	wantParts(t, s.open("/pulse"), `data-warning="no_quorum"`)

	page := s.open("/cluster")
	wantParts(t, page, `data-poll="/pulse?only=time&amp;with=warnings"`, `data-warning="disk_low"`)
	wantAbsent(t, page, `data-warning="no_quorum"`, `data-warning="queued"`)
	for _, part := range []string{headerOf(page), s.open("/pulse?only=time&with=warnings")} {
		wantParts(t, part, "data-server-time", `data-warning="disk_low"`)
		wantAbsent(t, part, `class="state`, `class="banner`, `data-warning="no_quorum"`)
	}
}

func TestHeaderOffersAServerToAdministratorsOutsideTheDemo(t *testing.T) {
	t.Parallel()
	const add = `href="/admin/servers/add"`
	s := newServerPages(t)
	wantParts(t, headerOf(s.open("/cluster")), add)
	wantAbsent(t, string(s.get(teacherID, "/cluster").body), add)
	wantAbsent(t, string(newWorld(t).get(adminID, "/cluster").body), add)
}
