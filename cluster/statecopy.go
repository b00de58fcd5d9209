package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"sync"
	"time"
)

// This file transfers a copy of state.db from a healthy member to a node whose own file is damaged (repair.go). The
// damaged node requests the copy in parts, one RPC for each. The source writes it in the format of a backup, in a
// goroutine that blocks until the next part is requested.

// questionCopy is the RPC that returns the next part of a copy. An empty response marks the end.
const questionCopy = "copy"

// copyQuestion is the body of questionCopy.
type copyQuestion struct {
	By       string // server id of the damaged node
	Part     int    // number of the requested part; 0 begins a new copy
	MinIndex uint64 // the copy must include the log entries up to this index
}

const (
	// copyPatience is how long each side waits for the other between two parts.
	copyPatience = 30 * time.Second
	// minCheckRate is the lowest speed, in bytes per second, at which the source is expected to verify its state. The
	// source does that before it sends the first part, so the wait for that part is longer.
	minCheckRate = 1 << 20
)

var errCopyEnded = errors.New("the copy is not offered any more")

// readCopy returns a reader of another node's state, which includes at least the log entries up to minIndex.
func (n *Node) readCopy(ctx context.Context, from server, minIndex uint64) io.Reader {
	q := copyQuestion{By: n.self, MinIndex: minIndex}
	patience := copyPatience + time.Duration(n.stateSize()/minCheckRate)*time.Second
	next := func() ([]byte, error) {
		body, err := json.Marshal(q)
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		q.Part, patience = q.Part+1, copyPatience
		return n.askServer(ctx, from, questionCopy, body)
	}
	return &remoteBackup{next: next}
}

// copies are the copies that other nodes are reading, by server id.
type copies struct {
	mu     sync.Mutex
	active map[string]*stateCopy
}

// stateCopy is a copy in progress. Its goroutine sends the parts, and closes the channel after it has set err.
type stateCopy struct {
	parts  chan []byte
	err    error
	cancel context.CancelFunc
}

// answerCopy handles questionCopy. It does not check the order of the parts: if a part is lost or out of order, the
// receiver detects that by the backup's digest.
func (n *Node) answerCopy(ctx context.Context, question []byte) ([]byte, error) {
	var q copyQuestion
	if err := json.Unmarshal(question, &q); err != nil {
		return nil, err
	}
	c := n.copyFor(q)
	if c == nil {
		return nil, errCopyEnded
	}
	select {
	case part, more := <-c.parts:
		if !more {
			return nil, c.err
		}
		return part, nil
	case <-ctx.Done():
		c.cancel()
		return nil, ctx.Err()
	}
}

// copyFor returns the copy that q continues, or starts a new copy if q.Part is 0. It returns nil if there is no such
// copy, or if the node is stopping.
func (n *Node) copyFor(q copyQuestion) *stateCopy {
	n.copies.mu.Lock()
	defer n.copies.mu.Unlock()
	old := n.copies.active[q.By]
	if q.Part > 0 {
		return old
	}
	if old != nil {
		old.cancel()
	}
	if n.life.Err() != nil {
		return nil
	}

	ctx, cancel := context.WithCancel(n.life)
	c := &stateCopy{parts: make(chan []byte), cancel: cancel}
	n.copies.active[q.By] = c
	n.wg.Go(func() {
		defer close(c.parts)
		defer cancel()
		c.err = n.sendCopy(ctx, q.MinIndex, c)
	})
	return c
}

// sendCopy writes a backup of this node's state to c.parts. It gives up if the damaged node stops requesting parts.
func (n *Node) sendCopy(ctx context.Context, minIndex uint64, c *stateCopy) error {
	waiting, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	snapshot, err := n.Backup(waiting, minIndex)
	if err != nil {
		return err
	}
	defer snapshot.Release()
	return snapshot.Write(ctx, writerFunc(func(p []byte) (int, error) {
		defer n.clock.AfterFunc(copyPatience, c.cancel)() // the reader may be gone
		for part := range slices.Chunk(p, backupPart) {
			select {
			case c.parts <- bytes.Clone(part):
			case <-ctx.Done():
				return 0, errCopyEnded
			}
		}
		return len(p), nil
	}))
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
