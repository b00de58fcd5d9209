package cluster

import (
	"maps"
	"sync"
)

// All members probe each other (request each other's status) in rounds of 500 ms, each over a connection that it has
// opened. If the traffic with a peer flows over only one of the two connections, the peer runs and the other connection
// is blocked. This file counts rounds of probes instead of time, so a process that was frozen or starved draws no
// conclusion from the gap.

// oneWayRounds is the number of rounds after which a connection counts as blocked, or a peer as silent. Together with
// the round of the last response, they last for reachableFor.
const oneWayRounds = int(reachableFor/probeEvery) - 1

// direction is a set of the two connections between this node and a peer.
type direction uint8

const (
	inbound  direction = 1 << iota // a request of the peer has arrived
	outbound                       // the peer has answered a probe
)

// contact is the recent traffic with one peer.
type contact struct {
	current direction // traffic in this round
	last    direction // traffic in the last round that had any
	rounds  int       // consecutive rounds with the same directions as last; silent rounds are skipped
	silent  int       // rounds since the last traffic
}

// endRound updates the counters at the end of a round. A round without traffic leaves the streak in c.rounds intact,
// and a round with other directions than before starts a new streak.
func (c *contact) endRound() {
	if c.current == 0 {
		c.silent++
		return
	}
	if c.current != c.last {
		c.rounds = 0
	}
	*c = contact{last: c.current, rounds: c.rounds + 1}
}

// contacts records the recent traffic with all peers. It is safe for concurrent use.
type contacts struct {
	mu   sync.Mutex
	byID map[string]*contact
}

// note records traffic with a peer.
func (c *contacts) note(id string, d direction) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byID == nil {
		c.byID = make(map[string]*contact)
	}
	if c.byID[id] == nil {
		c.byID[id] = &contact{}
	}
	c.byID[id].current |= d
}

// endRound ends a round of probes, and forgets the peers that have fallen silent.
func (c *contacts) endRound() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, peer := range c.byID {
		peer.endRound()
	}
	maps.DeleteFunc(c.byID, func(_ string, peer *contact) bool { return peer.silent >= oneWayRounds })
}

// only reports whether the traffic with a peer has flowed only in direction d for oneWayRounds, including the current
// round.
func (c *contacts) only(id string, d direction) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	peer := c.byID[id]
	return peer != nil && peer.last|peer.current == d && peer.rounds >= oneWayRounds
}
