package transport

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// errRaftOpen means that a RaftTransport of this listener is still open.
var errRaftOpen = errors.New("transport: the listener already has a raft transport")

// streamLayer lets hashicorp/raft accept and dial connections through a Listener, whose port it shares with the node
// RPC. Raft passes it only an address, so the address also carries the expected server id: "host:port/id".
type streamLayer struct {
	*queue
	slackNanos atomic.Int64 // see RaftTransport.SetSlack
}

var _ raft.StreamLayer = (*streamLayer)(nil)

func (l *Listener) openStream() (*streamLayer, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.life.Err() != nil {
		return nil, ErrClosed
	}
	if l.stream != nil {
		return nil, errRaftOpen
	}
	l.stream = &streamLayer{queue: l.newQueue()}
	return l.stream, nil
}

func (l *Listener) streamOpen() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stream != nil
}

// Accept returns the next inbound raft connection.
func (s *streamLayer) Accept() (net.Conn, error) {
	c, err := s.queue.Accept()
	if err != nil {
		return nil, err
	}
	return &stallConn{Conn: c.(*Conn)}, nil
}

// Dial connects to an address that route returned.
func (s *streamLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	conn, err := s.l.Dial(s.life, ProtocolRaft, SplitRoute(string(address)), timeout)
	if err != nil {
		return nil, &dialError{err}
	}
	return &progressConn{Conn: conn, clock: s.l.cfg.Clock, slack: s.slack}, nil
}

// Close stops accepting and dialling, and closes all raft connections in both directions. This ends
// raft handlers that read from them, such as InstallSnapshot, which has no deadline.
func (s *streamLayer) Close() error {
	s.end()
	s.l.mu.Lock()
	if s.l.stream == s {
		s.l.stream = nil
	}
	s.l.mu.Unlock()
	s.l.Drop(func(p Peer) bool { return p.Protocol == ProtocolRaft })
	return nil
}

// route joins an address and the server id that is expected there.
func route(id raft.ServerID, addr raft.ServerAddress) raft.ServerAddress {
	return addr + "/" + raft.ServerAddress(id)
}

// SplitRoute parses "host:port/id", the form in which votes are stored. For a plain host:port, the ID is empty.
func SplitRoute(joined string) Target {
	addr, id, _ := strings.Cut(joined, "/")
	return Target{ID: id, Addr: addr}
}

// dialError marks an error before a connection existed, as opposed to the failure of a pooled one.
type dialError struct{ err error }

func (e *dialError) Error() string { return fmt.Sprint(e.err) }
func (e *dialError) Unwrap() error { return e.err }
