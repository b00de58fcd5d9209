package notices

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// absencesPlaceholder stands for Case.Absences.
const absencesPlaceholder = "{absences}"

// absences returns the days with an A in the semester of a day, up to today, if a text needs them. An unknown
// absence does not count.
func (v *view) absences(pupil uint64, day attendance.Day) (attendance.Halves, error) {
	if !v.settings.Texts.has(absencesPlaceholder) {
		return 0, nil
	}

	days := recap.Semester(day)
	days.Until = min(days.Until, v.today+1)
	judged, err := v.Turnouts(days, v.now).Letters([]uint64{pupil})
	if err != nil {
		return 0, err
	}

	var totals attendance.Totals
	totals.Add(judged[0].Letters...)
	return totals[attendance.Absent], nil
}
