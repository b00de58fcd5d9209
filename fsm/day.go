package fsm

import (
	"errors"
	"math"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// today returns the local day of the replicated clock.
func (a *applier) today() attendance.Day { return a.DayAt(a.Meta().Clock) }

// beginDay puts the memberships of today into effect, unless they are already.
func (a *applier) beginDay() error {
	today := a.today()
	last, dated := a.Day()
	switch {
	case !dated && a.level < attendance.PeopleLevel, dated && last == today:
		return nil
	case !dated:
		return a.rewritePeriods(func(d attendance.Day) attendance.Day { return d })
	case today < last && a.level < attendance.ClockLevel:
		// The clock was set back, or the time zone changed. What has taken effect stays so, and is dated today.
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
	groups, err := a.AllGroups()
	if err != nil {
		return err
	}
	for _, g := range groups {
		if err := a.updateGroup(g.ID); err != nil {
			return err
		}
	}
	return a.SetDay(today)
}

// rewritePeriods sets the day, and stores all memberships and promotions with the days that move returns.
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

// moveDays returns periods with the days that move returns.
func moveDays(all attendance.DaySet, move func(attendance.Day) attendance.Day) (moved attendance.DaySet) {
	for _, p := range all {
		moved = moved.With(attendance.DayRange{Since: move(p.Since), Until: move(p.Until)})
	}
	return moved
}

// movePromotions stores the chosen promotions with the days that move returns.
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
