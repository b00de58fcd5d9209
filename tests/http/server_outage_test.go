package http_test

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
)

var pulseAddress = regexp.MustCompile(`class="pulse" data-poll="([^"]*)"`)

func TestOutageIsAnnouncedOnceInThePartThatRefreshes(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	for _, path := range []string{"/dashboard", "/admin", "/admin/checklist", "/records", "/admin/people"} {
		s.setStatus(func(s *cluster.Status) {
			s.Leader, s.Fresh.Stale = "", true
			s.Nodes[1].Reachable, s.Nodes[2].Reachable = false, false
		})
		s.node.set(func(n *fakeNode) { n.incomplete = incomplete.NoLeader | incomplete.NodeAway })
		page := s.open(path)
		refresh := html.UnescapeString(pulseAddress.FindStringSubmatch(page)[1])
		for _, shown := range []string{page, headerOf(page), s.open(refresh)} {
			for _, alarm := range []string{"No answer from n2, n3", "Check-ins may be missing"} {
				if n := strings.Count(shown, alarm); n != 1 {
					t.Errorf("%s says %q %d times", path, alarm, n)
				}
			}
			wantAbsent(t, shown, `class="state`, `class="banner`, "All is well")
		}

		s.setStatus(func(*cluster.Status) {})
		s.node.set(func(n *fakeNode) { n.incomplete = 0 })
		after := s.open(refresh)
		wantAbsent(t, after, "data-warning", "Check-ins may be missing")
		if got := strings.Contains(after, `id="healthy"`); got != (path == "/admin") {
			t.Errorf("the refresh of %s says that all is well: %t", path, got)
		}
	}
}

func TestUnrelatedWarningKeepsTheReasonForMissingCheckIns(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(func(s *cluster.Status) { s.Nodes[2].Reachable = false })
	s.node.set(func(n *fakeNode) { n.incomplete = incomplete.WrongTime })
	wantParts(t, headerOf(s.open("/dashboard")), "a wrong clock waits", "Server n3 is down")
}

func TestWarningBeginsWithoutAReload(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	for _, path := range []string{"/dashboard", "/admin", "/admin/checklist", "/cluster"} {
		s.setStatus(func(*cluster.Status) {})
		refresh := html.UnescapeString(pulseAddress.FindStringSubmatch(s.open(path))[1])
		s.setStatus(func(s *cluster.Status) { s.Nodes[0].DiskFree = 900 << 20 })
		wantParts(t, s.open(refresh), `data-warning="disk_low"`)
		wantAbsent(t, s.open(refresh), `class="state`, "All is well")
		wantAbsent(t, string(s.get(teacherID, refresh).body), "data-warning", `id="healthy"`)
	}
}

func TestFailedWorkIsNotWell(t *testing.T) {
	t.Parallel()
	failed := &fakeJobs{jobs: []jobs.Job{{ID: jobID, Kind: "report", State: jobs.Failed}}}
	w := newWorld(t, func(c *httpapi.Config) { c.Jobs, c.Exports = failed, &fakeExports{} })
	page := w.englishPage("/admin", "jobs that have failed: 1.", "The export to "+copyName+" has stopped.",
		"The database "+copyName+" has refused some events.")
	wantAbsent(t, page, "All is well")
	wantParts(t, headerOf(w.englishPage("/records")), `class="state warn"`)

	failed.mu.Lock()
	failed.jobs[0].State = jobs.Done
	failed.mu.Unlock()
	w.clock.Advance(10 * time.Second)
	wantAbsent(t, w.englishPage("/admin"), "job_failed")
}

func TestPageFromStaleDataIsLoadedAgainAfterTheOutage(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.node.set(func(n *fakeNode) { n.incomplete = incomplete.NodeAway })
	wantAbsent(t, s.open("/admin/audit"), "data-reload")
	s.node.set(func(n *fakeNode) { n.incomplete, n.isStale = incomplete.NoLeader, true })
	wantParts(t, s.open("/admin/audit"), "data-reload")
	for _, live := range []string{"/dashboard", "/admin", "/desk", "/records"} {
		if strings.Contains(s.open(live), "data-reload") {
			t.Errorf("%s refreshes its data, but would be loaded again", live)
		}
	}
}
