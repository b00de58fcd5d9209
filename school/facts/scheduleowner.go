package facts

import (
	"iter"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file finds the groups and people who follow a schedule of their own instead of that of the whole school (the
// site). For example, when an administrator enters a special day that ends school at 10:00, the afternoon class may
// keep its own hours, and the administrator needs to know.
//
// An assignment ties a schedule to a group or a person, its target, for a range of days. An attendance.EvalInput
// contains the data from which one person's hours are computed.

// ScheduleOwner is a group or a person with a schedule of their own.
type ScheduleOwner struct {
	ID       uint64
	Name     string
	Kind     string             // class, department or person
	Sessions []attendance.Hours // the owner's blocks of school hours, on the first day that matched the search
}

// OwnHours returns the groups and people who keep their own hours on at least one day of a special day for the whole
// site. The caller must be allowed to see everyone on those days.
func OwnHours(s *access.Scope, special attendance.SpecialDay) ([]ScheduleOwner, error) {
	if len(special.Sessions) == 0 || len(special.Groups) > 0 {
		return nil, nil // The special day is a day off, or it is only for some groups.
	}
	return scheduleOwners(s, special.Days(), func(f *attendance.EvalInput, day attendance.Day) bool {
		return f.KeepsOwnHours(special, day)
	})
}

// OtherHours returns the groups and people whose hours on a day differ from the site's. The caller must be allowed to
// see everyone on that day.
func OtherHours(s *access.Scope, day attendance.Day) ([]ScheduleOwner, error) {
	site, err := s.SiteFacts(day.Only())
	if err != nil {
		return nil, err
	}
	return scheduleOwners(s, day.Only(), func(f *attendance.EvalInput, _ attendance.Day) bool {
		return !slices.Equal(f.Timetable(day), site.Timetable(day))
	})
}

// scheduleOwners returns the groups and people with their own schedule, in the order of their assignments. An owner is
// included only if selects returns true for a person who follows that schedule on one of the days.
func scheduleOwners(
	s *access.Scope, days attendance.DayRange, selects func(*attendance.EvalInput, attendance.Day) bool,
) (all []ScheduleOwner, err error) {
	if !s.ToView(days).Everyone() {
		return nil, errAdminsOnly
	}
	register, err := unchecked.Tx(s).Register(days)
	if err != nil {
		return nil, err
	}

	listed := make(map[[2]uint64]bool) // by group and user
	for row := range unchecked.Tx(s).FactRows(attendance.AssignmentFact, 0) {
		fact, err := unchecked.Tx(s).Fact(attendance.AssignmentFact, row.ID)
		if err != nil {
			return nil, err
		}
		a := as[attendance.Assignment](fact.Content)
		common, target := a.Within(days), [2]uint64{a.GroupID, a.UserID}
		if a.To() == attendance.ToSite || common.IsEmpty() || listed[target] {
			continue
		}
		sessions, ok, err := firstSelected(factsOfTarget(unchecked.Tx(s), register, a, common), a, common, selects)
		if err != nil {
			return nil, err
		}
		if !ok {
			continue
		}
		owner, err := targetOf(unchecked.Tx(s), a)
		if err != nil {
			return nil, err
		}
		owner.Sessions, listed[target] = sessions, true
		all = append(all, owner)
	}
	return all, nil
}

// firstSelected finds the first person and day on which the assignment a applies and selects returns true. It returns
// that person's sessions on that day.
func firstSelected(
	people iter.Seq2[attendance.EvalInput, error], a attendance.Assignment, days attendance.DayRange,
	selects func(*attendance.EvalInput, attendance.Day) bool,
) (sessions []attendance.Hours, ok bool, err error) {
	for f, err := range people {
		if err != nil {
			return nil, false, err
		}
		followed := 0
		for day := days.Since; day < days.Until; day++ {
			if !f.IsMember(day) || f.Assignment(day) != a {
				continue
			}
			if selects(&f, day) {
				return f.Timetable(day), true, nil
			}
			followed++
		}
		if followed == days.Len() { // This person follows a on every day, so others would add nothing.
			break
		}
	}
	return nil, false, nil
}

// factsOfTarget yields the schedule data of the assignment's person, or of each member that its group has during days.
func factsOfTarget(
	tx *store.ReadTx, r *store.Register, a attendance.Assignment, days attendance.DayRange,
) iter.Seq2[attendance.EvalInput, error] {
	return func(yield func(attendance.EvalInput, error) bool) {
		if a.UserID != 0 {
			yield(r.Schedule(a.UserID))
			return
		}
		people, err := tx.PeopleDuring(a.GroupID, days)
		if err != nil {
			yield(attendance.EvalInput{}, err)
			return
		}
		for _, id := range people[store.Member] {
			if !yield(r.Schedule(id)) {
				return
			}
		}
	}
}

// targetOf returns the group or the person that an assignment is for, without Sessions.
func targetOf(tx *store.ReadTx, a attendance.Assignment) (ScheduleOwner, error) {
	if a.UserID != 0 {
		u, err := tx.User(a.UserID)
		if err != nil {
			return ScheduleOwner{}, err
		}
		return ScheduleOwner{ID: u.ID, Name: u.Name, Kind: attendance.ToPerson.String()}, nil
	}
	g, err := tx.AnyGroup(a.GroupID)
	if err != nil {
		return ScheduleOwner{}, err
	}
	return ScheduleOwner{ID: g.ID, Name: g.Name, Kind: g.Kind.String()}, nil
}
