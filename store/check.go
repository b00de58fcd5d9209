package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
)

// Sizes of one step of a check. Each takes a few milliseconds if the pages are cached.
const (
	leavesPerStep = 128
	rowsPerStep   = 1_000
)

// progress is how far a check of the whole state has come. The pages come first, so that bbolt reads only sound ones.
// Every step is right in any transaction, whatever was written since the step before.
type progress struct {
	pagesDone bool
	page      place
	event     uint64 // the next one; 0 before the scalars
	eventDone bool
	check     int // of rowChecks
	row       []byte
}

func (p *progress) done() bool { return p.check == len(rowChecks) }

// step checks the next part of the state. It returns ErrCorrupt for damage, and marks the file.
func (p *progress) step(path string, tx *transaction) error {
	cause := func() (err error) {
		defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
		defer func() {
			if reason := recover(); reason != nil {
				err = fmt.Errorf("cannot read a row: %v", reason)
			}
		}()
		return p.advance(tx)
	}()
	if cause == nil {
		return nil
	}
	err := fmt.Errorf("%w: %s: %w", ErrCorrupt, path, cause)
	tx.file.damage.CompareAndSwap(nil, &err)
	return err
}

func (p *progress) advance(tx *transaction) error {
	r := tx.read()
	switch {
	case !p.pagesDone:
		pages, err := pagesOf(tx.Tx, tx.file.raw)
		if err == nil {
			p.page, p.pagesDone, err = pages.check(p.page, leavesPerStep)
		}
		return err
	case p.event == 0:
		p.event = 1
		return r.checkScalars()
	case !p.eventDone:
		next, err := r.checkEvents(p.event)
		if err != nil {
			return err
		}
		p.event, p.eventDone = next, next > r.meta.Seq
		return nil
	}
	for !p.done() {
		next, err := r.checkRows(p.check, p.row, rowsPerStep)
		if err != nil {
			return err
		}
		p.row = next
		if next != nil {
			break
		}
		p.check++
	}
	return nil
}

// Check reads the whole snapshot once, and returns ErrCorrupt at the first corruption: in bbolt's pages, in the events
// or their hash chain, or in rows that cannot be decoded or contradict other rows. Most rows other than events have no
// checksum, so an altered name or counter goes undetected. The only other error is ctx.Err().
func (s *Snapshot) Check(ctx context.Context) error {
	for !s.checked.done() {
		if err := errors.Join(ctx.Err(), s.tx.file.damaged()); err != nil {
			return err
		}
		if err := s.checked.step(s.path, s.tx); err != nil {
			return err
		}
	}
	return s.tx.file.damaged()
}

// Check checks a snapshot of the current state; see [Snapshot.Check].
func (s *State) Check() error {
	snapshot, err := s.Snapshot()
	if err != nil {
		return err
	}
	defer snapshot.Release()
	return snapshot.Check(context.Background())
}

// Scrub checks the whole state in many short transactions. It calls pause after each, and stops at its first error. If
// the file is replaced meanwhile, it begins again.
func (s *State) Scrub(pause func() error) error {
	var p progress
	var checking *file
	for !p.done() {
		tx, err := s.begin(false)
		if err != nil {
			return err
		}
		if tx.file != checking {
			p, checking = progress{}, tx.file
		}
		err = p.step(s.path, tx)
		tx.end()
		if err != nil {
			return err
		}
		if err := pause(); err != nil {
			return err
		}
	}
	return nil
}

// checkCopy checks the pages of a file that Snapshot.Write has copied, before bbolt opens it.
func checkCopy(file io.ReaderAt) error {
	meta := make([]byte, pageSize)
	if _, err := file.ReadAt(meta, 0); err != nil {
		return err
	}
	p, err := newPages(file, meta)
	if err == nil {
		_, _, err = p.check(place{}, math.MaxInt)
	}
	return err
}

func (f *file) damaged() error {
	if err := f.damage.Load(); err != nil {
		return *err
	}
	return nil
}

// Damage returns the first corruption found in the current file, as an ErrCorrupt, or nil. Snapshots of a damaged file
// cannot be written. This status is kept only in memory, and Replace clears it.
func (s *State) Damage() error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.file == nil {
		return nil
	}
	return s.file.damaged()
}

// MarkDamaged records damage that the caller has found.
func (s *State) MarkDamaged(cause error) {
	if !errors.Is(cause, ErrCorrupt) {
		cause = fmt.Errorf("%w: %s: %w", ErrCorrupt, s.path, cause)
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.file != nil {
		s.file.damage.CompareAndSwap(nil, &cause)
	}
}

// Suspected reports whether a View has returned ErrCorrupt since the last call. Only a check proves that the cause is
// in this file.
func (s *State) Suspected() bool { return s.suspected.Swap(false) }

// Guard runs f, which uses a transaction, and converts the symptoms of corruption to ErrCorrupt: a fault on mapped
// memory, or a panic in bbolt or in this package. Other panics propagate.
func Guard(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		reason := recover()
		if reason == nil {
			return
		}
		if _, fault := reason.(interface{ Addr() uintptr }); !fault && !panickedInStore() {
			panic(reason)
		}
		err = fmt.Errorf("%w: %v", ErrCorrupt, reason)
	}()
	return f()
}

// panickedInStore reports whether the running panic began in bbolt or in this package. Only a deferred function may
// call it.
func panickedInStore() bool {
	var callers [32]uintptr
	const skip = 3 // runtime.Callers, this function and the deferred one
	frames := runtime.CallersFrames(callers[:runtime.Callers(skip, callers[:])])
	for {
		frame, more := frames.Next()
		in := func(prefix string) bool { return strings.HasPrefix(frame.Function, prefix) }
		if !more || !in("runtime.") && !in("encoding/binary.") {
			return in("go.etcd.io/bbolt") || in(reflect.TypeFor[State]().PkgPath()+".")
		}
	}
}
