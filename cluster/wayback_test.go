package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/store"
)

// migratedNode returns a stopped node that has migrated its state.db, and the free MiB of its disk.
func migratedNode(t *testing.T) (*group, *atomic.Uint64) {
	t.Helper()
	free, disk := diskSpace(1)
	g := newGroup(t, 1, disk)
	g.startAll()
	g.stop(0)

	db, err := bbolt.Open(filepath.Join(g.configs[0].DataDir, datadir.State), 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	older := func(tx *bbolt.Tx) error {
		return tx.Bucket([]byte("meta")).Put([]byte("schema"), []byte{store.Schema - 1})
	}
	if err := errors.Join(db.Update(older), db.Close()); err != nil {
		t.Fatal(err)
	}
	g.start(0)
	g.stop(0)
	return g, free[0]
}

// keepsWayBack reports whether the marker exists.
func (g *group) keepsWayBack() bool {
	_, err := os.Stat(filepath.Join(g.configs[0].DataDir, datadir.MigrationMarker))
	return err == nil
}

func TestMigratedNodePostponesSnapshots(t *testing.T) {
	t.Parallel()
	g, _ := migratedNode(t)
	want := datadir.Migration{Schema: store.Schema - 1, Level: attendance.Level}
	if in, err := offline.Inspect(g.configs[0].DataDir, 0); err != nil || in.Migration == nil || *in.Migration != want {
		t.Fatalf("inspection: %+v, %v", in.Migration, err)
	}

	g.start(0)
	const grown = 1 << 40
	if g.nodes[0].snapshotDue(grown) || !g.keepsWayBack() {
		t.Error("a node that was started again after its migration wants a snapshot")
	}
}

func TestRollbackPeriodEnds(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]func(g *group, free *atomic.Uint64){
		"when the level has risen": func(g *group, _ *atomic.Uint64) {
			before := datadir.Migration{Schema: store.Schema - 1, Level: attendance.Level - 1}
			if err := datadir.WriteMarker(g.configs[0].DataDir, datadir.MigrationMarker, before); err != nil {
				g.t.Fatal(err)
			}
			g.start(0)
		},
		"at a purge": func(g *group, _ *atomic.Uint64) {
			g.start(0)
			g.do(0, attendance.PutUser{UserID: 2, Name: "Person 1", Email: "p1@example.test", Role: attendance.Admin,
				Active: new(false)})
			g.do(0, attendance.EraseUser{UserID: 2})
			g.awaitPurge(0)
		},
		"before the disk is full": func(g *group, free *atomic.Uint64) {
			free.Store(defaultMinFree>>20 + 1)
			g.configs[0].Snapshots = SnapshotPolicy{MinGrowth: 1, Share: 1e-9}
			g.start(0)
			g.checkIn(0, 1, "the node goes on")
			g.await("a snapshot", func() bool { return g.nodes[0].snapshotIndex() > 0 })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, free := migratedNode(t)
			if !g.keepsWayBack() {
				t.Fatal("the migration has left no marker")
			}
			cause(g, free)
			g.await("the marker is gone", func() bool { return !g.keepsWayBack() })
		})
	}
}
