package people

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Move takes pupils to a class for good. Earlier days and closed months stay as they are.
type Move struct {
	Users []uint64 // ascending, and at most MaxCommandIDs
	Class uint64
	On    attendance.Day // today or later; 0 for today
}

// check returns the class and the day of the move, or a problem that names the invalid field.
func (m Move) check(s *access.Scope) (attendance.Group, attendance.Day, error) {
	g, err := s.Group(m.Class)
	switch {
	case err != nil && !errors.Is(err, store.ErrNotFound):
		return g, 0, err
	case err != nil || g.Kind != attendance.Class:
		return g, 0, problem.InvalidField("class", invalid.Unknown)
	case m.On != 0 && m.On < s.Today():
		return g, 0, problem.InvalidField("first_day", invalid.OutOfRange)
	}
	return g, max(m.On, s.Today()), nil
}

// Moved is the result of a [Move].
type Moved struct {
	Class attendance.Group
	On    attendance.Day // later than the day of the move if that is in a closed month
	Picked
	Unplanned []attendance.User // those of the Users who lose a later class or a last day by the move
}

// plan returns the result that the move will have.
func (m Move) plan(s *access.Scope) (will Moved, err error) {
	if will.Class, will.On, err = m.check(s); err != nil {
		return will, err
	}
	picked, err := PickPupils(s.ReadTx, m.Users)
	if err != nil {
		return will, err
	}

	groups := []uint64{m.Class}
	for _, u := range picked.Users {
		groups = attendance.Union(groups, s.GroupsOf(u.ID, store.Member))
	}
	for _, group := range groups {
		if will.On, err = firstOpenDay(s, group, will.On); err != nil {
			return will, err
		}
	}

	will.Skipped = picked.Skipped
	for _, u := range picked.Users {
		all, err := Memberships(s.ReadTx, u.ID)
		if err != nil {
			return will, err
		}
		will.add(u, slices.DeleteFunc(all, func(m Membership) bool { return !m.isStay() || m.Archived }))
	}
	return will, nil
}

// add records what the move does to a pupil. stays are the pupil's classes, the latest first.
func (m *Moved) add(u attendance.User, stays []Membership) {
	if slices.ContainsFunc(stays, func(s Membership) bool { return s.ID == m.Class.ID && s.Has(m.On) }) {
		m.Skipped = append(m.Skipped, Skipped{u, IsInClass})
		return
	}
	m.Users = append(m.Users, u)

	movesOn := slices.ContainsFunc(stays, func(s Membership) bool { return s.ID != m.Class.ID && s.Since > m.On })
	leaves := len(stays) > 0 && stays[0].Until > m.On && stays[0].Until != attendance.Forever
	if movesOn || leaves {
		m.Unplanned = append(m.Unplanned, u)
	}
}

// MovePupils makes a move in one decision. It skips the pupils who are in the class on its day, so they keep their
// plans, and a repeated call changes nothing. If they have left it again since, the repeated call returns a problem.
func MovePupils(ctx context.Context, c *access.Caller, key string, m Move) (moved Moved, err error) {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		moved, err = m.plan(s)
		return err
	}); err != nil {
		return moved, problem.NotDone(key, err)
	}
	if len(moved.Users) == 0 {
		return moved, nil
	}

	join := attendance.Join{GroupID: m.Class, Users: moved.IDs(), Period: moved.On.Onwards()}
	result, err := c.Change(ctx, fmt.Sprint(key, ".", m.Class), join)
	if err != nil || !result.Outcome.Replayed {
		return moved, err
	}

	// The decision is that of an earlier request. That may have run at the same time, or have been undone.
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		again, err := m.plan(s)
		if err == nil && len(again.Users) > 0 {
			return access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.KeyReused})
		}
		return err
	})
	return moved, err
}
