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

// older describes a release that differs only in its file formats, so that the current binary can stand in for it.
var older = Formats{Schema: store.Schema - 1, Level: attendance.Level}

func rollback(t *testing.T, cfg cluster.Config, to Formats) (Undone, error) {
	return Rollback(t.Context(), Config{DataDir: cfg.DataDir, Clock: cfg.Clock, Log: cfg.Log}, to)
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestRollbackKeepsVotesEntriesAndDecisions(t *testing.T) {
	t.Parallel()
	cfg := newNode(t, 1)
	var first attendance.Outcome
	run(t, cfg, func(n *cluster.Node) {
		first = checkIn(t, n, 1, "k")
		if _, err := rollback(t, cfg, older); !errors.Is(err, store.ErrLocked) {
			t.Errorf("while the node runs: %v", err)
		}
	})
	before, err := Inspect(cfg.DataDir, 0)
	noError(t, err)
	files := sums(t, cfg.DataDir)

	same := Formats{Schema: store.Schema, Level: attendance.Level, Segments: true}
	done, err := rollback(t, cfg, same)
	if err != nil || done != (Undone{}) || !maps.Equal(files, sums(t, cfg.DataDir)) {
		t.Errorf("to a program with the same formats: %+v, %v", done, err)
	}
	for _, want := range []Undone{{MovedLog: true, DeletedState: true}, {}} {
		if done, err := rollback(t, cfg, older); err != nil || done != want {
			t.Fatalf("%+v, %v, want %+v", done, err, want)
		}
	}
	after, err := Inspect(cfg.DataDir, 0)
	noError(t, err)
	after.Log.Unapplied = before.Log.Unapplied
	now := sums(t, cfg.DataDir)
	if after.Log != before.Log || len(now) != 2 || now["/"+datadir.Node] != files["/"+datadir.Node] {
		t.Errorf("log %+v, want %+v; files %v", after.Log, before.Log, now)
	}

	cfg.BoltLog = true
	run(t, cfg, func(n *cluster.Node) {
		if again := checkIn(t, n, 1, "k"); !again.Replayed || again.Seq != first.Seq {
			t.Errorf("the same key after the rollback: %+v, before %+v", again, first)
		}
	})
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

func TestRollbackRefusesAndChangesNothing(t *testing.T) {
	t.Parallel()
	for reason, prepare := range map[string]func(t *testing.T, cfg cluster.Config, to *Formats){
		"has begun to use command level": func(_ *testing.T, _ cluster.Config, to *Formats) { to.Level-- },
		"its last snapshot has schema":   func(t *testing.T, cfg cluster.Config, _ *Formats) { snapshotState(t, cfg) },
		"backup is damaged": func(t *testing.T, cfg cluster.Config, to *Formats) {
			to.Schema = store.Schema
			noError(t, os.Truncate(snapshotState(t, cfg), 500))
		},
		"cannot read entry 1": func(t *testing.T, cfg cluster.Config, _ *Formats) {
			opts := raftlog.LogStoreOptions{Clock: cfg.Clock, Halt: cfg.Halt}
			logs, err := raftlog.OpenLogStore(filepath.Join(cfg.DataDir, datadir.Log), opts)
			noError(t, err)
			noError(t, errors.Join(logs.DeleteRange(1, 2), logs.Close()))
		},
		"cannot read the log": func(t *testing.T, cfg cluster.Config, _ *Formats) {
			noError(t, os.RemoveAll(filepath.Join(cfg.DataDir, datadir.Segments)))
		},
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			cfg, to := newNode(t, 1), older
			run(t, cfg, func(n *cluster.Node) { checkIn(t, n, 1, "k") })
			prepare(t, cfg, &to)
			files := sums(t, cfg.DataDir)
			if _, err := rollback(t, cfg, to); !errors.Is(err, ErrNoWayBack) || !strings.Contains(err.Error(), reason) {
				t.Errorf("error %v", err)
			}
			if !maps.Equal(files, sums(t, cfg.DataDir)) {
				t.Error("the files have changed")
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
		Body: attendance.CheckIn{UserID: 1, Kind: attendance.In, Phone: 7},
	}})
	noError(t, errors.Join(err, node.Close()))

	if err := checkOutbox(path, Formats{Level: attendance.PhoneLevel - 1}); !errors.Is(err, ErrQueued) {
		t.Errorf("below the level of the check-in: %v", err)
	}
	noError(t, checkOutbox(path, Formats{Level: attendance.PhoneLevel}))
}
