package system_test

import (
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const recipeGoBack = "Roll back"

// TestNodesRollBackOneByOne upgrades two of three nodes under load, and rolls them back to the previous release. No
// check-in may be lost or doubled, and the exports must contain all of them. After the upgrade of all nodes, the
// rollback must be refused.
func TestNodesRollBackOneByOne(t *testing.T) {
	t.Parallel()
	to := release.Previous().Version
	old := released.Program(t, to)
	c := newMembershipCluster(t, harness.Options{Bin: old, Args: []string{
		"--snapshot-kib", "1", "--trailing-logs", "8",
		"--export-url", "sqlite://" + filepath.Join(t.TempDir(), "{node}.db"),
	}})
	must(t, c.Up(within(t, longTimeout)))
	running := c.Load(load.Config{Rate: rate, StopTimeout: longTimeout})
	t.Cleanup(func() { running.Stop() })
	for _, n := range c.Nodes {
		awaitOutput(t, n.Proc().Stderr, "snapshot taken")
	}

	resume := func(program string, n *harness.Node) {
		startNodes(t, program, n)
		must(t, c.Ready(within(t, longTimeout)))
		must(t, running.Progress(within(t, longTimeout), 2*rate))
	}
	upgraded := c.Nodes[:2]
	for _, n := range upgraded {
		stopNodes(t, n)
		resume(bin, n)
	}
	for _, n := range upgraded {
		stopNodes(t, n)
		before := fileDigests(t, n.Dir)
		checkRollbackRefused(t, n, "0.7.0", to)
		runRecipe(t, c, n, recipeGoBack, "")
		if !maps.Equal(fileDigests(t, n.Dir), before) {
			t.Errorf("hadir rollback has changed files of %s", n.ID)
		}
		resume(old, n)
	}
	ops := running.Stop()
	check(t, c, ops)
	verifyExports(t, c, old)

	stopNodes(t, c.Nodes...)
	startNodes(t, bin, c.Nodes...)
	awaitCurrentLevel(t, c)
	check(t, c, ops)
	verifyExports(t, c, bin)
	stopNodes(t, c.Nodes[0])
	checkRollbackRefused(t, c.Nodes[0], to, "restore a backup from before the upgrade")
}

// checkRollbackRefused checks that the rollback of a stopped node fails, and that its output contains advice.
func checkRollbackRefused(t *testing.T, n *harness.Node, version, advice string) {
	t.Helper()
	if out, err := command(t, "rollback", n.Dir, "--to", version); err == nil || !strings.Contains(out, advice) {
		t.Errorf("rollback of %s to %s: %v, want a refusal with %q\n%s", n.ID, version, err, advice, out)
	}
}

// verifyExports waits until a binary finds the export of each node equal to its events.
func verifyExports(t *testing.T, c *harness.Cluster, program string) {
	t.Helper()
	ctx := within(t, longTimeout)
	for _, n := range c.Nodes {
		must(t, api.Await(ctx, func() error {
			_, err := runIn(ctx, ".", program, "export", "verify", "--url", n.URL, "--token", c.Admin.Token)
			return err
		}))
	}
}
