package store

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
)

// EventFollower keeps an index in memory up to date with the events. It has no goroutine: each reader calls Follow with
// its own transaction before it uses the index. The zero value is ready for use. One lock of the caller must guard both
// the follower and the index.
//
// Follow passes each new event to the index once, in order. It rebuilds the index instead:
//
//   - at the first call, after Reset, and after an error;
//   - for a state of another history, as after a restore or a recovery;
//   - if events were pruned before the index had them;
//   - if more than [Indexer.MaxLag] events are new;
//   - at the end of a shift, whose steps move memberships and inactive days without an event.
//
// An index never goes back within a history. If one reader has followed up to event 12, Follow changes nothing for a
// reader whose state ends with event 10. That reader must ignore what the events 11 and 12 have added, or accept the
// newer result.
//
// An index may also depend on something that changes without an event, such as the day, or the oldest event that is
// kept. Its owner then compares that value at each read, and calls Reset.
type EventFollower struct {
	cluster attendance.ClusterID
	epoch   uint64 // 0 until the index is built; no state has that epoch
	seq     uint64
}

// Indexer has the functions with which an [EventFollower] maintains one index.
type Indexer struct {
	// Rebuild replaces the index by one that is computed from tx, and returns the newest event that the new index
	// covers. That is usually the last event of tx. After an earlier one, Apply gets all the rest.
	Rebuild func(tx *ReadTx) (seq uint64, err error)
	// Apply adds an event to the index. tx may have later events, too.
	Apply func(tx *ReadTx, e attendance.Event) error

	// MaxLag is the number of new events above which Rebuild costs less than Apply. 0 means no limit.
	MaxLag uint64
	// MaxStep is the number of new events after which Follow returns, so that a transaction stays short. The caller
	// compares [EventFollower.Seq] with its state, and continues in a new transaction. 0 means no limit.
	MaxStep uint64
}

// ErrRebuild is returned by [Indexer.Apply] for a new event that the index cannot add. Follow then rebuilds the index.
var ErrRebuild = errors.New("index must be rebuilt")

// Seq returns the newest event that the index covers.
func (f *EventFollower) Seq() uint64 { return f.seq }

// Reset makes the next Follow rebuild the index.
func (f *EventFollower) Reset() { *f = EventFollower{} }

// Follow brings an index up to the state of tx. After an error, the index is unusable until the next Follow succeeds.
func (f *EventFollower) Follow(tx *ReadTx, x Indexer) error {
	err := f.advance(tx, x)
	if errors.Is(err, ErrRebuild) {
		err = f.rebuild(tx, x)
	}
	if err != nil {
		f.Reset() // The index may have a part of an event.
	}
	return err
}

// advance applies the new events, or returns ErrRebuild.
func (f *EventFollower) advance(tx *ReadTx, x Indexer) error {
	m := &tx.meta
	isOtherHistory := f.cluster != m.Cluster || f.epoch != m.Epoch
	isPruned := f.seq+1 < m.FirstSeq
	isFarBehind := x.MaxLag != 0 && m.Seq > f.seq+x.MaxLag
	if isOtherHistory || isPruned || isFarBehind {
		return ErrRebuild
	}

	last := m.Seq
	if x.MaxStep != 0 {
		last = min(last, f.seq+x.MaxStep)
	}
	return f.applyThrough(tx, last, func(tx *ReadTx, e attendance.Event) error {
		if note, _ := e.Detail.(attendance.AuditNote); note.Action == attendance.ShiftedAction {
			return ErrRebuild
		}
		return x.Apply(tx, e)
	})
}

func (f *EventFollower) rebuild(tx *ReadTx, x Indexer) error {
	seq, err := x.Rebuild(tx)
	if err != nil {
		return err
	}

	*f = EventFollower{cluster: tx.meta.Cluster, epoch: tx.meta.Epoch, seq: seq}
	return f.applyThrough(tx, tx.meta.Seq, x.Apply)
}

// applyThrough applies the events after f.seq, up to and including last.
func (f *EventFollower) applyThrough(tx *ReadTx, last uint64, apply func(*ReadTx, attendance.Event) error) error {
	for ; f.seq < last; f.seq++ {
		e, err := tx.Event(f.seq + 1)
		if errors.Is(err, ErrNotFound) {
			return fmt.Errorf("%w: event %d is missing", ErrCorrupt, f.seq+1)
		}
		if err != nil {
			return err
		}
		if err := apply(tx, e); err != nil {
			return err
		}
	}
	return nil
}
