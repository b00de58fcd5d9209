package cluster

import (
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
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

// stopWithLongLog stops all nodes, and configures them to count their log as long from the given number of entries on.
func (g *group) stopWithLongLog(entries uint64) {
	for i := range g.nodes {
		g.stop(i)
		g.configs[i].Snapshots.Entries = entries
	}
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

func TestLongLogGetsASnapshotAfterTheStart(t *testing.T) {
	t.Parallel()
	for _, size := range []int{1, 3} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			t.Parallel()
			g := newGroup(t, size)
			g.startAll()
			results := g.passGate(0)
			g.awaitEqual(0, size)
			last := g.nodes[0].Applied()
			g.stopWithLongLog(gateEntries)

			g.startAll()
			for _, n := range g.nodes {
				g.await("a snapshot", func() bool { return n.snapshotIndex() >= last })
			}
			if voters := g.nodes[0].Status().Nodes; len(voters) != size {
				t.Errorf("members: %+v", voters)
			}
			g.rebuildState(0)
			g.wantGatePassed(0, results)
		})
	}
}

func TestLongLogWaitsForRoomOnTheDisk(t *testing.T) {
	t.Parallel()
	free, disk := diskSpace(1)
	g := newGroup(t, 1, noSeeds, disk)
	g.startAll()
	results := g.passGate(0)
	g.stopWithLongLog(gateEntries)

	free[0].Store(defaultMinFree>>20 + 1)
	g.start(0)
	g.wantGatePassed(0, results)
	n := g.nodes[0]
	if n.hasSnapshotRoom(logs.NewLimit(time.Now)) || n.snapshot() || n.snapshotIndex() != 0 {
		t.Error("a snapshot takes the room that check-ins need")
	}
	free[0].Store(1 << 10)
	g.await("a snapshot", func() bool { return n.snapshotIndex() > 0 })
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
