package offline

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/scratch"
)

// newNode returns the configuration of a fresh node that founds a cluster of so many.
func newNode(t *testing.T, expect int) cluster.Config {
	t.Helper()
	from, err := ports.Free(2)
	if err != nil {
		t.Fatal(err)
	}
	multiplier := 4 // many nodes share a busy machine
	if expect == 1 {
		multiplier = 1 // each start waits for an election timeout, and no other node can be late
	}
	system := attendance.Principal{Kind: attendance.SystemPrincipal}
	return cluster.Config{
		Name: "n1", DataDir: scratch.Dir(t), PeerAddr: ports.Loopback(from), GossipAddr: ports.Loopback(from + 1), BootstrapExpect: expect,
		Keys: transport.DevelopmentKeys(), Version: "test", Clock: clock.System{}, Rand: rand.Reader, Log: slog.New(slog.DiscardHandler),
		RaftMultiplier: multiplier, Halt: func(err error) { t.Errorf("halted: %v", err) },
		Genesis: func() (users []cluster.Dated, err error) {
			for i := range 2 {
				users = append(users, cluster.Dated{Command: attendance.Command{Principal: system, Key: fmt.Sprint("user-", i), Body: attendance.PutUser{
					Name: fmt.Sprint("Person ", i), Email: fmt.Sprintf("p%d@example.test", i), Role: attendance.Admin, Active: new(true),
				}}})
			}
			return users, nil
		},
		Founded: func(tx *store.ReadTx) bool { return tx.Meta().Users == 2 },
	}
}

// run starts a node that is a cluster, calls f when its users exist, and stops the node.
func run(t *testing.T, cfg cluster.Config, f func(*cluster.Node)) {
	t.Helper()
	founded := make(chan struct{})
	n, err := cluster.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	var once sync.Once
	look := func(fsm.Commit) {
		_, err := n.Read(t.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
			if cfg.Founded(tx) {
				once.Do(func() { close(founded) })
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
	n.Subscribe(look)
	look(fsm.Commit{})
	<-founded
	f(n)
	if err := n.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func checkIn(t *testing.T, n *cluster.Node, user uint64, key string) attendance.Outcome {
	t.Helper()
	result, err := n.Propose(t.Context(), cluster.Request{ReceivedAt: time.Now(), Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, Key: key, Node: "n1",
		Body: attendance.CheckIn{UserID: user, Kind: attendance.In},
	}})
	if err != nil || result.Outcome.Status == attendance.RejectedStatus {
		t.Fatalf("check-in: %+v, %v", result.Outcome, err)
	}
	return result.Outcome
}

// sums returns the digest of every file below a directory.
func sums(t *testing.T, dir string) map[string]string {
	t.Helper()
	out := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		out[strings.TrimPrefix(path, dir)] = fmt.Sprintf("%x", sha256.Sum256(b))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func config(dir string) Config {
	return Config{DataDir: dir, By: "test", Clock: clock.System{}, Rand: rand.Reader, Log: slog.New(slog.DiscardHandler)}
}

// everyStore calls f for both places of the log.
func everyStore(t *testing.T, f func(t *testing.T, boltLog bool)) {
	t.Parallel()
	for name, boltLog := range map[string]bool{"wal": false, "boltdb": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f(t, boltLog)
		})
	}
}

// An entry may have been acknowledged although the state does not have it yet.
func TestARecoveryKeepsTheWholeLog(t *testing.T) { everyStore(t, testWholeLog) }

func testWholeLog(t *testing.T, boltLog bool) {
	cfg := newNode(t, 1)
	cfg.BoltLog = boltLog
	state := filepath.Join(cfg.DataDir, datadir.State)
	var before []byte
	run(t, cfg, func(n *cluster.Node) {
		checkIn(t, n, 1, "k1")
		var err error
		if before, err = os.ReadFile(state); err != nil {
			t.Fatal(err)
		}
		checkIn(t, n, 2, "k2")
	})
	if err := os.WriteFile(state, before, 0o600); err != nil {
		t.Fatal(err)
	}
	done, err := Recover(context.Background(), config(cfg.DataDir))
	if err != nil || done.Replayed == 0 {
		t.Fatalf("recovered: %+v, %v", done, err)
	}
	run(t, cfg, func(n *cluster.Node) {
		if o := checkIn(t, n, 2, "k2"); !o.Replayed {
			t.Errorf("a check-in that was only in the log: %+v", o)
		}
	})
}

// A recovery that is cut off after any of its last steps is finished by the next.
func TestAnInterruptedRecoveryIsFinished(t *testing.T) { everyStore(t, testInterruptedRecovery) }

func testInterruptedRecovery(t *testing.T, boltLog bool) {
	cfg := newNode(t, 1)
	cfg.BoltLog = boltLog
	run(t, cfg, func(n *cluster.Node) { checkIn(t, n, 1, "k1") })
	before := sums(t, cfg.DataDir)
	if in, err := Inspect(cfg.DataDir, 0); err != nil || in.Log.VotedTerm == 0 || in.Log.VotedFor == "" {
		t.Errorf("its vote for itself: %+v, %v", in.Log, err)
	}
	for _, steps := range []int{0, 1, 3, 4, 7, 8, 10} {
		t.Run(fmt.Sprint(steps), func(t *testing.T) {
			c := config(filepath.Join(scratch.Dir(t), "copy"))
			if err := copyFiles(context.Background(), cfg.DataDir, c.DataDir); err != nil {
				t.Fatal(err)
			}
			done, err := recoverCopy(context.Background(), c)
			if err != nil {
				t.Fatal(err)
			}
			if err := datadir.WriteMarker(c.DataDir, datadir.RecoveryMarker, marker{Before: filepath.Base(done.Before), Done: done}); err != nil {
				t.Fatal(err)
			}
			// As many renames as there were before the power went.
			if err := os.MkdirAll(done.Before, 0o700); err != nil {
				t.Fatal(err)
			}
			for i := range steps {
				name := files[i/2]
				from, to := filepath.Join(c.DataDir, name), filepath.Join(done.Before, name)
				if i%2 == 1 {
					from, to = filepath.Join(c.DataDir, workDir, name), from
				}
				if err := os.Rename(from, to); err != nil && (name != datadir.Segments || !errors.Is(err, fs.ErrNotExist)) {
					t.Fatal(err)
				}
			}
			cfg := cfg
			cfg.DataDir = c.DataDir
			if n, err := cluster.Start(context.Background(), cfg); !errors.Is(err, datadir.ErrInterrupted) {
				t.Fatalf("it starts: %v, %v", n, err)
			}
			finished, err := Recover(context.Background(), c)
			if err != nil || finished.Epoch != done.Epoch {
				t.Fatalf("finished: %+v, %v", finished, err)
			}
			if !maps.Equal(before, sums(t, finished.Before)) {
				t.Error("the old files are not what they were")
			}
			in, err := Inspect(c.DataDir, 1)
			if err != nil || in.State.Epoch != done.Epoch || in.Node.Epoch != done.Epoch || in.Log.Last != 0 || len(in.Snapshots) != 1 ||
				len(in.Configuration.Servers) != 1 || in.Interrupted {
				t.Errorf("what it left: %+v, %v", in, err)
			}
		})
	}
}

func TestNothingToRecover(t *testing.T) {
	t.Parallel()
	empty := t.TempDir()
	if _, err := Recover(context.Background(), config(empty)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("an empty directory: %v", err)
	}
	if _, err := Inspect(empty, 1); err == nil || !strings.Contains(err.Error(), "data directory") {
		t.Errorf("an empty directory: %v", err)
	}
	if left, err := os.ReadDir(empty); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
	cfg := newNode(t, 2) // the other one never starts
	n, err := cluster.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := Recover(context.Background(), config(cfg.DataDir)); !errors.Is(err, ErrNotMember) {
		t.Errorf("a node that was never a member: %v", err)
	}
	names, err := filepath.Glob(filepath.Join(cfg.DataDir, "reco*"))
	if err != nil || len(names) > 0 {
		t.Errorf("left behind: %v, %v", names, err)
	}
}

// TestInspectShowsBothMarkers inspects the directory of a removed server whose recovery was interrupted.
func TestInspectShowsBothMarkers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	err := errors.Join(datadir.Retire(dir, time.Unix(0, 0), "it was removed"), datadir.WriteMarker(dir, datadir.RecoveryMarker, nil))
	if err != nil {
		t.Fatal(err)
	}
	// Without the files of a node there is an error, too.
	if in, _ := Inspect(dir, 0); !in.Interrupted || !strings.Contains(in.Retired, "it was removed") {
		t.Errorf("interrupted: %t, retired: %q", in.Interrupted, in.Retired)
	}
}
