package register

import (
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// SeqBefore returns the number of the event that precedes the latest n events of some types. The search ends early at
// the oldest stored event, or after limit events.
func SeqBefore(state structure.Reader, n, limit uint64, types ...attendance.EventType) (uint64, error) {
	m := state.Meta()
	seq := m.Seq
	for ; n > 0 && seq >= m.FirstSeq && m.Seq-seq < limit; seq-- {
		e, err := unchecked.Tx(state).Event(seq)
		if err != nil {
			return 0, err
		}
		if slices.Contains(types, e.Type) {
			n--
		}
	}
	return seq, nil
}

// LatestCheckIn returns the time of the newest record of any day, or 0.
func LatestCheckIn(state structure.Reader) (attendance.Millis, error) {
	last, _, err := unchecked.Tx(state).Attendances(store.Query{To: math.MaxInt32, Limit: 1})
	if err != nil || len(last) == 0 {
		return 0, err
	}
	return last[0].At, nil
}
