package fsm

import (
	"errors"
	"math"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A membership in a group is stored as a set of days, which may lie in the future. Permission checks instead read the
// current member lists, which are the memberships "in effect". This file updates those lists when the day changes. For
// example, a pupil who is planned to join class 8A on 15 July is added to its list when that day begins.

// today returns the local day of the replicated clock.
func (a *applier) today() attendance.Day { return a.DayAt(a.Meta().Clock) }

// beginDay puts today's memberships and last days into effect, unless that is already done. The first call from
// attendance.PeopleLevel on instead converts the member lists to sets of days.
func (a *applier) beginDay() error {
	today := a.today()
	// last is the day that is in effect. dated is false while the state has only member lists, without days.
	last, dated := a.Day()
	switch {
	case !dated && a.level < attendance.PeopleLevel, dated && last == today:
		// The state needs no days yet, or today is already in effect.
		return nil
	case !dated:
		// Storing each membership again, with unchanged days, converts it.
		return a.rewritePeriods(func(d attendance.Day) attendance.Day { return d })
	case today < last && a.level < attendance.ClockLevel:
		// The clock was set back, or the time zone changed. Under this older rule, changes that have taken effect stay
		// in effect, and are dated today. The records of previous groups and kinds for the days after today are
		// dropped.
		_, err := a.DropListChanges((today + 1).Onwards(), math.MaxInt)
		if err := errors.Join(err, a.EndOtherKinds(today)); err != nil {
			return err
		}
		return a.rewritePeriods(func(d attendance.Day) attendance.Day {
			if d <= last {
				return min(d, today)
			}
			return d
		})
	}

	// The day has changed, so any group may gain or lose members.
	groups, err := a.AllGroups()
	if err != nil {
		return err
	}
	for _, g := range groups {
		if err := a.updateGroup(g.ID); err != nil {
			return err
		}
	}
	return errors.Join(a.SetDay(today), a.settleAccounts())
}

// rewritePeriods makes today the stored current day. It then stores all memberships and promotions again, with each
// date d replaced by move(d).
func (a *applier) rewritePeriods(move func(attendance.Day) attendance.Day) error {
	groups, errGroups := a.AllGroups()
	archived, err := a.ArchivedGroups()
	if err := errors.Join(errGroups, err); err != nil {
		return err
	}
	var all []store.Membership
	for _, g := range append(groups, archived...) {
		more, err := a.MembershipsIn(g.ID)
		if err != nil {
			return err
		}
		all = append(all, more...)
	}
	if err := a.SetDay(a.today()); err != nil {
		return err
	}
	for _, m := range all {
		m.Days = moveDays(m.Days, move)
		if err := a.PutMembership(m); err != nil {
			return err
		}
	}
	return a.movePromotions(move, func(attendance.Promotion) bool { return true })
}

// moveDays returns the ranges of all, with each bound d replaced by move(d).
func moveDays(all attendance.DaySet, move func(attendance.Day) attendance.Day) (moved attendance.DaySet) {
	for _, p := range all {
		moved = moved.With(attendance.DayRange{Since: move(p.Since), Until: move(p.Until)})
	}
	return moved
}

// movePromotions replaces the day d of each chosen promotion by move(d). A promotion moves the pupils of one class to
// the next, as at the start of a school year.
func (a *applier) movePromotions(
	move func(attendance.Day) attendance.Day, chosen func(attendance.Promotion) bool,
) error {
	promotions, err := a.Promotions()
	if err != nil {
		return err
	}
	for _, p := range promotions {
		if !chosen(p) {
			continue
		}
		p.On = move(p.On)
		if err := a.PutPromotion(p); err != nil {
			return err
		}
	}
	return nil
}

// updateGroup puts today's memberships in a group into effect. It appends an event if that changes the group.
func (a *applier) updateGroup(id uint64) error {
	g, err := a.Group(id)
	if err != nil {
		return err
	}
	people, err := a.PeopleDuring(id, a.today().Only())
	if err != nil {
		return err
	}
	members, teachers := people[store.Member], people[store.Responsible]
	g.Members, g.Teachers = uint64(len(members)), uint64(len(teachers))
	g.UpdatedAt = a.Meta().Clock
	oldMembers, oldTeachers := a.PeopleOf(id, store.Member), a.PeopleOf(id, store.Responsible)
	c := attendance.GroupChange{
		Group:        g,
		AddedMembers: attendance.Minus(members, oldMembers), RemovedMembers: attendance.Minus(oldMembers, members),
		AddedTeachers: attendance.Minus(teachers, oldTeachers), RemovedTeachers: attendance.Minus(oldTeachers, teachers),
	}
	if len(c.AddedMembers)+len(c.RemovedMembers)+len(c.AddedTeachers)+len(c.RemovedTeachers) == 0 {
		return nil
	}
	if err := a.saveGroup(c); err != nil {
		return err
	}
	_, err = a.appendEvent("", attendance.GroupUpdated, c)
	return err
}
