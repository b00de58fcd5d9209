package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file moves pupils to another class. A move lasts from its day on, so it cancels what was planned for later, such
// as next year's class or a last day at school. The result names the affected pupils, so that a page can warn about
// them. A stay is one period as a member of a class.

// Move transfers pupils to a class, starting on a given day.
type Move struct {
	Users []uint64 // ascending, and at most MaxCommandIDs
	Class uint64
	On    attendance.Day // 0 for today
}

// check returns the class and the day of the move, or a problem that names the invalid field.
func (m Move) check(s *access.Scope) (attendance.Group, attendance.Day, error) {
	g, err := s.Group(m.Class)
	switch {
	case err != nil && !errors.Is(err, store.ErrNotFound):
		return g, 0, err
	case err != nil || g.Kind != attendance.Class:
		return g, 0, problem.InvalidField("class", invalid.Unknown)
	}
	return g, cmp.Or(m.On, s.Today()), nil
}

// Moved is the result of a [Move].
type Moved struct {
	Class attendance.Group
	On    attendance.Day

	Picked                      // the pupils who move (Users), and the skipped people
	Unplanned []attendance.User // the Users whose planned class or planned last day the move cancels
}

// plan returns the result that the move will have.
func (m Move) plan(s *access.Scope) (will Moved, err error) {
	if will.Class, will.On, err = m.check(s); err != nil {
		return will, err
	}
	picked, err := PickPupils(s, m.Users)
	if err != nil {
		return will, err
	}

	will.Skipped = picked.Skipped
	for _, u := range picked.Users {
		stays, err := staysOf(unchecked.Tx(s), u.ID)
		if err != nil {
			return will, err
		}
		will.add(u, stays, s.Today())
	}
	return will, nil
}

// draft describes the move in d, so that CheckPast can check whether it would change past days.
func (m Move) draft(s *access.Scope, d *classlist.Draft) error {
	moved, err := m.plan(s)
	if err != nil {
		return err
	}
	return classlist.Apply(d, moved.join())
}

func (m *Moved) join() attendance.Join {
	return attendance.Join{GroupID: m.Class.ID, Users: m.IDs(), DayRange: m.On.Onwards()}
}

// staysOf returns a pupil's memberships in classes that still exist, the latest first.
func staysOf(tx *store.ReadTx, user uint64) ([]Membership, error) {
	all, err := Memberships(tx, user)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(m Membership) bool { return !m.isStay() || m.Archived }), nil
}

// Classed is a pupil with the names of some classes.
type Classed struct {
	attendance.User
	Classes []string
}

// InOtherClasses returns each of the users who is in a class other than the given class on a day or later, with the
// names of those classes.
func InOtherClasses(s *access.Scope, users []uint64, class uint64, day attendance.Day) (all []Classed, _ error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	tx := unchecked.Tx(s)
	for _, id := range users {
		stays, err := staysOf(tx, id)
		if err != nil {
			return nil, err
		}
		var others []string
		for _, s := range slices.Backward(stays) {
			if s.ID != class && s.Until > day && !slices.Contains(others, s.Name) {
				others = append(others, s.Name)
			}
		}
		if len(others) == 0 {
			continue
		}

		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		all = append(all, Classed{u, others})
	}
	return all, nil
}

// Plans contains a pupil's planned changes that a move cancels.
type Plans struct {
	Classes []Membership   // the stays in other classes that begin after the move
	LastDay attendance.Day // the planned last day at school; 0 for none
}

// IsEmpty reports whether the move cancels nothing.
func (p Plans) IsEmpty() bool { return len(p.Classes) == 0 && p.LastDay == 0 }

// plansAfter returns what a move to a class cancels after a day. stays are from staysOf.
func plansAfter(stays []Membership, class uint64, day attendance.Day) (p Plans) {
	for _, s := range slices.Backward(stays) {
		if s.ID != class && s.Since > day {
			p.Classes = append(p.Classes, s)
		}
	}
	// If the latest stay has an end, the pupil is planned to leave the school. Until is exclusive.
	if len(stays) > 0 && stays[0].Until > day && stays[0].Until != attendance.Forever {
		p.LastDay = stays[0].Until - 1
	}
	return p
}

// add records what the move does to a pupil. stays are from staysOf.
func (m *Moved) add(u attendance.User, stays []Membership, today attendance.Day) {
	// Skip a pupil who is in the class on the move's day and, for a move in the past, is still in it today.
	until := max(m.On, today)
	isThere := func(s Membership) bool { return s.ID == m.Class.ID && s.Has(m.On) && s.Has(until) }
	if slices.ContainsFunc(stays, isThere) {
		m.Skipped = append(m.Skipped, Skipped{u, IsInClass})
		return
	}
	m.Users = append(m.Users, u)
	if !plansAfter(stays, m.Class.ID, m.On).IsEmpty() {
		m.Unplanned = append(m.Unplanned, u)
	}
}

// MovePupils stores a move with one command. It skips the pupils who are already in the class on the move's day, so
// they keep their planned changes, and a repeated call changes nothing. If the pupils have left the class again in the
// meantime, a repeated call under the same key returns a problem.
func MovePupils(ctx context.Context, c *access.Caller, key string, m Move) (Moved, error) {
	if err := CheckPast(ctx, c, key, m); err != nil {
		return Moved{}, err
	}
	return movePupils(ctx, c, key, m)
}

// movePupils stores a move that has passed [CheckPast], alone or as a step of a larger change.
func movePupils(ctx context.Context, c *access.Caller, key string, m Move) (moved Moved, err error) {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		moved, err = m.plan(s)
		return err
	}); err != nil {
		return moved, problem.NotDone(key, err)
	}
	if len(moved.Users) == 0 {
		return moved, nil
	}

	result, err := c.Change(ctx, fmt.Sprint(key, ".", m.Class), moved.join())
	if err != nil || !result.Outcome.Replayed {
		return moved, err
	}

	// An earlier request has used this key. If it ran concurrently, the pupils are in the class now. If they are not,
	// its move has been undone since, and this call must not report success.
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		again, err := m.plan(s)
		if err == nil && len(again.Users) > 0 {
			return access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.KeyReused})
		}
		return err
	})
	return moved, err
}

// MoveToClass makes a user a member of a class from a day on, which may be in the past. It returns the plans that this
// has cancelled.
func MoveToClass(
	ctx context.Context, c *access.Caller, key string, user, class uint64, on attendance.Day,
) (cancelled Plans, err error) {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		stays, err := staysOf(unchecked.Tx(s), user)
		if err != nil {
			return err
		}
		cancelled = plansAfter(stays, class, max(on, s.Today()))
		return nil
	}); err != nil {
		return Plans{}, problem.NotDone(key, err)
	}
	return cancelled, Join(ctx, c, key, attendance.Join{GroupID: class, Users: []uint64{user}, DayRange: on.Onwards()})
}
