package people

import (
	"cmp"
	"context"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file changes the teachers who are in charge of groups, such as the homeroom teachers for a new school year.

// ActiveStaff returns the users who can be in charge of a group, by name.
func ActiveStaff(s *access.Scope) (staff []attendance.User, _ error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	for u, err := range unchecked.Tx(s).Staff() {
		if err != nil {
			return nil, err
		}
		if u.Active {
			staff = append(staff, u)
		}
	}
	names.Sort(staff, func(u attendance.User) string { return u.Name })
	return staff, nil
}

func eachActive(tx *store.ReadTx, visit func(attendance.User)) error {
	for u, err := range tx.AllUsers() {
		if err != nil {
			return err
		}
		if u.Active {
			visit(u)
		}
	}
	return nil
}

// Handover passes a group from one teacher to another. Either may be 0 for none. Its other teachers stay.
type Handover struct {
	Group, From, To uint64

	// Since is the first day without From and with To. A teacher who was entered by mistake loses all days of the group
	// if Since is her first day.
	//
	// 0 stands for the day by which most of the group's current members have left, or else today; see [Coming.Since].
	// On 28 June, if the pupils move up on 12 July, the old teacher keeps the class until 11 July.
	Since attendance.Day
}

// HandoverField names [Handover.Since] in forms and in errors.
const HandoverField = "handover"

// FormerTeachers returns the ids of the users who were in charge of a group in this school year, and no longer are.
func FormerTeachers(s *access.Scope, group uint64) ([]uint64, error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	past := attendance.DayRange{Since: s.Today().FirstOfSchoolYear(), Until: s.Today()}
	users, err := unchecked.Tx(s).PeopleDuring(group, past)
	if err != nil {
		return nil, err
	}
	return attendance.Minus(users[store.Responsible], s.PeopleOf(group, store.Responsible)), nil
}

// HandOver passes groups to other teachers. It returns an error and changes nothing if a group or a new teacher is
// unknown, if the teacher is a pupil, or if a handover reaches back into a closed month of its group.
func HandOver(ctx context.Context, c *access.Caller, key string, all []Handover) error {
	var joins []attendance.Join
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		for _, h := range all {
			planned, err := h.plan(s)
			if err != nil {
				return err
			}
			joins = append(joins, planned...)
		}
		return nil
	})
	if err != nil {
		return problem.NotDone(key, err)
	}

	byGroup := groupBy(joins, func(b attendance.Join) uint64 { return b.GroupID })
	done, err := access.Batch(ctx, c, access.PeopleAtOnce, byGroup, func(joins []attendance.Join) error {
		return joinAll(ctx, c, key, joins)
	})
	if err != nil && done > 0 {
		return partly(key, err)
	}
	return err
}

// plan returns the commands that add the new teacher and remove the old teacher on the same day.
func (h Handover) plan(s *access.Scope) (joins []attendance.Join, err error) {
	if _, err := s.Group(h.Group); err != nil {
		return nil, err
	}
	all, err := unchecked.Tx(s).MembershipsIn(h.Group)
	if err != nil {
		return nil, err
	}

	day := cmp.Or(h.Since, turnover(all, s.Today()))
	if day < s.Today() {
		closed, err := unchecked.Tx(s).Closings(h.Group, day.Onwards())
		if err != nil {
			return nil, err
		}
		if len(closed) > 0 {
			return nil, invalid.New(HandoverField, invalid.OutOfRange)
		}
	}

	if h.To != 0 {
		if err := checkPeople(unchecked.Tx(s), "teachers", []uint64{h.To}, true); err != nil {
			return nil, err
		}
		joins = append(joins, attendance.Join{
			GroupID: h.Group, Users: []uint64{h.To}, AsTeachers: true, DayRange: day.Onwards(),
		})
	}
	if h.From != 0 {
		joins = append(joins, leaving(h.Group, h.From, store.Responsible, day))
	}
	return joins, nil
}

// leaving returns the command that ends a user's time in a group, as a member or as a teacher, from a day on. That is a
// Join with an empty range of days.
func leaving(group, user uint64, part store.Part, day attendance.Day) attendance.Join {
	return attendance.Join{
		GroupID: group, Users: []uint64{user}, AsTeachers: part == store.Responsible,
		DayRange: attendance.DayRange{Since: day, Until: day},
	}
}

// joinAll proposes the commands in order. It derives each idempotency key from key and from the command's group, first
// user and AsTeachers, so no two commands may agree in all three.
func joinAll(ctx context.Context, c *access.Caller, key string, joins []attendance.Join) error {
	for i, b := range joins {
		_, err := c.Change(ctx, fmt.Sprint(key, ".", b.GroupID, ".", b.Users[0], ".", b.AsTeachers), b)
		switch {
		case err != nil && i > 0:
			return partly(key, err)
		case err != nil:
			return err
		}
	}
	return nil
}
