package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// In a roll call, a teacher takes the attendance of a group for one session of the day. The command PutRoll stores it
// with the facts (entered data) that follow from the teacher's form: observations (one mark per person, such as present
// or absent), leave notes, and corrections (manual overrides of a person's attendance).
//
// The node that receives the form builds the command from its own state as of the event PutRoll.Seq. If the data has
// changed since, the command is refused with FactChanged, and the node builds it again.

// putRollCall stores a roll call. It replaces the group's earlier roll call for the same session.
func (a *applier) putRollCall(call attendance.RollCall) (attendance.Outcome, error) {
	_, ok, err := found(a.Group(call.GroupID))
	if err != nil {
		return attendance.Outcome{}, err
	}
	if !ok {
		return a.refuse(attendance.UnknownGroup, 0)
	}
	old, replaces, err := found(a.RollCall(call.GroupID, call.Day, call.Session))
	if err != nil {
		return attendance.Outcome{}, err
	}
	typ := attendance.FactCreated
	if replaces {
		typ = attendance.FactUpdated
	}

	call.At = a.Meta().Clock
	before, _ := old.Content.(attendance.RollCall)
	// Up to 0.8.0, the API could send a roll call without observations (IsObserved is false), which only lists the
	// missing members. It replaces the earlier absent marks. Present marks stay.
	if before.IsObserved && !call.IsObserved {
		isAbsentMark := func(o attendance.Observed) bool {
			return o.IsOfRoll() && o.GroupID == call.GroupID && o.Session == call.Session && !o.IsTick()
		}
		if err := a.deleteObservations(before.Missing, call.Days(), isAbsentMark); err != nil {
			return attendance.Outcome{}, err
		}
	}
	if replaces && call.Afterwards && !before.Afterwards {
		// The roll call is edited after its session has ended. Keep the time at which it was taken during the session.
		// A pupil who was missing on Monday at 07:20 then keeps the flag NotInClass if the teacher edits Monday's roll
		// call on Tuesday.
		call.At, call.Afterwards = before.At, false
	}
	return a.saveFact(typ, attendance.Fact{ID: old.ID, Content: call})
}

// putRoll validates all facts of a roll call before it stores any of them.
func (a *applier) putRoll(b attendance.PutRoll) (attendance.Outcome, error) {
	facts, reason, err := a.factsOf(b)
	switch {
	case err != nil:
		return attendance.Outcome{}, err
	case reason == attendance.FactChanged: // Leave the idempotency key unused: the node builds the command again.
		return a.withoutKey().refuse(reason, 0)
	case reason != attendance.NoReason:
		return a.refuse(reason, 0)
	}

	for _, f := range facts {
		typ := attendance.FactCreated
		if f.ID != 0 {
			typ = attendance.FactUpdated
		}
		if _, err := a.withoutKey().saveFact(typ, f); err != nil {
			return attendance.Outcome{}, err
		}
	}
	if err := a.changeObservations(b.Observations, 0); err != nil {
		return attendance.Outcome{}, err
	}
	return a.putRollCall(b.Call)
}

// factsOf returns the notes and corrections that a roll call stores, or the reason to refuse it.
func (a *applier) factsOf(b attendance.PutRoll) (facts []attendance.Fact, _ attendance.Reason, _ error) {
	_, ok, err := found(a.Group(b.Call.GroupID))
	if err != nil {
		return nil, attendance.NoReason, err
	}
	if !ok {
		return nil, attendance.UnknownGroup, nil
	}
	if a.namesUnknownUser(b.Observations) {
		return nil, attendance.UnknownUser, nil
	}
	if outdated, err := a.isOutdated(b); outdated || err != nil {
		return nil, attendance.FactChanged, err
	}

	// Withdraw the leave notes that the form cancels. Teachers cannot withdraw a note about themselves.
	for _, id := range b.Withdrawn {
		old, ok, err := found(a.Fact(attendance.NoteFact, id))
		if err != nil {
			return nil, attendance.NoReason, err
		}
		switch {
		case !ok || old.Seq > b.Seq:
			return nil, attendance.FactChanged, nil
		case a.sentBy(old.Subject()):
			return nil, attendance.OwnCase, nil
		}
		note, _ := old.Content.(attendance.Note)
		note.State = attendance.Withdrawn
		facts = append(facts, attendance.Fact{ID: id, Content: a.storedNote(old, note)})
	}
	// Create the notes and corrections for each member whose attendance code the form changes.
	known, err := a.lastEventBefore(b.Call)
	if err != nil {
		return nil, attendance.NoReason, err
	}
	for _, l := range b.Codes {
		for _, content := range b.Facts(l, known) {
			facts = append(facts, attendance.Fact{Content: content})
		}
	}

	for _, f := range facts {
		if reason, err := a.checkFact(f); err != nil || reason != attendance.NoReason {
			return nil, reason, err
		}
	}
	return facts, attendance.NoReason, nil
}

// lastEventBefore returns the seq of the newest event at the time when the teacher saved the roll call. The roll call's
// corrections are ordered right after that event, however late the roll call arrives.
//
// For example, a teacher corrects a pupil to absent at 07:19, the pupil checks in at 09:00, and the roll call reaches
// the server at 11:00. The check-in is newer than the correction, so the pupil is on the evacuation list.
func (a *applier) lastEventBefore(call attendance.RollCall) (uint64, error) {
	if call.SavedAt == 0 {
		return a.Meta().Seq, nil
	}
	first, err := a.FirstSince(call.SavedAt + 1)
	if err != nil {
		return 0, err
	}
	// The result must not be 0: a Correction whose After is 0 replaces earlier corrections instead of amending them.
	return max(first-1, 1), nil
}

// isOutdated reports whether the stored roll call, or a note or a correction about one of its people on its day, has
// changed since b was derived. A newer observation from a lesson is harmless: the result is the same as if the roll
// call had come first.
func (a *applier) isOutdated(b attendance.PutRoll) (bool, error) {
	call, _, err := found(a.RollCall(b.Call.GroupID, b.Call.Day, b.Call.Session))
	if err != nil || call.Seq > b.Seq {
		return true, err
	}
	for _, user := range b.People() {
		entered, err := a.FactsAbout(user, b.Call.Days())
		if err != nil || slices.ContainsFunc(entered, func(f attendance.Fact) bool { return f.Seq > b.Seq }) {
			return true, err
		}
	}
	return false, nil
}
