package cluster

import (
	"slices"
	"time"
)

// This file detects a node that can open connections but not accept them, as behind a firewall. Raft would keep such a
// node as its leader, because replication uses only the connections that the leader opens. However, the followers could
// not forward commands to it. The node therefore resigns if another voter can lead instead.

// reachReport is the section of the response to a probe (the regular status request) in which a node reports on its
// connections.
type reachReport uint8

const (
	reportSent    reachReport = 1 << iota // always set; 0.8.0 ignores a report without it
	reportBlocked                         // it cannot connect to the sender of the probe
	reportCutOff                          // it could not lead: it lacks two-way contact with a working majority
)

func (r reachReport) has(flag reachReport) bool { return r&flag != 0 }

func decodeReach(section []byte) reachReport {
	if len(section) == 0 {
		return 0
	}
	return reachReport(section[0])
}

// reportReach returns this node's report for the sender of a probe.
func (m *membership) reportReach(sender string) reachReport {
	report := reportSent
	if m.blockedTo(sender) {
		report |= reportBlocked
	}
	// A leader needs a majority that consists of itself and of working voters that can connect to it.
	if !isMajority(m.servers(), func(s server) bool { return s.self || m.works(s) && !m.blockedFrom(s.target.ID) }) {
		report |= reportCutOff
	}
	return report
}

func isMajority(servers []server, match func(server) bool) bool {
	voters, matching := countVoters(servers, match)
	return matching > voters/2
}

// works reports whether another server answers and can store entries.
func (m *membership) works(s server) bool {
	return !s.self && m.answers(s.target.ID) && m.peers.get(s.target.ID).stall != StallDisk
}

// blockedTo reports whether a member runs, but this node cannot connect to it.
func (m *membership) blockedTo(id string) bool {
	return m.peers.contacts.only(id, inbound) && !m.answers(id) &&
		slices.ContainsFunc(m.servers(), func(s server) bool { return s.target.ID == id })
}

// blockedFrom reports whether a peer runs, but cannot connect to this node. A peer that does not know of this node yet
// sends no requests either, so the peer must confirm the failure.
func (m *membership) blockedFrom(id string) bool {
	return m.peers.contacts.only(id, outbound) && m.peers.get(id).reach.has(reportBlocked)
}

// isUnreachable reports whether some running voters cannot connect to this node, and the voters that can are not a
// majority.
func (m *membership) isUnreachable(servers []server) bool {
	_, blocked := countVoters(servers, func(s server) bool { return m.blockedFrom(s.target.ID) })
	return blocked > 0 && !isMajority(servers, func(s server) bool {
		id := s.target.ID
		// A voter can connect if it responds and is not blocked, or if its requests arrive although this node's do not.
		return m.answers(id) && !m.blockedFrom(id) || m.blockedTo(id)
	})
}

// yieldsAsUnreachable reports whether a majority cannot reach this node, and another voter could lead instead. Without
// such a voter, an unreachable leader should stay, because it still decides the commands of its own clients.
func (m *membership) yieldsAsUnreachable() bool {
	if !m.isUnreachable(m.servers()) {
		return false
	}
	// The successor must be healthy, and in contact with a majority.
	_, found := m.findVoter(func(p peerProbe) bool { return p.canLead() && !p.reach.has(reportCutOff) })
	return found
}

// firstBackoff is how long an unreachable leader waits before it resigns for the second time.
const firstBackoff = time.Minute

// reachWatch is the state of the watchdog's rule for an unreachable node.
type reachWatch struct {
	leading, leaderless streak        // for how long this node has been the leader, and no leader has been known
	backoff             time.Duration // additional wait before the next resignation
}

// evaluateReach reports whether this node must resign, or abstain from elections, because it is unreachable. If the
// other nodes fail to elect a leader, this node becomes a candidate again. It then waits firstBackoff before it resigns
// again, and twice as long each further time.
func (w *watchdog) evaluateReach(s progressSample) (resign, abstain bool) {
	r := &w.reach
	if !s.yieldsAsUnreachable {
		*r = reachWatch{}
		return false, false
	}
	// The delay lets the reports of the peers catch up with a failure that this node has seen first.
	resign = r.leading.update(s.leads) >= w.patience/4+r.backoff
	if resign {
		r.backoff = max(firstBackoff, 2*r.backoff)
	}
	// An unreachable node receives no heartbeats, so it learns of a leader only from its probes.
	return resign, r.leaderless.update(!s.leaderKnown && !s.othersHaveLeader) < w.abstainFor
}
