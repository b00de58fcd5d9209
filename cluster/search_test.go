package cluster

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/cluster/transport"
)

// setHost moves a stopped node to another address of the loopback network, with the same ports. It has no seeds there.
func (g *group) setHost(i int, host string) {
	g.t.Helper()
	c := &g.configs[i]
	for _, addr := range []*string{&c.PeerAddr, &c.GossipAddr} {
		_, port, err := net.SplitHostPort(*addr)
		if err != nil {
			g.t.Fatal(err)
		}
		*addr = net.JoinHostPort(host, port)
	}
	c.Join = nil
}

// restartAt restarts all nodes, each at its host.
func (g *group) restartAt(hosts ...string) {
	g.t.Helper()
	for i := range g.nodes {
		g.stop(i)
	}
	for i, host := range hosts {
		g.setHost(i, host)
		g.start(i)
	}
}

// awaitReunion waits until each node lists all in gossip and has stored their addresses, and then needs decisions.
func (g *group) awaitReunion(step string) {
	g.t.Helper()
	for i, n := range g.nodes {
		g.await(step, func() bool {
			stored, err := n.nodeDB.Addresses()
			if err != nil {
				return false
			}
			isUnknown := func(o *Node) bool { return o != n && stored[o.self] != o.listener.Addr().String() }
			return len(n.gossip.Members()) == len(g.nodes) && !slices.ContainsFunc(g.nodes, isUnknown)
		})
		g.checkIn(i, 1, fmt.Sprint(step, i))
	}
}

// needLoopbackNetwork skips a test on systems that have only 127.0.0.1, such as macOS.
func needLoopbackNetwork(t *testing.T) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.2:0")
	if err != nil {
		t.Skip("needs more than one loopback address:", err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestMembersFindEachOtherWhileOneKeepsItsAddress(t *testing.T) {
	t.Parallel()
	needLoopbackNetwork(t)
	g := newGroup(t, 3)
	g.startAll()

	g.restartAt("127.0.0.2", "127.0.0.3", "127.0.0.1")
	g.awaitReunion("two-moved")
	// No node is where it was admitted, so only the stored addresses help.
	g.restartAt("127.0.0.2", "127.0.0.4", "127.0.0.5")
	g.awaitReunion("two-moved-again")
}

func TestMembersThatAllMovedAreFoundByTheirHosts(t *testing.T) {
	t.Parallel()
	needLoopbackNetwork(t)
	g := newGroup(t, 3)
	g.startAll()
	g.restartAt("127.0.0.2", "127.0.0.3", "127.0.0.4")

	if name, err := g.nodes[0].Find(g.ctx(), "127.0.0.3"); name != "n2" || err != nil {
		t.Fatalf("found %q: %v", name, err)
	}
	if nodes := g.nodes[0].Status().Nodes; !nodes[1].Reachable || nodes[2].Reachable {
		t.Errorf("status after the first host: %+v", nodes)
	}
	g.checkIn(1, 1, "with-two")

	if name, err := g.nodes[2].Find(g.ctx(), "127.0.0.3"); name != "n2" || err != nil {
		t.Fatalf("found %q: %v", name, err)
	}
	g.awaitReunion("with-three")
}

func TestFindBelievesOnlyMembers(t *testing.T) {
	t.Parallel()
	needLoopbackNetwork(t)
	g := newGroup(t, 1)
	g.startAll()
	n := g.nodes[0]
	key, err := transport.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	otherKeys, err := transport.ParseKeys(key)
	if err != nil {
		t.Fatal(err)
	}

	strangers := []struct {
		host     string
		keys     transport.Keys
		founders int
		want     error
	}{
		{"127.0.0.2", otherKeys, 1, transport.ErrWrongKey},
		{"127.0.0.3", n.cfg.Keys, 1, transport.ErrWrongCluster},
		{"127.0.0.4", n.cfg.Keys, 3, transport.ErrWrongCluster}, // waits for other founders
	}
	for _, s := range strangers {
		other := newGroup(t, 1, func(_ int, c *Config) {
			c.PeerAddr, c.Keys = n.cfg.PeerAddr, s.keys
			c.BootstrapExpect = s.founders
		})
		other.restartAt(s.host)
		if name, err := n.Find(g.ctx(), s.host); !errors.Is(err, s.want) {
			t.Errorf("%s: found %q, error %v, want %v", s.host, name, err, s.want)
		}
		if s.founders > 1 {
			if _, err := other.nodes[0].Find(g.ctx(), "127.0.0.1"); !errors.Is(err, ErrNotMember) {
				t.Errorf("a node outside the cluster: %v", err)
			}
		}
	}
	if _, err := n.Find(g.ctx(), "127.0.0.1"); !errors.Is(err, ErrOwnAddress) {
		t.Errorf("own address: %v", err)
	}
	if members := n.gossip.Members(); len(members) != 1 {
		t.Errorf("gossip lists %+v", members)
	}
}

func TestRunningNodeAnnouncesItsNewAddresses(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.restartAt("127.0.0.1", "127.0.0.1", "127.0.0.1")
	g.awaitReunion("before")

	_, port, err := net.SplitHostPort(g.configs[0].PeerAddr)
	if err != nil {
		t.Fatal(err)
	}
	to := Addresses{Peer: net.JoinHostPort("localhost", port), HTTP: "https://localhost:8080"}
	if err := g.nodes[0].Move(to); err != nil {
		t.Fatal(err)
	}
	g.awaitReunion("after")
	for _, n := range g.nodes {
		g.await("the new addresses in the status", func() bool {
			moved := n.Status().Nodes[0]
			return moved.Address == to.Peer && moved.HTTP == to.HTTP
		})
	}
}

func TestNewServerIsAdmittedAtTheAddressOfAnAbsentOne(t *testing.T) {
	t.Parallel()
	needLoopbackNetwork(t)
	g := newGroup(t, 3, oneFounder, func(_ int, c *Config) { c.Stabilization = waitLimit })
	g.start(0)
	g.start(1)
	g.await("the second server has a log", g.nodes[1].settled.Load)
	g.stop(1)

	g.configs[2].PeerAddr = g.configs[1].PeerAddr
	g.start(2)
	g.await("the new server has a log", g.nodes[2].settled.Load)
	if c := g.nodes[0].mustConfiguration(t); len(c.servers) != 3 {
		t.Fatalf("members are %+v", c.servers)
	}
	for _, s := range g.nodes[0].mustConfiguration(t).servers {
		to := transport.Target{ID: string(s.ID), Addr: string(s.Address)}
		if to.ID == g.nodes[2].self { // One probe may time out on a busy machine.
			g.await("the new server answers at "+to.Addr, func() bool { return g.nodes[0].reaches(g.ctx(), to) })
		}
	}

	g.setHost(1, "127.0.0.2")
	g.start(1)
	g.awaitReunion("back")
}

func TestStoredAddressDoesNotHideARecovery(t *testing.T) {
	t.Parallel()
	needLoopbackNetwork(t)
	g := newGroup(t, 2)
	g.startAll()
	g.restartAt("127.0.0.2", "127.0.0.1")
	g.awaitReunion("moved")
	g.stop(0)
	g.stop(1)
	if _, err := offline.Recover(g.ctx(), recoverConfig(t, g.configs[0].DataDir)); err != nil {
		t.Fatal(err)
	}

	g.restartAt("127.0.0.1", "127.0.0.1")
	old := g.nodes[1]
	g.await("the old node knows of it", func() bool { return old.leftBehind.Load() && old.Status().Excluded })
}
