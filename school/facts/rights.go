package facts

import (
	"cmp"
	"fmt"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/school/problem"
)

var (
	errAdminsOnly = problem.Forbidden(
		"Only administrators change schedules and the calendar. The front desk sets today's hours, with keep_days_off.")
	errOwnNote    = problem.Forbidden("For yourself you can request sick or excused, and withdraw the request.")
	errNoRequests = problem.Forbidden("Pupils of this school cannot request leave themselves. Ask a teacher.")
	errOtherDay   = problem.Forbidden("Teachers correct the present day only. Ask an administrator.")
	errOldNote    = problem.Forbidden(
		fmt.Sprintf("The note begins more than %d days ago. Ask an administrator.", attendance.NoteDaysBack))
)

// MayChange reports whether the caller may replace old by changed. nil stands for a fact that does not exist.
func MayChange(s *access.Scope, old, changed attendance.Content) bool {
	return checkChange(s, old, changed) == nil
}

// checkChange is MayChange with the problem of a refusal.
func checkChange(s *access.Scope, old, changed attendance.Content) error {
	if own, ok := old.(attendance.Note); ok && own.UserID == s.Viewer.ID && !attendance.IsRuling(own) {
		// A request stays as it is, so that a teacher approves exactly what was shown.
		own.State = attendance.Withdrawn
		if changed == nil || changed == own {
			return nil
		}
		return cmp.Or(checkRight(s, changed), error(errOwnNote))
	}
	return cmp.Or(checkRight(s, old), checkRight(s, changed), checkClosed(s, old, changed))
}

// checkRight returns a problem unless the caller may enter a fact.
func checkRight(s *access.Scope, c attendance.Content) error {
	switch {
	case c == nil:
		return nil
	case c.Subject() == s.Viewer.ID && attendance.IsRuling(c):
		return refusal(attendance.OwnCase)
	case s.Everyone() && c.Kind() != attendance.RollCallFact:
		return nil
	}
	s = s.ToChange(c.Days())
	switch c := c.(type) {
	case attendance.Note:
		return checkNote(s, c)
	case attendance.RollCall:
		return checkRollCall(s, c)
	case attendance.Correction:
		if c.Day != s.Today() {
			return errOtherDay
		}
		return s.Need(c.UserID)
	case attendance.SpecialDay:
		if s.Everyone() && len(c.Sessions) > 0 && c.KeepDaysOff {
			return nil
		}
	}
	return errAdminsOnly
}
