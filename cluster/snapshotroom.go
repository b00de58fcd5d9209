package cluster

import (
	"bytes"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
)

// This file keeps snapshots from filling the disk, which would stop the node or make it refuse check-ins.
//
// A node writes a snapshot of its own state only while Config.MinFree stays free, and otherwise postpones it. A
// follower stores a snapshot from the leader, and then unpacks it next to the old state.db. It refuses the snapshot if
// there is no room for that, and the leader tries again later.

// raftSnapshots is the snapshot store that Raft uses. It adds the checks for disk space.
type raftSnapshots struct {
	*snapshotStore
	node *Node
}

// Create implements raft.SnapshotStore.
func (s raftSnapshots) Create(version raft.SnapshotVersion, index, term uint64, c raft.Configuration,
	configurationIndex uint64, trans raft.Transport,
) (raft.SnapshotSink, error) {
	if err := s.node.cfg.BeforeWrite(datadir.Snapshots); err != nil {
		return nil, err
	}
	if index <= s.node.raftApplied() {
		return s.node.createSnapshot(raft.SnapshotMeta{
			Index: index, Term: term, Configuration: c, ConfigurationIndex: configurationIndex,
		})
	}
	sink, err := s.snapshotStore.Create(version, index, term, c, configurationIndex, trans)
	if err != nil {
		return nil, err
	}
	return &incomingSink{SnapshotSink: sink, node: s.node}, nil
}

// createSnapshot begins a snapshot of this node's own state. It returns datadir.ErrNoSpace if the snapshot will not
// fit, and so does a later write if the room runs out.
func (n *Node) createSnapshot(meta raft.SnapshotMeta) (raft.SnapshotSink, error) {
	if err := n.checkSnapshotRoom(); err != nil {
		return nil, err
	}
	_, unused := raft.NewInmemTransport("") // only protocol versions before 3 encode peers with it
	sink, err := n.snapshots.Create(
		raft.SnapshotVersionMax, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, unused)
	if err != nil {
		return nil, err
	}
	return &ownSink{SnapshotSink: sink, node: n}, nil
}

// checkSnapshotRoom returns datadir.ErrNoSpace if a snapshot of the state could make this node refuse check-ins.
func (n *Node) checkSnapshotRoom() error {
	var photos []attendance.Photo
	if err := n.state.View(func(tx *store.ReadTx) (err error) {
		photos, err = tx.Photos()
		return err
	}); err != nil {
		return err
	}
	return n.reserve(snapshotSize(uint64(n.stateSize()), photos))
}

// snapshotSize estimates the bytes of a snapshot of a state.db with the given size and photos. Photos do not compress.
// The rest shrinks to about a third, and counts as half.
func snapshotSize(state uint64, photos []attendance.Photo) uint64 {
	var images uint64
	for _, p := range photos {
		images += uint64(p.Size)
	}
	return images + (state-min(state, images))/2
}

// reserve returns datadir.ErrNoSpace unless a snapshot may write so many more bytes. Config.MinFree applies only to a
// running node: a node writes a snapshot during its start only if it cannot start without it.
func (n *Node) reserve(bytes uint64) error {
	if n.member() {
		bytes += n.cfg.MinFree
	}
	return datadir.Reserve(n.cfg.Free, bytes)
}

// ownSink writes a snapshot of this node's state. It checks the room after every snapshotStep bytes, because the size
// was only estimated, and other programs write to the disk, too.
type ownSink struct {
	raft.SnapshotSink
	node      *Node
	unchecked int // bytes written since the last check
}

// Write implements io.Writer.
func (s *ownSink) Write(p []byte) (int, error) {
	s.unchecked += len(p)
	if s.unchecked >= snapshotStep {
		s.unchecked = 0
		if err := s.node.reserve(0); err != nil {
			return 0, err
		}
	}
	return s.SnapshotSink.Write(p)
}

// raftApplied returns the last index that raft has passed to the state machine; 0 while raft starts.
func (m *membership) raftApplied() uint64 {
	if !m.member() {
		return 0
	}
	return m.raft.AppliedIndex()
}

// incomingSink writes a snapshot from the leader, and fails if there is no room to unpack it. It checks as soon as it
// has the header, and again after every snapshotStep bytes.
type incomingSink struct {
	raft.SnapshotSink
	node *Node

	start            []byte // the first bytes, kept until the header is complete
	state            uint64 // size of the unpacked state in bytes; 0 until the header is read
	written, checkAt int    // bytes written so far, and the count at which to check the space next
}

// Write implements io.Writer.
func (s *incomingSink) Write(p []byte) (int, error) {
	if s.state == 0 && s.written < snapshotStep {
		s.start = append(s.start, p...)
		if h, err := store.ReadHeader(bytes.NewReader(s.start)); err == nil { // Restore refuses a damaged one
			s.start, s.state = nil, h.Size
		}
	}
	s.written += len(p)
	if s.state > 0 && s.written >= s.checkAt {
		s.checkAt = s.written + snapshotStep
		if err := datadir.Reserve(s.node.cfg.Free, s.state); err != nil {
			s.node.log.Error("no room for the leader's snapshot: free disk space", "error", err)
			return 0, fmt.Errorf("receive a snapshot: %w", err)
		}
		s.node.received.raise(uint64(s.written))
	}
	return s.SnapshotSink.Write(p)
}
