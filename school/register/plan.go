package register

import (
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// A teacher's phone must be able to take a roll call without a connection. This file lists the roll calls of the coming
// days with their pupils, so that the phone can store them in advance. A stand-in is a teacher who takes over another
// teacher's class for some days.

// PlannedRoll is a session for which a class takes a roll call, with the members who have that session.
type PlannedRoll struct {
	Class    attendance.Group
	Session  attendance.DatedSession // with the hours of the first member
	Sessions int                     // the number of sessions on that day
	Members  []attendance.User
	IsTaken  bool
}

// PlanRolls returns the sessions on the given days for the caller's own classes, and for the classes in which the
// caller is a stand-in. Each class's sessions are in chronological order. As in a roll call, Members leaves out the
// caller.
func PlanRolls(s *access.Scope, days attendance.DayRange) (plan []PlannedRoll, _ error) {
	all := newAttendees(s, s.Now())
	for day := days.Since; day < days.Until; day++ {
		groups := s.GroupsOf(s.Viewer.ID, store.Responsible)
		standIns, err := s.StandIns(day)
		if err != nil {
			return nil, err
		}
		for _, x := range standIns {
			groups = attendance.Union(groups, []uint64{x.Class.ID})
		}

		for _, group := range groups {
			rolls, err := all.planDay(group, day)
			if err != nil {
				return nil, err
			}
			plan = append(plan, rolls...)
		}
	}
	return plan, nil
}

// planDay returns the sessions of a class on a day. It returns none for a department, or if the caller may not take the
// roll call.
func (all attendees) planDay(group uint64, day attendance.Day) (plan []PlannedRoll, _ error) {
	may, err := all.s.MayTakeRoll(group, day)
	if err != nil || !may {
		return nil, err
	}
	class, err := all.s.Group(group)
	if err != nil || class.Kind != attendance.Class {
		return nil, err
	}
	users, err := unchecked.Tx(all.s).MembersDuring(group, day.Only())
	if err != nil {
		return nil, err
	}

	for _, id := range attendance.Minus(users, []uint64{all.s.Viewer.ID}) {
		p, err := all.on(id, day)
		if err != nil {
			return nil, err
		}
		if p.User.Erased || !p.Facts.InAny(day, group) {
			continue
		}
		for i, hours := range p.Facts.Sessions(day) {
			// This is the first member who has that many sessions.
			if i == len(plan) {
				session := attendance.DatedSession{Day: day, Number: uint8(i + 1), Hours: hours}
				plan = append(plan, PlannedRoll{Class: class, Session: session})
			}
			plan[i].Members = append(plan[i].Members, p.User)
		}
	}

	for i := range plan {
		_, err := unchecked.Tx(all.s).RollCall(group, day, plan[i].Session.Number)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		plan[i].IsTaken = err == nil
		plan[i].Sessions = len(plan)
	}
	return plan, nil
}
