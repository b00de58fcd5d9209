package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/cluster/gossip/gossiptest"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/scratch"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, append(gossiptest.IgnoreProbes(),
		// raft forgets its futures when it shuts down.
		goleak.IgnoreTopFunction("github.com/hashicorp/raft.(*deferError).Error"))...)
}

// skewedClock is off by a constant.
type skewedClock struct {
	clock.System
	by time.Duration
}

func (c skewedClock) Now() time.Time { return time.Now().Add(c.by) }

func testLog(t testing.TB) *slog.Logger {
	if os.Getenv("HADIR_TEST_LOG") != "" {
		return slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	return slog.New(slog.NewTextHandler(io.Discard, nil))
}

// freeAddrs returns loopback addresses that are reserved for this process.
func freeAddrs(t testing.TB, n int) (addrs []string) {
	t.Helper()
	from, err := ports.Free(n)
	if err != nil {
		t.Fatal(err)
	}
	for i := range n {
		addrs = append(addrs, ports.Loopback(from+i))
	}
	return addrs
}

// group is a set of nodes in this process.
type group struct {
	t       *testing.T
	configs []Config
	nodes   []*Node // nil where stopped
}

// newGroup returns nodes that found a cluster together. Every second one has its log in raft.db.
func newGroup(t *testing.T, n int, change ...func(i int, c *Config)) *group {
	t.Helper()
	addrs := freeAddrs(t, 2*n)
	g := &group{t: t, nodes: make([]*Node, n)}
	for i := range n {
		c := Config{
			Name: fmt.Sprint("n", i+1), DataDir: scratch.Dir(t), PeerAddr: addrs[i], GossipAddr: addrs[n+i], Join: addrs[n:],
			BootstrapExpect: n, BoltLog: i%2 == 1, Keys: transport.DevelopmentKeys(), Version: "test",
			Clock: clock.System{}, Rand: rand.Reader, Log: testLog(t), stall: time.Minute,
			RaftMultiplier: 4, // many nodes share a busy machine
			Halt:           func(err error) { t.Errorf("halted: %v", err) },
			Genesis: func() ([]Dated, error) {
				system := attendance.Principal{Kind: attendance.SystemPrincipal}
				var out []Dated
				for i := range 9 {
					out = append(out, Dated{Command: attendance.Command{Principal: system, Key: fmt.Sprint("user-", i), Body: attendance.PutUser{
						Name: fmt.Sprint("Person ", i), Email: fmt.Sprintf("p%d@example.test", i), Role: attendance.Admin, Active: new(true),
					}}})
				}
				return append(out, Dated{Command: attendance.Command{
					Principal: system, Key: "secret", Body: attendance.RotateSecret{Name: "session", Value: make([]byte, 32)},
				}}), nil
			},
			Founded: func(tx *store.ReadTx) bool { _, err := tx.Secret("session"); return err == nil },
		}
		if n == 1 {
			c.RaftMultiplier = 1 // each restart waits for an election timeout, and no other node can be late
		}
		for _, f := range change {
			f(i, &c)
		}
		g.configs = append(g.configs, c)
	}
	t.Cleanup(func() {
		for i := range g.nodes {
			g.stop(i)
		}
	})
	return g
}

// steadyLeader configures a group whose test relies on the roles of its nodes. It raises the heartbeat timeout and the
// lease to their maximum of ten seconds, so that a busy machine causes no election. The first election, a transfer and
// the replacement of a stopped leader do not wait for that timeout.
func steadyLeader(_ int, c *Config) { c.RaftMultiplier = 20 }

func (g *group) start(i int) {
	g.t.Helper()
	n, err := Start(context.Background(), g.configs[i])
	if err != nil {
		g.t.Fatal(err)
	}
	g.nodes[i] = n
}

func (g *group) stop(i int) {
	g.t.Helper()
	if g.nodes[i] == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	if err := g.nodes[i].Shutdown(ctx); err != nil {
		g.t.Errorf("shutdown of n%d: %v", i+1, err)
	}
	g.nodes[i] = nil
}

func (g *group) startAll() {
	g.t.Helper()
	for i := range g.nodes {
		g.start(i)
	}
	for _, n := range g.nodes {
		g.await("ready", func() bool {
			select {
			case <-n.Ready():
				return true
			default:
				return false
			}
		})
	}
	// Each node commits its state at its own pace, so even the leader may be the last to show the setup.
	readSecret := func(tx *store.ReadTx) error {
		_, err := tx.Secret("session")
		return err
	}
	for _, n := range g.nodes {
		g.await("set up", func() bool {
			_, err := n.Read(g.ctx(), Read{}, readSecret)
			return err == nil
		})
	}
}

// waitLimit is the time limit of each wait, long enough for a busy machine with the race detector.
const waitLimit = 2 * time.Minute

func (g *group) await(what string, ok func() bool) {
	g.t.Helper()
	deadline := time.Now().Add(waitLimit)
	for !ok() {
		if time.Now().After(deadline) {
			g.t.Fatalf("timed out: %s", what)
		}
		time.Sleep(10 * time.Millisecond) // polling interval
	}
}

func (g *group) ctx() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	g.t.Cleanup(cancel)
	return ctx
}

func (g *group) leader() int {
	g.t.Helper()
	leader := -1
	g.await("a leader", func() bool {
		for i, n := range g.nodes {
			if n != nil && n.isLeader() {
				leader = i
				return true
			}
		}
		return false
	})
	return leader
}

func (g *group) checkIn(i int, user uint64, key string) Result {
	g.t.Helper()
	r, err := g.nodes[i].Propose(g.ctx(), checkIn(user, key))
	if err != nil {
		g.t.Fatalf("check-in at n%d: %v", i+1, err)
	}
	return r
}

func checkIn(user uint64, key string) Request {
	return Request{ReceivedAt: time.Now(), Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, Key: key, Node: "n1",
		Body: attendance.CheckIn{UserID: user, Kind: attendance.In},
	}}
}

func TestAllNodesReturnTheSameDecision(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	leader := g.leader()
	follower := (leader + 1) % 3

	first := g.checkIn(follower, 1, "k1")
	if first.Outcome.Status != attendance.AcceptedStatus || !first.Forwarded || first.Leader != g.configs[leader].Name {
		t.Fatalf("through a follower: %+v", first)
	}
	for i := range g.nodes {
		again := g.checkIn(i, 1, "k1")
		if !again.Outcome.Replayed || again.Outcome.Record.ID != first.Outcome.Record.ID {
			t.Errorf("the same key at n%d: %+v", i+1, again.Outcome)
		}
		other := g.checkIn(i, 1, fmt.Sprint("other-", i))
		if other.Outcome.Status != attendance.DuplicateStatus || other.Outcome.Record.ID != first.Outcome.Record.ID {
			t.Errorf("another key at n%d: %+v", i+1, other.Outcome)
		}
		// Each node shows the record when it is read with its index.
		if _, err := g.nodes[i].Read(g.ctx(), Read{MinIndex: first.Index}, func(tx *store.ReadTx) error {
			_, err := tx.Record(first.Outcome.Record.ID)
			return err
		}); err != nil {
			t.Errorf("read at n%d: %v", i+1, err)
		}
		began := time.Now()
		if fresh, err := g.nodes[i].Read(g.ctx(), Read{Consistency: Strong}, func(*store.ReadTx) error { return nil }); err != nil || fresh.AsOf.Before(began) {
			t.Errorf("strong read at n%d: %+v, %v", i+1, fresh, err)
		}
	}
	all, err := g.nodes[follower].Compare(g.ctx())
	if err != nil || len(all) != 3 {
		t.Fatalf("compare: %+v, %v", all, err)
	}
	for _, c := range all {
		if c.Err != "" || c.Chain != all[0].Chain || c.State != all[0].State {
			t.Errorf("nodes differ: %+v", all)
		}
	}
	if _, err := g.nodes[0].Propose(g.ctx(), Request{Command: attendance.Command{Node: "n1"}}); !errors.Is(err, ErrInvalid) {
		t.Errorf("a command without a body: %v", err)
	}
}

func TestNothingIsDecidedWithoutAQuorum(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.stop(1)
	g.stop(2)
	g.await("the node has no leader", func() bool { return g.nodes[0].Status().Leader == "" })
	// A single attempt, because the context of Propose may end during a retry.
	if _, err := g.nodes[0].attempt(g.ctx(), checkIn(1, "k")); !errors.Is(err, ErrNoLeader) {
		t.Errorf("got %v, want ErrNoLeader", err)
	}
	g.await("the node is stale", func() bool { return g.nodes[0].Freshness().Stale })
	if fresh, err := g.nodes[0].Read(g.ctx(), Read{}, func(*store.ReadTx) error { return nil }); err != nil || !fresh.Stale {
		t.Errorf("a local read: %+v, %v, want a stale result", fresh, err)
	}
	if _, err := g.nodes[0].Read(g.ctx(), Read{MaxStale: time.Second}, func(*store.ReadTx) error { return nil }); !errors.Is(err, ErrBehind) {
		t.Errorf("max stale: %v, want ErrBehind", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
	defer cancel()
	if _, err := g.nodes[0].Read(ctx, Read{Consistency: Strong}, func(*store.ReadTx) error { return nil }); !errors.Is(err, ErrNoLeader) {
		t.Errorf("strong read: %v, want ErrNoLeader", err)
	}
}

func TestOldCopyOfADataDirectoryIsRefused(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	old := (g.leader() + 1) % 3
	g.stop(old)
	backup := t.TempDir()
	if err := os.CopyFS(backup, os.DirFS(g.configs[old].DataDir)); err != nil {
		t.Fatal(err)
	}
	for range 2 { // two more generations, which the other nodes record
		g.start(old)
		r := g.checkIn(old, 2, "seen")
		g.await("the node has caught up", func() bool { return g.nodes[old].Applied() >= r.Index })
		g.stop(old)
	}
	halted := make(chan error, 100) // a node that halts must never wait for the test
	g.configs[old].DataDir, g.configs[old].Halt = backup, func(err error) { halted <- err }
	g.start(old)
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	if _, err := g.nodes[old].Propose(ctx, checkIn(3, "old")); err == nil {
		t.Error("a node that has lost votes is accepted")
	}
	select {
	case err := <-halted:
		if !errors.Is(err, datadir.ErrRetired) || !strings.Contains(err.Error(), "old copy") {
			t.Errorf("halted: %v", err)
		}
	case <-time.After(40 * time.Second):
		t.Error("the old copy has not halted")
	}
	// Each start raises the generation. Without the marker in the copy, repeated restarts would
	// make it the newest.
	g.stop(old)
	for range 4 {
		if n, err := Start(g.ctx(), g.configs[old]); !errors.Is(err, datadir.ErrRetired) || !strings.Contains(err.Error(), "old copy") {
			if err == nil {
				n.close() //nolint:errcheck // the test has failed
			}
			t.Fatalf("started again: %v", err)
		}
	}
	if in, err := offline.Inspect(backup, 0); err != nil || in.Node.Generation != 2 || !strings.Contains(in.Retired, "old copy") {
		t.Errorf("inspected: generation %d, %q, %v", in.Node.Generation, in.Retired, err)
	}
}

// TestOlderBinaryDoesNotStart opens a state whose command level this binary does not support.
func TestOlderBinaryDoesNotStart(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	g.checkIn(0, 1, "k")
	g.stop(0)
	state, err := store.OpenState(filepath.Join(g.configs[0].DataDir, "state.db"), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	err = state.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Level = attendance.Level + 1 })
		return nil
	})
	if err := errors.Join(err, state.Close()); err != nil {
		t.Fatal(err)
	}
	if n, err := Start(g.ctx(), g.configs[0]); !errors.Is(err, attendance.ErrUnknownLevel) || !strings.Contains(err.Error(), "install the newer hadir") {
		if err == nil {
			n.close() //nolint:errcheck // the test has failed
		}
		t.Errorf("started: %v", err)
	}
}

// newFaultyGroup starts three nodes with fault injection.
func newFaultyGroup(t *testing.T, change ...func(i int, c *Config)) (*group, []*faults.Faults) {
	t.Helper()
	all := []*faults.Faults{faults.New(), faults.New(), faults.New()}
	change = append(change, func(i int, c *Config) { c.Clock, c.Faults = faults.Clock{Faults: all[i]}, all[i] })
	g := newGroup(t, len(all), change...)
	g.startAll()
	return g, all
}

// TestSlowDisksOfFollowersKeepTheLeader makes each write of both followers take longer than the
// leader's lease of one second. With the usual lease, a busy machine would depose the leader.
func TestSlowDisksOfFollowersKeepTheLeader(t *testing.T) {
	t.Parallel()
	g, all := newFaultyGroup(t, func(_ int, c *Config) { c.RaftMultiplier = 4 })
	leader := g.leader()
	g.checkIn(leader, 1, "before")
	term := g.nodes[leader].raft.CurrentTerm()
	for i, f := range all {
		if i != leader {
			f.Set(faults.State{WriteMillis: 1200})
		}
	}
	for i := range 3 {
		g.checkIn(leader, 1, fmt.Sprint(i))
	}
	if now := g.nodes[leader].raft.CurrentTerm(); now != term {
		t.Errorf("the term was %d and is %d", term, now)
	}
}

func TestSingleNodeDecides(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	if r := g.checkIn(0, 1, "k"); r.Outcome.Status != attendance.AcceptedStatus || r.Forwarded {
		t.Errorf("%+v", r)
	}
	s := g.nodes[0].Status()
	if s.Leader != "n1" || s.Quorum != 1 || s.CanLose != 0 || len(s.Nodes) != 1 {
		t.Errorf("status %+v", s)
	}
}

// electionHook is an observer that calls a function for each election.
type electionHook struct {
	noObserver
	elected func()
}

func (h electionHook) Elected(time.Duration) { h.elected() }

func TestNodeIsReadyAfterItsFirstElectionIsRecorded(t *testing.T) {
	t.Parallel()
	elected, proceed := make(chan struct{}), make(chan struct{})
	g := newGroup(t, 1, func(_ int, c *Config) {
		c.Observe = electionHook{elected: sync.OnceFunc(func() { close(elected); <-proceed })}
	})
	g.start(0)
	<-elected
	select {
	case <-g.nodes[0].Ready():
		t.Error("ready before the election was recorded")
	default:
	}
	close(proceed)
	<-g.nodes[0].Ready()
	if e := g.nodes[0].Status().Elections; len(e) == 0 {
		t.Error("ready without an election")
	}
}
