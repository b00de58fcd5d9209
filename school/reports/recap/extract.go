package recap

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
)

// This file limits a sheet, one group's attendance report, to what the caller may see. For example, a teacher who took
// over a class on 15 March may see its March sheet only from that day on. Such a sheet is an extract: it has no
// signatures, and no revisions (the copies that are stored when a month is closed).

var errPartOnly = problem.Forbidden(problem.RuleWholeReport,
	"A revision is for those who may see all days of its sheet.")

// taughtGroups returns the groups of a teacher in the selected days.
func (r reader) taughtGroups() (groups []attendance.Group, err error) {
	own, err := r.OfferedGroups(r.Days, r.GroupID)
	if err != nil {
		return nil, err
	}
	for _, id := range own {
		g, err := r.AnyGroup(id)
		if err != nil {
			return nil, err
		}
		groups = append(groups, g)
	}
	return groups, nil
}

// hideNumbers clears the pupil numbers (NIS and NISN) in the rows that the caller may see only because of a duty at the
// front desk. The numbers are sensitive, because pupils sign in with them.
func (r reader) hideNumbers(rows []Row) error {
	own := r.ToSeeNumbers(r.Days)
	for i, row := range rows {
		days, err := own.DaysOf(row.ID)
		if err != nil {
			return err
		}
		if !days.Overlaps(r.Days) {
			rows[i].NIS, rows[i].NISN = "", ""
		}
	}
	return nil
}

// grantingDays returns the days of which the caller must see one to count a day of a person. A report card includes a
// pupil's days in earlier classes, so there a later day of the period suffices.
func (r reader) grantingDays(day attendance.Day) attendance.DayRange {
	if r.View == ReportCard {
		return attendance.DayRange{Since: day, Until: r.Days.Until}
	}
	return day.Only()
}

// limit removes the days and the people that the caller may not see from a sheet. If it removes a school day, the sheet
// becomes an extract.
func (r reader) limit(s *Sheet) error {
	var rows []Row
	for _, row := range s.Rows {
		visible, err := r.DaysOf(row.ID)
		if err != nil {
			return err
		}
		first, sees := visible.Find(r.Days)
		for i, codes := range row.Days {
			if !visible.Overlaps(r.grantingDays(r.Days.Since + attendance.Day(i))) {
				row.Days[i] = attendance.DayCodes{}
				s.IsPartial = s.IsPartial || IsSchoolDay(codes)
			}
		}
		if i := slices.IndexFunc(row.Days, IsSchoolDay); i >= 0 {
			row.First = r.Days.Since + attendance.Day(i)
		}
		row.First = max(row.First, first.Since, r.Days.Since)
		// Totals that were copied from a paper register stay only if the caller may see their last day or a later one.
		if n := len(row.Earlier); n > 0 && !visible.Overlaps(row.Earlier[n-1].Last.Onwards()) {
			row.Earlier = row.Earlier[:n-1]
			s.IsPartial = s.IsPartial || sees
		}
		if sees {
			rows = append(rows, row)
		}
	}
	s.Rows = rows

	// Turn a partial sheet into an extract. A caller who has asked for a specific revision gets an error instead.
	switch {
	case !s.IsPartial:
		return nil
	case r.Revision != 0:
		return errPartOnly
	}
	s.IsExtract, s.Revision = true, 0
	s.HasMinutes = false // The minutes are sums that include the removed days.
	s.Revisions, s.Principal = nil, nil
	s.Teachers, s.Acting = nil, nil
	return nil
}
