package servers_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/http/world"
)

var serverTab = regexp.MustCompile(`<a href="([^"]+)"( aria-current="page")?>([^<]+)</a>`)

func TestServerTabsAreThoseThatTheUserMayOpen(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	for _, tt := range []struct {
		who                 int
		path, tabs, heading string
	}{
		{world.AdminID, "/cluster", "Live*, Queue, Online, Clock", ""},
		{world.AdminID, "/admin/queue", "Live, Queue*, Online, Clock", ">Queue</h1>"},
		{world.AdminID, "/online", "Live, Queue, Online*, Clock", ">Who is online</h1>"},
		{world.AdminID, "/admin/clock", "Live, Queue, Online, Clock*", ">Clock</h1>"},
		{world.TeacherID, "/cluster", "Live*, Online", ""},
		{world.TeacherID, "/online", "Live, Online*", ">Who is online</h1>"},
	} {
		page := string(s.Get(tt.who, tt.path+"?lang=en").Bytes)
		world.WantParts(t, page, `<p class="name">Servers</p>`, tt.heading)
		if n := strings.Count(page, "<h1"); n != 1 {
			t.Errorf("%s has %d first headings", tt.path, n)
		}

		var tabs []string
		for _, link := range serverTab.FindAllStringSubmatch(world.HeaderOf(page), -1) {
			if r := s.Get(tt.who, link[1]); r.StatusCode != http.StatusOK {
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

	menu := s.Open("/admin/settings")
	world.WantParts(t, menu, "<strong>Servers</strong>")
	world.WantAbsent(t, menu, `href="/admin/queue"`, `href="/online"`, `row" href="/admin/clock"`)
}

func TestRefusedFormKeepsItsServerTab(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	_, page := send(s, "/admin/clock/suggest", "dated_from", "yesterday")
	world.WantParts(t, world.HeaderOf(page), `back" href="/admin/settings"`, `aria-current="page">Clock<`)
}

func TestHeaderLeavesTheStateToTheStage(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.SetStatus(func(s *cluster.Status) {
		s.Leader, s.Fresh.Stale = "", true
		s.Nodes[0].DiskFree = 900 << 20
		s.Nodes[1].Reachable, s.Nodes[2].Reachable = false, false
	})
	s.Node.Set(func(n *world.FakeNode) { n.Incomplete = incomplete.NoLeader | incomplete.Queued })
	world.WantParts(t, s.Open("/pulse"), `data-warning="no_quorum"`)

	page := s.Open("/cluster")
	world.WantParts(t, page, `data-poll="/pulse?only=time&amp;with=warnings"`, `data-warning="disk_low"`)
	world.WantAbsent(t, page, `data-warning="no_quorum"`, `data-warning="queued"`)
	for _, part := range []string{world.HeaderOf(page), s.Open("/pulse?only=time&with=warnings")} {
		world.WantParts(t, part, "data-server-time", `data-warning="disk_low"`)
		world.WantAbsent(t, part, `class="state`, `class="banner`, `data-warning="no_quorum"`)
	}
}

func TestHeaderOffersAServerToAdministratorsOutsideTheDemo(t *testing.T) {
	t.Parallel()
	const add = `href="/admin/servers/add"`
	s := world.NewServerPages(t)
	world.WantParts(t, world.HeaderOf(s.Open("/cluster")), add)
	world.WantAbsent(t, string(s.Get(world.TeacherID, "/cluster").Bytes), add)
	world.WantAbsent(t, string(world.New(t).Get(world.AdminID, "/cluster").Bytes), add)
}
