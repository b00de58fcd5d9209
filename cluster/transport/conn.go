package transport

import (
	"net"
	"sync/atomic"
	"time"
)

// Conn is a connection that has completed the TLS handshake and the preamble, in which both nodes identify themselves.
// One Read, one Write and Close may run concurrently.
type Conn struct {
	net.Conn // the *tls.Conn, with the framing of its protocol
	peer     Peer
	raw      net.Conn // the connection beneath TLS
	l        *Listener
}

// Close sends the TLS close message and closes the connection.
func (c *Conn) Close() error {
	defer c.l.forget(c.raw)
	return c.Conn.Close()
}

// stallTimeout is how long a peer may pause in the middle of an inbound Raft message.
const stallTimeout = 10 * time.Second

// stallConn closes a Raft connection whose peer stops in the middle of a message. raft reads an
// InstallSnapshot in its main loop without a deadline, so a leader that freezes while it sends
// would block the follower, too, and two of three nodes would be unavailable.
//
// Raft connections alternate between request and response. A read after a read therefore waits for
// the rest of a message, and a read after a write waits for the next request, which has no time
// limit.
type stallConn struct {
	*Conn
	midMessage atomic.Bool // the last operation was a read, so the next read has a time limit
}

func (c *stallConn) Read(p []byte) (int, error) {
	if c.midMessage.Load() {
		timeout := c.l.cfg.scale(stallTimeout)
		stop := c.l.cfg.Clock.AfterFunc(timeout, func() {
			c.l.cfg.Logger.Warn("raft connection closed: peer stalled in the middle of a message",
				"peer", c.peer.ID, "addr", c.peer.Addr, "after", timeout)
			c.raw.Close() //nolint:errcheck // the reader gets the error
		})
		defer stop()
	}
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.midMessage.Store(true)
	}
	if err != nil {
		c.l.cfg.Lost(c.peer)
	}
	return n, err
}

func (c *stallConn) Write(p []byte) (int, error) {
	c.midMessage.Store(false)
	return c.Conn.Write(p)
}
