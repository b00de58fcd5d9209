package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
)

func flipBit(path string) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	b[len(b)/2] ^= 1
	return os.WriteFile(path, b, 0o600)
}

// snapshotDamages damage the directory of a snapshot.
var snapshotDamages = map[string]func(dir string) error{
	"flipped bit": func(dir string) error { return flipBit(filepath.Join(dir, "state.bin")) },
	"empty meta":  func(dir string) error { return os.Truncate(filepath.Join(dir, "meta.json"), 0) },
	"deleted":     os.RemoveAll,
}

// damageSnapshot damages the only snapshot of a node and returns its directory.
func (g *group) damageSnapshot(i int, damage func(dir string) error) string {
	g.t.Helper()
	dirs := g.snapshotDirs(i)
	if len(dirs) != 1 {
		g.t.Fatalf("want one snapshot: %v", dirs)
	}
	if err := damage(dirs[0]); err != nil {
		g.t.Fatal(err)
	}
	return dirs[0]
}

func (g *group) awaitReplaced(i int, damaged string) {
	g.t.Helper()
	g.await("another snapshot replaces the damaged one", func() bool {
		dirs := g.snapshotDirs(i)
		return len(dirs) == 1 && dirs[0] != damaged && !strings.HasSuffix(dirs[0], ".tmp")
	})
}

// The leader needs the follower for a majority, and has applied nothing since its start.
func TestLeaderReplacesItsDamagedSnapshot(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"flipped bit", "empty meta"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, leader, follower := purgedGroup(t, true)
			g.checkIn(leader, 1, "after the snapshot")
			g.stop(3 - leader - follower)
			g.stop(leader)
			g.start(leader)
			damaged := g.damageSnapshot(leader, snapshotDamages[name])

			g.start(follower)
			g.awaitReplaced(leader, damaged)
			if r := g.checkIn(follower, 1, "after the snapshot"); !r.Outcome.Replayed {
				t.Errorf("the decision is lost: %+v", r.Outcome)
			}
			g.start(3 - leader - follower)
			g.awaitEqual(leader, 3)
		})
	}
}

func purgedNode(t *testing.T) *group {
	t.Helper()
	g := newGroup(t, 1)
	g.startAll()
	g.do(0, attendance.DeactivateUser{UserID: 2})
	g.do(0, attendance.EraseUser{UserID: 2})
	g.awaitPurge(0)
	return g
}

func TestStartReplacesADamagedSnapshot(t *testing.T) {
	t.Parallel()
	for name, damage := range snapshotDamages {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := purgedNode(t)
			g.checkIn(0, 1, "after the snapshot")
			g.stop(0)
			damaged := g.damageSnapshot(0, damage)
			g.start(0)
			g.awaitReplaced(0, damaged)

			g.rebuildState(0)
			if r := g.checkIn(0, 1, "after the snapshot"); !r.Outcome.Replayed {
				t.Errorf("the decision is lost: %+v", r.Outcome)
			}
		})
	}
}

// The snapshot ends with a barrier, so its index is above the state's index.
func TestStartReplacesADamagedSnapshotOfAnIdleNode(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(n *Node, dir string) error{
		"the log has the barrier": func(_ *Node, dir string) error {
			return os.Remove(filepath.Join(dir, "state.bin"))
		},
		"the log is empty, as after an installation": func(n *Node, dir string) error {
			return errors.Join(n.logs.DeleteRange(0, n.raft.LastIndex()), flipBit(filepath.Join(dir, "state.bin")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := purgedNode(t)
			n := g.nodes[0]
			if err := errors.Join(n.wait(n.raft.Barrier(0)), n.renewSnapshots()); err != nil {
				t.Fatal(err)
			}
			damaged := g.damageSnapshot(0, func(dir string) error { return change(n, dir) })
			g.stop(0)
			g.start(0)
			g.awaitReplaced(0, damaged)
			g.rebuildState(0)
		})
	}
}

func TestDamagedSnapshotIsKeptWithoutAStateToReplaceIt(t *testing.T) {
	t.Parallel()
	g := purgedNode(t)
	g.stop(0)
	damaged := g.damageSnapshot(0, snapshotDamages["flipped bit"])
	if err := os.Remove(filepath.Join(g.configs[0].DataDir, datadir.State)); err != nil {
		t.Fatal(err)
	}
	var err error
	if g.nodes[0], err = Start(context.Background(), g.configs[0]); !errors.Is(err, errSnapshotLost) {
		t.Errorf("start: %v", err)
	}
	if dirs := g.snapshotDirs(0); len(dirs) != 1 || dirs[0] != damaged {
		t.Errorf("snapshots: %v", dirs)
	}
}
