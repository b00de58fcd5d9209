package system_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// runIn runs a program in a directory and returns its output.
func runIn(ctx context.Context, dir, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out), nil
}

// usedLevel returns the command level in the state of a stopped node.
func usedLevel(t *testing.T, n *harness.Node) uint32 {
	t.Helper()
	out, err := command(t, "inspect", n.Dir, "--json")
	must(t, err)
	var inspected struct {
		Level uint32 `json:"level"`
	}
	if err := json.Unmarshal([]byte(out), &inspected); err != nil || inspected.Level == 0 {
		t.Fatalf("hadir inspect: %v\n%s", err, out)
	}
	return inspected.Level
}

// awaitCurrentLevel waits until a leader has raised the command level to that of the current binary.
func awaitCurrentLevel(t *testing.T, c *harness.Cluster) {
	t.Helper()
	raised := regexp.MustCompile(fmt.Sprintf(`raised the command level .*to=%d\b`, attendance.Level))
	must(t, api.Await(within(t, longTimeout), func() error {
		if !raised.MatchString(c.Log()) {
			return fmt.Errorf("the command level was not raised to %d", attendance.Level)
		}
		return nil
	}))
}

// stopNodes stops nodes in turn, and fails the test unless each ends with code 0.
func stopNodes(t *testing.T, nodes ...*harness.Node) {
	t.Helper()
	for _, n := range nodes {
		if code, _, err := n.Stop(within(t, longTimeout)); err != nil || code != 0 {
			t.Fatalf("stop %s: code %d, %v", n.ID, code, err)
		}
	}
}

// startNodes starts stopped nodes with a binary.
func startNodes(t *testing.T, program string, nodes ...*harness.Node) {
	t.Helper()
	for _, n := range nodes {
		n.SetProgram(program)
		must(t, n.Start())
	}
}

// TestRollingUpgrade upgrades a cluster node by node from the previous release to the current binary, under load and
// with a client of the stream. Every check-in must be decided, and no client may get a 5xx. The level must rise when
// the last node supports it, and not before. After that, the previous release must refuse to start.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	from := release.Previous()
	old := released.Program(t, from.Version)
	c := newCluster(t, harness.Options{Bin: old, Prefix: "u", Students: 200})
	createHomes(t, c)
	must(t, c.Up(within(t, longTimeout)))
	follower := c.Follow("an admin", c.Admin, true, 0)
	t.Cleanup(follower.Stop)
	must(t, follower.AwaitSeq(within(t, longTimeout), 1))
	running := c.Load(load.Config{Rate: rate, StopTimeout: longTimeout})
	t.Cleanup(func() { running.Stop() })

	for _, n := range c.Nodes {
		// Two seconds of load: the leader checks every second whether it may raise the level.
		must(t, running.Progress(within(t, longTimeout), 2*rate))
		stopNodes(t, n)
		if got := usedLevel(t, n); got != from.Level {
			t.Errorf("%s has command level %d before its upgrade, want %d", n.ID, got, from.Level)
		}
		startNodes(t, bin, n)
		runRecipe(t, c, n, recipeRestart, "")
	}
	awaitCurrentLevel(t, c)
	must(t, running.Progress(within(t, longTimeout), rate))
	ops := running.Stop()
	check(t, c, ops)
	checkUndisturbed(t, ops)
	log, err := c.Admin.Events(within(t, longTimeout), 0)
	must(t, err)
	must(t, follower.AwaitSeq(within(t, longTimeout), log[len(log)-1].Seq))
	follower.Stop()
	for _, fault := range follower.Check(log, func(api.Frame) bool { return true }) {
		t.Error(fault)
	}
	t.Log(follower)

	t.Run("the previous release refuses to start", func(t *testing.T) {
		n := c.Nodes[2]
		stopNodes(t, n)
		if got := usedLevel(t, n); got != attendance.Level {
			t.Errorf("command level %d after the last node was upgraded, want %d", got, attendance.Level)
		}

		startNodes(t, old, n)
		code, err := n.Proc().Wait(within(t, longTimeout))
		must(t, err)
		stderr, level := n.Proc().Stderr.String(), fmt.Sprint("command level ", attendance.Level)
		if code != 1 || !strings.Contains(stderr, level) || !strings.Contains(stderr, "install") {
			t.Errorf("%s in a cluster of %s: code %d\n%s", from.Version, level, code, stderr)
		}

		startNodes(t, bin, n)
		check(t, c, ops)
	})
}
