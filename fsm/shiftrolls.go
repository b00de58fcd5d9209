package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// isRetaken reports whether a group has a roll in a session that is newer than a misdated one.
func (a *applier) isRetaken(x misdated, group uint64, s attendance.DatedSession) (bool, error) {
	f, _, err := found(a.RollCall(group, s.Day, s.Number))
	if err != nil {
		return false, err
	}
	call, _ := f.Content.(attendance.RollCall)
	return f.Seq > x.shift.Last && call.At > x.shift.Until+x.shift.By, nil
}

// shiftObservation moves an observation to its right time, or restores one that a misdated roll has deleted.
func (a *applier) shiftObservation(x misdated, o attendance.Observation) error {
	if !o.Afterwards && x.shift.From <= o.At { // A tick that replaces another one has the time of the first.
		x.at = min(x.at, o.At+x.shift.By)
	}
	if o.LessonID != 0 {
		return a.shiftLessonObservation(x, o)
	}
	look, ok, err := a.rightLook(x, o.UserID, o.Day, o.Session)
	if err != nil || !ok {
		return err
	}

	keepsSession := look.Session.Is(o.Day, o.Session)
	if x.event.Type == attendance.FactDeleted {
		if _, wasMisdated := a.ResolvedBy(x.Seq); wasMisdated || keepsSession {
			return nil
		}
		return a.addObservation(x.ID, o) // The shift of an earlier stretch may look for this id.
	}
	if keepsSession && !o.Afterwards && o.At < x.shift.From {
		return nil
	}

	stored, ok, err := found(a.Fact(attendance.ObservationFact, x.ID))
	if err != nil || !ok {
		return err
	}
	right := look.Observation(o.UserID, o.GroupID, o.Saw)
	if keepsSession {
		return a.changeObservation(attendance.FactUpdated, attendance.Fact{ID: x.ID, Content: right})
	}
	if err := a.changeObservation(attendance.FactDeleted, stored); err != nil {
		return err
	}
	if isRetaken, err := a.isRetaken(x, o.GroupID, look.Session); err != nil || isRetaken {
		return err
	}
	return a.addObservation(0, right)
}

// addObservation stores an observation, unless its user was erased. id is 0 for a new one.
func (a *applier) addObservation(id uint64, o attendance.Observation) error {
	if u, err := a.User(o.UserID); err != nil || u.Erased {
		return err
	}
	return a.changeObservation(attendance.FactCreated, attendance.Fact{ID: id, Content: o})
}

// shiftRoll moves a roll call to its right session. The events of its observations came before.
func (a *applier) shiftRoll(x misdated, call attendance.RollCall) error {
	members, err := a.MembersDuring(call.GroupID, call.Days())
	if err != nil {
		return err
	}

	var right attendance.Look
	for _, user := range members {
		look, ok, err := a.rightLook(x, user, call.Day, call.Session)
		if err != nil {
			return err
		}
		isTeacher := x.event.Principal == attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
		if !ok || isTeacher || look.Session.Is(call.Day, call.Session) {
			continue
		}
		right = look
		if err := a.observeAgain(x, call, user, look); err != nil {
			return err
		}
	}
	if right.Session.Number == 0 {
		return nil
	}

	if err := a.takeBackRoll(x, call); err != nil {
		return err
	}
	if isRetaken, err := a.isRetaken(x, call.GroupID, right.Session); err != nil || isRetaken {
		return err
	}
	call.Day, call.Session = right.Session.Day, right.Session.Number
	call.At, call.Afterwards = x.at, right.Afterwards
	old, replaces, err := found(a.RollCall(call.GroupID, call.Day, call.Session))
	if err != nil {
		return err
	}
	typ := attendance.FactCreated
	if replaces {
		typ = attendance.FactUpdated
	}
	_, err = a.saveFact(typ, attendance.Fact{ID: old.ID, Content: call})
	return err
}

// observeAgain stores the row of a member in the right session. The misdated roll has left out what the wrong day knew.
// A member who was missing with leave for that day stays unknown, because the teacher may have meant that leave again.
func (a *applier) observeAgain(x misdated, call attendance.RollCall, user uint64, look attendance.Look) error {
	if isRetaken, err := a.isRetaken(x, call.GroupID, look.Session); err != nil || isRetaken || !call.IsObserved {
		return err
	}
	isOwn := func(o attendance.Observed) bool {
		return o.IsOfRoll() && o.GroupID == call.GroupID && o.Session == look.Session.Number && !x.isPending(o.Seq)
	}

	saw := attendance.Present
	if slices.Contains(call.Missing, user) {
		saw = attendance.Absent
		isOwnTick := func(o attendance.Observed) bool { return isOwn(o) && o.IsTick() && o.Seq > x.shift.Last }
		if err := a.deleteObservations([]uint64{user}, look.Session.Day.Only(), isOwnTick); err != nil {
			return err
		}
		if hadLeave, err := a.hasLeave(user, call.Day); err != nil || hadLeave {
			return err
		}
	}

	row := look.Observation(user, call.GroupID, saw)
	stored, err := a.Observations(user, row.Days())
	if err != nil {
		return err
	}
	if slices.ContainsFunc(stored, func(o attendance.Observed) bool { return isOwn(o) && o.IsTick() == row.IsTick() }) {
		return nil
	}
	return a.addObservation(0, row)
}

func (a *applier) hasLeave(user uint64, day attendance.Day) (bool, error) {
	entered, err := a.FactsAbout(user, day.Only())
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(entered, func(f attendance.Fact) bool {
		n, isNote := f.Content.(attendance.Note)
		return isNote && n.State == attendance.Approved
	}), nil
}

// takeBackRoll restores the roll call that a misdated one has replaced, or deletes it if there was none. A later
// version from outside the shift stays.
func (a *applier) takeBackRoll(x misdated, call attendance.RollCall) error {
	stored, ok, err := found(a.Fact(attendance.RollCallFact, x.ID))
	if err != nil || !ok {
		return err
	}
	if now, _ := stored.Content.(attendance.RollCall); stored.Seq > x.shift.Last && now.At != call.At {
		return nil
	}

	before, ok, err := a.versionBefore(x)
	if err != nil {
		return err
	}
	if !ok {
		return a.dropFact(stored)
	}
	_, err = a.saveFact(attendance.FactUpdated, before)
	return err
}
