package recap

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// tallyEdition is the first edition of the rules (see [attendance.Edition]) whose tables take their figures from a
// [Tally]. A month that was closed under an earlier edition is called old, and its tables stay as they were signed:
//
//   - A percentage without any known day is 0.
//   - A name has no mark for a pupil who left the group, and in a workbook no label for a namesake.
//   - A footnote names any number of people.
//   - The summary has whole percentages, and counts the days of a pupil in two classes twice.
//   - The absentees of a day count each of two sessions as half a pupil.
const tallyEdition = 20

// isOld reports whether the period of a sheet is a month that was closed before tallyEdition.
func (r reader) isOld(s Sheet) (bool, error) {
	if x, ok := s.Closing(); ok {
		return x.Edition < tallyEdition, nil
	}
	last, err := r.lastRevision(s.GroupID)
	if err != nil {
		return false, err
	}
	return last.Revision != 0 && last.Edition < tallyEdition, nil
}

// areOld reports whether the summary of some classes was signed before tallyEdition. A blank sheet is never closed.
func areOld(classes []Sheet) bool {
	isOld := func(s Sheet) bool { return s.isOld }
	isNew := func(s Sheet) bool { return !s.isOld && !s.IsBlank() }
	return slices.ContainsFunc(classes, isOld) && !slices.ContainsFunc(classes, isNew)
}

// IsInOldMonth reports whether some classes were closed before tallyEdition in the month of a day, and none since.
func IsInOldMonth(tx *store.ReadTx, classes []Sheet, day attendance.Day) (isOld bool, _ error) {
	for _, class := range classes {
		all, err := tx.Closings(class.GroupID, day.Month())
		if err != nil {
			return false, err
		}
		if len(all) == 0 {
			continue
		}
		if all[len(all)-1].Edition >= tallyEdition {
			return false, nil
		}
		isOld = true
	}
	return isOld, nil
}

// oldTally returns the totals of a summary that was signed before tallyEdition.
func oldTally(classes []Sheet) (t Tally) {
	for _, class := range classes {
		t.Add(class.Tally)
	}
	return t
}

// asDownloaded returns the sheet as a workbook shows it. It differs only in an old month.
func (s Sheet) asDownloaded() Sheet {
	if !s.isOld {
		return s
	}
	s.Rows = slices.Clone(s.Rows)
	for i := range s.Rows {
		s.Rows[i].Label = ""
	}
	return s
}

// AsSigned returns the summary that is printed at the end of a month. It differs only in an old month, in which that
// copy alone had 0 as the percentage of a class without any known day.
func (school School) AsSigned() School {
	school.printsZero = school.isOld
	return school
}

// WasClosedBefore reports whether a group's first closed month during some days predates an edition of the reports.
func WasClosedBefore(state structure.Reader, edition uint32, group uint64, days attendance.DayRange) (bool, error) {
	closings, err := unchecked.Tx(state).Closings(group, days)
	return len(closings) > 0 && closings[0].Edition < edition, err
}
