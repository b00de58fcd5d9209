package attendance

import (
	"cmp"
	"slices"
)

// This file finds a person's sessions on a day. An [Assignment] selects a [Schedule], whose current [Version] lists the
// sessions of each weekday. A [SpecialDay], such as a holiday, may replace those sessions.
//
// A session is a block of school hours with one arrival, such as a morning. The site is the school as a whole. A
// department is any group that is not a class, such as the staff or a club. A [EvalInput] holds all the data from
// which one person's attendance is computed. Its field Entered lists the schedules, assignments and special days.

// sameShift is the largest difference between a person's usual start and the site's usual start at which school-wide
// special hours still apply to the person; see [EvalInput.KeepsOwnHours].
const sameShift Minute = 3 * 60

// Version returns the version of the schedule that applies to the person on a day, or nil.
func (f *EvalInput) Version(day Day) *Version { return f.Schedule(f.Assigned(day)).On(day) }

// Assigned returns the id of the schedule that applies to the person on a day, or 0.
func (f *EvalInput) Assigned(day Day) uint64 { return f.Assignment(day).ScheduleID }

// Assignment returns the assignment that applies to the person on a day; zero for none.
func (f *EvalInput) Assignment(day Day) Assignment { return f.assignmentUpTo(ToPerson, day) }

// assignmentUpTo returns the assignment that applies on a day, ignoring those whose target is above limit. The highest
// rank wins, then the latest Since, and then the assignment that was entered last.
func (f *EvalInput) assignmentUpTo(limit Target, day Day) (best Assignment) {
	for _, fact := range f.Entered {
		a, ok := fact.Content.(Assignment)
		// Skip an assignment for other days, for a target above the limit, or for a group that the person does not
		// follow. f.Entered contains no assignments to other people.
		if !ok || !a.Has(day) || a.To() > limit || (a.GroupID != 0 && !f.follows(day, a.ClassWeek, a.GroupID)) {
			continue
		}
		wins := cmp.Or(cmp.Compare(a.rank(), best.rank()), cmp.Compare(a.Since, best.Since)) >= 0
		if wins && f.Schedule(a.ScheduleID).On(day) != nil {
			best = a
		}
	}
	return best
}

// follows reports whether an assignment or a special day for the given groups applies to the person on a day. The
// person must be in one of the groups. With KeepClass, a department does not count for a person who is in a class,
// so a pupil in a club keeps the hours of the class.
func (f *EvalInput) follows(day Day, week ClassWeek, groups ...uint64) bool {
	for _, g := range groups {
		if f.InAny(day, g) && (week != KeepClass || !f.isDepartment(day, g) || !f.hasClass(day)) {
			return true
		}
	}
	return false
}

// isDepartment reports whether the group was a department on that day. Its kind may have changed since.
func (f *EvalInput) isDepartment(day Day, group uint64) bool {
	// Departments has the current kind, and OtherKind the days on which the group was of the opposite kind.
	return slices.Contains(f.Departments, group) != f.OtherKind[group].Overlaps(day.Only())
}

func (f *EvalInput) hasClass(day Day) bool {
	for g, days := range f.Groups {
		if days.Overlaps(day.Only()) && !f.isDepartment(day, g) {
			return true
		}
	}
	return false
}

// DaysAsClass returns the subset of days on which the group is a class. f.OtherKind lists the days on which a current
// department was a class, or a current class a department.
func (f *EvalInput) DaysAsClass(group uint64, days DaySet) (asClass DaySet) {
	if slices.Contains(f.Departments, group) {
		for _, p := range f.OtherKind[group] {
			asClass = append(asClass, days.Within(p)...)
		}
		return asClass
	}
	for _, p := range f.OtherKind[group] {
		days = days.Without(p)
	}
	return days
}

// DaysWithoutClass returns the days in p on which the person belongs to a department but to no class.
func (f *EvalInput) DaysWithoutClass(p DayRange) (days DaySet) {
	for group, member := range f.Groups {
		if slices.Contains(f.Departments, group) || f.OtherKind[group] != nil {
			days = merge(append(days, member.Within(p)...))
		}
	}
	for group, member := range f.Groups {
		for _, inClass := range f.DaysAsClass(group, member) {
			days = days.Without(inClass)
		}
	}
	return days
}

// Schedule returns the schedule with an id; zero for none.
func (f *EvalInput) Schedule(id uint64) Schedule {
	for _, fact := range f.Entered {
		if s, ok := fact.Content.(Schedule); ok && fact.ID == id {
			return s
		}
	}
	return Schedule{}
}

// Counts reports whether attendance counts on a day.
func (f *EvalInput) Counts(day Day) bool { return f.CountsFrom == 0 || day >= f.CountsFrom }

// Sessions returns the sessions for which the person gets attendance codes, such as present or absent, on a day. This
// is the [EvalInput.Timetable], or nil before CountsFrom, the day on which the school began to count attendance.
func (f *EvalInput) Sessions(day Day) []Hours {
	if sessions, ok := f.known.on(day); ok {
		return sessions
	}
	if !f.Counts(day) {
		return nil
	}
	return f.Timetable(day)
}

// Timetable returns the person's planned sessions on a day. If the person left all groups during that day, it omits the
// remaining sessions.
func (f *EvalInput) Timetable(day Day) []Hours {
	sessions, _ := f.Planned(day)
	return f.beforeLeaving(day, sessions)
}

// Planned returns the scheduled sessions of a day, and reports whether they come from a special day. Special days
// override the weekly schedule. School-wide special days are applied first and those for groups second, each in the
// order in which they were entered.
func (f *EvalInput) Planned(day Day) (sessions []Hours, isSpecial bool) {
	return f.plannedBy(f.Version(day), day)
}

// plannedBy is Planned for a caller that already knows the version of the day.
func (f *EvalInput) plannedBy(v *Version, day Day) (sessions []Hours, isSpecial bool) {
	sessions, source := f.plan(v, day)
	return sessions, source != nil
}

// SpecialDayOn returns the special day from which [EvalInput.Planned] takes the sessions of a day, if there is one.
func (f *EvalInput) SpecialDayOn(day Day) (_ Fact, ok bool) {
	if _, source := f.plan(f.Version(day), day); source != nil {
		return *source, true
	}
	return Fact{}, false
}

// plan returns the sessions of a day, and the special day that sets them. source is nil if they come from v, the weekly
// schedule.
func (f *EvalInput) plan(v *Version, day Day) (sessions []Hours, source *Fact) {
	if v != nil {
		sessions = v.Week[day.Weekday()]
	}
	if !slices.ContainsFunc(f.Entered, isSpecialDay) {
		return sessions, nil
	}
	for _, target := range []Target{ToSite, ToGroup} {
		for i, fact := range f.Entered {
			s, ok := fact.Content.(SpecialDay)
			// With KeepDaysOff, special hours do not turn a free day, such as a Sunday, into a school day.
			if !ok || !s.Days().Has(day) || (s.KeepDaysOff && len(sessions) == 0) {
				continue
			}
			forAll := target == ToSite && len(s.Groups) == 0 && !f.KeepsOwnHours(s, day)
			if forAll || (target == ToGroup && f.follows(day, s.ClassWeek, s.Groups...)) {
				sessions, source = s.SessionsOn(day.Weekday()), &f.Entered[i]
			}
		}
	}
	return sessions, source
}

func isSpecialDay(f Fact) bool {
	_, ok := f.Content.(SpecialDay)
	return ok
}

// KeepsOwnHours reports whether the person is exempt from the school-wide special hours s on a day. That is the case if
// the person usually starts more than three hours before or after the site: a night guard who starts at 22:00 keeps
// those hours when school starts at 08:00 instead of 07:00. If the site has no weekly schedule, the start of s is used
// for the comparison.
func (f *EvalInput) KeepsOwnHours(s SpecialDay, day Day) bool {
	if len(s.Sessions) == 0 || len(s.Groups) > 0 {
		return false
	}
	own, site := f.Assigned(day), f.assignmentUpTo(ToSite, day).ScheduleID
	if own == site {
		return false
	}
	siteStart, ok := f.Schedule(site).usualStart(day)
	if !ok {
		siteStart = s.Sessions[0].Start
	}
	start, ok := f.Schedule(own).usualStart(day)
	return !ok || max(start-siteStart, siteStart-start) > sameShift
}

// usualStart returns when the first session starts on the weekday of day. If that weekday is free, it uses the first
// weekday with sessions, counting from Monday.
func (s Schedule) usualStart(day Day) (start Minute, ok bool) {
	v := s.On(day)
	if v == nil {
		return 0, false
	}
	if sessions := v.Week[day.Weekday()]; len(sessions) > 0 {
		return sessions[0].Start, true
	}
	for _, sessions := range v.Week {
		if len(sessions) > 0 {
			return sessions[0].Start, true
		}
	}
	return 0, false
}
