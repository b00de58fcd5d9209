package notices

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// absencesPlaceholder is replaced by the number of days that the pupil has been absent in this semester. A school may
// use it in the text of a message to guardians.
const absencesPlaceholder = "{absences}"

// absences returns the pupil's unexcused absences, in half days, in the semester that contains day, up to today. An
// absence does not count if it is unknown because attendance was not taken. If no message text contains
// absencesPlaceholder, absences skips the work and returns 0.
func (v *view) absences(pupil uint64, day attendance.Day) (attendance.Halves, error) {
	if !v.settings.Texts.has(absencesPlaceholder) {
		return 0, nil
	}

	days := recap.Semester(day)
	days.Until = min(days.Until, v.today+1)
	// Codes returns each user's attendance code for each session.
	byUser, err := v.Turnouts(days, v.now).Codes([]uint64{pupil})
	if err != nil {
		return 0, err
	}

	var totals attendance.Totals
	totals.Add(byUser[0].Codes...)
	return totals[attendance.Absent], nil
}
