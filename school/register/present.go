package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// presentFollower keeps an in-memory index up to date with the current day's events: those since midnight, or since the
// opening of an overnight session that is still running. "Present" here means the present day, and is no attendance
// code. The zero value is ready for use. The index's lock must guard it.
type presentFollower struct {
	events store.EventFollower
	start  attendance.Millis // when the current day began; see store.ReadTx.PresentSince
}

// follow passes the new events since start to add, oldest first. It calls reset when the index must start again.
func (f *presentFollower) follow(
	tx *store.ReadTx, start attendance.Millis, reset func(), add func(attendance.Event),
) error {
	if f.start != start {
		f.start = start
		f.events.Reset()
	}

	rebuild := func(tx *store.ReadTx) (uint64, error) {
		reset()
		return lastEventBefore(tx, start)
	}
	apply := func(_ *store.ReadTx, e attendance.Event) error {
		if e.At < start { // The clock was set back, so the listed events are really older.
			reset()
			return nil
		}
		add(e)
		return nil
	}
	return f.events.Follow(tx, store.Indexer{Rebuild: rebuild, Apply: apply})
}

// lastEventBefore returns the sequence number of the newest event from before a time. If there is no such event, it
// returns the number before that of the oldest stored event.
func lastEventBefore(tx *store.ReadTx, at attendance.Millis) (uint64, error) {
	m := tx.Meta()
	seq := m.Seq
	for ; seq >= m.FirstSeq; seq-- {
		e, err := tx.Event(seq)
		if err != nil {
			return 0, err
		}
		if e.At < at {
			break
		}
	}
	return seq, nil
}
