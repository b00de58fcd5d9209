package transport

import (
	"bytes"
	"context"
	"crypto/rand"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// waitTimers waits until n timers are running.
func waitTimers(t *testing.T, c *clocktest.Clock, n int) {
	t.Helper()
	eventually(t, "timers running", func() bool { return c.Timers() >= n })
}

// eventually polls a condition for up to ten seconds.
func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	deadline := time.NewTimer(10 * time.Second)
	defer deadline.Stop()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for !ok() {
		select {
		case <-deadline.C:
			t.Fatalf("timeout: %s", what)
		case <-tick.C:
		}
	}
}

// testIdentity is an Identity that tests change.
type testIdentity struct {
	mu    sync.Mutex
	c     Cluster
	calls int // one for each connection
}

func (f *testIdentity) Cluster() Cluster {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.calls++
	return f.c
}

func (f *testIdentity) count() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.calls
}

func (f *testIdentity) set(c Cluster) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.c = c
}

func testKeys(t testing.TB, n int) []string {
	t.Helper()
	out := make([]string, n)
	for i := range out {
		k, err := GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		out[i] = k
	}
	return out
}

func mustKeys(t testing.TB, keys ...string) Keys {
	t.Helper()
	ks, err := ParseKeys(strings.Join(keys, "\n"))
	if err != nil {
		t.Fatal(err)
	}
	return ks
}

var member = Cluster{ID: "c1", Epoch: 1, Admitted: true}

// testNode is a Listener with its identity and its log.
type testNode struct {
	*Listener
	id  *testIdentity
	log *syncBuffer
}

type syncBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (s *syncBuffer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.Write(p)
}

func (s *syncBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.String()
}

func testConfig(t testing.TB, keys Keys, id string) (Config, *testIdentity, *syncBuffer) {
	t.Helper()
	who := &testIdentity{c: member}
	log := &syncBuffer{}
	return Config{
		Addr:     "127.0.0.1:0",
		Keys:     keys,
		Self:     Self{ID: id, Incarnation: 7, Generation: 3},
		Identity: who,
		Admit:    func(Peer) error { return nil },
		Clock:    clock.System{},
		Rand:     rand.Reader,
		Logger:   slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}, who, log
}

func startNode(t testing.TB, keys Keys, id string, change ...func(*Config)) *testNode {
	t.Helper()
	cfg, who, log := testConfig(t, keys, id)
	for _, f := range change {
		f(&cfg)
	}
	l, err := Listen(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return &testNode{Listener: l, id: who, log: log}
}

func (n *testNode) target() Target { return Target{ID: n.cfg.Self.ID, Addr: n.Addr().String()} }

// inboundConns returns the number of inbound connections, those in handshake included.
func (n *testNode) inboundConns() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.inbound()
}

// established returns the number of connections after their handshake.
func (n *testNode) established() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.open) - len(n.handshakes)
}

// drain accepts connections of a listener until it closes, and leaves them open.
func drain(ln net.Listener) {
	go func() {
		for {
			if _, err := ln.Accept(); err != nil {
				return
			}
		}
	}()
}

func (n *testNode) dial(proto Protocol, target Target) (*Conn, error) {
	return n.Dial(context.Background(), proto, target, 5*time.Second)
}
