package raftlog

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/hadir-school/hadir/internal/clock"
)

const (
	// DefaultStallAfter is the default of LogStoreOptions.StallAfter.
	DefaultStallAfter = 2 * time.Second

	logCacheEntries = 512
	// deleteChunk keeps each transaction of a long DeleteRange far below the limit of the watchdog.
	// Deleting a million entries at once takes seconds on a slow disk, and the node would halt
	// again after each restart.
	deleteChunk = 4096
)

// ErrForeignVote means that another program has written a vote to the store. Its term and candidate may stem from
// different votes, so it can be neither trusted nor ignored.
var ErrForeignVote = errors.New("raftlog: raft.db holds a vote written by another program")

// errVoteOrder means that raft stored a candidate without storing a term first.
var errVoteOrder = errors.New("raftlog: a vote without a term")

// LogBackend is the storage that a LogStore wraps: raft-boltdb's BoltStore, the segment files, or a fake in tests.
type LogBackend interface {
	raft.LogStore
	raft.StableStore
	io.Closer
}

// finisher is a LogBackend that writes something before it is closed, unless it has failed.
type finisher interface{ Finish() error }

// LogStoreOptions configure a LogStore. Fields without "optional" are required.
type LogStoreOptions struct {
	// Clock drives the watchdog and measures calls.
	Clock clock.Clock
	// Halt must end the process. It is called at most once, with the cause, from any goroutine,
	// possibly while a call to the disk still hangs. If it returns, the store remains unusable.
	Halt func(error)
	// Observe receives the duration of each call to the disk: store_logs, get_log, delete_range,
	// first_index, last_index, set, get, vote, open, purge. Optional. It is called concurrently and must
	// not block.
	Observe func(op string, d time.Duration)
	// StallAfter is how long a disk operation may take before the store halts, provided that Replaceable returns true.
	// The limit is longer after slow writes. Optional: DefaultStallAfter.
	StallAfter time.Duration
	// Replaceable reports whether the cluster could continue immediately without this node. While it returns false, an
	// operation may take 15 times StallAfter, so that a pause of shared storage does not halt every node. Optional:
	// always true.
	Replaceable func() bool
	// BeforeWrite is a hook for fault injection that is called before entries are written. If it returns an error, the
	// write fails and the store halts. Optional.
	BeforeWrite func() error
	// BeforeSet is a hook that is called before a term or a vote is written. It may block. Optional.
	BeforeSet func()
	// Overlap reports whether this node is the leader of several voters. StoreLogs then returns before the entries are
	// durable, and the caller must use AwaitStored; see overlap.go. Optional: never.
	Overlap func() bool
	// Bolt stores the entries in raft.db, which takes two syncs per write. By default they are stored in segment files,
	// which take one.
	Bolt bool
	// Log receives messages about file operations, such as moving the log. Optional.
	Log *slog.Logger

	segmentSize int // overrides the constant segmentSize in tests
}

// check validates the options and fills in the defaults.
func (o *LogStoreOptions) check() error {
	if o.Clock == nil || o.Halt == nil {
		return errors.New("raftlog: LogStoreOptions requires Clock and Halt")
	}
	if o.Observe == nil {
		o.Observe = func(string, time.Duration) {}
	}
	if o.Replaceable == nil {
		o.Replaceable = func() bool { return true }
	}
	if o.BeforeWrite == nil {
		o.BeforeWrite = func() error { return nil }
	}
	if o.BeforeSet == nil {
		o.BeforeSet = func() {}
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	o.StallAfter = cmp.Or(o.StallAfter, DefaultStallAfter)
	return nil
}

// LogStore implements raft.LogStore and raft.StableStore on top of a [LogBackend]. It halts the node when an operation
// fails or hangs, writes votes atomically, caches the newest entries, and deletes large ranges in batches.
//
// It does not implement raft.MonotonicLogStore, because Raft would then empty the store on InstallSnapshot without
// resetting its own last index. [LogStore.StoreLogs] handles gaps instead. Neither backend supports
// raft.CommitTrackingLogStore.
type LogStore struct {
	*disk
	logs       *raft.LogCache
	background atomic.Pointer[backgroundWrite] // nil if none is in progress

	mu      sync.Mutex
	voted   *vote   // the vote on disk; nil if this node has never voted
	pending *uint64 // term of a vote whose candidate is not stored yet
}

var (
	_ raft.LogStore    = (*LogStore)(nil)
	_ raft.StableStore = (*LogStore)(nil)
)

// KeyTerm is the key of raft's current term.
var KeyTerm = []byte("CurrentTerm")

// The two keys of raft that form one vote, and the key that holds both.
const (
	keyVoteTerm = "LastVoteTerm"
	keyVoteCand = "LastVoteCand"
	keyVote     = "hadir/vote"
)

// newLogStore wraps a backend and reads the last vote. It returns an error for invalid options. It also returns
// ErrCorrupt, ErrForeignVote and backend errors, which it passes to Halt as well.
func newLogStore(backend LogBackend, opts LogStoreOptions) (*LogStore, error) {
	if err := opts.check(); err != nil {
		return nil, err
	}
	s := &LogStore{disk: &disk{backend: backend, opts: opts, step: deleteChunk}}
	var err error
	if s.logs, err = raft.NewLogCache(logCacheEntries, s.disk); err != nil {
		return nil, fmt.Errorf("raftlog: log cache: %w", err)
	}
	if err := s.loadVote(); err != nil {
		return nil, err
	}
	return s, nil
}

// loadVote reads the last vote into s.voted. This store never writes raft's two separate vote keys, so if it finds only
// those, another program has written them.
func (s *LogStore) loadVote() error {
	raw, err := s.get([]byte(keyVote))
	switch {
	case err == nil:
		v, err := decodeVote(raw)
		if err != nil {
			return s.halt(err)
		}
		s.voted = &v
		return nil
	case !IsNotFound(err):
		return err
	}
	for _, key := range []string{keyVoteTerm, keyVoteCand} {
		if _, err := s.get([]byte(key)); err == nil {
			return s.halt(ErrForeignVote)
		} else if !IsNotFound(err) {
			return err
		}
	}
	return nil
}

// Written returns how many bytes of entries were stored since this store was opened.
func (s *LogStore) Written() uint64 { return s.written.Load() }

// Writes returns a counter that is incremented before and after each write of entries. It is odd during a write.
func (s *LogStore) Writes() uint64 { return s.writes.Load() }

// GetLog implements raft.LogStore. For a missing entry, it returns raft.ErrLogNotFound without halting the store.
func (s *LogStore) GetLog(index uint64, log *raft.Log) error {
	if err := s.err(); err != nil {
		return err // the cache would still have the entry
	}
	if entry := s.unstored(index); entry != nil {
		*log = *entry
		return nil
	}
	return s.logs.GetLog(index, log)
}

// StoreLog implements raft.LogStore.
func (s *LogStore) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// StoreLogs stores the entries in one transaction. They are durable when it returns nil, except with
// [LogStoreOptions.Overlap]. Only one goroutine at a time may call it.
func (s *LogStore) StoreLogs(logs []*raft.Log) error {
	if err := s.flush(); err != nil {
		return err
	}
	if !s.mayOverlap(logs) {
		return s.store(logs)
	}
	s.storeInBackground(logs)
	return nil
}

// store writes and syncs the entries.
//
// If the entries leave a gap, as they do after Raft has installed a snapshot, the older entries are deleted first. For
// example, storing entry 101 in a log that ends at 40 deletes everything up to 40. Those entries may never have been
// committed, and this node would replicate them if it became the leader.
func (s *LogStore) store(logs []*raft.Log) error {
	if len(logs) > 0 && logs[0].Index > 1 {
		prev := logs[0].Index - 1
		err := s.GetLog(prev, new(raft.Log)) // usually from the cache
		if err != nil && IsNotFound(err) {
			err = s.logs.DeleteRange(0, prev)
		}
		if err != nil {
			return err
		}
	}
	if err := s.logs.StoreLogs(logs); err != nil {
		return cmp.Or(s.err(), err) // the cache flattens errors to text
	}
	return nil
}

// DeleteRange deletes the entries from lo to hi, both included, in several transactions if there
// are many. A crash in between leaves no gap, see disk.DeleteRange.
func (s *LogStore) DeleteRange(lo, hi uint64) error {
	if err := s.flush(); err != nil {
		return err
	}
	return s.logs.DeleteRange(lo, hi)
}

// Purge deletes all entries below the index before, and erases their data from the segment files. A snapshot must cover
// these entries. Other calls block while Purge rewrites up to two segments. With [LogStoreOptions.Bolt], the data
// remains in the free pages of raft.db.
func (s *LogStore) Purge(before uint64) error {
	err := s.DeleteRange(0, before-1)
	if segments, ok := s.backend.(*segmentLog); ok && err == nil {
		err = s.run("purge", segments.reopen)
	}
	return err
}

// Set implements raft.StableStore. The candidate of a vote is stored together with its term, in one
// transaction.
func (s *LogStore) Set(key, val []byte) error {
	if err := s.flush(); err != nil {
		return err
	}
	if string(key) == keyVoteCand {
		return s.storeVote(val)
	}
	return s.set("set", key, val)
}

// SetUint64 implements raft.StableStore. The term of a vote stays in memory until its candidate is
// stored; the previous vote is valid until then.
func (s *LogStore) SetUint64(key []byte, val uint64) error {
	if string(key) == keyVoteTerm {
		if err := s.err(); err != nil {
			return err
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.pending = &val
		return nil
	}

	// Raft stores its term again whenever a candidate returns to its leader. The stored value is already durable.
	stored, err := s.get(key)
	if err == nil && bytes.Equal(stored, encodeUint64(val)) {
		return nil
	}
	return s.Set(key, encodeUint64(val)) // This also returns a failure of the read, which has halted the store.
}

// Get implements raft.StableStore. The error for an unknown key has the text "not found", which
// raft compares.
func (s *LogStore) Get(key []byte) ([]byte, error) {
	switch string(key) {
	case keyVoteCand:
		v, err := s.lastVote()
		if err != nil {
			return nil, err
		}
		return bytes.Clone(v.candidate), nil
	case keyVoteTerm:
		v, err := s.lastVote()
		if err != nil {
			return nil, err
		}
		return encodeUint64(v.term), nil
	default:
		return s.get(key)
	}
}

// GetUint64 implements raft.StableStore.
func (s *LogStore) GetUint64(key []byte) (uint64, error) {
	raw, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	n, err := decodeUint64(raw)
	if err != nil {
		return 0, s.halt(fmt.Errorf("key %q: %w", key, err))
	}
	return n, nil
}

func (s *LogStore) get(key []byte) (val []byte, err error) {
	err = s.run("get", func() error { val, err = s.backend.Get(key); return err })
	if err != nil {
		return nil, err
	}
	return val, nil
}

func (s *LogStore) lastVote() (vote, error) {
	if err := s.err(); err != nil {
		return vote{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.voted == nil {
		return vote{}, raftboltdb.ErrKeyNotFound
	}
	return *s.voted, nil
}

func (s *LogStore) storeVote(candidate []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.err(); err != nil {
		return err
	}
	if s.pending == nil {
		return s.halt(errVoteOrder)
	}
	v := vote{term: *s.pending, candidate: bytes.Clone(candidate)}
	if err := s.set("vote", []byte(keyVote), v.encode()); err != nil {
		return err
	}
	s.voted, s.pending = &v, nil
	return nil
}

// Close closes the backend. Later calls return ErrClosed. After a stall it
// returns the error that matches ErrHalted without closing the backend, because the stuck call may
// hold its locks. Close raft first.
func (s *LogStore) Close() error {
	failure := s.flush()
	if s.closed.Swap(true) {
		return nil
	}
	if errors.Is(failure, ErrStalled) {
		return failure
	}
	var err error
	if f, ok := s.backend.(finisher); ok && s.cause.Load() == nil {
		err = f.Finish()
	}
	if err := errors.Join(err, s.backend.Close()); err != nil {
		return fmt.Errorf("raftlog: close the raft log: %w", err)
	}
	return nil
}
