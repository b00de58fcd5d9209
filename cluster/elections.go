package cluster

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

const (
	maxElections = 50
	// electionTopic has the last election that a node has won.
	electionTopic = "election"
)

// elections has the changes of leader that this node has seen.
type elections struct {
	mu        sync.Mutex
	seen      []Election // newest last
	candidate time.Time  // since when this node stands; zero while it knows a leader

	first sync.Once
	ready chan struct{} // closed when a leader was known for the first time
}

// stand notes that this node has become a candidate. Further rounds without a winner keep the time of the first.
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

// withdraw ends a candidacy that began before a time at which a leader was known.
func (e *elections) withdraw(before time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.candidate.After(before) {
		e.candidate = time.Time{}
	}
}

// add stores an election. A node that finds its leader again in the same term has seen none.
func (e *elections) add(next Election) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !slices.ContainsFunc(e.seen, next.is) {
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

// correctElections reads the elections that other nodes have won.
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
