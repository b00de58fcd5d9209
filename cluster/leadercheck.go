package cluster

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A leader may have been replaced without knowing it, for example during a network partition. If it then returned a
// read index, the reader could miss the new leader's writes. This file lets a leader prove that it still leads: a
// majority of the voters must confirm its term after the read began (Raft thesis, §6.4).

// proofTimeout bounds one proof of leadership.
const proofTimeout = time.Second

// prover lets concurrent callers share calls to prove. Each call is a round. A caller gets the result of a round that
// began after its own call, because an earlier result may already be outdated. For example, 100 reads that arrive
// during one round all share the next round.
type prover struct {
	prove func() error

	mu   sync.Mutex
	next *round // the round that new callers wait for; nil if no caller waits
	busy bool
}

type round struct {
	done chan struct{}
	err  error
}

// await returns the result of a round that begins after the call.
func (p *prover) await(ctx context.Context) error {
	p.mu.Lock()
	r := p.next
	if r == nil {
		r = &round{done: make(chan struct{})}
		p.next = r
	}
	if !p.busy {
		p.busy = true
		go p.run()
	}
	p.mu.Unlock()
	select {
	case <-r.done:
		return r.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// run serves rounds until no caller waits.
func (p *prover) run() {
	for {
		p.mu.Lock()
		r := p.next
		p.next = nil
		if r == nil {
			p.busy = false
			p.mu.Unlock()
			return
		}
		p.mu.Unlock()
		r.err = p.prove()
		close(r.done)
	}
}

// errNotProven means that no majority of the voters has confirmed the term.
var errNotProven = errors.New("cannot prove leadership")

// witness is a follower that requests a read index, and the term that it reports in its request. The follower read that
// term after its read began, so it counts like a response to askTerm. The zero value confirms nothing.
type witness struct {
	id   string
	term uint64
}

// confirms reports whether the witness and this node, the leader of a term, are a majority of the voters in that term.
func (w witness) confirms(term uint64, servers []server) bool {
	return w.term == term && isMajority(servers, func(s server) bool { return s.self || s.target.ID == w.id })
}

// proveLeadership proves that no leader of a later term existed when a read began. Among three voters, the reader and
// the leader are already a majority, so the leader sends no request.
func (n *Node) proveLeadership(ctx context.Context, term uint64, reader witness) error {
	if reader.confirms(term, n.servers()) {
		return nil
	}
	return n.proof.await(ctx)
}

// proveByTerms proves leadership by asking the voters for their terms. A voter that responds with the leader's term had
// not voted in a later term when the request was sent. If that holds for a majority, no later leader existed at that
// time.
//
// Raft's VerifyLeader (v1.8.0) does not prove that: it also counts non-voters, and responses to requests that were sent
// before the call.
func (n *Node) proveByTerms() error {
	c, err := n.configuration()
	if err != nil {
		return err
	}
	term := n.raft.CurrentTerm()
	ctx, cancel := context.WithTimeout(n.life, proofTimeout*time.Duration(n.cfg.RaftMultiplier))
	var wg sync.WaitGroup
	defer func() {
		// The remaining calls finish in the background. Cancelling one would cost another message.
		go func() {
			wg.Wait()
			cancel()
		}()
	}()
	quorum := c.voters()/2 + 1
	answers, asked, agreed := make(chan bool, len(c.servers)), 0, 0
	for _, s := range c.servers {
		switch {
		case s.Suffrage != raft.Voter:
		case string(s.ID) == n.self:
			agreed++
		default:
			asked++
			wg.Go(func() { answers <- n.askTerm(ctx, s) == term })
		}
	}
	for ; asked > 0 && agreed < quorum; asked-- {
		if <-answers {
			agreed++
		}
	}
	if agreed < quorum || n.raft.State() != raft.Leader || n.raft.CurrentTerm() != term {
		return fmt.Errorf("%w: %d of %d voters confirm term %d", errNotProven, agreed, c.voters(), term)
	}
	return nil
}

// askTerm returns the newest term that a server knows; 0 when it does not answer.
func (n *Node) askTerm(ctx context.Context, s raft.Server) uint64 {
	raw, err := n.call(ctx, n.target(s), methodTerm, nil)
	if err != nil {
		return 0
	}
	return decodeTerm(raw)
}

func encodeTerm(term uint64) []byte { return strconv.AppendUint(nil, term, 10) }

// decodeTerm returns 0, which is no leader's term, if raw does not contain a term.
func decodeTerm(raw []byte) uint64 {
	term, err := strconv.ParseUint(string(raw), 10, 64)
	if err != nil {
		return 0
	}
	return term
}

// serveTerm answers with the newest term that this node knows. raft stores a term before it
// votes in it.
func (n *Node) serveTerm() ([]byte, error) {
	if !n.member() {
		return nil, errForeign
	}
	return encodeTerm(n.raft.CurrentTerm()), nil
}
