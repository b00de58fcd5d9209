package past

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

type factID struct {
	kind attendance.FactKind
	id   uint64
}

// apply discards the days that an event may have changed. An event of a type that is not listed changes all.
func (x *Index) apply(tx *store.ReadTx, e attendance.Event) error {
	switch d := e.Detail.(type) {
	case attendance.AuditNote, attendance.EventRange, attendance.Refusal, attendance.SecretChange,
		attendance.SessionEnd, attendance.SessionsChange, attendance.TokenChange:
	case attendance.Tap:
		day, _ := tx.Params().Zone.Day(earliest(d))
		x.discard(day - reach)
	case attendance.Fact:
		if d.Kind().ChangesLetters() || d.Kind() == attendance.RollCallFact {
			x.discard(x.firstDay(e.Type, d) - reach)
		}
	default:
		return store.ErrRebuild
	}
	return nil
}

// earliest returns the earliest time that a check-in has, or that it gives to a record.
func earliest(tap attendance.Tap) attendance.Millis {
	at := min(tap.At, tap.At-tap.Delta)
	if tap.FirstSeenAt != 0 {
		at = min(at, tap.FirstSeenAt)
	}
	return at
}

// firstDay returns the first day of a fact before or after an event. An update has only the new days. So the old ones
// may be any, unless the index has read the previous event, as it has when a request of this morning is approved.
func (x *Index) firstDay(typ attendance.EventType, f attendance.Fact) attendance.Day {
	id, since := factID{f.Kind(), f.ID}, f.Days().Since
	before := x.facts[id]
	x.facts[id] = since
	if typ == attendance.FactUpdated {
		return min(since, before)
	}
	return since
}
