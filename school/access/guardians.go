package access

import (
	"cmp"

	"hadir/attendance"
	"hadir/school/problem"
)

var (
	errGuardiansHidden = problem.Forbidden(
		"Guardians are shown to the teachers of the pupil's class, the front desk, the counsellor and the principal.")
	errGuardiansFixed = problem.Forbidden("Only administrators and the teachers of the pupil's class change guardians.")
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
	if may, err := s.SeesGuardians(pupil); !may {
		return cmp.Or(err, error(errGuardiansHidden))
	}
	return nil
}

// NeedToChangeGuardians returns a problem unless [Scope.ChangesGuardians].
func (s *Scope) NeedToChangeGuardians(pupil uint64) error {
	if may, err := s.ChangesGuardians(pupil); !may {
		return cmp.Or(err, error(errGuardiansFixed))
	}
	return nil
}

// NeedLinks returns a problem unless [Scope.ChangesGuardians] holds for the members of a group because of that group.
func (s *Scope) NeedLinks(group uint64) error {
	s.MarkChecked()
	may, err := s.includesGroup(s.granted(changeGuardians, attendance.Always()).all(), group)
	if !may {
		return cmp.Or(err, error(errGuardiansFixed))
	}
	return nil
}
