package transport

import (
	"strings"

	"github.com/hashicorp/raft"
)

// ServerID returns the raft server id of a node: its name and its incarnation, the random id of its data directory. A
// node with an emptied disk is therefore another server.
func ServerID(name, incarnation string) string { return name + "-" + incarnation }

// NodeName returns the name in a server id.
func NodeName(id string) string {
	if i := strings.LastIndexByte(id, '-'); i > 0 {
		return id[:i]
	}
	return id
}

// NamesOf returns the names under which a configuration lists the data directory with an incarnation. There are two
// names if a node was admitted, was renamed before it received a log, and was admitted again.
func NamesOf(c raft.Configuration, incarnation string) (names []string) {
	for _, s := range c.Servers {
		if name, found := strings.CutSuffix(string(s.ID), ServerID("", incarnation)); found {
			names = append(names, name)
		}
	}
	return names
}

// Protocol is the ALPN name of a protocol on the peer port. The name ends in a version number, which increases when the
// format changes. Nodes without a common version refuse each other with ErrVersion.
//
// To allow rolling upgrades, a new version must be added alongside the version of the latest release. The listener must
// accept both, and the dialler must offer both, with the newer version first.
type Protocol string

// The protocols.
const (
	ProtocolRaft Protocol = "hadir-raft/2" // with the framing of a repeatConn
	ProtocolRPC  Protocol = "hadir-rpc/2"
)

// Cluster describes a node's cluster membership.
type Cluster struct {
	// ID is the cluster id, empty before bootstrap or join.
	ID string
	// Epoch is the membership epoch, which increases with each manual recovery.
	Epoch uint64
	// Admitted reports whether this node may take part in Raft. It is ignored while ID is empty.
	Admitted bool
}

// raftOpen reports whether this node may use Raft connections.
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
	// Incarnation is the random number that identifies this data directory.
	Incarnation uint64
	// Generation counts the starts on this data directory.
	Generation uint64
}

// Peer describes the other end of a connection. Its ID is verified against its certificate. The peer is known to have
// the cluster key, but the other values that it reports are unverified.
type Peer struct {
	// ID is the raft server id.
	ID string
	// ClusterID is empty for a node that has not joined a cluster. Such a peer may use only
	// discovery and admission.
	ClusterID string
	// Epoch is the peer's membership epoch; see [Cluster.Epoch].
	Epoch uint64
	// Incarnation is the random number that identifies the peer's data directory.
	Incarnation uint64
	// Generation counts the starts on the peer's data directory.
	Generation uint64
	// Run is random per process. Two connections with the same generation and
	// different runs come from two copies of one data directory.
	Run uint64
	// Addr is the network address of the other end of the connection.
	Addr string
	// Protocol is the protocol that was negotiated for the connection.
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
