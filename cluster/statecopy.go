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

// questionCopy asks a node for the next part of a copy of its state, in the format of a backup. The answer is empty
// after the last part. Nodes of 0.2.0 refuse the question.
const questionCopy = "copy"

// copyQuestion is the body of questionCopy.
type copyQuestion struct {
	By       string // server id
	Part     int    // 0 begins a new copy
	MinIndex uint64
}

const (
	// copyPatience is how long each side waits for the other between two parts.
	copyPatience = 30 * time.Second
	// minCheckRate in bytes a second extends the wait for the first part: the source checks its whole state before.
	minCheckRate = 1 << 20
)

var errCopyEnded = errors.New("the copy is not offered any more")

// readCopy returns a reader of another node's state with everything up to an index.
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

// answerCopy answers questionCopy. A part that is lost or out of order fails the reader's check of the digest.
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

// copyFor returns the copy that a question is about, or nil.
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
