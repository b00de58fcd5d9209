package raftlog

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"github.com/hadir-school/hadir/internal/advice"
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/internal/logs"
)

// This file stores the log entries with hashicorp/raft-wal, in append-only files called segments. Only the last
// segment, the tail, is written to. A segment's BaseIndex is the first entry in its file, and its MinIndex is the first
// entry that has not been deleted.
//
// Most of the code detects files that are missing or were replaced by outdated copies. A node must not start with such
// files, because it would have forgotten entries or votes that other nodes rely on.

// ErrLogIncomplete means that segments of the log are missing, damaged or older than their list in
// raft.db, or that raft.db is older than they are.
var ErrLogIncomplete = errors.New("raftlog: the raft log is incomplete")

// segmentSize is the disk space that each segment reserves. A node has at least one segment, and starting a new segment
// takes a few milliseconds.
const segmentSize = 4 << 20

// keySegments is the key of the segment list in raft.db. It decides where the entries are: in
// raft.db if the list is missing or empty, and otherwise in the segments.
var keySegments = []byte("hadir/segments")

// segmentList is the value of keySegments, as JSON.
type segmentList struct {
	types.PersistentState
	Last   uint64 // an index that the log has reached; updated for each segment, at startup and at shutdown
	Moving bool   // the entries are in raft.db, and any segment files are left over from a move
}

func (l *segmentList) tail() (tail types.SegmentInfo, ok bool) {
	if len(l.Segments) == 0 {
		return tail, false
	}
	return l.Segments[len(l.Segments)-1], true
}

// segmentLog is a LogBackend that stores the entries in segments, where a write needs one sync. It stores all other
// values in raft.db, where a write needs two syncs.
type segmentLog struct {
	raft.StableStore // raft.db
	files            *segmentFiles
	opts             LogStoreOptions
	closeBolt        func() error

	closing sync.RWMutex // guards wal, which panics if it is used during its Close
	wal     *wal.WAL
}

// openSegments opens the segments in files.dir, which must exist.
func openSegments(files *segmentFiles, bolt LogBackend, opts LogStoreOptions) (*segmentLog, error) {
	s := &segmentLog{StableStore: bolt, files: files, opts: opts, closeBolt: bolt.Close}
	return s, s.open()
}

func (s *segmentLog) open() error {
	w, err := wal.Open(s.files.dir, wal.WithSegmentFiler(s.files), wal.WithMetaStore(s.files),
		wal.WithSegmentSize(cmp.Or(s.opts.segmentSize, segmentSize)),
		wal.WithCodec(entryCodec{}), wal.WithLogger(logs.NewHCLog(s.opts.Log, "raft-wal")))
	switch {
	case errors.Is(err, ErrLogIncomplete):
		return err
	case isDamage(err):
		return incomplete(s.files.dir, "%v", err)
	case err != nil:
		return fmt.Errorf("raftlog: open the raft log in %s: %w", s.files.dir, err)
	}
	s.wal = w
	return nil
}

// reopen closes and opens the segments like a restart, which removes deleted entries from their files.
func (s *segmentLog) reopen() error {
	s.closing.Lock()
	defer s.closing.Unlock()
	if err := s.wal.Close(); err != nil {
		return err
	}
	return s.open()
}

// isDamage reports whether an error from reading the segments means missing or corrupt data, as opposed to an I/O
// error.
func isDamage(err error) bool {
	return slices.ContainsFunc([]error{fs.ErrNotExist, io.EOF, wal.ErrCorrupt, wal.ErrNotFound, ErrCorrupt},
		func(cause error) bool { return errors.Is(err, cause) })
}

// IsLost reports whether an error of this package means that the log, or a part of it, is missing or damaged.
func IsLost(err error) bool {
	return err != nil && (errors.Is(err, ErrLogIncomplete) || IsNotFound(err) || isDamage(err))
}

// advise adds the operator's remedy to ErrCorrupt, and returns any other error unchanged.
func advise(err error) error {
	if errors.Is(err, ErrCorrupt) {
		return fmt.Errorf("%w: %s", err, advice.LostLog)
	}
	return err
}

// incomplete returns ErrLogIncomplete with a cause, and with advice for the operator.
func incomplete(dir, format string, args ...any) error {
	return fmt.Errorf("%w: %s: put back %s and raft.db if they were moved, else %s",
		ErrLogIncomplete, fmt.Sprintf(format, args...), filepath.Base(dir), advice.LostLog)
}

// FirstIndex implements raft.LogStore.
func (s *segmentLog) FirstIndex() (uint64, error) {
	s.closing.RLock()
	defer s.closing.RUnlock()
	return s.wal.FirstIndex()
}

// LastIndex implements raft.LogStore.
func (s *segmentLog) LastIndex() (uint64, error) {
	s.closing.RLock()
	defer s.closing.RUnlock()
	return s.wal.LastIndex()
}

// DeleteRange implements raft.LogStore. It blocks reads, because raft-wal may close a file that a read is still using.
func (s *segmentLog) DeleteRange(lo, hi uint64) error {
	s.closing.Lock()
	defer s.closing.Unlock()
	return s.wal.DeleteRange(lo, hi)
}

// GetLog implements raft.LogStore. raft-wal returns deleted entries until their segment is deleted.
func (s *segmentLog) GetLog(index uint64, entry *raft.Log) error {
	s.closing.RLock()
	defer s.closing.RUnlock()
	first, err := s.wal.FirstIndex()
	if err != nil {
		return err
	}
	if index < first {
		return raft.ErrLogNotFound
	}
	return s.wal.GetLog(index, entry)
}

// StoreLog implements raft.LogStore.
func (s *segmentLog) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// StoreLogs implements raft.LogStore. raft-wal cannot store a gap, so LogStore.store deletes the entries before a gap.
func (s *segmentLog) StoreLogs(logs []*raft.Log) error {
	s.closing.RLock()
	defer s.closing.RUnlock()
	if err := s.wal.StoreLogs(logs); err != nil {
		return cmp.Or(s.files.failure(), err) // raft-wal creates segments in the background
	}
	return s.files.reached(logs[len(logs)-1].Index, false)
}

// Set implements raft.StableStore. It fails after a failure in the background.
func (s *segmentLog) Set(key, val []byte) error {
	if err := s.files.failure(); err != nil {
		return err
	}
	return s.StableStore.Set(key, val)
}

// Finish records the end of the log, before Close.
func (s *segmentLog) Finish() error {
	last, err := s.LastIndex()
	if err != nil {
		return err
	}
	return s.files.reached(last, true)
}

// Close implements io.Closer.
func (s *segmentLog) Close() error {
	s.closing.Lock()
	defer s.closing.Unlock()
	return errors.Join(s.wal.Close(), s.closeBolt())
}

// segmentFiles manages the segment files and their list for raft-wal. raft-wal would store the list in a database of
// its own. Storing it in raft.db lets a start detect that either raft.db or the segment directory is missing or
// outdated.
type segmentFiles struct {
	types.SegmentFiler
	dir      string
	stable   raft.StableStore
	readOnly bool

	mu     sync.Mutex
	list   segmentList
	hidden bool  // during a move: the list is kept in memory until publish
	failed error // the first failed write, which makes all later writes fail
}

func newSegmentFiles(dir string, stable raft.StableStore) *segmentFiles {
	return &segmentFiles{SegmentFiler: segment.NewFiler(dir, walfs.New()), dir: dir, stable: stable}
}

// reached records in raft.db that the log contains the entry last. That costs two syncs, so unless always is true, it
// happens only at the first write to each segment. This is enough to tell a lost segment from an empty segment that a
// crash kept from being created.
func (f *segmentFiles) reached(last uint64, always bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	tail, _ := f.list.tail()
	// Skip the write if raft.db already records this entry, or if it records any entry of the tail and that is enough.
	if last <= f.list.Last || (!always && f.list.Last >= tail.BaseIndex) {
		return nil
	}
	next := f.list
	next.Last = last
	return f.save(next)
}

// publish writes the hidden list to raft.db. From then on, the segments are the valid copy of the log.
func (f *segmentFiles) publish() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hidden = false
	return f.save(f.list)
}

// save makes list the current list. It also writes it to raft.db, unless the list is hidden or the log is read-only.
func (f *segmentFiles) save(list segmentList) error {
	if !f.hidden && !f.readOnly && f.failed == nil {
		f.failed = writeSegmentList(f.stable, list)
	}
	if f.failed == nil {
		f.list = list
	}
	return f.failed
}

func (f *segmentFiles) failure() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.failed
}

// Load implements types.MetaStore. It checks that the files match the list. It then copies the tail's entries to a new
// segment, for four reasons:
//
//   - An earlier copy of raft.db or of the segment directory lacks the new segment, and can thus be refused.
//   - The entries that a killed process has written may not be on disk yet.
//   - A torn write can leave bytes after the last entry, which raft-wal may mistake for entries after the next crash.
//   - raft-wal never writes again if the process ended just when the tail was full.
//
// Load also rewrites the first segment if it contains deleted entries, so that their data leaves the disk.
func (f *segmentFiles) Load(string) (types.PersistentState, error) {
	tail, exists := f.list.tail()
	if !exists {
		return f.list.PersistentState, nil
	}
	entries, err := f.check(tail)
	if err != nil || f.readOnly {
		return f.list.PersistentState, err
	}
	if err = f.renew(len(f.list.Segments)-1, entries[tail.MinIndex-tail.BaseIndex:]); err == nil {
		err = f.trimFirst()
	}
	return f.list.PersistentState, err
}

// trimFirst replaces the first segment if it begins with deleted entries.
func (f *segmentFiles) trimFirst() error {
	first := f.list.Segments[0]
	if first.MinIndex == first.BaseIndex {
		return nil
	}
	r, err := f.Open(first)
	if err != nil {
		return err
	}
	entries, err := readEntries(r, first.MinIndex, first.MaxIndex)
	if err != nil {
		return err
	}
	return f.renew(0, entries)
}

// check returns the entries of the tail. It returns an error if the files or the list are damaged, missing or outdated.
// It changes nothing, so an operator can still put the correct files back.
func (f *segmentFiles) check(tail types.SegmentInfo) ([]types.LogEntry, error) {
	files, err := f.List()
	if err != nil {
		return nil, err
	}
	for id := range files {
		if id >= f.list.NextSegmentID { // the list has each segment before its file exists
			return nil, incomplete(f.dir, "raft.db is an old copy without the latest votes")
		}
	}

	// Each segment before the tail must contain its last entry.
	var last []types.LogEntry
	for _, info := range f.list.Segments[:len(f.list.Segments)-1] {
		r, err := f.Open(info)
		if err != nil {
			return nil, err
		}
		if last, err = readEntries(r, info.MaxIndex, info.MaxIndex); err != nil {
			return nil, err
		}
	}

	// The tail must reach the last entry that raft.db records, and must include the entries that it lists as deleted.
	var entries []types.LogEntry
	reached := max(f.list.Last, tail.MinIndex-1)
	tail.MinIndex = tail.BaseIndex // Read the deleted entries, too, so that entries starts at BaseIndex.
	r, err := f.RecoverTail(tail)
	if err == nil {
		entries, err = readEntries(r, tail.BaseIndex, r.LastIndex())
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // A crash may have kept an empty tail from being created.
		return nil, err
	}
	if end := tail.BaseIndex + uint64(len(entries)) - 1; end < reached {
		return nil, incomplete(f.dir, "it ends at entry %d and had entry %d", end, reached)
	}
	if last = append(last, entries...); len(last) == 0 {
		return nil, nil
	}
	return entries, f.checkTerm(last[len(last)-1])
}

// checkTerm returns ErrLogIncomplete if the term in raft.db is lower than the term of the last entry. Raft stores a
// term before any entry of that term, so raft.db must then be an outdated copy.
func (f *segmentFiles) checkTerm(last types.LogEntry) error {
	var entry raft.Log
	if err := (entryCodec{}).Decode(last.Data, &entry); err != nil {
		return fmt.Errorf("entry %d: %w", last.Index, err)
	}
	raw, err := f.stable.Get(KeyTerm)
	if err != nil && !IsNotFound(err) {
		return fmt.Errorf("read raft.db: %w", err)
	}
	if term, _ := decodeUint64(raw); entry.Term > term { // Raft reports a malformed term later.
		return incomplete(f.dir, "raft.db is an old copy without the latest votes")
	}
	return nil
}

// readEntries reads entries of a segment and closes it.
func readEntries(r types.SegmentReader, from, to uint64) (entries []types.LogEntry, err error) {
	defer func() { err = errors.Join(err, r.Close()) }()
	for i := from; i <= to; i++ {
		raw, err := r.GetLog(i)
		if err != nil {
			return nil, err
		}
		entries = append(entries, types.LogEntry{Index: i, Data: bytes.Clone(raw.Bs)})
		if err := raw.Close(); err != nil {
			return nil, err
		}
	}
	return entries, nil
}

// renew replaces segment i with a new file that contains the given entries, which must begin at the segment's MinIndex.
func (f *segmentFiles) renew(i int, entries []types.LogEntry) error {
	// Reserve the id in raft.db before the file exists. Otherwise, after a crash, check would take raft.db for an old
	// copy.
	next, info := f.list, f.list.Segments[i]
	info.ID, info.BaseIndex = next.NextSegmentID, info.MinIndex
	next.NextSegmentID++
	if err := f.save(next); err != nil {
		return err
	}

	// Write the new file. Any segment but the tail is sealed, which closes it for appends.
	file, size := info, 64 // 64 bytes cover the file's header and closing frames
	for _, e := range entries {
		size += len(e.Data) + 20 // with its frame, padding and position
	}
	file.SizeLimit = max(file.SizeLimit, uint32(size)) // The entries must not fill the segment.
	w, err := f.Create(file)
	if err != nil {
		return err
	}
	err = w.Append(entries)
	if i == len(next.Segments)-1 {
		next.Last = info.BaseIndex + uint64(len(entries)) - 1
	} else if err == nil {
		info.IndexStart, err = w.ForceSeal()
	}
	if err := errors.Join(err, w.Close(), fsync.Dir(f.dir)); err != nil {
		return err
	}

	// Switch the list to the new file.
	next.Segments = slices.Clone(next.Segments)
	next.Segments[i] = info
	return f.save(next)
}

// CommitState implements types.MetaStore. It stores raft-wal's list of segments, with an index that the log has
// reached.
func (f *segmentFiles) CommitState(state types.PersistentState) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range state.Segments {
		state.Segments[i].Codec = entryCodecID // raft-wal always records its default codec.
	}
	next := segmentList{PersistentState: state}
	before, exists := f.list.tail()
	tail, _ := next.tail()
	switch {
	case exists && before.ID == tail.ID: // The tail is the same, so the recorded index still holds.
		next.Last = f.list.Last
	case len(state.Segments) > 1: // A new tail begins right after the last entry.
		next.Last = tail.BaseIndex - 1
	}
	return f.save(next)
}

// GetStable implements types.MetaStore. Only StableStore of a WAL would call it.
func (f *segmentFiles) GetStable([]byte) ([]byte, error) { return nil, errors.ErrUnsupported }

// SetStable implements types.MetaStore.
func (f *segmentFiles) SetStable([]byte, []byte) error { return errors.ErrUnsupported }

// Close implements types.MetaStore.
func (f *segmentFiles) Close() error { return nil }

// Create implements types.SegmentFiler.
func (f *segmentFiles) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	if f.readOnly {
		return createUnlinked(info)
	}
	info.Codec = entryCodecID
	w, err := f.SegmentFiler.Create(info)
	if err == nil {
		err = os.Chmod(filepath.Join(f.dir, segment.FileName(info)), 0o600)
	}
	if err != nil {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.failed = cmp.Or(f.failed, err)
		return nil, err
	}
	return w, nil
}

// createUnlinked creates an empty segment in a temporary directory, and deletes that directory at once. raft-wal needs
// a tail even if the log is only inspected, and an inspection must not change the data directory.
func createUnlinked(info types.SegmentInfo) (w types.SegmentWriter, err error) {
	dir, err := os.MkdirTemp("", "hadir-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	return segment.NewFiler(dir, walfs.New()).Create(info)
}

// Delete implements types.SegmentFiler. It does not sync the directory, because all writes would wait
// for that. If a crash brings the file back, the next start deletes it again.
func (f *segmentFiles) Delete(baseIndex, id uint64) error {
	if f.readOnly {
		return nil
	}
	return os.Remove(filepath.Join(f.dir, segment.FileName(types.SegmentInfo{BaseIndex: baseIndex, ID: id})))
}

// entryCodec adds a checksum to each entry. raft-wal checks only the last write of a segment.
type entryCodec struct{}

const entryCodecID = wal.FirstExternalCodecID

// ID implements wal.Codec.
func (entryCodec) ID() uint64 { return entryCodecID }

// Encode implements wal.Codec: the form of wal.BinaryCodec | crc32c u32 big endian.
func (entryCodec) Encode(l *raft.Log, w io.Writer) error {
	sum := crc32.New(castagnoli)
	if err := new(wal.BinaryCodec).Encode(l, io.MultiWriter(w, sum)); err != nil {
		return err
	}
	_, err := w.Write(binary.BigEndian.AppendUint32(nil, sum.Sum32()))
	return err
}

// Decode implements wal.Codec.
func (entryCodec) Decode(b []byte, l *raft.Log) error {
	end := len(b) - crc32.Size
	if end < 0 || checksum(b[:end]) != binary.BigEndian.Uint32(b[end:]) {
		return fmt.Errorf("%w: checksum of an entry", ErrCorrupt)
	}
	return new(wal.BinaryCodec).Decode(b[:end], l)
}
