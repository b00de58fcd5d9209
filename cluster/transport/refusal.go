package transport

import (
	"errors"
	"fmt"
)

// When a node refuses a connection, it sends the reason as a code, so that the other node can log "wrong cluster id"
// instead of "connection reset". The code is part of the preamble, the message in which each node identifies itself
// after the TLS handshake.

// Code is the wire encoding of the reason for refusing a connection. Values are never changed or reused.
type Code uint8

// The codes, in the order in which an accepting node checks.
const (
	CodeOK              Code = 0
	CodeBadPreamble     Code = 1
	CodeVersion         Code = 2
	CodePeerIdentity    Code = 3
	CodeWrongServer     Code = 4
	CodeNotAdmitted     Code = 5
	CodeWrongCluster    Code = 6
	CodeWrongEpoch      Code = 7
	CodeStaleGeneration Code = 8
)

var (
	// ErrWrongKey means that the two nodes do not share a cluster key.
	ErrWrongKey = errors.New("transport: the nodes do not share a cluster key: use the same key file on every node")
	// ErrBadPreamble means that the received bytes are not a preamble.
	ErrBadPreamble = errors.New("transport: malformed preamble")
	// ErrVersion means that the nodes have no common version of the preamble or of the protocol. [Config.Admit]
	// returns this error to refuse a peer with CodeVersion.
	ErrVersion = errors.New("transport: the nodes run incompatible versions of hadir: " +
		"stop all nodes, install the newer version on all, and start them")
	// ErrPeerIdentity means that certificate and preamble name different servers, or that the
	// certificate names none.
	ErrPeerIdentity = errors.New("transport: certificate and preamble have different server ids")
	// ErrWrongServer means that another server id uses the dialled address, usually because the
	// disk of the node was replaced.
	ErrWrongServer = errors.New("transport: another server id uses this address")
	// ErrNotAdmitted means that one side is not a member, so Raft connections are refused.
	ErrNotAdmitted = errors.New("transport: not admitted to the cluster")
	// ErrWrongCluster means that the nodes belong to different clusters.
	ErrWrongCluster = errors.New("transport: wrong cluster id")
	// ErrWrongEpoch means that the nodes belong to different epochs of one cluster: only one of them took part in a
	// manual recovery ("hadir recover"), which raises the epoch.
	ErrWrongEpoch = errors.New("transport: wrong cluster epoch")
	// ErrStaleGeneration means that a newer process with the same server id has already connected. The refused peer
	// runs on an outdated or duplicated data directory. [Config.Admit] returns this error to refuse a peer with
	// CodeStaleGeneration.
	ErrStaleGeneration = errors.New("transport: stale generation")
	// ErrHandshakeTimeout means that TLS and preamble took too long.
	ErrHandshakeTimeout = errors.New("transport: handshake timeout")
	// ErrClosed means that the listener or stream was closed.
	ErrClosed = errors.New("transport: closed")
)

// err returns the sentinel of a code, or nil.
func (c Code) err() error {
	return map[Code]error{
		CodeBadPreamble:     ErrBadPreamble,
		CodeVersion:         ErrVersion,
		CodePeerIdentity:    ErrPeerIdentity,
		CodeWrongServer:     ErrWrongServer,
		CodeNotAdmitted:     ErrNotAdmitted,
		CodeWrongCluster:    ErrWrongCluster,
		CodeWrongEpoch:      ErrWrongEpoch,
		CodeStaleGeneration: ErrStaleGeneration,
	}[c]
}

// RefusedError reports that a connection was refused during the preamble. Under errors.Is, it matches the sentinel
// error for its code.
type RefusedError struct {
	// Code is the reason.
	Code Code
	// Remote reports whether the other side refused; otherwise this node did.
	Remote bool
	// Peer is what is known about the other side. With ErrWrongServer its ID is the server id that
	// uses the address.
	Peer Peer
}

// Error returns one line without secrets.
func (e *RefusedError) Error() string {
	reason := fmt.Sprintf("transport: refusal code %d", e.Code)
	if err := e.Code.err(); err != nil {
		reason = err.Error()
	}
	who := "refused peer"
	if e.Remote {
		who = "refused by peer"
	}
	return fmt.Sprintf("%s (%s id=%q addr=%q cluster=%q epoch=%d generation=%d)",
		reason, who, e.Peer.ID, e.Peer.Addr, e.Peer.ClusterID, e.Peer.Epoch, e.Peer.Generation)
}

// Unwrap returns the sentinel for errors.Is.
func (e *RefusedError) Unwrap() error { return e.Code.err() }
