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

// hashOf returns the hash of the server ids that found a cluster together. The id of the
// cluster is its beginning.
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

// plan is what a fresh node concludes from the members that it sees.
type plan struct {
	set     raft.Configuration // the founders; empty when there is no set to agree on
	hash    [32]byte           // of the founders; zero when there are none
	agreed  bool               // all founders announce this set: the cluster may be founded
	foreign string             // a member of a cluster that this node does not belong to
	alone   bool               // configured to join others, and sees none but new replicas
	twins   string             // a name that two founders have

	admission *admission // to the cluster that this node has applied to
}

func (p plan) equal(o plan) bool {
	return p.hash == o.hash && p.agreed == o.agreed && p.foreign == o.foreign && p.alone == o.alone &&
		p.twins == o.twins && slices.Equal(p.set.Servers, o.set.Servers)
}

// planFoundation decides, from what gossip shows, whether a fresh node may found a cluster. It
// may if it sees exactly the expected number of members, and each of them announces this set of
// founders or has founded the cluster already. The cluster's id is the hash of the set, so a
// cluster with that id is the one that this node belongs to. Any other cluster in sight forbids
// it: a wiped disk comes back under a new server id, so its set is another one.
//
// announced is the set that this node announced last. Once one of its members has founded the
// cluster, the others follow, however many nodes are in sight by then: a fourth may have come,
// or a founder may have died.
func planFoundation(members []gossip.Member, expect int, announced raft.Configuration) plan {
	set := founders(members)
	hash, announcedHash := hashOf(set), hashOf(announced)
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
	if twins := commonName(set); twins != "" {
		return plan{twins: twins}
	}
	if len(set.Servers) != expect {
		return plan{}
	}
	p := plan{set: set, hash: hash, agreed: true}
	for _, m := range members {
		if m.ClusterID == "" && m.BootstrapHash != hash && !m.Self && !m.NonVoter {
			p.agreed = false
		}
	}
	return p
}

// planReplica is the plan of a permanent non-voter, which founds nothing.
func planReplica(members []gossip.Member) plan {
	for _, m := range members {
		if m.ClusterID != "" && !m.Self {
			return plan{foreign: m.ID}
		}
	}
	return plan{}
}

// commonName returns a name that two servers have; "" when all differ.
func commonName(c raft.Configuration) string {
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

// founders returns the first configuration: the same bytes on every founder.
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
	aloneAfter = 3 * time.Second // until then the others may just be starting
)

// founder takes a fresh node into its first cluster.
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

// agree waits for a plan that all founders agree on, or for the admission to an existing
// cluster. The plan has neither when ctx ends first.
func (f *founder) agree(ctx context.Context) (plan, error) {
	begun, err := f.load()
	if err != nil || begun {
		return plan{set: f.announced, hash: hashOf(f.announced), agreed: begun}, err
	}
	var last plan
	for first := true; ; first = false {
		members := f.gossip.Members()
		p := f.plan(members)
		if first || !p.equal(last) {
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
		// Also without a change: gossip may merge or lose updates.
		if f.pause(ctx, foundEvery, f.gossip.Changes()) != nil {
			return plan{}, nil //nolint:nilerr // the node stops, which is not a failure
		}
	}
}

func (f *founder) plan(members []gossip.Member) plan {
	// A new replica is no founder and has no cluster, so it tells nothing about the other nodes.
	isAlone := !slices.ContainsFunc(members, func(m gossip.Member) bool {
		return !m.Self && (!m.NonVoter || m.ClusterID != "")
	})
	switch {
	case f.cfg.BootstrapExpect <= 1 && len(f.cfg.Join) > 0 && isAlone && !f.gossip.OnlyOwnSeeds():
		// Configured to join others: a cluster of its own would be a second one.
		return plan{alone: f.clock.Now().Sub(f.started) >= aloneAfter}
	case f.cfg.NonVoter:
		return planReplica(members)
	}
	return planFoundation(members, f.cfg.BootstrapExpect, f.announced)
}

// load reads the founders that this node last agreed to, and reports whether it has begun to
// found the cluster with them: power was lost on the way.
func (f *founder) load() (begun bool, err error) {
	raw, err := f.own.Founding()
	if err != nil || raw == nil {
		return false, err
	}
	if err := json.Unmarshal(raw, &f.announced); err != nil {
		return false, fmt.Errorf("read founders from node.db: %w", err)
	}
	id, err := f.own.Cluster()
	if err != nil {
		return false, err
	}
	return !id.IsZero() && id == clusterIDOf(hashOf(f.announced)), nil
}

// announce publishes which founders this node wants. The set is on disk first: a node
// that has received it may found the cluster without asking again. Gossip blocks while it spreads a hash, so it gets
// only a new one.
func (f *founder) announce(p plan, newHash bool) error {
	if len(p.set.Servers) > 0 {
		if err := saveFounders(f.own, p.set); err != nil {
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

// saveFounders makes a node found the cluster with these servers, even after a power cut.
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
	case p.twins != "":
		f.log.Warn("two nodes have the same name: set a different --node-id on each", "name", p.twins)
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
	if err := datadir.CheckName(f.cfg.DataDir, f.cfg.Name, transport.NamesOf(p.set, f.own.Incarnation())); err != nil {
		return err
	}

	// In this order: the founders, the cluster's id, the log, the membership. A node that stops
	// before the log has an entry founds again with the same set; one that was a member never
	// does.
	id := clusterIDOf(p.hash)
	if err := f.own.SetCluster(id); err != nil {
		return err
	}
	// An earlier attempt may have left the term without the entry. Raft has never run on it, so
	// nothing was voted.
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

// enter joins the cluster that has admitted this node, as a non-voter without a log. From here
// on its raft port is open.
func (f *founder) enter(a admission) error {
	if err := f.own.SetEpoch(a.epoch); err != nil {
		return err
	}
	if err := f.own.SetCluster(a.cluster); err != nil {
		return err
	}
	f.epoch.Store(a.epoch)
	f.cluster.Store(&a.cluster)
	// On its open connections the others know this node as one without a cluster.
	f.listener.Drop(func(p transport.Peer) bool { return p.Outbound })
	if err := f.join(false); err != nil {
		return err
	}
	f.log.Info("admitted to the cluster", "cluster", a.cluster)
	f.Node.run(f.settleLog)
	return f.gossip.UpdateMeta(f.gossipMeta([32]byte{}))
}

// settleLog records that this node may not lose its log, once it has one. Until then it is not
// promoted, so it has not voted.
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
