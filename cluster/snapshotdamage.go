package cluster

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/advice"
	"github.com/hadir-school/hadir/store"
)

// A snapshot is a copy of state.db, so a damaged one can be written again. raft only reports that it cannot read it:
// a leader then fails to bring a follower up to date, and a node fails to start.

var errSnapshotLost = errors.New("the newest snapshot is damaged or missing, and state.db cannot replace it: " +
	"put back state.db if it was moved, else " + advice.NewNode)

// Open implements raft.SnapshotStore. It records a failure, so that the snapshot is replaced later.
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, in, err := s.FileSnapshotStore.Open(id)
	if err != nil {
		s.unreadable.Store(true)
	}
	return meta, in, err
}

// List implements raft.SnapshotStore. The underlying store skips snapshots with corrupt metadata, so each call
// schedules a check for a missing snapshot.
func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	s.listed.Store(true)
	return s.FileSnapshotStore.List()
}

// mendSnapshot replaces the snapshots of a running node after the newest one was missed or found damaged. After an
// error the next call tries again, because a single node never reads its snapshot again.
func (n *Node) mendSnapshot() error {
	if !n.snapshots.unreadable.Swap(false) && (!n.snapshots.listed.Swap(false) || n.listsLastSnapshot()) {
		return nil
	}
	n.log.Error("snapshot is damaged, taking a new one: check the disk", "dir", n.snapshots.dir)
	err := n.checkDisk()
	if err == nil {
		err = n.renewSnapshots()
	}
	if err != nil {
		n.snapshots.unreadable.Store(true)
	}
	return err
}

func (n *Node) listsLastSnapshot() bool {
	last, _ := transport.LastSnapshot(n.raft) // first, because snapshots only get newer
	return n.snapshotIndex() >= last
}

// verifySnapshot reads the newest snapshot, so that mendSnapshot learns of its damage.
func (n *Node) verifySnapshot() {
	list, err := n.snapshots.List()
	if err != nil || len(list) == 0 {
		return // mendSnapshot detects the missing snapshot
	}
	if _, in, err := n.snapshots.Open(list[0].ID); err == nil {
		_ = in.Close() // it was only read
	}
}

// unverified is a snapshot store whose Open skips the checksum, which takes as long as the history is.
type unverified struct{ *snapshotStore }

// Open implements raft.SnapshotStore for fsm.CheckStart. It returns nil metadata, which CheckStart does not use.
func (s unverified) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	in, err := os.Open(filepath.Join(s.dir, id, datadir.SnapshotState))
	return nil, in, err
}

// checkFiles checks with fsm.CheckStart that the files of the node fit together, and reports whether the state must be
// restored from the snapshot. It leaves the checksum of a snapshot to verifySnapshot if the state has all of its
// entries, and the start finds nothing wrong.
func (n *Node) checkFiles(logExisted bool, newest snapshotName) (restore bool, err error) {
	m, err := n.meta()
	if err != nil {
		return false, err
	}
	if m.Applied >= newest.index || n.snapshots.hasState(newest, m) {
		restore, err := fsm.CheckStart(n.state, logExisted, n.logs, unverified{n.snapshots})
		if err == nil && !restore {
			return false, nil
		}
	}
	return fsm.CheckStart(n.state, logExisted, n.logs, n.snapshots)
}

// checkStart checks the files of the node before a start. It first replaces a damaged snapshot, if state.db and the log
// allow it.
func (n *Node) checkStart(logExisted bool) (restore bool, err error) {
	newest, err := n.snapshots.newest()
	if err != nil {
		return false, err
	}
	restore, refusal := n.checkFiles(logExisted, newest)
	if !logExisted {
		return restore, refusal
	}
	first, err := n.logs.FirstIndex()
	if err != nil {
		return false, err
	}
	listed := n.snapshotIndex()
	needed := n.snapshots.unreadable.Swap(false) || first > listed+1 // raft cannot start
	if !needed && listed >= newest.index {
		return restore, refusal
	}

	switch err := n.rewriteSnapshot(newest); {
	case errors.Is(err, errSnapshotLost) && !needed:
		return restore, refusal
	case errors.Is(err, errSnapshotLost) && refusal != nil:
		return false, fmt.Errorf("%w (%w)", err, refusal)
	case err != nil:
		return false, err
	}
	n.log.Error("snapshot was damaged and is replaced: check the disk", "dir", n.snapshots.dir)
	return fsm.CheckStart(n.state, logExisted, n.logs, n.snapshots)
}

// rewriteSnapshot replaces a damaged snapshot before raft starts. It returns errSnapshotLost unless the state matches
// the snapshot or the log continues it: otherwise a new snapshot would hide that entries are missing.
func (n *Node) rewriteSnapshot(damaged snapshotName) error {
	m, err := n.meta()
	if err != nil {
		return err
	}
	own, err := n.own.Cluster()
	if err != nil {
		return err
	}
	last := damaged
	switch {
	case m.Applied == 0, !m.Cluster.IsZero() && m.Cluster != own:
		return errSnapshotLost
	case n.snapshots.hasState(damaged, m):
	case n.logContinues(m):
		last = snapshotName{}
	default:
		return errSnapshotLost
	}

	err = n.snapshots.replace(func() error { return n.writeSnapshot(n.life, last) })
	if err == nil && damaged.index > m.Applied {
		err = os.RemoveAll(filepath.Join(n.snapshots.dir, damaged.id))
	}
	if err != nil {
		return fmt.Errorf("cannot replace a damaged snapshot: %w: check the disk, then start this node again", err)
	}
	return nil
}

// hasState reports whether the name or the header of a damaged snapshot shows that it was taken of a state.
func (s *snapshotStore) hasState(name snapshotName, m store.Meta) bool {
	if name.index == m.Applied && name.term == m.Term {
		return true
	}
	h, err := s.header(name)
	return err == nil && h.Index == m.Applied && h.Term == m.Term
}

// logContinues reports whether the log has the last entry of a state, or begins right after it.
func (n *Node) logContinues(m store.Meta) bool {
	var entry raft.Log
	if n.logs.GetLog(m.Applied, &entry) == nil {
		return entry.Term == m.Term
	}
	return n.logs.GetLog(m.Applied+1, &entry) == nil
}
