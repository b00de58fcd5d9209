package cluster

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file keeps the list of recent elections for Node.Status. Each node records the changes of leader that it
// observes. The winner also publishes its own, more accurate timings, and the other nodes adopt them.

const (
	maxElections = 50
	// electionTopic is the topic on which a node publishes the last election that it has won; see Node.Publish.
	electionTopic = "election"
)

// elections records the changes of leader that this node has observed.
type elections struct {
	mu        sync.Mutex
	seen      []Election // newest last
	candidate time.Time  // when this node became a candidate; zero while it knows a leader

	first sync.Once
	ready chan struct{} // closed when a leader was known for the first time
}

// stand records that this node has become a candidate. If the election takes several rounds, the time of the first
// round is kept.
func (e *elections) stand(at time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.candidate.IsZero() {
		e.candidate = at
	}
}

func (e *elections) candidateSince() time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.candidate
}

// withdraw ends this node's candidacy because a leader was known at the time before. A candidacy that began later is
// kept.
func (e *elections) withdraw(before time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.candidate.After(before) {
		e.candidate = time.Time{}
	}
}

// add records an election, unless the same leader and term are already recorded. That happens when a node loses contact
// with its leader and then regains it.
func (e *elections) add(next Election) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !slices.ContainsFunc(e.seen, next.is) {
		// Drop the oldest election if the list is full.
		e.seen = append(e.seen[max(0, len(e.seen)+1-maxElections):], next)
	}
}

func (e Election) is(other Election) bool { return e.Term == other.Term && e.Leader == other.Leader }

// correct replaces this node's timings of an election with the winner's timings. A node that was frozen for 6 s would
// otherwise report 6 s for an election of 0.5 s. A winner that has just started knows neither the previous leader nor
// the time without a leader, so those two values are kept.
func (e *elections) correct(won Election) {
	e.mu.Lock()
	defer e.mu.Unlock()
	i := slices.IndexFunc(e.seen, won.is)
	if i < 0 {
		return
	}
	if own := e.seen[i]; won.Former == "" && own.Former != "" {
		won.Former, won.Leaderless = own.Former, own.Leaderless
	}
	e.seen[i] = won
}

// newestFirst returns a copy.
func (e *elections) newestFirst() []Election {
	e.mu.Lock()
	defer e.mu.Unlock()
	out := slices.Clone(e.seen)
	slices.Reverse(out)
	return out
}

// recordElection stores a change of leader. The winner publishes it, because only the winner knows the true times.
func (n *Node) recordElection(e Election, hasWon bool) {
	if hasWon {
		e.Called = n.elections.candidateSince()
	}
	n.elections.add(e)
	n.cfg.Observe.Elected(e.Leaderless)
	n.log.Info("new leader", "leader", e.Leader, "term", e.Term, "leaderless_ms", e.Leaderless.Milliseconds())
	if !hasWon {
		return
	}
	if err := n.Publish(electionTopic, e.encode()); err != nil {
		n.log.Warn("cannot publish state to other nodes", "topic", electionTopic, "error", err)
	}
}

// correctElections adopts the timings that the winners of elections have published.
func (n *Node) correctElections() {
	for _, peer := range n.PeerStates(electionTopic) {
		won, err := decodeElection(peer.Body)
		if err != nil {
			n.log.Debug("cannot read state of another node", "from", peer.Node, "error", err)
			continue
		}
		n.elections.correct(won)
	}
}

func (e Election) encode() []byte {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.Uint(e.Term)
	w.String(e.Leader)
	w.String(e.Former)
	w.Millis(attendance.MillisOf(e.At))
	w.Millis(attendance.Millis(e.Leaderless.Milliseconds()))
	w.Bool(!e.Called.IsZero())
	if !e.Called.IsZero() {
		w.Millis(attendance.MillisOf(e.Called))
	}
	return w.Data()
}

func decodeElection(b []byte) (Election, error) {
	r := attendance.NewReader(b)
	r.Version(1)
	e := Election{
		Term: r.Uint(), Leader: r.String(), Former: r.String(), At: r.Millis().Time(),
		Leaderless: r.Millis().Duration(),
	}
	if r.Bool() {
		e.Called = r.Millis().Time()
	}
	if err := r.Err(); err != nil {
		return Election{}, fmt.Errorf("%w: %w", errWire, err)
	}
	return e, nil
}
