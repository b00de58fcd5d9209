package attendance

import "slices"

// A pupil's school day belongs to her class. A club, a dormitory or an elective keeps its own attendance in lessons and
// activities, and never changes that day. All of them are departments, like the staff or a work placement, so the kind
// of a group does not tell them apart. The hours do.

// IsClub reports whether a group is only a club for the person on a day, and so has no part in the school day. That is
// the case for a pupil with a class, in a department that does not set her hours.
//
// The scouts are a club for Ani of class 7A. A work placement whose hours replace those of her class is not, and
// neither is a department for its staff, or for a pupil without a class.
func (f *EvalInput) IsClub(day Day, group uint64) bool {
	return !f.IsStaff && f.isDepartment(day, group) && f.hasClass(day) && !f.hasHoursOf(day, group)
}

// IsOnlyClub reports whether a group records no school day of the person. That is the case if it is her club, and if
// she need not attend school because she is between two classes.
func (f *EvalInput) IsOnlyClub(day Day, group uint64) bool {
	return f.IsClub(day, group) || f.Classless.Overlaps(day.Only())
}

// hasHoursOf reports whether a group's schedule or special day applies to the person on a day. A schedule of the
// person's own does not take her out of that group's care, so it is ignored.
func (f *EvalInput) hasHoursOf(day Day, group uint64) bool {
	if f.assignmentUpTo(ToGroup, day).GroupID == group {
		return true
	}
	source, _ := f.SpecialDayOn(day)
	s, _ := source.Content.(SpecialDay)
	return slices.Contains(s.Groups, group) && f.follows(day, s.ClassWeek, group)
}

// Clubs returns the groups that are only clubs for the person on a day, in any order.
func (f *EvalInput) Clubs(day Day) (clubs []uint64) {
	for group := range f.Groups {
		if f.InAny(day, group) && f.IsClub(day, group) {
			clubs = append(clubs, group)
		}
	}
	return clubs
}

// ignores reports whether the school day disregards what a group's teacher has seen. Before [EvidenceEdition], a club
// counted like a class.
func (f *EvalInput) ignores(day Day, group uint64) bool {
	return f.IsClub(day, group) && f.Edition(day) >= EvidenceEdition
}

// WithoutClubs removes the observations of the person's clubs from all, in place. The rest is the input of [Evaluate].
// They are removed on each read, because a group's hours can change afterwards.
func (f *EvalInput) WithoutClubs(all Observations) Observations {
	return slices.DeleteFunc(all, func(o Observed) bool { return f.ignores(o.Day, o.GroupID) })
}

// SchoolSessionOf is like [EvalInput.SessionOf], but a club's meeting is never during school. A pupil who misses the
// scouts at 13:00 has therefore skipped nothing, unlike one who misses an elective in period 7.
func (f *EvalInput) SchoolSessionOf(l Lesson) (session DatedSession, isDuring bool) {
	session, isDuring = f.SessionOf(l.Slot)
	return session, isDuring && (l.HasPeriods || !f.ignores(session.Day, l.GroupID))
}
