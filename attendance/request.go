package attendance

import (
	"cmp"
	"errors"
)

// A request is a [Note] that awaits a decision. Its days need not share one fate. For example, February is closed, and
// a guardian reports a pupil sick from 26 February to 2 March. The teacher approves 1 and 2 March, which divides the
// request: it keeps those two days, and 26 to 28 February become a request of their own, for an administrator.

// Within returns the part of n on some days, and reports whether n includes any of them.
func (n Note) Within(days DayRange) (Note, bool) {
	days = days.Within(n.Days())
	for !days.IsEmpty() && !n.Includes(days.Since) {
		days.Since++
	}
	for !days.IsEmpty() && !n.Includes(days.Until-1) {
		days.Until--
	}
	if days.IsEmpty() {
		return Note{}, false
	}

	part := n.WithDates(Dates{days.Since, days.Until - 1})
	// The start of one span belongs to its first day, and the end to its last day.
	if n.IsOneSpan() && part.First > n.First {
		part.From = Bound{}
	}
	if n.IsOneSpan() && part.Last < n.Last {
		part.Until = Bound{}
	}
	if n.Reason.IsDeparture() && !part.From.Set {
		part.Reason = 0
	}
	part.Continuous = n.Continuous && part.First < part.Last && part.HasHours()
	return part, true
}

// Remainders returns the notes that an update to changed divides from n: the days before changed, and the days after
// it. It returns nil unless changed.Rest is set.
func (n Note) Remainders(changed Note) (all []Note) {
	if changed.Rest == 0 {
		return nil
	}
	for _, days := range []DayRange{{n.First, changed.First}, {changed.Last + 1, n.Last + 1}} {
		rest, ok := n.Entered().Within(days)
		if ok {
			rest.State = changed.Rest
			all = append(all, rest)
		}
	}
	return all
}

// Origin returns the id of the note that was first entered for n's days. id is n's own id.
func (n Note) Origin(id uint64) uint64 { return cmp.Or(n.PartOf, id) }

// checkRest returns an error unless Rest is unset, or a state that sets no attendance codes.
func (n Note) checkRest() error {
	if n.Rest == Approved || n.Rest > Withdrawn {
		return errors.New("the remaining days of a note can only be requested, refused or withdrawn")
	}
	return nil
}

// Recorded returns the code of the leave that staff have recorded for everything that a request asks in a session, or
// 0. The request may be open or refused. Leave is recorded by an approved note, or by a correction.
//
// A note from before an open request does not count: a guardian who sends a doctor's letter for a day that is already
// excused still needs a teacher to look at it.
func (f *EvalInput) Recorded(request Fact, day Day, session uint8) Code {
	n, _ := request.Content.(Note)
	asked, ok := f.NoteOn(n, day, session)
	if !ok {
		return 0
	}
	corrected := f.Corrections(day, session).Code
	if corrected == Sick || corrected == Excused || corrected == OnDuty {
		return corrected
	}

	var code Code
	var rank uint64
	for _, fact := range f.Entered {
		other, _ := fact.Content.(Note)
		if !other.excuses() || other.Yields || fact.ID == request.ID || other.Precedence(fact.Seq) < rank {
			continue
		}
		// An older note counts once it is changed, as when a teacher extends it, provided that it agrees with n.
		isNewer := other.Origin(fact.ID) > n.Origin(request.ID) || (fact.Seq > request.Seq && other.Code == n.Code)
		part, applies := f.NoteOn(other, day, session)
		if applies && part.hours().contains(asked.hours()) && (isNewer || n.State != Requested) {
			code, rank = other.Code, other.Precedence(fact.Seq)
		}
	}
	return code
}
