package offline

import (
	"crypto/rand"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// current has the formats of this binary.
var current = Formats{Schema: store.Schema, Level: attendance.Level}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestRollbackIsCheckedOnAStoppedNodeAndChangesNothing(t *testing.T) {
	t.Parallel()
	cfg := newNode(t, 1)
	run(t, cfg, func(n *cluster.Node) {
		checkIn(t, n, 1, "k")
		if err := CheckRollback(t.Context(), cfg.DataDir, current); !errors.Is(err, store.ErrLocked) {
			t.Errorf("while the node runs: %v", err)
		}
	})
	files := sums(t, cfg.DataDir)
	noError(t, CheckRollback(t.Context(), cfg.DataDir, current))
	if !maps.Equal(files, sums(t, cfg.DataDir)) {
		t.Error("the files have changed")
	}
}

// snapshotState returns the state file of the newest snapshot, which it has a node take.
func snapshotState(t *testing.T, cfg cluster.Config) string {
	t.Helper()
	cfg.Snapshots = cluster.SnapshotPolicy{MinGrowth: 1, Share: 1e-9}
	var files []string
	run(t, cfg, func(n *cluster.Node) {
		checkIn(t, n, 2, "grows the log")
		for len(files) == 0 {
			noError(t, clock.Sleep(t.Context(), cfg.Clock, 10*time.Millisecond, nil)) // polling interval
			files, _ = filepath.Glob(filepath.Join(cfg.DataDir, datadir.Snapshots, "*[0-9]", datadir.SnapshotState))
		}
	})
	in, err := Inspect(cfg.DataDir, 0)
	noError(t, err)
	return in.path(datadir.Snapshots, in.Snapshots[0].ID, datadir.SnapshotState)
}

func TestRollbackIsRefused(t *testing.T) {
	t.Parallel()
	const levelTooHigh = "has begun to use command level"
	previous := Formats{Schema: store.Schema, Level: attendance.Level - 1}
	// forgetState makes the node look as if it had stopped before it applied anything.
	forgetState := func(t *testing.T, cfg cluster.Config) {
		path := filepath.Join(cfg.DataDir, datadir.State)
		noError(t, os.Remove(path))
		state, err := store.OpenState(path, store.Options{})
		noError(t, err)
		noError(t, state.Close())
	}
	for name, c := range map[string]struct {
		to      Formats
		prepare func(*testing.T, cluster.Config)
		reason  string
	}{
		"level of the state": {previous, func(*testing.T, cluster.Config) {}, levelTooHigh},
		"level of the log":   {previous, forgetState, levelTooHigh},
		"level of the snapshot": {previous, func(t *testing.T, cfg cluster.Config) {
			snapshotState(t, cfg)
			forgetState(t, cfg)
		}, levelTooHigh},
		"schema": {Formats{Schema: store.Schema - 1}, func(*testing.T, cluster.Config) {}, "state.db has schema"},
		"missing entry": {current, func(t *testing.T, cfg cluster.Config) {
			opts := raftlog.LogStoreOptions{Clock: cfg.Clock, Halt: cfg.Halt}
			logs, err := raftlog.OpenLogStore(filepath.Join(cfg.DataDir, datadir.Log), opts)
			noError(t, err)
			noError(t, errors.Join(logs.DeleteRange(1, 2), logs.Close()))
			forgetState(t, cfg)
		}, "cannot read entry 1"},
		"missing log": {current, func(t *testing.T, cfg cluster.Config) {
			noError(t, os.RemoveAll(filepath.Join(cfg.DataDir, datadir.Segments)))
		}, "cannot read the log"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := newNode(t, 1)
			run(t, cfg, func(n *cluster.Node) { checkIn(t, n, 1, "k") })
			c.prepare(t, cfg)
			err := CheckRollback(t.Context(), cfg.DataDir, c.to)
			if !errors.Is(err, ErrNoRollback) || !strings.Contains(err.Error(), c.reason) {
				t.Errorf("got %v, want %q", err, c.reason)
			}
		})
	}
}

// The entry that raises the level is itself of the old level.
func TestRollbackCountsAnEntryThatRaisesTheLevel(t *testing.T) {
	t.Parallel()
	entry, err := attendance.NewEntry(1, attendance.ClusterID{1}, 1, rand.Reader)
	noError(t, err)
	entry.Commands = []attendance.Command{{
		Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1",
		Body: attendance.SetLevel{Level: 2},
	}}
	data, err := attendance.EncodeEntry(entry)
	noError(t, err)
	logs := raft.NewInmemStore()
	noError(t, logs.StoreLog(&raft.Log{Index: 1, Type: raft.LogCommand, Data: data}))
	if level, err := levelOfEntry(logs, 1); level != 2 || err != nil {
		t.Errorf("level %d, %v, want 2", level, err)
	}
}

func TestRollbackWaitsForCheckInsThatTheOlderBinaryCannotRead(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), datadir.Node)
	node, err := store.OpenNode(path, rand.Reader)
	noError(t, err)
	outbox, err := node.Outbox(store.OutboxOptions{})
	noError(t, err)
	_, err = outbox.Put(store.OutboxEntry{Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Key: "k", Node: "n1",
		Body: attendance.CheckIn{UserID: 1, Kind: attendance.In},
	}})
	noError(t, errors.Join(err, node.Close()))

	if err := checkOutbox(path, Formats{Level: attendance.MinLevel - 1}); !errors.Is(err, ErrQueued) {
		t.Errorf("below the level of the check-in: %v", err)
	}
	noError(t, checkOutbox(path, Formats{Level: attendance.MinLevel}))
}
