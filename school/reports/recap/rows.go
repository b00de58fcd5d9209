package recap

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file builds the rows of a sheet, a group's attendance report: it decides who is listed, and which of each
// person's days belong to the group. For example, a pupil who moves from 7A to 7B on 15 March is on both sheets, with
// empty cells for the days in the other class.
//
// Closing a month stores its sheet as a revision, an immutable copy with one line per person. A report card is the view
// that totals each pupil's missed days.

// storedRows returns the rows of a revision.
func (r reader) storedRows(x attendance.Closing) (rows []Row, err error) {
	for _, l := range x.Lines {
		u, err := unchecked.Tx(r).User(l.UserID)
		if err != nil {
			return nil, err
		}
		rows = append(rows, Row{User: u, Days: l.Days, Minutes: l.Minutes})
	}
	return rows, nil
}

// computedRows computes the current rows of a group from the check-ins and other stored facts. They are sorted by user
// id.
func (r reader) computedRows(group uint64) (rows []Row, err error) {
	closed, err := r.lastRevision(group)
	if err != nil {
		return nil, err
	}
	candidates, err := r.candidates(group, closed)
	if err != nil {
		return nil, err
	}
	// Let the caller count each person, and stop a report that is too large or is cancelled.
	for range candidates {
		if err := r.before(); err != nil {
			return nil, err
		}
	}

	// Compute the attendance codes of all candidates for this group's sheet.
	r.turnouts.Sheet = group
	all, err := r.turnouts.Codes(candidates)
	if err != nil {
		return nil, err
	}
	for i := range all {
		if !r.lists(&all[i], group, closed) {
			continue
		}
		row := r.rowOf(&all[i], group)
		row.keepDaysOff(closed)
		if err := r.readEarlierTotals(&row, &all[i].Facts, group); err != nil {
			return nil, err
		}
		row.Gaps = r.gapsOf(row, &all[i].Facts, group)
		rows = append(rows, row)
	}
	return rows, nil
}

// lastRevision returns the last revision of a group if the selected days are a closed month, and else the zero value.
func (r reader) lastRevision(group uint64) (attendance.Closing, error) {
	if !isMonth(r.Days) {
		return attendance.Closing{}, nil
	}
	all, err := unchecked.Tx(r).Closings(group, r.Days)
	if err != nil || len(all) == 0 {
		return attendance.Closing{}, err
	}
	return all[len(all)-1], nil
}

// candidates returns the ids of the people who may have a row, ascending.
func (r reader) candidates(group uint64, closed attendance.Closing) ([]uint64, error) {
	ids, err := unchecked.Tx(r).MembersDuring(group, r.Days)
	if err != nil {
		return nil, err
	}
	for _, line := range closed.Lines {
		ids = append(ids, line.UserID)
	}
	if r.isPupil() {
		ids = slices.DeleteFunc(ids, func(id uint64) bool { return id != r.Viewer.ID })
	}
	return attendance.Union(ids, nil), nil
}

// lists reports whether a person has a row on the group's sheet. closed is the last revision, or zero in an open month.
// In a closed month, a change of membership adds or removes a row only if it affects a school day.
func (r reader) lists(person *store.UserCodes, group uint64, closed attendance.Closing) bool {
	stay, calendar := person.Facts.Groups[group], classlist.CalendarOf(&person.Facts)
	line, isSigned := closed.Line(person.User.ID)
	switch {
	case person.User.Removed && !isSigned:
		return false
	// The revision lists the person without any school day, so the row stays.
	case isSigned && !slices.ContainsFunc(line.Days, IsSchoolDay):
		return true
	// The month was closed without the person, who is added only for a school day in the group.
	case !isSigned && closed.Revision != 0:
		return calendar.HasSchool(stay.Within(r.Days)...)
	case person.User.Role != attendance.Student: // Staff may have working hours on days off.
		return stay.Overlaps(r.Days)
	default:
		return classlist.Belongs(stay, r.Days, calendar)
	}
}

// IsSchoolDay reports whether a person had or will have school on a day with these attendance codes.
func IsSchoolDay(l attendance.DayCodes) bool { return l[0] != 0 && l[0] != attendance.NoSchool }

// rowOf returns a person's days in a group. A report card also includes the days in earlier groups.
func (r reader) rowOf(person *store.UserCodes, group uint64) Row {
	facts, today := &person.Facts, r.Today()
	row := Row{User: person.User, Days: person.Codes, Coverage: facts.Coverage(r.Days, r.coveredGroup(group))}
	for i, codes := range row.Days {
		day := r.Days.Since + attendance.Day(i)
		if facts.InAny(day, group) || (r.View == ReportCard && facts.Groups[group].Overlaps(day.Onwards())) {
			row.Days[i] = counted(codes, day > today)
		} else {
			row.Days[i] = attendance.DayCodes{}
		}
	}

	// Record when the person joined the group, and that she has left it if school days of the period follow.
	if stays := facts.Groups[group].Within(r.Days); len(stays) > 0 {
		row.First = stays[0].Since
		rest := attendance.DayRange{Since: stays[len(stays)-1].Until, Until: r.Days.Until}
		if classlist.CalendarOf(facts).HasSchool(rest) {
			row.LastDay, row.HasMoved = rest.Since-1, len(facts.Classes(rest.Since)) > 0
		}
	}
	return row
}

// keepDaysOff copies the cells of days without school from the revision into the row. For example, June is closed on
// its last school day, and a pupil leaves during the holidays that follow. The pupil's remaining cells would become
// empty, and the month would appear changed.
func (row Row) keepDaysOff(closed attendance.Closing) {
	line, _ := closed.Line(row.ID)
	for i, signed := range line.Days {
		if !IsSchoolDay(signed) && !IsSchoolDay(row.Days[i]) {
			row.Days[i] = signed
		}
	}
}
