package ui

import "time"

// Cluster is the page about the cluster.
type Cluster struct {
	Now       time.Time
	Node      string
	ID        string // of the cluster; it is also the epoch of the stream
	Seq       uint64 // last event of the node
	Leader    string
	Term      uint64
	Quorum    int
	CanLose   int
	IsProxied bool     // the browser reaches the nodes through a load balancer
	Decides   bool     // a quorum answers
	Stop      *Warning // why check-ins are refused or queued; nil while they are decided
	Nodes     []Node
	Elections []Election
	Transfer  bool // show the button that transfers leadership
	Demo      bool // show the controls of a demo

	Servers *Servers // for administrators outside of a demo; else nil
}

// Node is one node of the cluster.
type Node struct {
	Name      string
	URL       string
	State     string
	Reachable bool
	Seq       uint64
	Lag       uint64
	Version   string
	Started   time.Time
	Stall     string // why its work stands still, if it does
	Damaged   bool
	LogWrite  time.Duration // 0 if unknown
	SlowDisk  bool
	RoundTrip time.Duration // from the answering node; 0 if unknown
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
	Term       uint64
	Leader     string
	At         time.Time
	Leaderless time.Duration
}
