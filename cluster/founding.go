package cluster

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/gossip"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

// This file bootstraps, or founds, a new cluster. The founders are the new nodes that form its first Raft
// configuration. They must all write the same configuration, although they have no leader yet.
//
// For example, n1, n2 and n3 start with bootstrap-expect 3. Once a node sees all three in gossip, it announces the hash
// of their server ids. When it sees the same hash from the other two, it writes the configuration and starts Raft. A
// new node that finds an existing cluster applies for admission instead (admission.go).

// hashOf returns the hash of the founders' server ids. The cluster id is a prefix of that hash.
func hashOf(c raft.Configuration) [32]byte {
	var ids []string
	for _, s := range c.Servers {
		ids = append(ids, string(s.ID))
	}
	slices.Sort(ids)
	h := sha256.New()
	h.Write([]byte("hadir-founders-1"))
	for _, id := range ids {
		h.Write([]byte(strconv.Itoa(len(id)) + ":" + id))
	}
	return [32]byte(h.Sum(nil))
}

func clusterIDOf(hash [32]byte) attendance.ClusterID {
	return attendance.ClusterID(hash[:attendance.ClusterIDBytes])
}

// plan is what a new node should do next, given the nodes that gossip lists.
type plan struct {
	set       raft.Configuration // the founders; empty when there is no set to agree on
	hash      [32]byte           // hash of the founders; zero when there are none
	agreed    bool               // all founders announce this set: the cluster may be founded
	foreign   string             // server id of a member of an existing cluster, if one is visible
	alone     bool               // this node should join other nodes, but sees at most new non-voters
	duplicate string             // a node name that two founders share by mistake

	admission *admission // set when an existing cluster has admitted this node
}

func (p plan) equal(o plan) bool {
	return p.hash == o.hash && p.agreed == o.agreed && p.foreign == o.foreign && p.alone == o.alone &&
		p.duplicate == o.duplicate && slices.Equal(p.set.Servers, o.set.Servers)
}

// planFoundation returns the plan of a new node that may become a voter.
//
// The node may found a cluster if it sees exactly expect founders, and each of them either announces the same set or
// has already founded the cluster. The cluster id is the hash of the set, so the node can recognize its own cluster. If
// it sees any other cluster, it must apply for admission. That also holds for a founder whose disk was wiped: it has a
// new server id, so its set has a different hash.
//
// announced is the set that this node announced last. Once any member of that set has founded the cluster, this node
// does so too, even if a further node has appeared or a founder has died meanwhile.
func planFoundation(members []gossip.Member, expect int, announced raft.Configuration) plan {
	set := founders(members)
	hash, announcedHash := hashOf(set), hashOf(announced)
	// Examine the members that already have a cluster. It is this node's own cluster if its id matches the announced
	// set, or the complete set of visible founders. Any other cluster is foreign.
	founded := false
	for _, m := range members {
		switch {
		case m.ClusterID == "":
		case len(announced.Servers) > 0 && m.ClusterID == clusterIDOf(announcedHash).String():
			founded = true
		case len(set.Servers) != expect || m.ClusterID != clusterIDOf(hash).String():
			return plan{foreign: m.ID}
		}
	}
	if founded {
		return plan{set: announced, hash: announcedHash, agreed: true}
	}
	if duplicate := duplicateName(set); duplicate != "" {
		return plan{duplicate: duplicate}
	}
	if len(set.Servers) != expect {
		return plan{}
	}
	p := plan{set: set, hash: hash, agreed: true}
	for _, m := range members {
		// Another founder has yet to announce the same set.
		if m.ClusterID == "" && m.BootstrapHash != hash && !m.Self && !m.NonVoter {
			p.agreed = false
		}
	}
	return p
}

// planReplica returns the plan of a permanent non-voter, which never founds a cluster.
func planReplica(members []gossip.Member) plan {
	for _, m := range members {
		if m.ClusterID != "" && !m.Self {
			return plan{foreign: m.ID}
		}
	}
	return plan{}
}

// duplicateName returns a node name that two servers share, or "" if all names differ.
func duplicateName(c raft.Configuration) string {
	seen := make(map[string]bool)
	for _, s := range c.Servers {
		name := transport.NodeName(string(s.ID))
		if seen[name] {
			return name
		}
		seen[name] = true
	}
	return ""
}

// founders returns the first Raft configuration. It is sorted, so that every founder encodes it identically.
func founders(members []gossip.Member) raft.Configuration {
	var c raft.Configuration
	for _, m := range members {
		if !m.NonVoter {
			c.Servers = append(c.Servers, raft.Server{
				Suffrage: raft.Voter, ID: raft.ServerID(m.ID), Address: raft.ServerAddress(m.PeerAddr),
			})
		}
	}
	slices.SortFunc(c.Servers, func(a, b raft.Server) int { return cmp.Compare(a.ID, b.ID) })
	return c
}

const (
	foundEvery = 200 * time.Millisecond
	aloneAfter = 3 * time.Second // delay of the warning that no other node is visible; they may still be starting
)

// founder makes a new node a member, either by founding a cluster or by applying for admission.
type founder struct {
	*Node
	announced raft.Configuration
	applicant applicant
}

// run founds a cluster with the others, or enters the one that admits this node.
func (f *founder) run(ctx context.Context) {
	p, err := f.agree(ctx)
	switch {
	case err != nil:
	case p.agreed:
		err = f.bootstrap(p)
	case p.admission != nil:
		err = f.enter(*p.admission)
	}
	if err != nil && !f.stopping.Load() {
		f.cfg.Halt(fmt.Errorf("bootstrap the cluster: %w", err))
	}
}

// agree waits until all founders agree, or until an existing cluster admits this node. If ctx ends first, it returns
// the zero plan.
func (f *founder) agree(ctx context.Context) (plan, error) {
	begun, err := f.load()
	if err != nil || begun {
		return plan{set: f.announced, hash: hashOf(f.announced), agreed: begun}, err
	}
	var last plan
	for first := true; ; first = false {
		members := f.gossip.Members()
		p := f.plan(members)
		if first || !p.equal(last) { // Log and announce a plan only when it is new.
			f.explain(p, len(members))
			if err := f.announce(p, first || p.hash != last.hash); err != nil {
				return plan{}, err
			}
			last = p
		}
		if p.agreed {
			return p, nil
		}
		if p.foreign != "" {
			if a, ok := f.applicant.apply(ctx, f.Node, members); ok {
				return plan{admission: &a}, nil
			}
		}
		// Poll as well, because gossip may merge or lose notifications.
		if f.pause(ctx, foundEvery, f.gossip.Changes()) != nil {
			return plan{}, nil //nolint:nilerr // the node stops, which is not a failure
		}
	}
}

func (f *founder) plan(members []gossip.Member) plan {
	// A non-voter without a cluster does not count: it can neither found a cluster nor admit this node.
	isAlone := !slices.ContainsFunc(members, func(m gossip.Member) bool {
		return !m.Self && (!m.NonVoter || m.ClusterID != "")
	})
	switch {
	case f.cfg.BootstrapExpect <= 1 && len(f.cfg.Join) > 0 && isAlone && !f.gossip.OnlyOwnSeeds():
		// The operator expects this node to join other nodes. Founding a cluster would create a second cluster.
		return plan{alone: f.clock.Now().Sub(f.started) >= aloneAfter}
	case f.cfg.NonVoter:
		return planReplica(members)
	}
	return planFoundation(members, f.cfg.BootstrapExpect, f.announced)
}

// load reads the set of founders that this node last announced. It reports whether the node had already begun to
// bootstrap with that set, and was interrupted, for example by a power cut.
func (f *founder) load() (begun bool, err error) {
	raw, err := f.nodeDB.Founding()
	if err != nil || raw == nil {
		return false, err
	}
	if err := json.Unmarshal(raw, &f.announced); err != nil {
		return false, fmt.Errorf("read founders from node.db: %w", err)
	}
	id, err := f.nodeDB.Cluster()
	if err != nil {
		return false, err
	}
	return !id.IsZero() && id == clusterIDOf(hashOf(f.announced)), nil
}

// announce publishes the founders that this node proposes. It stores the set first, because a node that receives the
// announcement may found the cluster at once. UpdateMeta blocks, so it is called only if the hash is new.
func (f *founder) announce(p plan, newHash bool) error {
	if len(p.set.Servers) > 0 {
		if err := saveFounders(f.nodeDB, p.set); err != nil {
			return err
		}
		f.announced = p.set
	}
	if !newHash {
		return nil
	}
	if err := f.gossip.UpdateMeta(f.gossipMeta(p.hash)); err != nil {
		f.log.Warn("cannot update gossip metadata", "error", err)
	}
	return nil
}

// saveFounders stores the set of founders in node.db, so that the bootstrap can resume after a power cut.
func saveFounders(own *store.Node, c raft.Configuration) error {
	raw, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return own.SetFounding(raw)
}

func (f *founder) explain(p plan, seen int) {
	switch {
	case p.foreign != "":
		f.log.Info("found an existing cluster, applying for admission", "member", p.foreign)
	case p.duplicate != "":
		f.log.Warn("two nodes have the same name: set a different --node-id on each", "name", p.duplicate)
	case p.agreed:
		f.log.Info("all founders agree", "cluster", clusterIDOf(p.hash))
	case p.alone:
		f.log.Warn("waiting for the nodes to join, of which no voter answers: to create a single-node cluster, start "+
			"with bootstrap-expect 1 and without join", "join", f.cfg.Join)
	case f.cfg.NonVoter, f.cfg.BootstrapExpect == 0:
		f.log.Info("waiting for a cluster to join", "seen", seen)
	default:
		f.log.Info("waiting for the other founders", "seen", seen, "expected", f.cfg.BootstrapExpect)
	}
}

// bootstrap writes the first configuration, which is the same on every founder.
func (f *founder) bootstrap(p plan) error {
	// The others may have founded the cluster with a set that this node announced before it was renamed.
	names := transport.NamesOf(p.set, f.nodeDB.Incarnation())
	if err := datadir.CheckName(f.cfg.DataDir, f.cfg.Name, names); err != nil {
		return err
	}

	// The order of the writes matters: the founders (in announce), the cluster id, the log, and last the mark that this
	// node is a member. A node that stops before its log has an entry repeats the bootstrap with the same set. A node
	// with the mark never bootstraps again.
	id := clusterIDOf(p.hash)
	if err := f.nodeDB.SetCluster(id); err != nil {
		return err
	}
	// An interrupted attempt may have stored the term without the first entry. Resetting the term is safe, because Raft
	// has not run yet, so this node has never voted.
	if err := f.logs.SetUint64(raftlog.KeyTerm, 0); err != nil {
		return err
	}
	_, unused := raft.NewInmemTransport("") // only protocol versions before 3 encode peers with it
	if err := raft.BootstrapCluster(f.raftConfig(false), f.logs, f.logs, f.snapshots, unused, p.set); err != nil {
		return err
	}
	if err := f.settle(); err != nil {
		return err
	}
	f.cluster.Store(&id)
	if err := f.join(false); err != nil {
		return err
	}
	// Only the first founder starts the election, so that the vote is not split.
	if string(p.set.Servers[0].ID) == f.self {
		f.Node.run(f.electFirstLeader)
	}
	return f.gossip.UpdateMeta(f.gossipMeta(p.hash))
}

// electFirstLeader starts the first election as soon as all founders can vote. Raft would first wait for the
// heartbeats of a leader that cannot exist.
func (f *founder) electFirstLeader(ctx context.Context) {
	const firstTerm = 1
	cannotVote := func(s server) bool { return !s.self && (!f.probe(ctx, s) || f.peers.get(s.target.ID).term < firstTerm) }
	for slices.ContainsFunc(f.servers(), cannotVote) {
		if f.pause(ctx, retryPause, nil) != nil || f.raft.CurrentTerm() != firstTerm {
			return
		}
	}
	if role, _, _ := f.role(); role == Follower && f.raft.CurrentTerm() == firstTerm {
		f.transport.Elect()
	}
}

// enter joins the cluster that has admitted this node, as a non-voter with an empty log. From then on, the node accepts
// Raft connections.
func (f *founder) enter(a admission) error {
	if err := f.nodeDB.SetEpoch(a.epoch); err != nil {
		return err
	}
	if err := f.nodeDB.SetCluster(a.cluster); err != nil {
		return err
	}
	f.epoch.Store(a.epoch)
	f.cluster.Store(&a.cluster)
	// The open connections were made without a cluster id, so the peers would refuse most RPCs on them.
	f.listener.Drop(func(p transport.Peer) bool { return p.Outbound })
	if err := f.join(false); err != nil {
		return err
	}
	f.log.Info("admitted to the cluster", "cluster", a.cluster)
	f.Node.run(f.settleLog)
	return f.gossip.UpdateMeta(f.gossipMeta([32]byte{}))
}

// settleLog waits for the first log entry, and then records in node.db that this node must have a log (see
// identity.settle). The leader does not promote the node before that, so it cannot have voted.
func (f *founder) settleLog(ctx context.Context) {
	for f.raft.LastIndex() == 0 {
		if f.pause(ctx, leaderPoll, nil) != nil {
			return
		}
	}
	if err := f.settle(); err != nil {
		f.cfg.Halt(fmt.Errorf("write node.db: %w: check the disk, then restart this node", err))
	}
}
