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

// progress is the position of a check of the whole state. The check runs in steps: first bbolt's pages, so that bbolt
// itself reads only verified pages, then the meta row, the events, and the other rows. Each step may run in a different
// transaction, whatever was written in between.
type progress struct {
	pagesDone bool
	page      place  // where the check of the pages continues
	event     uint64 // sequence number of the next event to check; 0 until the meta row is checked
	eventDone bool
	check     int    // index of the current entry of rowChecks
	row       []byte // next key to check in that entry's bucket
}

func (p *progress) done() bool { return p.check == len(rowChecks) }

// step checks the next part of the state. If it finds corruption, it marks the file as damaged and returns ErrCorrupt.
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

// advance runs one step of the current phase, and moves p past it.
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

// Scrub is like [State.Check], but uses many short transactions. It calls pause after each of them, and stops if pause
// returns an error. If the file is replaced meanwhile, it starts over.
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

// Suspected reports whether [State.View] has returned ErrCorrupt since the last call of Suspected. The error may have
// come from the caller's function, so only a check proves that this file is damaged.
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
		// The first frame outside the runtime and encoding/binary is the code that caused the panic.
		if !more || !in("runtime.") && !in("encoding/binary.") {
			return in("go.etcd.io/bbolt") || in(reflect.TypeFor[State]().PkgPath()+".")
		}
	}
}
