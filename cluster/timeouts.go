package cluster

import (
	"context"
	"slices"
	"time"
)

// The timeouts follow the speed of the hardware. On fast disks and links they stay at baseTimeout, which makes failover
// quick. Elsewhere they grow with the measured durations of disk syncs and round trips, so that an election can finish,
// and its winner can keep the role. Timeouts affect only progress: no decision and no read depends on them.

const (
	// baseTimeout is the shortest heartbeat timeout, election timeout and lease. Config.RaftMultiplier scales it.
	baseTimeout = 500 * time.Millisecond
	// maxDoublings limits the backoff of the election timeout, and maxSlack limits timeouts.slack.
	maxDoublings = 4
	maxSlack     = baseTimeout << maxDoublings

	// syncsPerElection is the longest sequence of syncs in one round. The candidate and then the voter each store a
	// term and a vote, with two syncs for each.
	syncsPerElection = 8
	// tripsPerRequest allows for a new connection, which takes three round trips, and for a lost packet.
	tripsPerRequest = 6
)

// conditions are the inputs from which a node derives its timeouts.
type conditions struct {
	slowestSync  time.Duration   // the slowest disk sync among this node and the reachable voters
	slowestTrip  time.Duration   // the slowest round trip to a reachable voter
	typicalTrips []time.Duration // the typical round trip to each reachable voter
	voters       int
	isFollower   bool
	newTerms     uint64 // terms that have begun since a leader was last known
}

// timeouts are the limits that a node currently uses.
type timeouts struct {
	heartbeat time.Duration // how long a follower waits for its leader
	election  time.Duration // how long a candidate waits for votes
	turn      time.Duration // pause between the followers of a silent leader, so that they do not split the vote
	slack     time.Duration // how long an exchange with a working peer may take; it extends deadlines and the lease
}

// timeouts derives the timeouts. For example, with a base of 500 ms:
//
//	conditions                 heartbeat  election
//	SSDs and cables            500 ms     500 ms
//	after two failed rounds    500 ms     2 s
//	300 ms per sync            500 ms     2.4 s
//	300 ms per round trip      1.8 s      1.8 s
func (c conditions) timeouts(base time.Duration) timeouts {
	trip := c.quorumTrip()
	t := timeouts{
		heartbeat: base,
		turn:      base/12 + 2*trip, // about 40 ms by default, and longer on slow links
		slack:     min(maxSlack, syncsPerElection*c.slowestSync+tripsPerRequest*c.slowestTrip),
	}
	if c.isFollower { // A leader derives the interval of its heartbeats from this timeout, so it keeps the base.
		t.heartbeat = max(base, tripsPerRequest*trip)
	}
	failedRounds := max(1, c.newTerms) - 1 // The round of the newest term may still succeed.
	t.election = max(t.heartbeat, t.slack, base<<min(failedRounds, maxDoublings))
	return t
}

// quorumTrip returns the round trip in which this node reaches a majority, or as many voters as it can. One slow link
// does not lengthen it, so well-connected followers still replace a leader whose heartbeats come late.
func (c conditions) quorumTrip() time.Duration {
	needed := min(c.voters/2, len(c.typicalTrips))
	if needed == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(c.typicalTrips))[needed-1]
}

// baseTimeout returns the scaled baseTimeout.
func (c *Config) baseTimeout() time.Duration { return baseTimeout * time.Duration(c.RaftMultiplier) }

// measure returns the conditions of the disks and links.
func (n *Node) measure() conditions {
	c := conditions{slowestSync: n.logs.Latency().Upper()}
	for _, s := range n.servers() {
		if !s.voter {
			continue
		}
		c.voters++
		if p := n.peers.get(s.target.ID); p.reachable(n.clock.Now()) {
			c.slowestSync = max(c.slowestSync, p.logWrite.Upper())
			c.slowestTrip = max(c.slowestTrip, p.roundTrip.Upper())
			c.typicalTrips = append(c.typicalTrips, p.roundTrip.Typical)
		}
	}
	return c
}

// keepTimeouts adapts the timeouts, and enforces the heartbeat timeout, until ctx ends. No other goroutine may reload
// Raft's configuration.
func (n *Node) keepTimeouts(ctx context.Context) {
	ledTerm := n.raft.CurrentTerm() // the last term with a known leader
	longest := n.cfg.baseTimeout()  // the longest election timeout that a round was given since then
	for {
		role, term, leader := n.role()
		if leader != "" {
			ledTerm, longest = term, n.raft.ReloadableConfig().ElectionTimeout
		}
		c := n.measure()
		c.isFollower, c.newTerms = role == Follower, term-ledTerm

		t := c.timeouts(n.cfg.baseTimeout())
		err := n.setTimeouts(t)

		// Raft keeps the timeout with which a round began. If an election needs at least twice as long by the latest
		// measurements, the running round is too short to succeed, so restart its timer.
		if err == nil && role == Candidate && t.election >= 2*longest {
			longest, err = t.election, n.checkTimeouts()
		}
		if err != nil {
			n.log.Error("cannot adapt the timeouts of raft", "error", err)
		}
		if n.pause(ctx, n.checkSilence(t), nil) != nil {
			return
		}
	}
}

// setTimeouts passes the timeouts to the transport and to Raft.
func (n *Node) setTimeouts(t timeouts) error {
	n.transport.SetSlack(t.slack)
	config := n.raft.ReloadableConfig()
	config.HeartbeatTimeout, config.ElectionTimeout = t.heartbeat, t.election
	return n.raft.ReloadConfig(config)
}
