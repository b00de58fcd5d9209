package transport

import (
	"context"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/cluster/rpc"
)

// This file connects the node RPC, over which nodes forward commands and poll each other, to the Listener. It serves
// inbound connections, and keeps one outbound connection to each node.

const (
	// rpcDialTimeout bounds connecting and the handshake.
	rpcDialTimeout = 2 * time.Second
	// dialErrorTTL is how long calls get the error of a failed attempt before the next one begins.
	dialErrorTTL = 50 * time.Millisecond
)

// ServeRPC serves inbound node RPC connections until the Listener is closed. handler returns the handler of a
// connection; a peer with an empty ClusterID is not a member of any cluster.
func (l *Listener) ServeRPC(handler func(Peer) rpc.Handler) {
	for {
		c, err := l.rpc.Accept()
		if err != nil {
			return
		}
		conn := c.(*Conn)
		if !l.start(func() { l.runRPC(conn, rpc.New(conn, l.cfg.Clock, handler(conn.peer))) }) {
			return
		}
	}
}

func (l *Listener) runRPC(conn *Conn, r *rpc.Conn) {
	err := r.Run()
	l.cfg.Logger.Debug("node RPC connection ended", "peer", conn.peer.ID, "addr", conn.peer.Addr, "error", err)
}

// Call sends a request to a node and waits for the response; see [rpc.Conn.Call]. A dial error is wrapped together with
// [rpc.ErrUnreachable].
//
// All calls to a target share one connection, which is opened on demand and closed with the Listener. Calling a known
// server id at a new address closes the connection to its old address. Two targets may share an address, because a
// server can be assigned the address of a server that is down.
func (l *Listener) Call(ctx context.Context, target Target, method string, body []byte) ([]byte, error) {
	c := l.client(target)
	select {
	case <-c.dialled:
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: %w", rpc.ErrUnreachable, ctx.Err())
	}
	if c.err != nil {
		return nil, fmt.Errorf("%w: %w", rpc.ErrUnreachable, c.err)
	}
	return c.conn.Call(ctx, method, body)
}

// CallAt sends a request to whichever node listens at addr, over a dedicated connection. If the handshake succeeds, the
// returned Peer is valid even if the call fails.
func (l *Listener) CallAt(ctx context.Context, addr, method string, body []byte) (Peer, []byte, error) {
	conn, err := l.Dial(ctx, ProtocolRPC, Target{Addr: addr}, l.cfg.scale(rpcDialTimeout))
	if err != nil {
		return Peer{}, nil, fmt.Errorf("%w: %w", rpc.ErrUnreachable, err)
	}
	r := rpc.New(conn, l.cfg.Clock, nil)
	defer r.Close()
	if !l.start(func() { l.runRPC(conn, r) }) { // Close has closed the connection
		return Peer{}, nil, fmt.Errorf("%w: %w", rpc.ErrUnreachable, ErrClosed)
	}

	response, err := r.Call(ctx, method, body)
	return conn.peer, response, err
}

// client is one connection to a target, or an attempt to open it. All calls that come meanwhile share the
// result: attempts one after the other would each take the whole timeout.
type client struct {
	dialled chan struct{} // closed when the fields below are set
	conn    *rpc.Conn
	err     error
	failed  time.Time
}

// usable reports whether a call at the time now should use this client instead of dialling again. That is the case
// while the client is dialling, is connected, or has failed less than dialErrorTTL ago.
func (c *client) usable(now time.Time) bool {
	select {
	case <-c.dialled:
	default:
		return true
	}
	if c.err != nil {
		return now.Sub(c.failed) < dialErrorTTL
	}
	return !c.conn.Ended()
}

// ended reports whether the attempt has failed, or its connection has ended.
func (c *client) ended() bool {
	select {
	case <-c.dialled:
		return c.err != nil || c.conn.Ended()
	default:
		return false
	}
}

// client returns the client of a target, and starts a new client if there is no usable one.
func (l *Listener) client(target Target) *client {
	l.clientsMu.Lock()
	defer l.clientsMu.Unlock()
	if c := l.clients[target]; c != nil && c.usable(l.cfg.Clock.Now()) {
		return c
	}
	// Drop the clients that the new client supersedes: those for the same server at an old address, and ended clients
	// for another server at this address.
	for other, old := range l.clients {
		moved := target.ID != "" && other.ID == target.ID
		if other != target && (moved || other.Addr == target.Addr && old.ended()) {
			delete(l.clients, other)
			l.start(old.close)
		}
	}
	c := &client{dialled: make(chan struct{})}
	l.clients[target] = c
	if !l.start(func() { l.connect(c, target) }) {
		c.err = ErrClosed
		close(c.dialled)
	}
	return c
}

// connect connects a client and reads from its connection until that ends.
func (l *Listener) connect(c *client, target Target) {
	conn, err := l.Dial(l.life, ProtocolRPC, target, l.cfg.scale(rpcDialTimeout))
	if err != nil {
		c.err, c.failed = err, l.cfg.Clock.Now()
		close(c.dialled)
		return
	}
	c.conn = rpc.New(conn, l.cfg.Clock, nil)
	close(c.dialled)
	l.runRPC(conn, c.conn)
}

// close ends the connection, if there is or will be one.
func (c *client) close() {
	<-c.dialled
	if c.conn != nil {
		c.conn.Close()
	}
}
