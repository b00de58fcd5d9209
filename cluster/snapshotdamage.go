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

// This file replaces damaged snapshots. Raft only reports that it cannot read a snapshot: a leader then fails to bring
// a follower up to date, and a node fails to start. A snapshot is a copy of state.db, so the node can usually write a
// new snapshot instead.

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

// replaceDamagedSnapshot writes a new snapshot if the newest snapshot has turned out to be missing or damaged, and
// deletes the older snapshots. After an error, the next call tries again. Waiting for another failed read would not do,
// because a single node reads its snapshot only at startup.
func (n *Node) replaceDamagedSnapshot() error {
	// There is damage if Open has failed, or if List was called and the last snapshot is missing from the list.
	if !n.snapshots.unreadable.Swap(false) && (!n.snapshots.listed.Swap(false) || n.listsLastSnapshot()) {
		return nil
	}
	n.log.Error("snapshot is damaged, taking a new one: check the disk", "dir", n.snapshots.dir)
	err := n.renewSnapshots()
	if err != nil {
		n.snapshots.unreadable.Store(true)
	}
	return err
}

// listsLastSnapshot reports whether the snapshot directory still contains the last snapshot that Raft knows, or a newer
// one.
func (n *Node) listsLastSnapshot() bool {
	last, _ := transport.LastSnapshot(n.raft) // Read this first, so that a new snapshot cannot cause a false alarm.
	return n.snapshotIndex() >= last
}

// verifySnapshot reads the newest snapshot, so that replaceDamagedSnapshot learns of its damage.
func (n *Node) verifySnapshot() {
	list, err := n.snapshots.List()
	if err != nil || len(list) == 0 {
		return // replaceDamagedSnapshot detects the missing snapshot
	}
	if _, in, err := n.snapshots.Open(list[0].ID); err == nil {
		_ = in.Close() // it was only read
	}
}

// unverified is a snapshot store whose Open skips the checksum. Verifying the checksum reads the whole snapshot, which
// would delay the start.
type unverified struct{ *snapshotStore }

// Open implements raft.SnapshotStore for fsm.CheckStart. It returns nil metadata, which CheckStart does not use.
func (s unverified) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	in, err := os.Open(filepath.Join(s.dir, id, datadir.SnapshotState))
	return nil, in, err
}

// checkFiles runs fsm.CheckStart, which checks that the state, the log and the snapshots are consistent. It reports
// whether the state must be restored from the snapshot.
//
// Usually the state already contains everything in the newest snapshot. If the check then passes, the snapshot's
// checksum is left to verifySnapshot, which runs after the start.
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

// checkStart is like checkFiles, but also replaces a damaged snapshot if state.db and the log allow that.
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
	// newest comes from the directory names, and listed from the readable metadata. A lower listed index means damage.
	listed := n.snapshotIndex()
	// Raft cannot start without a new snapshot if Open has failed, or if entries are missing between the listed
	// snapshot and the log.
	needed := n.snapshots.unreadable.Swap(false) || first > listed+1
	if !needed && listed >= newest.index {
		return restore, refusal
	}

	switch err := n.rewriteSnapshot(newest); {
	// The snapshot cannot be replaced, but Raft can do without it.
	case (errors.Is(err, errSnapshotLost) || errors.Is(err, datadir.ErrNoSpace)) && !needed:
		return restore, refusal
	case errors.Is(err, errSnapshotLost) && refusal != nil:
		return false, fmt.Errorf("%w (%w)", err, refusal)
	case err != nil:
		return false, err
	}
	n.log.Error("snapshot was damaged and is replaced: check the disk", "dir", n.snapshots.dir)
	return fsm.CheckStart(n.state, logExisted, n.logs, n.snapshots)
}

// rewriteSnapshot replaces a damaged snapshot with a snapshot of state.db, before Raft starts. It returns
// errSnapshotLost unless the state equals the damaged snapshot or the log continues the state. In any other case, a new
// snapshot would hide that entries are missing.
func (n *Node) rewriteSnapshot(damaged snapshotName) error {
	m, err := n.meta()
	if err != nil {
		return err
	}
	own, err := n.nodeDB.Cluster()
	if err != nil {
		return err
	}
	last := damaged
	switch {
	// The state is empty, or belongs to another cluster.
	case m.Applied == 0, !m.Cluster.IsZero() && m.Cluster != own:
		return errSnapshotLost
	case n.snapshots.hasState(damaged, m):
	case n.logContinues(m):
		last = snapshotName{}
	default:
		return errSnapshotLost
	}

	err = n.snapshots.replace(func() error { return n.writeSnapshot(n.life, last) })
	// replace keeps snapshots above the new index, so the damaged one must be deleted here.
	if err == nil && damaged.index > m.Applied {
		err = os.RemoveAll(filepath.Join(n.snapshots.dir, damaged.id))
	}
	if err != nil {
		return fmt.Errorf("cannot replace a damaged snapshot: %w: check the disk, then start this node again", err)
	}
	return nil
}

// hasState reports whether a snapshot contains exactly the state with the metadata m. It relies on the snapshot's name
// or header, because the rest may be damaged.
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
