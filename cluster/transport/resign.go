package transport

import (
	"errors"
	"io"
	"sync/atomic"
)

// raft has no call that makes a leader step down or keeps a node from an election, and a transfer of leadership needs
// a working main loop and a successor with every entry. So the transport drops requests, as a network may at any time.

var (
	errResigned = errors.New("transport: this leader has resigned")
	errTermOver = errors.New("transport: the term of this leader is over")
	errAbstains = errors.New("transport: this node does not stand for election now")
)

// Resign makes this node give up its leadership of term, by failing all further replication requests for that term. The
// followers stop receiving heartbeats and elect another leader, and this node steps down when its lease expires.
func (t *RaftTransport) Resign(term uint64) { t.resigned.Store(term) }

// leads returns an error unless this node may send a finished request as the leader of a term.
//
// raft (v1.8.0) does not wait for its replication when a leader steps down. A goroutine that was slow, in a dial for
// example, then reads the next leader's entries or snapshot and sends them under the old term. Their receiver would
// have an entry of a term that it has never stored, and could not start again. The log changes only after the term has
// risen, so a request is whole if the term is still the same after it was built.
func (t *RaftTransport) leads(term uint64) error {
	if term != 0 && t.resigned.Load() == term {
		return errResigned
	}
	if r := t.raft.Load(); r != nil && r.CurrentTerm() > term {
		return errTermOver
	}
	return nil
}

// Abstain sets whether this node stays out of elections and refuses transfers of leadership. It still votes.
func (t *RaftTransport) Abstain(now bool) { t.abstains.Store(now) }

// Replication returns the number of entries that followers have accepted from this node, and whether a follower is
// receiving or installing a snapshot. It ignores a follower that is stuck receiving the same snapshot repeatedly.
func (t *RaftTransport) Replication() (entries uint64, installing bool) {
	return t.accepted.Load(), t.installing.Load() > 0
}

// installReader counts a snapshot as being installed from its first read, which follows the dial, until done.
type installReader struct {
	io.Reader
	installing *atomic.Int32
	begun      bool
}

func (r *installReader) Read(p []byte) (int, error) {
	if !r.begun {
		r.begun = true
		r.installing.Add(1)
	}
	return r.Reader.Read(p)
}

func (r *installReader) done() {
	if r.begun {
		r.installing.Add(-1)
	}
}
