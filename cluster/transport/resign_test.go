package transport

import (
	"errors"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// raft's goroutines of term 1 may still run when the node has got entries of term 2, and read those.
func TestFormerLeaderSendsNothingOfItsSuccessor(t *testing.T) {
	l := newScriptedLeader(t)
	l.term = 2
	l.mustSend(0, 1, 0)
	former := l.follower.trans
	behind := startRaft(t, l.follower.cfg.Keys, "n2.x", nil, "")

	entries := &raft.AppendEntriesRequest{RPCHeader: leaderHeader, Term: 1, Entries: []*raft.Log{{Index: 1, Term: 2}}}
	err := former.AppendEntries("n2.x", behind.trans.LocalAddr(), entries, &raft.AppendEntriesResponse{})
	if !errors.Is(err, errTermOver) {
		t.Errorf("entries: %v", err)
	}

	snapshot := &raft.InstallSnapshotRequest{
		RPCHeader: leaderHeader, SnapshotVersion: raft.SnapshotVersionMax, Term: 1, LastLogIndex: 1, LastLogTerm: 2,
		Size: 3, Configuration: raft.EncodeConfiguration(raft.Configuration{}),
	}
	err = former.InstallSnapshot("n2.x", behind.trans.LocalAddr(), snapshot, &raft.InstallSnapshotResponse{},
		strings.NewReader("2/1"))
	if !errors.Is(err, errTermOver) {
		t.Errorf("snapshot: %v", err)
	}

	if last := behind.raft.LastIndex(); last != 0 {
		t.Errorf("a node in term %d has entry %d of term 2", behind.raft.CurrentTerm(), last)
	}
}
