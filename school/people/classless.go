package people

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// WithoutClass returns the active pupils who are in no class, by name. It omits the [EarlierLeavers], and those who
// join a class on a later day. It returns nil if no class has any member. It checks no permissions.
func WithoutClass(s *access.Scope) ([]attendance.User, error) {
	if err := s.NeedEveryoneToday(); err != nil {
		return nil, err
	}
	return withoutClass(unchecked.Tx(s), s.Today())
}

func withoutClass(tx *store.ReadTx, today attendance.Day) (pupils []attendance.User, err error) {
	placed, err := placedUsers(tx)
	if err != nil || placed == nil {
		return nil, err
	}

	// isStay is true for a pupil's membership in a class.
	isPlanned := func(m Membership) bool { return m.isStay() && m.Since > today }
	for id := uint64(1); id < tx.Meta().NextUser; id++ {
		if placed[id] {
			continue
		}
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		if !u.Active || u.Role != attendance.Student {
			continue
		}

		all, err := Memberships(tx, id)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(all, isPlanned) {
			pupils = append(pupils, u)
		}
	}
	names.Sort(pupils, func(u attendance.User) string { return u.Name })
	return pupils, nil
}

// placedUsers returns by id whether a user is in a class or has left it for good; nil if no class has a member.
func placedUsers(tx *store.ReadTx) ([]bool, error) {
	placed, err := tx.InClasses()
	if err != nil || !slices.Contains(placed, true) {
		return nil, err
	}

	leavers, err := EarlierLeavers(tx)
	if err != nil {
		return nil, err
	}
	for _, l := range leavers {
		placed[l.ID] = placed[l.ID] || !l.MayStay
	}
	return placed, nil
}
