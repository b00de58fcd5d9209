package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/store"
)

// snapshotStore extends Raft's file snapshot store with the detection of damage (snapshotdamage.go), and the removal of
// abandoned snapshots (snapshotcleanup.go).
type snapshotStore struct {
	*raft.FileSnapshotStore
	dir string

	unreadable, listed atomic.Bool // whether Open has failed, or List was called, since the last check for damage

	mu      sync.Mutex     // guards writing, and keeps Create and removeAbandoned from running together
	writing []*trackedSink // the snapshots in progress
}

func (n *Node) openSnapshots() error {
	log := logs.NewHCLog(n.log, "snapshots")
	files, err := raft.NewFileSnapshotStoreWithLogger(n.cfg.DataDir, keptSnapshots, log)
	if err != nil {
		return fmt.Errorf("open snapshots in %s: %w", n.cfg.DataDir, err)
	}
	n.snapshots = &snapshotStore{FileSnapshotStore: files, dir: n.path(datadir.Snapshots)}
	return nil
}

// snapshotName is a snapshot as the name of its directory describes it.
type snapshotName struct {
	id          string
	index, term uint64
}

// names returns the complete snapshots, also those that List skips because it cannot read them.
func (s *snapshotStore) names() ([]snapshotName, error) {
	dirs, err := os.ReadDir(s.dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil // the next snapshot creates it
	}
	var names []snapshotName
	for _, d := range dirs {
		name := snapshotName{id: d.Name()}
		// Raft names a snapshot's directory "term-index-time", followed by tmpSuffix until it is complete.
		_, err := fmt.Sscanf(name.id, "%d-%d-", &name.term, &name.index)
		if err == nil && d.IsDir() && !strings.HasSuffix(name.id, tmpSuffix) {
			names = append(names, name)
		}
	}
	return names, err
}

// newest returns the snapshot with the highest index, even if it is unreadable. It returns the zero value if there is
// none.
func (s *snapshotStore) newest() (snapshotName, error) {
	names, err := s.names()
	if err != nil {
		return snapshotName{}, err
	}
	// The appended zero value is the result for an empty list.
	return slices.MaxFunc(append(names, snapshotName{}), func(a, b snapshotName) int {
		return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.id, b.id))
	}), nil
}

// header reads the header of a snapshot, without a check of the rest.
func (s *snapshotStore) header(name snapshotName) (store.Header, error) {
	return store.ReadFileHeader(filepath.Join(s.dir, name.id, datadir.SnapshotState))
}

// replace calls write, which must add a snapshot. It then deletes the older snapshots that the new snapshot covers.
func (s *snapshotStore) replace(write func() error) error {
	before, err := s.names()
	if err != nil {
		return err
	}
	if err := write(); err != nil {
		return err
	}
	after, err := s.names()
	if err != nil {
		return err
	}

	// covered is the index of the snapshot that write has added. Raft's store drops it at once if two newer snapshots
	// exist.
	covered := uint64(0)
	for _, name := range after {
		if !slices.Contains(before, name) {
			covered = max(covered, name.index)
		}
	}
	if covered == 0 {
		return errors.New("the new snapshot is older than all that are kept")
	}
	for _, name := range before {
		if name.index <= covered { // a later one may be from the leader
			err = errors.Join(err, os.RemoveAll(filepath.Join(s.dir, name.id)))
		}
	}
	return err
}

// renewSnapshots replaces the snapshots of a running node by a snapshot of its present state.
func (n *Node) renewSnapshots() error {
	if err := n.checkSnapshotRoom(); err != nil {
		return err // Raft would log the refusal as a failure.
	}
	return n.snapshots.replace(func() error {
		if n.snapshot() {
			return nil
		}
		// After a start, raft takes no snapshot until it has delivered an entry.
		var last snapshotName
		last.index, last.term = transport.LastSnapshot(n.raft)
		return n.writeSnapshot(n.life, last)
	})
}

// writeSnapshot writes a snapshot of the state without involving Raft. last is an earlier snapshot whose commands the
// state must contain, or the zero value.
//
// The index of last may exceed the state's applied index, because Raft also counts entries that never reach the state
// machine, such as barriers. The new snapshot then gets the index of last.
func (n *Node) writeSnapshot(ctx context.Context, last snapshotName) error {
	meta, applied, err := n.describeState(last)
	if err != nil {
		return err
	}
	state, err := n.state.Snapshot()
	if err != nil {
		return err
	}
	defer state.Release()
	if state.Header.Index != applied {
		return errors.New("the state has changed meanwhile")
	}

	sink, err := n.createSnapshot(meta)
	if err != nil {
		return err
	}
	if err := state.Write(ctx, fsm.Throttled(sink, n.throttle())); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// describeState returns the metadata for writeSnapshot, and the state's applied index.
func (n *Node) describeState(last snapshotName) (meta raft.SnapshotMeta, applied uint64, err error) {
	err = n.state.View(func(tx *store.ReadTx) (err error) {
		applied = tx.Meta().Applied
		meta.Index, meta.Term, meta.ConfigurationIndex = applied, tx.Meta().Term, applied
		meta.Configuration, err = fsm.DecodeConfiguration(tx.Configuration())
		return err
	})
	if err != nil || last.index < applied {
		return meta, applied, err
	}

	// The earlier snapshot is at least as far as the state, so the new snapshot takes over its metadata.
	meta.Index, meta.Term = last.index, last.term
	list, err := n.snapshots.FileSnapshotStore.List()
	if err != nil {
		return raft.SnapshotMeta{}, 0, err
	}
	for _, known := range list {
		if known.Index == last.index { // After a restore, the state lists voters that Raft has demoted.
			meta.Configuration, meta.ConfigurationIndex = known.Configuration, known.ConfigurationIndex
		}
	}
	return meta, applied, nil
}

// removeAfter deletes the snapshots beyond an index.
func (s *snapshotStore) removeAfter(index uint64) error {
	names, err := s.names()
	if err != nil {
		return err
	}
	for _, name := range names {
		if name.index > index {
			err = errors.Join(err, os.RemoveAll(filepath.Join(s.dir, name.id)))
		}
	}
	return err
}
