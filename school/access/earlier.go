package access

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
)

// Earlier totals are the numbers of days that a pupil missed before the school counted that pupil's attendance in
// hadir. A teacher copies them from a paper register, for the report card. This file determines who may enter them.

var errEarlierTotals = problem.Forbidden(problem.RulePresentClass,
	"Earlier totals are entered by administrators, and by the teachers of the pupil's present class.")

// ChangesEarlierTotals reports whether the caller may enter a pupil's earlier totals. The permission follows the pupil:
// after a move from 7A to 7B in March, the teacher of 7B corrects the totals of January.
func (s *Scope) ChangesEarlierTotals(pupil uint64) (bool, error) {
	s.MarkChecked()
	return s.mayNow(copyTotals, pupil)
}

// NeedToChangeEarlierTotals returns a problem unless [Scope.ChangesEarlierTotals].
func (s *Scope) NeedToChangeEarlierTotals(pupil uint64) error {
	may, err := s.ChangesEarlierTotals(pupil)
	if may || err != nil {
		return err
	}
	return errEarlierTotals
}

// NeedEarlierTotalsOf returns a problem unless the caller may enter the earlier totals of a group's present members.
func (s *Scope) NeedEarlierTotalsOf(group uint64) error {
	s.MarkChecked()
	may, err := s.includesGroup(s.granted(copyTotals, attendance.Always()).all(), group)
	if may || err != nil {
		return err
	}
	return errEarlierTotals
}
