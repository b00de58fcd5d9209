package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

func TestMismatchedPeersAreRefused(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	for _, tc := range []struct {
		name     string
		proto    Protocol
		server   func(*Config)
		serverID Cluster
		clientID Cluster
		target   string // server id; empty for the real one, "-" for none
		want     error
	}{
		{name: "raft", proto: ProtocolRaft, serverID: member, clientID: member},
		{name: "rpc", proto: ProtocolRPC, serverID: member, clientID: member},
		{name: "rpc, id unknown", proto: ProtocolRPC, serverID: member, clientID: member, target: "-"},
		{name: "rpc, both fresh", proto: ProtocolRPC, target: "-"},
		{name: "rpc, fresh to member", proto: ProtocolRPC, serverID: member},
		{name: "rpc, member to fresh", proto: ProtocolRPC, clientID: member},
		{name: "rpc, wrong cluster", proto: ProtocolRPC, serverID: member, clientID: Cluster{ID: "c2", Epoch: 1}, want: ErrWrongCluster},
		{name: "rpc, wrong epoch", proto: ProtocolRPC, serverID: member, clientID: Cluster{ID: "c1", Epoch: 2}, want: ErrWrongEpoch},
		{name: "rpc, wiped node", proto: ProtocolRPC, serverID: member, clientID: member, target: "n2.old", want: ErrWrongServer},
		{name: "raft, wrong cluster", proto: ProtocolRaft, serverID: member, clientID: Cluster{ID: "c2", Epoch: 1, Admitted: true}, want: ErrWrongCluster},
		{name: "raft, wrong epoch", proto: ProtocolRaft, serverID: member, clientID: Cluster{ID: "c1", Epoch: 2, Admitted: true}, want: ErrWrongEpoch},
		{name: "raft, wiped node", proto: ProtocolRaft, serverID: Cluster{}, clientID: member, target: "n2.old", want: ErrWrongServer},
		{name: "raft, server fresh", proto: ProtocolRaft, clientID: member, want: ErrNotAdmitted},
		{name: "raft, server not admitted", proto: ProtocolRaft, serverID: Cluster{ID: "c1", Epoch: 1}, clientID: member, want: ErrNotAdmitted},
		{name: "raft, client not admitted", proto: ProtocolRaft, serverID: member, clientID: Cluster{ID: "c1", Epoch: 1}, want: ErrNotAdmitted},
		{name: "raft, no id", proto: ProtocolRaft, serverID: member, clientID: member, target: "-", want: ErrWrongServer},
		{
			name: "stale generation", proto: ProtocolRaft, serverID: member, clientID: member, want: ErrStaleGeneration,
			server: func(c *Config) {
				c.Admit = func(p Peer) error { return fmt.Errorf("seen 4 from %s: %w", p.ID, ErrStaleGeneration) }
			},
		},
		{
			name: "refused by Admit", proto: ProtocolRPC, serverID: member, clientID: member, want: ErrNotAdmitted,
			server: func(c *Config) { c.Admit = func(Peer) error { return errors.New("removed") } },
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if tc.server == nil {
				tc.server = func(*Config) {}
			}
			server := startNode(t, keys, "n2.new", tc.server)
			client := startNode(t, keys, "n1.a")
			server.id.set(tc.serverID)
			client.id.set(tc.clientID)
			stream := openStream(t, server)
			openStream(t, client)
			got := make(chan net.Conn, 1)
			for _, ln := range []net.Listener{stream, server.rpc} {
				go func() {
					if c, err := ln.Accept(); err == nil {
						got <- c
					}
				}()
			}
			target := server.target()
			switch tc.target {
			case "":
			case "-":
				target.ID = ""
			default:
				target.ID = tc.target
			}
			conn, err := client.dial(tc.proto, target)
			if !errors.Is(err, tc.want) {
				t.Fatalf("error %v, want %v", err, tc.want)
			}
			if tc.want == nil {
				accepted := <-got
				if raft, ok := accepted.(*stallConn); ok {
					accepted = raft.Conn
				}
				in := accepted.(*Conn).peer
				if in.ID != "n1.a" || in.ClusterID != tc.clientID.ID || in.Generation != 3 || in.Incarnation != 7 || in.Run != client.run || in.Outbound || in.Protocol != tc.proto {
					t.Errorf("peer on the server: %+v", in)
				}
				out := conn.peer
				if out.ID != "n2.new" || out.ClusterID != tc.serverID.ID || out.Run != server.run || !out.Outbound || out.Protocol != tc.proto {
					t.Errorf("peer on the client: %+v", out)
				}
				conn.Close() //nolint:errcheck // test
				return
			}
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("several lines: %q", err)
			}
			var refused *RefusedError
			if errors.As(err, &refused) {
				if !refused.Remote || refused.Peer.ID != "n2.new" {
					t.Errorf("refusal %+v", refused)
				}
				eventually(t, "server logs the refusal", func() bool {
					return strings.Contains(server.log.String(), tc.want.Error()) && server.inboundConns() == 0
				})
			}
			select {
			case c := <-got:
				t.Errorf("a refused connection was delivered: %v", c)
			default:
			}
		})
	}
}

func TestRaftPortIsClosedWithoutRaft(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server, client := startNode(t, keys, "n2"), startNode(t, keys, "n1")
	openStream(t, client)
	if _, err := client.dial(ProtocolRaft, server.target()); !errors.Is(err, ErrNotAdmitted) {
		t.Errorf("before raft: %v", err)
	}
	stream := openStream(t, server)
	if _, err := server.openStream(); err == nil {
		t.Error("two raft transports on one listener")
	}
	drain(stream)
	conn, err := client.dial(ProtocolRaft, server.target())
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Read(make([]byte, 1)); err == nil {
		t.Error("a raft connection survived the end of raft")
	}
	if _, err := client.dial(ProtocolRaft, server.target()); !errors.Is(err, ErrNotAdmitted) {
		t.Errorf("after raft: %v", err)
	}
}

func TestAdmitChecksBothDirections(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server := startNode(t, keys, "n2")
	client := startNode(t, keys, "n1", func(c *Config) {
		c.Admit = func(p Peer) error {
			if p.Outbound && p.ID == "n2" && p.Generation == 3 {
				return ErrStaleGeneration
			}
			return nil
		}
	})
	drain(server.rpc)
	_, err := client.dial(ProtocolRPC, server.target())
	var refused *RefusedError
	if !errors.Is(err, ErrStaleGeneration) || !errors.As(err, &refused) || refused.Remote {
		t.Errorf("%v", err)
	}
}

func TestWrongKeyIsRefused(t *testing.T) {
	k := testKeys(t, 2)
	server := startNode(t, mustKeys(t, k[0]), "n2")
	client := startNode(t, mustKeys(t, k[1]), "n1")
	_, err := client.dial(ProtocolRPC, server.target())
	if !errors.Is(err, ErrWrongKey) {
		t.Errorf("client: %v", err)
	}
	eventually(t, "server logs the wrong key", func() bool {
		return server.inboundConns() == 0 && strings.Contains(server.log.String(), ErrWrongKey.Error())
	})
	for _, secret := range []string{k[0], k[1]} {
		if strings.Contains(server.log.String()+err.Error(), secret) {
			t.Error("a key in the log")
		}
	}
}

// TestNodesConnectDuringKeyRotation rotates a key in three steps, node by node. Every pair of nodes
// must connect in both directions at all times.
func TestNodesConnectDuringKeyRotation(t *testing.T) {
	k := testKeys(t, 2)
	old, added, swapped, fresh := mustKeys(t, k[0]), mustKeys(t, k[0], k[1]), mustKeys(t, k[1], k[0]), mustKeys(t, k[1])
	for i, pair := range [][2]Keys{{old, added}, {added, swapped}, {swapped, fresh}} {
		a, b := startNode(t, pair[0], "n1"), startNode(t, pair[1], "n2")
		drain(a.rpc)
		drain(b.rpc)
		for _, d := range [][2]*testNode{{a, b}, {b, a}} {
			if _, err := d[0].dial(ProtocolRPC, d[1].target()); err != nil {
				t.Errorf("step %d: %v", i, err)
			}
		}
	}
	// After a skipped step the server accepts TLS, and the client gets the alert about its
	// certificate while it waits for the response.
	a, b := startNode(t, swapped, "n1"), startNode(t, old, "n2")
	drain(b.rpc)
	if _, err := a.dial(ProtocolRPC, b.target()); !errors.Is(err, ErrWrongKey) {
		t.Errorf("skipped step: %v", err)
	}
}

func TestCertificateMustMatchPreamble(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server, client := startNode(t, keys, "n2"), startNode(t, keys, "n1")
	client.cfg.Self.ID = "n3" // the certificate has n1
	if _, err := client.dial(ProtocolRPC, server.target()); !errors.Is(err, ErrPeerIdentity) {
		t.Errorf("%v", err)
	}
}

func TestWithoutAKeyOnlyLoopbackIsAllowed(t *testing.T) {
	dev := DevelopmentKeys()
	for _, addr := range []string{":0", "0.0.0.0:0", "[::]:0", "192.0.2.1:0"} {
		cfg, _, _ := testConfig(t, dev, "n1")
		cfg.Addr, cfg.Advertise = addr, "127.0.0.1:1"
		if l, err := Listen(cfg); !errors.Is(err, ErrKeyRequired) {
			t.Errorf("listen %s: %v", addr, err)
			if err == nil {
				l.Close() //nolint:errcheck // test
			}
		}
	}
	a, b := startNode(t, dev, "n1"), startNode(t, dev, "n2")
	drain(b.rpc)
	if _, err := a.dial(ProtocolRPC, b.target()); err != nil {
		t.Errorf("loopback: %v", err)
	}
	notLoopback := strings.Replace(b.target().Addr, "127.0.0.1", "0.0.0.0", 1) // without the guard it reaches b
	if _, err := a.dial(ProtocolRPC, Target{Addr: notLoopback}); !errors.Is(err, ErrKeyRequired) {
		t.Errorf("dial: %v", err)
	}
	if _, err := Listen(Config{}); err == nil {
		t.Error("empty config accepted")
	}
	cfg, _, _ := testConfig(t, Keys{}, "n1")
	if _, err := Listen(cfg); !errors.Is(err, ErrNoKey) {
		t.Errorf("no keys at all: %v", err)
	}
}

func TestAdvertiseIsRequiredForWildcard(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	cfg, _, _ := testConfig(t, keys, "n1")
	cfg.Addr = ":0"
	if _, err := Listen(cfg); err == nil {
		t.Fatal("accepted")
	}
	cfg.Advertise = "node1.example:4000"
	l, err := Listen(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close() //nolint:errcheck // test
	if l.Addr().String() != "node1.example:4000" {
		t.Errorf("%v", l.Addr())
	}
}

func TestSlowHandshakeIsClosed(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	for _, tc := range []struct {
		name  string
		start func(t *testing.T, raw net.Conn, n *testNode)
	}{
		{"no TLS", func(*testing.T, net.Conn, *testNode) {}},
		{"no preamble", func(t *testing.T, raw net.Conn, n *testNode) {
			if err := tls.Client(raw, n.creds.client(ProtocolRPC)).Handshake(); err != nil {
				t.Fatal(err)
			}
		}},
		{"no Accept", func(t *testing.T, raw net.Conn, n *testNode) {
			if _, err := n.clientHandshake(context.Background(), raw, ProtocolRPC, n.target(), member); err != nil {
				t.Fatal(err)
			}
			eventually(t, "end of the server's handshake", func() bool { return n.established() == 1 })
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			fake := clocktest.New()
			n := startNode(t, keys, "n1", func(c *Config) { c.Clock = fake })
			raw, err := net.Dial("tcp", n.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer raw.Close() //nolint:errcheck // test
			tc.start(t, raw, n)
			eventually(t, "tracked", func() bool { return n.inboundConns() == 1 })
			waitTimers(t, fake, 1)
			fake.Advance(handshakeTimeout - 1)
			if n.inboundConns() != 1 {
				t.Fatal("closed too early")
			}
			fake.Advance(1)
			eventually(t, "closed and logged", func() bool {
				return n.inboundConns() == 0 && strings.Contains(n.log.String(), "timeout")
			})
		})
	}
}

// slowCloser is a connection whose Close takes a while.
type slowCloser struct {
	net.Conn
	closed atomic.Bool
}

func (c *slowCloser) Close() error {
	time.Sleep(20 * time.Millisecond) // longer than Listener.Close would need without waiting
	c.closed.Store(true)
	return nil
}

// Listener.Close waits for handshakes, so nothing that they started may run on.
func TestInterruptedHandshakeLeavesNoGoroutine(t *testing.T) {
	ctx, cancel := context.WithCancelCause(context.Background())
	why := errors.New("closing")
	raw := &slowCloser{}
	_, err := interruptible(ctx, raw, func() (*Conn, error) {
		cancel(why)
		return nil, io.EOF
	})
	if !errors.Is(err, why) || !raw.closed.Load() {
		t.Errorf("error %v, closed %v", err, raw.closed.Load())
	}
}

func TestDialTimeout(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	n := startNode(t, keys, "n1")
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close() //nolint:errcheck // test
	target := Target{ID: "n2", Addr: silent.Addr().String()}
	if _, err := n.Dial(context.Background(), ProtocolRPC, target, 30*time.Millisecond); !errors.Is(err, ErrHandshakeTimeout) {
		t.Errorf("timeout: %v", err)
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	why := errors.New("caller gave up")
	cancel(why)
	if _, err := n.Dial(ctx, ProtocolRPC, target, time.Minute); !errors.Is(err, why) {
		t.Errorf("context: %v", err)
	}
	done := make(chan error)
	go func() {
		_, err := n.Dial(context.Background(), ProtocolRPC, target, time.Minute)
		done <- err
	}()
	eventually(t, "dialling", func() bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		return len(n.open) == 1
	})
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-done; !errors.Is(err, ErrClosed) {
		t.Errorf("close: %v", err)
	}
	if _, err := n.dial(ProtocolRPC, target); !errors.Is(err, ErrClosed) {
		t.Errorf("after close: %v", err)
	}
}

// TestMembersConnectAtTheConnectionLimit fills all connections with clients that send nothing:
// members must replace them, and stay connected.
func TestMembersConnectAtTheConnectionLimit(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	n := startNode(t, keys, "n1")
	n.mu.Lock()
	n.maxConns = 2
	n.mu.Unlock()
	silent := func() net.Conn {
		c, err := net.Dial("tcp", n.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() }) //nolint:errcheck // test
		return c
	}
	checkClosed := func(what string, c net.Conn) {
		t.Helper()
		if _, err := c.Read(make([]byte, 1)); err == nil {
			t.Errorf("%s is not closed", what)
		}
	}
	first := silent()
	eventually(t, "one open", func() bool { return n.inboundConns() == 1 })
	second := silent()
	eventually(t, "two open", func() bool { return n.inboundConns() == 2 })
	for range 2 {
		c, err := startNode(t, keys, "n2").dial(ProtocolRPC, n.target())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close() //nolint:errcheck // test
	}
	checkClosed("the oldest", first)
	checkClosed("the other one", second)
	eventually(t, "two members", func() bool {
		return n.established() == 2 && n.inboundConns() == 2
	})
	checkClosed("a silent client beside members", silent())
	if got := n.established(); got != 2 {
		t.Errorf("%d members are connected", got)
	}
}

// flakyListener fails a few times, like a process without free file descriptors.
type flakyListener struct {
	net.Listener
	mu    sync.Mutex
	fails int
}

func (f *flakyListener) Accept() (net.Conn, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.fails > 0 {
		f.fails--
		return nil, &net.OpError{Op: "accept", Err: syscall.EMFILE}
	}
	return f.Listener.Accept()
}

func TestAcceptErrorsAreRetried(t *testing.T) {
	cfg, _, log := testConfig(t, mustKeys(t, testKeys(t, 1)...), "n1")
	if err := cfg.check(); err != nil {
		t.Fatal(err)
	}
	l, err := newListener(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ln, err := net.Listen("tcp", cfg.Addr)
	if err != nil {
		t.Fatal(err)
	}
	l.advertise.Store(new(ln.Addr().String()))
	l.ln = &flakyListener{Listener: ln, fails: 3}
	l.wg.Go(l.acceptLoop)
	drain(l.rpc)
	self := Target{ID: "n1", Addr: l.Addr().String()}
	if _, err := l.Dial(context.Background(), ProtocolRPC, self, 5*time.Second); err != nil {
		t.Errorf("after errors: %v", err)
	}
	if strings.Count(log.String(), "accept failed") != 1 {
		t.Errorf("log:\n%s", log)
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}
}

func TestCloseClosesAllConnections(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server, client := startNode(t, keys, "n2"), startNode(t, keys, "n1")
	drain(server.rpc)
	var conns []*Conn
	for range 4 {
		c, err := client.dial(ProtocolRPC, server.target())
		if err != nil {
			t.Fatal(err)
		}
		conns = append(conns, c)
	}
	raw, err := net.Dial("tcp", server.Addr().String()) // in handshake
	if err != nil {
		t.Fatal(err)
	}
	defer raw.Close() //nolint:errcheck // test
	eventually(t, "all open", func() bool { return server.inboundConns() == 5 })
	for range 2 {
		if err := server.Close(); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range conns {
		if _, err := c.Read(make([]byte, 1)); err == nil {
			t.Error("still open")
		}
		c.Close() //nolint:errcheck // test
	}
	if got := server.inboundConns(); got != 0 {
		t.Errorf("%d open", got)
	}
	if _, err := server.rpc.Accept(); !errors.Is(err, ErrClosed) || !errors.Is(err, net.ErrClosed) {
		t.Errorf("accept: %v", err)
	}
	client.mu.Lock()
	defer client.mu.Unlock()
	if len(client.open) != 0 {
		t.Errorf("%d closed connections are tracked", len(client.open))
	}
}

func TestDropClosesMatchingConnections(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server := startNode(t, keys, "n2")
	drain(server.rpc)
	older := startNode(t, keys, "n1", func(c *Config) { c.Self.Generation = 1 })
	newer := startNode(t, keys, "n1", func(c *Config) { c.Self.Generation = 2 })
	a, err := older.dial(ProtocolRPC, server.target())
	if err != nil {
		t.Fatal(err)
	}
	// A connection that is accepted after a newer one is closed at once.
	eventually(t, "the older one is accepted", func() bool { return server.established() == 1 })
	b, err := newer.dial(ProtocolRPC, server.target())
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the newer one is accepted", func() bool { return server.established() == 2 })
	if n := server.Drop(func(p Peer) bool { return p.ID == "n1" && p.Generation < 2 }); n != 1 {
		t.Errorf("dropped %d", n)
	}
	if _, err := a.Read(make([]byte, 1)); err == nil {
		t.Error("the older connection is still open")
	}
	if _, err := b.Write([]byte("x")); err != nil {
		t.Errorf("the newer one: %v", err)
	}
}

// TestStalledMessageIsClosed sends the start of a message and then nothing. An idle connection must
// stay open; one in the middle of a message must be closed.
func TestStalledMessageIsClosed(t *testing.T) {
	fake := clocktest.New()
	keys := mustKeys(t, testKeys(t, 1)...)
	server := startNode(t, keys, "n2", func(c *Config) { c.Clock = fake })
	client := startNode(t, keys, "n1")
	stream := openStream(t, server)
	openStream(t, client)
	accepted := make(chan net.Conn, 1)
	go func() {
		if c, err := stream.Accept(); err == nil {
			accepted <- c
		}
	}()
	out, err := client.dial(ProtocolRaft, server.target())
	if err != nil {
		t.Fatal(err)
	}
	in := <-accepted
	buf := make([]byte, 3)
	exchange := func() {
		t.Helper()
		if _, err := out.Write([]byte("req")); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadFull(in, buf); err != nil {
			t.Fatal(err)
		}
	}
	exchange()
	if !in.(*stallConn).midMessage.Load() {
		t.Error("the message has not started")
	}
	if _, err := in.Write([]byte("res")); err != nil {
		t.Fatal(err)
	}
	if in.(*stallConn).midMessage.Load() {
		t.Error("the message has not ended with its response")
	}
	idle := make(chan error)
	go func() { // waits for the next request: no limit
		_, err := io.ReadFull(in, buf)
		idle <- err
	}()
	fake.Advance(100 * stallTimeout)
	if _, err := out.Write([]byte("snp")); err != nil {
		t.Fatal(err)
	}
	if err := <-idle; err != nil {
		t.Fatalf("idle connection: %v", err)
	}
	go func() { // waits for the rest of the message
		_, err := in.Read(buf)
		idle <- err
	}()
	waitTimers(t, fake, 1)
	fake.Advance(stallTimeout)
	if err := <-idle; err == nil {
		t.Error("stalled connection was not closed")
	}
}

func openStream(t *testing.T, n *testNode) *streamLayer {
	t.Helper()
	s, err := n.openStream()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestNewerStartClosesOlderConnections starts two processes with copies of one data directory: the
// older one must lose its open connections.
func TestNewerStartClosesOlderConnections(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	generation := func(g uint64) func(*Config) { return func(c *Config) { c.Self.Generation = g } }
	server := startNode(t, keys, "s.x")
	drain(server.rpc)
	old, other := startNode(t, keys, "a.x", generation(3)), startNode(t, keys, "b.x", generation(1))
	first, err := old.dial(ProtocolRPC, server.target())
	if err != nil {
		t.Fatal(err)
	}
	unrelated, err := other.dial(ProtocolRPC, server.target())
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "both are established", func() bool { return server.established() == 2 })
	newer := startNode(t, keys, "a.x", generation(4))
	second, err := newer.dial(ProtocolRPC, server.target())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := first.Read(make([]byte, 1)); err == nil {
		t.Error("the older process is still connected")
	}
	for _, c := range []*Conn{second, unrelated} {
		if err := c.SetReadDeadline(time.Now().Add(50 * time.Millisecond)); err != nil {
			t.Fatal(err)
		}
		var timeout net.Error
		if _, err := c.Read(make([]byte, 1)); !errors.As(err, &timeout) || !timeout.Timeout() {
			t.Errorf("a valid connection: %v", err)
		}
	}
	// The older process may be admitted again before the newer one is known, and is then closed.
	late, err := old.dial(ProtocolRPC, server.target())
	if err == nil {
		if _, err = late.Read(make([]byte, 1)); err == nil {
			t.Error("the older process has connected again")
		}
	}
}
