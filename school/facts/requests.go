package facts

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file determines who decides a leave request, so that each request reaches a person who may approve it. For
// example, a pupil's request goes to the homeroom teacher, and to the administrators if the class has no teacher.
//
// A request is stored as a note (attendance.Note). A month is closed once its attendance report has been signed; after
// that, only administrators may change it. An access.Scope holds the permissions of the caller, s.Viewer, and Everyone
// reports whether they extend to all people.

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
	principals, err := s.OnDuty(attendance.PrincipalDuty)
	if err != nil {
		return "", err
	}
	closed, err := closedMonthsOf(s, request)
	if err != nil {
		return "", err
	}
	var heads []attendance.User
	for _, group := range s.GroupsOf(request.UserID, store.Member) {
		for _, id := range s.PeopleOf(group, store.Responsible) {
			u, err := unchecked.Tx(s).User(id)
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
		// The school has an administrator other than the caller.
		return ByAdmin, nil
	case len(closed) == 0 && slices.ContainsFunc(heads, isOther):
		return ByHead, nil
	}
	return ByNone, nil
}

// isListedFor reports whether a request belongs on the caller's list. Every open day of a request is listed for at
// least one person who may decide it, if such a person exists:
//
// Requests of staff are listed for administrators and, outside closed months, for the principal. Teachers and stand-ins
// get the requests of their groups' members of which they may decide a day. A pupil's request with a day that no
// homeroom teacher can decide is listed for administrators, and for a principal who may decide that day.
//
// A request that is no longer open is listed for those who would get it if it were.
func isListedFor(s *access.Scope, r Request) (bool, error) {
	isOverseen := r.User.Role != attendance.Student && s.ToOverseeStaff().Everyone()
	isTaught := !s.Everyone() && (s.Sees(r.User.ID) || s.StandsInFor(r.User.ID))
	isLastResort := s.ToChange(attendance.Always()).Everyone()
	if !r.User.Active || r.User.ID == s.Viewer.ID || !(isOverseen || isTaught || isLastResort) {
		return false, nil
	}

	open := r.Note
	open.State = attendance.Requested
	p, err := ReadProgress(s, attendance.Fact{ID: r.ID, Seq: r.Seq, Content: open})
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(p.Spans, func(x Span) bool {
		return x.IsOffered && (isOverseen || isTaught || !x.IsWithTeacher)
	}), nil
}

// hasHomeroomTeacher reports whether a teacher of the pupil's current class may decide a request. The requested days
// must be recent (see [access.Scope.RecentDays]) and outside closed months, and the pupil must belong to that
// class on all of them.
func hasHomeroomTeacher(s *access.Scope, request attendance.Note) (bool, error) {
	days := request.Days()
	firstRecent, err := unchecked.Tx(s).FirstRecentDay(s.Today())
	if err != nil {
		return false, err
	}
	closed, err := closedMonthsOf(s, request)
	if err != nil || len(closed) > 0 || request.First < firstRecent {
		return false, err
	}
	daysIn, err := unchecked.Tx(s).DaysIn(request.UserID, days)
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
		u, errUser := unchecked.Tx(s).User(id)
		m, err := s.Membership(group, store.Responsible, id)
		if err := cmp.Or(errUser, err); err != nil {
			return false, err
		}
		// taught is the teacher's current period with the group. It grants permission back to the start of the school
		// year in which it began.
		taught, isCurrent := m.Days.Find(s.Today().Only())
		if u.Active && u.Role == attendance.Teacher && isCurrent && taught.Since.FirstOfSchoolYear() <= first {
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
	after.State = before.State // With this, before and after are equal if only the state changes.
	switch {
	case s.Everyone() || !s.ToOverseeStaff().Everyone(): // The caller is not acting as the principal.
		return false, nil
	case before.UserID == 0 || before.UserID == s.Viewer.ID || before != after:
		return false, nil // old is not a note, or it is the caller's own, or more than its state changes.
	case slices.Contains(states, attendance.Withdrawn) || (before.State != attendance.Requested && !isRecent):
		return false, nil // A withdrawal is not a decision, and an old decision is final.
	}
	u, err := unchecked.Tx(s).User(before.UserID)
	if err != nil {
		return false, err
	}
	return u.Role != attendance.Student, nil
}

// isCarersRequest reports whether the caller, as the head of a dormitory, requests leave for a pupil, or withdraws or
// deletes his own request while it waits. He may request what the pupil herself may.
func isCarersRequest(s *access.Scope, old, changed attendance.Content) (bool, error) {
	request, isNote := old.(attendance.Note)
	if old == nil {
		request, isNote = changed.(attendance.Note)
	}
	if !isNote || !mayRequest(attendance.Student, request) {
		return false, nil
	}
	may, err := s.RequestsLeaveFor(request.UserID, request.Days())
	if !may || err != nil || old == nil {
		return may, err
	}

	withdrawn := request
	withdrawn.State = attendance.Withdrawn
	if changed != nil && changed != withdrawn {
		return false, nil
	}
	stored, err := unchecked.Tx(s).FactsAbout(request.UserID, request.Days())
	isOwn := func(f attendance.Fact) bool { return as[attendance.Note](f.Content) == request && isByCaller(s, f) }
	return slices.ContainsFunc(stored, isOwn), err
}
