package cluster

import (
	"bytes"
	"errors"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/raftlog"
)

// terms is raft's stable store. Raft panics if it cannot store a term, and that panic would race with the Halt of a log
// that has failed. Such a log takes no vote and no entry, so nothing can depend on the term.
type terms struct{ raft.StableStore }

// SetUint64 implements raft.StableStore.
func (t terms) SetUint64(key []byte, value uint64) error {
	err := t.StableStore.SetUint64(key, value)
	if errors.Is(err, raftlog.ErrHalted) && bytes.Equal(key, raftlog.KeyTerm) {
		return nil
	}
	return err
}
