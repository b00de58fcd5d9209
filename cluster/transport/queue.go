package transport

import (
	"context"
	"fmt"
	"net"
)

// queue passes inbound connections that have completed their handshake to the server of one protocol, Raft or the node
// RPC. Both share one port, and each gets a queue as its net.Listener. A queue is unbuffered: offer waits for Accept.
type queue struct {
	l     *Listener
	conns chan *Conn
	life  context.Context // ends with Close, or with the Listener
	end   context.CancelFunc
}

func (l *Listener) newQueue() *queue {
	q := &queue{l: l, conns: make(chan *Conn)}
	q.life, q.end = context.WithCancel(l.life)
	return q
}

// offer blocks until the connection is accepted, the queue is closed, or expired is closed.
func (q *queue) offer(conn *Conn, expired <-chan struct{}) error {
	select {
	case q.conns <- conn:
		return nil
	case <-q.life.Done():
		return ErrClosed
	case <-expired:
		return fmt.Errorf("transport: connection was not accepted: %w", ErrHandshakeTimeout)
	}
}

// Accept returns the next connection, or an error that matches ErrClosed and
// net.ErrClosed.
func (q *queue) Accept() (net.Conn, error) {
	select {
	case conn := <-q.conns:
		return conn, nil
	case <-q.life.Done():
		return nil, fmt.Errorf("%w (%w)", ErrClosed, net.ErrClosed)
	}
}

// Close ends Accept. The port itself stays open.
func (q *queue) Close() error {
	q.end()
	return nil
}

// Addr returns the advertised address.
func (q *queue) Addr() net.Addr { return q.l.Addr() }
