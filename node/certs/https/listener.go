package https

import (
	"crypto/tls"
	"io"
	"net"
	"sync"
	"time"
)

const (
	// firstByteTimeout bounds the wait for the first byte of a new connection.
	firstByteTimeout = 5 * time.Second
	// handshakeRecord is the first byte of TLS. No HTTP method begins with it.
	handshakeRecord = 0x16
)

// Listen returns a listener that accepts both TLS and plain HTTP on one port, for http.Server.Serve. The first byte of
// each connection selects the protocol.
func Listen(inner net.Listener, config *tls.Config) net.Listener { return newListener(inner, config) }

func newListener(inner net.Listener, config *tls.Config) *listener {
	l := &listener{Listener: inner, config: config.Clone(), backlog: newBacklog()}
	l.config.NextProtos = []string{"h2", "http/1.1"}
	go l.run()
	return l
}

type listener struct {
	net.Listener
	config  *tls.Config
	backlog *backlog
}

// backlog is an accept queue: it passes connections from several goroutines to Accept.
type backlog struct {
	accepted chan accepted
	closed   chan struct{}
	end      func() // closes closed, once
}

func newBacklog() *backlog {
	closed := make(chan struct{})
	return &backlog{accepted: make(chan accepted), closed: closed, end: sync.OnceFunc(func() { close(closed) })}
}

type accepted struct {
	conn net.Conn
	err  error
}

// run accepts connections. It waits for each connection's first byte in a separate goroutine, so that a silent client
// does not delay the others.
func (l *listener) run() {
	for {
		conn, err := l.Listener.Accept()
		if err == nil {
			go l.detectProtocol(conn)
		} else if !l.backlog.deliver(accepted{err: err}) { // the server decides whether to go on
			return
		}
	}
}

// detectProtocol wraps a connection in TLS if it begins with a handshake, and passes it to Accept.
func (l *listener) detectProtocol(raw net.Conn) {
	conn, err := peek(raw)
	if err == nil {
		var next net.Conn = conn
		if conn.first[0] == handshakeRecord {
			next = tls.Server(conn, l.config)
		}
		if l.backlog.deliver(accepted{conn: next}) {
			return
		}
	}
	raw.Close() //nolint:errcheck // nothing was written
}

// deliver passes a connection or an error to Accept. It reports false if the listener is closed.
func (b *backlog) deliver(a accepted) bool {
	select {
	case b.accepted <- a:
		return true
	case <-b.closed:
		return false
	}
}

func (b *backlog) Accept() (net.Conn, error) {
	select {
	case a := <-b.accepted:
		return a.conn, a.err
	case <-b.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Accept() (net.Conn, error) { return l.backlog.Accept() }

func (l *listener) Close() error {
	l.backlog.end()
	return l.Listener.Close()
}

// peeked is a connection whose first byte was read ahead.
type peeked struct {
	net.Conn
	first []byte // empty once Read has returned it
}

func peek(conn net.Conn) (*peeked, error) {
	p := &peeked{Conn: conn, first: make([]byte, 1)}
	if err := conn.SetReadDeadline(time.Now().Add(firstByteTimeout)); err != nil {
		return nil, err
	}
	if _, err := io.ReadFull(conn, p.first); err != nil {
		return nil, err
	}
	return p, conn.SetReadDeadline(time.Time{})
}

func (p *peeked) Read(b []byte) (int, error) {
	if len(p.first) == 0 {
		return p.Conn.Read(b)
	}
	n := copy(b, p.first)
	p.first = p.first[n:]
	return n, nil
}
