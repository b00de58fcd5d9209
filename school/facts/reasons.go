package facts

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// The front desk sees a colleague's attendance code, days and hours, but not the reason for them; see
// [access.Scope.SeesReasons]. This file removes the reasons from notes and corrections, and keeps the front desk from
// deciding or editing what she cannot read.

var errColleague = problem.Forbidden(problem.RuleColleague,
	"The front desk cannot decide or edit a colleague's note or correction. Ask the principal or an administrator.")

// Shown returns a fact that the caller may see, without the reason if that is private.
func Shown(s *access.Scope, f attendance.Fact) attendance.Fact {
	if !isPrivate(s, f) {
		return f
	}

	switch c := f.Content.(type) {
	case attendance.Note:
		f.Content = withoutReason(c)
	case attendance.Correction:
		c.Reason, c.Text = "", ""
		f.Content = c
	}
	return f
}

// withoutReason returns a note without its text and its kind of leave. A departure stays one, because the front desk
// must know who has left the building.
func withoutReason(n attendance.Note) attendance.Note {
	n.Text = ""
	if !n.Reason.IsDeparture() {
		n.Reason = 0
	}
	return n
}

// isPrivate reports whether f is a note or a correction whose reason the caller may not read. She may read what she has
// entered herself.
func isPrivate(s *access.Scope, f attendance.Fact) bool {
	hasReason := f.Kind() == attendance.NoteFact || f.Kind() == attendance.CorrectionFact
	return hasReason && f.Subject() != 0 && !s.SeesReasons(f.Subject(), f.Days()) && !isByCaller(s, f)
}

// isByCaller reports whether the caller has made the last change to a fact.
func isByCaller(s *access.Scope, f attendance.Fact) bool {
	change, err := unchecked.Tx(s).Event(f.Seq)
	return err == nil && change.Principal == s.Principal() // The author of an unreadable event is unknown.
}

// checkColleague returns a problem if a change decides a colleague's request, or edits a fact with a private reason.
// The front desk may still take back approved leave that has no reason, such as the leave of a roll call.
func checkColleague(s *access.Scope, old, changed attendance.Content) error {
	switch before := old.(type) {
	case attendance.Correction:
		if changed != nil && !s.SeesReasons(before.UserID, before.Days()) {
			return errColleague
		}
	case attendance.Note:
		state := as[attendance.Note](changed).State
		decides := before.State != attendance.Approved || state == attendance.Requested || state == attendance.Refused
		if decides || before != withoutReason(before) {
			return checkNotPrivate(s, before)
		}
	}
	return nil
}

// checkNotPrivate returns a problem if the caller may not read the reason of a stored note.
func checkNotPrivate(s *access.Scope, n attendance.Note) error {
	if s.SeesReasons(n.UserID, n.Days()) {
		return nil
	}
	stored, err := unchecked.Tx(s).FactsAbout(n.UserID, n.Days())
	if err != nil {
		return err
	}

	isOwn := func(f attendance.Fact) bool { return as[attendance.Note](f.Content) == n && !isPrivate(s, f) }
	if !slices.ContainsFunc(stored, isOwn) {
		return errColleague
	}
	return nil
}
