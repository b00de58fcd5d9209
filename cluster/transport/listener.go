package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
)

// This file accepts the connections of other nodes. One TCP port carries both Raft and the node RPC. Each connection
// first completes a handshake: mutual TLS, and then a preamble, in which both nodes send their server id and cluster
// id. It is then passed to the server of its protocol.

const (
	// maxConns limits the inbound connections, including those that are still in their handshake; see Listener.handle.
	maxConns = 512
	// handshakeTimeout bounds TLS and preamble of an inbound connection.
	handshakeTimeout = 5 * time.Second

	acceptBackoffMin = 5 * time.Millisecond
	acceptBackoffMax = time.Second
)

// keepAlive detects a peer whose machine is gone after about 11 s. Go's default takes more than two
// minutes, during which a follower would wait in the middle of a snapshot.
func keepAlive() net.KeepAliveConfig {
	return net.KeepAliveConfig{Enable: true, Idle: 5 * time.Second, Interval: 2 * time.Second, Count: 3}
}

// Config configures a Listener. Fields without "optional" are required.
type Config struct {
	// Addr is the host:port to listen on.
	Addr string
	// Advertise is the host:port that other nodes dial, and this node's address in the Raft configuration. Optional if
	// Addr names a specific address.
	Advertise string
	// Keys are the cluster keys, or DevelopmentKeys.
	Keys Keys
	// Self is the part of this node's identity that is constant while the process runs.
	Self Self
	// Identity supplies the part of the identity that changes when the node bootstraps or joins a cluster.
	Identity Identity
	// Admit is called for each inbound or outbound peer that has passed all other checks. It returns nil to accept the
	// peer. ErrStaleGeneration and ErrVersion refuse the peer with their codes, and any other error with
	// CodeNotAdmitted. Admit is called concurrently, and the handshake waits for it, so it must return quickly.
	Admit func(Peer) error
	// CheckEntries is called for each inbound request to append entries, except heartbeats, before Raft gets it. An
	// error refuses the request. CheckEntries must return quickly. Optional.
	CheckEntries func(*raft.AppendEntriesRequest) error
	// BeforeEntries and BeforeSnapshot are called before a leader sends a server entries or a snapshot, and may block.
	// After an error, Raft tries again later. Optional.
	BeforeEntries, BeforeSnapshot func(Target) error
	// Lost is called when an inbound Raft connection closes. A running leader keeps its connections open, so this may
	// indicate that the leader has exited. Lost is called concurrently and must not block. Optional.
	Lost func(Peer)
	// Dialled is called with the result of each connection attempt, unless it was interrupted. Optional. It is
	// called concurrently and must not block.
	Dialled func(Target, Protocol, error)
	// Guest serves a new server that has a join token but no cluster key (ProtocolJoin). The connection is closed when
	// Guest returns or ctx is done. If Guest is nil, such connections are refused.
	Guest func(ctx context.Context, conn net.Conn) error
	// Clock drives all timeouts.
	Clock clock.Clock
	// Multiplier multiplies the timeouts of handshakes and of raft's RPCs, for slow machines. Optional: 1.
	Multiplier int
	// Rand is a cryptographically secure source of randomness. It need not be safe for concurrent use.
	Rand io.Reader
	// Logger receives refused peers (once a minute each) and accept errors.
	Logger *slog.Logger
	// Wrap wraps each new connection before its handshake. "hadir chaos" uses it to inject faults. Optional.
	Wrap func(raw net.Conn, inbound bool) net.Conn
	// Network carries the connections. Optional: TCP.
	Network Network
}

// check validates the configuration and fills in the defaults.
func (c *Config) check() error {
	if c.Identity == nil || c.Admit == nil || c.Clock == nil || c.Rand == nil || c.Logger == nil {
		return errors.New("transport: Identity, Admit, Clock, Rand and Logger are required")
	}
	if c.CheckEntries == nil {
		c.CheckEntries = func(*raft.AppendEntriesRequest) error { return nil }
	}
	if c.BeforeEntries == nil {
		c.BeforeEntries = func(Target) error { return nil }
	}
	if c.BeforeSnapshot == nil {
		c.BeforeSnapshot = func(Target) error { return nil }
	}
	if c.Lost == nil {
		c.Lost = func(Peer) {}
	}
	if c.Dialled == nil {
		c.Dialled = func(Target, Protocol, error) {}
	}
	if c.Network == nil {
		c.Network = tcp{loopback: c.Keys.Insecure()}
	}
	if c.Wrap == nil {
		c.Wrap = func(raw net.Conn, _ bool) net.Conn { return raw }
	}
	return nil
}

// scale returns a timeout times the multiplier.
func (c *Config) scale(timeout time.Duration) time.Duration {
	return timeout * time.Duration(max(1, c.Multiplier))
}

// Listener accepts connections on a node's peer port, and dials other nodes. It is safe for concurrent use.
type Listener struct {
	cfg       Config
	ln        net.Listener
	advertise atomic.Pointer[string]
	creds     *credentials
	serverTLS *tls.Config
	run       uint64      // random id of this process; see Peer.Run
	limit     *logs.Limit // rate limit for repeated warnings
	rpc       *queue      // inbound connections for ServeRPC

	clientsMu sync.Mutex         // locked before mu
	clients   map[Target]*client // the outbound node RPC connections

	// life ends when Close begins.
	life context.Context
	end  context.CancelFunc
	wg   sync.WaitGroup

	mu         sync.Mutex
	maxConns   int
	open       map[net.Conn]*Conn // all connections, by raw connection; the value is nil during the handshake
	handshakes []net.Conn         // inbound connections that are still in their handshake, oldest first
	stream     *streamLayer       // receives the Raft connections; nil without a RaftTransport
}

// Listen creates the node's certificate, opens the port, and accepts connections in the background. Raft connections
// are refused until NewRaftTransport has been called and Identity reports that the node is admitted. RPC connections
// wait for ServeRPC.
//
// Listen returns ErrNoKey, ErrKeyRequired, ErrBadServerID, or an error from the operating system. After an error, no
// port is left open.
func Listen(cfg Config) (*Listener, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	// The certificate is created first, so that an invalid id or key leaves no port open.
	l, err := newListener(cfg)
	if err != nil {
		return nil, err
	}
	ln, err := cfg.Network.Listen(l.life, cfg.Addr)
	if err != nil {
		l.end()
		return nil, fmt.Errorf("transport: listen on %s: %w", cfg.Addr, err)
	}
	if cfg.Advertise == "" {
		if addr, err := netip.ParseAddrPort(ln.Addr().String()); err != nil || addr.Addr().IsUnspecified() {
			l.end()
			ln.Close() //nolint:errcheck // nothing was accepted on it
			return nil, fmt.Errorf("transport: an address to advertise is required when listening on %s", cfg.Addr)
		}
	}
	l.advertise.Store(new(cmp.Or(cfg.Advertise, ln.Addr().String())))
	l.ln = ln
	l.wg.Go(l.acceptLoop)
	return l, nil
}

func newListener(cfg Config) (*Listener, error) {
	rand := &lockedReader{r: cfg.Rand}
	creds, err := newCredentials(cfg.Keys, cfg.Self.ID, rand)
	if err != nil {
		return nil, err
	}
	var run [8]byte
	if _, err := io.ReadFull(rand, run[:]); err != nil {
		return nil, fmt.Errorf("transport: random run id: %w", err)
	}
	l := &Listener{
		cfg:       cfg,
		creds:     creds,
		serverTLS: creds.server(),
		run:       binary.BigEndian.Uint64(run[:]),
		limit:     logs.NewLimit(cfg.Clock.Now),
		clients:   make(map[Target]*client),
		maxConns:  maxConns,
		open:      make(map[net.Conn]*Conn),
	}
	if cfg.Guest != nil {
		l.serverTLS = creds.withGuests(l.serverTLS)
	}
	l.life, l.end = context.WithCancel(context.Background())
	l.rpc = l.newQueue()
	return l, nil
}

// loopbackOnly refuses any address other than loopback. It checks the resolved address before bind and connect, so host
// names are covered, too.
func loopbackOnly(_, address string, _ syscall.RawConn) error {
	ap, err := netip.ParseAddrPort(address)
	if err != nil || !ap.Addr().Unmap().WithZone("").IsLoopback() {
		return fmt.Errorf("%w (%s)", ErrKeyRequired, address)
	}
	return nil
}

// Addr returns the advertised address as host:port.
func (l *Listener) Addr() net.Addr { return hostPort(*l.advertise.Load()) }

// Move changes the advertised address; see [Config.Advertise]. If the address differs from the previous address, Move
// closes all established connections, which would otherwise hang until they time out.
func (l *Listener) Move(advertise string) {
	advertise = cmp.Or(advertise, l.ln.Addr().String())
	if *l.advertise.Swap(&advertise) != advertise {
		l.Drop(func(Peer) bool { return true })
	}
}

type hostPort string

func (hostPort) Network() string  { return "tcp" }
func (a hostPort) String() string { return string(a) }

func (l *Listener) acceptLoop() {
	backoff := acceptBackoffMin
	for {
		raw, err := l.ln.Accept()
		if err == nil {
			backoff = acceptBackoffMin
			l.handle(l.cfg.Wrap(raw, true))
			continue
		}
		// All other errors are retried: a node that stops accepting would silently leave the
		// cluster.
		if l.life.Err() != nil || errors.Is(err, net.ErrClosed) {
			return
		}
		if l.limit.Allow("accept") {
			l.cfg.Logger.Error("accept failed, retrying", "error", err, "in", backoff)
		}
		if clock.Sleep(l.life, l.cfg.Clock, backoff, nil) != nil {
			return
		}
		backoff = min(2*backoff, acceptBackoffMax)
	}
}

// handle registers an inbound connection and starts to serve it. At the connection limit, it makes room by closing a
// connection that is still in its handshake, so that clients without the key cannot lock out members. If there is no
// such connection, it closes the new connection.
func (l *Listener) handle(raw net.Conn) {
	l.mu.Lock()
	var closed net.Conn
	switch {
	case l.life.Err() != nil:
		closed = raw
	case l.inbound() >= l.maxConns:
		closed = cmp.Or(l.oldestHandshake(), raw)
	}
	if closed != raw {
		l.open[raw] = nil
		l.handshakes = append(l.handshakes, raw)
		l.wg.Go(func() { l.serve(raw) })
	}
	l.mu.Unlock()
	if closed == nil {
		return
	}
	closed.Close() //nolint:errcheck // never used
	l.forget(closed)
	if l.limit.Allow("limit") {
		l.cfg.Logger.Warn("connection limit reached, closing connections", "limit", l.maxConns)
	}
}

// start runs f in a goroutine that Close waits for. After Close it returns false.
func (l *Listener) start(f func()) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.life.Err() != nil {
		return false
	}
	l.wg.Go(f)
	return true
}

// inbound returns the number of inbound connections.
func (l *Listener) inbound() int {
	n := len(l.handshakes)
	for _, conn := range l.open {
		if conn != nil && !conn.peer.Outbound {
			n++
		}
	}
	return n
}

// oldestHandshake finds the host with the most unfinished handshakes, and returns its oldest connection among them. It
// returns nil if no handshake is in progress.
func (l *Listener) oldestHandshake() (oldest net.Conn) {
	count, most := make(map[string]int), 0
	for _, raw := range l.handshakes {
		host := hostOf(raw)
		count[host]++
		most = max(most, count[host])
	}
	for _, raw := range l.handshakes {
		if count[hostOf(raw)] == most {
			return raw
		}
	}
	return nil
}

// hostOf returns the remote host without the port, which differs for each connection.
func hostOf(raw net.Conn) string {
	addr := raw.RemoteAddr().String()
	if host, _, err := net.SplitHostPort(addr); err == nil {
		return host
	}
	return addr
}

// serve runs the handshake of an inbound connection and passes it to its server.
func (l *Listener) serve(raw net.Conn) {
	ctx, end := l.withTimeout(l.life, l.cfg.scale(handshakeTimeout))
	conn, err := interruptible(ctx, raw, func() (*Conn, error) { return l.serverHandshake(ctx, raw) })
	end()
	if err == nil && conn.peer.Protocol == ProtocolJoin {
		l.serveGuest(conn)
		return
	}
	if err == nil {
		err = l.deliver(conn)
	}
	if err != nil {
		raw.Close() //nolint:errcheck // already failing
		l.forget(raw)
		l.reject(raw, err)
	}
}

// deliver passes the connection to the server of its protocol. It fails when the server does not
// accept it within the handshake timeout.
func (l *Listener) deliver(conn *Conn) error {
	q := l.register(conn)
	if q == nil {
		return ErrClosed
	}
	expired, stop := clock.After(l.cfg.Clock, l.cfg.scale(handshakeTimeout))
	defer stop()
	return q.offer(conn, expired)
}

// register records that a connection has completed its handshake, and returns the queue for its protocol. It returns
// nil if the connection was closed or is outdated, or if Raft has stopped. It also closes the connections from older
// generations of the same server, so that an outdated process cannot keep using them. A server's generation is the
// number of its starts.
func (l *Listener) register(conn *Conn) *queue {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, tracked := l.open[conn.raw]; !tracked {
		return nil
	}
	for raw, other := range l.open {
		if other == nil || other.peer.ID != conn.peer.ID || other.peer.Generation == conn.peer.Generation {
			continue
		}
		if other.peer.Generation > conn.peer.Generation {
			return nil // A newer generation has connected during this handshake.
		}
		raw.Close() //nolint:errcheck // its user gets the error and calls forget
	}
	l.open[conn.raw] = conn
	l.endHandshake(conn.raw)
	switch {
	case conn.peer.Protocol == ProtocolRPC:
		return l.rpc
	case l.stream != nil:
		return l.stream.queue
	default:
		return nil
	}
}

// reject logs a refused inbound connection. The rate limit applies to each combination of host, server id and refusal
// code.
func (l *Listener) reject(raw net.Conn, err error) {
	if l.life.Err() != nil {
		return
	}
	reason := hostOf(raw)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		reason += " " + refused.Peer.ID + " " + string('0'+rune(refused.Code))
	}
	if l.limit.Allow(reason) {
		l.cfg.Logger.Warn("inbound connection refused", "addr", raw.RemoteAddr().String(), "error", err)
	}
}

// endHandshake removes a connection from those in handshake.
func (l *Listener) endHandshake(raw net.Conn) {
	l.handshakes = slices.DeleteFunc(l.handshakes, func(c net.Conn) bool { return c == raw })
}

// forget stops tracking a connection. It may be called twice.
func (l *Listener) forget(raw net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.open, raw)
	l.endHandshake(raw)
}

// Drop closes all established connections, in both directions, whose peer matches, and returns
// their number. match must not call the Listener.
func (l *Listener) Drop(match func(Peer) bool) int {
	var victims []net.Conn
	l.mu.Lock()
	for raw, conn := range l.open {
		if conn != nil && match(conn.peer) {
			victims = append(victims, raw)
		}
	}
	l.mu.Unlock()
	for _, raw := range victims {
		raw.Close() //nolint:errcheck // its user gets the error
		l.forget(raw)
	}
	return len(victims)
}

// Close stops accepting, closes all connections in both directions, and waits for the goroutines of
// the listener. It may be called twice.
func (l *Listener) Close() error {
	l.mu.Lock()
	l.end()
	raws := slices.Collect(maps.Keys(l.open))
	l.mu.Unlock()
	err := l.ln.Close()
	if errors.Is(err, net.ErrClosed) {
		err = nil
	}
	for _, raw := range raws {
		// The TLS close message would wait for a peer that does not read, so the TCP connection is
		// closed.
		raw.Close() //nolint:errcheck // its user gets the error
		l.forget(raw)
	}
	l.wg.Wait()
	if err != nil {
		return fmt.Errorf("transport: close listener: %w", err)
	}
	return nil
}
