package fsm_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// The crash tests run the test binary again as a child that applies a fixed log, takes and restores snapshots, and ends
// at a failpoint or by SIGKILL. The child is started again until it reaches the end of the log. The final state must be
// that of a run without crashes.

const (
	crashDir   = "HADIR_CRASH_DIR"   // directory of the child; set only there
	crashPoint = "HADIR_CRASH_POINT" // name:n ends the child at the nth hit; empty to count hits
	eager      = "eager:0"           // a point that commits each batch at once and ends nothing
	crashExit  = 7
)

// crashLog returns the log of the crash tests, which is the same in every process.
func crashLog(t *testing.T) []*raft.Log {
	t.Helper()
	rnd := rand.New(rand.NewPCG(1, 2))
	now := attendance.Millis(1_770_000_000_000)
	admin := attendance.Principal{Kind: attendance.SystemPrincipal}
	var logs []*raft.Log
	add := func(commands ...attendance.Command) {
		now += attendance.Millis(rnd.IntN(120_000))
		b, err := attendance.EncodeEntry(attendance.Entry{
			Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{3}, ProposedAt: now, Commands: commands,
		})
		if err != nil {
			t.Fatal(err)
		}
		// With gaps like those of barriers and no-ops.
		index := uint64(len(logs)*2 + 3)
		logs = append(logs, &raft.Log{Type: raft.LogCommand, Index: index, Term: 1 + index/50, Data: b})
	}
	for i := range 8 {
		add(attendance.Command{Principal: admin, Node: "n1", Body: attendance.PutUser{
			Name: fmt.Sprint("Person ", i), Email: fmt.Sprintf("p%d@example.test", i), Role: attendance.Teacher, Active: new(true),
		}})
	}
	for i := range 120 {
		var commands []attendance.Command
		for range 1 + rnd.IntN(6) {
			user := uint64(1 + rnd.IntN(9)) // one of them unknown
			commands = append(commands, attendance.Command{
				Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user},
				Key:       "key-" + strconv.Itoa(rnd.IntN(200)), Node: "n" + strconv.Itoa(rnd.IntN(3)+1),
				Body: attendance.CheckIn{
					UserID: user, Kind: attendance.Kind(1 + rnd.IntN(2)), Age: attendance.Millis(rnd.IntN(900_000)), Recorded: rnd.IntN(4) == 0,
				},
			})
		}
		if i%40 == 39 {
			now += 20 * attendance.DayMillis // keys expire, and history may be deleted
			commands = append(commands, attendance.Command{
				Principal: admin, Node: "n1", Body: attendance.Prune{Floor: now - 16*attendance.DayMillis, ThroughSeq: uint64(i * 2)},
			})
		}
		add(commands...)
	}
	return logs
}

// crasher counts hits of failpoints and ends the process at one.
type crasher struct {
	point string
	nth   int
	hits  map[string]int
}

func newCrasher(spec string) (*crasher, error) {
	c := &crasher{hits: map[string]int{}}
	if spec == "" {
		return c, nil
	}
	name, n, _ := strings.Cut(spec, ":")
	nth, err := strconv.Atoi(n)
	c.point, c.nth = name, nth
	return c, err
}

func (c *crasher) hit(name string) {
	c.hits[name]++
	if name == c.point && c.hits[name] == c.nth {
		os.Exit(crashExit) // without deferred calls, as in a crash
	}
}

// TestCrashChild is the child process. It does nothing in the parent, where the variable is not set.
func TestCrashChild(t *testing.T) {
	dir := os.Getenv(crashDir)
	if dir == "" {
		return
	}
	c, err := newCrasher(os.Getenv(crashPoint))
	if err != nil {
		t.Fatal(err)
	}
	logs := crashLog(t)
	if err := store.CleanIncoming(dir); err != nil {
		t.Fatal(err)
	}
	state, err := store.OpenState(filepath.Join(dir, "state.db"), store.Options{NoSync: true, MmapSize: 1 << 24, Failpoint: c.hit, Collect: 16})
	if err != nil {
		t.Fatal(err)
	}
	opts := fsm.Options{Halt: func(err error) { t.Fatal(err) }, Failpoint: c.hit}
	if os.Getenv(crashPoint) != eager {
		opts.Later = func(uint64) {}
	}
	machine := fsm.New(state, opts)
	adapter := &fsm.Raft{Machine: machine}
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	inmem := raft.NewInmemStore()
	// The first command has index 3: raft's own bootstrap entries come before.
	if err := inmem.StoreLogs(append([]*raft.Log{{Index: 1, Type: raft.LogNoop}}, logs...)); err != nil {
		t.Fatal(err)
	}
	if restore, err := fsm.CheckStart(state, true, inmem, snapshots); err != nil || restore {
		t.Fatalf("after a crash: restore %v, %v", restore, err)
	}
	applied := func() (n uint64) {
		if err := state.View(func(tx *store.ReadTx) error { n = tx.Meta().Applied; return nil }); err != nil {
			t.Fatal(err)
		}
		return n
	}
	// raft delivers the entries after its last snapshot again.
	next := 0
	for next < len(logs) && logs[next].Index <= applied() {
		next++
	}
	for next = max(0, next-5); next < len(logs); next += 3 {
		batch := logs[next:min(next+3, len(logs))]
		adapter.ApplyBatch(batch)
		if batch[len(batch)-1].Index%8 != 5 { // after a crash, other entries share a transaction
			if err := machine.Sync(); err != nil {
				t.Fatal(err)
			}
		}
		if next%30 == 0 {
			takeSnapshot(t, adapter, snapshots, logs[min(next+2, len(logs)-1)])
		}
		if next%60 == 57 && !restored(dir, next) {
			restoreNewest(t, adapter, snapshots)
			for next = 0; logs[next].Index <= applied(); next++ {
			}
			next -= 3
		}
	}
	if err := machine.Sync(); err != nil {
		t.Fatal(err)
	}
	hits := ""
	for name, n := range c.hits {
		hits += fmt.Sprintf("%s=%d\n", name, n)
	}
	if err := os.WriteFile(filepath.Join(dir, "hits"), []byte(hits), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := state.Close(); err != nil {
		t.Fatal(err)
	}
}

// restored reports whether the restore at a position was started before. A restore moves the state
// back, so it must run only once.
func restored(dir string, at int) bool {
	name := filepath.Join(dir, fmt.Sprint("restored-", at))
	if _, err := os.Stat(name); err == nil {
		return true
	}
	return os.WriteFile(name, nil, 0o600) != nil
}

func takeSnapshot(t *testing.T, adapter *fsm.Raft, snapshots raft.SnapshotStore, last *raft.Log) {
	t.Helper()
	snap, err := adapter.Snapshot()
	if errors.Is(err, fsm.ErrReplaying) {
		return // the next round tries again, as raft does
	}
	if err != nil {
		t.Fatal(err)
	}
	defer snap.Release()
	sink, err := snapshots.Create(raft.SnapshotVersionMax, last.Index, last.Term, raft.Configuration{}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := snap.Persist(sink); err != nil {
		t.Fatal(err)
	}
}

func restoreNewest(t *testing.T, adapter *fsm.Raft, snapshots raft.SnapshotStore) {
	t.Helper()
	list, err := snapshots.List()
	if err != nil || len(list) == 0 {
		t.Fatalf("snapshots: %v, %v", list, err)
	}
	_, in, err := snapshots.Open(list[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	if err := adapter.Restore(in); err != nil {
		t.Fatal(err)
	}
}

// runChild runs the child once and reports whether it reached the end. It kills the child after the
// given time, unless that is zero.
func runChild(t *testing.T, dir, point string, kill time.Duration) (finished bool) {
	t.Helper()
	cmd := exec.Command(os.Args[0], "-test.run=^TestCrashChild$", "-test.count=1")
	cmd.Env = append(os.Environ(), crashDir+"="+dir, crashPoint+"="+point)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if kill > 0 {
		timer := time.AfterFunc(kill, func() { _ = cmd.Process.Kill() }) // it may have ended by itself
		defer timer.Stop()
	}
	err := cmd.Wait()
	var exit *exec.ExitError
	switch {
	case err == nil:
		return true
	case errors.As(err, &exit) && (exit.ExitCode() == crashExit || exit.ExitCode() == -1):
		return false
	}
	t.Fatalf("child: %v\n%s", err, out.String())
	return false
}

// endState checks the files of a child that reached the end and returns the state hash.
func endState(t *testing.T, dir string) attendance.Hash {
	t.Helper()
	state, err := store.OpenState(filepath.Join(dir, "state.db"), store.Options{NoSync: true, MmapSize: 1 << 24})
	if err != nil {
		t.Fatal(err)
	}
	var hash attendance.Hash
	err = errors.Join(state.Check(), state.View(func(tx *store.ReadTx) error {
		var err error
		hash, err = tx.StateHash()
		return err
	}), state.Close())
	if err != nil {
		t.Fatal(err)
	}
	return hash
}

func TestCrashesDoNotChangeTheState(t *testing.T) {
	undisturbed := t.TempDir()
	if !runChild(t, undisturbed, "", 0) {
		t.Fatal("the undisturbed child did not reach the end")
	}
	want := endState(t, undisturbed)
	if dir := t.TempDir(); !runChild(t, dir, eager, 0) || endState(t, dir) != want {
		t.Error("the state depends on which entries share a transaction")
	}
	counted, err := os.ReadFile(filepath.Join(undisturbed, "hits"))
	if err != nil {
		t.Fatal(err)
	}
	const kills = 8
	points := 0
	for line := range strings.Lines(string(counted)) {
		name, n, _ := strings.Cut(strings.TrimSpace(line), "=")
		hits, err := strconv.Atoi(n)
		if err != nil {
			t.Fatal(err)
		}
		// Test the first hits, and fewer of the later ones.
		for nth := 1; nth <= hits; nth += 1 + nth/2 {
			points++
			t.Run(fmt.Sprintf("%s:%d", name, nth), func(t *testing.T) {
				t.Parallel()
				dir := t.TempDir()
				if runChild(t, dir, fmt.Sprintf("%s:%d", name, nth), 0) {
					t.Fatal("the failpoint was not reached")
				}
				if !runChild(t, dir, "", 0) {
					t.Fatal("the second run did not reach the end")
				}
				if got := endState(t, dir); got != want {
					t.Errorf("state %s, want %s", got, want)
				}
			})
		}
	}
	if points < 25 {
		t.Errorf("only %d failpoints: some are missing", points)
	}
	for i := range kills {
		t.Run(fmt.Sprint("kill-", i), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			kill := time.Duration(15+9*i) * time.Millisecond
			for range 50 {
				if runChild(t, dir, "", kill) {
					if got := endState(t, dir); got != want {
						t.Errorf("state %s, want %s", got, want)
					}
					return
				}
				kill += kill/4 + 10*time.Millisecond // so that each run gets further, also on a slow machine
			}
			t.Fatal("the child did not reach the end")
		})
	}
}
