package cluster

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
)

// Raft's file store writes a snapshot into a temporary directory, and renames the directory when it is complete. It
// leaves the directory behind after a crash, and after some failures, such as a full disk. Such an abandoned snapshot
// takes up space, and keeps the personal data of people who are erased later. This file removes abandoned snapshots.

// tmpSuffix ends the name of a snapshot's directory until the snapshot is complete.
const tmpSuffix = ".tmp"

// Create implements raft.SnapshotStore. It protects the new directory from removeAbandoned until the sink has ended.
func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, c raft.Configuration,
	configurationIndex uint64, trans raft.Transport,
) (raft.SnapshotSink, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sink, err := s.FileSnapshotStore.Create(version, index, term, c, configurationIndex, trans)
	if err != nil {
		return nil, err
	}
	tracked := &trackedSink{SnapshotSink: sink, store: s}
	s.writing = append(s.writing, tracked)
	return tracked, nil
}

// removeAbandoned removes the temporary directories of all snapshots that are not being written.
//
// After a failed write, Raft also leaves the file open until the garbage collector closes it. Windows cannot remove an
// open file, so the caller must try again after an error.
func (s *snapshotStore) removeAbandoned() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var inUse []string
	for _, sink := range s.writing {
		inUse = append(inUse, sink.ID()+tmpSuffix)
	}
	return removeTemporary(s.dir, inUse...)
}

// removeTemporary removes the temporary directories among the snapshots in dir, except for the named ones.
func removeTemporary(dir string, except ...string) error {
	names, err := fs.Glob(os.DirFS(dir), "*"+tmpSuffix)
	if err != nil {
		return err
	}
	for _, name := range names {
		if !slices.Contains(except, name) {
			// Raft may have left the file open, and an open file keeps its space after its removal. If the truncation
			// fails, the space returns when the garbage collector closes the file.
			_ = os.Truncate(filepath.Join(dir, name, datadir.SnapshotState), 0)
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
		}
	}
	return err
}

// trackedSink is a snapshot whose temporary directory is in use until Close or Cancel has returned.
type trackedSink struct {
	raft.SnapshotSink
	store *snapshotStore
}

// Close implements raft.SnapshotSink.
func (t *trackedSink) Close() error { return t.end(t.SnapshotSink.Close()) }

// Cancel implements raft.SnapshotSink.
func (t *trackedSink) Cancel() error { return t.end(t.SnapshotSink.Cancel()) }

// end releases the directory. After a failure it removes the directory at once, because the disk may be full.
func (t *trackedSink) end(failure error) error {
	t.store.mu.Lock()
	t.store.writing = slices.DeleteFunc(t.store.writing, func(other *trackedSink) bool { return other == t })
	t.store.mu.Unlock()

	if failure == nil {
		return nil
	}
	return errors.Join(failure, t.store.removeAbandoned())
}
