package cluster

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

// proxy is a TCP proxy in front of a node's port. Its connections can be frozen like those of a
// stopped process: nothing is lost and nothing arrives.
type proxy struct {
	wg      sync.WaitGroup
	frozen  atomic.Bool
	mu      sync.Mutex
	changed *sync.Cond
	conns   []net.Conn
	ln      net.Listener
	late    int // responses of raft that are still to be held back
	holding bool
}

func newProxy(t *testing.T, to string) *proxy {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &proxy{ln: ln}
	p.changed = sync.NewCond(&p.mu)
	p.wg.Go(func() {
		for {
			in, err := ln.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", to)
			if err != nil {
				in.Close() //nolint:errcheck // the node behind is gone
				continue
			}
			p.mu.Lock()
			p.conns = append(p.conns, in, out)
			p.mu.Unlock()
			var isRaft atomic.Bool // the TLS handshake names the protocol in clear text
			p.wg.Go(func() {
				p.copy(out, in, func(b []byte) {
					isRaft.CompareAndSwap(false, bytes.Contains(b, []byte(transport.ProtocolRaft)))
				})
			})
			p.wg.Go(func() {
				p.copy(in, out, func([]byte) {
					if isRaft.Load() {
						p.delay()
					}
				})
			})
		}
	})
	return p
}

func (p *proxy) copy(dst, src net.Conn, received func([]byte)) {
	defer dst.Close()
	b := make([]byte, 32<<10)
	for {
		n, err := src.Read(b)
		received(b[:n])
		p.mu.Lock()
		for p.frozen.Load() {
			p.changed.Wait()
		}
		p.mu.Unlock()
		if _, werr := dst.Write(b[:n]); err != nil || werr != nil {
			return
		}
	}
}

func (p *proxy) freeze(on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.frozen.Store(on)
	p.changed.Broadcast()
}

// hold holds back the next n responses of raft, until it is called with 0.
func (p *proxy) hold(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.late, p.holding = n, n > 0
	p.changed.Broadcast()
}

// holdsAll reports whether all responses that hold has asked for have come.
func (p *proxy) holdsAll() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.late == 0
}

func (p *proxy) delay() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.late == 0 {
		return
	}
	p.late--
	for p.holding {
		p.changed.Wait()
	}
}

func (p *proxy) close() {
	p.hold(0)
	p.freeze(false)
	p.ln.Close() //nolint:errcheck // test
	p.mu.Lock()
	for _, c := range p.conns {
		c.Close() //nolint:errcheck // test
	}
	p.mu.Unlock()
	p.wg.Wait()
}

// TestStrongReadsContinueAfterLeaderFreezes freezes what the leader receives and stops what it
// sends. Strong reads and proofs of freshness on the other nodes must continue with its successor,
// and the other nodes must shut down without waiting for it.
func TestStrongReadsContinueAfterLeaderFreezes(t *testing.T) {
	t.Parallel()
	proxies := make([]*proxy, 3)
	g := newGroup(t, 3, func(i int, c *Config) {
		proxies[i] = newProxy(t, c.PeerAddr)
		t.Cleanup(proxies[i].close) // after the nodes have ended
		c.PeerAdvertise = proxies[i].ln.Addr().String()
	})
	g.startAll()
	leader := g.leader()
	old := g.nodes[leader]
	proxies[leader].freeze(true)
	// A frozen leader sends no heartbeats. The node RPC stays open.
	if err := old.transport.Close(); err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for i, n := range g.nodes {
		if i == leader {
			continue
		}
		wg.Go(func() {
			read := make(chan error, 1)
			go func() {
				_, err := n.Read(g.ctx(), Read{Consistency: Strong}, func(*store.ReadTx) error { return nil })
				read <- err
			}()
			g.await("a successor", func() bool { to, ok := n.leaderTarget(); return (ok && to.ID != old.self) || n.isLeader() })
			start := time.Now()
			if err := <-read; err != nil {
				t.Errorf("strong read: %v", err)
			}
			if took := time.Since(start); took > 4*time.Second {
				t.Errorf("a strong read took %s with a new leader", took)
			}
			if e := n.Status().Elections[0]; e.Leaderless < 400*time.Millisecond {
				t.Errorf("%s reports %s without a leader, want at least the heartbeat timeout of 500 ms", n.Name(), e.Leaderless)
			}
			g.await("fresh again", func() bool { f := n.Freshness(); return f.AsOf.After(start) && !f.Stale })
		})
	}
	wg.Wait()
	for i := range g.nodes {
		if i == leader {
			continue
		}
		n := g.detach(i)
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		defer cancel()
		mustEndWithin(t, 4*time.Second, "shutdown", func() { _ = n.Shutdown(ctx) })
	}
	proxies[leader].freeze(false)
}

// TestStrongReadWithoutAnswerHasNoOutcome freezes what the leader receives. A read decides nothing,
// so its error must not match ErrUnknown, which the API reports as an unknown outcome.
func TestStrongReadWithoutAnswerHasNoOutcome(t *testing.T) {
	t.Parallel()
	proxies := make([]*proxy, 2)
	g := newGroup(t, 2, steadyLeader, func(i int, c *Config) {
		proxies[i] = newProxy(t, c.PeerAddr)
		t.Cleanup(proxies[i].close) // after the nodes have ended
		c.PeerAdvertise = proxies[i].ln.Addr().String()
	})
	g.startAll()
	leader := g.leader()
	n := g.nodes[1-leader]
	g.await("a connection to the leader", func() bool { return !n.Freshness().Stale })
	proxies[leader].freeze(true)
	defer proxies[leader].freeze(false)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err := n.Read(ctx, Read{Consistency: Strong}, func(*store.ReadTx) error { return nil })
	if !errors.Is(err, ErrNoLeader) || errors.Is(err, ErrUnknown) {
		t.Errorf("strong read: %v, want ErrNoLeader and not ErrUnknown", err)
	}
}
