package deploy_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/replicas"
)

// startButtons starts the buttons service, and waits until the demo has found it.
func (s *composeProject) startButtons(admin *client) {
	s.t.Helper()
	s.run("up", "-d", "--no-build", "buttons")
	admin.awaitText("/demo/morning", `"buttons":true`)
}

// awaitText waits until the response to a GET request contains a text.
func (c *client) awaitText(path, want string) {
	c.t.Helper()
	eventually(c.t, func() error {
		if status, b := c.do("GET", path, "", nil); !strings.Contains(string(b), want) {
			return fmt.Errorf("%s: %d %s, want %s", path, status, b, want)
		}
		return nil
	})
}

func TestComposeDemoShowsTheFiveDemonstrations(t *testing.T) {
	s := newProject(t)
	admin := s.startDemo(s.demoURL)
	s.startButtons(admin)
	for _, cut := range []replicas.Role{replicas.Follower, replicas.Leader} {
		follow := func(t *testing.T) { must(t, replicas.Follow(t.Context(), newDesktop(t), s.demoURL, cut)) }
		if !t.Run(string(cut), follow) {
			return // The failed run may have left a node down or cut off.
		}
	}
	if r := finishMorning(t, admin); r.Accepted == 0 || r.Waiting != 0 || *r.Lost != 0 || *r.Doubled != 0 {
		t.Errorf("morning: %s", r)
	}
}

func TestComposeDemoCutsANodeOffWithoutTheSocket(t *testing.T) {
	s := newProject(t)
	admin := s.startDemo(s.demoURL)
	p, err := replicas.Open(t.Context(), newDesktop(t), s.demoURL)
	must(t, err)
	// With a copy in Redis, another node would take over the queued check-in within this time.
	must(t, p.Synchronise(t.Context(), replicas.Leader, 40*time.Second))

	admin.wantStatus(http.StatusOK, "PUT", "/demo/cuts/node-3", nil)
	s.run("restart", "demo")
	admin.awaitText("/demo/cuts", `{"cuts":[]}`)
	admin.awaitText("/n/node-3/demo/faults", `"state":{}`)
}

func TestComposeDemoOffersStartAfterAllNodesAreKilled(t *testing.T) {
	s := newProject(t)
	admin := s.startDemo(s.demoURL)
	admin.wantStatus(http.StatusOK, "GET", "/demo/morning", nil) // The demo now remembers this session.
	p := openServersPage(t, s.demoURL)
	p.read(".terminal", "docker compose up -d buttons")

	s.run(append([]string{"kill"}, nodes...)...)
	_, err := p.Open(s.demoURL + "/cluster")
	must(t, err)
	p.read("main", "docker compose start node-1 node-2 node-3")

	s.startButtons(admin)
	p.read("main button", "Start the servers")
	must(t, p.Click("main button"))
	p.read(".stage[data-verdict=healthy]", "node-1")
}
