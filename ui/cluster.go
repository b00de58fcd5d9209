package ui

import (
	"slices"
	"strings"
	"time"
)

// ServerTab is a tab of the page of the servers. Its key selects the text servertab.KEY.
type ServerTab struct {
	Key, Href    string
	IsForTeacher bool
}

// serverTabs are in the order of the header.
var serverTabs = []ServerTab{
	{Key: "live", Href: "/cluster", IsForTeacher: true},
	{Key: "queue", Href: "/admin/queue"},
	{Key: "online", Href: "/online", IsForTeacher: true},
	{Key: "clock", Href: "/admin/clock"},
}

// IsServerTab reports whether a path is that of a tab of the servers, or of one of its forms.
func IsServerTab(path string) bool {
	return slices.ContainsFunc(serverTabs, func(t ServerTab) bool { return strings.HasPrefix(path+"/", t.Href+"/") })
}

// ServerTabs returns the tabs of the servers that the user may open at school.
func (f Frame) ServerTabs() []ServerTab {
	return slices.DeleteFunc(slices.Clone(serverTabs), func(t ServerTab) bool { return !t.IsForTeacher && !f.Admin() })
}

// Cluster is the page about the cluster.
type Cluster struct {
	Now       time.Time
	Node      string
	ID        string // epoch of the stream, too
	Seq       uint64 // last event of the node
	Leader    string
	Term      uint64
	Quorum    int
	CanLose   int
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
