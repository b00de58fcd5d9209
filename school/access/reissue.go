package access

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
)

// Pupils lose their cards and forget their passwords. This file determines who may replace them, and who may see a
// card's number. It also covers links, the secret URLs at which guardians view their child's attendance.

var errNotToReissue = problem.Forbidden(problem.RuleReissue,
	"Only administrators and the teachers of an active pupil's class replace that pupil's card or password.")

// Reissues reports whether the caller may print and replace the card of an active pupil, and reset the password. The
// permission follows the current class: for a pupil who moves on Monday, it passes to the new teacher on Monday at
// 00:00. It covers only pupils, even if a teacher or an administrator is a member of the class.
func (s *Scope) Reissues(pupil uint64) (bool, error) {
	s.MarkChecked()
	may, err := s.mayNow(reissue, pupil)
	if !may || err != nil {
		return false, err
	}

	u, err := s.tx.User(pupil)
	if err != nil {
		return false, err
	}
	return u.Active && u.Role == attendance.Student, nil
}

// NeedToReissue returns a problem unless [Scope.Reissues].
func (s *Scope) NeedToReissue(pupil uint64) error {
	may, err := s.Reissues(pupil)
	if err != nil {
		return err
	}
	if !may {
		return errNotToReissue
	}
	return nil
}

// NeedToReplace returns a problem unless the caller may replace all links or all printed cards of a group. Only
// administrators print the cards of a whole group, so only they replace them.
func (s *Scope) NeedToReplace(kind attendance.PrintedSecret, group uint64) error {
	if kind == attendance.PrintedCards && !s.capacities[administrator] {
		return wrongRole(problem.RuleAdminsOnly)
	}
	return s.NeedLinks(group)
}

// Shown returns a user as the caller may see them. Anyone who knows a card number or a PIN can check its holder in, so
// both are masked. The exceptions are a caller who is that user or an administrator, or for whom [Scope.Reissues] is
// true. The head of a work placement sees 0563537489 as ******7489.
func (s *Scope) Shown(u attendance.User) (attendance.User, error) {
	if s.capacities[administrator] || u.ID == s.Viewer.ID || u.Card == "" && u.MachinePIN == "" {
		return u, nil
	}

	may, err := s.Reissues(u.ID)
	if !may || err != nil {
		return u.Masked(), err
	}
	return u, nil
}
