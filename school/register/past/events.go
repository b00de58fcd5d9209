package past

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

type factID struct {
	kind attendance.FactKind
	id   uint64
}

// apply discards the days that an event may have changed.
func (x *Index) apply(tx *store.ReadTx, e attendance.Event) error {
	effect := e.Effect(tx.Params().Zone)
	if !effect.Letters {
		return nil
	}

	since := effect.Days.Since
	if f, ok := e.Detail.(attendance.Fact); ok {
		since = max(since, x.noteFirstDay(f)-reach)
	}
	x.discard(since)
	return nil
}

// noteFirstDay records the first day of a fact, and returns the earlier of that day and the one recorded before; 0 if
// none was. An update does not say which days the fact had before. With this record, the approval of this morning's
// request need not discard the semester.
func (x *Index) noteFirstDay(f attendance.Fact) attendance.Day {
	id, since := factID{f.Kind(), f.ID}, f.Days().Since
	before := x.facts[id]
	x.facts[id] = since
	return min(since, before)
}
