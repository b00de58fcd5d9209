package transport

import (
	"context"
	"fmt"
	"net"
	"time"
)

// Dial connects to a node, and performs the TLS handshake and the preamble, in which both nodes exchange their server
// ids and cluster ids. It gives up when ctx is done or timeout has elapsed.
//
// It returns a [*RefusedError] if either side refuses the other, and [ErrWrongKey] if they share no cluster key. With
// the public development key, which a node without a cluster key uses, it returns [ErrKeyRequired] for a non-loopback
// address without sending a packet.
//
// Normally only [RaftTransport] dials [ProtocolRaft]. That protocol requires target.ID ([ErrWrongServer]), a local node
// that its cluster has admitted as a member ([ErrNotAdmitted]) and an open RaftTransport ([ErrClosed]).
func (l *Listener) Dial(ctx context.Context, proto Protocol, target Target, timeout time.Duration) (*Conn, error) {
	local := l.cfg.Identity.Cluster()
	if proto == ProtocolRaft {
		if !local.raftOpen() {
			return nil, fmt.Errorf("transport: dial %s: %w", target.Addr, ErrNotAdmitted)
		}
		if target.ID == "" {
			return nil, fmt.Errorf("transport: dial %s: raft address has no server id: %w", target.Addr, ErrWrongServer)
		}
	}
	ctx, end := l.withTimeout(ctx, timeout)
	defer end()
	defer context.AfterFunc(l.life, end)()
	conn, err := l.dial(ctx, proto, target, local)
	if ctx.Err() == nil {
		l.cfg.Dialled(target, proto, err)
	}
	switch {
	case err == nil:
		return conn, nil
	// The error of a connection that was closed meanwhile does not contain the reason.
	case l.life.Err() != nil:
		err = ErrClosed
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	}
	return nil, fmt.Errorf("transport: dial %s %s: %w", proto, target.Addr, err)
}

func (l *Listener) dial(ctx context.Context, proto Protocol, target Target, local Cluster) (*Conn, error) {
	raw, err := l.cfg.Network.Dial(ctx, target.Addr)
	if err != nil {
		return nil, err
	}
	raw = l.cfg.Wrap(raw, false)
	if !l.trackDialled(raw) {
		raw.Close() //nolint:errcheck // never used
		return nil, ErrClosed
	}
	conn, err := interruptible(ctx, raw, func() (*Conn, error) { return l.clientHandshake(ctx, raw, proto, target, local) })
	if err == nil && l.register(conn) == nil {
		// The listener or raft was closed in the meantime.
		err = ErrClosed
	}
	if err != nil {
		raw.Close() //nolint:errcheck // already failing
		l.forget(raw)
		return nil, err
	}
	return conn, nil
}

// trackDialled records an outbound connection, so that Close can interrupt its handshake. It returns false after Close.
func (l *Listener) trackDialled(raw net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.life.Err() != nil {
		return false
	}
	l.open[raw] = nil
	return true
}

// withTimeout returns a context that ends after d with ErrHandshakeTimeout. end releases it.
func (l *Listener) withTimeout(parent context.Context, d time.Duration) (ctx context.Context, end func()) {
	ctx, cancel := context.WithCancelCause(parent)
	stop := l.cfg.Clock.AfterFunc(d, func() { cancel(fmt.Errorf("%w after %s", ErrHandshakeTimeout, d)) })
	return ctx, func() {
		stop()
		cancel(nil)
	}
}

// interruptible runs a handshake until ctx ends. Closing the connection interrupts the preamble,
// whose reads and writes take no context.
func interruptible(ctx context.Context, raw net.Conn, handshake func() (*Conn, error)) (*Conn, error) {
	closed := make(chan struct{})
	cut := context.AfterFunc(ctx, func() {
		raw.Close() //nolint:errcheck // the handshake gets the error
		close(closed)
	})
	conn, err := handshake()
	if !cut() {
		<-closed // Listener.Close waits for its goroutines
	}
	if ctx.Err() != nil { // TLS may have noticed that before cut
		return nil, context.Cause(ctx)
	}
	return conn, err
}
