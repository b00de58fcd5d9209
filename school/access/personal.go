package access

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
)

// This file contains the reads of personal data that a scope offers itself, and the least check that any such read
// makes. A handler still states its action and its days, as in [Scope.ToView]. If it forgets that, these checks refuse
// the people who have nothing to do with the caller.

var errNotEveryone = problem.Forbidden(problem.RuleOwnMembers, "This account does not see the whole school.")

// NeedEveryone returns a problem unless the scope covers everyone.
func (s *Scope) NeedEveryone() error {
	if !s.Everyone() {
		return errNotEveryone
	}
	return nil
}

// NeedEveryoneToday returns a problem unless the caller may view everyone today, as the front desk may.
func (s *Scope) NeedEveryoneToday() error { return s.ToView(s.Today().Only()).NeedEveryone() }

// NeedWithinReach returns a problem unless the caller sees a person today, or the person has ever been a member of a
// group within the caller's reach, other than her club. A past roll call of a teacher's class may list such a former
// member.
func (s *Scope) NeedWithinReach(user uint64) error {
	if s.Sees(user) {
		return nil
	}
	view := s.ToView(s.Today().Only())
	if view.Sees(user) {
		return nil
	}

	groups, err := s.tx.DaysIn(user, attendance.Always())
	if err != nil {
		return err
	}
	for group, days := range groups {
		err := s.NeedGroupWithinReach(group)
		if problem.IsCode(err, problem.CodeForbidden) {
			continue
		}
		if err != nil || !s.capacities[homeroomTeacher] {
			return err
		}
		isClass, err := s.isClass(group)
		if isClass || err != nil {
			return err
		}
		if days, err = view.withoutClubDays(group, user, days, attendance.Always()); err != nil || len(days) > 0 {
			return err
		}
	}
	return s.Need(user)
}

// NeedGroupWithinReach returns a problem unless the caller may view some day of a group.
func (s *Scope) NeedGroupWithinReach(group uint64) error {
	isCovered := func(duty attendance.Duty) bool { return duty.GroupID == group }
	if s.IsStandIn() && slices.ContainsFunc(s.duties.standIns, isCovered) {
		s.MarkChecked()
		return nil
	}
	return s.ToView(s.Today().Only()).NeedGroupDuring(group, attendance.Always())
}

// User returns a user within the caller's reach, or store.ErrNotFound. To name any other user, call Profile.
func (s *Scope) User(id uint64) (attendance.User, error) {
	if err := s.NeedWithinReach(id); err != nil {
		return attendance.User{}, err
	}
	return s.tx.User(id)
}

// HasPassword reports whether a user has a password. The user must be within the caller's reach.
func (s *Scope) HasPassword(user uint64) (bool, error) {
	if err := s.NeedWithinReach(user); err != nil {
		return false, err
	}
	return s.tx.PasswordHash(user) != "", nil
}

// HasTemporaryPassword reports whether another person has set the caller's password.
func (s *Scope) HasTemporaryPassword() bool { return s.tx.HasTemporaryPassword(s.Viewer.ID) }

// ScheduleOf returns the data that determines a user's sessions during p. The user must be within the caller's
// reach. For the zero user, it returns the site's data.
func (s *Scope) ScheduleOf(u attendance.User, p attendance.DayRange) (attendance.EvalInput, error) {
	if u.ID != 0 {
		if err := s.NeedWithinReach(u.ID); err != nil {
			return attendance.EvalInput{}, err
		}
	}
	return s.tx.ScheduleOf(u, p)
}

// Record returns a record of a person within the caller's reach, or store.ErrNotFound.
func (s *Scope) Record(id uint64) (attendance.Record, error) {
	r, err := s.tx.Record(id)
	if err != nil {
		return attendance.Record{}, err
	}
	if err := s.NeedWithinReach(r.UserID); err != nil {
		return attendance.Record{}, err
	}
	return r, nil
}

// Event returns an event about a person within the caller's reach, or store.ErrNotFound. An event about no one, such
// as the check-in of an unknown card, is for those who see everyone today.
func (s *Scope) Event(seq uint64) (attendance.Event, error) {
	e, err := s.tx.Event(seq)
	if err != nil {
		return attendance.Event{}, err
	}
	if user := s.tx.DataSubject(e); user != 0 {
		err = s.NeedWithinReach(user)
	} else {
		err = s.NeedEveryoneToday()
	}
	if err != nil {
		return attendance.Event{}, err
	}
	return e, nil
}
