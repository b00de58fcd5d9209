package people

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// This file removes people who were entered by mistake, such as a pupil who was entered twice. Unlike a leaver, a
// removed person counts on no open day, and is in no list; see [attendance.RemoveUser].

// RemoveUser removes a person who was entered by mistake. It returns the seq of the event, by which the removal can be
// undone.
func RemoveUser(ctx context.Context, c *access.Caller, key string, id uint64) (seq uint64, _ error) {
	if err := c.Need(ctx, id); err != nil {
		return 0, err
	}
	result, err := c.Change(ctx, key, attendance.RemoveUser{UserID: id})
	if err != nil {
		return 0, err
	}
	return result.Outcome.Seq, nil
}

// Mistaken are the people whom an administrator has chosen for removal.
type Mistaken struct {
	Picked
	CheckIns map[uint64]int // the number of records by user; it omits the users without any
}

// PickMistaken returns those of the given users who can be removed together: all except the caller and erased users.
func PickMistaken(s *access.Scope, users []uint64) (Mistaken, error) {
	m := Mistaken{CheckIns: make(map[uint64]int)}
	for _, id := range users {
		switch u, err := unchecked.Tx(s).User(id); {
		case errors.Is(err, store.ErrNotFound):
			m.Skipped = append(m.Skipped, Skipped{attendance.User{ID: id}, IsUnknown})
		case err != nil:
			return Mistaken{}, err
		case u.Erased:
			m.Skipped = append(m.Skipped, Skipped{u, IsErased})
		case id == s.Viewer.ID:
			m.Skipped = append(m.Skipped, Skipped{u, IsCaller})
		default:
			m.Users = append(m.Users, u)
			if n := unchecked.Tx(s).CountRecords(id); n > 0 {
				m.CheckIns[id] = n
			}
		}
	}
	return m, nil
}

// RemoveAll removes people in one act, and returns them with the seq of one of its events. A check-in suggests that a
// person is real, so RemoveAll removes nobody if any of them has one, unless isConfirmed is set. After an error, a call
// with the same key continues.
func RemoveAll(
	ctx context.Context, c *access.Caller, key string, users []uint64, isConfirmed bool,
) (m Mistaken, seq uint64, _ error) {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		m, err = PickMistaken(s, users)
		return err
	}); err != nil {
		return Mistaken{}, 0, problem.NotDone(key, err)
	}
	if len(m.CheckIns) > 0 && !isConfirmed {
		return Mistaken{}, 0, problem.InvalidField("confirmed", invalid.Missing)
	}

	c.BeginAct(attendance.RemovalAct, key)
	var anySeq atomic.Uint64
	err := changeEach(ctx, c, m.IDs(), func(user uint64) error {
		seq, err := RemoveUser(ctx, c, fmt.Sprint(key, ".", user), user)
		if err != nil {
			return err
		}
		anySeq.Store(seq)
		return nil
	})
	return m, anySeq.Load(), err
}

// RemovedDuplicates returns the removed users who have the name, NIS, NISN or NIP of u. They may be further entries of
// the same person, whose data stays when u is erased.
func RemovedDuplicates(s *access.Scope, u attendance.User) (all []attendance.User, _ error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	u = u.WithoutPlaceholders()
	same := func(a, b string) bool { return a != "" && a == b }
	for other, err := range unchecked.Tx(s).UsersWithRemoved() {
		if err != nil {
			return nil, err
		}
		if !other.Removed || other.Erased || other.ID == u.ID {
			continue
		}
		hasNumber := same(u.NIS, other.NIS) || same(u.NISN, other.NISN) || same(u.NIP, other.NIP)
		if hasNumber || same(names.Key(u.Name), names.Key(other.Name)) {
			all = append(all, other)
		}
	}
	return all, nil
}

// LatestRemoval returns the id of the latest act that has removed a user, or 0.
func LatestRemoval(state structure.Reader, u attendance.User) (uint64, error) {
	act, err := unchecked.Tx(state).LatestActAbout(u.ID, attendance.RemovalAct)
	return act.ID, err
}
