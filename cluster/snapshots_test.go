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

func TestLongLogIsCountedInEntriesAndBytes(t *testing.T) {
	t.Parallel()
	p := SnapshotPolicy{}.orDefault()
	const checkIn = 115 // bytes
	const school, university = 890e6, 24e9
	for what, c := range map[string]struct {
		entries      uint64
		grown, state int64
		lull, want   bool
	}{
		"nothing in a lull":       {0, 0, school, true, false},
		"a morning, in a lull":    {1500, 1500 * checkIn, school, true, false},
		"a day, in a lull":        {3000, 3000 * checkIn, school, true, true},
		"a day, in the rush":      {3000, 3000 * checkIn, school, false, false},
		"a rush without an end":   {10_240, 10_240 * checkIn, school, false, true},
		"a year in batches":       {2400, 600_000 * checkIn, school, false, true},
		"a university, in a rush": {40_000, 40_000 * checkIn, university, false, false},
		"a university, in a lull": {40_000, 40_000 * checkIn, university, true, true},
	} {
		if got := p.isLong(c.entries, c.grown, c.state, c.lull); got != c.want {
			t.Errorf("%s: %v", what, got)
		}
	}
}

func TestAnEntryEndsALull(t *testing.T) {
	t.Parallel()
	var g growth
	for range lullAfter / snapshotEvery {
		g.note(0)
	}
	if g.idle != lullAfter {
		t.Errorf("idle for %s", g.idle)
	}
	g.note(100)
	if g.idle != 0 || g.bytes != 100 {
		t.Errorf("after an entry: %+v", g)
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
