package cluster

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/store"
)

// gateEntries is how many entries passGate adds.
const gateEntries = 40

// passGate sends check-ins as a gate does, each in an entry of its own.
func (g *group) passGate(i int) (results []Result) {
	g.t.Helper()
	for k := range gateEntries {
		results = append(results, g.checkIn(i, uint64(k%9+1), fmt.Sprint("gate", k)))
	}
	return results
}

// wantGatePassed checks that a node still has each decision of passGate.
func (g *group) wantGatePassed(i int, before []Result) {
	g.t.Helper()
	for k, r := range g.passGate(i) {
		if !r.Outcome.Replayed || r.Outcome.Seq != before[k].Outcome.Seq {
			g.t.Errorf("check-in %d: %+v, was %+v", k, r.Outcome, before[k].Outcome)
		}
	}
}

// laterClock is the system's clock after a time that a test has skipped.
type laterClock struct {
	clock.System
	skipped atomic.Int64
}

func (c *laterClock) Now() time.Time { return time.Now().Add(time.Duration(c.skipped.Load())) }

func TestManyEntriesMakeASnapshotDue(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	g.stop(0) // The first start counts as a lull, in which fewer entries make a snapshot due.

	g.configs[0].Snapshots.Entries = gateEntries
	g.start(0)
	g.passGate(0)
	g.await("a snapshot", func() bool { return g.nodes[0].snapshotIndex() >= gateEntries })
}

func TestStartAfterANightIsALull(t *testing.T) {
	t.Parallel()
	later := new(laterClock)
	g := newGroup(t, 1, noSeeds, func(_ int, c *Config) { c.Clock = later })
	g.startAll()
	g.passGate(0)
	g.stop(0)

	g.configs[0].Snapshots.Entries = 4 * gateEntries // The first start was also a lull, so the limit begins here.
	g.start(0)
	if g.nodes[0].rested {
		t.Error("a restart within the rush counts as a lull")
	}

	g.stop(0)
	later.skipped.Store(int64(12 * time.Hour))
	g.start(0)
	g.await("a snapshot", func() bool { return g.nodes[0].snapshotIndex() >= gateEntries })
}

// changeState changes the state.db of a stopped node.
func (g *group) changeState(i int, change func(*store.Tx) error) {
	g.t.Helper()
	state, err := store.OpenState(filepath.Join(g.configs[i].DataDir, datadir.State), store.Options{})
	if err != nil {
		g.t.Fatal(err)
	}
	if err := errors.Join(state.Update(change), state.Close()); err != nil {
		g.t.Fatal(err)
	}
}

// stopAsOlder stops all nodes as if they had run an older binary that let the log grow. entries makes that log long.
func (g *group) stopAsOlder(entries uint64) {
	g.t.Helper()
	for i := range g.nodes {
		g.stop(i)
	}
	for i := range g.nodes {
		g.configs[i].Snapshots.Entries = entries
		g.changeState(i, func(tx *store.Tx) error {
			tx.SetMeta(func(m *store.Meta) { m.Level = attendance.BoundedLogLevel - 1 })
			return nil
		})
	}
}

// coveredAtStart opens the files of a stopped node as a start does, and returns the index of its newest snapshot.
func (g *group) coveredAtStart(i int) uint64 {
	g.t.Helper()
	n := g.openFiles(i)
	n.coverOldLog()
	covered := n.snapshotIndex()
	if err := n.close(); err != nil {
		g.t.Fatal(err)
	}
	return covered
}

// openFiles returns a node with open files, of which nothing runs.
func (g *group) openFiles(i int) *Node {
	g.t.Helper()
	n := &Node{
		cfg: g.configs[i], clock: clock.System{}, log: g.configs[i].Log, identity: new(identity),
		membership: newMembership(clock.System{}), replica: new(replica),
		tasks: tasks{life: g.t.Context(), end: func() {}},
	}
	if err := n.cfg.check(); err != nil {
		g.t.Fatal(err)
	}
	restore, _, err := n.openFiles()
	if err != nil || restore {
		g.t.Fatal(restore, err)
	}
	return n
}

func TestFirstStartSnapshotsTheLongLogOfAnOlderBinary(t *testing.T) {
	t.Parallel()
	for _, size := range []int{1, 3} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			t.Parallel()
			g := newGroup(t, size)
			g.startAll()
			results := g.passGate(0)
			g.awaitEqual(0, size)
			last := g.nodes[0].Applied()
			g.stopAsOlder(gateEntries)

			for i := range size {
				g.start(i)
				if covered := g.nodes[i].snapshotIndex(); covered < last {
					t.Fatalf("n%d: snapshot up to %d of %d", i+1, covered, last)
				}
				g.stop(i)
			}

			g.startAll()
			if voters := g.nodes[0].Status().Nodes; len(voters) != size {
				t.Errorf("members: %+v", voters)
			}
			g.rebuildState(0)
			g.wantGatePassed(0, results)
		})
	}
}

// After a power cut in a rush, the log costs far less than a snapshot.
func TestStartTakesNoSnapshotOfItsOwnLongLog(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	g.passGate(0)
	g.stop(0)

	g.configs[0].Snapshots.Entries = 1
	if covered := g.coveredAtStart(0); covered != 0 {
		t.Errorf("the start has waited for a snapshot up to %d", covered)
	}
}

func TestOlderLogOfFewLargeEntriesIsCovered(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	for i := range 8 {
		put := attendance.PutItem{Name: fmt.Sprint("large", i), Value: make([]byte, 4*bytesPerEntry)}
		request := Request{Command: attendance.SystemCommand("n1", "", put)}
		if _, err := g.nodes[0].Propose(g.ctx(), request); err != nil {
			t.Fatal(err)
		}
	}
	last := g.nodes[0].Applied()

	g.stopAsOlder(last + 64)
	if covered := g.coveredAtStart(0); covered != 0 {
		t.Errorf("a short log is covered up to %d", covered)
	}
	g.stopAsOlder(last + 16)
	if covered := g.coveredAtStart(0); covered < last {
		t.Errorf("snapshot up to %d of %d", covered, last)
	}
}

func TestOlderLogIsCoveredAfterTheMembersHaveChanged(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	leader := g.leader()
	n, gone := g.nodes[leader], g.nodes[(leader+1)%3]
	g.passGate(leader)
	if !n.snapshot() {
		t.Fatal("no snapshot")
	}
	g.stop((leader + 1) % 3)
	if err := n.wait(n.raft.RemoveServer(raft.ServerID(gone.self), 0, 0)); err != nil {
		t.Fatal(err)
	}
	g.checkIn(leader, 1, "after the removal")
	g.stopAsOlder(1)

	g.start(leader)
	list, err := g.nodes[leader].snapshots.List()
	if err != nil || list[0].Index < n.Applied() || len(list[0].Configuration.Servers) != 2 {
		t.Errorf("snapshots: %+v, %v", list, err)
	}
}

func TestWrongMembersInTheStateReachNoSnapshot(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	results := g.passGate(0)
	g.stopAsOlder(gateEntries)
	g.changeState(0, func(tx *store.Tx) error {
		other := raft.Server{ID: "other", Address: "127.0.0.1:1"}
		return tx.PutConfiguration(raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{other}}))
	})

	if covered := g.coveredAtStart(0); covered != 0 {
		t.Fatalf("snapshot up to %d", covered)
	}
	g.start(0)
	g.wantGatePassed(0, results)
}

func TestLongLogWaitsForRoomOnTheDisk(t *testing.T) {
	t.Parallel()
	free, disk := diskSpace(1)
	g := newGroup(t, 1, noSeeds, disk)
	g.startAll()
	results := g.passGate(0)
	g.stopAsOlder(gateEntries)

	free[0].Store(defaultMinFree>>20 + 1)
	g.start(0)
	g.wantGatePassed(0, results)
	n := g.nodes[0]
	if n.shortensStart(growth{}, logs.NewLimit(time.Now)) || n.snapshotIndex() != 0 {
		t.Error("a snapshot takes the room that check-ins need")
	}
	free[0].Store(1 << 10)
	g.await("a snapshot", func() bool { return n.snapshotIndex() > 0 })
}

func TestLongLogKeepsARollbackPossible(t *testing.T) {
	t.Parallel()
	g, _ := migratedNode(t)
	g.start(0)
	g.passGate(0)
	g.stopAsOlder(1)

	g.start(0)
	g.checkIn(0, 1, "after the start")
	n := g.nodes[0]
	if n.shortensStart(growth{}, logs.NewLimit(time.Now)) || n.snapshotIndex() != 0 || !g.keepsWayBack() {
		t.Error("the number of entries ends the way back")
	}
}

func TestStartLeavesTheChecksumOfACoveredSnapshotForLater(t *testing.T) {
	t.Parallel()
	g := purgedNode(t)
	g.stop(0)
	g.damageSnapshot(0, snapshotDamages["flipped bit"])

	n := g.openFiles(0)
	n.verifySnapshot()
	if !n.snapshots.unreadable.Load() {
		t.Error("the start has read the whole snapshot and replaced it")
	}
	if err := n.close(); err != nil {
		t.Error(err)
	}
}

func TestDamagedSnapshotIsReplacedOnceTheDiskHasRoom(t *testing.T) {
	t.Parallel()
	g := purgedNode(t)
	g.stop(0)
	damaged := g.damageSnapshot(0, snapshotDamages["flipped bit"])
	free, disk := diskSpace(1)
	disk(0, &g.configs[0])
	free[0].Store(1)
	failure := &awaitedLine{text: "cannot replace"}
	g.configs[0].Log = slog.New(slog.NewTextHandler(failure, nil))

	g.start(0)
	g.await("the first attempt fails", failure.seen.Load)
	free[0].Store(1 << 10)
	g.awaitReplaced(0, damaged)
}

// awaitedLine is a log that notes whether a text was written.
type awaitedLine struct {
	text string
	seen atomic.Bool
}

func (l *awaitedLine) Write(p []byte) (int, error) {
	if strings.Contains(string(p), l.text) {
		l.seen.Store(true)
	}
	return len(p), nil
}

func TestNodeIsStartingUntilItIsUpToDateOrLeftAlone(t *testing.T) {
	t.Parallel()
	later := new(laterClock)
	g := newGroup(t, 3, func(_ int, c *Config) { c.Clock = later })
	g.startAll()
	g.await("the start ends", func() bool { return !g.nodes[0].Status().Fresh.Stale })
	if g.nodes[0].Status().Starting {
		t.Error("a node that is up to date is starting")
	}
	for i := range g.nodes {
		g.stop(i)
	}

	g.configs[0].RaftMultiplier = 20
	g.start(0)
	if !g.nodes[0].Status().Starting {
		t.Error("a new process is not starting")
	}
	later.skipped.Store(int64(20 * startAlone))
	if g.nodes[0].Status().Starting {
		t.Error("a node without the others is still starting")
	}
}

func TestStalledNodeIsNotStarting(t *testing.T) {
	t.Parallel()
	n := &Node{
		cfg: Config{Clock: clock.System{}, RaftMultiplier: 100}, clock: clock.System{}, identity: new(identity),
		membership: newMembership(clock.System{}), tasks: tasks{started: time.Now()},
	}
	n.self = "n1"
	if !n.isStarting() {
		t.Error("a new process is not starting")
	}
	n.stall.swap(StallUndecided)
	if n.isStarting() {
		t.Error("the start hides a stall")
	}
}
