package people

import (
	"cmp"
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Membership is a period during which a user belongs to a group.
type Membership struct {
	attendance.Group
	attendance.DayRange
	As      string // MemberRole or TeacherRole
	Current bool   // the period includes today, and the group still exists

	Archived bool // the group was deleted
}

// isStay reports whether the membership is a stay: a period as a member, rather than a teacher, of a class.
func (m Membership) isStay() bool { return m.Kind == attendance.Class && m.As == MemberRole }

// How a user belongs to a group.
const (
	MemberRole  = "member"
	TeacherRole = "teacher"
)

var roleOf = map[store.Part]string{store.Member: MemberRole, store.Responsible: TeacherRole}

// Memberships returns the past, present and planned memberships of a user, the latest first.
func Memberships(tx structure.Reader, user uint64) (all []Membership, err error) {
	stored, err := tx.MembershipsOf(user)
	if err != nil {
		return nil, err
	}
	// dated is false until the cluster has stored its first day. All memberships then count as current.
	today, dated := unchecked.Tx(tx).Day()
	for _, m := range stored {
		g, err := tx.AnyGroup(m.Group)
		if err != nil {
			return nil, err
		}
		current, _ := m.Days.Find(today.Only())
		archived := tx.IsArchived(g.ID)
		for _, p := range m.Days {
			all = append(all, Membership{
				Group: g, DayRange: p, As: roleOf[m.Part], Archived: archived,
				Current: !dated || (p == current && !archived),
			})
		}
	}
	slices.SortStableFunc(all, func(a, b Membership) int { return cmp.Compare(b.Since, a.Since) })
	return all, nil
}

// ReadGroupOn returns a group with its members and teachers on a day. It omits a member if the caller may not see that
// member's attendance on that day.
func ReadGroupOn(s *access.Scope, g attendance.Group, day attendance.Day) (Group, error) {
	users, err := unchecked.Tx(s).PeopleDuring(g.ID, day.Only())
	if err != nil {
		return Group{}, err
	}
	var members []uint64
	for _, id := range users[store.Member] {
		days, err := s.DaysOf(id)
		if err != nil {
			return Group{}, err
		}
		if days.Overlaps(day.Only()) {
			members = append(members, id)
		}
	}
	teachers := users[store.Responsible]
	g.Members, g.Teachers = uint64(len(members)), uint64(len(teachers))
	cares, err := access.HeadCares(s, g)
	return Group{g, members, teachers, cares}, err
}

// RequiredDay reads a day on which a membership can begin.
func RequiredDay(in *input.Body, field string) attendance.Day {
	day, ok := in.Day(field)
	in.Require(field, ok)
	in.Check(attendance.CheckDay(field, day))
	return day
}

// ReadJoin reads who joins a group, and for which period.
func ReadJoin(in *input.Body, group uint64) (attendance.Join, error) {
	b := attendance.Join{
		GroupID: group, AsTeachers: in.Flag("as_teachers"), DayRange: RequiredDay(in, "since").Onwards(),
	}
	b.Users, _ = in.IDs("users", MaxCommandIDs)
	if until, ok := in.Day("until"); ok {
		b.Until = until
	}
	return b, in.Done()
}

// Join adds users to a group for a period. A period that begins in the past may need the caller's confirmation.
func Join(ctx context.Context, c *access.Caller, key string, b attendance.Join) error {
	if err := CheckPast(ctx, c, key, Commands{b}); err != nil {
		return err
	}
	_, err := c.Change(ctx, key, b)
	return err
}
