package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/gossip"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// This file implements admission: how a new node becomes a member of an existing cluster. The new node, the applicant,
// sends an application to any member, and is redirected to the leader. The leader checks that it can reach the
// applicant, and adds it as a non-voter. A member without a leader sends the same request to find out whether it was
// removed (removal.go).

// admissionResult is the leader's response to an application. The values are sent over the network, and must never
// change.
type admissionResult uint8

const (
	admitted  admissionResult = 0
	elsewhere admissionResult = 1 // retry at admission.leader
	later     admissionResult = 2 // retry later
	refused   admissionResult = 3 // a retry cannot help until an operator acts
	removed   admissionResult = 4 // the sender was a member and is not one any more
)

// application is a request for admission. The sender's server id comes from its connection, not from the request.
type application struct {
	addr     string // the applicant's peer address
	nonVoter bool
	level    uint32 // highest command level that its binary supports
}

// admission is the response to an application.
type admission struct {
	result  admissionResult
	reason  string           // why the node was not admitted, for its log
	leader  transport.Target // where to retry, if the result is elsewhere
	cluster attendance.ClusterID
	epoch   uint64 // membership epoch, which increases with each recovery of the cluster
}

func (a application) encode() []byte {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.String(a.addr)
	w.Bool(a.nonVoter)
	w.Uint(uint64(a.level))
	return encodeSections(w.Data())
}

func decodeApplication(b []byte) (application, error) {
	sections, err := decodeSections(b, 1)
	if err != nil {
		return application{}, err
	}
	r := attendance.NewReader(sections[0])
	r.Version(1)
	a := application{addr: r.String(), nonVoter: r.Bool(), level: r.Uint32()}
	if err := r.Err(); err != nil {
		return application{}, fmt.Errorf("%w: %w", errWire, err)
	}
	return a, nil
}

func (a admission) encode() []byte {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.Uint(uint64(a.result))
	w.String(a.reason)
	w.String(a.leader.ID)
	w.String(a.leader.Addr)
	w.Bytes(a.cluster[:])
	w.Uint(a.epoch)
	return encodeSections(w.Data())
}

func decodeAdmission(b []byte) (admission, error) {
	sections, err := decodeSections(b, 1)
	if err != nil {
		return admission{}, err
	}
	r := attendance.NewReader(sections[0])
	r.Version(1)
	a := admission{
		result: admissionResult(r.Uint8()), reason: r.String(),
		leader: transport.Target{ID: r.String(), Addr: r.String()},
	}
	id := r.Bytes()
	a.epoch = r.Uint()
	if err := r.Err(); err != nil {
		return admission{}, fmt.Errorf("%w: %w", errWire, err)
	}
	if len(id) != len(a.cluster) {
		return admission{}, fmt.Errorf("%w: cluster id of %d bytes", errWire, len(id))
	}
	a.cluster = attendance.ClusterID(id)
	return a, nil
}

const (
	applyEvery   = 500 * time.Millisecond
	applyTimeout = 5 * time.Second
	reachTimeout = time.Second
	// goneAfter is how long a server must have been silent before a new server with the same name, but at another
	// address, may replace it.
	goneAfter = 10 * time.Second
)

// serveAdmit responds to an application. The transport has verified only that the sender holds the cluster key, and
// that it belongs either to this cluster or to no cluster.
func (n *Node) serveAdmit(ctx context.Context, peer transport.Peer, body []byte) ([]byte, error) {
	own := n.clusterID()
	// This node must be a member itself, and the sender must not belong to another cluster.
	if own.IsZero() || !n.member() || (peer.ClusterID != "" && peer.ClusterID != own.String()) {
		return nil, errForeign
	}
	a, err := decodeApplication(body)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	return n.decideAdmission(ctx, peer, a).encode(), nil
}

// decideAdmission redirects the sender if another node leads. Otherwise it admits a new node, or confirms the
// membership of a sender that already has a cluster id.
func (n *Node) decideAdmission(ctx context.Context, peer transport.Peer, a application) admission {
	if to, known := n.leaderTarget(); known {
		return admission{result: elsewhere, leader: to}
	}
	if peer.ClusterID != "" {
		return n.confirmMember(ctx, peer.ID)
	}
	out := admission{cluster: n.clusterID(), epoch: n.epoch.Load()}
	err := n.change(ctx, func(c configuration) error { return n.admitServer(ctx, c, peer.ID, a) })
	var permanent *refusal
	switch {
	case errors.As(err, &permanent):
		out.result, out.reason = refused, permanent.reason
	case err != nil:
		out.result, out.reason = later, err.Error()
	}
	return out
}

// refusal is the reason why a node cannot be admitted until a person acts.
type refusal struct{ reason string }

func (r *refusal) Error() string { return r.reason }

// confirmMember reports whether the server with the given id is still a member. The response "removed" stops that
// server permanently, so it requires a fresh proof of leadership and a committed removal.
func (n *Node) confirmMember(ctx context.Context, id string) admission {
	if _, err := n.leaderIndex(ctx, false, witness{}); err != nil {
		return admission{result: later, reason: err.Error()}
	}
	c, err := n.configuration()
	if err != nil {
		return admission{result: later, reason: err.Error()}
	}
	if _, member := c.find(id); member {
		return admission{result: admitted, cluster: n.clusterID(), epoch: n.epoch.Load()}
	}
	applied, err := n.appliedConfiguration()
	if err != nil {
		return admission{result: later, reason: err.Error()}
	}
	if _, member := applied.find(id); member {
		return admission{result: later, reason: "a change of the members is in progress"}
	}
	return admission{result: removed}
}

// appliedConfiguration returns the configuration in the state, which is committed.
func (r *replica) appliedConfiguration() (c configuration, err error) {
	err = r.state.View(func(tx *store.ReadTx) error {
		stored, err := fsm.DecodeConfiguration(tx.Configuration())
		if err != nil {
			return err
		}
		c.servers = stored.Servers
		return nil
	})
	return c, err
}

// admitServer adds a new node as a non-voter. If the cluster has a server with the same name, the node has presumably
// lost its disk, and admitServer removes that old server first.
func (n *Node) admitServer(ctx context.Context, c configuration, id string, a application) error {
	addr, err := c.distinctAddress(id, a.addr)
	if err != nil {
		return err
	}
	// The configuration may already contain this server id.
	if s, known := c.find(id); known && s.Suffrage == raft.Voter {
		return &refusal{"this server is a voter that has lost its log and with it its votes: move its data directory away and " +
			"start this node as a new one"}
	} else if known && s.Address == addr {
		return nil // The applicant is retrying, after a lost response or a power cut.
	}
	// The applicant must understand the cluster's commands, and the leader must be able to connect to it.
	if level := max(n.level(), attendance.MinLevel); a.level < level {
		return &refusal{fmt.Sprintf("the cluster uses command level %d, but this binary supports only %d: "+
			"install a newer one", level, a.level)}
	}
	if !n.reaches(ctx, transport.Target{ID: id, Addr: a.addr}) {
		return fmt.Errorf("leader %s cannot reach it at %s: check --peer-advertise and the network", n.cfg.Name, a.addr)
	}
	// After a removal, previous makes Raft refuse the addition if the configuration has changed in between.
	act, previous := "admitted", uint64(unconditional)
	if old, ok := c.predecessor(id); ok {
		index, err := n.removePredecessor(ctx, c, old, a)
		if err != nil {
			return err
		}
		act, previous = "replaced", index
	}
	err = n.awaitChange(n.raft.AddNonvoter(raft.ServerID(id), addr, previous, changeTimeout))
	if err != nil {
		return err
	}
	n.log.Info("admitted a node", "server", id, "addr", a.addr, "non_voter", a.nonVoter)
	n.cfg.Observe.MemberChanged(act)
	return nil
}

// reaches probes a server, and reports whether it responded within reachTimeout.
func (n *Node) reaches(ctx context.Context, to transport.Target) bool {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	return n.probe(ctx, server{target: to})
}

// removePredecessor removes old, a server with the same name as the applicant, unless it may still be running. It
// returns the Raft index of the removal.
func (n *Node) removePredecessor(ctx context.Context, c configuration, old raft.Server, a application) (index uint64, err error) {
	id := string(old.ID)
	if id == n.self {
		return 0, &refusal{"its name is that of the leader: give this node another name"}
	}
	target := n.target(old)
	if n.reaches(ctx, target) {
		return 0, &refusal{fmt.Sprintf("its name is taken by server %s, which answers at %s: give this node another name, "+
			"or stop that one", id, target.Addr)}
	}
	// If the applicant uses the old server's address, the old server is certainly gone. At another address, one failed
	// probe does not prove that.
	if target.Addr != a.addr && n.silence(id) < goneAfter {
		return 0, fmt.Errorf("server %s at %s had its name until recently: it is replaced after %s without an answer",
			id, target.Addr, goneAfter)
	}
	if err := c.checkRemoval(id, n.answers); err != nil {
		return 0, fmt.Errorf("cannot replace its old server %s now: %w", id, err)
	}
	future := n.raft.RemoveServer(old.ID, unconditional, changeTimeout)
	if err := n.awaitChange(future); err != nil {
		return 0, err
	}
	n.log.Warn("removed a server whose node came back with an empty disk", "server", id)
	return future.Index(), nil
}

// silence returns the time since a server last responded to a probe, or since this node started if it never has.
func (n *Node) silence(id string) time.Duration {
	last := n.started
	if p := n.peers.get(id); p.answer && p.at.After(last) {
		last = p.at
	}
	return n.clock.Now().Sub(last)
}

// apply sends this node's application to a member, and follows one redirect to the leader. The leader field of the
// result is the last node that was asked.
func (n *Node) apply(ctx context.Context, to transport.Target) (admission, error) {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	body := application{addr: n.listener.Addr().String(), nonVoter: n.cfg.NonVoter, level: attendance.Level}.encode()
	for hop := 0; ; hop++ {
		raw, err := n.call(ctx, to, methodAdmit, body)
		if err != nil {
			return admission{}, err
		}
		a, err := decodeAdmission(raw)
		// Only the first redirect is followed.
		if err != nil || a.result != elsewhere || hop > 0 {
			a.leader = to
			return a, err
		}
		to = a.leader
	}
}

// applicant is the state of a new node that applies for admission. It tries the members that gossip lists in turn.
type applicant struct {
	next   int       // member to ask next
	reason string    // the last reason for a rejection that was logged
	at     time.Time // when the last application was sent
}

// apply sends an application to the next member, at most once per applyEvery. It reports whether this node was
// admitted.
func (p *applicant) apply(ctx context.Context, n *Node, seen []gossip.Member) (admission, bool) {
	now := n.clock.Now()
	if !p.at.IsZero() && now.Sub(p.at) < applyEvery {
		return admission{}, false
	}
	p.at = now
	var members []transport.Target
	clusters := make(map[string]bool)
	for _, m := range seen {
		if m.ClusterID != "" && !m.Self && m.PeerAddr != "" {
			clusters[m.ClusterID] = true
			members = append(members, transport.Target{ID: m.ID, Addr: m.PeerAddr})
		}
	}
	if len(members) == 0 {
		return admission{}, false
	}
	if len(clusters) > 1 {
		p.explain(n, "discovered several clusters: set --join to addresses of one of them")
		return admission{}, false
	}
	p.next++
	a, err := n.apply(ctx, members[p.next%len(members)])
	switch {
	case err != nil:
		p.explain(n, err.Error())
	// Accept the admission only to the cluster that gossip has announced.
	case a.result == admitted && clusters[a.cluster.String()]:
		return a, true
	case a.reason != "":
		p.explain(n, a.reason)
	}
	return admission{}, false
}

// explain logs why this node is not admitted, once for each reason.
func (p *applicant) explain(n *Node, reason string) {
	if reason != p.reason {
		p.reason = reason
		n.log.Warn("not admitted to the cluster yet", "reason", reason)
	}
}
