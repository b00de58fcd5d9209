package attendance

// Computed attendance is cached, and each event must invalidate what it may have changed. For example, a check-in
// affects one pupil for a few days, and a new password affects nothing.
//
// An attendance code is a result such as present or late. A [Tap] is the detail of an event about a check-in. A [Fact]
// is other stored data, such as a schedule or a leave note, and its subject is the user that it is about.

// Effect describes which cached results an event invalidates: the people and days whose attendance codes, lesson
// attendance or class lists may have changed. It may include more than has changed, but never less. The zero value
// means no change.
//
// It lists only the people whose own data has changed. On the same days, any other person's code may also switch
// between [Absent] and [Unknown].
type Effect struct {
	Users    []uint64 // ascending
	Groups   []uint64 // The effect includes their members during Days.
	Everyone bool
	Days     DayRange

	// Codes is whether attendance codes may have changed. It is false for a rejected check-in. It is also false for a
	// lesson, whose observations have their own events.
	Codes bool
}

// IsZero reports whether nothing has changed.
func (x Effect) IsZero() bool { return x.Days.IsEmpty() }

// Effect returns what the event may have changed. Every cache of attendance results uses it. An event type without a
// case here affects everyone on all days, so a new type of event or fact requires no change to the caches.
//
// A session may cross midnight, so the range extends beyond the event's own days: by one day for most facts, and by two
// for a check-in. For example, a check-out on Wednesday at 00:30 may end a stay in the night session that began on
// Monday.
func (e Event) Effect(zone Zone) Effect {
	everything := Effect{Everyone: true, Days: Always(), Codes: true}
	today, _ := zone.Day(e.At)

	switch e.Type {
	case SignInsEnded, SignedOut, SecretRotated, TokenCreated, TokenUpdated, TokenRevoked,
		CommandRefused, LocationsErased:
		return Effect{}
	case AuditNoted:
		note, _ := e.Detail.(AuditNote)
		if _, isRestore := note.RestoredAt(e.At); isRestore { // The lost interval begins at the time of the event.
			everything.Days = around(today.Onwards())
			return everything
		}
		if note.Action != ShiftedAction && note.Subject != NoStaffItem && note.Subject != BarcodesItem {
			// Only three other audit events affect attendance, and they affect everything: the end of a time
			// correction, and switching staff attendance or barcodes on or off.
			return Effect{}
		}
	case TapAccepted, TapDuplicate, TapReview, TapRejected, ReviewAccepted, ReviewDuplicate, ReviewRejected,
		ClaimAccepted, ClaimRejected, RecordWithdrawn:
		tap, _ := e.Detail.(Tap)
		return tap.effect(e.Type, zone)
	case FactCreated, FactUpdated, FactDeleted:
		f, _ := e.Detail.(Fact)
		return f.effect(e.Type == FactUpdated)
	case ActUndone: // Each reverted change has its own event, except a duplicate check-in that no longer counts.
		d, _ := e.Detail.(UndoStep)
		if d.UserID == 0 {
			return Effect{}
		}
		return Effect{Users: []uint64{d.UserID}, Days: Always(), Codes: true}
	case PasswordSet: // A first password enables the user to check in.
		d, _ := e.Detail.(SignInsChange)
		return Effect{Users: []uint64{d.UserID}, Days: around(today.Onwards()), Codes: true}
	case UserCreated:
		d, _ := e.Detail.(UserChange)
		return Effect{Users: []uint64{d.User.ID}, Days: around(today.Onwards()), Codes: true}
	case UserUpdated, UserDeactivated, UserErased: // A new role also holds for the past.
		d, _ := e.Detail.(UserChange)
		if d.User.Removed { // Her past memberships have ended, so they no longer lead to her groups.
			return everything
		}
		return Effect{Users: []uint64{d.User.ID}, Days: Always(), Codes: true}

	// A change of memberships also affects non-members: a pupil who is only in a club need not attend once the school
	// has a class. GroupUpdated has no case, and so affects all days: below ListsLevel, a group's new kind also applies
	// to the past.
	case GroupCreated:
		everything.Days = around(today.Onwards())
	case MembershipSet:
		d, _ := e.Detail.(MembershipChange)
		everything.Days = around(d.Since.Onwards())
	case Promoted, PromotionUndone:
		d, _ := e.Detail.(Promotion)
		everything.Days = around(d.On.Onwards())
	}
	return everything
}

// around returns the range with one more day at each end.
func around(days DayRange) DayRange { return days.Widen(1).Within(Always()) }

// Span returns an interval that includes all times that the check-in touches: its own time and, for a duplicate, the
// time of the existing record and that record's FirstSeenAt.
func (t Tap) Span() Span {
	record := t.At - t.Delta // Delta is 0 without an existing record.
	span := Span{From: min(t.At, record), Until: max(t.At, record) + 1}
	if t.FirstSeenAt != 0 {
		span.From = min(span.From, t.FirstSeenAt)
	}
	return span
}

// effect returns the effect of an event about a check-in: its user, and nightReach days on each side.
func (t Tap) effect(typ EventType, zone Zone) Effect {
	if t.UserID == 0 { // The card has no holder.
		return Effect{}
	}
	first, _ := zone.Day(t.Span().From)
	last, _ := zone.Day(t.Span().Until)
	days := DayRange{first, last + 1}.Widen(nightReach).Within(Always())
	return Effect{Users: []uint64{t.UserID}, Days: days, Codes: typ != TapRejected}
}

// effect returns the effect of an event about a fact. The event of an update does not contain the old version of the
// fact, which may have had any days. Unless its kind is personal ([FactKind.IsPersonal]), the old version may also have
// been about any user.
func (f Fact) effect(isUpdate bool) Effect {
	switch c := f.Content.(type) {
	case RollCall, Closing: // These are never updated, only superseded for the same group and days.
		return Effect{Groups: c.NamedGroups(), Days: c.Days(), Codes: true}
	case Outage:
		return Effect{Groups: c.Groups, Days: c.Days(), Codes: true}
	case Lesson:
		x := Effect{Users: c.Pupils(), Groups: []uint64{c.GroupID}, Days: around(c.Days())}
		if isUpdate {
			x.Everyone, x.Days = true, Always()
		}
		return x
	}
	if !f.Kind().ChangesCodes() {
		return Effect{}
	}

	x := Effect{Days: around(f.Days()), Codes: true}
	if isUpdate {
		x.Days = Always()
	}
	if f.Kind().IsPersonal() {
		x.Users = []uint64{f.Subject()}
	} else {
		x.Everyone = true
	}
	return x
}
