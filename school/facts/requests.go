package facts

import (
	"cmp"
	"slices"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/school/reports/recap"
	"hadir/store"
)

// Decider is who is shown a request of a teacher or an administrator, and decides it.
type Decider string

// The deciders. The first one that the school has applies.
const (
	ByPrincipal Decider = "principal"
	ByAdmin     Decider = "admin"
	ByHead      Decider = "head" // of the person's department
	ByNone      Decider = "none"
)

// DeciderOf returns who decides a request of the caller. That is always another person, and in a closed month an
// administrator.
func DeciderOf(s *access.Scope, request attendance.Note) (Decider, error) {
	principals, errPrincipals := access.Holders(s.ReadTx, attendance.PrincipalDuty, s.Today())
	closed, err := recap.ClosedMonths(s.ReadTx, request.UserID, request.Days())
	if err := cmp.Or(errPrincipals, err); err != nil {
		return "", err
	}
	var heads []attendance.User
	for _, group := range s.GroupsOf(request.UserID, store.Member) {
		for _, id := range s.PeopleOf(group, store.Responsible) {
			u, err := s.User(id)
			if err != nil {
				return "", err
			}
			heads = append(heads, u)
		}
	}

	isOther := func(u attendance.User) bool { return u.Active && u.ID != request.UserID }
	switch {
	case len(closed) == 0 && slices.ContainsFunc(principals, isOther):
		return ByPrincipal, nil
	case s.Viewer.Role != attendance.Admin || s.Meta().Admins > 1:
		return ByAdmin, nil
	case len(closed) == 0 && slices.ContainsFunc(heads, isOther):
		return ByHead, nil
	}
	return ByNone, nil
}

// isPrincipalsDecision reports whether the caller, as the principal, changes only the state of a note about another
// member of the staff. An open request can be decided at any age, and a decision taken back as long as a note can be
// entered.
func isPrincipalsDecision(s *access.Scope, old, changed attendance.Content) (bool, error) {
	before, after := as[attendance.Note](old), as[attendance.Note](changed)
	states := []attendance.NoteState{before.State, after.State}
	isRecent := before.First >= s.Today()-attendance.NoteDaysBack
	after.State = before.State
	switch {
	case s.Everyone() || !s.ToOverseeStaff().Everyone():
		return false, nil
	case before.UserID == 0 || before.UserID == s.Viewer.ID || before != after:
		return false, nil
	case slices.Contains(states, attendance.Withdrawn) || (before.State != attendance.Requested && !isRecent):
		return false, nil
	}
	u, err := s.User(before.UserID)
	return u.Role != attendance.Student, err
}
