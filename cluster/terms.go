package cluster

import (
	"bytes"
	"errors"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/raftlog"
)

// terms wraps the store of Raft's term and vote. It notifies the transport of each write, so that this node refuses
// pre-votes meanwhile. On a slow disk, a second candidate could otherwise start and split the vote.
type terms struct {
	raft.StableStore
	voting func() (end func()) // called around each write; see transport.RaftTransport.Voting
}

// Set implements raft.StableStore.
func (t terms) Set(key, value []byte) error {
	defer t.voting()()
	return t.StableStore.Set(key, value)
}

// SetUint64 implements raft.StableStore. It hides the failure to store a term in a halted log, which is a log that
// refuses all calls after a disk failure. Raft would panic, and that panic would race with Config.Halt, which ends the
// process. Such a log accepts no vote and no entry, so nothing can depend on the term.
func (t terms) SetUint64(key []byte, value uint64) error {
	defer t.voting()()
	err := t.StableStore.SetUint64(key, value)
	if errors.Is(err, raftlog.ErrHalted) && bytes.Equal(key, raftlog.KeyTerm) {
		return nil
	}
	return err
}
