package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
)

// This file lets a node publish small values to the other members without writing to the Raft log, so it also works
// without a leader. Each value, called a state, is stored under a topic. For example, the winner of an election
// publishes its timings under the topic "election".

// Limits of published states.
const (
	MaxPeerState     = 32 << 10 // bytes of one state
	MaxTopics        = 16       // topics that one node may use while it runs
	PeerStateExpires = 10 * time.Second

	maxTopicName = 64
)

// ErrPeerState means that a state cannot be published; it is wrapped with the reason.
var ErrPeerState = errors.New("state cannot be published")

// PeerState is the value that another member last published on a topic.
type PeerState struct {
	Node string // name of the member
	ID   string // its raft server id
	Body []byte // shared by all callers: do not change it
	// At is when the member last confirmed that this is still its state. It does not say when
	// the state was published.
	At time.Time
}

// Publish replaces this node's state on a topic, or withdraws it if body is empty. Reachable members receive the state
// within about half a second. Publish copies body, and never waits for another node.
//
// Do not use states as messages. They are lost when the node stops, different topics may arrive in any order, and a
// state that is replaced quickly may never arrive.
//
// Publish returns ErrPeerState if body exceeds MaxPeerState bytes, if topic is empty or exceeds 64 bytes, or if the
// node would have more than MaxTopics topics.
func (n *Node) Publish(topic string, body []byte) error {
	switch {
	case topic == "" || len(topic) > maxTopicName:
		return fmt.Errorf("%w: topic of %d bytes, want 1 … %d", ErrPeerState, len(topic), maxTopicName)
	case len(body) > MaxPeerState:
		return fmt.Errorf("%w: %d bytes on %q, at most %d", ErrPeerState, len(body), topic, MaxPeerState)
	}
	return n.peers.states.publish(topic, body)
}

// PeerStates returns what the other members have published on a topic, by name of the node.
// Members that have not answered for PeerStateExpires are left out.
func (n *Node) PeerStates(topic string) []PeerState {
	now := n.clock.Now()
	var out []PeerState
	for _, s := range n.servers() {
		if s.self {
			continue
		}
		if state, ok := n.peers.states.of(s.target.ID, topic); ok && now.Sub(state.At) <= PeerStateExpires {
			out = append(out, state)
		}
	}
	slices.SortFunc(out, func(a, b PeerState) int { return cmp.Or(strings.Compare(a.Node, b.Node), strings.Compare(a.ID, b.ID)) })
	return out
}

// peerStates holds the states that this node has published and received.
//
// States travel with the probes, the status requests that members send each other twice a second. Each change increases
// the publisher's version. A probe request contains the last version that its sender has received, and the response
// contains the states that have changed since. The publisher therefore needs no record of what each peer has received.
type peerStates struct {
	mu       sync.Mutex
	version  uint64               // increases with each change of own
	own      map[string]published // an empty body means withdrawn
	received map[string]received  // by server id
	changes  uint64               // increases with each change of received
}

type published struct {
	body    []byte
	version uint64
}

// received holds the states of one peer. They are discarded when the peer's generation, which counts its starts,
// increases, because a peer forgets its states when it restarts.
type received struct {
	generation uint64
	version    uint64
	at         time.Time
	topics     map[string]published
}

func (s *peerStates) publish(topic string, body []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	old, known := s.own[topic]
	switch {
	case known && slices.Equal(old.body, body), !known && len(body) == 0:
		return nil
	case !known && len(s.own) >= MaxTopics:
		return fmt.Errorf("%w: topic %q is one too many, at most %d", ErrPeerState, topic, MaxTopics)
	}
	if s.own == nil {
		s.own = make(map[string]published)
	}
	s.version++
	s.own[topic] = published{slices.Clone(body), s.version}
	return nil
}

func (s *peerStates) of(id, topic string) (PeerState, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.received[id]
	p := r.topics[topic]
	return PeerState{Node: transport.NodeName(id), ID: id, Body: p.body, At: r.at}, len(p.body) > 0
}

// known returns the body of a probe request to a peer: "generation.version" of the last states received from that peer.
func (s *peerStates) known(id string) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.received[id]
	return fmt.Appendf(nil, "%d.%d", r.generation, r.version)
}

// delta encodes the states that the sender of a probe lacks. known is the body of its request, and generation is this
// node's generation.
func (s *peerStates) delta(generation uint64, known string) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	// Send all states, unless the sender's version is from this node's current generation.
	since := uint64(0)
	if g, v, ok := strings.Cut(known, "."); ok && g == strconv.FormatUint(generation, 10) {
		if version, err := strconv.ParseUint(v, 10, 64); err == nil {
			since = version
		}
	}
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.Uint(generation)
	w.Uint(s.version)
	count := uint64(0)
	for _, p := range s.own {
		if p.version > since {
			count++
		}
	}
	w.Uint(count)
	for topic, p := range s.own {
		if p.version > since {
			w.String(topic)
			w.Uint(p.version)
			w.Bytes(p.body)
		}
	}
	return w.Data()
}

// merge adds the delta of a response. Responses may overtake each other, so each topic has its
// own version.
func (s *peerStates) merge(id string, raw []byte, at time.Time) error {
	if len(raw) == 0 {
		return nil
	}
	r := attendance.NewReader(raw)
	r.Version(1)
	generation, version, count := r.Uint(), r.Uint(), r.Uint()
	if count > MaxTopics {
		return fmt.Errorf("%w: %d topics", errWire, count)
	}
	topics := make(map[string]published, count)
	for range count {
		topic := r.String()
		p := published{version: r.Uint()}
		if p.body = r.Bytes(); len(p.body) > MaxPeerState {
			return fmt.Errorf("%w: state of %d bytes", errWire, len(p.body))
		}
		topics[topic] = p
	}
	if err := r.Err(); err != nil {
		return fmt.Errorf("%w: %w", errWire, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// Compare the generations first: a restart of the peer invalidates all its earlier states.
	old, known := s.received[id]
	switch {
	case known && generation < old.generation:
		return nil // from before the peer was restarted
	case !known || generation > old.generation:
		old = received{generation: generation, topics: make(map[string]published)}
		s.changes++
	}
	for topic, p := range topics {
		// Take a newer version of a known topic. Take a new topic only while the peer is below MaxTopics.
		if p.version > old.topics[topic].version && (old.topics[topic].version > 0 || len(old.topics) < MaxTopics) {
			old.topics[topic] = p
			s.changes++
		}
	}
	old.version = max(old.version, version)
	if at.After(old.at) {
		old.at = at
	}
	if s.received == nil {
		s.received = make(map[string]received)
	}
	s.received[id] = old
	return nil
}

// changeCount returns how many changes were received.
func (s *peerStates) changeCount() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changes
}

// keep forgets servers that are not members any more.
func (s *peerStates) keep(member func(id string) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id := range s.received {
		if !member(id) {
			delete(s.received, id)
		}
	}
}
