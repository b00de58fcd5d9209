package register

import (
	"maps"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// Suspects is an index of today's check-ins that may be doubtful. With it, a teacher's list reads only the events of
// that teacher's people. The zero value is ready for use, and its methods may be called concurrently.
type Suspects struct {
	mu     sync.Mutex
	events store.EventFollower
	start  attendance.Millis // of today, or of a night that is still running
	byUser map[uint64][]uint64
}

// visible returns the events in the index whose users the caller may see, the newest first.
func (x *Suspects) visible(s *access.Scope, start attendance.Millis) ([]uint64, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.follow(s.ReadTx, start); err != nil {
		return nil, err
	}
	users := maps.Keys(x.byUser)
	if own, ok := s.OwnPeople(); ok {
		users = slices.Values(own)
	}
	var all []uint64
	for id := range users {
		if seqs := x.byUser[id]; len(seqs) > 0 && s.Sees(id) {
			all = append(all, seqs...)
		}
	}
	// The index may have events of a newer transaction.
	m := s.Meta()
	all = slices.DeleteFunc(all, func(seq uint64) bool { return seq > m.Seq || seq < m.FirstSeq })
	slices.Sort(all)
	slices.Reverse(all)
	return all, nil
}

// follow applies the new events of a transaction. The caller holds x.mu.
func (x *Suspects) follow(tx *store.ReadTx, start attendance.Millis) error {
	if x.start != start {
		x.start = start
		x.events.Reset()
	}
	return x.events.Follow(tx, store.Indexer{Rebuild: x.rebuild, Apply: x.apply})
}

// rebuild reads the events backwards, up to the first one from before x.start.
func (x *Suspects) rebuild(tx *store.ReadTx) (uint64, error) {
	m := tx.Meta()
	x.byUser = make(map[uint64][]uint64)
	for seq := m.Seq; seq >= m.FirstSeq; seq-- {
		e, err := tx.Event(seq)
		if err != nil {
			return 0, err
		}
		if e.At < x.start {
			break
		}
		x.add(e)
	}
	return m.Seq, nil
}

func (x *Suspects) apply(_ *store.ReadTx, e attendance.Event) error {
	if e.At < x.start { // The clock was set back, so the listed events are really older.
		clear(x.byUser)
		return nil
	}
	x.add(e)
	return nil
}

// add lists an event if it is a check-in since x.start that may be doubtful.
func (x *Suspects) add(e attendance.Event) {
	tap, _ := e.Detail.(attendance.Tap)
	mayCount := tap.UserID != 0 && tap.ReviewOf == 0 && e.Type != attendance.TapRejected
	row := RowOf(e)
	if mayCount && tap.At >= x.start && (row.Evidence.IsDoubtful() || row.Evidence.IsRemote() || isUnproven(row)) {
		x.byUser[tap.UserID] = append(x.byUser[tap.UserID], e.Seq)
	}
}
