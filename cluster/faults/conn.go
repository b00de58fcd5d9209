package faults

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// errFull ends a connection with too many delayed bytes.
var errFull = errors.New("faults: too many delayed bytes")

const (
	maxHeld   = 16 << 20               // delayed bytes per connection
	lossDelay = 200 * time.Millisecond // how late a "lost" write arrives, as after a TCP retransmission
	lossEvery = 10                     // a lossy network delays every tenth write
)

// WrapConn wraps a connection to another node, so that network faults apply to it. inbound specifies whether the other
// node opened the connection. If f is nil, WrapConn returns c.
func (f *Faults) WrapConn(c net.Conn, inbound bool) net.Conn {
	if f == nil {
		return c
	}
	held := &conn{Conn: c, faults: f, inbound: inbound}
	held.life, held.end = context.WithCancel(context.Background())
	return held
}

// conn delays writes while the node is mute (it receives but cannot send) or its network loses packets. A firewall also
// delays reads.
type conn struct {
	net.Conn
	faults  *Faults
	inbound bool
	life    context.Context
	end     context.CancelFunc

	mu     sync.Mutex
	writes int
	held   []byte // the delayed bytes; not empty while a goroutine runs send
}

func (c *conn) isBlocked(s State) bool { return c.inbound && s.Firewall }

func (c *conn) isMute(s State) bool { return s.Mute || c.isBlocked(s) }

// waitWhile waits for the end of a fault. It returns false if the connection is closed first.
func (c *conn) waitWhile(active func(State) bool) bool {
	for s, changed := c.faults.current(); active(s); s, changed = c.faults.current() {
		select {
		case <-changed:
		case <-c.life.Done():
			return false
		}
	}
	return true
}

// Read implements net.Conn. It checks for the firewall fault after reading, because the fault may begin during the
// read.
func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 && !c.waitWhile(c.isBlocked) {
		return 0, net.ErrClosed
	}
	return n, err
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	s, _ := c.faults.current()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writes++
	late := c.isMute(s) || (s.Lossy && c.writes%lossEvery == 0)
	switch {
	case len(c.held)+len(p) > maxHeld:
		return 0, errFull
	case len(c.held) > 0: // Earlier bytes are still delayed, and p must not overtake them.
		c.held = append(c.held, p...)
	case late && len(p) > 0:
		c.held = append(c.held, p...)
		go c.send()
	default:
		return c.Conn.Write(p)
	}
	return len(p), nil
}

// send writes the delayed bytes once the connection is no longer mute.
func (c *conn) send() {
	sleep(c.life, lossDelay)
	if !c.waitWhile(c.isMute) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, err := c.Conn.Write(c.held); err != nil {
		c.Conn.Close() //nolint:errcheck // bytes are missing, so its user must get an error
	}
	c.held = nil
}

// Close implements net.Conn. Delayed bytes are lost.
func (c *conn) Close() error {
	c.end()
	return c.Conn.Close()
}
