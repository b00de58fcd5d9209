package raftlog

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/scratch"
)

// everyStore are the two places for the entries, as LogStoreOptions.Bolt.
var everyStore = map[string]bool{"wal": false, "boltdb": true}

// smallSegment has room for a few of the entries of newEntries.
const smallSegment = 4096

func newEntries(term, from, to uint64) (out []*raft.Log) {
	for i := from; i <= to; i++ {
		out = append(out, &raft.Log{Index: i, Term: term, Data: bytes.Repeat([]byte{byte(i)}, 1000)})
	}
	return out
}

// logOf returns the first index after the last gap of a log, and the term of each entry from there.
func logOf(t *testing.T, log raft.LogStore) string {
	t.Helper()
	last, err := log.LastIndex()
	if err != nil {
		t.Fatal(err)
	}
	terms := ""
	i := last
	for ; i > 0; i-- {
		var e raft.Log
		if err := log.GetLog(i, &e); errors.Is(err, raft.ErrLogNotFound) {
			break
		} else if err != nil {
			t.Fatalf("entry %d: %v", i, err)
		}
		if want := newEntries(e.Term, i, i)[0]; e.Index != i || !bytes.Equal(e.Data, want.Data) {
			t.Fatalf("entry %d has other data", i)
		}
		terms = fmt.Sprint(" ", e.Term) + terms
	}
	return fmt.Sprint(i+1, ":", terms)
}

// observedBolt is a bbolt file that calls a function before and after each write. All changes of the
// segments, other than new entries, have a write to it.
type observedBolt struct {
	LogBackend
	mu sync.Mutex
	at func()
}

func (b *observedBolt) write(f func() error) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.at()
	err := f()
	b.at()
	return err
}

func (b *observedBolt) Set(k, v []byte) error {
	return b.write(func() error { return b.LogBackend.Set(k, v) })
}
func (b *observedBolt) StoreLogs(l []*raft.Log) error {
	return b.write(func() error { return b.LogBackend.StoreLogs(l) })
}

func (b *observedBolt) DeleteRange(lo, hi uint64) error {
	return b.write(func() error { return b.LogBackend.DeleteRange(lo, hi) })
}

func boltFile(dir string) string { return filepath.Join(dir, "raft.db") }

// copyDir copies a directory. A file may disappear meanwhile.
func copyDir(t *testing.T, from, to string) {
	t.Helper()
	err := filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(to, strings.TrimPrefix(path, from))
		if d.IsDir() {
			return os.MkdirAll(target, 0o700)
		}
		content, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return errors.Join(err, os.WriteFile(target, content, 0o600))
	})
	if err != nil {
		t.Fatal(err)
	}
}

func smallOptions(t *testing.T, bolt bool) LogStoreOptions {
	return LogStoreOptions{Clock: clock.System{}, Halt: func(err error) { t.Errorf("halted: %v", err) }, Bolt: bolt, segmentSize: smallSegment}
}

// TestCrashKeepsTheLog copies the files before and after each write, as a crash would leave them,
// and opens the copies as the next start would: in the same place or in the other one.
func TestCrashKeepsTheLog(t *testing.T) {
	const empty = "1:"
	steps := []struct {
		name string
		run  func(raft.LogStore) error
		mid  string // a third state that a crash may leave
	}{
		{name: "append", run: func(s raft.LogStore) error { return s.StoreLogs(newEntries(1, 1, 2)) }},
		{name: "append beyond a segment", run: func(s raft.LogStore) error { return s.StoreLogs(newEntries(1, 3, 9)) }},
		{name: "append", run: func(s raft.LogStore) error { return s.StoreLogs(newEntries(2, 10, 10)) }},
		{name: "delete a tail", run: func(s raft.LogStore) error { return s.DeleteRange(8, 10) }},
		{name: "append in its place", run: func(s raft.LogStore) error { return s.StoreLogs(newEntries(3, 8, 11)) }},
		{name: "delete a head", run: func(s raft.LogStore) error { return s.DeleteRange(1, 5) }},
		{name: "purge", run: func(s raft.LogStore) error { return s.(*LogStore).Purge(7) }},
		{name: "delete everything", run: func(s raft.LogStore) error { return s.DeleteRange(1, 11) }},
		{name: "append to an empty log", run: func(s raft.LogStore) error { return s.StoreLogs(newEntries(4, 100, 107)) }},
		{name: "append after a gap", run: func(s raft.LogStore) error { return s.StoreLogs(newEntries(5, 1<<20, 1<<20+6)) }, mid: empty},
	}
	for name, inBolt := range everyStore {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root := scratch.Dir(t)
			dir := filepath.Join(root, "data")
			if err := os.Mkdir(dir, 0o700); err != nil {
				t.Fatal(err)
			}
			copies := 0
			crash := func() {
				copyDir(t, dir, filepath.Join(root, fmt.Sprint("crash", copies)))
				copies++
			}
			// start opens the log, as OpenLogStore does, and lets it crash at each write.
			start := func(inBolt bool) *LogStore {
				bolt, err := openBolt(filepath.Join(dir, "raft.db"), false)
				if err != nil {
					t.Fatal(err)
				}
				opts := smallOptions(t, inBolt)
				if err := opts.check(); err != nil {
					t.Fatal(err)
				}
				backend, err := placeEntries(&observedBolt{LogBackend: bolt, at: crash}, segmentDir(boltFile(dir)), opts)
				if err != nil {
					t.Fatal(err)
				}
				s, err := newLogStore(backend, opts)
				if err != nil {
					t.Fatal(err)
				}
				return s
			}
			check := func(s *LogStore, step string, allowed ...string) {
				t.Helper()
				last, err := s.LastIndex()
				if err == nil {
					err = s.backend.DeleteRange(last+1, last+1) // waits until raft-wal has created the next segment
				}
				if err != nil {
					t.Fatal(err)
				}
				crash()
				for i := range copies {
					at := filepath.Join(root, fmt.Sprint("crash", i))
					for _, next := range []bool{inBolt, !inBolt, inBolt} {
						s, err := OpenLogStore(boltFile(at), smallOptions(t, next))
						if err != nil {
							t.Fatalf("%s, crash %d: %v", step, i, err)
						}
						got := logOf(t, s)
						if !slices.Contains(allowed, got) {
							t.Fatalf("%s, crash %d: the log is %s, want one of %q", step, i, got, allowed)
						}
						last, _ := s.LastIndex()
						if err := errors.Join(s.StoreLogs(newEntries(9, last+1, last+5)), s.DeleteRange(last+1, last+5), s.Close()); err != nil {
							t.Fatalf("%s, crash %d: write: %v", step, i, err)
						}
					}
					if err := os.RemoveAll(at); err != nil {
						t.Fatal(err)
					}
				}
				copies = 0
			}
			s := start(inBolt)
			if err := s.SetUint64(KeyTerm, 9); err != nil {
				t.Fatal(err)
			}
			before := logOf(t, s)
			check(s, "create", before)
			for _, step := range steps {
				if err := step.run(s); err != nil {
					t.Fatalf("%s: %v", step.name, err)
				}
				after := logOf(t, s)
				check(s, step.name, before, after, cmp.Or(step.mid, after))
				before = after
			}
			for _, next := range []bool{!inBolt, inBolt} {
				if err := s.Close(); err != nil {
					t.Fatal(err)
				}
				s = start(next)
				check(s, "move", before)
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// TestMissingSegmentsAreRefused starts with parts of a log that are missing or older than the rest.
// The refused starts change nothing that is needed after the right files were put back.
func TestMissingSegmentsAreRefused(t *testing.T) {
	segments := func(dir string) string { return segmentDir(boltFile(dir)) }
	for name, damage := range map[string]func(dir, older string) error{
		"no directory": func(dir, _ string) error { return os.RemoveAll(segments(dir)) },
		"an empty directory": func(dir, _ string) error {
			return errors.Join(os.RemoveAll(segments(dir)), os.Mkdir(segments(dir), 0o700))
		},
		"an older directory": func(dir, older string) error {
			return errors.Join(os.RemoveAll(segments(dir)), os.Rename(segments(older), segments(dir)))
		},
		"shortened segments": func(dir, _ string) error {
			files, err := filepath.Glob(filepath.Join(segments(dir), "*.wal"))
			for _, f := range files {
				err = errors.Join(err, os.Truncate(f, 100))
			}
			return err
		},
		"no raft.db":       func(dir, _ string) error { return os.Remove(boltFile(dir)) },
		"an older raft.db": func(dir, older string) error { return os.Rename(boltFile(older), boltFile(dir)) },
	} {
		for _, more := range []uint64{0, 1, 10} { // only a vote, entries in the same segment, and in others
			t.Run(fmt.Sprint(name, ", entries: ", more), func(t *testing.T) {
				t.Parallel()
				root := scratch.Dir(t)
				dir, older, kept := filepath.Join(root, "data"), filepath.Join(root, "older"), filepath.Join(root, "kept")
				if err := os.Mkdir(dir, 0o700); err != nil {
					t.Fatal(err)
				}
				want := ""
				for term, copied := range []string{older, kept} {
					s, err := OpenLogStore(boltFile(dir), smallOptions(t, false))
					if err != nil {
						t.Fatal(err)
					}
					last, _ := s.LastIndex()
					err = s.SetUint64(KeyTerm, uint64(term)+1)
					if n := max(more, 1-min(last, 1)); n > 0 {
						err = errors.Join(err, s.StoreLogs(newEntries(uint64(term)+1, last+1, last+n)))
					}
					want = logOf(t, s)
					last, _ = s.LastIndex()
					err = errors.Join(err, s.backend.DeleteRange(last+1, last+1)) // waits until raft-wal has created the next segment
					if err := errors.Join(err, s.backend.Close()); err != nil {   // like a crash
						t.Fatal(err)
					}
					copyDir(t, dir, copied)
				}
				if err := damage(dir, older); err != nil {
					t.Fatal(err)
				}
				for _, bolt := range []bool{false, true, false} {
					s, err := OpenLogStore(boltFile(dir), smallOptions(t, bolt))
					if !errors.Is(err, ErrLogIncomplete) || strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), "put back") {
						t.Fatalf("opened: %v, %v", s, err)
					}
				}
				// Only what was missing or replaced is put back.
				part := boltFile
				if !strings.Contains(name, "raft.db") {
					part = segments
				}
				if err := errors.Join(os.RemoveAll(part(dir)), os.Rename(part(kept), part(dir))); err != nil {
					t.Fatal(err)
				}
				s, err := OpenLogStore(boltFile(dir), smallOptions(t, false))
				if err != nil {
					t.Fatal(err)
				}
				if got := logOf(t, s); got != want {
					t.Errorf("the log is %s, want %s", got, want)
				}
				if err := s.Close(); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

// TestOlderTermIsRefused puts back a copy of raft.db that was made while the node ran.
func TestOlderTermIsRefused(t *testing.T) {
	path, h := boltFile(scratch.Dir(t)), newHaltRecorder()
	s := openTemp(t, path, h, false)
	if err := errors.Join(s.SetUint64(KeyTerm, 1), s.StoreLogs(newEntries(1, 1, 1))); err != nil {
		t.Fatal(err)
	}
	older, err := os.ReadFile(path)
	if err := errors.Join(err, s.SetUint64(KeyTerm, 2), s.StoreLogs(newEntries(2, 2, 2)), s.Close()); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, older, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenLogStore(path, smallOptions(t, false)); !errors.Is(err, ErrLogIncomplete) {
		t.Errorf("opened: %v", err)
	}
}

// TestShortenedSegmentIsRefused cuts the end of the log of a stopped node, as an incomplete copy does.
func TestShortenedSegmentIsRefused(t *testing.T) {
	path, h := boltFile(scratch.Dir(t)), newHaltRecorder()
	s := openTemp(t, path, h, false)
	if err := errors.Join(s.StoreLogs(newEntries(0, 1, 2)), s.StoreLogs(newEntries(0, 3, 3)), s.Close()); err != nil {
		t.Fatal(err)
	}
	name, content := onlySegment(t, path)
	if err := os.Truncate(name, int64(bytes.Index(content, newEntries(0, 3, 3)[0].Data))); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenLogStore(path, smallOptions(t, false)); !errors.Is(err, ErrLogIncomplete) {
		t.Errorf("opened: %v", err)
	}
}

// TestTornWritesAreForgotten lets two crashes in a row tear the last write. The second one is a little
// shorter than the first entry of the first one, whose other entries are then behind it.
func TestTornWritesAreForgotten(t *testing.T) {
	path, h := boltFile(scratch.Dir(t)), newHaltRecorder()
	shorter := newEntries(0, 3, 3)
	shorter[0].Data = shorter[0].Data[8:]
	for _, crash := range []struct {
		write []*raft.Log
		lost  int // from this byte of the first entry; its frame has 13 bytes before
	}{{newEntries(0, 1, 2), 1000}, {newEntries(0, 3, 5), -13}, {shorter, 100}} {
		s := openTemp(t, path, h, false)
		if err := errors.Join(s.StoreLogs(crash.write), s.backend.Close()); err != nil {
			t.Fatal(err)
		}
		name, content := onlySegment(t, path)
		at := bytes.Index(content, crash.write[0].Data)
		clear(content[at+crash.lost : at+max(crash.lost, 500)])
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := openTemp(t, path, h, false)
	if got := logOf(t, s); got != "1: 0 0" {
		t.Errorf("the log is %s", got)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

func onlySegment(t *testing.T, path string) (name string, content []byte) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(segmentDir(path), "*"))
	if err != nil || len(names) != 1 {
		t.Fatalf("segments: %v, %v", names, err)
	}
	if content, err = os.ReadFile(names[0]); err != nil {
		t.Fatal(err)
	}
	return names[0], content
}

// TestDamagedEntryHalts changes one byte in the middle of a segment.
func TestDamagedEntryHalts(t *testing.T) {
	path, h := boltFile(scratch.Dir(t)), newHaltRecorder()
	s := openTemp(t, path, h, false)
	if err := errors.Join(s.StoreLogs(newEntries(0, 1, 3)), s.StoreLogs(newEntries(0, 4, 6)), s.Close()); err != nil {
		t.Fatal(err)
	}
	name, content := onlySegment(t, path)
	content[bytes.Index(content, newEntries(0, 2, 2)[0].Data)+500]++
	if err := os.WriteFile(name, content, 0o600); err != nil {
		t.Fatal(err)
	}
	s = openTemp(t, path, h, false)
	defer s.Close() //nolint:errcheck // test
	if err := s.GetLog(3, new(raft.Log)); err != nil {
		t.Errorf("another entry: %v", err)
	}
	if err := s.GetLog(2, new(raft.Log)); !errors.Is(err, ErrCorrupt) || len(h.all()) != 1 {
		t.Errorf("a damaged entry: %v, halts %v", err, h.all())
	}
}

// TestFailureBetweenSegmentsHalts makes the write of the segment list fail, which raft-wal does in
// the background. Whatever comes next must fail, even if the disk works again.
func TestFailureBetweenSegmentsHalts(t *testing.T) {
	for name, next := range map[string]func(*LogStore) error{
		"append":        func(s *LogStore) error { return s.StoreLogs(newEntries(0, 6, 6)) },
		"delete a head": func(s *LogStore) error { return s.DeleteRange(1, 2) },
		"term":          func(s *LogStore) error { return s.SetUint64(KeyTerm, 1) },
	} {
		t.Run(name, func(t *testing.T) {
			path, h, full := boltFile(scratch.Dir(t)), newHaltRecorder(), false
			bolt, err := openBolt(path, false)
			if err != nil {
				t.Fatal(err)
			}
			opts := smallOptions(t, false)
			opts.Halt = h.halt
			if err := opts.check(); err != nil {
				t.Fatal(err)
			}
			backend, err := placeEntries(&fullBolt{bolt, &full}, segmentDir(path), opts)
			if err != nil {
				t.Fatal(err)
			}
			s, err := newLogStore(backend, opts)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close() //nolint:errcheck // test
			if err := s.StoreLogs(newEntries(0, 1, 1)); err != nil {
				t.Fatal(err)
			}
			full = true
			if err := s.StoreLogs(newEntries(0, 2, 5)); err != nil {
				t.Fatal(err)
			}
			eventually(t, "failure", func() bool { return backend.(*segmentLog).files.failure() != nil })
			full = false
			if err := next(s); !errors.Is(err, syscall.ENOSPC) || !errors.Is(err, ErrHalted) || len(h.all()) != 1 {
				t.Errorf("%v, halts %v", err, h.all())
			}
		})
	}
}

// fullBolt is a bbolt file that cannot grow.
type fullBolt struct {
	LogBackend
	full *bool
}

func (b *fullBolt) Set(k, v []byte) error {
	if *b.full {
		return syscall.ENOSPC
	}
	return b.LogBackend.Set(k, v)
}

func TestPurgeRemovesEntriesFromTheSegments(t *testing.T) {
	t.Parallel()
	const last = 10 // two full segments and a part of one
	for before := uint64(2); before <= last+1; before++ {
		path := boltFile(scratch.Dir(t))
		s, err := OpenLogStore(path, smallOptions(t, false))
		if err != nil {
			t.Fatal(err)
		}
		err = s.SetUint64(KeyTerm, 1)
		for _, e := range newEntries(1, 1, last) {
			err = errors.Join(err, s.StoreLog(e))
		}
		appended := make(chan error)
		go func() { appended <- s.StoreLogs(newEntries(1, last+1, last+1)) }()
		err = errors.Join(err, s.Purge(before), <-appended)
		if got, want := logOf(t, s), fmt.Sprint(before, ":", strings.Repeat(" 1", int(last+2-before))); got != want {
			t.Errorf("the log is %s, want %s", got, want)
		}
		if err := errors.Join(err, s.Close()); err != nil {
			t.Fatal(err)
		}
		for _, e := range newEntries(1, 1, last) {
			if files := scratch.Grep(t, segmentDir(path), e.Data); (len(files) > 0) != (e.Index >= before) {
				t.Errorf("purged before %d: entry %d is in %v", before, e.Index, files)
			}
		}
	}
}

// pausingFiler calls a function once, before the next read of an entry from a segment that it has created.
type pausingFiler struct {
	types.SegmentFiler
	beforeRead atomic.Pointer[func()]
}

type pausingSegment struct {
	types.SegmentWriter
	filer *pausingFiler
}

func (f *pausingFiler) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	w, err := f.SegmentFiler.Create(info)
	return pausingSegment{w, f}, err
}

func (s pausingSegment) GetLog(index uint64) (*types.PooledBuffer, error) {
	if pause := s.filer.beforeRead.Swap(nil); pause != nil {
		(*pause)()
	}
	return s.SegmentWriter.GetLog(index)
}

// raft-wal closes a deleted segment without regard to readers that began before an earlier change of the segments.
func TestReadBesideDeletionsDoesNotHalt(t *testing.T) {
	s, err := OpenLogStore(boltFile(scratch.Dir(t)), smallOptions(t, false))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // test
	segments := s.backend.(*segmentLog)
	filer := &pausingFiler{SegmentFiler: segments.files.SegmentFiler}
	segments.files.SegmentFiler = filer
	if err := s.StoreLogs(newEntries(1, 11, 13)); err != nil { // an empty log gets a new segment
		t.Fatal(err)
	}

	deleted := make(chan error, 1)
	filer.beforeRead.Store(new(func() {
		go func() { deleted <- errors.Join(segments.DeleteRange(11, 11), segments.DeleteRange(12, 13)) }()
		eventually(t, "the deletions have ended or wait", func() bool {
			if !segments.closing.TryRLock() {
				return true
			}
			segments.closing.RUnlock()
			return len(deleted) > 0
		})
	}))
	if err := errors.Join(s.disk.GetLog(12, new(raft.Log)), <-deleted); err != nil {
		t.Error(err)
	}
}

// Entries before a gap may never have been committed. As a leader, the node would send them to others.
func TestEntriesAfterAGapReplaceTheLog(t *testing.T) {
	for name, bolt := range everyStore {
		t.Run(name, func(t *testing.T) {
			s, err := OpenLogStore(boltFile(t.TempDir()), smallOptions(t, bolt))
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close() //nolint:errcheck // test
			if err := errors.Join(s.StoreLogs(newEntries(1, 1, 5)), s.StoreLogs(newEntries(2, 11, 12))); err != nil {
				t.Fatal(err)
			}
			if err := s.GetLog(5, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) {
				t.Errorf("an entry before the gap: %v", err)
			}
			if got := logOf(t, s); got != "11: 2 2" {
				t.Errorf("the log is %s", got)
			}
		})
	}
}
