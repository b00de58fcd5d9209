package transport

import "strings"

// ServerID returns the raft server id of a node: its name and the incarnation of its data
// directory. A node with an emptied disk is therefore another server.
func ServerID(name, incarnation string) string { return name + "-" + incarnation }

// NodeName returns the name in a server id.
func NodeName(id string) string {
	if i := strings.LastIndexByte(id, '-'); i > 0 {
		return id[:i]
	}
	return id
}

// Protocol is one of the two protocols on the port. Its value is the name in ALPN, which gets a new number when the
// format changes: nodes without a common one refuse each other with ErrVersion.
//
// A later protocol is offered beside the one of the newest release, and never replaces it: the listener accepts both,
// and the dialler offers both, the later one first. So a cluster can be upgraded node by node.
type Protocol string

// The protocols.
const (
	ProtocolRaft Protocol = "hadir-raft/1"
	ProtocolRPC  Protocol = "hadir-rpc/2"
)

// Cluster is what a node knows about its membership.
type Cluster struct {
	// ID is the cluster id, empty before bootstrap or join.
	ID string
	// Epoch counts manual recoveries of the cluster.
	Epoch uint64
	// Admitted reports whether this node may take part in Raft. It is ignored while ID is empty.
	Admitted bool
}

func (c Cluster) raftOpen() bool { return c.ID != "" && c.Admitted }

// Identity returns the current cluster of the node. It is called once per connection, concurrently,
// and must not block.
type Identity interface {
	Cluster() Cluster
}

// Self is the part of the identity that is constant while the process runs.
type Self struct {
	// ID is the raft server id: name and incarnation. See CheckServerID.
	ID string
	// Incarnation is the random number of this data directory.
	Incarnation uint64
	// Generation counts the starts on this data directory.
	Generation uint64
}

// Peer is the other end of a connection. A certificate proves the ID; the rest is a claim of a node
// that has the cluster key.
type Peer struct {
	// ID is the raft server id.
	ID string
	// ClusterID is empty for a node that has not joined a cluster. Such a peer may use only
	// discovery and admission.
	ClusterID string
	// Epoch is the cluster epoch.
	Epoch uint64
	// Incarnation is the random number of the peer's data directory.
	Incarnation uint64
	// Generation counts the starts on the peer's data directory.
	Generation uint64
	// Run is random per process. Two connections with the same generation and
	// different runs come from two copies of one data directory.
	Run uint64
	// Addr is the network address of the other end of the connection.
	Addr string
	// Protocol is what the connection is for.
	Protocol Protocol
	// Outbound reports whether this node dialled.
	Outbound bool
}

// Target is a node to dial.
type Target struct {
	// ID is the expected server id; empty when it is unknown, which only ProtocolRPC allows.
	ID string
	// Addr is host:port.
	Addr string
}
