package classlist

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A report about 5A in July should list only the pupils who went to school in 5A in July. Dates of membership alone
// would also list pupils who were members only during the holidays. This file defines who belongs to a group in a
// period.

// Calendar reports whether a day is a school day.
type Calendar func(attendance.Day) bool

// CalendarOf returns the calendar of a person. f contains the person's groups, schedules and holidays.
func CalendarOf(f *attendance.EvalInput) Calendar {
	return func(day attendance.Day) bool { return len(f.Sessions(day)) > 0 }
}

// GroupCalendar returns the calendar of a group. It is valid within the period.
func GroupCalendar(tx *store.ReadTx, group uint64, period attendance.DayRange) (Calendar, error) {
	// Read the school's schedules and holidays, and apply them to an imaginary person who is always in the group.
	f, err := tx.SiteFacts(period.Widen(1))
	if err != nil {
		return nil, err
	}
	f.Groups = map[uint64]attendance.DaySet{group: {attendance.Always()}}
	return CalendarOf(&f), nil
}

// HasSchool reports whether any of the ranges contains a school day.
func (isSchoolDay Calendar) HasSchool(ranges ...attendance.DayRange) bool {
	for _, days := range ranges {
		for day := days.Since; day < days.Until; day++ {
			if isSchoolDay(day) {
				return true
			}
		}
	}
	return false
}

// Belongs reports whether a person who is in a group on the days of stay belongs to it in a period. That requires a
// school day in the group. If the period has no school day, its last day decides.
//
// For example, the holidays last until 11 July, and 5A moves up on 12 July. Its former pupils do not belong to 5A in
// July, although they were members for eleven days.
func Belongs(stay attendance.DaySet, period attendance.DayRange, c Calendar) bool {
	if c.HasSchool(stay.Within(period)...) {
		return true
	}
	return stay.Overlaps((period.Until - 1).Only()) && !c.HasSchool(period)
}

// Members returns the ids of the members who belong to a group in a period, ascending. Days on which a member is
// deactivated do not count.
func Members(tx *store.ReadTx, group uint64, period attendance.DayRange) (ids []uint64, _ error) {
	all, err := tx.MembershipsIn(group)
	if err != nil {
		return nil, err
	}
	calendar, err := GroupCalendar(tx, group, period)
	if err != nil {
		return nil, err
	}

	for _, m := range all {
		if m.Part != store.Member || !m.Days.Overlaps(period) {
			continue
		}
		u, err := tx.User(m.User)
		if err != nil {
			return nil, err
		}
		inactive, err := tx.InactiveDays(u)
		if err != nil {
			return nil, err
		}
		if Belongs(minus(m.Days, inactive), period, calendar) {
			ids = append(ids, m.User)
		}
	}
	return ids, nil
}

// minus returns the days of a that are not in b.
func minus(a, b attendance.DaySet) attendance.DaySet {
	for _, days := range b {
		a = a.Without(days)
	}
	return a
}
