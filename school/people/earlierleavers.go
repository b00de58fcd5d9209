package people

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// Below attendance.LastDayLevel, a planned departure or a graduation ended only the memberships, and the account stayed
// active. This file finds those accounts after the upgrade, and ends them. A departure left the same data as a removal
// from all groups, so an administrator must confirm the list.

// earlierLeavers contains the users who may have left. It exists until [SettleLeavers] has run.
var earlierLeavers = items.Plain[[]uint64](attendance.EarlierLeaversItem)

// Leaver is an active user without a stored last day, who seems to have left the school or to leave it later.
type Leaver struct {
	attendance.User
	Last       attendance.Day // the last day in a group
	IsGraduate bool
	// MayStay means that little points to a departure: the person has taught a group until its end, or was its only
	// member.
	MayStay bool
}

// EarlierLeavers returns the leavers by name. It returns nil once they are settled, and for a school that has never
// used an earlier level. It checks no permissions.
func EarlierLeavers(tx *store.ReadTx) (all []Leaver, _ error) {
	users, _, err := earlierLeavers.Get(tx)
	if err != nil || len(users) == 0 {
		return nil, err
	}
	graduated, err := tx.GraduationDays()
	if err != nil {
		return nil, err
	}

	for _, id := range users {
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		if !u.Active || u.LastDay != 0 {
			continue
		}
		l, isLeaver, err := leaverOf(tx, u, graduated[u.ID])
		if err != nil {
			return nil, err
		}
		if isLeaver {
			all = append(all, l)
		}
	}
	names.Sort(all, func(l Leaver) string { return l.Name })
	return all, nil
}

// leaverOf reports whether a user is a graduate without a later class, or all of the user's memberships end. graduated
// is from GraduationDays. It is no departure if a group is deleted, or a member leaves it together with most others.
// The last administrator never leaves.
func leaverOf(tx *store.ReadTx, u attendance.User, graduated attendance.Day) (_ Leaver, isLeaver bool, _ error) {
	all, err := Memberships(tx, u.ID)
	if err != nil {
		return Leaver{}, false, err
	}
	continues := func(m Membership) bool { return m.isStay() && m.Until > graduated }
	if graduated != 0 && u.Role == attendance.Student && !slices.ContainsFunc(all, continues) {
		return Leaver{User: u, Last: graduated - 1, IsGraduate: true}, true, nil
	}

	last := lastMembership(all)
	if last.Until == 0 || last.Until == attendance.Forever || last.Archived {
		return Leaver{}, false, nil
	}
	// A school may enter the end of each school year at its start, for whole classes.
	others, staying, err := countStaying(tx, u.ID, last)
	if err != nil {
		return Leaver{}, false, err
	}
	mostStay := 2*staying > others
	if !mostStay && others > 0 && last.As != TeacherRole {
		return Leaver{}, false, nil
	}
	isLastAdmin, err := tx.LosesLastAdmin(u, attendance.User{ID: u.ID})
	return Leaver{User: u, Last: last.Until - 1, MayStay: !mostStay}, !isLastAdmin, err
}

// lastMembership returns the membership that ends last, or zero. Of those that end together, it prefers a stay in a
// class, and then any other time as a member.
func lastMembership(all []Membership) (last Membership) {
	for _, m := range all {
		if m.Until > last.Until || m.Until == last.Until && (m.isStay() || last.As == TeacherRole) {
			last = m
		}
	}
	return last
}

// countStaying returns how many other members a group has on the last day of a user's membership, and how many of them
// it still has on the next day.
func countStaying(tx *store.ReadTx, user uint64, of Membership) (others, staying int, _ error) {
	all, err := tx.MembershipsIn(of.ID)
	if err != nil {
		return 0, 0, err
	}
	for _, m := range all {
		if m.User == user || m.Part != store.Member || !m.Days.Overlaps((of.Until - 1).Only()) {
			continue
		}
		others++
		if m.Days.Overlaps(of.Until.Only()) {
			staying++
		}
	}
	return others, staying, nil
}

// OtherLeavers returns the [EarlierLeavers] except the caller, who must keep the permission to settle them.
func OtherLeavers(s *access.Scope) ([]Leaver, error) {
	all, err := EarlierLeavers(unchecked.Tx(s))
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(l Leaver) bool { return l.ID == s.Viewer.ID }), nil
}

// SettleLeavers ends the accounts of the [OtherLeavers], except those in staying. An account ends now if its last day
// has passed, and otherwise after that day. The caller must be an administrator. After an error, a repeated call
// settles the rest.
func SettleLeavers(ctx context.Context, c *access.Caller, staying []uint64) error {
	var users []uint64
	commands := make(map[uint64]attendance.Body)
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		all, err := OtherLeavers(s)
		if err != nil {
			return err
		}
		for _, l := range all {
			if !slices.Contains(staying, l.ID) {
				users, commands[l.ID] = append(users, l.ID), l.ending(s.Today())
			}
		}
		return nil
	}); err != nil {
		return err
	}

	if err := changeEach(ctx, c, users, func(user uint64) error {
		_, err := c.Step(ctx, commands[user])
		return err
	}); err != nil {
		return err
	}
	_, err := items.For(c).Write(ctx, earlierLeavers.Delete())
	return err
}

// ending returns the command that ends the account. It changes no past day.
func (l Leaver) ending(today attendance.Day) attendance.Body {
	if l.Last < today {
		return attendance.DeactivateUser{UserID: l.ID}
	}
	return attendance.PutUser{UserID: l.ID, LastDay: &l.Last}
}
