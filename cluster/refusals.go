package cluster

import (
	"cmp"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/logs"
)

// This file records why this node cannot communicate with a peer that is running, for example because their cluster
// keys differ. Without that record, the status would show the peer as down, and the operator would look for the wrong
// problem.

// Cause is the reason why two running nodes cannot communicate. Every cause requires action by an operator.
type Cause string

// The causes.
const (
	OtherVersion Cause = "version" // the releases are too far apart
	OtherKey     Cause = "key"     // the nodes share no cluster key
	OtherCluster Cause = "cluster" // a node of another cluster has the address of the member
	OtherEpoch   Cause = "epoch"   // an operator has recovered the cluster from the member, without this node
	OtherHistory Cause = "history" // the nodes have decided different commands; see history.go

	BlockedTo   Cause = "blocked_to"   // the member's requests arrive, but this node cannot connect to it
	BlockedFrom Cause = "blocked_from" // the member answers, but cannot connect to this node
)

// Explain describes the cause and its remedy. The text contains no addresses or versions, so it may be shown publicly.
func (c Cause) Explain() string {
	switch c {
	case OtherVersion:
		return "the two versions of hadir cannot run in one cluster: " +
			"stop all nodes, install the newer version on all, and start them"
	case OtherKey:
		return "the two nodes do not share a cluster key: copy the key file from a node that works, and restart"
	case OtherCluster:
		return "a node of another cluster answers at its address: stop that node, or start it with an empty directory"
	case OtherEpoch:
		return "it was recovered without this node: move this data directory away and start this node as a new one"
	case OtherHistory:
		return "the histories of the two nodes contradict each other, as after disks were reverted: " +
			"keep all data directories, and choose one history as the manual describes under Recovery"
	case BlockedTo:
		return "it runs, but this node cannot connect to it: " +
			"allow its peer port in the firewalls of both, and check its --peer-advertise"
	case BlockedFrom:
		return "it runs, but cannot connect to this node: " +
			"allow this node's peer port in the firewalls of both, and check this node's --peer-advertise"
	}
	return string(c)
}

// Refusal describes a running peer that this node cannot communicate with.
type Refusal struct {
	Node  string // name of the peer
	Cause Cause
}

// String returns the node, the cause and the remedy.
func (r Refusal) String() string { return "cannot talk to " + r.Node + ": " + r.Cause.Explain() }

// refusedFor is how long a refusal counts unless it is repeated. It covers the pause between two probes and a slow
// handshake.
const refusedFor = 3 * time.Second

// refusals records recent refusals of this node's outbound connections. Inbound connections are ignored, because any
// untrusted client can open one.
type refusals struct {
	log   *slog.Logger
	limit *logs.Limit

	mu   sync.Mutex
	last map[link]refusedAt
}

// link is one protocol to one server.
type link struct {
	server   string // id
	protocol transport.Protocol
}

type refusedAt struct {
	cause Cause
	at    time.Time
	// probed is set if the cause is in the response to a probe. Such a peer accepts connections, so only a later probe
	// shows that the cause has ended.
	probed bool
}

// noteDial implements transport.Config.Dialled. It records or clears a refusal after each connection attempt.
func (n *Node) noteDial(to transport.Target, protocol transport.Protocol, err error) {
	if to.ID == "" {
		return
	}
	if err == nil {
		n.refusals.connected(link{to.ID, protocol})
	} else if cause := causeOf(err, n.Cluster()); cause != "" {
		n.refusals.add(to, protocol, refusedAt{cause: cause, at: n.clock.Now()})
	}
}

// refuseProbe records a refusal whose cause is in the response to a probe.
func (n *Node) refuseProbe(to transport.Target, cause Cause) {
	n.refusals.add(to, transport.ProtocolRPC, refusedAt{cause: cause, at: n.clock.Now(), probed: true})
}

// causeOf returns the cause of a failed connection attempt. It returns "" for failures that need no operator, such as a
// peer that is down, is starting, or has a new disk.
func causeOf(err error, own transport.Cluster) Cause {
	refused, hasPeer := errors.AsType[*transport.RefusedError](err)
	switch {
	case errors.Is(err, transport.ErrVersion):
		return OtherVersion
	case errors.Is(err, transport.ErrWrongKey), errors.Is(err, transport.ErrKeyRequired):
		return OtherKey
	// The peer is unidentified, or one of the two nodes has yet to join a cluster.
	case !hasPeer || own.ID == "" || refused.Peer.ClusterID == "":
		return ""
	case refused.Peer.ClusterID != own.ID: // usually with ErrWrongServer, which is checked first
		return OtherCluster
	case refused.Peer.Epoch > own.Epoch:
		return OtherEpoch
	}
	return ""
}

func (r *refusals) add(to transport.Target, protocol transport.Protocol, refused refusedAt) {
	r.mu.Lock()
	if r.last == nil {
		r.last = make(map[link]refusedAt)
	}
	r.last[link{to.ID, protocol}] = refused
	r.mu.Unlock()

	if r.limit.Allow(to.ID + " " + string(refused.cause)) {
		r.log.Error("cannot talk to a node",
			"peer", transport.NodeName(to.ID), "addr", to.Addr, "error", refused.cause.Explain())
	}
}

// connected clears the refusal of a connection attempt.
func (r *refusals) connected(l link) {
	r.clearIf(l, func(refused refusedAt) bool { return !refused.probed })
}

// answered clears a refusal that precedes the start of a successful probe. Probes overlap, so a later refusal stays.
func (r *refusals) answered(server string, start time.Time) {
	r.clearIf(link{server, transport.ProtocolRPC}, func(refused refusedAt) bool { return refused.at.Before(start) })
}

func (r *refusals) clearIf(l link, hasEnded func(refusedAt) bool) {
	r.mu.Lock()
	refused, ok := r.last[l]
	ended := ok && hasEnded(refused)
	if ended {
		delete(r.last, l)
	}
	r.mu.Unlock()

	if ended {
		r.log.Info("can talk to a node again", "peer", transport.NodeName(l.server))
	}
}

// recent returns the refusals that are at most refusedFor old.
func (r *refusals) recent(now time.Time) recentRefusals {
	r.mu.Lock()
	defer r.mu.Unlock()
	recent := maps.Clone(r.last)
	maps.DeleteFunc(recent, func(_ link, refused refusedAt) bool { return now.Sub(refused.at) > refusedFor })
	return recent
}

type recentRefusals map[link]refusedAt

// withBlocked returns the refusals together with the blocked connections that no refusal explains.
func (m *membership) withBlocked(refused recentRefusals, servers []server) recentRefusals {
	all := make(recentRefusals)
	maps.Copy(all, refused)
	for _, s := range servers {
		id := s.target.ID
		if refused.of(id) != "" {
			continue
		}
		switch {
		case m.blockedTo(id):
			all[link{id, transport.ProtocolRPC}] = refusedAt{cause: BlockedTo}
		case m.blockedFrom(id):
			all[link{id, transport.ProtocolRPC}] = refusedAt{cause: BlockedFrom}
		}
	}
	return all
}

// of returns why the server with the given id is refused on either protocol, or "" if it is not.
func (r recentRefusals) of(id string) Cause {
	return cmp.Or(r[link{id, transport.ProtocolRPC}].cause, r[link{id, transport.ProtocolRaft}].cause)
}

// list returns one refusal for each server, sorted by name.
func (r recentRefusals) list() []Refusal {
	var out []Refusal
	for l := range r {
		out = append(out, Refusal{transport.NodeName(l.server), r.of(l.server)})
	}
	slices.SortFunc(out, func(a, b Refusal) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Cause, b.Cause))
	})
	return slices.Compact(out)
}

// excludes reports whether the other nodes can decide commands while they refuse this node; see Status.Excluded. leader
// is the server id of the known leader, or "". A leader never dials itself, so it is never excluded.
func (r recentRefusals) excludes(servers []server, leader string, quorum int) bool {
	if leader != "" {
		// Raft's connection from the leader works, but commands travel over node RPC.
		return r[link{leader, transport.ProtocolRPC}].cause != ""
	}
	voters := 0
	for _, s := range servers {
		switch cause := r.of(s.target.ID); {
		case cause == OtherEpoch: // a recovered node decides alone
			return true
		// With OtherCluster the member itself is gone.
		case s.voter && (cause == OtherVersion || cause == OtherKey || cause == OtherHistory):
			voters++
		}
	}
	return quorum > 0 && voters >= quorum
}
