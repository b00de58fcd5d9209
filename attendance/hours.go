package attendance

import (
	"cmp"
)

// Version returns the version of the schedule that applies to the person on a day, or nil.
func (f *Facts) Version(day Day) *Version { return f.Schedule(f.Assigned(day)).On(day) }

// Assigned returns the id of that schedule, or 0. The assignment with the highest target wins,
// then the one that begins last, then the one that was entered last.
func (f *Facts) Assigned(day Day) uint64 {
	var best Assignment
	for _, fact := range f.Entered {
		a, ok := fact.Content.(Assignment)
		if !ok || !a.Has(day) || (a.GroupID != 0 && !f.InAny(day, a.GroupID)) {
			continue
		}
		wins := cmp.Or(cmp.Compare(a.To(), best.To()), cmp.Compare(a.Since, best.Since)) >= 0
		if wins && f.Schedule(a.ScheduleID).On(day) != nil {
			best = a
		}
	}
	return best.ScheduleID
}

// Schedule returns the schedule with an id; zero for none.
func (f *Facts) Schedule(id uint64) Schedule {
	for _, fact := range f.Entered {
		if s, ok := fact.Content.(Schedule); ok && fact.ID == id {
			return s
		}
	}
	return Schedule{}
}

// Sessions returns the sessions of the person on a day. Special days replace those of the week in the order of their
// entry, first those for all and then those for groups.
func (f *Facts) Sessions(day Day) (sessions []Hours) {
	if v := f.Version(day); v != nil {
		sessions = v.Week[day.Weekday()]
	}
	for _, target := range []Target{ToSite, ToGroup} {
		for _, fact := range f.Entered {
			s, ok := fact.Content.(SpecialDay)
			if !ok || !s.Days().Has(day) || (s.KeepDaysOff && len(sessions) == 0) {
				continue
			}
			if (target == ToSite && len(s.Groups) == 0) || (target == ToGroup && f.InAny(day, s.Groups...)) {
				sessions = s.Sessions
			}
		}
	}
	return f.beforeLeaving(day, sessions)
}
