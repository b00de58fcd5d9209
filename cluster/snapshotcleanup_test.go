package cluster

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/tests/scratch"
)

func temporarySnapshots(t *testing.T, dir string) []string {
	t.Helper()
	names, err := fs.Glob(os.DirFS(dir), "*.tmp")
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func TestOnlySnapshotsInProgressKeepTheirTemporaryDirectory(t *testing.T) {
	t.Parallel()
	n := &Node{cfg: Config{DataDir: scratch.Dir(t)}, log: testLog(t), replica: &replica{}}
	if err := n.openSnapshots(); err != nil {
		t.Fatal(err)
	}
	s := n.snapshots
	begin := func(index uint64) raft.SnapshotSink {
		sink, err := s.Create(raft.SnapshotVersionMax, index, 1, raft.Configuration{}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		return sink
	}
	mkdir := func(name string) error { return os.MkdirAll(filepath.Join(s.dir, name, "file"), 0o700) }
	unrenamed, cancelled := begin(1), begin(2)
	running := begin(3)

	if err := mkdir(unrenamed.ID()); err != nil {
		t.Fatal(err)
	}
	if unrenamed.Close() == nil {
		t.Fatal("the snapshot has replaced a directory with its name")
	}
	if got := temporarySnapshots(t, s.dir); slices.Contains(got, unrenamed.ID()+".tmp") {
		t.Errorf("the failed snapshot is still among %v", got)
	}
	// On a full disk, Cancel keeps the directory.
	if err := errors.Join(cancelled.Cancel(), mkdir(cancelled.ID()+".tmp")); err != nil {
		t.Fatal(err)
	}

	if err := s.removeAbandoned(); err != nil {
		t.Fatal(err)
	}
	if got, want := temporarySnapshots(t, s.dir), []string{running.ID() + ".tmp"}; !slices.Equal(got, want) {
		t.Errorf("temporary directories: %v, want %v", got, want)
	}
	if err := running.Close(); err != nil {
		t.Errorf("the snapshot in progress: %v", err)
	}
}

func TestRunningNodeRemovesAnAbandonedSnapshot(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1)
	g.startAll()
	dir := filepath.Join(g.configs[0].DataDir, datadir.Snapshots)
	if err := os.Mkdir(filepath.Join(dir, "1-1-1.tmp"), 0o700); err != nil {
		t.Fatal(err)
	}
	g.await("the directory is gone", func() bool { return len(temporarySnapshots(t, dir)) == 0 })
}
