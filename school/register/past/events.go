package past

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file decides which cached days an event invalidates. For example, a sick note for last Monday invalidates the
// days from about then on, whereas a user's new name invalidates nothing. A fact is a stored entry that affects
// attendance, such as that note, a schedule or a holiday.

type factID struct {
	kind attendance.FactKind
	id   uint64
}

// apply discards the days that an event may have changed.
func (x *Index) apply(tx *store.ReadTx, e attendance.Event) error {
	effect := e.Effect(tx.Params().Zone)
	// Codes is whether the event may have changed any attendance code.
	if !effect.Codes || x.keepsRole(e) {
		return nil
	}

	since := effect.Days.Since
	if f, ok := e.Detail.(attendance.Fact); ok {
		// A fact cannot change codes more than reach days before its old or new first day.
		since = max(since, x.noteFirstDay(f)-reach)
	}
	x.discard(since)
	return nil
}

// role contains the fields of an active user on which attendance codes can depend. The zero value stands for a user who
// is inactive or does not exist.
type role struct {
	attendance.Role
	nonTeaching bool
}

func roleOf(u attendance.User) role {
	if !u.Active {
		return role{}
	}
	return role{u.Role, u.NonTeaching}
}

// keepsRole records the role of the user whom an event changes, and reports whether the event updates only other fields
// of an active user, such as the name or a card. The event lacks the earlier values, so its effect includes all days.
func (x *Index) keepsRole(e attendance.Event) bool {
	change, ok := e.Detail.(attendance.UserChange)
	if !ok {
		return false
	}

	before, after := x.roles[change.User.ID], roleOf(change.User)
	x.roles[change.User.ID] = after
	return e.Type == attendance.UserUpdated && change.User.Active && after == before
}

// noteFirstDay records the first day of a fact, and returns the earlier of that day and the fact's previously recorded
// first day. It returns 0 for a fact that it has not seen before.
//
// An update event does not contain the fact's old days, so it would otherwise invalidate all cached days. With this
// record, approving this morning's leave request does not discard the whole semester.
func (x *Index) noteFirstDay(f attendance.Fact) attendance.Day {
	id, since := factID{f.Kind(), f.ID}, f.Days().Since
	before := x.facts[id]
	x.facts[id] = since
	return min(since, before)
}
