package cluster

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/latency"
)

// Status returns this node's view of the cluster. It needs no leader and never waits for another node, because it uses
// the latest probes. A probe is the report that a node sends about itself when another node polls it.
func (n *Node) Status() Status {
	now := n.clock.Now()
	own := n.ownProbe()
	s := Status{
		Node: n.cfg.Name, Cluster: n.clusterID(), Former: *n.former.Load(), Epoch: n.historyEpoch.Load(),
		Leader: transport.NodeName(own.leader), Term: own.term, Elections: n.elections.newestFirst(), Fresh: n.Freshness(),
		Time: n.site.Status(), MinFree: n.cfg.MinFree, Starting: n.isStarting(),
		Candidate: n.elections.candidateSince(),
	}

	// Only the leader reports the cluster's health. The health is unknown while the leader is unreachable.
	leader := own
	if own.leader != "" && own.leader != n.self {
		leader = probe{}
		if p := n.peers.get(own.leader); p.reachable(now) {
			leader = p.probe
		}
	}
	s.Health = leader.health

	// Describe each member. newest is the highest event sequence number on any member, and alive counts the voters that
	// are reachable and make progress. obstacles are the connections between nodes that were recently refused, or that
	// are blocked, for example by a firewall.
	newest, voters, alive, diskLow := own.seq, 0, 0, false
	servers := n.servers()
	refused := n.refusals.recent(now)
	obstacles := n.withBlocked(refused, servers)
	for _, member := range servers {
		node := NodeStatus{ID: member.target.ID, Name: member.name(), Address: member.target.Addr, Voter: member.voter}
		if member.self {
			node.fill(own)
			node.fillLatency(own.logWrite, latency.Estimate{})
			node.Reachable = true
			node.Blocked = n.isUnreachable(servers)
		} else {
			p := n.peers.get(member.target.ID)
			node.fill(p.probe)
			node.HTTP, _ = n.urls.get(node.ID)
			node.Reachable = p.reachable(now)
			node.Blocked = obstacles.of(node.ID) == BlockedTo
			node.LastContact = -1 // it has never responded
			if p.answer {
				node.LastContact = now.Sub(p.at)
			}
			if !node.Reachable {
				// Its last probe is outdated, so the problems in that probe may be over.
				node.State, node.Stall = Down, ""
				node.Damaged, node.PurgeWaits = false, false
			} else {
				node.ClockAhead = p.clockAhead(n.cfg.Clock.Now())
				node.fillLatency(p.logWrite, p.roundTrip)
			}
		}
		node.Healthy = !s.Health.Known || !slices.Contains(leader.unhealthy, node.ID)
		if member.voter {
			voters++
			if node.Reachable && !node.Blocked && node.Stall == "" {
				alive++
			}
		}
		diskLow = diskLow || node.DiskLow
		newest = max(newest, node.Seq)
		s.Nodes = append(s.Nodes, node)
	}
	for i := range s.Nodes {
		s.Nodes[i].Lag = newest - s.Nodes[i].Seq
	}
	slices.SortFunc(s.Nodes, func(a, b NodeStatus) int { return strings.Compare(a.Name, b.Name) })

	// Compute how many more voters may fail, and collect the warnings.
	if voters > 0 { // else this node is not a member and knows no quorum
		s.Quorum = voters/2 + 1
	}
	s.CanLose = max(0, alive-s.Quorum)
	s.Refusals, s.Excluded = obstacles.list(), refused.excludes(servers, own.leader, s.Quorum)
	if voters == 2 {
		s.Warnings = append(s.Warnings, TwoVoters)
	}
	if diskLow {
		s.Warnings = append(s.Warnings, DiskLow)
	}
	if slices.ContainsFunc(s.Nodes, func(n NodeStatus) bool { return n.Stall != "" }) {
		s.Warnings = append(s.Warnings, Stalled)
	}
	if slices.ContainsFunc(s.Nodes, func(n NodeStatus) bool { return n.Damaged }) {
		s.Warnings = append(s.Warnings, Damaged)
	}
	return s
}

// fill copies what a member has reported about itself.
func (s *NodeStatus) fill(p probe) {
	s.HTTP, s.State, s.Commit, s.Applied, s.Seq = p.http, p.role, p.commit, p.applied, p.seq
	s.Version, s.Level, s.Replica, s.DiskLow, s.DiskFree = p.version, p.level, p.nonVoter, p.diskLow, p.free
	s.Stall, s.Damaged = p.stall, p.damaged
	s.PurgeWaits, s.SnapshotWaits = p.purgeWaits, p.snapshotWaits
	s.CatchingUp = p.catchingUp
	s.Paired = p.paired
	if p.startedAt > 0 {
		s.StartedAt = p.startedAt.Time()
	}
}
