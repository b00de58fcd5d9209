package transport

import (
	"bytes"
	"cmp"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/clock"
)

// A round of an election consists of a pre-vote, which only asks whether a candidate could win, and the ballot, the
// real vote. On slow disks and links, one round takes seconds. These rules keep it from being wasted:
//
//   - A node refuses pre-votes while it takes part in a ballot. raft would grant them, and a second candidate would
//     split the vote.
//   - If the pre-vote requests of two candidates cross, the better candidate refuses. raft would grant both. This
//     decides the round if the two need each other's vote, as the survivors of three nodes do.
//   - A candidate repeats a pre-vote request that has failed. raft would wait for the whole election timeout, which
//     must be long enough for a ballot.
//   - A candidate forgets its leader when it asks for pre-votes. raft would refuse all rivals while it remembers one.
//
// A pre-vote binds no node, so none of these rules affects safety.

// preVoteEvery is the interval at which a failed pre-vote request is repeated. Config.Multiplier scales it.
const preVoteEvery = 500 * time.Millisecond

// anyPeer is the key in ballots for a step that affects all peers: storing a term or a vote.
const anyPeer raft.ServerID = ""

// ballots counts the steps of a real election, as opposed to a pre-vote, that are in progress on this node: vote
// requests that await a response, and writes of a term or a vote. It is safe for concurrent use.
type ballots struct {
	mu     sync.Mutex
	byPeer map[raft.ServerID]int
}

// begin counts a step that concerns a peer, until end is called.
func (b *ballots) begin(peer raft.ServerID) (end func()) {
	b.add(peer, 1)
	return func() { b.add(peer, -1) }
}

func (b *ballots) add(peer raft.ServerID, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.byPeer[peer] += n
}

// concerns reports whether this node is storing a term or a vote, or waits for the vote of the peer. A request to
// another peer does not count, because that peer may be down.
func (b *ballots) concerns(peer raft.ServerID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.byPeer[anyPeer] > 0 || b.byPeer[peer] > 0
}

// crossings detects pre-vote requests that cross, which means that two candidates ask each other at the same time. The
// zero value is ready to use, and safe for concurrent use.
type crossings struct {
	inFlight sync.Map // raft.ServerID → this node's *raft.RequestPreVoteRequest
	refused  sync.Map // raft.ServerID → the term of the latest refusal
}

// begin records that a request to a peer is in flight, until end is called.
func (c *crossings) begin(peer raft.ServerID, own *raft.RequestPreVoteRequest) (end func()) {
	c.inFlight.Store(peer, own)
	return func() { c.inFlight.CompareAndDelete(peer, own) }
}

// refuse reports whether a rival's request has crossed a better request of this node. The more recent log is better,
// and then the lower id. A rival is refused only once in a term, because this node's request may never arrive.
func (c *crossings) refuse(rival *raft.RequestPreVoteRequest) bool {
	peer := raft.ServerID(rival.ID)
	stored, _ := c.inFlight.Load(peer)
	own, ok := stored.(*raft.RequestPreVoteRequest)
	if !ok || own.Term != rival.Term {
		return false
	}
	byLog := cmp.Or(cmp.Compare(own.LastLogTerm, rival.LastLogTerm), cmp.Compare(own.LastLogIndex, rival.LastLogIndex))
	// The result is negative if the rival is better.
	if cmp.Or(byLog, bytes.Compare(rival.ID, own.ID)) < 0 {
		return false
	}
	previous, _ := c.refused.Swap(peer, rival.Term)
	return previous != rival.Term
}

// Voting records that this node is storing a term or a vote. It refuses pre-votes until end is called.
func (t *RaftTransport) Voting() (end func()) { return t.ballots.begin(anyPeer) }

// RequestVote sends an RPC to exactly this server id.
func (t *RaftTransport) RequestVote(
	id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse,
) error {
	defer t.ballots.begin(id)()
	return t.retryDead(func() error {
		return t.NetworkTransport.RequestVote(id, t.route(id, target), args, resp)
	})
}

// RequestPreVote sends an RPC to exactly this server id. It repeats the request until the server grants it or reports a
// later term, or until the round is over.
func (t *RaftTransport) RequestPreVote(
	id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse,
) error {
	if t.round.Swap(args) != args { // This is the first request of a new round.
		t.forgetLeader(args)
	}
	for {
		err := t.requestPreVoteOnce(id, target, args, resp)
		if err == nil && (resp.Granted || resp.Term > args.Term) || !t.isRunning(args) {
			return err
		}
		if clock.Sleep(t.closed, t.l.cfg.Clock, t.l.cfg.scale(preVoteEvery), nil) != nil || !t.isRunning(args) {
			return err
		}
	}
}

func (t *RaftTransport) requestPreVoteOnce(
	id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse,
) error {
	if t.abstains.Load() {
		return errAbstains
	}
	defer t.crossings.begin(id, args)()
	return t.retryDead(func() error {
		return t.NetworkTransport.RequestPreVote(id, t.route(id, target), args, resp)
	})
}

// forgetLeader clears the leader that a candidate still remembers at the start of a pre-vote round.
//
// A node that has lost a forced election learns of the winner, but remains a candidate until its timer expires. Only a
// follower's timeout clears the leader in raft v1.8.0, so if the winner fails meanwhile, the candidate reports it
// forever. A heartbeat without a sender makes the node a follower without a leader. raft ignores that heartbeat if a
// later term has begun, and the next heartbeat of a running leader overrides it.
func (t *RaftTransport) forgetLeader(round *raft.RequestPreVoteRequest) {
	if !t.isRunning(round) {
		return
	}
	if _, leader := t.raft.Load().LeaderWithID(); leader == "" {
		return
	}

	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	t.enqueue(raft.RPC{
		// A pre-vote asks for the next term, so round.Term - 1 is this node's current term.
		Command:  &raft.AppendEntriesRequest{RPCHeader: header, Term: round.Term - 1},
		RespChan: make(chan raft.RPCResponse, 1),
	})
}

// isRunning reports whether Raft still waits for the responses to a pre-vote request. Raft creates one request for each
// round, so the pointer identifies the round.
func (t *RaftTransport) isRunning(round *raft.RequestPreVoteRequest) bool {
	r := t.raft.Load()
	return r != nil && r.State() == raft.Candidate && r.CurrentTerm() < round.Term && t.round.Load() == round
}
