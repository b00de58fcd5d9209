package cluster

import (
	"fmt"
	"path/filepath"
	"testing"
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
