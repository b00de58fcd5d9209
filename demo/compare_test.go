package demo

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/demo/proc"
)

// fakeCluster is three nodes and their load balancer, with a running morning. It needs virtual time.
type fakeCluster struct {
	*Morning

	mu       sync.Mutex
	events   []map[string]string
	majority time.Time            // from when it decides
	ready    map[string]time.Time // from when a node responds
	slow     time.Duration        // of a read of the log
}

func startFakeCluster(t *testing.T) *fakeCluster {
	t.Helper()
	c := &fakeCluster{ready: map[string]time.Time{}}
	c.Morning = NewMorning(MorningConfig{
		Balancer: "http://front", Log: quiet(), Done: func(Report) {},
		Nodes: fixedNodes("http://n1", "http://n2", "http://n3"),
	})
	c.http = &http.Client{Transport: c}
	t.Cleanup(c.Close)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	time.Sleep(10 * time.Second)
	return c
}

func (c *fakeCluster) RoundTrip(r *http.Request) (*http.Response, error) {
	c.mu.Lock()
	slow := c.slow
	c.mu.Unlock()
	if r.URL.Path == "/api/v1/logs" {
		time.Sleep(slow)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().Before(c.ready[r.URL.Host]) {
		return nil, errors.New("connection refused")
	}
	switch r.URL.Path {
	case "/api/v1/users":
		return respond(200, map[string]any{"items": slices.Repeat([]any{map[string]any{"id": 2, "active": true}}, 40)})
	case "/api/v1/logs":
		return respond(200, map[string]any{"items": c.events})
	case "/api/v1/checkins":
		if time.Now().Before(c.majority) {
			return respond(202, map[string]string{"status": "queued"})
		}
		key := r.Header.Get("Idempotency-Key")
		c.events = append(c.events, map[string]string{"id": key, "type": "attendance.accepted"})
		return respond(201, map[string]string{"status": "accepted"})
	}
	return respond(200, map[string]string{"token": "t"})
}

// happen reports a change of a node. The cluster then decides nothing for a while.
func (c *fakeCluster) happen(node string, what proc.Change, outage time.Duration) {
	c.mu.Lock()
	c.majority = time.Now().Add(outage)
	c.mu.Unlock()
	c.NodeChanged(change(node, what, time.Now()))
}

// expectAfter waits, and checks which nodes are compared then.
func (c *fakeCluster) expectAfter(t *testing.T, wait time.Duration, checked string) Report {
	t.Helper()
	time.Sleep(wait)
	synctest.Wait()
	r := c.Report()
	if strings.Join(r.Checked, ",") != checked || (r.Lost == nil) != (checked == "") || r.Lost != nil && *r.Lost != 0 {
		t.Errorf("want %q: %s", checked, r)
	}
	return r
}

func TestGapContainsNoPauseOfTheCrowdOrOfRetries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startFakeCluster(t)
		c.happen("n1", proc.Froze, 700*time.Millisecond)
		if g := c.expectAfter(t, 2*time.Second, "n2,n3").Gap; !g.Recorded || !g.Over || g.MS != 700 {
			t.Errorf("%+v", g)
		}
	})
}

func TestSecondFaultContinuesAnOpenGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startFakeCluster(t)
		first := time.Now()
		c.happen("n1", proc.Killed, time.Hour)
		if g := c.expectAfter(t, 3*time.Second, "").Gap; g.Recorded || g.MS != 3000 {
			t.Errorf("%+v", g)
		}
		c.happen("n2", proc.Killed, time.Second)
		if g := c.expectAfter(t, 3*time.Second, "n3").Gap; !g.At.Equal(first) || !g.Recorded || g.MS != 4000 {
			t.Errorf("%+v", g)
		}
		c.happen("n3", proc.Froze, time.Hour)
		if g := c.expectAfter(t, time.Second, "").Gap; g.Node != "n3" || g.MS != 1000 {
			t.Errorf("after a recorded gap: %+v", g)
		}
	})
}

func TestGapBeginsWithAnEarlierFaultThatIsReportedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startFakeCluster(t)
		c.happen("n2", proc.Exited, time.Second)
		c.NodeChanged(change("n1", proc.Froze, time.Now().Add(-time.Second)))
		if g := c.expectAfter(t, 3*time.Second, "n3").Gap; g.Node != "n1" || !g.Recorded || g.MS != 2000 {
			t.Errorf("%+v", g)
		}
	})
}

func TestGapStopsCountingAfterTheMorning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startFakeCluster(t)
		c.happen("n1", proc.Killed, time.Hour)
		c.Stop()
		if r := c.expectAfter(t, 10*time.Minute, "n2,n3"); r.Gap.Recorded || r.Gap.MS != settleTime.Milliseconds() {
			t.Errorf("%+v", r.Gap)
		}
	})
}

func TestNodeIsComparedWhenItHasComeBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startFakeCluster(t)
		c.happen("n1", proc.Killed, 0)
		c.expectAfter(t, 2*time.Second, "n2,n3")
		c.mu.Lock()
		c.ready["n1"] = time.Now().Add(5 * time.Second)
		c.mu.Unlock()
		c.happen("n1", proc.Started, 0)
		c.expectAfter(t, 2*time.Second, "n2,n3")
		c.expectAfter(t, 4*time.Second, "n1,n2,n3")

		c.happen("n2", proc.Froze, 0)
		c.Stop()
		c.expectAfter(t, time.Millisecond, "n1,n3")
		c.happen("n2", proc.Thawed, 0)
		c.expectAfter(t, 2*time.Second, "n1,n2,n3")
	})
}

func TestComparisonFromBeforeAFaultIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startFakeCluster(t)
		c.mu.Lock()
		c.slow = time.Second
		c.mu.Unlock()
		c.happen("n1", proc.Killed, 0)
		c.expectAfter(t, compareAfter+1500*time.Millisecond, "") // n2 has been read, n3 is being read
		c.happen("n2", proc.Killed, time.Hour)
		c.expectAfter(t, time.Minute, "")
	})
}

func TestDecisionMustMatchItsEventOnEveryNode(t *testing.T) {
	const accepted, duplicate = "attendance.accepted", "attendance.duplicate"
	for _, tc := range []struct {
		status        int
		stored        []string
		lost, doubled int
	}{
		{load.Accepted, []string{accepted}, 0, 0},
		{load.Duplicate, []string{duplicate}, 0, 0},
		{load.Review, []string{"attendance.review"}, 0, 0},
		{load.Rejected, []string{"attendance.rejected"}, 0, 0},
		{load.Accepted, nil, 1, 0},
		{load.Accepted, []string{duplicate}, 1, 0},
		{load.Duplicate, []string{accepted}, 1, 0},
		{load.Accepted, []string{accepted, duplicate}, 0, 1},
	} {
		right := eventTypes{"k": {"attendance." + load.StatusText(tc.status)}}
		decided := []*load.Op{{Key: "k", Status: tc.status}}
		lost, doubled := countDifferences(decided, []eventTypes{right, {"k": tc.stored}})
		if lost != tc.lost || doubled != tc.doubled {
			t.Errorf("%d stored as %v: lost %d, doubled %d", tc.status, tc.stored, lost, doubled)
		}
	}
}
