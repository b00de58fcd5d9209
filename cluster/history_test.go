package cluster

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// revertedGroup returns three stopped nodes. Only n3 has three check-ins, because the disks of n1 and n2 were reverted.
func revertedGroup(t *testing.T) (g *group, kept store.Meta) {
	t.Helper()
	g = newGroup(t, 3)
	g.startAll()
	for i := range g.nodes {
		g.stop(i)
	}
	copies := []string{scratch.Dir(t), scratch.Dir(t)}
	for i, dir := range copies {
		if err := os.CopyFS(dir, os.DirFS(g.configs[i].DataDir)); err != nil {
			t.Fatal(err)
		}
	}

	g.startAll()
	for user := range uint64(3) {
		g.checkIn(2, user+4, fmt.Sprint("kept-", user))
	}
	g.await("n3 has the check-ins", func() bool { return metaOf(t, g.nodes[2]).Records == 3 })
	kept = metaOf(t, g.nodes[2])
	for i := range g.nodes {
		g.stop(i)
	}
	for i, dir := range copies {
		g.configs[i].DataDir = dir
	}
	return g, kept
}

func TestRevertedMajorityReplacesNoHistory(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(*group){
		"it decides": func(g *group) { g.checkIn(0, 1, "other") },
		"it cuts its log": func(g *group) {
			for i := range 20 {
				g.checkIn(0, 1, fmt.Sprint("other-", i))
			}
			g.do(0, attendance.DeactivateUser{UserID: 2})
			g.do(0, attendance.EraseUser{UserID: 2})
			g.awaitPurge(0)
			g.awaitPurge(1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, kept := revertedGroup(t)
			g.start(0)
			g.start(1)
			meanwhile(g)

			for range 2 { // A restart finds the contradiction again.
				g.start(2)
				for i, want := range [][]string{{"n3"}, {"n3"}, {"n1", "n2"}} {
					g.await("the report", func() bool { return slices.Equal(g.nodes[i].Status().Diverged(), want) })
				}
				g.checkIn(1, 9, "the majority continues")
				g.await("n3 is excluded", func() bool { return g.nodes[2].Status().Excluded })
				if m := metaOf(t, g.nodes[2]); m.Chain != kept.Chain {
					t.Errorf("n3 has %d events, had %d; status %+v", m.Seq, kept.Seq, g.nodes[2].Status())
				}

				g.stop(2)
				for _, n := range g.nodes[:2] {
					g.await("the report ends", func() bool { return len(n.Status().Diverged()) == 0 })
				}
			}

			// The operator keeps the history of n3.
			if _, err := offline.Recover(t.Context(), recoverConfig(t, g.configs[2].DataDir)); err != nil {
				t.Fatal(err)
			}
			g.start(2)
			if r := g.checkIn(2, 4, "kept-0"); !r.Outcome.Replayed || len(g.nodes[2].Status().Diverged()) > 0 {
				t.Errorf("after the recovery: %+v, %+v", r.Outcome, g.nodes[2].Status().Refusals)
			}
		})
	}
}

func TestOnlyACurrentLeaderWithOtherEntriesIsRefused(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1)
	g.startAll()
	n := g.nodes[0]
	own := n.position.Load().applied
	for name, c := range map[string]struct {
		term    uint64
		entry   entryID
		refused bool
	}{
		"the applied entry":            {own.term, own, false},
		"an earlier entry":             {own.term + 1, entryID{own.index - 1, own.term}, false},
		"another earlier entry":        {own.term + 1, entryID{own.index - 1, own.term - 1}, true},
		"a later entry":                {own.term + 1, entryID{own.index + 1, own.term + 1}, false},
		"a deposed leader":             {own.term - 1, entryID{own.index, own.term - 1}, false},
		"another entry at that index":  {own.term + 1, entryID{own.index, own.term + 1}, true},
		"a later term at lower index":  {own.term + 1, entryID{own.index - 1, own.term + 1}, true},
		"an older term at later index": {own.term + 1, entryID{own.index + 1, own.term - 1}, true},
	} {
		for _, req := range []*raft.AppendEntriesRequest{
			{Term: c.term, PrevLogEntry: c.entry.index, PrevLogTerm: c.entry.term},
			{Term: c.term, Entries: []*raft.Log{{Index: c.entry.index, Term: c.entry.term}}},
		} {
			if err := n.checkEntries(req); (err != nil) != c.refused {
				t.Errorf("%s: %v, want refused: %t", name, err, c.refused)
			}
		}
	}
}

func TestOnlyProofContradictsAPosition(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1)
	g.startAll()
	n := g.nodes[0]
	earlier := *n.position.Load()
	g.do(0, attendance.DeactivateUser{UserID: 2})
	g.do(0, attendance.EraseUser{UserID: 2})
	g.awaitPurge(0)
	own := *n.position.Load()
	later, other := entryID{own.applied.index + 100, own.applied.term}, attendance.Hash{1}

	for name, c := range map[string]struct {
		peer position
		want bool
	}{
		"no report":                {position{}, false},
		"behind an erasure":        {earlier, false},
		"ahead":                    {position{later, own.epoch, own.seq + 1, other}, false},
		"restored":                 {position{later, own.epoch + 1, earlier.seq, other}, false},
		"other events":             {position{earlier.applied, own.epoch, earlier.seq, other}, true},
		"other events in an entry": {position{earlier.applied, own.epoch, 1, other}, true},
		"more events":              {position{earlier.applied, own.epoch, own.seq + 1, other}, true},
	} {
		report, err := decodeHistoryReport(historyReport{position: c.peer}.encode())
		if err != nil {
			t.Fatal(err)
		}
		if got := n.refutes(report.position); got != c.want {
			t.Errorf("%s: %t, want %t", name, got, c.want)
		}
	}
}
