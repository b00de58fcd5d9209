package access

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
)

// This file determines who may see and edit a pupil's guardians, such as parents, and who handles the messages to them.
// A link is the secret URL at which guardians view their child's attendance. The front desk is the teacher on duty for
// the day. The methods named Need… return a problem, an error that can be shown to the caller.

var (
	errGuardiansHidden = problem.Forbidden(problem.RuleGuardians,
		"Guardians are shown to the teachers of the pupil's class, the front desk, the counsellor, the principal, "+
			"and the head of a dormitory who cares for the pupil.")
	errGuardiansFixed = problem.Forbidden(problem.RulePresentClass,
		"Only administrators and the teachers of the pupil's class change guardians.")
	errNotToTell = problem.Forbidden(problem.RuleMessages,
		"Messages are for the teachers of the pupil's class, and for the front desk.")
)

// ChangesGuardians reports whether the caller may enter the guardians of a pupil, and issue the pupil's link.
func (s *Scope) ChangesGuardians(pupil uint64) (bool, error) {
	s.MarkChecked()
	return s.mayNow(changeGuardians, pupil)
}

// SeesGuardians reports whether the caller may see the guardians of a pupil.
func (s *Scope) SeesGuardians(pupil uint64) (bool, error) {
	s.MarkChecked()
	return s.mayNow(seeGuardians, pupil)
}

// NeedGuardians returns a problem unless [Scope.SeesGuardians].
func (s *Scope) NeedGuardians(pupil uint64) error {
	may, err := s.SeesGuardians(pupil)
	if err != nil {
		return err
	}
	if !may {
		return s.refusePupil(pupil, errGuardiansHidden)
	}
	return nil
}

// NeedToChangeGuardians returns a problem unless [Scope.ChangesGuardians].
func (s *Scope) NeedToChangeGuardians(pupil uint64) error {
	may, err := s.ChangesGuardians(pupil)
	if err != nil {
		return err
	}
	if !may {
		return errGuardiansFixed
	}
	return nil
}

// NeedLinks returns a problem unless the caller may issue the guardians' links for a whole group, as an administrator
// or as the teacher of that class.
func (s *Scope) NeedLinks(group uint64) error {
	s.MarkChecked()
	may, err := s.includesGroup(s.granted(changeGuardians, attendance.Always()).all(), group)
	if err != nil {
		return err
	}
	if !may {
		return errGuardiansFixed
	}
	return nil
}

// TellsParents reports whether the caller sees and decides the messages about a pupil. The permission follows the
// pupil's present class and today's front desk, also for an earlier day: on Tuesday at 07:00, Tuesday's front desk
// deals with a message that has expired on Monday.
func (s *Scope) TellsParents(pupil uint64) (bool, error) {
	s.MarkChecked()
	return s.mayNow(tellParents, pupil)
}

// NeedToTellParentsOf returns a problem unless [Scope.TellsParents].
func (s *Scope) NeedToTellParentsOf(pupil uint64) error {
	may, err := s.TellsParents(pupil)
	if err != nil {
		return err
	}
	if !may {
		return errNotToTell
	}
	return nil
}

// NeedToTellParents returns a problem unless the caller is an administrator, the front desk, or in charge of a class.
func (s *Scope) NeedToTellParents() error {
	s.MarkChecked()
	if s.IsFrontDesk() {
		return nil
	}

	for _, group := range s.groups {
		may, err := s.includesGroup(s.granted(tellParents, attendance.Always()).all(), group)
		if may || err != nil {
			return err
		}
	}
	return errNoDuty
}

// IsFrontDesk reports whether the caller is an administrator, or has the duty as the front desk now.
func (s *Scope) IsFrontDesk() bool { return s.capacities[administrator] || s.capacities[frontDesk] }
