package simulation

import (
	"context"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

// keepAlive is how long a connection survives without packets, as set by package transport.
const keepAlive = 11 * time.Second

// link is the condition of a host's connection to the network. The zero value is healthy.
type link struct {
	deaf, mute        bool   // packets to it, or from it, are lost
	gossipOnly        bool   // no connection to it or from it is made
	cutFrom           string // packets between it and that host are lost
	delayIn, delayOut time.Duration
	resets            float64 // share of the writes that are lost with their connection
	maxWrite          int     // a longer write of this host is lost with its connection; 0 for no limit
	firewall          firewall
	loss              float64       // share of this host's writes that are lost once, and sent again
	perByte           time.Duration // time that each byte of a connection needs to reach this host
}

// firewall filters connections by the side that has opened them, including established ones.
type firewall struct {
	inbound, outbound bool
	from              string // inbound connections of that host alone are filtered
	rejects           bool   // it resets connections instead of dropping their packets
}

// network behaves like TCP: bytes arrive in order, lost packets are sent again, and a connection that stays silent
// ends. Buffers have no limit, so writes never block.
type network struct {
	mu        sync.Mutex
	rand      *rand.Rand
	links     map[string]link      // by host
	listeners map[string]*listener // by host
	conns     map[*conn]bool
	rumours   map[*endpoint]*rumour
	leases    leases
}

func newNetwork(random *rand.Rand) *network {
	return &network{
		rand: random, links: map[string]link{}, listeners: map[string]*listener{}, conns: map[*conn]bool{},
		rumours: map[*endpoint]*rumour{}, leases: leases{},
	}
}

// change changes the link of a host.
func (n *network) change(host string, f func(*link)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.links[host]
	f(&l)
	n.links[host] = l
	for c := range n.conns {
		if _, rejected := n.filters(c.ends()); rejected {
			c.reset()
		}
		c.wakeUp()
	}
}

// hasCutLink reports whether another host is cut off from this one alone. That fault belongs to both: if the other
// one leads, this one has no leader.
func (n *network) hasCutLink(host string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Values(n.links)), func(l link) bool { return l.cutFrom == host })
}

// resetAll breaks the connections of a host. Bytes on their way are lost.
func (n *network) resetAll(host string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for c := range n.conns {
		if c.owner.host == host {
			c.reset()
		}
	}
}

// passes reports whether packets get from one host to another. The caller holds mu, as for the next three methods.
func (n *network) passes(from, to string) bool {
	a, b := n.links[from], n.links[to]
	return !a.mute && !b.deaf && a.cutFrom != to && b.cutFrom != from
}

func (n *network) connects(a, b string) bool { return n.passes(a, b) && n.passes(b, a) }

// filters reports whether a firewall blocks the connections that a client opens to a server, and how.
func (n *network) filters(client, server string) (dropped, rejected bool) {
	if f := n.links[client].firewall; f.outbound {
		return !f.rejects, f.rejects
	}
	if f := n.links[server].firewall; f.inbound || f.from == client {
		return !f.rejects, f.rejects
	}
	return false, false
}

func (n *network) latency(from, to string) time.Duration {
	return between(n.rand, 100*time.Microsecond, time.Millisecond) + n.links[from].delayOut + n.links[to].delayIn
}

// endpoint is the network as one process uses it. It implements transport.Network.
type endpoint struct {
	*network
	host   string
	closed bool
}

// close closes the sockets of a process that has ended.
func (e *endpoint) close() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.closed = true
	delete(e.listeners, e.host)
	delete(e.rumours, e)
	for _, c := range slices.Collect(maps.Keys(e.conns)) {
		if c.owner == e {
			c.close()
		}
	}
}

func (e *endpoint) Listen(context.Context, string) (net.Listener, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil, net.ErrClosed
	}
	l := &listener{owner: e, backlog: make(chan *conn, 128), closed: make(chan struct{})}
	e.listeners[e.host] = l
	return l, nil
}

func (e *endpoint) Dial(ctx context.Context, addr string) (net.Conn, error) {
	const repeatSYN = time.Second
	ip, _, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	for {
		e.mu.Lock()
		host, used := e.leases.hostAt(ip)
		connects, wait := used && e.connects(e.host, host), e.latency(e.host, host)+e.latency(host, e.host)
		dropped, _ := e.filters(e.host, host)
		connects = connects && !dropped && !e.links[e.host].gossipOnly && !e.links[host].gossipOnly
		e.mu.Unlock()
		if !connects {
			wait = repeatSYN
		}
		if !sleep(ctx, wait) {
			return nil, ctx.Err()
		}
		if connects {
			return e.connect(host)
		}
	}
}

func (e *endpoint) connect(host string) (net.Conn, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	l := e.listeners[host]
	_, rejected := e.filters(e.host, host)
	if rejected || e.closed || l == nil || len(l.backlog) == cap(l.backlog) {
		return nil, syscall.ECONNREFUSED
	}

	near := &conn{owner: e, dialled: true, wake: make(chan struct{}, 1)}
	far := &conn{owner: l.owner, wake: make(chan struct{}, 1), peer: near}
	near.peer = far
	e.conns[near], e.conns[far] = true, true
	l.backlog <- far
	return near, nil
}

// address is the only port of a host.
type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return net.JoinHostPort(string(a), "7000") }

type listener struct {
	owner   *endpoint
	backlog chan *conn
	closed  chan struct{}
	once    sync.Once
}

func (l *listener) Addr() net.Addr { return address(l.owner.host) }

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.backlog:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// packet is one write on its way. One without data ends the stream.
type packet struct {
	data []byte
	due  time.Time
}

// conn is one end of a connection. The mutex of the network guards it.
type conn struct {
	owner   *endpoint
	peer    *conn
	dialled bool          // its owner has opened the connection
	wake    chan struct{} // for its reader

	inbox       []packet
	err         error // of all further calls
	deadline    time.Time
	silentSince time.Time
	busyUntil   time.Time // when the link has carried all earlier writes
}

// ends returns the host that has opened the connection, and the host that has accepted it.
func (c *conn) ends() (client, server string) {
	if c.dialled {
		return c.owner.host, c.peer.owner.host
	}
	return c.peer.owner.host, c.owner.host
}

func (c *conn) wakeUp() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *conn) send(data []byte) {
	const retransmitAfter = 200 * time.Millisecond // in addition to a round trip
	n := c.owner.network
	from, to := c.owner.host, c.peer.owner.host
	latency := n.latency(from, to)
	if loss := n.links[from].loss; loss > 0 && n.rand.Float64() < loss {
		latency += retransmitAfter + latency + n.latency(to, from)
	}
	sending := max(0, time.Until(c.busyUntil)) + time.Duration(len(data))*n.links[to].perByte
	c.busyUntil = time.Now().Add(sending)
	due := c.busyUntil.Add(latency)
	c.peer.inbox = append(c.peer.inbox, packet{data, due})
	c.peer.wakeUp()
}

func (c *conn) fail(err error) {
	if c.err == nil {
		c.err = err
	}
	delete(c.owner.conns, c)
	c.wakeUp()
}

func (c *conn) reset() {
	c.fail(syscall.ECONNRESET)
	c.peer.fail(syscall.ECONNRESET)
}

func (c *conn) close() {
	if c.err == nil {
		c.send(nil)
	}
	c.fail(net.ErrClosed)
}

func (c *conn) Close() error {
	c.owner.mu.Lock()
	defer c.owner.mu.Unlock()
	c.close()
	return nil
}

func (c *conn) Write(p []byte) (int, error) {
	n := c.owner.network
	n.mu.Lock()
	defer n.mu.Unlock()
	switch own := n.links[c.owner.host]; {
	case c.err != nil:
		return 0, c.err
	case n.rand.Float64() < own.resets+n.links[c.peer.owner.host].resets, own.maxWrite > 0 && len(p) > own.maxWrite:
		c.reset()
	case len(p) > 0:
		c.send(slices.Clone(p))
	}
	return len(p), nil
}

func (c *conn) Read(p []byte) (int, error) {
	for {
		n, retry, err := c.receive(p)
		if n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
		timer := time.NewTimer(retry)
		select {
		case <-c.wake:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// receive reads what has arrived. If that is nothing, retry is the time until something may change by itself.
func (c *conn) receive(p []byte) (n int, retry time.Duration, err error) {
	c.owner.mu.Lock()
	defer c.owner.mu.Unlock()
	now, here, there := time.Now(), c.owner.host, c.peer.owner.host
	dropped, _ := c.owner.filters(c.ends())
	retry = keepAlive
	switch {
	case c.owner.connects(here, there) && !dropped:
		c.silentSince = time.Time{}
	case c.silentSince.IsZero():
		c.silentSince = now
	default:
		retry -= now.Sub(c.silentSince)
	}
	if retry <= 0 {
		c.close()
		return 0, 0, syscall.ETIMEDOUT
	}
	if !c.deadline.IsZero() {
		retry = min(retry, c.deadline.Sub(now))
	}

	switch {
	case c.err != nil:
		return 0, 0, c.err
	case retry <= 0:
		return 0, 0, os.ErrDeadlineExceeded
	case len(c.inbox) == 0 || dropped || !c.owner.passes(there, here):
		return 0, retry, nil
	case c.inbox[0].due.After(now):
		return 0, min(retry, c.inbox[0].due.Sub(now)), nil
	case c.inbox[0].data == nil:
		return 0, 0, io.EOF
	}
	n = copy(p, c.inbox[0].data)
	if c.inbox[0].data = c.inbox[0].data[n:]; len(c.inbox[0].data) == 0 {
		c.inbox = c.inbox[1:]
	}
	return n, 0, nil
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.owner.mu.Lock()
	defer c.owner.mu.Unlock()
	c.deadline = t
	c.wakeUp()
	return nil
}

func (c *conn) SetDeadline(t time.Time) error    { return c.SetReadDeadline(t) }
func (c *conn) SetWriteDeadline(time.Time) error { return nil }
func (c *conn) LocalAddr() net.Addr              { return address(c.owner.host) }
func (c *conn) RemoteAddr() net.Addr             { return address(c.peer.owner.host) }
