package transport

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// raft reads the body of each snapshot request in its main loop, even if it rejects the request. A sender that is gone
// holds the loop for stallTimeout. Requests pile up while the loop is busy, and their timeouts would add up. So raft
// reads each body through a pipe, and at most one pipe is open.

var errSuperseded = errors.New("transport: snapshot transfer superseded by a newer snapshot request or a newer term")

// inboundSnapshot is the one snapshot transfer that raft may wait for. A transfer ends early only for one of two
// reasons, and its speed is neither:
//   - Another snapshot request has arrived. A leader sends a follower one at a time, so it has abandoned one of them.
//     If a late one has ended the living one, the leader sends it again.
//   - Its term has ended. A request for a vote is no proof of that: raft ignores it while it has a leader.
type inboundSnapshot struct {
	mu   sync.Mutex
	term uint64         // the newest that is known to have begun
	body *io.PipeWriter // nil before the first transfer
}

// noteTerm ends a transfer of an earlier term.
func (s *inboundSnapshot) noteTerm(term uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if term > s.term {
		s.term = term
		endBody(s.body, errSuperseded)
	}
}

// begin replaces the transfer, unless the new one is of an earlier term. It ends the other one.
func (s *inboundSnapshot) begin(term uint64, body *io.PipeWriter) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if term < s.term {
		endBody(body, errSuperseded)
		return
	}
	endBody(s.body, errSuperseded)
	s.term, s.body = term, body
}

// endBody makes further reads of a body return err, or io.EOF for nil. Only the first call has an effect.
func endBody(body *io.PipeWriter, err error) {
	if body != nil {
		body.CloseWithError(err)
	}
}

// pipeSnapshot returns a snapshot request whose body can be ended while raft waits for it.
func (t *RaftTransport) pipeSnapshot(rpc raft.RPC, term uint64) raft.RPC {
	reader, body := io.Pipe()
	response := make(chan raft.RPCResponse, 1)
	t.snapshot.begin(term, body)
	t.wg.Go(func() {
		defer context.AfterFunc(t.closed, func() { endBody(body, ErrClosed) })()
		_, err := io.Copy(body, rpc.Reader)
		endBody(body, err)

		// After the response, the library would read the rest of the body as the next request.
		_, _ = io.Copy(io.Discard, rpc.Reader) // the library gets the same error
		select {
		case r := <-response:
			rpc.RespChan <- r
		case <-t.closed.Done():
		}
	})
	return raft.RPC{Command: rpc.Command, Reader: reader, RespChan: response}
}
