package cluster

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

func TestFounderThatWasRenamedHaltsAndContinuesUnderItsName(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	renamed := g.configs[0]
	own, err := store.OpenNode(filepath.Join(renamed.DataDir, datadir.Node), renamed.Rand)
	if err != nil {
		t.Fatal(err)
	}
	set := raft.Configuration{Servers: []raft.Server{{
		ID: raft.ServerID(transport.ServerID("n1", own.Incarnation())), Address: raft.ServerAddress(renamed.PeerAddr),
	}}}
	if err := errors.Join(saveFounders(own, set), own.SetCluster(clusterIDOf(hashOf(set))), own.Close()); err != nil {
		t.Fatal(err)
	}

	halted := make(chan error, 1)
	renamed.Name = "lab-pc"
	renamed.Halt = func(err error) { halted <- err }
	n, err := Start(t.Context(), renamed)
	if err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-halted:
		if !errors.Is(err, datadir.ErrOtherName) {
			t.Errorf("halted: %v", err)
		}
	case <-n.joined:
		t.Error("the node has founded a cluster in which it is not a member")
	}
	if err := n.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}

	g.startAll()
	g.checkIn(0, 1, "a")
}
