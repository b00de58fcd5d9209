package facts

import (
	"cmp"
	"fmt"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/httpapi/recap"
	"hadir/httpapi/web"
	"hadir/store"
)

var (
	errAdminsOnly = web.Forbidden(
		"Only administrators change schedules and the calendar. The front desk sets today's hours, with keep_days_off.")
	errOwnNote        = web.Forbidden("For yourself you can request sick or excused, and withdraw the request.")
	errNoRequests     = web.Forbidden("Pupils of this school cannot request leave themselves. Ask a teacher.")
	errOtherDay       = web.Forbidden("Teachers correct the present day only. Ask an administrator.")
	errClosed         = web.NewProblem(web.CodeMonthClosed, "Ask an administrator.")
	errClosedDeletion = web.NewProblem(web.CodeMonthClosed, "A change needs a reason. Enter another correction, or withdraw the note.")
	errOldNote        = web.Forbidden(
		fmt.Sprintf("The note begins more than %d days ago. Ask an administrator.", attendance.NoteDaysBack))
)

// MayChange reports whether the caller may replace old by changed. nil stands for a fact that does not exist.
func MayChange(s *auth.Scope, old, changed attendance.Content) bool {
	return checkChange(s, old, changed) == nil
}

// checkChange is MayChange with the problem of a refusal.
func checkChange(s *auth.Scope, old, changed attendance.Content) error {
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

// closedMonths returns the closed months whose letters some facts set. A fact may be nil.
func closedMonths(s *auth.Scope, all ...attendance.Content) (months []recap.Selection, err error) {
	for _, c := range all {
		if !attendance.SetsLetters(c) {
			continue
		}
		found, err := recap.ClosedMonths(s.ReadTx, c.Subject(), c.Days())
		if err != nil {
			return nil, err
		}
		months = append(months, found...)
	}
	return months, nil
}

// checkClosed returns a problem if a change of a closed month lacks an administrator or a reason.
func checkClosed(s *auth.Scope, old, changed attendance.Content) error {
	months, err := closedMonths(s, old, changed)
	switch note, isNote := changed.(attendance.Note); {
	case err != nil || len(months) == 0:
		return err
	case s.Viewer.Role != attendance.Admin:
		return errClosed
	case changed == nil:
		return errClosedDeletion
	case isNote && note.Text == "":
		return web.InvalidField("text", invalid.Missing)
	}
	return nil
}

// checkRight returns a problem unless the caller may enter a fact.
func checkRight(s *auth.Scope, c attendance.Content) error {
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

func checkNote(s *auth.Scope, n attendance.Note) error {
	own := n.UserID == s.Viewer.ID
	switch {
	case own && (n.State != attendance.Requested || (n.Code != attendance.Sick && n.Code != attendance.Excused)):
		return errOwnNote
	case own && s.Viewer.Role == attendance.Student && s.Params().NoRequests:
		return errNoRequests
	case n.First < s.Today()-attendance.NoteDaysBack:
		return errOldNote
	}
	return s.Need(n.UserID)
}

// checkRollCall limits administrators to today, too: the time of a roll call is that of its decision.
func checkRollCall(s *auth.Scope, call attendance.RollCall) error {
	if err := s.NeedGroup(call.GroupID); err != nil {
		return err
	}
	if call.Day != s.Today() {
		return web.InvalidField("date", invalid.Choice, s.Today())
	}
	if len(attendance.Minus(call.Missing, s.PeopleOf(call.GroupID, store.Member))) > 0 {
		return web.InvalidField("missing", invalid.BadItem)
	}
	return nil
}
