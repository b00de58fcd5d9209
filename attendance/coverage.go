package attendance

import "slices"

// Coverage is the part of a period that a report covers. The zero value is the coverage of no person.
//
// Attendance counts once three things have begun: the school's counting, the person's membership, and the school hours.
// If they begin on 4, 25 and 26 January, a report of the semester covers the days from 26 January on.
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

// Coverage returns the part of p for which the person has attendance in a group, or in any group if that is 0. It is
// zero if the person is no member during p. A pupil's days in clubs alone are covered only for those clubs.
//
// Leading days off leave the coverage whole: a class that begins on 12 July, after the holidays, covers all of July.
func (f *JudgeInput) Coverage(p DayRange, group uint64) Coverage {
	due, isMember := f.dueDays(p, group)
	if !isMember {
		return Coverage{}
	}

	first := f.firstCounted(due, p.Until)
	if first == p.Until {
		return Coverage{p, first}
	}
	week := f.Version(first) // The earlier days may have no schedule of their own.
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
// A gap lies between two counted days, includes a school day, and has no day that the earlier totals cover.
func (f *JudgeInput) Gaps(p DayRange, group uint64, earlier []EarlierTotals) DaySet {
	due, _ := f.dueDays(p, group)
	if len(due) < 2 {
		return nil
	}

	gaps := DaySet{{f.firstCounted(due, p.Until), due[len(due)-1].Until}}
	for _, days := range due {
		gaps = gaps.Without(days)
	}
	for _, x := range earlier {
		gaps = gaps.Without(x.Days())
	}
	return slices.DeleteFunc(gaps, func(gap DayRange) bool { return f.PlannedDays(gap, gap.Until) == 0 })
}

// dueDays returns the days of p on which the person belongs to a group, or must attend any group if that is 0. It also
// reports whether the person is a member during p, even if only of clubs.
func (f *JudgeInput) dueDays(p DayRange, group uint64) (days DaySet, isMember bool) {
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

// firstCounted returns the first of some days that counts and has a schedule or special hours, or else none.
func (f *JudgeInput) firstCounted(days DaySet, none Day) Day {
	for _, p := range days {
		for day := p.Since; day < p.Until; day++ {
			if f.Counts(day) && (f.Version(day) != nil || len(f.Timetable(day)) > 0) {
				return day
			}
		}
	}
	return none
}
