package access

import (
	"cmp"
	"maps"
	"slices"

	"hadir/attendance"
	"hadir/school/problem"
	"hadir/store"
)

var errOtherDay = problem.Forbidden("Teachers see and act for the days that a person spent in their own groups only.")

// term is a time in which a teacher was or is in charge of a group.
type term struct {
	group uint64
	attendance.Period
}

// reach returns the days of a term, and those before it in its school year.
func (t term) reach() attendance.Period {
	return attendance.Period{Since: t.Since.FirstOfSchoolYear(), Until: t.Until}
}

// readTerms returns the past and present terms of the viewer. A present one has no end, and a planned one no rights.
func (s *Scope) readTerms() ([]term, error) {
	if s.terms != nil || s.reach != Group {
		return s.terms, nil
	}
	all, err := s.MembershipsOf(s.Viewer.ID)
	if err != nil {
		return nil, err
	}
	today, dated := s.Day()
	s.terms = []term{}
	for _, m := range all {
		for _, p := range m.Periods {
			switch {
			case m.Part != store.Responsible:
			case p.Has(today) || !dated:
				s.terms = append(s.terms, term{m.Group, p.Since.Onwards()})
			case p.Since < today:
				s.terms = append(s.terms, term{m.Group, p})
			}
		}
	}
	return s.terms, nil
}

// DaysOf returns the days of a person that the caller may see; docs/integrate/rights.md has the rule.
func (s *Scope) DaysOf(user uint64) (attendance.Periods, error) {
	return s.daysOf(user, attendance.Always())
}

// daysOf is DaysOf from what happened in a period. Its result is valid only there, and may lack days that the caller
// sees because of a later term.
func (s *Scope) daysOf(user uint64, p attendance.Period) (days attendance.Periods, err error) {
	if s, err = s.forPeople(user); err != nil {
		return nil, err
	}
	if s.Sees(user) {
		days = attendance.Periods{attendance.Always()}
	}
	if s.reach != Group || s.caller.Device != nil || user == s.Viewer.ID || s.counsels(user) {
		return days, nil
	}
	terms, errTerms := s.readTerms()
	stays, err := s.DaysIn(user, p)
	if err := cmp.Or(errTerms, err); err != nil {
		return nil, err
	}

	// Days in no group are those of the present teachers.
	for _, periods := range stays {
		for _, stay := range periods {
			days = days.Without(stay)
		}
	}
	for _, t := range terms {
		for _, stay := range stays[t.group] {
			if !stay.Within(t.Period).IsEmpty() {
				days = days.With(stay.Within(t.reach()))
			}
		}
	}
	return days, nil
}

// NeedSome returns a problem unless the caller may see a person on some day of a period.
func (s *Scope) NeedSome(user uint64, p attendance.Period) error {
	return s.needDays(user, p, func(days attendance.Periods) bool { return days.Overlaps(p) })
}

// NeedAll returns a problem unless the caller may see a person on all days of a period.
func (s *Scope) NeedAll(user uint64, p attendance.Period) error {
	return s.needDays(user, p, func(days attendance.Periods) bool {
		found, _ := days.Find(p)
		return found.Within(p) == p
	})
}

// needDays returns a problem unless the caller may see enough days of a period. The period alone usually shows that,
// without the person's changes of class in all years.
func (s *Scope) needDays(user uint64, p attendance.Period, enough func(attendance.Periods) bool) error {
	for _, read := range []attendance.Period{p, attendance.Always()} {
		if days, err := s.daysOf(user, read); err != nil || enough(days) {
			return err
		}
	}
	return cmp.Or(s.Need(user), error(errOtherDay))
}

// OwnGroupsDuring is OwnGroups with the groups of which the caller was in charge in a period. In the view of the
// counsellor, it also has the classes of that period.
func (s *Scope) OwnGroupsDuring(p attendance.Period) ([]uint64, error) {
	terms, errTerms := s.readTerms()
	classes, err := s.counselledClasses(p)
	var past []uint64
	for _, t := range terms {
		if !t.reach().Within(p).IsEmpty() {
			past = append(past, t.group)
		}
	}
	return attendance.Union(attendance.Union(s.groups, past), classes), cmp.Or(errTerms, err)
}

// NeedGroupDuring is NeedGroup for a period. The days of each member also need DaysOf.
func (s *Scope) NeedGroupDuring(group uint64, p attendance.Period) error {
	if s.night != 0 {
		members, err := s.MembersDuring(group, p)
		if err != nil {
			return err
		}
		if s, err = s.forPeople(members...); err != nil {
			return err
		}
	}
	own, err := s.OwnGroupsDuring(p)
	if s.Everyone() || err != nil || slices.Contains(own, group) {
		return err
	}
	return errOtherGroup
}

// DaysDuring returns DaysOf for the members of a teacher's groups in a period. It is nil for other callers.
func (s *Scope) DaysDuring(p attendance.Period) (map[uint64]attendance.Periods, error) {
	groups, err := s.OwnGroupsDuring(p)
	if err != nil || s.reach != Group {
		return nil, err
	}
	all := make(map[uint64]attendance.Periods)
	for _, g := range groups {
		members, err := s.MembersDuring(g, p)
		if err != nil {
			return nil, err
		}
		for _, id := range attendance.Union(members, s.PeopleOf(g, store.Member)) {
			if all[id], err = s.DaysOf(id); err != nil {
				return nil, err
			}
		}
	}
	maps.DeleteFunc(all, func(_ uint64, days attendance.Periods) bool { return !days.Overlaps(p) })
	return all, nil
}
