package servers_test

import (
	"html"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/http/world"
)

var pulseAddress = regexp.MustCompile(`class="pulse" data-poll="([^"]*)"`)

func TestOutageIsAnnouncedOnceInThePartThatRefreshes(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	for _, path := range []string{"/dashboard", "/admin", "/admin/checklist", "/records", "/admin/people"} {
		s.SetStatus(func(s *cluster.Status) {
			s.Leader, s.Fresh.Stale = "", true
			s.Nodes[1].Reachable, s.Nodes[2].Reachable = false, false
		})
		s.Node.Set(func(n *world.FakeNode) { n.Incomplete = incomplete.NoLeader | incomplete.NodeAway })
		page := s.Open(path)
		refresh := html.UnescapeString(pulseAddress.FindStringSubmatch(page)[1])
		for _, shown := range []string{page, world.HeaderOf(page), s.Open(refresh)} {
			for _, alarm := range []string{"No answer from n2, n3", "Check-ins may be missing"} {
				if n := strings.Count(shown, alarm); n != 1 {
					t.Errorf("%s says %q %d times", path, alarm, n)
				}
			}
			world.WantAbsent(t, shown, `class="state`, `class="banner`, "All is well")
		}

		s.SetStatus(func(*cluster.Status) {})
		s.Node.Set(func(n *world.FakeNode) { n.Incomplete = 0 })
		after := s.Open(refresh)
		world.WantAbsent(t, after, "data-warning", "Check-ins may be missing")
		if got := strings.Contains(after, `id="healthy"`); got != (path == "/admin") {
			t.Errorf("the refresh of %s says that all is well: %t", path, got)
		}
	}
}

func TestUnrelatedWarningKeepsTheReasonForMissingCheckIns(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.SetStatus(func(s *cluster.Status) { s.Nodes[2].Reachable = false })
	s.Node.Set(func(n *world.FakeNode) { n.Incomplete = incomplete.WrongTime })
	world.WantParts(t, world.HeaderOf(s.Open("/dashboard")), "a wrong clock waits", "Server n3 is down")
}

func TestWarningBeginsWithoutAReload(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	for _, path := range []string{"/dashboard", "/admin", "/admin/checklist", "/cluster"} {
		s.SetStatus(func(*cluster.Status) {})
		refresh := html.UnescapeString(pulseAddress.FindStringSubmatch(s.Open(path))[1])
		s.SetStatus(func(s *cluster.Status) { s.Nodes[0].DiskFree = 900 << 20 })
		world.WantParts(t, s.Open(refresh), `data-warning="disk_low"`)
		world.WantAbsent(t, s.Open(refresh), `class="state`, "All is well")
		world.WantAbsent(t, string(s.Get(world.TeacherID, refresh).Bytes), "data-warning", `id="healthy"`)
	}
}

func TestFailedWorkIsNotWell(t *testing.T) {
	t.Parallel()
	failed := &world.FakeJobs{Jobs: []jobs.Job{{ID: world.JobID, Kind: "report", State: jobs.Failed}}}
	w := world.New(t, func(c *httpapi.Config) { c.Jobs, c.Exports = failed, &world.FakeExports{} })
	page := w.EnglishPage("/admin", "jobs that have failed: 1.", "The export to "+world.CopyName+" has stopped.",
		"The database "+world.CopyName+" has refused some events.")
	world.WantAbsent(t, page, "All is well")
	world.WantParts(t, world.HeaderOf(w.EnglishPage("/records")), `class="state warn"`)

	failed.Mu.Lock()
	failed.Jobs[0].State = jobs.Done
	failed.Mu.Unlock()
	w.Clock.Advance(10 * time.Second)
	world.WantAbsent(t, w.EnglishPage("/admin"), "job_failed")
}

func TestPageFromStaleDataIsLoadedAgainAfterTheOutage(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.Node.Set(func(n *world.FakeNode) { n.Incomplete = incomplete.NodeAway })
	world.WantAbsent(t, s.Open("/admin/audit"), "data-reload")
	s.Node.Set(func(n *world.FakeNode) { n.Incomplete, n.IsStale = incomplete.NoLeader, true })
	world.WantParts(t, s.Open("/admin/audit"), "data-reload")
	for _, live := range []string{"/dashboard", "/admin", "/desk", "/records"} {
		if strings.Contains(s.Open(live), "data-reload") {
			t.Errorf("%s refreshes its data, but would be loaded again", live)
		}
	}
}
