package raftlog

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bbolterrors "go.etcd.io/bbolt/errors"

	"github.com/hadir-school/hadir/internal/fsync"
)

// ErrLocked means that another process has the file open: two nodes use one data directory.
var ErrLocked = errors.New("raftlog: raft.db is in use by another process")

// OpenLogStore opens or creates a node's log. The log consists of the bbolt file at path, such as raft.db (mode 0600),
// and the directory raft.wal next to it (mode 0700), which holds the entries. Every write is synced. With opts.Bolt,
// and always on Windows, the entries are stored in the bbolt file instead. Entries in the other location are moved,
// which takes as long as writing them. If a crash interrupts the move, the next call repeats it.
//
// OpenLogStore waits up to one second for the file lock. It then scans the bbolt file for free pages, so that commits
// need not write the free list. The scan can take minutes for gigabytes of uncached data. The watchdog does not apply
// to any of these steps.
//
// It returns [ErrLocked], [ErrCorrupt], [ErrLogIncomplete], [ErrForeignVote], or an error from the operating system. A
// failure to load the stored vote is also passed to opts.Halt.
func OpenLogStore(path string, opts LogStoreOptions) (*LogStore, error) {
	if err := opts.check(); err != nil {
		return nil, err
	}
	// raft-wal syncs its directory and deletes open segments. Windows refuses both.
	opts.Bolt = opts.Bolt || runtime.GOOS == "windows"
	start := opts.Clock.Now()
	bolt, err := openBolt(path, false)
	if err != nil {
		return nil, err
	}
	backend, err := placeEntries(bolt, segmentDir(path), opts)
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	opts.Observe("open", opts.Clock.Now().Sub(start))
	s, err := newLogStore(backend, opts)
	if err != nil {
		return nil, errors.Join(err, backend.Close())
	}
	if !opts.Bolt {
		s.step = math.MaxInt64 // Deleting many entries from segments is as fast as deleting one entry.
	}
	return s, nil
}

// segmentDir returns the directory of the segments beside a bbolt file.
func segmentDir(path string) string { return strings.TrimSuffix(path, filepath.Ext(path)) + ".wal" }

// InspectLogStore opens the log of a stopped node read-only. Like [OpenLogStore], it returns [ErrLocked], [ErrCorrupt],
// [ErrLogIncomplete], or an error from the operating system.
func InspectLogStore(path string) (LogBackend, error) {
	bolt, err := openBolt(path, true)
	if err != nil {
		return nil, err
	}
	list, err := readSegmentList(bolt)
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	if len(list.Segments) == 0 {
		return bolt, nil
	}
	files := newSegmentFiles(segmentDir(path), bolt)
	files.list, files.readOnly = list, true
	backend, err := openSegments(files, bolt, LogStoreOptions{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	return backend, nil
}

func openBolt(path string, readOnly bool) (store *raftboltdb.BoltStore, err error) {
	defer func() {
		// bbolt panics while it scans a damaged file. An error with the path is more useful than
		// the stack trace.
		if p := recover(); p != nil {
			store, err = nil, fmt.Errorf("%w: %s: %v", ErrCorrupt, path, p)
		}
		err = advise(err)
	}()
	err = checkLength(path, readOnly)
	if err == nil {
		store, err = raftboltdb.New(raftboltdb.Options{
			Path: path,
			BoltOptions: &bbolt.Options{
				ReadOnly:       readOnly,
				Timeout:        time.Second,
				NoFreelistSync: true,
				FreelistType:   bbolt.FreelistMapType,
			},
			MsgpackUseNewTimeFormat: true,
		})
	}
	switch {
	case errors.Is(err, bbolterrors.ErrTimeout):
		return nil, fmt.Errorf("%w: %s", ErrLocked, path)
	case errors.Is(err, bbolterrors.ErrInvalid), errors.Is(err, bbolterrors.ErrChecksum), errors.Is(err, bbolterrors.ErrVersionMismatch):
		return nil, fmt.Errorf("%w: %s: %w", ErrCorrupt, path, err)
	case err != nil:
		return nil, fmt.Errorf("raftlog: open raft.db: %w", err)
	}
	if readOnly {
		return store, nil
	}
	// Sync the file, because a killed process may have left a vote that is not on disk yet. Also sync the directory,
	// which bbolt does not do. Otherwise a power cut could remove a new raft.db, and with it this node's votes.
	if err := errors.Join(store.Sync(), fsync.Dir(filepath.Dir(path))); err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return store, nil
}

// checkLength returns bbolt's ErrInvalid for a truncated file, whose missing pages would crash the process. It leaves a
// missing file to the caller, and also an empty file that the caller can initialize.
func checkLength(path string, readOnly bool) error {
	info, err := os.Stat(path)
	if err != nil || info.Size() == 0 && !readOnly {
		return nil //nolint:nilerr // opening the file creates it, or reports the error
	}
	truncated := fmt.Errorf("%w: the file ends after %d bytes", bbolterrors.ErrInvalid, info.Size())
	if info.Size() < 2*4096 { // bbolt begins with two meta pages of at least 4 KiB.
		return truncated
	}

	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return err
	}
	defer db.Close()
	return db.View(func(tx *bbolt.Tx) error {
		if tx.Size() > info.Size() {
			return truncated
		}
		return nil
	})
}
