package cluster

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

func (g *group) do(i int, body attendance.Body) attendance.Outcome {
	g.t.Helper()
	request := Request{Command: g.nodes[i].system(body)}
	request.Command.Key = body.Op().String()
	r, err := g.nodes[i].Propose(g.ctx(), request)
	if err != nil || r.Outcome.Status != attendance.DoneStatus {
		g.t.Fatalf("%s: %+v, %v", body.Op(), r.Outcome, err)
	}
	return r.Outcome
}

func (g *group) awaitPurge(i int) {
	g.t.Helper()
	g.await("the node has purged its files", func() bool {
		index, err := g.nodes[i].nodeDB.Purged()
		return err == nil && index > 0
	})
}

// filesWith stops a node and returns its files that contain a text. It unpacks the snapshots.
func (g *group) filesWith(i int, text string) []string {
	g.t.Helper()
	g.stop(i)
	dir := g.configs[i].DataDir
	for _, path := range scratch.Grep(g.t, filepath.Join(dir, datadir.Snapshots), []byte("HADIRBK1")) {
		snapshot, err := os.ReadFile(path)
		if err == nil {
			_, _, err = store.Receive(g.ctx(), bytes.NewReader(snapshot), dir, store.Options{})
		}
		if err != nil {
			g.t.Fatal(err)
		}
	}
	return scratch.Grep(g.t, dir, []byte(text))
}

func TestErasedNameLeavesTheFilesOfEveryNode(t *testing.T) {
	t.Parallel()
	const name = "zulaikha"
	g := newGroup(t, 3)
	g.startAll()
	leader := g.leader()
	away, other := (leader+1)%3, (leader+2)%3
	user := g.do(leader, attendance.PutUser{Name: name, Email: name + "@x.id", Role: attendance.Student}).ID
	g.awaitEqual(leader, 3)
	created := g.nodes[leader].Applied()
	for _, n := range g.nodes {
		g.await("a snapshot with the name", n.snapshot)
	}
	if files := g.filesWith(away, name); len(files) != 3 {
		t.Fatalf("want the name in state, snapshot and log: %v", files)
	}
	stop := g.load(leader, other)
	g.do(other, attendance.EraseUser{UserID: user})
	g.awaitPurge(leader)
	g.awaitPurge(other)
	stop()
	g.start(away)
	g.awaitPurge(away)
	g.awaitEqual(leader, 3)
	for i := range g.nodes {
		if first, err := g.nodes[i].logs.FirstIndex(); err != nil || (first != 0 && first <= created) {
			t.Errorf("the log of n%d begins with entry %d: %v", i+1, first, err)
		}
		files := slices.DeleteFunc(g.filesWith(i, name), func(path string) bool {
			return g.configs[i].BoltLog && filepath.Base(path) == datadir.Log // its free pages; see LogStore.Purge
		})
		if len(files) > 0 {
			t.Errorf("the name is in %v", files)
		}
	}
	g.startAll()
	g.checkIn(away, 1, "after the restart")
	g.awaitEqual(away, 3)
}

func TestInterruptedPurgeEndsWithoutAnotherCommand(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1)
	g.startAll()
	g.do(0, attendance.DeactivateUser{UserID: 2})
	g.do(0, attendance.EraseUser{UserID: 2})
	g.awaitPurge(0)
	if err := g.nodes[0].nodeDB.SetPurged(0); err != nil {
		t.Fatal(err)
	}
	g.stop(0)
	g.start(0)
	g.awaitPurge(0)
}

func TestExpiredCoordinatesLeaveTheFilesOfTheNode(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1)
	g.startAll()
	l := attendance.Location{Known: true, LatE7: -62_009_123, LonE7: 1_068_451_456}
	var latitude attendance.Writer // as both protobuf and the canonical encoding have it
	latitude.Int(int64(l.LatE7))
	request := Request{Command: g.nodes[0].system(attendance.CheckIn{UserID: 1, Kind: attendance.In, Location: l}), ReceivedAt: time.Now()}
	g.await("the cluster has the newest level", func() bool {
		m, err := g.nodes[0].meta()
		return err == nil && m.Level == attendance.Level
	})
	if _, err := g.nodes[0].Propose(g.ctx(), request); err != nil {
		t.Fatal(err)
	}
	if files := g.filesWith(0, string(latitude.Data())); len(files) < 2 {
		t.Fatalf("want the latitude in state and log: %v", files)
	}
	g.configs[0].Clock = skewedClock{by: attendance.CoordinateDays * 24 * time.Hour}
	g.configs[0].Synchronized = func() bool { return true } // By the clock alone nothing expires after such a gap.
	g.start(0)
	g.awaitPurge(0)
	if files := g.filesWith(0, string(latitude.Data())); len(files) > 0 {
		t.Errorf("the latitude is in %v", files)
	}
}

func TestLeaderDeletesOldSchoolYears(t *testing.T) {
	t.Parallel()
	const key, day = "key of an old check-in", 24 * time.Hour
	g := newGroup(t, 1)
	g.startAll()
	params := attendance.DefaultParams()
	params.KeepYears = 3
	g.do(0, attendance.SetParams{Params: params})
	last := g.checkIn(0, 1, key).Outcome.Seq
	g.configs[0].Synchronized = func() bool { return true }
	for _, later := range []time.Duration{5 * 365 * day, 7 * day, 7 * day} { // a school year may end in one of the weeks
		g.stop(0)
		before, _ := g.configs[0].Clock.(skewedClock)
		g.configs[0].Clock = skewedClock{by: before.by + later}
		g.start(0)
		g.await("the leader has pruned", func() (done bool) {
			err := g.nodes[0].state.View(func(tx *store.ReadTx) error {
				due, err := tx.PruneDue(tx.DayAt(attendance.MillisOf(g.configs[0].Clock.Now())))
				done = !due
				return err
			})
			return err == nil && done
		})
	}
	g.awaitPurge(0)
	if m, err := g.nodes[0].meta(); err != nil || m.FirstSeq != last+1 {
		t.Errorf("first event %d, want %d: %v", m.FirstSeq, last+1, err)
	}
	if files := g.filesWith(0, key); len(files) > 0 {
		t.Errorf("the check-in is in %v", files)
	}
}

// purgedGroup returns three nodes after an erasure that all have purged, or all but a follower that is away.
func purgedGroup(t *testing.T, away bool) (g *group, leader, follower int) {
	t.Helper()
	g = newGroup(t, 3)
	g.startAll()
	leader = g.leader()
	follower = (leader + 1) % 3
	g.do(leader, attendance.DeactivateUser{UserID: 2})
	g.awaitEqual(leader, 3)
	if away {
		g.stop(follower)
	}
	g.do(leader, attendance.EraseUser{UserID: 2})
	for i, n := range g.nodes {
		if n != nil {
			g.awaitPurge(i)
		}
	}
	return g, leader, follower
}

// After a start raft takes no snapshot until it gets an entry, and a follower gets none without an election.
func TestInterruptedPurgeOfAFollowerEnds(t *testing.T) {
	t.Parallel()
	g, leader, follower := purgedGroup(t, false)
	g.await("a snapshot of the whole log", func() bool {
		n := g.nodes[follower]
		return n.snapshot() && n.snapshotIndex() == g.nodes[leader].raft.LastIndex()
	})
	g.stop(follower)
	own, err := store.OpenNode(filepath.Join(g.configs[follower].DataDir, datadir.Node), g.configs[follower].Rand)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(own.SetPurged(0), own.Close()); err != nil { // it has stopped before the last step
		t.Fatal(err)
	}

	var failed atomic.Bool
	g.configs[follower].Log = slog.New(logHook{hook: func(m string) {
		failed.CompareAndSwap(false, m == "cannot purge deleted data yet")
	}})
	g.start(follower)
	g.await("an attempt to purge", func() bool {
		index, err := g.nodes[follower].nodeDB.Purged()
		return failed.Load() || (err == nil && index > 0)
	})
	if list := g.snapshotDirs(follower); failed.Load() || len(list) != 1 {
		t.Fatalf("the purge has failed: %v; snapshots: %v", failed.Load(), list)
	}
	g.rebuildState(follower)
}

func (g *group) snapshotDirs(i int) []string {
	g.t.Helper()
	dirs, err := filepath.Glob(filepath.Join(g.configs[i].DataDir, datadir.Snapshots, "*"))
	if err != nil {
		g.t.Fatal(err)
	}
	return dirs
}

// rebuildState checks that snapshot and log of a node lead to the state of the others.
func (g *group) rebuildState(i int) {
	g.t.Helper()
	g.stop(i)
	if err := os.Remove(filepath.Join(g.configs[i].DataDir, datadir.State)); err != nil {
		g.t.Fatal(err)
	}
	g.start(i)
	g.checkIn(i, 3, "after the rebuild")
	g.awaitEqual(i, len(g.nodes))
}
