package cluster

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/raftlog"
)

type failingStore struct {
	raft.StableStore
	err error
}

func (s failingStore) SetUint64([]byte, uint64) error { return s.err }

func TestOnlyTheTermOfAHaltedLogFailsQuietly(t *testing.T) {
	voting := func() func() { return func() {} }
	halted := terms{failingStore{err: raftlog.ErrHalted}, voting}
	closed := terms{failingStore{err: raftlog.ErrClosed}, voting}
	if err := halted.SetUint64(raftlog.KeyTerm, 5); err != nil {
		t.Errorf("raft would panic: %v", err)
	}
	if err := halted.SetUint64([]byte("LastVoteTerm"), 5); !errors.Is(err, raftlog.ErrHalted) {
		t.Errorf("a vote: %v", err)
	}
	if err := closed.SetUint64(raftlog.KeyTerm, 5); !errors.Is(err, raftlog.ErrClosed) {
		t.Errorf("a closed log: %v", err)
	}
}
