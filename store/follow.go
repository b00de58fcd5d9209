package store

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
)

// EventFollower keeps an in-memory index, such as a list of recent sign-ins, up to date with the stored events. It is
// unrelated to a Raft follower. It runs no goroutine: each reader calls Follow with its own transaction before it uses
// the index. The zero value is ready to use. The caller must guard the follower and the index with the same lock.
//
// Follow passes each new event to the index once, in order. It rebuilds the index instead:
//
//   - on the first call, after Reset, and after an error;
//   - if the state belongs to another history, as after a restore or a recovery;
//   - if events were pruned before the index received them;
//   - if there are more than [Indexer.MaxLag] new events;
//   - after the times of a wrong clock were corrected, which moves memberships and inactive days without events.
//
// Within one history, an index never moves backwards. If one reader has advanced it to event 12, Follow does nothing
// for a reader whose transaction ends at event 10. That reader must either ignore the effects of events 11 and 12, or
// accept the newer result.
//
// An index may also depend on a value that changes without an event, such as the date or the oldest retained event. Its
// owner must then compare that value on each read, and call Reset if it has changed.
type EventFollower struct {
	cluster attendance.ClusterID
	epoch   uint64 // 0 until the index is built; no state has that epoch
	seq     uint64 // sequence number of the newest event that the index covers
}

// Indexer contains the callbacks and limits with which an [EventFollower] maintains one index.
type Indexer struct {
	// Rebuild recomputes the index from tx, and returns the seq of the newest event that it covers. That is usually the
	// last event in tx. Any later events are then passed to Apply.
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
		// This audit event records a time correction.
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
