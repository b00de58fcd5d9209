package cluster

import (
	"bytes"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
)

// A follower stores a snapshot from the leader, and then unpacks it next to the old state.db. If that filled the disk,
// the next write would stop the node or keep it from queueing check-ins, and a restart would unpack the snapshot again.
// The node therefore refuses a snapshot if there is no room to unpack it, and the leader tries again later.

// raftSnapshots is the snapshot store that Raft uses. It adds the check for disk space to snapshots from the leader.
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
	if err != nil || index <= s.node.raftApplied() { // A snapshot of this node's own state is never unpacked.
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
	}
	return s.SnapshotSink.Write(p)
}
