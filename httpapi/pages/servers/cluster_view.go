package servers

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Cluster is the page about the cluster.
type Cluster struct {
	Now  time.Time
	Node string
	// ID is the cluster's id. The event stream uses it as its epoch, which changes with a restore.
	ID     string
	Seq    uint64 // last event of the node
	Leader string
	Term   uint64
	Quorum int
	// CanLose is the number of nodes that may fail while a quorum remains.
	CanLose   int
	IsProxied bool // the browser reaches the nodes through a load balancer
	// Decides reports whether a quorum answers, so that check-ins can be decided.
	Decides   bool
	Stop      *ui.Warning // why check-ins are refused or queued; nil while they are decided
	Nodes     []Node
	Elections []Election
	Transfer  bool // show the button that transfers leadership
	Demo      bool // show the controls of a demo

	Servers *Servers // for administrators outside of a demo; else nil
}

// AdjustFrame implements [ui.FramedPage]. The page's live content shows the cluster's status.
func (Cluster) AdjustFrame(f *ui.Frame) { f.Pulse.OnlyTime = true }

// Node is one node of the cluster.
type Node struct {
	Name      string
	URL       string
	State     string
	Reachable bool
	// Seq is the sequence number of the node's last event.
	Seq     uint64
	Lag     uint64
	Version string
	Started time.Time
	// Stall is why the node makes no progress. It is "" while the node works.
	Stall    string
	Damaged  bool
	LogWrite time.Duration // 0 if unknown
	SlowDisk bool
	// RoundTrip is the round-trip time from the node that serves the page. It is 0 if that is unknown.
	RoundTrip time.Duration
	SlowLink  bool
}

// Damaged returns a node whose data is damaged, or nil.
func (c Cluster) Damaged() *Node {
	for i, n := range c.Nodes {
		if n.Damaged {
			return &c.Nodes[i]
		}
	}
	return nil
}

// Stalled returns a node whose work stands still, the leader before others, or nil.
func (c Cluster) Stalled() (found *Node) {
	for i, n := range c.Nodes {
		if n.Stall != "" && (found == nil || n.Name == c.Leader) {
			found = &c.Nodes[i]
		}
	}
	return found
}

// Election is a change of leader.
type Election struct {
	Term   uint64
	Leader string
	At     time.Time
	// Leaderless is how long the cluster had no leader.
	Leaderless time.Duration
}
