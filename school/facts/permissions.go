package facts

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file checks whether the caller may create, change or delete a fact, which is a record that a user enters, such
// as a leave request (a note) or a holiday. For example, pupils may withdraw their own requests, but not approve them.
//
// An access.Scope holds the permissions of the caller, s.Viewer. A ruling is a decision that people may not make about
// themselves, such as an approval.

var errAdminsOnly = problem.Forbidden(problem.RuleSchedules,
	"Only administrators change schedules and the calendar. "+
		"The front desk and the principal set today's hours or close the whole school for today, with keep_days_off.")

var errGuardiansNote = problem.Forbidden(problem.RuleGuardianRequest,
	"A guardian has sent this request. The guardian or a teacher can withdraw it.")

// MayChange reports whether the caller may replace old by changed. nil stands for a fact that does not exist.
func MayChange(s *access.Scope, old, changed attendance.Content) bool {
	return checkChange(s, old, changed) == nil
}

// checkChange returns a problem unless the caller may replace old by changed.
func checkChange(s *access.Scope, old, changed attendance.Content) error {
	old, changed = dividedPart(old, changed)
	return cmp.Or(CheckPermission(s, old, changed), checkClosed(s, old, changed))
}

// CheckPermission returns a problem unless the caller may replace old by changed in a month that is open.
func CheckPermission(s *access.Scope, old, changed attendance.Content) error {
	// The note is the caller's own, and is not a ruling. The caller may delete or withdraw it, unless a guardian sent
	// it.
	if own, ok := old.(attendance.Note); ok && own.UserID == s.Viewer.ID && !attendance.IsRuling(own) {
		if own.ByGuardian {
			return errGuardiansNote
		}
		// Any edit is refused, so that a teacher approves exactly what was shown.
		own.State = attendance.Withdrawn
		if changed == nil || changed == own {
			return nil
		}
		return cmp.Or(checkRight(s, changed), error(errOwnNote))
	}
	// The head of a dormitory requests leave for its members, and takes back his own request.
	if requests, err := isCarersRequest(s, old, changed); requests || err != nil {
		return err
	}
	// If only the last day of a note moves, the caller needs permission only for the days that are added or removed.
	if days, ok := movedEnd(old, changed); ok {
		return cmp.Or(checkRight(s, days), checkColleague(s, old, changed), checkStart(s, old, changed))
	}
	// The principal may approve or reject a request of the staff without any further permission.
	if decides, err := isPrincipalsDecision(s, old, changed); decides || err != nil {
		return err
	}
	// Otherwise the caller needs permission for both versions. checkStart keeps the start of a note from moving by
	// accident.
	return cmp.Or(
		checkRight(s, old), checkRight(s, changed), checkColleague(s, old, changed), checkStart(s, old, changed),
	)
}

// checkRight returns a problem unless the caller may enter a fact.
func checkRight(s *access.Scope, c attendance.Content) error {
	if c == nil {
		return nil
	}
	k, err := kindOf(c.Kind())
	switch {
	case err != nil:
		return err
	case c.Subject() == s.Viewer.ID && attendance.IsRuling(c):
		return refusal(attendance.OwnCase)
	case s.Everyone() && !k.checksAdmins: // The caller is an administrator.
		return nil
	case k.check == nil: // This kind of fact has no rule that admits other callers.
		return errAdminsOnly
	}
	if s, err = s.ToChangeFor(c.Days(), concerned(s, c)...); err != nil {
		return err
	}
	return k.check(s, c)
}

// concerned returns the users whom a fact is about. The user 0 stands for the whole school.
func concerned(s *access.Scope, c attendance.Content) []uint64 {
	if c, ok := c.(attendance.GroupContent); ok {
		return s.PeopleOf(c.Group(), store.Member)
	}
	return []uint64{c.Subject()}
}
