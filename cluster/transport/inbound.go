package transport

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// This file keeps abandoned snapshot transfers from blocking a follower. Raft reads the body of each snapshot request
// in its main loop, even if it rejects the request. If the sender is gone, that read blocks for stallTimeout, so three
// abandoned requests would block the loop for 30 s. The transport therefore passes each body through a pipe, and closes
// the previous pipe when a new request arrives.

var errSuperseded = errors.New("transport: snapshot transfer superseded by a newer snapshot request or a newer term")

// inboundSnapshot is the only snapshot transfer that Raft may wait for. A slow transfer is never aborted, but these two
// events abort it:
//
//   - Another snapshot request arrives. A leader sends a follower one snapshot at a time, so it has abandoned one of
//     the two. If a delayed old request aborts the current transfer, the leader retries.
//   - A later term has begun. A vote request does not prove that, because Raft ignores it while it has a leader.
type inboundSnapshot struct {
	mu   sync.Mutex
	term uint64         // the latest term that is known to have begun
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

// begin makes body the current transfer, and aborts the previous transfer. If term is already over, it aborts body
// instead.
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

		// Drain an aborted body before responding. Otherwise, the library would read its rest as the next request.
		_, _ = io.Copy(io.Discard, rpc.Reader) // the library gets the same error
		select {
		case r := <-response:
			rpc.RespChan <- r
		case <-t.closed.Done():
		}
	})
	return raft.RPC{Command: rpc.Command, Reader: reader, RespChan: response}
}
