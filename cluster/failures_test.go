package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/cluster/gossip"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/cluster/rpc"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// mustEndWithin fails the test when f does not end in time.
func mustEndWithin(t *testing.T, d time.Duration, what string, f func()) {
	t.Helper()
	start, done := time.Now(), make(chan struct{})
	go func() {
		defer close(done)
		f()
	}()
	select {
	case <-done:
		t.Logf("%s took %s", what, time.Since(start).Round(time.Millisecond))
	case <-time.After(d):
		t.Fatalf("%s did not end within %s", what, d)
	}
}

// detach returns a node that the group no longer stops.
func (g *group) detach(i int) *Node {
	n := g.nodes[i]
	g.nodes[i] = nil
	return n
}

// logHook calls a function with each log message.
type logHook struct {
	slog.Handler
	hook func(string)
}

func (h logHook) Enabled(context.Context, slog.Level) bool { return true }
func (h logHook) Handle(_ context.Context, r slog.Record) error {
	h.hook(r.Message)
	return nil
}
func (h logHook) WithAttrs([]slog.Attr) slog.Handler { return h }
func (h logHook) WithGroup(string) slog.Handler      { return h }

func noSeeds(_ int, c *Config) { c.Join = nil }

func TestMemberWithoutItsLogDoesNotStart(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.checkIn(0, 1, "k1")
	for i := range g.nodes {
		g.stop(i)
	}
	for i, tc := range []struct {
		log  string
		want error
	}{{"raft.wal", raftlog.ErrLogIncomplete}, {"raft.db", fsm.ErrLogMissing}, {"raft.db", raftlog.ErrLogIncomplete}} {
		for _, f := range []string{tc.log, "state.db"} {
			if err := os.RemoveAll(filepath.Join(g.configs[i].DataDir, f)); err != nil {
				t.Fatal(err)
			}
		}
		for range 2 { // the first attempt creates new files, which must not help the second
			n, err := Start(context.Background(), g.configs[i])
			if !errors.Is(err, tc.want) || !strings.Contains(fmt.Sprint(err), "start this node as a new one") {
				g.nodes[i] = n
				t.Fatalf("a voter without %s: %v", tc.log, err)
			}
		}
	}
}

func TestFoundingContinuesAfterPowerLoss(t *testing.T) {
	t.Parallel()
	for name, term := range map[string]bool{"before the term": false, "after the term": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := newGroup(t, 1, noSeeds)
			path := func(name string) string { return filepath.Join(g.configs[0].DataDir, name) }
			own, err := store.OpenNode(path("node.db"), g.configs[0].Rand)
			if err != nil {
				t.Fatal(err)
			}
			set := raft.Configuration{Servers: []raft.Server{{
				ID: raft.ServerID(transport.ServerID("n1", own.Incarnation())), Address: raft.ServerAddress(g.configs[0].PeerAddr),
			}}}
			if err := errors.Join(saveFounders(own, set), own.SetCluster(clusterIDOf(hashOf(set))), own.Close()); err != nil {
				t.Fatal(err)
			}
			if term {
				logs, err := raftlog.OpenLogStore(path("raft.db"), raftlog.LogStoreOptions{Clock: clock.System{}, Halt: func(error) {}})
				if err != nil {
					t.Fatal(err)
				}
				if err := errors.Join(logs.SetUint64(raftlog.KeyTerm, 1), logs.Close()); err != nil {
					t.Fatal(err)
				}
			}
			g.startAll()
			if id := g.nodes[0].clusterID(); id != clusterIDOf(hashOf(set)) {
				t.Errorf("founded %s instead of the recorded cluster", id)
			}
		})
	}
}

func TestPlanFoundation(t *testing.T) {
	t.Parallel()
	id := func(i int) string { return fmt.Sprintf("n%d-%016x", i, i) }
	config := func(is ...int) (c raft.Configuration) {
		for _, i := range is {
			c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(id(i))})
		}
		return c
	}
	abc := hashOf(config(1, 2, 3))
	cluster, other := clusterIDOf(abc).String(), clusterIDOf(hashOf(config(7, 8, 9))).String()
	m := func(i int, cluster string, hash [32]byte) gossip.Member {
		return gossip.Member{Meta: gossip.Meta{ID: id(i), ClusterID: cluster, BootstrapHash: hash}, Self: i == 2}
	}
	none := [32]byte{}
	for name, c := range map[string]struct {
		members  []gossip.Member
		founders raft.Configuration
		agreed   bool
		foreign  string
		hash     [32]byte
	}{
		"one is missing":              {members: []gossip.Member{m(1, "", none), m(2, "", none)}},
		"one has not agreed":          {members: []gossip.Member{m(1, "", abc), m(2, "", none), m(3, "", none)}, hash: abc},
		"all have agreed":             {members: []gossip.Member{m(1, "", abc), m(2, "", none), m(3, "", abc)}, agreed: true, hash: abc},
		"one has founded":             {members: []gossip.Member{m(1, cluster, abc), m(2, "", abc), m(3, "", abc)}, agreed: true, hash: abc},
		"another cluster":             {members: []gossip.Member{m(1, other, none), m(2, "", none), m(3, "", none)}, foreign: id(1)},
		"four, none founded":          {members: []gossip.Member{m(1, "", abc), m(2, "", abc), m(3, "", abc), m(4, "", none)}, founders: config(1, 2, 3)},
		"four, one founded":           {members: []gossip.Member{m(1, cluster, abc), m(2, "", abc), m(3, "", abc), m(4, "", none)}, founders: config(1, 2, 3), agreed: true, hash: abc},
		"four, this one never agreed": {members: []gossip.Member{m(1, cluster, abc), m(2, "", abc), m(3, "", abc), m(4, "", none)}, foreign: id(1)},
		"one founded, one died":       {members: []gossip.Member{m(1, cluster, abc), m(2, "", abc)}, founders: config(1, 2, 3), agreed: true, hash: abc},
		"two clusters":                {members: []gossip.Member{m(1, cluster, abc), m(2, "", abc), m(4, other, none)}, founders: config(1, 2, 3), foreign: id(4)},
	} {
		p := planFoundation(c.members, 3, c.founders)
		if p.agreed != c.agreed || p.foreign != c.foreign || p.hash != c.hash || c.agreed && len(p.set.Servers) != 3 {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

func TestNodeMayBeItsOwnSeed(t *testing.T) {
	t.Parallel()
	newGroup(t, 1).startAll() // newGroup sets its own address as the seed
}

func TestWaitingForOtherFoundersIsLogged(t *testing.T) {
	t.Parallel()
	logged := make(chan struct{})
	var once sync.Once
	unused := freeAddrs(t, 1)
	g := newGroup(t, 1, func(_ int, c *Config) {
		c.Join = unused
		c.Log = slog.New(logHook{hook: func(m string) {
			if strings.HasPrefix(m, "waiting for the nodes to join") {
				once.Do(func() { close(logged) })
			}
		}})
	})
	g.start(0)
	mustEndWithin(t, 10*time.Second, "the warning", func() { <-logged })
	if g.nodes[0].member() {
		t.Error("the node has founded a cluster alone")
	}
}

// TestStuckLeadershipTransferHalts sets the flag that hashicorp/raft#696 leaves behind.
func TestStuckLeadershipTransferHalts(t *testing.T) {
	t.Parallel()
	halted := make(chan error, 10)
	g := newGroup(t, 1, noSeeds, func(_ int, c *Config) { c.Halt = func(err error) { halted <- err } })
	g.startAll()
	g.stop(0)
	g.start(0)
	n := g.nodes[0]
	g.await("member", n.member)
	flag := (*int32)(unsafe.Pointer(reflect.ValueOf(n.raft).Elem().FieldByName("leaderState").
		FieldByName("leadershipTransferInProgress").UnsafeAddr()))
	atomic.StoreInt32(flag, 1)
	defer atomic.StoreInt32(flag, 0)
	select {
	case err := <-halted:
		if !strings.Contains(err.Error(), "raft#696") {
			t.Error(err)
		}
	case <-time.After(10 * time.Second):
		t.Errorf("the watchdog has not halted the node: ready in term %d, current term %d", n.readyTerm.Load(), n.raft.CurrentTerm())
	}
}

func TestShutdownWhileFounding(t *testing.T) {
	t.Parallel()
	var node atomic.Pointer[Node]
	started, done := make(chan struct{}), make(chan struct{})
	g := newGroup(t, 1, noSeeds, func(_ int, c *Config) {
		c.Log = slog.New(logHook{hook: func(m string) {
			if m == "all founders agree" {
				<-started
				n := node.Load()
				go func() {
					defer close(done)
					_ = n.Shutdown(context.Background())
				}()
				<-n.life.Done()
			}
		}})
	})
	n, err := Start(context.Background(), g.configs[0])
	if err != nil {
		t.Fatal(err)
	}
	node.Store(n)
	close(started)
	mustEndWithin(t, 5*time.Second, "shutdown", func() { <-done })
}

// TestShutdownEndsPendingProposals shuts a node down while committed entries wait for the state
// machine. raft drops their futures without a result.
func TestShutdownEndsPendingProposals(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	n := g.detach(0)
	var slow atomic.Bool
	n.Subscribe(func(fsm.Commit) {
		if slow.Load() {
			time.Sleep(200 * time.Millisecond) // a slow disk
		}
	})
	slow.Store(true)
	var wg sync.WaitGroup
	for i := range 50 {
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			defer cancel()
			_, _ = n.Propose(ctx, checkIn(uint64(i%9+1), fmt.Sprint("k", i)))
		})
		time.Sleep(2 * time.Millisecond)
	}
	mustEndWithin(t, 3*time.Second, "shutdown", func() { _ = n.Shutdown(context.Background()) })
	wg.Wait()
}

func TestWaitEndsWithRaft(t *testing.T) {
	t.Parallel()
	n := &membership{ended: make(chan struct{})}
	never := make(chan struct{})
	defer close(never)
	close(n.ended)
	if err := n.wait(futureFunc(func() error { <-never; return nil })); !errors.Is(err, ErrUnknown) {
		t.Errorf("a future that raft forgot: %v", err)
	}
}

type futureFunc func() error

func (f futureFunc) Error() error { return f() }

// TestShutdownWithAHungPeer replaces one peer by ports that accept connections and never respond.
func TestShutdownWithAHungPeer(t *testing.T) {
	t.Parallel()
	for _, role := range []Role{Leader, Follower} {
		t.Run(string(role), func(t *testing.T) {
			t.Parallel()
			g := newGroup(t, 3)
			g.startAll()
			hung := (g.leader() + 1) % 3
			id := g.nodes[hung].self
			g.stop(hung)
			for _, addr := range []string{g.configs[hung].PeerAddr, g.configs[hung].GossipAddr} {
				ln, err := net.Listen("tcp", addr) // the kernel accepts connections, no process responds
				if err != nil {
					t.Fatal(err)
				}
				defer ln.Close()
			}
			g.await("the others wait for the hung node", func() bool {
				return !g.nodes[(hung+1)%3].answers(id) && !g.nodes[(hung+2)%3].answers(id)
			})
			who := g.leader()
			if role == Follower {
				who = 3 - who - hung
			}
			n := g.detach(who)
			ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
			defer cancel()
			mustEndWithin(t, 3*time.Second, "shutdown", func() { _ = n.Shutdown(ctx) })
		})
	}
}

// TestOneRefusedEntryDoesNotHalt records an entry that was refused during a failed leadership
// transfer, without any proposal after it.
func TestOneRefusedEntryDoesNotHalt(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	n := g.nodes[0]
	g.checkIn(0, 1, "before")
	n.refusedSince.Store(time.Now().Add(-time.Hour).UnixNano())
	g.await("the leader has tried again", func() bool { return n.refusedSince.Load() == 0 })
	g.checkIn(0, 2, "after")
}

// TestOnlyTheDamagedLeaderHalts flips one bit in the leader's state. The other nodes must keep
// their history and continue.
func TestOnlyTheDamagedLeaderHalts(t *testing.T) {
	t.Parallel()
	halted := make(chan string, 10)
	g := newGroup(t, 3, steadyLeader, func(_ int, c *Config) {
		c.Halt = func(err error) { halted <- c.Name + ": " + err.Error() }
	})
	g.startAll()
	leader := g.leader()
	n := g.nodes[leader]
	g.checkIn(leader, 1, "before")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(n.state.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Chain[0] ^= 1 })
		return tx.Checkpoint()
	}))
	n.leader.proposeVerify(g.ctx())
	if who := <-halted; !strings.HasPrefix(who, n.Name()+": ") || !strings.Contains(who, "a majority has another") {
		t.Errorf("halted: %s", who)
	}
	must(g.detach(leader).Shutdown(g.ctx()))
	if r := g.checkIn((leader+1)%3, 2, "after"); r.Outcome.Status != attendance.AcceptedStatus || len(halted) > 0 {
		t.Errorf("%+v; %d more halted", r.Outcome, len(halted))
	}
}

func TestRepairsAreSeparatedFromOtherCommands(t *testing.T) {
	t.Parallel()
	batch := []*pending{
		{command: checkIn(1, "a").Command}, {command: attendance.Command{Body: attendance.SetClock{Clock: 1}}},
		{command: checkIn(2, "b").Command},
	}
	if some, others := splitClockRepairs(batch); len(some) != 1 || some[0] != batch[1] || len(others) != 2 {
		t.Errorf("%d repairs, %d others", len(some), len(others))
	}
}

func TestCopyOfARunningNodeStopsTheOriginal(t *testing.T) {
	t.Parallel()
	halted := make(chan error, 10)
	g := newGroup(t, 3, func(_ int, c *Config) { c.Halt = func(err error) { halted <- err } })
	g.startAll()
	old := (g.leader() + 1) % 3
	g.checkIn(old, 1, "a")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(g.configs[old].DataDir)); err != nil {
		t.Fatal(err)
	}
	c, addrs := g.configs[old], freeAddrs(t, 2)
	c.DataDir, c.PeerAddr, c.GossipAddr = dir, addrs[0], addrs[1]
	copied, err := Start(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer copied.Shutdown(context.Background()) //nolint:errcheck // its result is irrelevant
	select {
	case err := <-halted:
		if !strings.Contains(err.Error(), g.configs[old].DataDir) {
			t.Errorf("the wrong process halted: %v", err)
		}
	case <-time.After(10 * time.Second):
		t.Error("both processes are accepted")
	}
}

func TestOlderGenerationsAreRefused(t *testing.T) {
	t.Parallel()
	g := generations{highest: map[string]uint64{"a": 3}}
	peer := func(generation, run uint64) transport.Peer {
		return transport.Peer{ID: "a", Generation: generation, Run: run}
	}
	if newer, err := g.check(peer(3, 1)); newer || err != nil {
		t.Error("the known generation after a restart of this node:", newer, err)
	}
	if _, err := g.check(peer(3, 2)); !errors.Is(err, transport.ErrStaleGeneration) {
		t.Error("two processes of one generation:", err)
	}
	if newer, err := g.check(peer(4, 2)); !newer || err != nil {
		t.Error("a newer generation:", newer, err)
	}
	// Generation 5 connects while 4 is written to disk, and is written first.
	if err := g.record(peer(5, 3)); err != nil {
		t.Error(err)
	}
	if err := g.record(peer(4, 2)); !errors.Is(err, transport.ErrStaleGeneration) || g.highest["a"] != 5 {
		t.Error("generation 4 after 5:", err, g.highest)
	}
	if err := g.record(peer(5, 4)); !errors.Is(err, transport.ErrStaleGeneration) {
		t.Error("another run, recorded second:", err)
	}
}

// TestCallToLeaderEndsWhenLeaderChanges blocks the commit of an audit note on the leader, so the
// leader does not respond but continues to lead.
func TestCallToLeaderEndsWhenLeaderChanges(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	// A new leader refuses commands until it has stored its time, and callLeader does not retry.
	g.checkIn(0, 1, "before")
	g.awaitEqual(0, 3)
	leader := g.leader()
	n := g.nodes[(leader+1)%3]
	hold, held := make(chan struct{}), make(chan struct{})
	var on atomic.Bool
	g.nodes[leader].Subscribe(func(c fsm.Commit) {
		if len(c.Events) > 0 && on.CompareAndSwap(true, false) {
			close(held)
			<-hold
		}
	})
	defer close(hold)
	on.Store(true)
	body, err := attendance.EncodeCommand(n.system(attendance.Audit{Action: "test"}))
	if err != nil {
		t.Fatal(err)
	}
	transferred := make(chan error, 1)
	go func() {
		<-held
		n.leaders.wake() // a late signal of the previous election must not end the call
		transferred <- g.nodes[leader].raft.LeadershipTransfer().Error()
	}()
	mustEndWithin(t, 3*time.Second, "the call", func() {
		if _, err := n.callLeader(context.Background(), methodPropose, body); err == nil || errors.Is(err, rpc.ErrUnreachable) {
			t.Errorf("the call to the old leader: %v", err)
		}
	})
	if err := <-transferred; err != nil {
		t.Error("transfer:", err)
	}
}

func TestAnyNodeCanTransferLeadership(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	for range 3 {
		leader := g.leader()
		n := g.nodes[(leader+1)%3]
		g.await("the follower knows the leader", func() bool { to, ok := n.leaderTarget(); return ok && to.ID == g.nodes[leader].self })
		if err := n.TransferLeadership(g.ctx()); err != nil {
			t.Fatal(err)
		}
		g.await("another leader", func() bool { l := g.leader(); return l != leader })
	}
}

// TestReadShowsAllEntriesBeforeItsAsOf reads during commits and proofs of freshness.
func TestReadShowsAllEntriesBeforeItsAsOf(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	n := g.nodes[0]
	type ack struct {
		at    time.Time
		index uint64
	}
	var mu sync.Mutex
	var acks []ack
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	var wg sync.WaitGroup
	wg.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if r, err := n.Propose(ctx, checkIn(uint64(i%9+1), fmt.Sprint("k", i))); err == nil {
				mu.Lock()
				acks = append(acks, ack{time.Now(), r.Index})
				mu.Unlock()
			}
		}
	})
	for range 4 {
		wg.Go(func() {
			for ctx.Err() == nil {
				n.proveFresh(ctx)
			}
		})
	}
	for range 8 {
		wg.Go(func() {
			for ctx.Err() == nil {
				f, err := n.Read(ctx, Read{}, func(*store.ReadTx) error { return nil })
				if err != nil {
					continue
				}
				mu.Lock()
				for i := len(acks) - 1; i >= 0; i-- {
					if acks[i].at.Before(f.AsOf) {
						if acks[i].index > f.Index {
							t.Errorf("as of %s, but entry %d was acknowledged before and the read shows %d", f.AsOf, acks[i].index, f.Index)
						}
						break
					}
				}
				mu.Unlock()
			}
		})
	}
	wg.Wait()
}

// TestReadsAreStaleAfterSleep changes only the wall clock, because the monotonic clock stops while
// a machine sleeps.
func TestReadsAreStaleAfterSleep(t *testing.T) {
	t.Parallel()
	f := faults.New()
	n := &Node{clock: faults.Clock{Faults: f}, replica: &replica{}, membership: &membership{}}
	n.fresh.prove(n.clock.Now())
	if got := n.Freshness(); got.Stale {
		t.Errorf("before the sleep: %+v", got)
	}
	f.Set(faults.State{ClockSeconds: 3600})
	if got := n.Freshness(); !got.Stale || got.Age < time.Hour {
		t.Errorf("after an hour: %+v", got)
	}
}

// TestStrongReadShowsWhatAFollowerHasShown blocks the leader's state machine, so a follower shows
// an entry first.
func TestStrongReadShowsWhatAFollowerHasShown(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	leader := g.leader()
	l, f := g.nodes[leader], g.nodes[(leader+1)%3]
	g.checkIn(leader, 1, "before")
	blocked, release := make(chan struct{}), make(chan struct{})
	var once sync.Once
	l.Subscribe(func(fsm.Commit) { once.Do(func() { close(blocked); <-release }) })
	defer close(release)
	propose := func(user uint64) {
		l.wg.Go(func() { _, _ = l.Propose(g.ctx(), checkIn(user, "later")) }) // the result is irrelevant
	}
	propose(2)
	<-blocked
	last := l.Applied()
	propose(3)
	g.await("the follower has applied more", func() bool { return f.Applied() > last })
	shown := f.Applied()
	if index, err := l.leaderIndex(g.ctx(), true, witness{}); err != nil || index < shown {
		t.Errorf("a strong read at the leader needs only entry %d, but entry %d was shown: %v", index, shown, err)
	}
}

func TestBatchesWithOldCheckInsCanBeEncoded(t *testing.T) {
	t.Parallel()
	b := newBatcher(nil)
	received := time.Now()
	put := func(c attendance.Command) {
		p, err := newPending(c, received)
		if err != nil {
			t.Fatal(err)
		}
		if err := b.submit(p); err != nil {
			t.Fatal(err)
		}
	}
	many := make([]uint64, 600)
	for i := range many {
		many[i] = uint64(1_000_000 + i)
	}
	for i := range 66 {
		put(attendance.Command{
			Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Key: fmt.Sprint("g", i), Node: "n1",
			Body: attendance.PutGroup{Name: "x", Kind: 1, AddMembers: many},
		})
	}
	for i := range 300 {
		put(checkIn(uint64(i+1), fmt.Sprint("0190b2c4-aaaa-bbbb-cccc-00000000", 1000+i)).Command)
	}
	for first := <-b.queue; first != nil; {
		batch, next := b.pack(first)
		e := attendance.Entry{Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1}, ProposedAt: attendance.MillisOf(received)}
		for _, p := range batch {
			e.Commands = append(e.Commands, p.aged(received.Add(time.Hour)))
		}
		if _, err := attendance.EncodeEntry(e); err != nil {
			t.Fatal(err)
		}
		if first = next; first == nil && len(b.queue) > 0 {
			first = <-b.queue
		}
	}
}

func TestInvalidBatchIsSplit(t *testing.T) {
	t.Parallel()
	batch := make([]*pending, 9)
	for i := range batch {
		batch[i] = &pending{size: i, done: make(chan decision, 1)}
	}
	var send func([]*pending)
	send = func(b []*pending) {
		for _, p := range b {
			if p.size == 5 {
				splitBatch(b, errors.New("bad"), send)
				return
			}
		}
		failAll(b, nil)
	}
	send(batch)
	for i, p := range batch {
		if a := <-p.done; errors.Is(a.err, ErrInvalid) != (i == 5) {
			t.Errorf("command %d: %v", i, a.err)
		}
	}
}

func TestNodeWithoutAClusterRefusesCommands(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.start(0)
	n := g.nodes[0]
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	for range 10 {
		if _, err := n.Propose(ctx, checkIn(1, "k")); !errors.Is(err, ErrNoLeader) || !errors.Is(err, ErrNotMember) {
			t.Fatalf("a command: %v", err)
		}
	}
	if len(n.entries.queue) > 0 {
		t.Error("refused commands remain in the queue")
	}
	if _, err := n.leaderIndex(g.ctx(), true, witness{}); !errors.Is(err, ErrNotLeader) {
		t.Errorf("read index: %v", err)
	}
	if s := n.Status(); s.Quorum != 0 || s.CanLose != 0 || len(s.Nodes) != 0 || s.Leader != "" {
		t.Errorf("status: %+v", s)
	}
	g.stop(0)
	if _, err := n.Propose(context.Background(), checkIn(1, "k")); !errors.Is(err, ErrClosing) {
		t.Errorf("after shutdown: %v", err)
	}
}

func TestClosedBatcherRefusesCommands(t *testing.T) {
	t.Parallel()
	b := newBatcher(nil)
	p := &pending{done: make(chan decision, 1)}
	if err := b.submit(p); err != nil {
		t.Fatal(err)
	}
	b.close(nil)
	if a := <-p.done; !errors.Is(a.err, ErrClosing) {
		t.Errorf("queued: %v", a.err)
	}
	if err := b.submit(p); !errors.Is(err, ErrClosing) {
		t.Errorf("after close: %v", err)
	}
}
