package fsm

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Memberships consist of whole days, but they change in the middle of a day. For example, a pupil attends class 7A in
// the morning, and is moved to 7B at 11:00. That morning's attendance must not disappear from 7A's report. This file
// therefore records the previous groups with each change that takes effect today, as an attendance.ListChange. Readers
// use those records to determine which groups the day counts for.
//
// This applies from attendance.ListsLevel on.

// undated is passed as the first day of a change whose command specifies no day. Such a change takes effect today.
const undated attendance.Day = 0

// storeMemberships stores memberships that change from the day since. If that is today, it first records the members'
// previous groups. If it is an earlier day, it rewrites the existing records to agree with the new memberships.
func (a *applier) storeMemberships(changes []store.Membership, since attendance.Day) (err error) {
	for _, m := range changes {
		if err := a.touch(m.User); err != nil {
			return err
		}
	}

	today := a.today()
	// A change that begins in the future needs no record.
	switch {
	case a.level < attendance.ListsLevel || since > today:
	case since == today || since == undated:
		err = a.recordMemberships(changes, since == today)
	default:
		err = a.overruleListChanges(changes, since)
	}
	for _, m := range changes {
		err = errors.Join(err, a.PutMembership(m))
	}
	return err
}

// overruleListChanges rewrites the records from the day since on, so that they agree with the memberships.
func (a *applier) overruleListChanges(memberships []store.Membership, since attendance.Day) (err error) {
	for _, m := range memberships {
		if m.Part == store.Member {
			err = errors.Join(err, a.OverruleListChanges(m, since))
		}
	}
	return err
}

// recordMemberships records the current groups of each user whose groups for today are about to change. named is
// whether the command explicitly specified today.
func (a *applier) recordMemberships(changes []store.Membership, named bool) error {
	var users []uint64
	today := a.today().Only()
	for _, m := range changes {
		old, err := a.Membership(m.Group, m.Part, m.User)
		if err != nil {
			return err
		}
		// Only members count, not the teachers of the group, and only if the change affects today.
		if m.Part == store.Member && old.Days.Overlaps(today) != m.Days.Overlaps(today) {
			users = append(users, m.User)
		}
	}
	slices.Sort(users)
	return a.recordMembers(slices.Compact(users), named)
}

// recordMembers records the current groups of users whose groups are about to change. It skips deactivated users.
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

// recordAccount records the previous groups of a user who is being activated or deactivated, and belongs to any group.
// old is the user before the change, and has the id 0 for a new user. A last day ends at midnight, and needs no record.
func (a *applier) recordAccount(u, old attendance.User) error {
	byLastDay := u.LastDay != 0 && old.HeldLastDay == 0
	if a.level < attendance.ListsLevel || old.ID == 0 || u.Active == old.Active || byLastDay {
		return nil
	}
	groups, err := a.ListedGroups(u.ID, a.today())
	if err != nil || len(groups) == 0 {
		return err
	}
	return a.recordChange(old, false)
}

// recordChange records the groups that have counted for a user up to now. A deactivated user has none.
func (a *applier) recordChange(u attendance.User, named bool) (err error) {
	c := attendance.ListChange{Day: a.today(), At: a.Meta().Clock, Named: named}
	if u.Active {
		c.Before, err = a.ListedGroups(u.ID, c.Day)
	}
	return errors.Join(err, a.AddListChange(u.ID, c))
}

// recordKind is called before g is stored. If g changes from a class to a department or the reverse, recordKind keeps
// the old kind for the days up to and including today. A group without past members or lessons needs no such record.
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

// removeGroup deletes a group. From attendance.ListsLevel on, a group with past members or lessons is archived, so that
// reports about past days still include it.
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
