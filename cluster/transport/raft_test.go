package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
)

// memFSM stores the commands that it applied.
type memFSM struct {
	mu  sync.Mutex
	got []string
}

func (f *memFSM) Apply(l *raft.Log) any {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.got = append(f.got, string(l.Data))
	return len(f.got)
}

func (f *memFSM) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return memSnapshot(strings.Join(f.got, "\n")), nil
}

func (f *memFSM) Restore(r io.ReadCloser) error {
	b, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.got = strings.Split(string(b), "\n")
	return nil
}

func (f *memFSM) list() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return append([]string(nil), f.got...)
}

type memSnapshot string

func (s memSnapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := io.WriteString(sink, string(s)); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}
func (memSnapshot) Release() {}

// raftNode is a complete raft node that uses this package.
type raftNode struct {
	*testNode
	trans *RaftTransport
	raft  *raft.Raft
	fsm   *memFSM
	store *raftlog.LogStore
	seen  chan raft.Observation
	once  sync.Once
}

func startRaft(t *testing.T, keys Keys, id string, servers []raft.Server, addr string) *raftNode {
	t.Helper()
	n := &raftNode{fsm: &memFSM{}, seen: make(chan raft.Observation, 1000)}
	n.testNode = startNode(t, keys, id, func(c *Config) {
		if addr != "" {
			c.Addr = addr
		}
	})
	var err error
	halt := func(err error) { t.Errorf("%s halted: %v", id, err) }
	opts := raftlog.LogStoreOptions{Clock: clock.System{}, Halt: halt, StallAfter: 20 * time.Second}
	if n.store, err = raftlog.OpenLogStore(filepath.Join(t.TempDir(), "raft.db"), opts); err != nil {
		t.Fatal(err)
	}
	if n.trans, err = NewRaftTransport(n.Listener, addressBook{}); err != nil {
		t.Fatal(err)
	}
	n.boot(t, servers)
	t.Cleanup(func() { n.stop(t) })
	return n
}

func (n *raftNode) boot(t *testing.T, servers []raft.Server) {
	t.Helper()
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(n.cfg.Self.ID)
	// Long enough to keep a leader on a busy machine.
	conf.HeartbeatTimeout, conf.ElectionTimeout, conf.LeaderLeaseTimeout = 600*time.Millisecond, 600*time.Millisecond, 600*time.Millisecond
	conf.CommitTimeout = time.Hour // the transport sends the commit index
	conf.Logger = logs.NewHCLog(n.cfg.Logger, "raft")
	snaps := raft.NewInmemSnapshotStore()
	if len(servers) > 0 {
		if err := raft.BootstrapCluster(conf, n.store, n.store, snaps, n.trans, raft.Configuration{Servers: servers}); err != nil {
			t.Fatal(err)
		}
	}
	var err error
	if n.raft, err = raft.NewRaft(conf, n.fsm, n.store, n.store, snaps, n.trans); err != nil {
		t.Fatal(err)
	}
	n.trans.Serve(n.raft, n.store)
	n.raft.RegisterObserver(raft.NewObserver(n.seen, false, nil))
}

// stop uses the documented order: connections, raft, files.
func (n *raftNode) stop(t *testing.T) {
	t.Helper()
	n.once.Do(func() {
		if err := errors.Join(n.trans.Close(), n.raft.Shutdown().Error(), n.store.Close(), n.Close()); err != nil {
			t.Error(err)
		}
	})
}

func reserve(t *testing.T, n int) []string {
	t.Helper()
	var addrs []string
	for range n {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		addrs = append(addrs, ln.Addr().String())
		defer ln.Close() //nolint:errcheck // test
	}
	return addrs
}

func startCluster(t *testing.T, keys Keys) []*raftNode {
	t.Helper()
	addrs := reserve(t, 3)
	var servers []raft.Server
	for i, a := range addrs {
		servers = append(servers, raft.Server{ID: raft.ServerID(fmt.Sprintf("n%d.x", i)), Address: raft.ServerAddress(a)})
	}
	nodes := make([]*raftNode, len(addrs))
	for i, a := range addrs {
		nodes[i] = startRaft(t, keys, fmt.Sprintf("n%d.x", i), servers, a)
	}
	return nodes
}

func leaderOf(t *testing.T, nodes []*raftNode) *raftNode {
	t.Helper()
	var leader *raftNode
	eventually(t, "a leader", func() bool {
		for _, n := range nodes {
			if n.raft.State() == raft.Leader && n.raft.VerifyLeader().Error() == nil {
				leader = n
				return true
			}
		}
		return false
	})
	return leader
}

func without(nodes []*raftNode, one *raftNode) (rest []*raftNode) {
	for _, n := range nodes {
		if n != one {
			rest = append(rest, n)
		}
	}
	return rest
}

// TestClusterContinuesAfterLosingItsLeader checks replication before and after a failover, and that
// pre-vote is on.
func TestClusterContinuesAfterLosingItsLeader(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	nodes := startCluster(t, keys)
	leader := leaderOf(t, nodes)
	for i := range 20 {
		if err := leader.raft.Apply(fmt.Appendf(nil, "a%d", i), 5*time.Second).Error(); err != nil {
			t.Fatal(err)
		}
	}
	for _, n := range nodes {
		eventually(t, "replicated", func() bool { return len(n.fsm.list()) == 20 })
	}
	for _, n := range without(nodes, leader) {
		addr, id := n.raft.LeaderWithID()
		if string(addr) != leader.Addr().String() || string(id) != leader.cfg.Self.ID {
			t.Errorf("leader is known as %q %q", addr, id)
		}
	}
	rest := without(nodes, leader)
	for _, n := range rest { // drop observations from before the failure
		for len(n.seen) > 0 {
			<-n.seen
		}
	}
	leader.stop(t)
	next := leaderOf(t, rest)
	if err := next.raft.Apply([]byte("b"), 5*time.Second).Error(); err != nil {
		t.Fatal(err)
	}
	preVotes := 0
	for _, n := range rest {
		eventually(t, "replicated after failover", func() bool { return len(n.fsm.list()) == 21 })
		for len(n.seen) > 0 {
			if _, ok := (<-n.seen).Data.(raft.RequestPreVoteRequest); ok {
				preVotes++
			}
		}
		if strings.Contains(n.log.String(), "pre-vote is disabled") {
			t.Error("pre-vote is off")
		}
	}
	if preVotes == 0 {
		t.Error("no pre-vote was requested")
	}
}

// TestInstallSnapshot adds a node that needs a snapshot.
func TestInstallSnapshot(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	addrs := reserve(t, 1)
	first := startRaft(t, keys, "n0.x", []raft.Server{{ID: "n0.x", Address: raft.ServerAddress(addrs[0])}}, addrs[0])
	leaderOf(t, []*raftNode{first})
	for range 10 {
		if err := first.raft.Apply(bytes.Repeat([]byte("x"), 100<<10), 5*time.Second).Error(); err != nil {
			t.Fatal(err)
		}
	}
	conf := first.raft.ReloadableConfig()
	conf.TrailingLogs = 0
	if err := errors.Join(first.raft.ReloadConfig(conf), first.raft.Snapshot().Error()); err != nil {
		t.Fatal(err)
	}
	second := startRaft(t, keys, "n1.x", nil, "")
	if err := first.raft.AddNonvoter("n1.x", raft.ServerAddress(second.Addr().String()), 0, 5*time.Second).Error(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "snapshot installed", func() bool { return len(second.fsm.list()) == 10 })
}

// TestReplacedServerIsNotReached sends RPCs to an old server id whose address a new server uses.
// None may arrive.
func TestReplacedServerIsNotReached(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	client, server := startNode(t, keys, "n1"), startNode(t, keys, "n2.new")
	trans := mustRaftTransport(t, client, addressBook{})
	other := mustRaftTransport(t, server, addressBook{})
	addr := raft.ServerAddress(server.Addr().String())
	calls := map[string]func() error{
		"RequestVote": func() error {
			return trans.RequestVote("n2.old", addr, &raft.RequestVoteRequest{}, &raft.RequestVoteResponse{})
		},
		"RequestPreVote": func() error {
			return trans.RequestPreVote("n2.old", addr, &raft.RequestPreVoteRequest{}, &raft.RequestPreVoteResponse{})
		},
		"AppendEntries": func() error {
			return trans.AppendEntries("n2.old", addr, &raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{})
		},
		"TimeoutNow": func() error {
			return trans.TimeoutNow("n2.old", addr, &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{})
		},
		"InstallSnapshot": func() error {
			return trans.InstallSnapshot("n2.old", addr, &raft.InstallSnapshotRequest{}, &raft.InstallSnapshotResponse{}, strings.NewReader(""))
		},
		// A method that is not routed, like one of a later raft version.
		"unknown method": func() error {
			return trans.NetworkTransport.TimeoutNow("n2.new", addr, &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{})
		},
	}
	for name, call := range calls {
		if err := call(); !errors.Is(err, ErrWrongServer) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := trans.AppendEntriesPipeline("n2.new", addr); !errors.Is(err, raft.ErrPipelineReplicationNotSupported) {
		t.Errorf("pipeline: %v", err)
	}
	select {
	case rpc := <-other.Consumer():
		t.Errorf("an RPC got through: %T", rpc.Command)
	default:
	}
	if got := string(trans.EncodePeer("n2.new", addr)); got != string(addr) {
		t.Errorf("EncodePeer returns %q", got)
	}
	if got := trans.LocalAddr(); string(got) != client.Addr().String() {
		t.Errorf("local address %q", got)
	}
}

func mustRaftTransport(t *testing.T, n *testNode, addresses addressBook) *RaftTransport {
	t.Helper()
	trans, err := NewRaftTransport(n.Listener, addresses)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := trans.Close(); err != nil {
			t.Error(err)
		}
	})
	return trans
}

// respond responds to the RPCs of a transport until the test ends.
func respond(t *testing.T, trans *RaftTransport, f func(cmd any) any) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			select {
			case rpc := <-trans.Consumer():
				rpc.Respond(f(rpc.Command), nil)
			case <-ctx.Done():
				return
			}
		}
	}()
	t.Cleanup(func() { cancel(); <-done })
}

// TestHeartbeatsUseTheMainLoop guards against hashicorp/raft#695.
func TestHeartbeatsUseTheMainLoop(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	client, server := startNode(t, keys, "n1"), startNode(t, keys, "n2")
	trans, other := mustRaftTransport(t, client, addressBook{}), mustRaftTransport(t, server, addressBook{})
	other.SetHeartbeatHandler(func(raft.RPC) { t.Error("raft's heartbeat handler was called") })
	queued := 0
	respond(t, other, func(any) any { queued++; return &raft.AppendEntriesResponse{Term: 4, Success: true} })
	var resp raft.AppendEntriesResponse
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{Addr: []byte("a")}, Term: 4}
	if err := trans.AppendEntries("n2", raft.ServerAddress(server.Addr().String()), heartbeat, &resp); err != nil || resp.Term != 4 || queued != 1 {
		t.Errorf("%v %+v, %d queued", err, resp, queued)
	}
}

type addressBook map[raft.ServerID]raft.ServerAddress

func (b addressBook) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	if a, ok := b[id]; ok {
		return a, nil
	}
	return "", errors.New("unknown")
}

func TestAddressProviderOverridesConfiguration(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	client, moved, stayed := startNode(t, keys, "n1"), startNode(t, keys, "n2"), startNode(t, keys, "n3")
	trans := mustRaftTransport(t, client, addressBook{"n2": raft.ServerAddress(moved.Addr().String())})
	for _, n := range []*testNode{moved, stayed} {
		respond(t, mustRaftTransport(t, n, addressBook{}), func(any) any { return &raft.TimeoutNowResponse{} })
	}
	// The configuration has n2 at the address of n3.
	old := raft.ServerAddress(stayed.Addr().String())
	for _, id := range []raft.ServerID{"n2", "n3"} {
		if err := trans.TimeoutNow(id, old, &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{}); err != nil {
			t.Errorf("%s: %v", id, err)
		}
	}
}

// TestRPCIsRetriedAfterDeadConnections fills the pool with connections that die.
func TestRPCIsRetriedAfterDeadConnections(t *testing.T) {
	for name, c := range map[string]struct {
		call     func(*RaftTransport, raft.ServerAddress) error
		response any
	}{
		"vote": {func(trans *RaftTransport, addr raft.ServerAddress) error {
			return trans.RequestVote("n2", addr, &raft.RequestVoteRequest{Term: 1}, &raft.RequestVoteResponse{})
		}, &raft.RequestVoteResponse{Granted: true}},
		"entries": {func(trans *RaftTransport, addr raft.ServerAddress) error {
			entries := []*raft.Log{{Index: 1, Term: 1}}
			return trans.AppendEntries("n2", addr, &raft.AppendEntriesRequest{Term: 1, Entries: entries}, &raft.AppendEntriesResponse{})
		}, &raft.AppendEntriesResponse{Success: true}},
	} {
		t.Run(name, func(t *testing.T) {
			keys := mustKeys(t, testKeys(t, 1)...)
			client, server := startNode(t, keys, "n1"), startNode(t, keys, "n2")
			trans := mustRaftTransport(t, client, addressBook{})
			other := mustRaftTransport(t, server, addressBook{})
			block := make(chan struct{})
			respond(t, other, func(any) any { <-block; return c.response })
			call := func() error { return c.call(trans, raft.ServerAddress(server.Addr().String())) }
			var wg sync.WaitGroup
			for range raftPool { // fill the pool
				wg.Go(func() {
					if err := call(); err != nil {
						t.Error(err)
					}
				})
			}
			eventually(t, "a full pool", func() bool { return server.established() == raftPool })
			close(block)
			wg.Wait()
			if n := server.Drop(func(p Peer) bool { return p.Protocol == ProtocolRaft }); n != raftPool {
				t.Fatalf("dropped %d", n)
			}
			if err := call(); err != nil {
				t.Errorf("not retried: %v", err)
			}
			// A refusal is not retried.
			server.id.set(Cluster{ID: "c1", Epoch: 1})
			server.Drop(func(Peer) bool { return true })
			before := server.id.count()
			if err := call(); !errors.Is(err, ErrNotAdmitted) {
				t.Errorf("%v", err)
			}
			if got := server.id.count() - before; got != 1 {
				t.Errorf("dialled %d times", got)
			}
		})
	}
}

// TestRaftCloseEndsSnapshotReader checks that closing the transport ends raft's read of a snapshot,
// which has no deadline.
func TestRaftCloseEndsSnapshotReader(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	client, server := startNode(t, keys, "n1"), startNode(t, keys, "n2")
	trans, other := mustRaftTransport(t, client, addressBook{}), mustRaftTransport(t, server, addressBook{})
	hang, unblock := io.Pipe()
	defer unblock.Close()                                                                                                                                          //nolint:errcheck // test
	go trans.InstallSnapshot("n2", raft.ServerAddress(server.Addr().String()), &raft.InstallSnapshotRequest{Size: 1 << 30}, &raft.InstallSnapshotResponse{}, hang) //nolint:errcheck // ends with the pipe
	rpc := <-other.Consumer()
	read := make(chan error)
	go func() {
		_, err := io.Copy(io.Discard, rpc.Reader)
		if err == nil {
			err = io.EOF
		}
		read <- err
	}()
	if err := other.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-read; err == nil {
		t.Error("no error")
	}
}

// TestOneVoteForTwoServersOfOneAddress has two candidates that began at the same address, as when a router has given a
// running server's address to another server.
func TestOneVoteForTwoServersOfOneAddress(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	addrs := reserve(t, 3)
	var servers []raft.Server
	for i, id := range []raft.ServerID{"voter.x", "first.x", "second.x"} {
		servers = append(servers, raft.Server{ID: id, Address: raft.ServerAddress(addrs[i])})
	}
	startRaft(t, keys, "voter.x", servers, addrs[0])
	trans := mustRaftTransport(t, startNode(t, keys, "sender.x"), addressBook{})

	for _, id := range []raft.ServerID{"first.x", "second.x", "first.x"} {
		header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id)}
		header.Addr = trans.EncodePeer(id, servers[1].Address)
		req := raft.RequestVoteRequest{RPCHeader: header, Term: 9, LastLogIndex: 1, LastLogTerm: 1}
		var resp raft.RequestVoteResponse
		err := trans.RequestVote(servers[0].ID, servers[0].Address, &req, &resp)
		if err != nil || resp.Granted != (id == "first.x") {
			t.Errorf("%s: granted %t, error %v", id, resp.Granted, err)
		}
	}
	if got := trans.DecodePeer([]byte(route("first.x", servers[1].Address))); got != servers[1].Address {
		t.Errorf("raft would compare %q with the address of its leader", got)
	}
}
