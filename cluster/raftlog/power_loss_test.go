package raftlog

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/hashicorp/raft"
	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/scratch"
)

// volatileDisk knows what is synced. At one write it makes an image of the disk after a power loss: each unsynced
// sector is old, new or garbage, a file that was never synced may be missing or empty, and a deleted one may be back.
// It assumes that the commits of raft.db are atomic.
type volatileDisk struct {
	types.VFS
	LogBackend
	t          *testing.T
	r          *rand.Rand
	dir, image string

	mu      sync.Mutex
	synced  map[string][]byte // by name of the segment
	left    int               // moments before and after writes until the power fails
	allowed []string          // logs that a power loss may leave now
	frozen  []string          // those at the power loss
}

// check may be called from any goroutine.
func (v *volatileDisk) check(err error) {
	v.t.Helper()
	if err != nil {
		v.t.Error(err)
	}
}

// segments returns the content of the segments in a data directory, by name.
func (v *volatileDisk) segments(dir string) map[string][]byte {
	paths, err := filepath.Glob(filepath.Join(segmentDir(boltFile(dir)), "*"))
	v.check(err)
	all := make(map[string][]byte)
	for _, path := range paths {
		all[filepath.Base(path)], err = os.ReadFile(path)
		v.check(err)
	}
	return all
}

// allow sets the logs that a power loss may leave, and reports whether it has happened.
func (v *volatileDisk) allow(logs ...string) (lost bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.allowed = logs
	return v.left <= 0
}

func (v *volatileDisk) write(f func() error) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.tick()
	defer v.tick()
	return f()
}

func (v *volatileDisk) tick() {
	if v.left--; v.left != 0 {
		return
	}
	v.frozen = v.allowed
	copyDir(v.t, v.dir, v.image)
	path := func(name string) string { return filepath.Join(segmentDir(boltFile(v.image)), name) }
	files := v.segments(v.image)
	for _, name := range slices.Sorted(maps.Keys(v.synced)) {
		if _, exists := files[name]; !exists && v.r.IntN(4) == 0 {
			v.check(os.WriteFile(path(name), v.synced[name], 0o600))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		switch old, synced := v.synced[name]; {
		case synced || v.r.IntN(3) > 0:
			v.check(os.WriteFile(path(name), v.tear(old, files[name]), 0o600))
		case v.r.IntN(2) == 0:
			v.check(os.Remove(path(name)))
		default:
			v.check(os.Truncate(path(name), 0))
		}
	}
}

// tear returns what a power loss leaves of a file that was old at its last sync. It changes now.
func (v *volatileDisk) tear(old, now []byte) []byte {
	const sectorSize = 512
	size := len(old)
	old = append(slices.Clone(old), make([]byte, max(0, len(now)-size))...)
	for at := 0; at < len(now); at += sectorSize {
		end := min(at+sectorSize, len(now))
		sector, before := now[at:end], old[at:end]
		switch n := v.r.IntN(12); {
		case n < 3:
			copy(sector, before)
		case n == 3: // garbage only in the bytes that were being written
			for i := range sector {
				if sector[i] != before[i] {
					sector[i] = byte(v.r.Uint32())
				}
			}
		}
	}
	if size < len(now) && v.r.IntN(4) == 0 {
		return now[:size+v.r.IntN(len(now)-size)]
	}
	return now
}

func (v *volatileDisk) Set(key, value []byte) error {
	return v.write(func() error { return v.LogBackend.Set(key, value) })
}

func (v *volatileDisk) Create(dir, name string, size uint64) (f types.WritableFile, err error) {
	err = v.write(func() error { f, err = v.VFS.Create(dir, name, size); return err })
	return volatileFile{f, v, filepath.Join(dir, name)}, err
}

func (v *volatileDisk) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := v.VFS.OpenWriter(dir, name)
	return volatileFile{f, v, filepath.Join(dir, name)}, err
}

type volatileFile struct {
	types.WritableFile
	disk *volatileDisk
	path string
}

func (f volatileFile) WriteAt(b []byte, at int64) (n int, err error) {
	err = f.disk.write(func() error { n, err = f.WritableFile.WriteAt(b, at); return err })
	return n, err
}

func (f volatileFile) Sync() error {
	return f.disk.write(func() (err error) {
		f.disk.synced[filepath.Base(f.path)], err = os.ReadFile(f.path)
		return err
	})
}

// open opens the log on the disk, as OpenLogStore does.
func (v *volatileDisk) open() (_ *LogStore, err error) {
	if v.LogBackend, err = openBolt(boltFile(v.dir), false); err != nil {
		return nil, err
	}
	v.VFS, v.synced = walfs.New(), v.segments(v.dir)
	files := newSegmentFiles(segmentDir(boltFile(v.dir)), v)
	files.SegmentFiler = segment.NewFiler(files.dir, v)
	files.list, err = readSegmentList(v.LogBackend)
	opts := smallOptions(v.t, false)
	if err := errors.Join(err, opts.check()); err != nil {
		return nil, err
	}
	backend, err := openSegments(files, v, opts)
	if err != nil {
		return nil, err
	}
	return newLogStore(backend, opts)
}

// randomChange returns a change of a log with the entries first … last, and whether it empties the log on its way.
func randomChange(r *rand.Rand, term *uint64, first, last uint64) (change func(raft.LogStore) error, empties bool) {
	n, at := r.IntN(12), first+r.Uint64N(last-first+1)
	switch {
	case n == 0 && last > 0:
		*term++
		return func(l raft.LogStore) error { return l.DeleteRange(at, last) }, false
	case n <= 2 && last > 0:
		return func(l raft.LogStore) error {
			if s, ok := l.(*LogStore); ok && n == 2 {
				return s.Purge(at + 1)
			}
			return l.DeleteRange(first, at)
		}, false
	}
	from, count := last+1, r.Uint64N(5)
	if n == 3 { // after a snapshot
		from += 50
	}
	return func(l raft.LogStore) error {
		if _, ok := l.(*LogStore); !ok && n == 3 && last > 0 {
			if err := l.DeleteRange(first, last); err != nil {
				return err
			}
		}
		return l.StoreLogs(newEntries(*term, from, from+count))
	}, n == 3
}

// changeUntilLoss changes a log beside a model, until the power has failed.
func (v *volatileDisk) changeUntilLoss(s *LogStore, r *rand.Rand, term *uint64) error {
	for {
		first, firstErr := s.FirstIndex()
		last, err := s.LastIndex()
		model := raft.NewInmemStore()
		for i := max(first, 1); i <= last; i++ {
			var e raft.Log
			err = errors.Join(err, s.GetLog(i, &e), model.StoreLog(&e))
		}
		allowed := []string{logOf(v.t, model)}
		change, empties := randomChange(r, term, first, last)
		if empties {
			allowed = append(allowed, logOf(v.t, raft.NewInmemStore()))
		}
		if err := errors.Join(firstErr, err, change(model)); err != nil {
			return err
		}

		want := logOf(v.t, model)
		v.allow(append(allowed, want)...)
		if err := change(s); err != nil {
			return err
		}
		if got := logOf(v.t, s); got != want {
			return fmt.Errorf("the log is %s, want %s", got, want)
		}
		if v.allow(want) {
			return nil
		}
	}
}

// After a power loss the log is as before the running call or as after it. Each start continues on the image of the
// last loss, which may also strike during a start.
func TestPowerLossKeepsTheLog(t *testing.T) {
	seeds := uint64(3)
	if longtest.Enabled(t) {
		seeds = 300
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { losePower(t, seed) })
	}
}

func losePower(t *testing.T, seed uint64) {
	r, root, dir := rand.New(rand.NewPCG(seed, 3)), scratch.Dir(t), scratch.Dir(t)
	s, err := OpenLogStore(boltFile(dir), smallOptions(t, false))
	if err != nil {
		t.Fatal(err)
	}
	allowed, term := []string{logOf(t, s)}, uint64(1)
	if err := errors.Join(s.SetUint64(KeyTerm, 1<<30), s.Close()); err != nil {
		t.Fatal(err)
	}

	for start := range uint64(20) {
		v := &volatileDisk{
			t: t, r: rand.New(rand.NewPCG(seed, start)), dir: dir, image: filepath.Join(root, fmt.Sprint(start)),
			left: 1 + r.IntN(90), allowed: allowed,
		}
		s, err := v.open()
		if err != nil {
			t.Fatalf("start %d: %v", start, err)
		}
		if got := logOf(t, s); !slices.Contains(allowed, got) {
			t.Errorf("start %d: the log is %s, want one of %q", start, got, allowed)
		}
		if err := errors.Join(v.changeUntilLoss(s, r, &term), s.Close(), os.RemoveAll(dir)); err != nil {
			t.Fatalf("after start %d: %v", start, err)
		}
		dir, allowed = v.image, v.frozen
	}
}
