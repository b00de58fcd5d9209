package people

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/access"
	"hadir/school/input"
	"hadir/school/problem"
	"hadir/store"
)

// Membership is a period of a user in a group.
type Membership struct {
	attendance.Group
	attendance.Period
	As      string // MemberRole or TeacherRole
	Current bool   // it is in effect
}

// How a user belongs to a group.
const (
	MemberRole  = "member"
	TeacherRole = "teacher"
)

var roleOf = map[store.Part]string{store.Member: MemberRole, store.Responsible: TeacherRole}

// Memberships returns the past, present and planned memberships of a user, the latest first.
func Memberships(tx *store.ReadTx, user uint64) (all []Membership, err error) {
	stored, err := tx.MembershipsOf(user)
	if err != nil {
		return nil, err
	}
	today, dated := tx.Day()
	for _, m := range stored {
		g, err := tx.Group(m.Group)
		if err != nil {
			return nil, err
		}
		current, _ := m.Periods.Find(today.Only())
		for _, p := range m.Periods {
			all = append(all, Membership{Group: g, Period: p, As: roleOf[m.Part], Current: !dated || p == current})
		}
	}
	slices.SortStableFunc(all, func(a, b Membership) int { return cmp.Compare(b.Since, a.Since) })
	return all, nil
}

// ReadGroupOn returns a group with the people that it has on a day.
func ReadGroupOn(tx *store.ReadTx, g attendance.Group, day attendance.Day) (Group, error) {
	users, err := tx.PeopleDuring(g.ID, day.Only())
	members, teachers := users[store.Member], users[store.Responsible]
	g.Members, g.Teachers = uint64(len(members)), uint64(len(teachers))
	return Group{g, members, teachers}, err
}

// RequiredDay reads a day on which a membership can begin.
func RequiredDay(in *input.Body, field string) attendance.Day {
	day, ok := in.Day(field)
	in.Require(field, ok)
	in.Check(attendance.CheckDay(field, day))
	return day
}

// Promote promotes a class and returns the result.
func Promote(ctx context.Context, c *access.Caller, key string, b attendance.Promote) (attendance.Promotion, error) {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		return checkPeople(s.ReadTx, "except", b.Except, false)
	}); err != nil {
		return attendance.Promotion{}, problem.NotDone(key, err)
	}
	result, err := c.Change(ctx, key, b)
	if err != nil {
		return attendance.Promotion{}, err
	}
	return access.DetailOf[attendance.Promotion](ctx, c, key, result)
}

// UndoPromotion undoes the last promotion of a class.
func UndoPromotion(ctx context.Context, c *access.Caller, key string, from uint64) error {
	_, err := c.Change(ctx, key, attendance.UndoPromotion{From: from})
	return err
}

// ChangeClasses decides one promotion or undo for each class, under keys derived from the request's. A class for
// which there is nothing to do is an error only if that holds for all.
func ChangeClasses(ctx context.Context, c *access.Caller, key string, byClass map[uint64]attendance.Body) error {
	var nothing error = problem.InvalidField("", invalid.NoChange)
	changed := false
	for _, class := range slices.Sorted(maps.Keys(byClass)) {
		switch _, err := c.Change(ctx, fmt.Sprint(key, ".", class), byClass[class]); {
		case err == nil:
			changed = true
		case problem.IsCode(err, problem.CodeNoMembers), problem.IsCode(err, problem.CodeNoPromotion):
			nothing = err
		case changed:
			return partly(key, err)
		default:
			return err
		}
	}
	if !changed {
		return nothing
	}
	return nil
}
