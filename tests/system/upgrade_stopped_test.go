package system_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// TestKilledClusterOfEachReleaseOpens guards stored data. After a kill under load, each node has applied another part
// of its log, so the current binary must replay the rest as the release would have.
func TestKilledClusterOfEachReleaseOpens(t *testing.T) {
	t.Parallel()
	for _, r := range released.Chosen(t) {
		t.Run(r.Version, func(t *testing.T) {
			old := released.Program(t, r.Version)
			c := newCluster(t, harness.Options{Bin: old, Prefix: "k", Students: 200})
			backup := filepath.Join(t.TempDir(), "old.backup")
			ops := killUnderLoad(t, c, old, backup)

			t.Run("data directories", func(t *testing.T) { openKilledCluster(t, c, ops) })
			c.Close()
			t.Run("backup", func(t *testing.T) { restoreOnNewCluster(t, backup, c.KeyFile, ops) })
		})
	}
}

// killUnderLoad starts a cluster, writes a backup with its binary, and kills all nodes at once. It returns the
// check-ins of the load. Their clients end with the nodes, because a retry would hide a loss.
func killUnderLoad(t *testing.T, c *harness.Cluster, program, backup string) []*load.Op {
	t.Helper()
	must(t, c.Up(within(t, longTimeout)))
	running := c.Load(load.Config{Rate: 4 * rate, MaxOpen: 4 * rate})
	t.Cleanup(func() { running.Abort() })
	must(t, running.Progress(within(t, longTimeout), 4*rate))

	_, err := runIn(within(t, longTimeout), ".", program,
		"backup", backup, "--url", c.Admin.Base, "--token", c.Admin.Token)
	must(t, err)
	must(t, running.Progress(within(t, longTimeout), 4*rate))
	c.Close()
	return running.Abort()
}

// openKilledCluster starts two nodes with the current binary, and later the third.
func openKilledCluster(t *testing.T, c *harness.Cluster, ops []*load.Op) {
	t.Helper()
	startNodes(t, bin, c.Nodes[:2]...)
	must(t, c.Healthy(within(t, longTimeout)))
	saveNickname(t, c.Admin)
	leader := checkLeaderHasMinLevel(t, c)

	startNodes(t, bin, leader, c.Nodes[2])
	awaitCurrentLevel(t, c)
	awaitEmptyOutboxes(t, c)
	check(t, c, ops)
	checkNickname(t, c)
}

// restoreOnNewCluster restores a backup on three current nodes. They must contain the check-ins up to its last event.
func restoreOnNewCluster(t *testing.T, backup, keyFile string, ops []*load.Op) {
	t.Helper()
	c := newCluster(t, harness.Options{Prefix: "r", Students: 5})
	must(t, c.Up(within(t, longTimeout)))
	out, err := command(t, "restore", backup, "--key-file", keyFile, "--url", c.Admin.Base, "--token", c.Admin.Token)
	if err != nil {
		t.Fatalf("hadir restore: %v\n%s", err, out)
	}

	c.Admin.Token = "" // A restore ends all sessions.
	must(t, c.Healthy(within(t, longTimeout)))
	saveNickname(t, c.Admin)
	kept := decidedUpTo(ops, parseSeq(t, out))
	if len(kept) < 4*rate {
		t.Fatalf("only %d of %d operations are in the backup", len(kept), len(ops))
	}
	check(t, c, kept)
	checkNickname(t, c)
	checkLeaderHasMinLevel(t, c)
}

// checkLeaderHasMinLevel stops the leader to read the command level of its state, and returns that node.
func checkLeaderHasMinLevel(t *testing.T, c *harness.Cluster) *harness.Node {
	t.Helper()
	leader, _, err := c.Leader(within(t, longTimeout), "")
	must(t, err)
	stopNodes(t, leader)
	if got := usedLevel(t, leader); got < attendance.MinLevel {
		t.Errorf("%s has command level %d, want at least %d", leader.ID, got, attendance.MinLevel)
	}
	return leader
}

// The teacher's nickname stands for the features that the early releases lack.
const teacherPath, nickname = "/api/v1/users/1", "Bu Dewi"

func saveNickname(t *testing.T, admin api.Client) {
	t.Helper()
	change := map[string]string{"nickname": nickname}
	must(t, admin.Call(within(t, longTimeout), http.MethodPatch, teacherPath, api.NewKey(), change, nil))
}

func checkNickname(t *testing.T, c *harness.Cluster) {
	t.Helper()
	for _, n := range c.Nodes {
		resp := do(t, c.At(n), http.MethodGet, teacherPath+"?consistency=strong", "", nil)
		if !strings.Contains(string(resp.Body), fmt.Sprintf(`"nickname":%q`, nickname)) {
			t.Errorf("%s lacks the nickname: %s", n.ID, resp)
		}
	}
}

// awaitEmptyOutboxes waits until the cluster has decided the check-ins that its nodes have queued.
func awaitEmptyOutboxes(t *testing.T, c *harness.Cluster) {
	t.Helper()
	ctx := within(t, longTimeout)
	for _, n := range c.Nodes {
		must(t, api.Await(ctx, func() error {
			view, err := c.At(n).Cluster(ctx)
			if err != nil {
				return err
			}
			if self := view.Self(); self.ID == "" || self.Outbox > 0 {
				return fmt.Errorf("%s reports itself as %+v, want an empty outbox", n.ID, self)
			}
			return nil
		}))
	}
}

// TestOlderReleaseIsRefusedWithAdvice attempts a rolling upgrade from each release before the previous one, and then
// follows the advice of the upgraded node. It needs HADIR_UPGRADE_FROM.
func TestOlderReleaseIsRefusedWithAdvice(t *testing.T) {
	t.Parallel()
	for _, r := range release.Earlier() {
		if r != release.Previous() {
			t.Run(r.Version, func(t *testing.T) { upgradeOneNodeFirst(t, r) })
		}
	}
}

func upgradeOneNodeFirst(t *testing.T, from release.Release) {
	c := newMembershipCluster(t, harness.Options{Bin: released.Program(t, from.Version)})
	must(t, c.Up(within(t, longTimeout)))
	upgraded, others := c.Nodes[0], c.Nodes[1:]
	running := c.Load(load.Config{Rate: rate, URLs: c.URLs()[1:], StopTimeout: longTimeout})
	t.Cleanup(func() { running.Abort() })
	must(t, running.Progress(within(t, longTimeout), rate))

	stopNodes(t, upgraded)
	startNodes(t, bin, upgraded)
	checkExcluded(t, c, "the two versions of hadir cannot run in one cluster: stop all nodes")

	// The old nodes decide without the upgraded node, which only queues.
	before := appliedIndex(t, c, upgraded)
	queued := queueCheckIns(t, c, upgraded, 5)
	must(t, running.Progress(within(t, longTimeout), 2*rate))
	ops := append(running.Stop(), queued...)
	if after := appliedIndex(t, c, upgraded); after != before {
		t.Errorf("%s has applied the entries from %d to %d among older nodes", upgraded.ID, before, after)
	}

	stopNodes(t, upgraded)
	stopNodes(t, others...)
	for _, n := range c.Nodes {
		if got := usedLevel(t, n); got != from.Level {
			t.Errorf("%s has command level %d, want %d", n.ID, got, from.Level)
		}
	}

	startNodes(t, bin, c.Nodes...)
	awaitCurrentLevel(t, c)
	awaitEmptyOutboxes(t, c)
	check(t, c, ops)
	for _, n := range c.Nodes {
		awaitReadiness(t, c, n, http.StatusOK)
	}
}

// appliedIndex returns the index of the last Raft entry that a node has applied.
func appliedIndex(t *testing.T, c *harness.Cluster, n *harness.Node) uint64 {
	t.Helper()
	view, err := c.At(n).Cluster(within(t, longTimeout))
	must(t, err)
	if view.Self().Applied == 0 {
		t.Fatalf("%s reports no applied entry: %s", n.ID, view.Raw)
	}
	return view.Self().Applied
}

// queueCheckIns sends check-ins to a node that must queue them, and returns them as acknowledged operations.
func queueCheckIns(t *testing.T, c *harness.Cluster, n *harness.Node, count int) (ops []*load.Op) {
	t.Helper()
	for range count {
		op := &load.Op{Key: api.NewKey()}
		op.User, op.Type = c.Fresh()
		resp := do(t, c.At(n), http.MethodPost, "/api/v1/checkins", op.Key, api.CheckIn{Type: op.Type, UserID: op.User})
		if parseDecision(t, resp).Status != "queued" {
			t.Fatalf("check-in at %s: %s, want it queued", n.ID, resp)
		}
		op.Recorded = time.Now()
		ops = append(ops, op)
	}
	return ops
}
