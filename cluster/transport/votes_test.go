package transport

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func TestPreVoteIsRefusedDuringABallot(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	first, second := startNode(t, keys, "n1"), startNode(t, keys, "n2")
	book := addressBook{
		"n1": raft.ServerAddress(first.Addr().String()),
		"n2": raft.ServerAddress(second.Addr().String()),
	}
	candidate, rival := mustRaftTransport(t, first, book), mustRaftTransport(t, second, book)
	respond(t, candidate, func(any) any { return &raft.RequestPreVoteResponse{Granted: true} })
	check := func(when, sender string, want bool) {
		t.Helper()
		var resp raft.RequestPreVoteResponse
		req := raft.RequestPreVoteRequest{RPCHeader: raft.RPCHeader{ID: []byte(sender)}}
		err := rival.RequestPreVote("n1", "", &req, &resp)
		if err != nil || resp.Granted != want {
			t.Errorf("%s: granted to %s: %v, %v, want %v", when, sender, resp.Granted, err, want)
		}
	}

	end := candidate.Voting()
	check("while a vote is stored", "n2", false)
	end()

	done := make(chan error)
	go func() {
		done <- candidate.RequestVote("n2", "", &raft.RequestVoteRequest{}, &raft.RequestVoteResponse{})
	}()
	request := <-rival.Consumer()
	check("while n2 is asked", "n2", false)
	check("while n2 is asked", "n3", true)
	request.Respond(&raft.RequestVoteResponse{}, nil)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	check("afterwards", "n2", true)
}

func TestRefusedPreVoteIsRepeatedWithinItsRound(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	voter := startNode(t, keys, "n2.x")
	var asked atomic.Int32
	respond(t, mustRaftTransport(t, voter, addressBook{}), func(request any) any {
		if _, ok := request.(*raft.RequestPreVoteRequest); ok {
			return &raft.RequestPreVoteResponse{Granted: asked.Add(1) > 2}
		}
		return &raft.RequestVoteResponse{}
	})
	candidate := startRaft(t, keys, "n1.x", []raft.Server{
		{ID: "n1.x", Address: "127.0.0.1:1"}, {ID: "n2.x", Address: raft.ServerAddress(voter.Addr().String())},
	}, "")
	config := candidate.raft.ReloadableConfig()
	config.ElectionTimeout = time.Hour
	if err := candidate.raft.ReloadConfig(config); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the pre-vote succeeds", func() bool { return candidate.raft.CurrentTerm() > 1 })
}

func TestBetterCandidateRefusesACrossingPreVoteOnce(t *testing.T) {
	request := func(id string, term, lastIndex uint64) *raft.RequestPreVoteRequest {
		header := raft.RPCHeader{ID: []byte(id)}
		return &raft.RequestPreVoteRequest{RPCHeader: header, Term: term, LastLogIndex: lastIndex}
	}
	own := request("n2", 3, 10)
	for name, c := range map[string]struct {
		rival *raft.RequestPreVoteRequest
		want  bool
	}{
		"higher id":   {request("n3", 3, 10), true},
		"lower id":    {request("n1", 3, 10), false},
		"shorter log": {request("n1", 3, 9), true},
		"longer log":  {request("n3", 3, 11), false},
		"later term":  {request("n3", 4, 10), false},
	} {
		var x crossings
		x.begin(raft.ServerID(c.rival.ID), own)()
		if x.refuse(c.rival) {
			t.Errorf("%s: refused without a request in flight", name)
		}
		x.begin(raft.ServerID(c.rival.ID), own)
		if first, second := x.refuse(c.rival), x.refuse(c.rival); first != c.want || second {
			t.Errorf("%s: refused %t and then %t, want %t and false", name, first, second, c.want)
		}
	}
}

// The winner of term 2 sends one heartbeat to the loser of a forced election, and then fails.
func TestLoserOfAForcedElectionForgetsASilentLeader(t *testing.T) {
	loser := startRaft(t, mustKeys(t, testKeys(t, 1)...), "n1.x", []raft.Server{
		{ID: "n1.x", Address: "127.0.0.1:1"}, {ID: "n2.x", Address: raft.ServerAddress(reserve(t, 1)[0])},
	}, "")
	eventually(t, "the election begins", loser.trans.Elect)

	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n2.x"), Addr: []byte("n2:1")}
	responses := make(chan raft.RPCResponse, 1)
	loser.trans.enqueue(raft.RPC{Command: &raft.AppendEntriesRequest{RPCHeader: header, Term: 2}, RespChan: responses})
	if got := <-responses; got.Error != nil || !got.Response.(*raft.AppendEntriesResponse).Success {
		t.Fatalf("the heartbeat got %+v, %v", got.Response, got.Error)
	}

	eventually(t, "the node has no leader", func() bool {
		_, leader := loser.raft.LeaderWithID()
		return leader == ""
	})
}
