package system_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	rate = 25 // check-ins per second
	// maxGap bounds a failover on a busy machine with the race detector. tests/bench/failover
	// measures the real time.
	maxGap = 10 * time.Second
)

// checkGap logs the longest time without a decision and fails the test if it exceeds maxGap.
func checkGap(t *testing.T, what string, l *load.Load, since time.Time) {
	t.Helper()
	gap := l.Gap(since)
	t.Logf("%s: longest gap between decisions %.2f s", what, gap.Seconds())
	if gap > maxGap {
		t.Errorf("%s: nothing was decided for %s", what, gap)
	}
}

// TestCheckInsContinueAfterLeaderIsKilled kills the leader under load, repeatedly.
func TestCheckInsContinueAfterLeaderIsKilled(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	var all []*load.Op
	for round := range trials {
		running := c.Load(load.Config{Rate: rate})
		t.Cleanup(func() { running.Stop() })
		must(t, running.Progress(within(t, 20*time.Second), rate/2))
		leader, _, err := c.Leader(within(t, 10*time.Second), "")
		must(t, err)
		leader.Kill()
		killed := time.Now()
		_, _, err = c.Leader(within(t, 20*time.Second), leader.ID)
		must(t, err)
		must(t, running.Progress(within(t, 20*time.Second), rate))
		must(t, leader.Start())
		must(t, c.Ready(within(t, 30*time.Second)))
		must(t, running.Progress(within(t, 20*time.Second), rate/2))
		all = append(all, running.Stop()...)
		checkGap(t, fmt.Sprintf("round %d, %s killed", round+1, leader.ID), running, killed.Add(-time.Second))
	}
	check(t, c, all)
	for _, op := range all {
		if !op.Final() {
			t.Errorf("op %d (key %s) was never decided: %+v", op.N, op.Key, op.Tries)
		}
	}
}

// TestFrozenLeaderIsReplaced freezes the leader. The others must elect a new one, and the old one
// must follow it when it continues. Its late responses must agree with what was decided meanwhile.
func TestFrozenLeaderIsReplaced(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	running := c.Load(load.Config{Rate: 30})
	t.Cleanup(func() { running.Stop() })
	must(t, running.Progress(within(t, 20*time.Second), 15))
	leader, others, err := c.Leader(within(t, 10*time.Second), "")
	must(t, err)
	frozen := time.Now()
	must(t, leader.Freeze(within(t, 5*time.Second)))
	t.Cleanup(func() { leader.Thaw() }) //nolint:errcheck // it may be dead

	// Check-ins that the frozen leader receives and that are then retried on other nodes.
	type pair struct {
		key   string
		body  api.CheckIn
		late  *api.Response
		err   error
		other api.Decision
	}
	checkIns := make([]*pair, 6)
	var wg sync.WaitGroup
	for i := range checkIns {
		p := &pair{key: api.NewKey()}
		p.body.UserID, p.body.Type = c.Fresh()
		checkIns[i] = p
		wg.Go(func() {
			p.late, p.err = c.At(leader).Do(within(t, 60*time.Second), "POST", "/api/v1/checkins", p.key, p.body)
		})
	}
	next, _, err := c.Leader(within(t, 20*time.Second), leader.ID)
	must(t, err)
	for i, p := range checkIns {
		p.other = checkIn(t, c.At(others[i%2]), p.key, p.body)
	}
	must(t, running.Progress(within(t, 20*time.Second), 15))
	must(t, leader.Thaw())
	wg.Wait()
	for i, p := range checkIns {
		switch {
		case p.err != nil:
			t.Logf("check-in %d: no late response: %v", i, p.err)
		case p.late.Status == 503, p.late.Status == 202:
		case p.late.Status != 201 || parseDecision(t, p.late).Attendance.ID != p.other.Attendance.ID:
			t.Errorf("check-in %d: late response %s, other node %+v", i, p.late, p.other)
		}
	}
	must(t, c.Ready(within(t, 30*time.Second)))
	checkGap(t, "leader frozen", running, frozen.Add(-time.Second))
	check(t, c, running.Stop())
	if v, err := c.At(leader).Cluster(within(t, 10*time.Second)); err != nil || v.Term == 0 {
		t.Errorf("the old leader: %+v, %v", v, err)
	}
	t.Logf("%s was frozen, %s took over", leader.ID, next.ID)
}

// TestLeaderWithoutFollowersQueuesCheckIns first freezes one follower, which must not delay
// decisions. Then it kills both: the leader must queue check-ins and mark its responses as stale.
func TestLeaderWithoutFollowersQueuesCheckIns(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	leader, others, err := c.Leader(within(t, 10*time.Second), "")
	must(t, err)
	running := c.Load(load.Config{Rate: 30, URLs: []string{leader.URL, others[1].URL}})
	t.Cleanup(func() { running.Stop() })
	must(t, running.Progress(within(t, 20*time.Second), 15))
	frozen := time.Now()
	must(t, others[0].Freeze(within(t, 5*time.Second)))
	t.Cleanup(func() { others[0].Thaw() }) //nolint:errcheck // it may be dead
	must(t, running.Progress(within(t, 20*time.Second), 45))
	must(t, others[0].Thaw())
	ops := running.Stop()
	checkGap(t, "follower frozen", running, frozen.Add(-500*time.Millisecond))
	check(t, c, ops)

	leader, others, err = c.Leader(within(t, 10*time.Second), "")
	must(t, err)
	user, kind := c.Fresh()
	body := api.CheckIn{Type: kind, UserID: user}
	before := checkIn(t, c.At(leader), "", body)
	others[0].Kill()
	others[1].Kill()
	node := c.At(leader)
	must(t, api.Await(within(t, 20*time.Second), func() error {
		v, err := node.Cluster(within(t, 5*time.Second))
		if err == nil && (v.LeaderID != "" || v.CanLose != 0) {
			err = fmt.Errorf("leader %q, can lose %d, want none", v.LeaderID, v.CanLose)
		}
		return err
	}))
	user, kind = c.Fresh()
	body, key := api.CheckIn{Type: kind, UserID: user}, api.NewKey()
	resp := do(t, node, "POST", "/api/v1/checkins", key, body)
	if resp.Status != 202 || fields(t, resp)["status"] != "queued" {
		t.Errorf("check-in without a quorum: want 202 queued, got %s", resp)
	}
	for path, want := range map[string]int{
		"/healthz": 200, "/readyz": 200, "/readyz?decide": 503, "/api/v1/cluster": 200,
		fmt.Sprintf("/api/v1/attendances/%d", before.Attendance.ID): 200,
		"/api/v1/attendances?consistency=strong":                    503,
		"/api/v1/checkins/" + key:                                   200,
	} {
		if resp := do(t, node, "GET", path, "", nil); resp.Status != want {
			t.Errorf("%s without a quorum: want %d, got %s", path, want, resp)
		}
	}
	must(t, api.Await(within(t, 10*time.Second), func() error {
		resp := do(t, node, "GET", "/api/v1/attendances", "", nil)
		if resp.Status != 200 || fields(t, resp)["stale"] != true {
			return fmt.Errorf("list without a quorum: want 200 and stale, got %.200s", resp)
		}
		return nil
	}))
	if resp := do(t, node, "GET", "/api/v1/attendances?max_stale_ms=1000", "", nil); resp.Status != 503 || resp.Problem().Code != "behind" {
		t.Errorf("read with max_stale_ms: %s", resp)
	}
	// A sign-in needs no quorum.
	if _, err := node.SignIn(within(t, 10*time.Second), harness.StudentEmail(0), harness.StudentPassword); err != nil {
		t.Errorf("sign-in without a quorum: %v", err)
	}

	must(t, c.Up(within(t, 30*time.Second)))
	checkIn(t, node, key, body) // retried while it is queued
	check(t, c, ops)
}

// TestDecisionsSurviveKillingAllNodes kills all nodes at once and starts them again.
func TestDecisionsSurviveKillingAllNodes(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	running := c.Load(load.Config{Rate: rate})
	t.Cleanup(func() { running.Stop() })
	must(t, running.Progress(within(t, 20*time.Second), rate))
	var wg sync.WaitGroup
	for _, n := range c.Nodes {
		wg.Go(n.Kill)
	}
	wg.Wait()
	start := time.Now()
	for _, n := range c.Nodes {
		must(t, n.Start())
	}
	must(t, c.Ready(within(t, 40*time.Second)))
	t.Logf("healthy again %.2f s after the start of all three", time.Since(start).Seconds())
	must(t, running.Progress(within(t, 20*time.Second), rate/2))
	check(t, c, running.Stop())
}

// TestStoppingLeaderTransfersLeadership stops the leader with SIGTERM. It must first transfer
// leadership, so that check-ins continue, and end within 3 seconds.
func TestStoppingLeaderTransfersLeadership(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	running := c.Load(load.Config{Rate: rate})
	t.Cleanup(func() { running.Stop() })
	must(t, running.Progress(within(t, 20*time.Second), rate/2))
	leader, _, err := c.Leader(within(t, 10*time.Second), "")
	must(t, err)
	asked := time.Now()
	code, took, err := leader.Stop(within(t, 20*time.Second))
	must(t, err)
	if code != 0 || took > 3*time.Second+500*time.Millisecond {
		t.Errorf("SIGTERM: exit code %d after %s, want 0 within 3 s", code, took)
	}
	must(t, running.Progress(within(t, 20*time.Second), rate/2))
	must(t, leader.Start())
	must(t, c.Ready(within(t, 30*time.Second)))
	ops := running.Stop()
	t.Logf("SIGTERM: ended in %.2f s", took.Seconds())
	checkGap(t, "leader asked to stop", running, asked.Add(-500*time.Millisecond))
	check(t, c, ops)
}

// TestNodeWithWrongKeyIsRefused starts a node with another cluster key. It must log the reason why
// it cannot join, and must not affect the cluster.
func TestNodeWithWrongKeyIsRefused(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	running := c.Load(load.Config{Rate: 20})
	t.Cleanup(func() { running.Stop() })
	began := time.Now()
	n := newSingleNode(t)
	args := setFlag(setFlag(n.Args(), "--join", strings.Join([]string{c.Nodes[0].Gossip, c.Nodes[1].Gossip, c.Nodes[2].Gossip}, ",")), "--bootstrap-expect", "4")
	p, err := harness.Start("intruder", bin, setFlag(args, "--log-level", "info"), nil)
	must(t, err)
	t.Cleanup(func() {
		p.Kill()
		if t.Failed() {
			t.Logf("the node with the wrong key:\n%s", p.Stderr)
		}
	})
	// An operator must find the reason in the log.
	if err := api.Await(within(t, 5*time.Second), func() error {
		if p.Ended() {
			return fmt.Errorf("the node has ended: %s", p.Stderr)
		}
		for line := range strings.Lines(p.Stderr.String()) {
			if strings.Contains(line, "key") && (strings.Contains(line, " WARN ") || strings.Contains(line, " ERROR ")) {
				t.Logf("reason: %s", strings.TrimSpace(line))
				return nil
			}
		}
		return fmt.Errorf("no warning about the cluster key")
	}); err != nil {
		t.Errorf("%v in the log:\n%s", err, p.Stderr)
	}
	must(t, running.Progress(within(t, 20*time.Second), 20))
	for _, node := range c.Nodes {
		if v, err := c.At(node).Cluster(within(t, 10*time.Second)); err != nil || len(v.Nodes) != 3 {
			t.Errorf("%s: %+v, %v", node.ID, v, err)
		}
	}
	ops := running.Stop()
	checkGap(t, "node with the wrong key", running, began)
	check(t, c, ops)
}
