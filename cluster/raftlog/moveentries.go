package raftlog

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/fsync"
)

// The log entries are stored either in raft.db (bolt) or in segment files. This file moves them at startup if they are
// in the wrong place, for example after an upgrade or a change of --log-store.

// moveBatch is how many bytes of entries are copied at a time.
const moveBatch = 1 << 20

// placeEntries returns a backend with the entries where opts.Bolt wants them, and moves them if necessary. dir is the
// directory of the segments.
//
// A move copies the entries, updates the segment list in bolt, and deletes the originals. That single update determines
// which copy is valid, so the move is atomic. After a crash, the next call deletes the invalid copy.
func placeEntries(bolt LogBackend, dir string, opts LogStoreOptions) (LogBackend, error) {
	list, err := readSegmentList(bolt)
	if err == nil && list.Moving {
		err = removeCopy(bolt, dir)
	}
	if err != nil {
		return nil, err
	}
	files := newSegmentFiles(dir, bolt)
	// An empty list means that the entries are in bolt. A segment directory then proves that raft.db is outdated.
	if len(list.Segments) == 0 {
		if _, err := os.Lstat(dir); err == nil {
			return nil, incomplete(dir, "raft.db is missing or an old copy")
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if opts.Bolt {
			return bolt, nil
		}
		return moveToSegments(files, bolt, opts)
	}

	// The entries are in the segments. Any entries in bolt are left over from an interrupted move.
	files.list = list
	segments, err := openSegments(files, bolt, opts)
	if err != nil {
		return nil, err
	}
	if err := clearLog(bolt); err != nil {
		return nil, errors.Join(err, segments.wal.Close())
	}
	if opts.Bolt {
		return moveToBolt(bolt, segments, opts)
	}
	return segments, nil
}

// readSegmentList returns the list of segments, which is empty if the entries are in bolt.
func readSegmentList(bolt raft.StableStore) (list segmentList, err error) {
	raw, err := bolt.Get(keySegments)
	switch {
	case err == nil:
	case IsNotFound(err):
		return list, nil
	default:
		return list, fmt.Errorf("raftlog: read raft.db: %w", err)
	}
	if err := json.Unmarshal(raw, &list); err != nil {
		return list, advise(fmt.Errorf("%w: list of segments: %w", ErrCorrupt, err))
	}
	return list, nil
}

func writeSegmentList(bolt raft.StableStore, list segmentList) error {
	raw, err := json.Marshal(list)
	if err != nil {
		return err
	}
	return bolt.Set(keySegments, raw)
}

// removeCopy deletes segments that are no longer valid, and then clears segmentList.Moving. It syncs the deletion
// first. If a crash brought the segments back without that flag, the next start would take raft.db for an outdated
// copy.
func removeCopy(bolt raft.StableStore, dir string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if err := fsync.Dir(filepath.Dir(dir)); err != nil {
		return err
	}
	return writeSegmentList(bolt, segmentList{})
}

// moveToSegments moves the entries from bolt to new segments. The list of these segments stays in memory (hidden) until
// the copy is durable. Publishing the list in bolt then makes the segments the valid copy.
func moveToSegments(files *segmentFiles, bolt LogBackend, opts LogStoreOptions) (LogBackend, error) {
	if err := writeSegmentList(bolt, segmentList{Moving: true}); err != nil {
		return nil, err
	}
	if err := os.Mkdir(files.dir, 0o700); err != nil {
		return nil, err
	}
	files.hidden = true
	segments, err := openSegments(files, bolt, opts)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(files.dir))
	}
	moved, err := copyLog(segments, bolt)
	if err != nil {
		err = fmt.Errorf("move the raft log from raft.db to %s: %w", files.dir, err)
		return nil, errors.Join(err, segments.wal.Close(), os.RemoveAll(files.dir))
	}
	err = errors.Join(segments.Finish(), fsync.Dir(filepath.Dir(files.dir)))
	if err == nil {
		err = files.publish()
	}
	if err == nil {
		err = clearLog(bolt)
	}
	if err != nil {
		return nil, errors.Join(err, segments.wal.Close())
	}
	if moved > 0 {
		opts.Log.Info("moved the raft log", "entries", moved, "to", files.dir)
	}
	return segments, nil
}

// moveToBolt moves the entries from the segments to bolt. Storing an empty segment list makes bolt the valid copy.
func moveToBolt(bolt LogBackend, segments *segmentLog, opts LogStoreOptions) (LogBackend, error) {
	moved, err := copyLog(bolt, segments)
	if err != nil {
		err = fmt.Errorf("move the raft log from %s to raft.db: %w", segments.files.dir, err)
		return nil, errors.Join(err, segments.wal.Close())
	}
	err = errors.Join(writeSegmentList(bolt, segmentList{Moving: true}), segments.wal.Close())
	if err == nil {
		err = removeCopy(bolt, segments.files.dir)
	}
	if err != nil {
		return nil, err
	}
	opts.Log.Info("moved the raft log", "entries", moved, "to", "raft.db")
	return bolt, nil
}

// copyLog copies the log entries, and returns their number. If the log has a gap, it copies only the entries after the
// last gap, because a snapshot covers everything before a gap.
func copyLog(to, from raft.LogStore) (copied uint64, err error) {
	last, err := from.LastIndex()
	if err != nil || last == 0 {
		return 0, err
	}
	// Search backward for the first entry after the last gap.
	first := last
	for ; first > 1; first-- {
		if err := from.GetLog(first-1, new(raft.Log)); errors.Is(err, raft.ErrLogNotFound) {
			break
		} else if err != nil {
			return 0, err
		}
	}

	// Copy in batches of about moveBatch bytes.
	var batch []*raft.Log
	size := 0
	for i := first; i <= last; i++ {
		entry := new(raft.Log)
		if err := from.GetLog(i, entry); err != nil {
			return 0, err
		}
		batch = append(batch, entry)
		if size += len(entry.Data); size < moveBatch && i < last {
			continue
		}
		if err := to.StoreLogs(batch); err != nil {
			return 0, err
		}
		batch, size = nil, 0
	}
	return last - first + 1, nil
}

// clearLog removes all entries.
func clearLog(log raft.LogStore) error {
	for {
		first, err := log.FirstIndex()
		if err != nil || first == 0 {
			return err
		}
		if err := log.DeleteRange(first, first+deleteChunk-1); err != nil {
			return err
		}
	}
}
