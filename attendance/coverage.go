package attendance

import "slices"

// Coverage is the part of a period for which a report has attendance data. A report states it, so that a reader does
// not take a few weeks for a whole semester. The zero value stands for a report without people.
//
// A person's attendance counts from the latest of three days: Params.CountsFrom, the start of the membership, and the
// first day with a schedule. If those are 4, 25 and 26 January, a report of the semester covers the days from 26
// January on.
//
// A [EvalInput] holds all the data from which one person's attendance is computed. In its methods, "the person" is
// that person.
type Coverage struct {
	Period DayRange
	Since  Day // Period.Since unless school days are left out; Period.Until if no day counts
}

// IsPartial reports whether school days at the start of the period are left out.
func (c Coverage) IsPartial() bool { return c.Since > c.Period.Since }

// IsEmpty reports whether all days of the period are left out.
func (c Coverage) IsEmpty() bool { return c.IsPartial() && c.Since >= c.Period.Until }

// With returns the coverage of a report about the people of both coverages, which must have the same period.
func (c Coverage) With(other Coverage) Coverage {
	if c.Period.IsEmpty() || (!other.Period.IsEmpty() && other.Since < c.Since) {
		return other
	}
	return c
}

// Coverage returns the part of p for which the person has attendance in a group, or in any group if group is 0. It is
// zero if the person is not a member during p. Days on which a pupil is only in clubs are covered only in the reports
// of those clubs.
//
// Days off at the start do not make the coverage partial: a class that begins on 12 July, after the holidays, covers
// all of July.
func (f *EvalInput) Coverage(p DayRange, group uint64) Coverage {
	due, isMember := f.dueDays(p, group)
	if !isMember {
		return Coverage{}
	}

	first := f.firstCounted(due, p.Until)
	if first == p.Until {
		return Coverage{p, first}
	}
	// The coverage is partial if a day before first was a school day. Those days may have no schedule of their own, so
	// the weekly schedule of first is assumed. Without any schedule, every day counts as a school day.
	week := f.Version(first)
	for day := p.Since; day < first; day++ {
		if sessions, _ := f.plannedBy(week, day); week == nil || len(sessions) > 0 {
			return Coverage{p, first}
		}
	}
	return Coverage{p, p.Since}
}

// Gaps returns the interruptions of the person's attendance within p, in a group or in any group if that is 0. A pupil
// who leaves one class on 1 March and joins the next on 15 March has a gap from 2 to 14 March.
//
// A gap lies between two counted days, includes a school day, and has no day that earlier covers: the
// totals of missed days that were copied from a paper register.
func (f *EvalInput) Gaps(p DayRange, group uint64, earlier []EarlierTotals) DaySet {
	due, _ := f.dueDays(p, group)
	if len(due) < 2 {
		// A gap needs two separate periods of membership.
		return nil
	}

	// Start with all days from the first counted day to the last day as a member, and remove what is covered.
	gaps := DaySet{{f.firstCounted(due, p.Until), due[len(due)-1].Until}}
	for _, days := range due {
		gaps = gaps.Without(days)
	}
	for _, x := range earlier {
		gaps = gaps.Without(x.Days())
	}
	return slices.DeleteFunc(gaps, func(gap DayRange) bool { return f.PlannedDays(gap, gap.Until) == 0 })
}

// dueDays returns the days of p on which the person is a member of group. If group is 0, it returns the days in any
// group, except those on which a pupil is only in clubs. isMember reports whether the person is a member during p, even
// if only of clubs.
func (f *EvalInput) dueDays(p DayRange, group uint64) (days DaySet, isMember bool) {
	if group != 0 {
		days = f.Groups[group].Within(p)
		return days, len(days) > 0
	}
	days = f.daysAsMember().Within(p)
	isMember = len(days) > 0
	for _, inClubs := range f.Classless {
		days = days.Without(inClubs)
	}
	return days, isMember
}

// firstCounted returns the first of days on which attendance counts and the person has a schedule or special hours. It
// returns fallback if there is no such day.
func (f *EvalInput) firstCounted(days DaySet, fallback Day) Day {
	for _, p := range days {
		for day := p.Since; day < p.Until; day++ {
			if f.Counts(day) && (f.Version(day) != nil || len(f.Timetable(day)) > 0) {
				return day
			}
		}
	}
	return fallback
}
