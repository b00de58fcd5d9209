package attendance

import (
	"maps"
	"slices"
)

// Memberships are stored by whole days, but a person may change groups in the middle of a day. This file decides which
// groups that day counts for, so that a move at noon neither erases the morning's attendance nor creates an absence.
// "List" refers to a group's list of members.
//
// A day has up to two sessions, such as a morning and an afternoon. A [Mark] is the result for one session, with an
// attendance code such as Present, Absent, or NotYet for a person who may still come. A department is any group that is
// not a class. A [EvalInput] holds all the data from which one person's attendance is computed.

// ListChange records that the groups or the account of a person changed during a day.
type ListChange struct {
	Day    Day
	At     Millis
	Named  bool     // the command explicitly specified Day as its first day, as an import does
	Before []uint64 // the person's groups until At, ascending; empty if the person was deactivated

	// Stood contains the person's leave notes, corrections and teachers' marks as they stood at At. Later edits must
	// not move the day to other groups.
	Stood []Fact
}

// IsAboutCodes reports whether the fact is a note or a correction, the two kinds that set attendance codes directly.
func (f Fact) IsAboutCodes() bool { return f.Kind() == NoteFact || f.Kind() == CorrectionFact }

// Settled contains the groups and sessions that count for a person on a day when their memberships changed.
type Settled struct {
	Groups   []uint64
	Sessions int // number of sessions that the person had before leaving all groups; 0 for all
}

// LastDay is a day on which a person left all groups, with the number of sessions until then.
type LastDay struct {
	Day      Day
	Sessions int
}

// beforeLeaving returns sessions without those that follow the person's exit from all groups; see [LastDay].
func (f *EvalInput) beforeLeaving(day Day, sessions []Hours) []Hours {
	for _, last := range f.LastDays {
		if last.Day == day {
			return sessions[:min(len(sessions), last.Sessions)]
		}
	}
	return sessions
}

// Settle determines which groups and sessions count on a day when the person's memberships changed. For example, a
// pupil who attends in the morning and moves to a class with other hours at noon counts for the old class on that day.
// docs/integrate/rules.md describes the rules.
//
// changes must be non-empty and ascending by time. f.Groups must contain the memberships after the last change, the
// other facts must also cover the earlier groups, and f.Classless must be empty.
//
// The direction of a card scan depends on the result, so changing these rules requires a new command level; see
// testdata/settled.golden. Settle therefore keeps two rules of level 14, which affect which claims count: leave excuses
// only its own hours, and the most recently changed note sets the attendance code.
func (f *EvalInput) Settle(changes []ListChange) Settled {
	day := changes[0].Day
	settled := Settled{Groups: changes[0].Before}
	byChange := false // The person is absent only because of an earlier change, which may have been a mistake.
	for i, c := range changes {
		// after contains the person's groups after c: those before the next change or, for the last, the current ones.
		after := f.GroupsOn(day)
		if i+1 < len(changes) {
			after = changes[i+1].Before
		}
		// old is the person in the groups for which the day counts so far, and had is the result there at c.At.
		old, changed := f.withGroups(day, settled.Groups), f.withGroups(day, after)
		had := old.marksAt(c)

		// The day moves to the new groups unless keepsDay objects. It always moves if it has only an absence that an
		// earlier change caused, so that undoing a mistaken move removes that absence.
		if mistaken := byChange && hasOnly(had, Absent, NotYet); mistaken || !keepsDay(old, changed, c) {
			byChange = (byChange || !hasCode(had, Absent)) && hasCode(changed.marksAt(c), Absent)
			if !mistaken && hasBegun(had) && slices.Equal(old.Sessions(day), changed.Sessions(day)) {
				// The day also stays with each old group that no new group replaces. A pupil who is removed from a
				// class at 10:00, and remains in a club, keeps the day in that class's report.
				after = Union(after, f.unreplaced(day, settled.Groups, after, changes[0].Before))
			}
			settled = Settled{Groups: after}
			continue
		}
		// The day stays with the old groups. A person who has left all groups keeps only the sessions before the first
		// that is NotYet. If there is no such session, IndexFunc returns -1, and 0 keeps all sessions.
		if len(after) > 0 {
			settled.Sessions = 0
		} else if settled.Sessions == 0 {
			settled.Sessions = max(0, slices.IndexFunc(had, func(m Mark) bool { return m.Code == NotYet }))
		}
	}
	return settled
}

// unreplaced returns the groups in old that no group in after replaces. Any class replaces a class. A department
// replaces a department only if it is not in first, the person's groups before the day's first change.
func (f *EvalInput) unreplaced(day Day, old, after, first []uint64) []uint64 {
	return slices.DeleteFunc(slices.Clone(old), func(left uint64) bool {
		isClass := !f.isDepartment(day, left)
		return slices.ContainsFunc(after, func(g uint64) bool {
			if f.isDepartment(day, g) {
				return !isClass && !slices.Contains(first, g)
			}
			return isClass
		})
	})
}

// keepsDay reports whether the day of the change c still counts for the old groups. old and changed are the person's
// data with the groups before and after c.
func keepsDay(old, changed EvalInput, c ListChange) bool {
	had := old.marksAt(c)
	var hours []Hours
	if changed.IsMember(c.Day) {
		hours = changed.Sessions(c.Day)
	}
	switch {
	case !changed.IsMember(c.Day) && hasArrival(had):
		// The person came to school, and then left all groups.
		return true
	case hasOnly(had, NoSchool):
		// The person was not expected today. Joining after the new group's hours have ended must not cause an absence,
		// unless the command named today as the first day.
		over := len(hours) > 0 && c.At > changed.Zone.At(c.Day, hours[len(hours)-1].End)
		if len(had) == 0 { // The person had no group, so notes entered after the change count, too.
			return over && !c.Named && hasOnly(Evaluate(changed, c.Day, c.At).Marks, Absent)
		}
		return over && !c.Named && hasOnly(changed.marksAt(c), Absent)
	case slices.Equal(old.Sessions(c.Day), hours):
		// The hours are the same, so the codes are, too. The day moves to the new groups.
		return false
	case hasOnly(had, NotYet):
		// The person may still come. The day moves, unless the new hours would make the person absent at once.
		return hasCode(changed.marksAt(c), Absent)
	case hasOnly(had, Absent, NotYet):
		// The person is absent so far, and may still come at the new hours. The absence stays with the old groups if
		// there are no new hours today, or if the person is left without a class.
		return len(hours) == 0 || (old.hasClass(c.Day) && !changed.hasClass(c.Day))
	}
	// The person has attended or is excused under the old hours.
	return true
}

// GroupsOn returns the groups of the person on a day, ascending.
func (f *EvalInput) GroupsOn(day Day) []uint64 {
	all := slices.Sorted(maps.Keys(f.Groups))
	return slices.DeleteFunc(all, func(g uint64) bool { return !f.InAny(day, g) })
}

// withGroups returns a copy for Settle, in which the person is in exactly these groups on a day.
func (f *EvalInput) withGroups(day Day, groups []uint64) EvalInput {
	other := *f
	other.Groups, other.settles = WithGroups(f.Groups, day, groups), true
	return other
}

// WithGroups returns a copy of a person's membership days by group, in which the person belongs to exactly the given
// groups on day.
func WithGroups(days map[uint64]DaySet, day Day, groups []uint64) map[uint64]DaySet {
	changed := make(map[uint64]DaySet, len(days))
	for g, periods := range days {
		changed[g] = periods.Without(day.Only())
	}
	for _, g := range groups {
		changed[g] = changed[g].With(day.Only())
	}
	return changed
}

// marksAt returns the results for the day of a change as they were at that moment. It uses the check-ins up to
// change.At, and the notes, corrections and observations in change.Stood.
func (f *EvalInput) marksAt(change ListChange) []Mark {
	then := f.until(change.At)
	then.Observations = ObservationsIn(change.Stood)
	then.Entered = append(slices.DeleteFunc(slices.Clone(f.Entered), Fact.IsAboutCodes), change.Stood...)
	return Evaluate(then, change.Day, change.At).Marks
}

// hasBegun reports whether any session has an arrival, or a code other than NotYet and NoSchool.
func hasBegun(marks []Mark) bool {
	return !hasOnly(marks, NotYet, NoSchool) || hasArrival(marks)
}

func hasArrival(marks []Mark) bool {
	return slices.ContainsFunc(marks, func(m Mark) bool { return m.ArrivedAt != 0 })
}

func hasCode(marks []Mark, code Code) bool {
	return slices.ContainsFunc(marks, func(m Mark) bool { return m.Code == code })
}

// hasOnly reports whether every mark has one of the codes. It is true if there are no marks.
func hasOnly(marks []Mark, codes ...Code) bool {
	return !slices.ContainsFunc(marks, func(m Mark) bool { return !slices.Contains(codes, m.Code) })
}
