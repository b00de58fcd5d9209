package transport

import (
	"errors"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

const snapshotBody = "the state"

// snapshotPair is a sender and a follower without raft. The follower's clock stands still, so no transfer times out.
type snapshotPair struct {
	t                *testing.T
	sender, follower *RaftTransport
	node             *testNode // of the follower
	calls            sync.WaitGroup
}

func newSnapshotPair(t *testing.T) *snapshotPair {
	t.Helper()
	keys := mustKeys(t, testKeys(t, 1)...)
	p := &snapshotPair{t: t}
	t.Cleanup(p.calls.Wait) // after the transports are closed
	p.node = startNode(t, keys, "n2", func(c *Config) { c.Clock = clocktest.New() })
	p.follower = mustRaftTransport(t, p.node, addressBook{})
	p.sender = mustRaftTransport(t, startNode(t, keys, "n1"), addressBook{})
	p.sender.TimeoutScale = 1 // a timeout for each byte
	return p
}

func (p *snapshotPair) addr() raft.ServerAddress { return raft.ServerAddress(p.node.Addr().String()) }

// snapshot sends a request, and its body when finish is called. finish returns the error of the RPC.
func (p *snapshotPair) snapshot(term uint64) (finish func() error) {
	wait, proceed := io.Pipe()
	p.t.Cleanup(func() { proceed.CloseWithError(ErrClosed) })
	result := make(chan error, 1)
	p.calls.Go(func() {
		req := &raft.InstallSnapshotRequest{Term: term, Size: int64(len(snapshotBody))}
		body := io.MultiReader(wait, strings.NewReader(snapshotBody))
		result <- p.sender.InstallSnapshot("n2", p.addr(), req, &raft.InstallSnapshotResponse{}, body)
	})
	return func() error { return errors.Join(proceed.Close(), <-result) }
}

// send sends a request in the background. The tests give it no response.
func (p *snapshotPair) send(request any) {
	p.calls.Go(func() {
		switch req := request.(type) {
		case *raft.AppendEntriesRequest:
			_ = p.sender.AppendEntries("n2", p.addr(), req, &raft.AppendEntriesResponse{})
		case *raft.RequestVoteRequest:
			_ = p.sender.RequestVote("n2", p.addr(), req, &raft.RequestVoteResponse{})
		case *raft.RequestPreVoteRequest:
			_ = p.sender.RequestPreVote("n2", p.addr(), req, &raft.RequestPreVoteResponse{})
		}
	})
}

// read reads the body of a request, as raft's main loop does.
func (p *snapshotPair) read(rpc raft.RPC) (string, error) {
	p.t.Helper()
	var body []byte
	done := make(chan error, 1)
	p.calls.Go(func() {
		var err error
		body, err = io.ReadAll(rpc.Reader)
		done <- err
	})
	select {
	case err := <-done:
		return string(body), err
	case <-time.After(10 * time.Second):
		p.t.Fatal("the main loop still waits for the body")
		return "", nil
	}
}

func heartbeatOf(term uint64) *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{Addr: []byte("n1")}, Term: term}
}

func TestSupersededSnapshotTransferEndsAtOnce(t *testing.T) {
	for name, supersede := range map[string]func(*snapshotPair){
		"retry":                     func(p *snapshotPair) { p.snapshot(5) },
		"snapshot of a newer term":  func(p *snapshotPair) { p.snapshot(6) },
		"heartbeat of a newer term": func(p *snapshotPair) { p.send(heartbeatOf(6)) },
		"entries of a newer term":   func(p *snapshotPair) { p.send(&raft.AppendEntriesRequest{Term: 6, PrevLogEntry: 1}) },
		"retry behind other requests": func(p *snapshotPair) {
			for range 3 {
				p.send(&raft.RequestPreVoteRequest{Term: 6})
			}
			eventually(p.t, "the requests are sent", func() bool { return p.node.established() == 4 })
			p.snapshot(5)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newSnapshotPair(t)
			finish := p.snapshot(5)
			rpc := <-p.follower.Consumer()
			supersede(p)
			_, err := p.read(rpc)
			if !errors.Is(err, errSuperseded) {
				t.Fatalf("read: %v", err)
			}

			// A sender that is still there gets the reason.
			rpc.Respond(&raft.InstallSnapshotResponse{}, err)
			if err := finish(); err == nil || err.Error() != errSuperseded.Error() {
				t.Errorf("the sender got %v", err)
			}
		})
	}
}

func TestSlowSnapshotTransferIsKept(t *testing.T) {
	p := newSnapshotPair(t)
	finish := p.snapshot(5)
	slow := <-p.follower.Consumer()

	for _, req := range []any{
		heartbeatOf(4), heartbeatOf(5), &raft.AppendEntriesRequest{Term: 5, PrevLogEntry: 1},
		&raft.RequestPreVoteRequest{Term: 6}, &raft.RequestVoteRequest{Term: 6},
	} {
		p.send(req)
		<-p.follower.Consumer()
	}
	p.snapshot(4)
	if _, err := p.read(<-p.follower.Consumer()); !errors.Is(err, errSuperseded) {
		t.Errorf("snapshot of an earlier term: %v", err)
	}

	sent := make(chan error, 1)
	p.calls.Go(func() { sent <- finish() })
	if body, err := p.read(slow); body != snapshotBody || err != nil {
		t.Fatalf("read %q: %v", body, err)
	}
	slow.Respond(&raft.InstallSnapshotResponse{Success: true}, nil)
	if err := <-sent; err != nil {
		t.Error(err)
	}
}
