package access

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file determines which days of a pupil a teacher may see. Pupils change classes and classes change teachers, so
// the current memberships are not enough. [Scope.DaysOf] states the rule, with examples.
//
// A scope (s) holds the caller's permissions, and s.grant lists the people whom they cover. A stand-in is a substitute
// teacher, and the front desk is the teacher on duty for the day. A night is a person's school hours that extend across
// midnight. Some permissions cover a person only during that person's night.

var errOtherDay = problem.Forbidden(problem.RuleOwnDays,
	"Teachers see and act for the days that a person spent in their own groups only.")

// taughtPeriod is a period in which a teacher was or is in charge of a group.
type taughtPeriod struct {
	group uint64
	attendance.DayRange
}

// withEarlierDays returns the period, extended back to the 1 July on which its school year began.
func (t taughtPeriod) withEarlierDays() attendance.DayRange {
	return attendance.DayRange{Since: t.Since.FirstOfSchoolYear(), Until: t.Until}
}

// readTaught returns the periods in which the caller counts as the teacher of a group. A stand-in who runs a class
// counts as a teacher who took it over on the first day of her duty. Unlike such a teacher, she loses all those days
// when her duty ends.
func (s *Scope) readTaught() ([]taughtPeriod, error) {
	taught, err := s.readOwnPeriods()
	if err != nil || !s.grant.inGroup.hasAny(actingClasses) {
		return taught, err
	}

	for _, duty := range s.duties.standIns {
		if duty.RunsClass {
			taught = append(slices.Clip(taught), taughtPeriod{duty.GroupID, duty.First.Onwards()})
		}
	}
	return taught, nil
}

// readOwnPeriods returns the past and present periods of a teacher. A present period has no end, even if its end is
// planned. A period that begins in the future grants nothing yet, and is left out.
func (s *Scope) readOwnPeriods() ([]taughtPeriod, error) {
	if s.taught != nil || s.reach() != Group {
		return s.taught, nil
	}
	all, err := s.MembershipsOf(s.Viewer.ID)
	if err != nil {
		return nil, err
	}

	// A present period lasts indefinitely, and a past period keeps its end. Until the state has a current day (dated),
	// every period counts as present.
	today, dated := s.tx.Day()
	s.taught = []taughtPeriod{}
	for _, m := range all {
		for _, p := range m.Days {
			switch {
			case m.Part != store.Responsible:
			case p.Has(today) || !dated:
				s.taught = append(s.taught, taughtPeriod{m.Group, p.Since.Onwards()})
			case p.Since < today:
				s.taught = append(s.taught, taughtPeriod{m.Group, p})
			}
		}
	}
	return s.taught, nil
}

// DaysOf returns the days of a person that the caller may see. For a teacher, a day belongs to the group in which the
// person spent that day:
//
//   - A pupil moves from 7A to 7B on Wednesday. The teacher of 7A keeps the days up to Tuesday, and the teacher of 7B
//     gets the days from Wednesday on.
//   - A teacher takes over 7A on Wednesday. The former teacher keeps the days up to Tuesday. The new teacher gets all
//     days in 7A since 1 July, but only of the pupils who are still in 7A on Wednesday.
//   - The days on which a person was in no group belong to the person's present teachers.
//   - A pupil's days belong to none of her clubs.
func (s *Scope) DaysOf(user uint64) (attendance.DaySet, error) {
	return s.daysOf(user, attendance.Always())
}

// daysOf returns the days of a person that the caller may see, reading only the person's groups during p. The result is
// valid only within p. It may lack the earlier days that a teacher gets by taking over a class after p.
func (s *Scope) daysOf(user uint64, p attendance.DayRange) (days attendance.DaySet, err error) {
	s.MarkChecked()
	if s, err = s.forPeople(user); err != nil {
		return nil, err
	}
	// Some permissions, such as an administrator's, cover all days of the person.
	if s.sees(s.grant.always, user) {
		return attendance.DaySet{attendance.Always()}, nil
	}
	if s.grant.inGroup == 0 {
		return nil, nil
	}

	taught, err := s.readTaught()
	if err != nil {
		return nil, err
	}
	memberships, err := s.tx.DaysIn(user, p)
	if err != nil {
		return nil, err
	}

	// A current teacher also gets the days on which the person was in no group: all days, minus the memberships.
	if s.sees(s.grant.inGroup&^caredFor, user) {
		days = attendance.DaySet{attendance.Always()}
	}
	for _, periods := range memberships {
		for _, asMember := range periods {
			days = days.Without(asMember)
		}
	}

	for _, t := range taught {
		inGroup, err := s.withoutClubDays(t.group, user, memberships[t.group], p)
		if err != nil {
			return nil, err
		}
		for _, asMember := range inGroup {
			// If the person was in the group on any day of the teacher's period, the teacher also gets the person's
			// earlier days in that group, back to the start of the school year.
			if !asMember.Within(t.DayRange).IsEmpty() {
				days = days.With(asMember.Within(t.withEarlierDays()))
			}
		}
	}
	// A stand-in gets the person's days in the class that she covers.
	for _, class := range s.duties.classesOn(s.grant.covered) {
		for _, asMember := range memberships[class] {
			days = days.With(asMember.Within(s.grant.covered))
		}
	}
	return days, nil
}

// NeedSome returns a problem unless the caller may see a person on some day of a period.
func (s *Scope) NeedSome(user uint64, p attendance.DayRange) error {
	return s.needDays(user, p, func(days attendance.DaySet) bool { return days.Overlaps(p) })
}

// NeedAll returns a problem unless the caller may see a person on all days of a period.
func (s *Scope) NeedAll(user uint64, p attendance.DayRange) error {
	return s.needDays(user, p, func(days attendance.DaySet) bool {
		found, _ := days.Find(p)
		return found.Within(p) == p
	})
}

// needDays returns a problem unless the days that the caller may see are enough. It first reads only the groups during
// p, which is cheap and usually enough. Before it refuses, it reads the person's groups of all years.
func (s *Scope) needDays(user uint64, p attendance.DayRange, enough func(attendance.DaySet) bool) error {
	for _, read := range []attendance.DayRange{p, attendance.Always()} {
		if days, err := s.daysOf(user, read); err != nil || enough(days) {
			return err
		}
	}
	return cmp.Or(s.Need(user), error(errOtherDay))
}

// OwnGroupsDuring returns the ids of the caller's current groups, and of the former groups of which the caller may see
// some day in p. If the scope covers all pupils, the result also contains every class that existed during p.
func (s *Scope) OwnGroupsDuring(p attendance.DayRange) ([]uint64, error) {
	taught, err := s.readTaught()
	if err != nil {
		return nil, err
	}
	return s.groupsDuring(p, taught)
}

// OfferedGroups returns the groups among which the caller chooses for a report about p. It is like OwnGroupsDuring, but
// omits a former group that the caller had in p only during holidays; see [classlist.Belongs]. The group that is
// already chosen is exempt from that test.
func (s *Scope) OfferedGroups(p attendance.DayRange, chosen uint64) ([]uint64, error) {
	taught, err := s.readTaught()
	if err != nil {
		return nil, err
	}
	var offered []taughtPeriod
	for _, t := range taught {
		calendar, err := classlist.GroupCalendar(s.tx, t.group, p)
		if err != nil {
			return nil, err
		}
		if t.group == chosen || classlist.Belongs(attendance.DaySet{t.withEarlierDays()}, p, calendar) {
			offered = append(offered, t)
		}
	}
	return s.groupsDuring(p, offered)
}

// groupsDuring implements OwnGroupsDuring. taught contains the periods to consider.
func (s *Scope) groupsDuring(p attendance.DayRange, taught []taughtPeriod) ([]uint64, error) {
	var ids []uint64
	if !s.grant.covered.Within(p).IsEmpty() {
		ids = s.duties.classesOn(s.grant.covered)
	}
	for _, t := range taught {
		if !t.withEarlierDays().Within(p).IsEmpty() {
			ids = append(ids, t.group)
		}
	}

	if s.reaches(pupils) {
		groups, err := s.tx.GroupsDuring(p)
		if err != nil {
			return nil, err
		}
		for _, g := range groups {
			if g.Kind == attendance.Class {
				ids = append(ids, g.ID)
			}
		}
	}
	return attendance.Union(s.groups, ids), nil
}

// NeedGroupDuring returns a problem unless the caller may see a group on some of the days p. The days of each member
// also need DaysOf.
//
// A permission for a night covers the group if one member is in that night. On Tuesday at 00:30, the front desk gets
// Monday of a class in which a pupil has school from Monday 22:00 to 06:00, and is refused Monday of the other classes.
func (s *Scope) NeedGroupDuring(group uint64, p attendance.DayRange) error {
	if s.grant.needsNight() {
		members, err := s.tx.MembersDuring(group, p)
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
	return s.refuseGroup(group)
}

// forPeople returns the scope for the days of some users. It differs from s only if ToView has granted a night.
//
// On Tuesday at 00:30, the front desk's scope for Monday has everyone. It keeps everyone for a pupil who has school
// from Monday 22:00 to 06:00. For a pupil of a day class, it shrinks to the caller's other permissions.
func (s *Scope) forPeople(users ...uint64) (*Scope, error) {
	if !s.grant.needsNight() {
		return s, nil
	}
	g, err := s.resolveNight(s.grant, users...)
	if err != nil {
		return nil, err
	}

	resolved := *s
	resolved.grant = g
	return &resolved, nil
}

// TaughtDuring returns the ids of the people who are members of OwnGroupsDuring, now or during p, ascending. It may
// include people of whom the caller may see no day. It returns nil unless the scope's Reach is Group.
func (s *Scope) TaughtDuring(p attendance.DayRange) (people []uint64, _ error) {
	groups, err := s.OwnGroupsDuring(p)
	if err != nil || s.reach() != Group {
		return nil, err
	}

	for _, g := range groups {
		members, err := s.tx.MembersDuring(g, p)
		if err != nil {
			return nil, err
		}
		people = slices.Concat(people, members, s.PeopleOf(g, store.Member))
	}
	return attendance.Union(people, nil), nil
}

// DaysDuring returns DaysOf for each person of TaughtDuring, by id. It omits the people of whom the caller may see no
// day in p. It returns nil unless the scope's Reach is Group.
func (s *Scope) DaysDuring(p attendance.DayRange) (map[uint64]attendance.DaySet, error) {
	people, err := s.TaughtDuring(p)
	if err != nil || s.reach() != Group {
		return nil, err
	}

	all := make(map[uint64]attendance.DaySet)
	for _, id := range people {
		if all[id], err = s.DaysOf(id); err != nil {
			return nil, err
		}
	}
	maps.DeleteFunc(all, func(_ uint64, days attendance.DaySet) bool { return !days.Overlaps(p) })
	return all, nil
}
