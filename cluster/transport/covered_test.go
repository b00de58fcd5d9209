package transport

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// scriptedLeader sends chosen requests to a real follower without a vote.
type scriptedLeader struct {
	t        *testing.T
	trans    *RaftTransport
	follower *raftNode
	term     uint64
}

func newScriptedLeader(t *testing.T) *scriptedLeader {
	t.Helper()
	keys := mustKeys(t, testKeys(t, 1)...)
	trans := mustRaftTransport(t, startNode(t, keys, "n0.x"), addressBook{})
	return &scriptedLeader{t: t, trans: trans, follower: startRaft(t, keys, "n1.x", nil, ""), term: 1}
}

var leaderHeader = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n0.x"), Addr: []byte("n0")}

// commands returns what the entries of a term from lo to hi contain.
func commands(term, lo, hi uint64) (all []string) {
	for i := lo; i <= hi; i++ {
		all = append(all, fmt.Sprint(term, "/", i))
	}
	return all
}

// send sends the entries after prev up to last, all of the leader's term, and reports whether they were accepted.
func (l *scriptedLeader) send(prev, last, commit uint64) bool {
	l.t.Helper()
	req := &raft.AppendEntriesRequest{
		RPCHeader: leaderHeader, Term: l.term, PrevLogEntry: prev, PrevLogTerm: l.term, LeaderCommitIndex: commit,
	}
	for i, c := range commands(l.term, prev+1, last) {
		req.Entries = append(req.Entries, &raft.Log{Index: prev + 1 + uint64(i), Term: l.term, Data: []byte(c)})
	}
	var resp raft.AppendEntriesResponse
	if err := l.trans.AppendEntries("n1.x", l.follower.trans.LocalAddr(), req, &resp); err != nil {
		l.t.Fatal(err)
	}
	return resp.Success
}

func (l *scriptedLeader) mustSend(prev, last, commit uint64) {
	l.t.Helper()
	if !l.send(prev, last, commit) {
		l.t.Fatalf("the follower has refused the entries after %d up to %d", prev, last)
	}
}

// install sends a snapshot of the entries up to an index, all of the leader's term.
func (l *scriptedLeader) install(index uint64) {
	l.t.Helper()
	state := strings.Join(commands(l.term, 1, index), "\n")
	req := &raft.InstallSnapshotRequest{
		RPCHeader: leaderHeader, SnapshotVersion: raft.SnapshotVersionMax, Term: l.term, LastLogIndex: index,
		LastLogTerm: l.term, Size: int64(len(state)), Configuration: raft.EncodeConfiguration(raft.Configuration{}),
	}
	var resp raft.InstallSnapshotResponse
	err := l.trans.InstallSnapshot("n1.x", l.follower.trans.LocalAddr(), req, &resp, strings.NewReader(state))
	if err != nil || !resp.Success {
		l.t.Fatalf("snapshot %d: %+v, %v", index, resp, err)
	}
}

// awaitApplied checks that the follower applies the entries of the leader's term up to an index, and no others.
func (l *scriptedLeader) awaitApplied(last uint64) {
	l.t.Helper()
	eventually(l.t, "entries are applied", func() bool { return uint64(len(l.follower.fsm.list())) >= last })
	if got := l.follower.fsm.list(); !slices.Equal(got, commands(l.term, 1, last)) {
		l.t.Errorf("the follower has applied %v", got)
	}
}

func TestRepeatedRequestAfterASnapshotIsAccepted(t *testing.T) {
	l := newScriptedLeader(t)
	l.install(10)
	l.mustSend(10, 12, 10) // the leader does not get this response
	l.mustSend(10, 13, 13)
	l.awaitApplied(13)
}

func TestEntriesWithinTheSnapshotAreSkipped(t *testing.T) {
	l := newScriptedLeader(t)
	l.install(10)
	l.mustSend(10, 11, 10)
	l.mustSend(0, 4, 14)
	l.mustSend(4, 14, 14)
	l.awaitApplied(14)
}

func TestSnapshotDoesNotExcuseAGapOrAnOldTerm(t *testing.T) {
	l := newScriptedLeader(t)
	l.term = 2
	l.install(10)
	if l.send(11, 12, 12) {
		t.Error("the follower has accepted entries after a gap")
	}
	l.term = 1
	if l.send(5, 12, 12) {
		t.Error("the follower has accepted entries of a former leader")
	}
}

// A former leader has left entries that were never committed, before and after the snapshot of the next one.
func TestSnapshotReplacesAConflictingLog(t *testing.T) {
	for _, leftovers := range []uint64{10, 15} {
		t.Run(fmt.Sprint(leftovers), func(t *testing.T) {
			l := newScriptedLeader(t)
			l.mustSend(0, leftovers, 0)
			l.term = 2
			l.install(10)
			l.mustSend(10, 10, 12) // the leader's commit index says nothing about the leftovers
			l.mustSend(10, 12, 12)
			l.awaitApplied(12)
			for i := range uint64(16) {
				var entry raft.Log
				if err := l.follower.store.GetLog(i, &entry); !errors.Is(err, raft.ErrLogNotFound) && entry.Term != 2 {
					t.Errorf("the log has entry %d of term %d: %v", i, entry.Term, err)
				}
			}
		})
	}
}
