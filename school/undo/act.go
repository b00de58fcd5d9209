package undo

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// This file finds an act, and decides who may undo it.

var (
	errNoAct      = problem.NotFound("The event belongs to nothing that can be undone.")
	errAdminsOnly = problem.Forbidden(problem.RuleAdminsOnly,
		"Only administrators undo an import, a departure or a removal.")
	errOldRollCall = problem.Forbidden(problem.RuleRecentDays,
		"That day is too long ago for a teacher's roll call. Ask an administrator.")
	errClosed = problem.New(problem.CodeMonthClosed, "An administrator can undo it, with a reason.")
)

// Ref addresses an act.
type Ref struct {
	Seq     uint64 // any event of the act
	OneSave bool   // of a roll call, the act is only the save that has stored the event; other acts are unaffected
}

// Press returns the Ref of what one press of a button did: the act that has stored the event seq.
func Press(seq uint64) Ref { return Ref{Seq: seq, OneSave: true} }

// Act is an act with what it is about.
type Act struct {
	store.Act

	UserID  uint64              // the person of an entry or a card link
	GroupID uint64              // the group of a roll call
	Days    attendance.DayRange // the days of an entry, a roll call or leave for a group
}

// IsAboutAccounts reports whether the acts of a kind change accounts and memberships, as only administrators may.
func IsAboutAccounts(kind attendance.ActKind) bool {
	return kind == attendance.ImportAct || kind == attendance.DepartureAct || kind == attendance.RemovalAct
}

// IsAboutOne reports whether each act of a kind concerns only one person.
func IsAboutOne(kind attendance.ActKind) bool {
	return kind == attendance.EntryAct || kind == attendance.CardLinkAct
}

// Find returns an act, or a problem unless the caller may see it.
func Find(s *access.Scope, ref Ref) (Act, error) {
	s.MarkChecked()
	stored, err := unchecked.Tx(s).FindAct(ref.Seq, ref.OneSave)
	if errors.Is(err, store.ErrNotFound) {
		return Act{}, errNoAct
	}
	if err != nil {
		return Act{}, err
	}

	act := Act{Act: stored}
	if IsAboutAccounts(act.Kind) {
		if s.Viewer.Role != attendance.Admin {
			return Act{}, errAdminsOnly
		}
		return act, nil
	}
	first, err := unchecked.Tx(s).Event(act.ID)
	if err != nil {
		return Act{}, err
	}
	if IsAboutOne(act.Kind) {
		act.UserID = first.DataSubject()
	}
	if act.Kind == attendance.CardLinkAct {
		return act, checkCardLink(s, act)
	}

	if tap, isCheckIn := first.Detail.(attendance.Tap); isCheckIn {
		act.Days = tap.Day.Only()
		return act, s.ToView(act.Days).NeedSome(tap.UserID, act.Days)
	}
	f, isFact := first.Detail.(attendance.Fact)
	if !isFact {
		return Act{}, errNoAct
	}
	call, _ := f.Content.(attendance.RollCall)
	act.GroupID, act.Days = call.GroupID, f.Days()
	return act, facts.CheckView(s, f)
}

// Offered reports whether the caller gets the button that undoes an act. It is false if there is no such act, or if
// nothing of it can be reverted. s must not have been widened, as by [access.Scope.ToView].
//
// It suits a list: it never plans an act that may concern the whole school.
func Offered(s *access.Scope, ref Ref) (bool, error) {
	if s.Viewer.Role != attendance.Admin && s.Viewer.Role != attendance.Teacher {
		return false, nil
	}
	act, err := Find(s, ref)
	if err != nil || act.IsUndone() {
		return false, ignoreRefusal(err)
	}
	if IsAboutAccounts(act.Kind) {
		return true, nil
	}
	p, err := plan(s, act)
	if err != nil {
		return false, ignoreRefusal(err)
	}
	return p.Reverted() > 0, nil
}

// ignoreRefusal returns err, unless it only says that the caller cannot undo an act.
func ignoreRefusal(err error) error {
	if p := new(problem.Problem); errors.As(err, &p) && p.IsRefusal() {
		return nil
	}
	return err
}

// checkRevert returns a problem unless the caller may make a revert of an act, apart from closed months.
func checkRevert(s *access.Scope, act Act, x store.Revert) error {
	if x.IsRulingAbout(s.Viewer.ID) {
		return access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.OwnCase})
	}
	if !s.IsInPerson() && x.ChangesAdmin() {
		return access.ErrNeedsSignIn
	}
	if s.Viewer.Role == attendance.Admin || act.Kind == attendance.CardLinkAct { // Find has checked the whole link.
		return nil
	}

	switch c := contentOf(x).(type) {
	case attendance.Note, attendance.Correction:
		return facts.CheckPermission(s, x.After.Fact.Content, x.Before.Fact.Content)
	case attendance.RollCall:
		return checkRollCall(s, c)
	case attendance.Observation:
		if !c.IsOfRoll() { // Saving the roll call has marked its teacher present.
			return nil
		}
		return checkDay(s, c.UserID, c.Day)
	}
	if tap, isCheckIn := x.After.CheckIn.Detail.(attendance.Tap); isCheckIn {
		return checkDay(s, tap.UserID, tap.Day)
	}
	return errAdminsOnly
}

// checkDay returns a problem unless the caller may correct a user's day.
func checkDay(s *access.Scope, user uint64, day attendance.Day) error {
	return facts.CheckPermission(s, nil, attendance.Correction{UserID: user, Day: day})
}

// checkRollCall returns a problem unless the caller may take a roll call, apart from closed months.
func checkRollCall(s *access.Scope, call attendance.RollCall) error {
	g, err := s.AnyGroup(call.GroupID)
	if err != nil {
		return err
	}
	if call.Day < s.EarliestDayOfGroup(g) {
		return errOldRollCall
	}
	members, err := unchecked.Tx(s).MembersDuring(g.ID, call.Days())
	if err != nil {
		return err
	}
	mine, err := s.ToChangeFor(call.Days(), members...)
	if err != nil {
		return err
	}
	return mine.NeedGroupDuring(g.ID, call.Days())
}

// Authors returns the users who made an act, in the order of their first part in it. Only a roll call can have several.
// atWork contains those whom saving a roll call has marked present, which an undo keeps.
func Authors(s *access.Scope, act Act) (all, atWork []uint64, _ error) {
	add := func(users []uint64, by attendance.Principal) []uint64 {
		if by.Kind != attendance.UserPrincipal || slices.Contains(users, by.ID) {
			return users
		}
		return append(users, by.ID)
	}
	all = add(all, act.By)
	if !act.Kind.IsOfRollCall() {
		return all, nil, nil
	}

	events, err := unchecked.Tx(s).EventsOfSaves(act.Act)
	if err != nil {
		return nil, nil, err
	}
	for _, e := range events {
		all = add(all, e.Principal)
		f, _ := e.Detail.(attendance.Fact)
		if o, isMark := f.Content.(attendance.Observation); isMark && o.IsOwn() && o.IsTick() {
			atWork = add(atWork, e.Principal)
		}
	}
	return all, atWork, nil
}

// contentOf returns a version of the fact that x reverts, or nil if x is about no fact.
func contentOf(x store.Revert) attendance.Content {
	if x.After.Fact.Content != nil {
		return x.After.Fact.Content
	}
	return x.Before.Fact.Content
}

// KindOf returns the kind of the act that the event seq belongs to, or 0.
func KindOf(state structure.Reader, seq uint64) (attendance.ActKind, error) {
	act, err := unchecked.Tx(state).ActOf(seq)
	if errors.Is(err, store.ErrNotFound) {
		return 0, nil
	}
	return act.Kind, err
}
