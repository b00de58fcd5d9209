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

// noteFirstDay stores the first day of a fact. It returns that day or the stored one, whichever is earlier, and 0 if
// none was stored. So the approval of this morning's request keeps the semester, although an update may affect any day.
func (x *Index) noteFirstDay(f attendance.Fact) attendance.Day {
	id, since := factID{f.Kind(), f.ID}, f.Days().Since
	before := x.facts[id]
	x.facts[id] = since
	return min(since, before)
}
