package system_test

import (
	"database/sql"
	"errors"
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

// trial is a cluster under load that runs a release, and tries an upgrade to the current binary.
type trial struct {
	*harness.Cluster
	t       *testing.T
	program programLink
	old     string
	exports string // directory with an SQLite export of each node
	load    *load.Load
}

// startTrial starts the cluster, and waits until all nodes have snapshots.
func startTrial(t *testing.T, version string) *trial {
	t.Helper()
	r := &trial{t: t, old: released.Program(t, version), exports: t.TempDir()}
	r.program = programLink{filepath.Join(t.TempDir(), "hadir")}
	r.program.install(t, r.old)
	r.Cluster = newMembershipCluster(t, harness.Options{Bin: r.program.path, Args: []string{
		"--snapshot-kib", "1", "--trailing-logs", "8",
		"--export-url", "sqlite://" + filepath.Join(r.exports, "{node}.db"),
	}})
	must(t, r.Up(within(t, longTimeout)))
	r.load = r.Load(load.Config{Rate: rate, StopTimeout: longTimeout})
	t.Cleanup(func() { r.load.Stop() })
	for _, n := range r.Nodes {
		awaitOutput(t, n.Proc().Stderr, "snapshot taken")
	}
	return r
}

func (r *trial) stop(nodes ...*harness.Node) {
	r.t.Helper()
	for _, n := range nodes {
		_, _, err := n.Stop(within(r.t, longTimeout))
		must(r.t, err)
	}
}

// start starts nodes with a binary, and waits until the cluster has decided two seconds of load.
func (r *trial) start(program string, nodes ...*harness.Node) {
	r.t.Helper()
	r.program.install(r.t, program)
	for _, n := range nodes {
		must(r.t, n.Start())
	}
	must(r.t, r.Ready(within(r.t, longTimeout)))
	must(r.t, r.load.Progress(within(r.t, longTimeout), 2*rate))
}

// finish checks that no check-in was lost or doubled, and that the exports have all of them. Then it upgrades all nodes
// to a binary with a higher command level, after which a rollback is impossible.
func (r *trial) finish(version string) {
	t := r.t
	t.Helper()
	ops := r.load.Stop()
	check(t, r.Cluster, ops)
	r.verifyExports(r.old)

	higher := bin
	if supportedLevel(t, bin) == supportedLevel(t, r.old) {
		higher = released.Next(t)
	}
	r.stop(r.Nodes...)
	r.program.install(t, higher)
	must(t, r.Up(within(t, longTimeout)))
	must(t, api.Await(within(t, longTimeout), func() error {
		for _, n := range r.Nodes {
			if strings.Contains(n.Proc().Stderr.String(), "raised the command level") {
				return nil
			}
		}
		return errors.New("the command level has not risen")
	}))
	check(t, r.Cluster, ops)
	r.verifyExports(bin)
	r.stop(r.Nodes[0])
	_, err := runIn(within(t, longTimeout), ".", higher, "rollback", r.Nodes[0].Dir, "--to", version)
	if err == nil || !strings.Contains(err.Error(), "restore a backup from before the upgrade") {
		t.Errorf("rollback after the level has risen: %v", err)
	}
}

// verifyExports waits until a binary finds the export of each node equal to its events.
func (r *trial) verifyExports(program string) {
	r.t.Helper()
	ctx := within(r.t, longTimeout)
	for _, n := range r.Nodes {
		must(r.t, api.Await(ctx, func() error {
			_, err := runIn(ctx, ".", program, "export", "verify", "--url", n.URL, "--token", r.Admin.Token)
			return err
		}))
	}
}

// undoExportMigration runs the statements of the recipe on the export of a node.
func (r *trial) undoExportMigration(n *harness.Node) {
	r.t.Helper()
	_, block, _ := strings.Cut(manualSection(r.t, recipeGoBack), "```sql\n")
	statements, _, _ := strings.Cut(block, "```")

	db, err := sql.Open("sqlite", filepath.Join(r.exports, n.ID+".db"))
	must(r.t, err)
	_, err = db.ExecContext(r.t.Context(), statements)
	must(r.t, errors.Join(err, db.Close()))
}

func TestNodesRollBackOneByOneWithoutAMigration(t *testing.T) {
	t.Parallel()
	for _, from := range released.Chosen(t) {
		t.Run(from.Version, func(t *testing.T) {
			if from.Version == "0.1.0" {
				t.Skip("the state of this release is migrated")
			}
			goBackOneByOne(t, from)
		})
	}
}

// goBackOneByOne upgrades two of three nodes, and rolls them back. The recipe of the manual names the newest release.
// If the current binary has the command level of the release, a rollback stays possible after the third node, too.
func goBackOneByOne(t *testing.T, to release.Release) {
	r := startTrial(t, to.Version)
	upgraded := r.Nodes[:2]
	if supportedLevel(t, bin) == int(to.Level) {
		upgraded = r.Nodes
	}
	for _, n := range upgraded {
		r.stop(n)
		r.start(bin, n)
	}

	for _, n := range upgraded {
		r.stop(n)
		if to == release.Previous() {
			runRecipe(t, r.Cluster, n, recipeGoBack, "")
		} else {
			_, err := runIn(within(t, longTimeout), ".", bin, "rollback", n.Dir, "--to", to.Version)
			must(t, err)
		}
		r.start(r.old, n)
	}
	r.finish(to.Version)
}

func TestNodesRollBackAfterAMigration(t *testing.T) {
	t.Parallel()
	r := startTrial(t, "0.1.0")
	r.stop(r.Nodes...)
	upgraded := r.Nodes[:2] // the third node stays down, and keeps the command level
	r.start(bin, upgraded...)

	// The last node has a check-in in its outbox alone.
	r.stop(upgraded[1])
	user, kind := r.Fresh()
	key := api.NewKey()
	queued := do(t, r.At(upgraded[0]), "POST", "/api/v1/checkins", key, api.CheckIn{Type: kind, UserID: user})
	if queued.Status != 202 {
		t.Fatalf("check-in without a quorum: %s", queued)
	}
	upgraded[0].Kill()

	for _, n := range upgraded {
		if out, err := command(t, "inspect", n.Dir); err != nil || !strings.Contains(out, "keeps snapshot") {
			t.Errorf("inspection of %s: %v\n%s", n.ID, err, out)
		}
		if out, err := command(t, "rollback", n.Dir, "--to", "0.1.0"); err != nil {
			t.Fatalf("rollback of %s: %v\n%s", n.ID, err, out)
		}
		r.undoExportMigration(n)
	}
	r.start(r.old, r.Nodes...)
	ctx := within(t, longTimeout)
	must(t, api.Await(ctx, func() error {
		return r.At(r.Nodes[2]).Call(ctx, "GET", "/api/v1/checkins/"+key, "", nil, nil)
	}))
	r.finish("0.1.0")
}
