package people

import (
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/problem"
)

// Departures records that several people leave the school with the same last day; see [Departure].
type Departures struct {
	Users   []uint64
	LastDay attendance.Day
}

// PickLeavers returns the users among the given ids who can leave the school together: all active users except the
// caller. So the caller keeps the permission to finish the change.
func PickLeavers(s *access.Scope, users []uint64) (Picked, error) {
	p, err := PickActive(s, users)
	if err != nil {
		return Picked{}, err
	}
	if i := slices.IndexFunc(p.Users, func(u attendance.User) bool { return u.ID == s.Viewer.ID }); i >= 0 {
		p.Skipped = append(p.Skipped, Skipped{p.Users[i], IsCaller})
		p.Users = slices.Delete(p.Users, i, i+1)
	}
	return p, nil
}

// draft describes the departures in d, so that CheckPast can check whether they would change past days.
func (all Departures) draft(s *access.Scope, d *classlist.Draft) error {
	leavers, err := PickLeavers(s, all.Users)
	if err != nil {
		return err
	}
	for _, u := range leavers.Users {
		if err := (Departure{User: u.ID, LastDay: all.LastDay}).draft(s, d); err != nil {
			return err
		}
	}
	return nil
}

// DepartAll stores the departures as one act, and returns who has left. It deactivates them as [Depart] does. After an
// error, the same call continues with the people who are still active.
func DepartAll(
	ctx context.Context, c *access.Caller, key string, all Departures,
) (leavers Picked, d Departed, _ error) {
	if err := CheckPast(ctx, c, key, all); err != nil {
		return Picked{}, Departed{}, err
	}
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		d.IsDeactivated = all.LastDay <= s.Today()
		if leavers, err = PickLeavers(s, all.Users); err != nil {
			return err
		}
		for _, u := range leavers.Users {
			if err := d.add(s, Departure{User: u.ID, LastDay: all.LastDay}); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		return Picked{}, Departed{}, problem.NotDone(key, err)
	}

	c.BeginAct(attendance.DepartureAct, key)
	return leavers, d, changeEach(ctx, c, leavers.IDs(), func(user uint64) error {
		_, err := depart(ctx, c, fmt.Sprint(key, ".", user), Departure{User: user, LastDay: all.LastDay})
		return err
	})
}
