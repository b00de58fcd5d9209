package fsm

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// undated is the first day of a change whose command names none.
const undated attendance.Day = 0

// storeMemberships stores memberships that change from the day since. For a change as of today, it records the members'
// previous groups, so that today can keep its attendance codes. A change as of an earlier day overrules such records.
func (a *applier) storeMemberships(changes []store.Membership, since attendance.Day) (err error) {
	today := a.today()
	switch {
	case a.level < attendance.ListsLevel || since > today:
	case since == today || since == undated:
		err = a.recordMemberships(changes, since == today)
	default:
		for _, m := range changes {
			if m.Part == store.Member {
				err = errors.Join(err, a.OverruleListChanges(m, since))
			}
		}
	}
	for _, m := range changes {
		err = errors.Join(err, a.PutMembership(m))
	}
	return err
}

// recordMemberships records a change for each user whose groups of today the memberships will change.
func (a *applier) recordMemberships(changes []store.Membership, named bool) error {
	var users []uint64
	today := a.today().Only()
	for _, m := range changes {
		old, err := a.Membership(m.Group, m.Part, m.User)
		if err != nil {
			return err
		}
		if m.Part == store.Member && old.Days.Overlaps(today) != m.Days.Overlaps(today) {
			users = append(users, m.User)
		}
	}
	slices.Sort(users)
	return a.recordMembers(slices.Compact(users), named)
}

// recordMembers records that the groups of some users are about to change. Those of deactivated users do not count.
func (a *applier) recordMembers(users []uint64, named bool) error {
	for _, id := range users {
		u, err := a.User(id)
		if err == nil && u.Active {
			err = a.recordChange(u, named)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// recordAccount records the deactivation or the activation of a member.
func (a *applier) recordAccount(u, old attendance.User) error {
	if a.level < attendance.ListsLevel || old.ID == 0 || u.Active == old.Active {
		return nil
	}
	groups, err := a.ListedGroups(u.ID, a.today())
	if err != nil || len(groups) == 0 {
		return err
	}
	return a.recordChange(old, false)
}

// recordChange records the groups that count for a user until now.
func (a *applier) recordChange(u attendance.User, named bool) (err error) {
	c := attendance.ListChange{Day: a.today(), At: a.Meta().Clock, Named: named}
	if u.Active {
		c.Before, err = a.ListedGroups(u.ID, c.Day)
	}
	return errors.Join(err, a.AddListChange(u.ID, c))
}

// recordKind keeps the kind of a group for the days that have begun, if it is about to change and has a history.
func (a *applier) recordKind(g attendance.Group) error {
	old, exists, err := found(a.Group(g.ID))
	if err != nil {
		return err
	}
	if !exists || old.Kind == g.Kind || a.level < attendance.ListsLevel {
		return nil
	}
	if keeps, err := a.HasHistory(g.ID, a.today()); !keeps || err != nil {
		return errors.Join(err, a.ForgetKinds(g.ID))
	}
	return a.KeepKind(g.ID, a.today())
}

// removeGroup deletes a group. From ListsLevel it archives one that has a history.
func (a *applier) removeGroup(g attendance.Group) error {
	if a.level < attendance.ListsLevel {
		return a.DeleteGroup(g.ID)
	}
	switch archives, err := a.HasHistory(g.ID, a.today()); {
	case err != nil:
		return err
	case !archives:
		return errors.Join(a.ForgetKinds(g.ID), a.DeleteGroup(g.ID))
	}
	g.UpdatedAt = a.Meta().Clock
	if err := a.recordMembers(a.PeopleOf(g.ID, store.Member), false); err != nil {
		return err
	}
	return a.ArchiveGroup(g, a.today())
}
