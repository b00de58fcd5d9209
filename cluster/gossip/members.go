package gossip

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"sync"

	"github.com/hashicorp/memberlist"
)

// Member is a node that gossip considers alive.
type Member struct {
	Meta
	// Addr is the gossip address, host:port.
	Addr string
	// Self marks the local node.
	Self bool
}

// members is a copy of memberlist's state that is safe to read. It implements
// memberlist.EventDelegate, which memberlist calls under its lock.
type members struct {
	self    string
	changed chan struct{}

	mu     sync.Mutex
	sorted []Member // by id
}

var _ memberlist.EventDelegate = (*members)(nil)

func newMembers(self string, changed chan struct{}) *members {
	return &members{self: self, changed: changed}
}

// NotifyJoin implements memberlist.EventDelegate.
func (m *members) NotifyJoin(n *memberlist.Node) { m.put(n) }

// NotifyUpdate implements memberlist.EventDelegate.
func (m *members) NotifyUpdate(n *memberlist.Node) { m.put(n) }

// NotifyLeave implements memberlist.EventDelegate. memberlist also calls it for dead nodes.
func (m *members) NotifyLeave(n *memberlist.Node) {
	m.mu.Lock()
	m.remove(n.Name)
	m.mu.Unlock()
	m.wake()
}

func (m *members) put(n *memberlist.Node) {
	meta, err := metaOf(n)
	if err != nil {
		// NotifyAlive accepted an earlier description of this node, so the node has changed it.
		m.NotifyLeave(n)
		return
	}
	m.mu.Lock()
	m.remove(n.Name)
	m.sorted = append(m.sorted, Member{
		Meta: meta,
		Addr: net.JoinHostPort(n.Addr.String(), strconv.Itoa(int(n.Port))),
		Self: n.Name == m.self,
	})
	slices.SortFunc(m.sorted, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	m.mu.Unlock()
	m.wake()
}

// remove removes a member. The caller holds m.mu.
func (m *members) remove(id string) {
	m.sorted = slices.DeleteFunc(m.sorted, func(member Member) bool { return member.ID == id })
}

// wake signals a change. At most one signal is pending.
func (m *members) wake() {
	select {
	case m.changed <- struct{}{}:
	default:
	}
}

// list returns the members that may belong to cluster, sorted by id. When the local node gets its
// cluster id, it may still know nodes of several clusters.
func (m *members) list(cluster string) []Member {
	m.mu.Lock()
	defer m.mu.Unlock()
	isForeign := func(member Member) bool { return !sameCluster(cluster, member.ClusterID) }
	return slices.DeleteFunc(slices.Clone(m.sorted), isForeign)
}

// sameCluster reports whether two cluster ids are equal or one is unknown.
func sameCluster(a, b string) bool { return a == "" || b == "" || a == b }
