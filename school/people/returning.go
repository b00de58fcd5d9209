package people

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// This file lets people who have left come back to the school.

// Return is a deactivated person who comes back, and rejoins some groups from a day on. If that day is in the past, the
// days since then get attendance codes again. The account is active at once, even if the day is in the future.
type Return struct {
	User   uint64
	Groups []uint64
	Since  attendance.Day // 0 for today, without groups
}

func (r Return) joins() (all []attendance.Join) {
	for i, group := range r.Groups {
		all = append(all, attendance.Join{
			GroupID: group, Users: []uint64{r.User}, DayRange: r.Since.Onwards(),
			KeepsClasses: i > 0, // Otherwise it would undo the earlier joins.
		})
	}
	return all
}

func (r Return) draft(s *access.Scope, d *classlist.Draft) error {
	if err := d.Activate(r.User, cmp.Or(r.Since, s.Today())); err != nil {
		return err
	}
	return classlist.Apply(d, r.joins()...)
}

// Readmit stores a return, and activates the user. After an error, a call with the same key continues.
func Readmit(ctx context.Context, c *access.Caller, key string, r Return) error {
	if err := c.Find(ctx, func(s *access.Scope) error { return s.Need(r.User) }); err != nil {
		return problem.NotDone(key, err)
	}
	if err := checkReturn(ctx, c, key, r); err != nil {
		return err
	}
	return readmit(ctx, c, key, r)
}

// checkReturn is like [CheckPast], but refuses a return that would change a closed month.
func checkReturn(ctx context.Context, c *access.Caller, key string, change ListChange) error {
	impact, err := Preview(ctx, c, change)
	if err != nil {
		return problem.NotDone(key, err)
	}
	if months := impact.Months(); len(months) > 0 {
		return problem.InvalidField("return_day", invalid.InClosedMonth, months[len(months)-1])
	}
	if c.Confirmation == nil {
		return nil
	}
	return c.Confirmation.Check(impact)
}

// readmit stores a return that has passed checkReturn.
func readmit(ctx context.Context, c *access.Caller, key string, r Return) error {
	activate := attendance.PutUser{UserID: r.User, Active: new(true)}
	if err := c.Find(ctx, func(s *access.Scope) error {
		if r.Since < s.Today() {
			activate.ActiveSince = r.Since
		}
		return nil
	}); err != nil {
		return problem.NotDone(key, err)
	}

	// The account comes last, so that the person's page still offers the return after an interruption.
	if err := joinAll(ctx, c, key, r.joins()); err != nil {
		return err
	}
	_, err := c.Change(ctx, key, activate)
	if err != nil && len(r.Groups) > 0 {
		return partly(key, err)
	}
	return err
}

// Returns records that several people come back on the same day, each to her [FormerGroups]; see [Return].
type Returns struct {
	Users []uint64
	Since attendance.Day
}

// PickReturning returns the users among the given ids who have left, and can come back.
func PickReturning(s *access.Scope, users []uint64) (p Picked, _ error) {
	active, err := PickActive(s, users)
	if err != nil {
		return Picked{}, err
	}
	for _, u := range active.Users {
		p.Skipped = append(p.Skipped, Skipped{u, IsActive})
	}
	for _, skipped := range active.Skipped {
		if skipped.Why == HasLeft && !skipped.Erased && !skipped.Removed {
			p.Users = append(p.Users, skipped.User)
		} else {
			p.Skipped = append(p.Skipped, Skipped{skipped.User, IsUnknown})
		}
	}
	return p, nil
}

// plan returns who comes back, and the return of each.
func (all Returns) plan(s *access.Scope) (Picked, map[uint64]Return, error) {
	picked, err := PickReturning(s, all.Users)
	if err != nil {
		return Picked{}, nil, err
	}
	byUser := make(map[uint64]Return)
	for _, u := range picked.Users {
		groups, err := FormerGroups(s, u.ID)
		if err != nil {
			return Picked{}, nil, err
		}
		r := Return{User: u.ID, Since: all.Since}
		for _, g := range groups {
			r.Groups = append(r.Groups, g.ID)
		}
		byUser[u.ID] = r
	}
	return picked, byUser, nil
}

func (all Returns) draft(s *access.Scope, d *classlist.Draft) error {
	picked, byUser, err := all.plan(s)
	if err != nil {
		return err
	}
	for _, u := range picked.Users {
		if err := byUser[u.ID].draft(s, d); err != nil {
			return err
		}
	}
	return nil
}

// ReadmitAll stores the returns, and returns who has come back. After an error, the same call continues with the people
// who are still deactivated.
func ReadmitAll(ctx context.Context, c *access.Caller, key string, all Returns) (picked Picked, _ error) {
	if err := checkReturn(ctx, c, key, all); err != nil {
		return Picked{}, err
	}
	var byUser map[uint64]Return
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		picked, byUser, err = all.plan(s)
		return err
	}); err != nil {
		return Picked{}, problem.NotDone(key, err)
	}

	return picked, changeEach(ctx, c, picked.IDs(), func(user uint64) error {
		return readmit(ctx, c, fmt.Sprint(key, ".", user), byUser[user])
	})
}

// FormerGroups returns the groups that a user has left most recently, so that a returning user can rejoin them. It
// returns nil if a membership continues beyond today. It omits a deleted group, and a class that has been promoted
// since, because that class now consists of other pupils.
func FormerGroups(s *access.Scope, user uint64) (groups []attendance.Group, _ error) {
	all, err := Memberships(s, user)
	if err != nil {
		return nil, err
	}
	promotions, err := unchecked.Tx(s).Promotions()
	if err != nil {
		return nil, err
	}

	all = slices.DeleteFunc(all, func(m Membership) bool { return m.As != MemberRole })
	// end is the first day after the user's last membership.
	var end attendance.Day
	for _, m := range all {
		end = max(end, m.Until)
	}
	for _, m := range all {
		hasMovedUp := slices.ContainsFunc(promotions, func(p attendance.Promotion) bool {
			return p.From == m.ID && end <= p.On && p.On <= s.Today()
		})
		if m.Until == end && end <= s.Today()+1 && !m.Archived && !hasMovedUp {
			groups = append(groups, m.Group)
		}
	}
	return groups, nil
}
