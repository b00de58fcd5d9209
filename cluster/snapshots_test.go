package cluster

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"hadir/attendance"
)

func TestSnapshotPolicy(t *testing.T) {
	t.Parallel()
	p := SnapshotPolicy{}.orDefault()
	for what, c := range map[string]struct {
		grown, state int64
		want         bool
	}{
		"nothing":                 {0, 1 << 30, false},
		"little beside a little":  {1 << 20, 1 << 20, false},
		"the minimum":             {32 << 20, 1 << 20, true},
		"a little beside a lot":   {100 << 20, 1 << 30, false},
		"half of it":              {512 << 20, 1 << 30, true},
		"half of ten million":     {3 << 30, 6 << 30, true},
		"not half of ten million": {2 << 30, 6 << 30, false},
	} {
		if got := p.due(c.grown, c.state); got != c.want {
			t.Errorf("%s: %v", what, got)
		}
	}
}

type snapshotCounter struct {
	noObserver
	taken *atomic.Int32
}

func (s snapshotCounter) Snapshotted(time.Duration) { s.taken.Add(1) }

// frequentSnapshots takes a snapshot after a few entries and keeps few entries before it.
func frequentSnapshots(taken *atomic.Int32) func(int, *Config) {
	return func(i int, c *Config) {
		fastPromotion(i, c)
		c.Snapshots = SnapshotPolicy{Share: 1e-9, MinGrowth: 4 << 10, Trailing: 8}
		c.Observe = snapshotCounter{taken: taken}
	}
}

func TestFollowerBehindTheLogGetsASnapshotUnderLoad(t *testing.T) {
	t.Parallel()
	var taken atomic.Int32
	g := newGroup(t, 3, frequentSnapshots(&taken))
	g.startAll()
	leader := g.leader()
	away, other := (leader+1)%3, (leader+2)%3
	g.stop(away)
	stop := g.load(leader, other)
	behind := g.nodes[leader].Applied()
	before := taken.Load()
	g.await("the leader has deleted entries that the follower needs", func() bool {
		first, err := g.nodes[leader].logs.FirstIndex()
		return err == nil && first > behind+1 && taken.Load() >= before+2
	})
	var installed atomic.Int32
	g.configs[away].Log = slog.New(logHook{hook: func(m string) {
		if m == "Installed remote snapshot" {
			installed.Add(1)
		}
	}})
	g.start(away)
	g.await("the follower has caught up under load", func() bool {
		return g.nodes[away].member() && g.nodes[away].Applied() > g.nodes[leader].Applied()-200 && !g.nodes[away].Freshness().Stale
	})
	if applied := g.nodes[away].Applied(); applied <= behind {
		t.Errorf("the follower is fresh at entry %d, and has missed those after %d", applied, behind)
	}
	// The new state is in use before raft has cleared its log and reports the snapshot.
	g.await("the follower has installed a snapshot", func() bool { return installed.Load() > 0 })
	if n := stop(); n == 0 {
		t.Error("nothing was decided under load")
	}
	r := g.checkIn(away, 1, "through the follower")
	if r.Outcome.Status != attendance.AcceptedStatus {
		t.Errorf("%+v", r.Outcome)
	}
	g.awaitEqual(away, 3)
	// A wiped node needs a snapshot, too.
	stop = g.load(leader, other)
	g.wipe(away)
	g.awaitVoters(leader, "n1", "n2", "n3")
	g.await("the new server is a voter", func() bool { return g.nodes[away].isVoter(leader, g) })
	stop()
	g.awaitEqual(leader, 3)
}

// TestSnapshotIsTakenAtStartWhenDue restarts a node with a policy that makes a snapshot due.
func TestSnapshotIsTakenAtStartWhenDue(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds, func(_ int, c *Config) { c.Snapshots = SnapshotPolicy{MinGrowth: 1 << 30} })
	g.startAll()
	for i := range 30 {
		g.checkIn(0, uint64(i%9+1), fmt.Sprint("k", i))
	}
	g.stop(0)
	g.configs[0].Snapshots = SnapshotPolicy{MinGrowth: 1 << 10, Share: 1e-9}
	g.start(0)
	g.await("a snapshot", func() bool { // an incomplete one ends in .tmp
		list, err := filepath.Glob(filepath.Join(g.configs[0].DataDir, "snapshots", "*[0-9]", "state.bin"))
		return err == nil && len(list) > 0
	})
}

func TestLogSinceTheSnapshotIsMeasured(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds, func(i int, c *Config) { c.Snapshots.Trailing = 2 })
	g.startAll()
	n := g.nodes[0]
	g.checkIn(0, 1, "k1")
	grown := n.logSinceSnapshot()
	if grown == 0 || uint64(grown) > n.logs.Written() {
		t.Errorf("%d bytes of log, %d written", grown, n.logs.Written())
	}
	if !n.snapshot() {
		t.Fatal("no snapshot")
	}
	if now := n.logSinceSnapshot(); now >= grown || now > 1000 {
		t.Errorf("%d bytes after the snapshot, %d before it", now, grown)
	}
}
