package facts

import (
	"cmp"
	"fmt"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
)

var (
	errAdminsOnly = web.Forbidden("Only administrators change schedules and the calendar.")
	errOwnNote    = web.Forbidden("For yourself you can request sick or excused, and withdraw the request.")
	errOtherDay   = web.Forbidden("Teachers correct the present day only. Ask an administrator.")
	errOldNote    = web.Forbidden(
		fmt.Sprintf("The note begins more than %d days ago. Ask an administrator.", attendance.NoteDaysBack))
)

// mayChange returns a problem unless the caller may replace old by changed. nil stands for a fact that does not exist.
func mayChange(s *auth.Scope, old, changed attendance.Content) error {
	if own, ok := old.(attendance.Note); ok && own.UserID == s.Viewer.ID && !attendance.IsRuling(own) {
		// A request stays as it is, so that a teacher approves exactly what was shown.
		own.State = attendance.Withdrawn
		if changed == nil || changed == own {
			return nil
		}
		return cmp.Or(mayEnter(s, changed), error(errOwnNote))
	}
	return cmp.Or(mayEnter(s, old), mayEnter(s, changed))
}

func mayEnter(s *auth.Scope, c attendance.Content) error {
	switch {
	case c == nil:
		return nil
	case c.Subject() == s.Viewer.ID && attendance.IsRuling(c):
		return refusal(attendance.OwnCase)
	case s.Everyone():
		return nil
	}
	switch c := c.(type) {
	case attendance.Note:
		if c.UserID == s.Viewer.ID && (c.State != attendance.Requested || c.Code == attendance.OnDuty) {
			return errOwnNote
		}
		if c.First < s.Today()-attendance.NoteDaysBack {
			return errOldNote
		}
	case attendance.Correction:
		if c.Day != s.Today() {
			return errOtherDay
		}
	default:
		return errAdminsOnly
	}
	return s.Need(c.Subject())
}
