package cluster

import (
	"bytes"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
)

// A snapshot from the leader is stored, and then unpacked beside the old state.db. If that fills the disk, the next
// write stops the node or breaks its outbox, and a start must unpack the snapshot again. So the node refuses a
// snapshot that leaves no room for its state, and the leader tries again later.

// raftSnapshots is the snapshot store that raft uses.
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
	sink, err := s.snapshotStore.Create(version, index, term, c, configurationIndex, trans)
	if err != nil || index <= s.node.raftApplied() { // one of this node's own state is not unpacked
		return sink, err
	}
	return &incomingSink{SnapshotSink: sink, node: s.node}, nil
}

// raftApplied returns the last index that raft has passed to the state machine; 0 while raft starts.
func (m *membership) raftApplied() uint64 {
	if !m.member() {
		return 0
	}
	return m.raft.AppliedIndex()
}

// incomingSink checks the room for the state after the header and after each snapshotStep.
type incomingSink struct {
	raft.SnapshotSink
	node *Node

	start            []byte // until it has the header
	state            uint64 // bytes, by the header
	written, checkAt int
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
	}
	return s.SnapshotSink.Write(p)
}
