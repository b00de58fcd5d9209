package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// This file detects replicas that have diverged. It uses two hashes. The chain hash covers all events up to a sequence
// number, and is stored with them, so the leader can check it regularly. The state hash covers the whole state, and
// must be computed by reading all of it.

// Comparison is one node's result in [Node.Compare].
type Comparison struct {
	Node  string
	Index uint64 // applied index at which the hashes were read
	Seq   uint64
	Chain attendance.Hash
	State attendance.Hash
	Err   string // why the node could not be compared; empty on success
}

// Compare returns every member's chain hash and state hash at the same applied index. Consistent replicas have equal
// hashes. Each node reads its whole state, which takes seconds for a million records.
//
// Compare commits a no-op entry to choose the index, and returns an error only if that fails. The failure of an
// individual node is reported in [Comparison.Err].
func (n *Node) Compare(ctx context.Context) ([]Comparison, error) {
	// Setting the command level to its current value is a no-op, whose entry gives all nodes a common index. A node
	// that has already applied a later entry when it reads its state returns errAppliedMore.
	result, err := n.Propose(ctx, Request{ReceivedAt: n.clock.Now(), Command: n.system(attendance.SetLevel{Level: n.level()})})
	if err != nil {
		return nil, err
	}
	servers := n.servers()
	out := make([]Comparison, len(servers))
	var wg sync.WaitGroup
	for i, s := range servers {
		wg.Go(func() {
			if s.self {
				out[i] = n.compareSelf(ctx, result.Index)
				return
			}
			out[i] = n.comparePeer(ctx, s, result.Index)
		})
	}
	wg.Wait()
	return out, nil
}

func (n *Node) comparePeer(ctx context.Context, s server, index uint64) Comparison {
	raw, err := n.call(ctx, s.target, methodCompare, strconv.AppendUint(nil, index, 10))
	if err == nil {
		var c Comparison
		if c, err = decodeComparison(raw); err == nil {
			return c
		}
	}
	return Comparison{Node: s.name(), Err: err.Error()}
}

var errAppliedMore = errors.New("more entries were applied meanwhile: try again when the cluster is less busy")

// compareSelf waits until this node has applied index, and returns its hashes at exactly that index.
func (n *Node) compareSelf(ctx context.Context, index uint64) Comparison {
	c := Comparison{Node: n.cfg.Name}
	err := n.waitApplied(ctx, index)
	if err == nil {
		err = n.state.View(func(tx *store.ReadTx) error {
			m := tx.Meta()
			c.Index, c.Seq, c.Chain = m.Applied, m.Seq, m.Chain
			if m.Applied != index {
				return errAppliedMore
			}
			var err error
			c.State, err = tx.StateHash()
			return err
		})
	}
	if err != nil {
		c.Err = err.Error()
	}
	return c
}

// serveCompare expects the index as a decimal number.
func (n *Node) serveCompare(ctx context.Context, body []byte) ([]byte, error) {
	index, err := strconv.ParseUint(string(body), 10, 64)
	if err != nil {
		return nil, err
	}
	return n.compareSelf(ctx, index).encode(), nil
}

func (c Comparison) encode() []byte {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.String(c.Node)
	w.Uint(c.Index)
	w.Uint(c.Seq)
	w.Bytes(c.Chain[:])
	w.Bytes(c.State[:])
	w.String(c.Err)
	return w.Data()
}

func decodeComparison(b []byte) (Comparison, error) {
	r := attendance.NewReader(b)
	r.Version(1)
	c := Comparison{Node: r.String(), Index: r.Uint(), Seq: r.Uint()}
	chain, state := r.Bytes(), r.Bytes()
	c.Err = r.String()
	if err := r.Err(); err != nil {
		return Comparison{}, fmt.Errorf("%w: %w", errWire, err)
	}
	if len(chain) != len(c.Chain) || len(state) != len(c.State) {
		return Comparison{}, errWire
	}
	c.Chain, c.State = attendance.Hash(chain), attendance.Hash(state)
	return c, nil
}

// chainTimeout bounds the wait for the voters' chain hashes.
const chainTimeout = 5 * time.Second

// proposeVerify proposes a Verify command with this leader's chain hash. A node with a different hash halts when it
// applies that command.
//
// The leader's own history may be the wrong one, so it first asks the voters. It proposes the command only if a
// majority has the same hash. If a majority has a different hash, the leader halts instead. If too few voters respond,
// nothing happens.
func (l *leaderLoop) proposeVerify(ctx context.Context) {
	m, err := l.meta()
	if err != nil || m.Seq == 0 {
		return
	}
	body := attendance.Verify{Seq: m.Seq, Hash: m.Chain}
	ctx, cancel := context.WithTimeout(ctx, chainTimeout)
	defer cancel()
	switch same, others, majority := l.askChains(ctx, m.Applied, body); {
	case others >= majority:
		l.cfg.Halt(fmt.Errorf("%w: a majority has another chain hash after event %d: keep the data directory for analysis and "+
			"start this node as a new one with another directory", fsm.ErrDiverged, body.Seq))
		return
	case same < majority:
		l.log.Debug("did not propose verify: too few voters have confirmed this history", "same", same, "others", others)
		return
	}
	if err := l.proposeInOrder(m.Epoch, Dated{Command: l.system(body)}); err != nil {
		l.log.Debug("cannot propose verify", "error", err)
	}
}

// questionChain is the RPC that returns a node's chain hash.
const questionChain = "chain"

// chainQuestion requests the chain hash after the event Seq. The receiver first waits until it has applied the Raft
// entry Index.
type chainQuestion struct{ Index, Seq uint64 }

// askChains asks all voters for their chain hash after the event v.Seq. It returns how many voters, including this
// node, have v.Hash, how many have a different hash, and how many form a majority.
func (l *leaderLoop) askChains(ctx context.Context, index uint64, v attendance.Verify) (same, others, majority int) {
	question, err := json.Marshal(chainQuestion{index, v.Seq})
	if err != nil {
		return 0, 0, 1
	}
	answers, voters := make(chan []byte), 0
	for _, s := range l.servers() {
		if !s.voter {
			continue
		}
		voters++
		l.wg.Go(func() {
			hash := v.Hash[:]
			if !s.self {
				hash, _ = l.askServer(ctx, s, questionChain, question) // a voter that does not answer does not count
			}
			answers <- hash
		})
	}
	for range voters {
		switch hash := <-answers; {
		case bytes.Equal(hash, v.Hash[:]):
			same++
		// A different hash. An empty response counts for neither side.
		case len(hash) == len(v.Hash):
			others++
		}
	}
	return same, others, voters/2 + 1
}

// answerChain handles questionChain. The response is empty if the hash is no longer stored.
func (n *Node) answerChain(ctx context.Context, question []byte) (answer []byte, err error) {
	var q chainQuestion
	if err := json.Unmarshal(question, &q); err != nil {
		return nil, err
	}
	if err := n.waitApplied(ctx, q.Index); err != nil {
		return nil, err
	}
	err = n.state.View(func(tx *store.ReadTx) error {
		if hash, kept := tx.ChainAt(q.Seq); kept {
			answer = hash[:]
		}
		return nil
	})
	return answer, err
}
