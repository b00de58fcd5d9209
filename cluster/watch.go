package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/transport"
)

// This file watches Raft for changes of the leader and the membership, so that other code can wait instead of polling.
// For example, a command that has found no leader is woken as soon as an election ends.

// Ready returns a channel that is closed once this node is a member and has learned of a leader for the first time.
func (n *Node) Ready() <-chan struct{} { return n.elections.ready }

// Changed returns a channel that is closed at the next change of the leader, role, term or membership, or of a member's
// reachability or published state. It is closed within 250 ms after this node learns of the change, and also when the
// node stops. To avoid missing a change, call Changed before reading the status.
func (n *Node) Changed() <-chan struct{} { return n.changes.changed() }

// view is the part of the status whose changes Changed signals.
type view struct {
	leader    string
	term      uint64
	role      Role
	leads     bool   // this node may act as the leader
	members   string // the Raft configuration, as text
	voters    int
	reachable string // the ids of the reachable servers, as text
	states    uint64 // number of changes received to the states that other members publish
}

// view returns the present view of a member.
func (n *Node) view() view {
	v := view{states: n.peers.states.changeCount()}
	v.role, v.term, v.leader = n.role()
	_, v.leads = n.IsLeader()
	if c, err := n.configuration(); err == nil {
		v.members, v.voters, v.reachable = fmt.Sprint(c.servers), c.voters(), n.reachable(c)
	}
	return v
}

// reachable returns the sorted ids of the servers that have responded recently, separated by spaces.
func (n *Node) reachable(c configuration) string {
	now := n.clock.Now()
	var ids []string
	for _, s := range c.servers {
		if n.peers.get(string(s.ID)).reachable(now) {
			ids = append(ids, string(s.ID))
		}
	}
	slices.Sort(ids)
	return strings.Join(ids, " ")
}

// leaderPoll is how often the node polls Raft for its leader. Raft's observations alone are not enough, because Raft
// drops them when their channel is full.
const leaderPoll = 250 * time.Millisecond

// observe returns a channel that receives a value after Raft's leader, state or peers have changed. It also records
// when this node becomes a candidate.
func (n *Node) observe() <-chan struct{} {
	observations, changed := make(chan raft.Observation, 64), make(chan struct{}, 1)
	n.raft.RegisterObserver(raft.NewObserver(observations, false, func(o *raft.Observation) bool {
		if o.Data == raft.Candidate { // Raft calls the filter at once, and an election may take a millisecond.
			n.elections.stand(n.clock.Now())
		}
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState, raft.PeerObservation:
			return true
		}
		return false
	}))
	n.run(func(ctx context.Context) {
		for {
			select {
			case <-observations:
			case <-ctx.Done():
				return
			}
			select {
			case changed <- struct{}{}:
			default:
			}
		}
	})
	return changed
}

// leaderOfTerm returns the leader that raft reports, or "" if that leader is left over from the latest election.
//
// A node that was told to start an election, and has lost it, remains a candidate until its timer expires. It knows the
// winner meanwhile, and raft v1.8.0 still reports that winner after the candidate has begun the next term.
func leaderOfTerm(reported string, term uint64, state raft.RaftState, latest Election) string {
	if state == raft.Candidate && term > latest.Term && transport.NodeName(reported) == latest.Leader {
		return ""
	}
	return reported
}

// watchLeader records each change of leader, and the time without a leader before it. It also wakes the goroutines that
// wait on n.leaders and on Changed. It runs until ctx ends.
func (n *Node) watchLeader(ctx context.Context) {
	defer n.changes.wake() // Changed also signals that the node stops.
	changed := n.observe()
	last, lastTerm := "", uint64(0) // the leader and the term in the previous iteration
	var latest Election             // the last election that this node has recorded
	contact := n.clock.Now()        // time of the last contact between the leader and a follower
	var seen view
	for {
		began := n.clock.Now()
		state := n.raft.State()
		_, id := n.raft.LeaderWithID()
		term, now := n.raft.CurrentTerm(), n.clock.Now()
		leader := leaderOfTerm(string(id), term, state, latest)
		if at := n.transport.LastContact(lastTerm); last != "" && !at.IsZero() {
			contact = at
		}

		// Cancel the calls to a former leader. This must precede n.leaders.wake, so that the woken callers see the new
		// leader.
		n.follow(ctx)

		// Nothing has changed if there is still no leader, or if the same node leads the same term.
		switch {
		case leader == last && (leader == "" || term == lastTerm):
		case leader == "":
			n.log.Warn("no leader", "term", term, "was", transport.NodeName(last))
			n.leaders.wake()
		default:
			// A node has won an election. It may be the previous leader, in a new term.
			latest = Election{Term: term, Leader: transport.NodeName(leader), Former: latest.Leader, At: now}
			latest.Leaderless = now.Sub(contact)
			n.recordElection(latest, leader == n.self)
			contact = now
			n.elections.first.Do(func() { close(n.elections.ready) })
			n.leaders.wake()
		}
		last, lastTerm = leader, term
		if leader != "" {
			n.elections.withdraw(began) // This node is no longer a candidate.
		}
		n.correctElections()

		// Signal any other change of the status.
		if v := n.view(); v != seen {
			if v.voters == 2 && v.voters != seen.voters {
				n.log.Warn("cluster has two voters and cannot lose either: add a third node")
			}
			seen = v
			n.changes.wake()
		}
		if n.awaitTick(ctx, leaderPoll, changed) != nil {
			return
		}
	}
}
