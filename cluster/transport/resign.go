package transport

import (
	"errors"
	"io"
	"sync/atomic"
)

// This file lets a leader resign, and lets a node stay out of elections. Raft has no API for either, and a leadership
// transfer needs a working main loop and an up-to-date successor. The transport therefore drops the node's requests.
// That is safe, because Raft must tolerate lost messages anyway.

var (
	errResigned = errors.New("transport: this leader has resigned")
	errTermOver = errors.New("transport: the term of this leader is over")
	errAbstains = errors.New("transport: this node does not stand for election now")
)

// Resign makes this node give up its leadership of term, by failing all further replication requests for that term. The
// followers stop receiving heartbeats and elect another leader, and this node steps down when its lease expires.
func (t *RaftTransport) Resign(term uint64) { t.resigned.Store(term) }

// leads returns an error if this node has resigned from term, or knows a later term. Call it after a replication
// request is built, and before it is sent.
//
// Raft (v1.8.0) does not wait for its replication goroutines when a leader steps down. A delayed goroutine may then
// read the next leader's entries or snapshot, and send them under the old term. The receiver would have an entry of a
// term that it has never stored, and could not start again. A node stores the new term before it accepts the new
// leader's entries, so a request is valid if the term is unchanged after the request was built.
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
