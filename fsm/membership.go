package fsm

import (
	"errors"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A membership is the set of days on which a user belongs to a group, either as a member or as a responsible teacher
// (store.Part). The days may lie in the past or the future. This file changes memberships by date. For example,
// promoting class 7A to 8A on 15 July ends each pupil's days in 7A on 14 July, and begins their days in 8A.

// join replaces the users' memberships in a group from b.Since on. A pupil who joins a class leaves all other classes
// for those days, unless b.KeepsClasses is set.
func (a *applier) join(b attendance.Join) (attendance.Outcome, error) {
	g, ok, err := found(a.Group(b.GroupID))
	switch {
	case err != nil:
		return attendance.Outcome{}, err
	case !ok:
		return a.refuse(attendance.UnknownGroup, b.GroupID)
	}
	part := store.Member
	if b.AsTeachers {
		part = store.Responsible
	}
	var changes []store.Membership
	for _, user := range b.Users {
		m, err := a.Membership(g.ID, part, user)
		if err != nil {
			return attendance.Outcome{}, err
		}
		// Days before b.Since stay. All later days are replaced by the command's range.
		m.Days = m.Days.Without(b.Since.Onwards()).With(b.DayRange)
		changes = append(changes, m)
		if g.Kind != attendance.Class || b.AsTeachers || b.KeepsClasses {
			continue
		}
		others, err := a.otherClasses(user, g.ID)
		if err != nil {
			return attendance.Outcome{}, err
		}
		for _, other := range others {
			other.Days = other.Days.Without(b.DayRange)
			changes = append(changes, other)
		}
	}
	return a.decideMemberships(changes, b.Since, attendance.MembershipSet, b.Change())
}

// otherClasses returns a user's memberships in all classes but the one with the id except. It omits the classes that
// the user only teaches.
func (a *applier) otherClasses(user, except uint64) (classes []store.Membership, err error) {
	all, err := a.MembershipsOf(user)
	if err != nil {
		return nil, err
	}
	for _, m := range all {
		g, err := a.AnyGroup(m.Group)
		if err != nil {
			return nil, err
		}
		if m.Part == store.Member && g.Kind == attendance.Class && g.ID != except {
			classes = append(classes, m)
		}
	}
	return classes, nil
}

// decideMemberships stores memberships that change from the day since, updates the current member lists, and stores the
// decision. If any membership is invalid, it refuses the whole command.
func (a *applier) decideMemberships(
	changes []store.Membership, since attendance.Day, typ attendance.EventType, detail attendance.Detail,
) (attendance.Outcome, error) {
	reason, subject, err := a.putMemberships(changes, since)
	if err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, subject, err)
	}
	if err := a.updateGroups(changes); err != nil {
		return attendance.Outcome{}, err
	}
	if err := a.updateLastDays(typ, detail); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(typ, detail)
}

// updateGroups puts changed memberships into effect. It updates the groups in the order of their ids, so that every
// node appends the same events.
func (a *applier) updateGroups(changes []store.Membership) error {
	groups := make(map[uint64]bool)
	for _, m := range changes {
		if !a.IsArchived(m.Group) {
			groups[m.Group] = true
		}
	}
	for _, id := range slices.Sorted(maps.Keys(groups)) {
		if err := a.updateGroup(id); err != nil {
			return err
		}
	}
	return nil
}

var maxPeople = map[store.Part]int{store.Member: attendance.MaxGroupMembers, store.Responsible: attendance.MaxGroupTeachers}

// putMemberships stores all memberships, or returns the reason to refuse them, with the id of the user or group at
// fault. Future members count towards the size of a group, because it is too late to refuse them when their first day
// begins.
func (a *applier) putMemberships(changes []store.Membership, since attendance.Day) (attendance.Reason, uint64, error) {
	type list struct {
		group uint64
		part  store.Part
	}
	// before contains each group's people from today on. growth is how much the changes so far add to each list.
	before, growth := make(map[uint64]map[store.Part][]uint64), make(map[list]int)
	future := a.today().Onwards()
	for _, m := range changes {
		l := list{m.Group, m.Part}
		u, _, err := a.user(m.User)
		if err != nil {
			return attendance.NoReason, 0, err
		}
		mayBelong, err := a.mayBelong(u, m)
		if err != nil {
			return attendance.NoReason, 0, err
		}
		if before[m.Group] == nil {
			if before[m.Group], err = a.PeopleDuring(m.Group, future); err != nil {
				return attendance.NoReason, 0, err
			}
		}
		people := before[m.Group][m.Part]
		// The new membership replaces the user's old one, so the user must not count twice.
		if _, counted := slices.BinarySearch(people, m.User); counted {
			growth[l]--
		}
		belongs := m.Days.Overlaps(future)
		if belongs {
			growth[l]++
		}
		switch {
		case !mayBelong:
			return attendance.UnknownUser, m.User, nil
		case belongs && m.Part == store.Responsible && u.Role == attendance.Student:
			return attendance.NotATeacher, m.User, nil
		case len(people)+growth[l] > maxPeople[m.Part]:
			return attendance.GroupFull, m.Group, nil
		}
	}
	return attendance.NoReason, 0, a.storeMemberships(changes, since)
}

// datedToday returns the memberships that result if c takes effect today. It returns nil if the state does not yet
// store memberships as sets of days.
func (a *applier) datedToday(c attendance.GroupChange) (changes []store.Membership, err error) {
	today, dated := a.Day()
	if !dated {
		return nil, nil
	}
	for _, step := range stepsOf(c) {
		for _, user := range step.users {
			m, err := a.Membership(c.Group.ID, step.part, user)
			if err != nil {
				return nil, err
			}
			m.Days = m.Days.Without(today.Onwards())
			if step.joins {
				m.Days = m.Days.With(today.Onwards())
			}
			changes = append(changes, m)
		}
	}
	return changes, nil
}

// promote moves the pupils of one class to another from the day b.On, as at the start of a school year. If b.To is 0,
// they leave their class without joining another.
func (a *applier) promote(b attendance.Promote) (attendance.Outcome, error) {
	from, _, errFrom := found(a.Group(b.From))
	to, _, errTo := found(a.Group(b.To))
	earlier, err := a.Promotions()
	switch err := errors.Join(errFrom, errTo, err); {
	case err != nil:
		return attendance.Outcome{}, err
	case from.Kind != attendance.Class: // A group that does not exist has no kind, and is refused here too.
		return a.refuse(attendance.UnknownGroup, b.From)
	case to.Kind != attendance.Class && b.To != 0:
		return a.refuse(attendance.UnknownGroup, b.To)
	}
	p := attendance.Promotion{From: b.From, To: b.To, On: b.On}
	if p.Users, err = a.PromotedUsers(b); err != nil {
		return attendance.Outcome{}, err
	}
	if len(p.Users) == 0 {
		return a.refuse(attendance.NoMembers, b.From)
	}
	changes, err := a.transfer(p.Users, p.From, p.To, p.On)
	if err != nil {
		return attendance.Outcome{}, err
	}
	out, err := a.decideMemberships(changes, p.On, attendance.Promoted, p)
	if err != nil || out.Status != attendance.DoneStatus {
		return out, err
	}
	for _, e := range earlier {
		// A promotion that is repeated for more pupils is merged with the first, so that both are undone together.
		if e.From == p.From && e.To == p.To && e.On == p.On {
			p.Users = attendance.Union(p.Users, e.Users)
		}
	}
	return out, a.PutPromotion(p)
}

// undoPromotion moves the pupils of the stored promotion of class b.From back, from the day on which it took effect.
func (a *applier) undoPromotion(b attendance.UndoPromotion) (attendance.Outcome, error) {
	all, err := a.Promotions()
	if err != nil {
		return attendance.Outcome{}, err
	}
	i := slices.IndexFunc(all, func(p attendance.Promotion) bool { return p.From == b.From })
	if i < 0 {
		return a.refuse(attendance.NoPromotion, b.From)
	}
	p := all[i]
	to, _, err := found(a.AnyGroup(p.To)) // to.ID is 0 if the group no longer exists.
	if err != nil {
		return attendance.Outcome{}, err
	}
	if p.Users, err = a.ReturningUsers(p, a.level); err != nil {
		return attendance.Outcome{}, err
	}
	changes, err := a.transfer(p.Users, to.ID, p.From, p.On)
	if err != nil {
		return attendance.Outcome{}, err
	}
	out, err := a.decideMemberships(changes, p.On, attendance.PromotionUndone, p)
	if err != nil || out.Status != attendance.DoneStatus {
		return out, err
	}
	return out, a.DeletePromotion(p.From)
}

// transfer returns the memberships that result if users move between groups on the day on. Each user stays in the new
// group until the day on which the stay in the old group would have ended. Group 0 stands for being in no class.
func (a *applier) transfer(users []uint64, from, to uint64, on attendance.Day) (changes []store.Membership, err error) {
	for _, user := range users {
		source, errSource := a.membershipOrGaps(from, user)
		target, errTarget := a.membershipOrGaps(to, user)
		if err := errors.Join(errSource, errTarget); err != nil {
			return nil, err
		}
		days := source.Days
		// Deleting the group has cut the stay short. It would otherwise have lasted until the user's next class.
		if a.IsArchived(from) {
			if days, err = a.gaps(user, from); err != nil {
				return nil, err
			}
		}
		stay, ok := days.Find(on.Only())
		if !ok {
			continue
		}
		stay.Since = on
		source.Days = source.Days.Without(stay)
		target.Days = target.Days.With(stay)
		changes = append(changes, source, target)
	}
	return slices.DeleteFunc(changes, func(m store.Membership) bool { return m.Group == 0 }), nil
}

// membershipOrGaps returns the membership of a user in a group or, for group 0, the days without a class.
func (a *applier) membershipOrGaps(group, user uint64) (store.Membership, error) {
	if group != 0 {
		return a.Membership(group, store.Member, user)
	}
	gaps, err := a.gaps(user, 0)
	return store.Membership{Days: gaps}, err
}

// gaps returns the days on which a user is in no class. It ignores the class with the id except.
func (a *applier) gaps(user, except uint64) (attendance.DaySet, error) {
	gaps := attendance.DaySet{{Until: attendance.Forever}}
	classes, err := a.otherClasses(user, except)
	if err != nil {
		return nil, err
	}
	for _, m := range classes {
		for _, p := range m.Days {
			gaps = gaps.Without(p)
		}
	}
	return gaps, nil
}
