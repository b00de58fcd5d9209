package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// putRollCall stores a roll call in place of the earlier one of its session.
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
	if before.IsObserved && !call.IsObserved { // A list sent through the API replaces only the absent marks.
		isMiss := func(o attendance.Observed) bool {
			return o.IsOfRoll() && o.GroupID == call.GroupID && o.Session == call.Session && !o.IsTick()
		}
		if err := a.deleteObservations(before.Missing, call.Days(), isMiss); err != nil {
			return attendance.Outcome{}, err
		}
	}
	if replaces && call.Afterwards && !before.Afterwards {
		// A pupil who was not in class on Monday at 07:20 keeps that remark if Monday is corrected on Tuesday.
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
	case reason == attendance.FactChanged: // The node sends a new command under the same key.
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
	known, err := a.lastEventBefore(b.Call)
	if err != nil {
		return nil, attendance.NoReason, err
	}
	for _, l := range b.Letters {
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

// lastEventBefore returns the newest event that the teacher of a roll call could know. Her corrections take their place
// after it. So a pupil who is corrected to absent at 07:19 and checks in at 09:00 is on the evacuation list, also if
// the roll call arrives at 11:00.
func (a *applier) lastEventBefore(call attendance.RollCall) (uint64, error) {
	if call.SavedAt == 0 {
		return a.Meta().Seq, nil
	}
	first, err := a.FirstSince(call.SavedAt + 1)
	if err != nil {
		return 0, err
	}
	return max(first-1, 1), nil // A correction after the event 0 would be a whole one.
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
