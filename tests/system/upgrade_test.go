package system_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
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

// supportedLevel returns the command level that a binary supports.
func supportedLevel(t *testing.T, program string) int {
	t.Helper()
	out, err := runIn(within(t, longTimeout), ".", program, "version")
	must(t, err)
	var level int
	_, line, _ := strings.Cut(out, "\ncommand ")
	if _, err := fmt.Sscanf(line, "level %d", &level); err != nil {
		t.Fatalf("no command level in %q: %v", out, err)
	}
	return level
}

// usedLevel returns the command level in the state of a stopped node.
func usedLevel(t *testing.T, n *harness.Node) int {
	t.Helper()
	out, err := command(t, "inspect", n.Dir, "--json")
	must(t, err)
	var inspected struct {
		Level int `json:"level"`
	}
	if err := json.Unmarshal([]byte(out), &inspected); err != nil || inspected.Level == 0 {
		t.Fatalf("hadir inspect: %v\n%s", err, out)
	}
	return inspected.Level
}

// programLink is a symbolic link to the nodes' binary, so that another binary can be installed while they run.
type programLink struct{ path string }

func (i programLink) install(t *testing.T, program string) {
	t.Helper()
	next := i.path + ".new"
	must(t, os.Symlink(program, next))
	must(t, os.Rename(next, i.path))
}

// TestRollingUpgrade upgrades a cluster node by node from a release to the current binary, and then to one with the
// next command level, under load and with clients of the stream. Every check-in must be decided, and no client may get
// a 5xx. The level must rise when the last node supports it, and not before. After that, older binaries must refuse to
// start.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	releases := released.Chosen(t)
	next, level := released.Next(t), supportedLevel(t, bin)+1
	if got := supportedLevel(t, next); got != level {
		t.Fatalf("the next program has level %d, want %d", got, level)
	}
	for _, r := range releases {
		t.Run(r.Version, func(t *testing.T) {
			if r.Version == "0.1.0" {
				t.Skip("all nodes of this release are upgraded together")
			}
			upgradeNodeByNode(t, released.Program(t, r.Version), next, level)
		})
	}
}

// upgradeNodeByNode upgrades from the binary before to the current binary, and then to next, which supports level.
func upgradeNodeByNode(t *testing.T, before, next string, level int) {
	program := programLink{filepath.Join(t.TempDir(), "hadir")}
	program.install(t, before)
	c := newCluster(t, harness.Options{Bin: program.path, Prefix: "u", Students: 200})
	createHomes(t, c)
	must(t, c.Up(within(t, longTimeout)))
	follower := c.Follow("an admin", c.Admin, true, 0)
	t.Cleanup(follower.Stop)
	must(t, follower.AwaitSeq(within(t, longTimeout), 1))
	running := c.Load(load.Config{Rate: rate, StopTimeout: longTimeout})
	t.Cleanup(func() { running.Stop() })

	used := supportedLevel(t, before)
	for _, to := range []string{bin, next} {
		goal := min(supportedLevel(t, to), level)
		program.install(t, to)
		for i, n := range c.Nodes {
			// Two seconds of load: the leader checks every second whether it may raise the level.
			must(t, running.Progress(within(t, longTimeout), 2*rate))
			code, took, err := n.Stop(within(t, longTimeout))
			if err != nil || code != 0 {
				t.Fatalf("stop %s: code %d, %v", n.ID, code, err)
			}
			if got := usedLevel(t, n); got != used {
				t.Errorf("%s, node %d of %d, has command level %d before its upgrade, want %d", n.ID, i+1, len(c.Nodes), got, used)
			}
			must(t, n.Start())
			runRecipe(t, c, n, recipeRestart, "")
			t.Logf("%s stopped in %.1f s and is healthy again", n.ID, took.Seconds())
		}
		if goal > used {
			must(t, api.Await(within(t, longTimeout), func() error {
				if !regexp.MustCompile(fmt.Sprintf(`raised the command level .*to=%d\b`, goal)).MatchString(c.Log()) {
					return fmt.Errorf("the command level was not raised to %d", goal)
				}
				return nil
			}))
		}
		used = goal
	}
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

	t.Run("older programs refuse to start", func(t *testing.T) {
		n := c.Nodes[2]
		_, _, err := n.Stop(within(t, longTimeout))
		must(t, err)
		if got := usedLevel(t, n); got != level {
			t.Errorf("command level %d after the last node was upgraded, want %d", got, level)
		}
		program.install(t, bin)
		must(t, n.Start())
		code, err := n.Proc().Wait(within(t, longTimeout))
		must(t, err)
		if stderr := n.Proc().Stderr.String(); code != 1 || !strings.Contains(stderr, fmt.Sprintf("command level %d", level)) || !strings.Contains(stderr, "install") {
			t.Errorf("a program of level %d in a cluster of level %d: code %d\n%s", level-1, level, code, stderr)
		}
		program.install(t, next)
		must(t, n.Start())
		check(t, c, ops)
	})
}
