package facts

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// Decider identifies who sees and decides a leave request from a teacher or an administrator.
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
	principals, err := access.Holders(s.ReadTx, attendance.PrincipalDuty, s.Today())
	if err != nil {
		return "", err
	}
	days, err := daysOf(s, request)
	if err != nil {
		return "", err
	}
	closed, err := recap.ClosedMonths(s.ReadTx, request.UserID, days)
	if err != nil {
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

// isListedFor reports whether a request belongs on the caller's list. Every request is listed for at least one person
// who may decide it, if such a person exists:
//
// Requests of staff are listed for administrators and, outside closed months, for the principal. Teachers and stand-ins
// get the requests of their groups' members that they may approve. A pupil's request that no homeroom teacher can
// decide is listed for administrators, and for a principal who may approve it.
func isListedFor(s *access.Scope, r Request) (bool, error) {
	open, approved := r.Note, r.Note
	open.State, approved.State = attendance.Requested, attendance.Approved
	switch {
	case !r.User.Active || r.User.ID == s.Viewer.ID:
		return false, nil
	case r.User.Role != attendance.Student && s.ToOverseeStaff().Everyone():
		return s.Everyone() || MayChange(s, open, approved), nil
	case !s.Everyone() && (s.Sees(r.User.ID) || s.StandsInFor(r.User.ID)):
		return MayChange(s, open, approved), nil
	case !s.ToChange(attendance.Always()).Everyone():
		return false, nil
	}

	hasTeacher, err := hasHomeroomTeacher(s, r.Note)
	return !hasTeacher && (s.Everyone() || MayChange(s, open, approved)), err
}

// hasHomeroomTeacher reports whether a teacher of the pupil's current class may decide a request. The requested days
// must be recent and outside closed months, and the pupil must belong to that class on all of them.
func hasHomeroomTeacher(s *access.Scope, request attendance.Note) (bool, error) {
	days := request.Days()
	closed, err := recap.ClosedMonths(s.ReadTx, request.UserID, days)
	if err != nil || len(closed) > 0 || request.First < s.RecentDays().Since {
		return false, err
	}
	daysIn, err := s.DaysIn(request.UserID, days)
	if err != nil {
		return false, err
	}

	for _, id := range s.GroupsOf(request.UserID, store.Member) {
		group, err := s.Group(id)
		if err != nil {
			return false, err
		}
		if group.Kind != attendance.Class || !slices.Contains(daysIn[id], days) {
			continue
		}
		isTaught, err := hasTeacherSince(s, id, request.First)
		if isTaught || err != nil {
			return isTaught, err
		}
	}
	return false, nil
}

// hasTeacherSince reports whether an active teacher of a group has permission for its days from first on. A teacher who
// took over on 1 July has no permission for June; see [access.Scope.DaysOf].
func hasTeacherSince(s *access.Scope, group uint64, first attendance.Day) (bool, error) {
	for _, id := range s.PeopleOf(group, store.Responsible) {
		u, errUser := s.User(id)
		m, err := s.Membership(group, store.Responsible, id)
		if err := cmp.Or(errUser, err); err != nil {
			return false, err
		}
		taught, isPresent := m.Days.Find(s.Today().Only())
		if u.Active && u.Role == attendance.Teacher && isPresent && taught.Since.FirstOfSchoolYear() <= first {
			return true, nil
		}
	}
	return false, nil
}

// isPrincipalsDecision reports whether the caller, as the principal, changes only the state of a note about another
// member of the staff. An open request can be decided however old it is. A decision can be changed only if the note
// begins within [access.Scope.RecentDays].
func isPrincipalsDecision(s *access.Scope, old, changed attendance.Content) (bool, error) {
	before, after := as[attendance.Note](old), as[attendance.Note](changed)
	states := []attendance.NoteState{before.State, after.State}
	isRecent := before.First >= s.RecentDays().Since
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
	if err != nil {
		return false, err
	}
	return u.Role != attendance.Student, nil
}
