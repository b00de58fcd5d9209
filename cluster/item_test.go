package cluster

import (
	"bytes"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestLargestItemsReachAllNodesAndSurviveARestore(t *testing.T) {
	t.Parallel()
	value := bytes.Repeat([]byte{7}, attendance.MaxItemBytes)
	put := func(g *group, n *Node, name string) {
		command := n.system(attendance.PutItem{Name: name, Value: value})
		command.Key = name
		r, err := n.Propose(g.ctx(), Request{Command: command, ReceivedAt: time.Now()})
		if err != nil || r.Outcome.Status != attendance.DoneStatus {
			t.Errorf("%s: %+v, %v", name, r.Outcome, err)
		}
	}
	start := func(size int) *group {
		g := newGroup(t, size)
		g.startAll()
		return g
	}
	old := start(3)
	var wg sync.WaitGroup
	for _, n := range old.nodes {
		wg.Go(func() { put(old, n, n.Name()) })
	}
	old.checkIn(0, 1, "between the items")
	wg.Wait()
	old.awaitEqual(0, len(old.nodes))

	g := start(1)
	put(g, g.nodes[0], "own") // the cluster stays empty
	if _, err := g.nodes[0].Restore(g.ctx(), bytes.NewReader(backupNode(t, old.nodes[0])), "test"); err != nil {
		t.Fatal(err)
	}
	err := g.nodes[0].state.View(func(tx *store.ReadTx) error {
		item, err := tx.Item("n2")
		if names := tx.ItemNames(""); len(names) != 3 || !bytes.Equal(item.Value, value) {
			t.Errorf("items %q, n2 has %d bytes", names, len(item.Value))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
