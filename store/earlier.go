package store

import "github.com/hadir-school/hadir/attendance"

// EarlierTotals returns a pupil's [attendance.EarlierTotals] that cover any day in p, sorted by their dates. They are
// absences from before hadir was used for the pupil, such as those copied from a paper register.
func (r *ReadTx) EarlierTotals(pupil uint64, p attendance.DayRange) ([]attendance.Fact, error) {
	return r.FactsAbout(earlierTotalsBit|pupil, p)
}

// deleteEarlierTotals deletes all earlier totals of a pupil.
func (t *Tx) deleteEarlierTotals(pupil uint64) error { return t.deleteFacts(earlierTotalsBit | pupil) }
