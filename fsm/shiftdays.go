package fsm

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file applies a time correction, which moves the events that a wrong clock has dated, to changes of memberships
// and accounts that took effect "today". For example, on 10 June the clock shows 20 July, and a pupil is added to a
// class. The correction moves the start of that membership from 20 July to 10 June.

// dayShift contains the day on which a wrong clock dated a change, and the correct day.
type dayShift struct{ wrong, right attendance.Day }

// dayShift returns the day of e, and the day after correcting its time by the amount by. The corrected day is never
// after today.
func (a *applier) dayShift(e attendance.Event, by attendance.Millis) (s dayShift) {
	s.wrong, _ = a.Params().Zone.Day(e.At)
	s.right, _ = a.Params().Zone.Day(min(e.At+by, a.Meta().Clock))
	return s
}

// move returns the correct day if d is the wrong day, and otherwise d.
func (s dayShift) move(d attendance.Day) attendance.Day {
	if d == s.wrong {
		return s.right
	}
	return d
}

// shiftInactiveDays corrects the day of a deactivation or an activation that was dated in the future.
func (a *applier) shiftInactiveDays(user uint64, s dayShift) error {
	u, err := a.User(user)
	if err != nil {
		return err
	}
	days, err := a.InactiveDays(u)
	if err != nil {
		return err
	}
	days = moveDays(days, s.move)
	// A user who was deactivated on the wrong day is inactive from the correct day on. A last day keeps its date.
	updated, _ := a.Params().Zone.Day(u.UpdatedAt)
	if !u.Active && u.LastDay == 0 && updated == s.wrong {
		days = days.With(s.right.Onwards())
	}
	return a.PutInactiveDays(user, days)
}

// shiftMemberships moves the membership changes that e made on the wrong day to the correct day.
func (a *applier) shiftMemberships(e attendance.Event, s dayShift) error {
	if s.wrong == s.right {
		return nil
	}
	all, err := a.changedBy(e, s.wrong)
	if err != nil {
		return err
	}

	var groups []uint64
	for _, m := range all {
		ends := s
		// The teachers of a deleted group stay one day longer than its members; see store.Tx.ArchiveGroup.
		if e.Type == attendance.GroupDeleted && m.Part == store.Responsible {
			ends = dayShift{s.wrong + 1, s.right + 1}
		}
		m.Days = moveDays(m.Days, ends.move)
		err = errors.Join(err, a.PutMembership(m))
		groups = attendance.Union(groups, []uint64{m.Group})
	}
	// If e moved a class up a grade (a promotion), the stored day of that promotion moves too.
	promoted, _ := e.Detail.(attendance.Promotion)
	same := func(p attendance.Promotion) bool { return p.From == promoted.From }
	err = errors.Join(err, a.movePromotions(s.move, same))

	for _, id := range slices.DeleteFunc(groups, a.IsArchived) {
		err = errors.Join(err, a.updateGroup(id))
	}
	return err
}

// changedBy returns the memberships that e may have changed with effect from day.
func (a *applier) changedBy(e attendance.Event, day attendance.Day) (changed []store.Membership, err error) {
	groups, users := e.DatedToday(day)
	if e.Type == attendance.GroupDeleted {
		return a.MembershipsIn(groups[0])
	}
	g, _, err := found(a.AnyGroup(groups[0]))
	if err != nil {
		return nil, err
	}
	// A pupil who joins a class leaves all other classes, so those memberships have changed too.
	join, isJoin := e.Detail.(attendance.MembershipChange)
	leavesClasses := isJoin && !join.AsTeachers && g.Kind == attendance.Class

	for _, user := range users {
		all, err := a.MembershipsOf(user)
		if err != nil {
			return nil, err
		}
		all = slices.DeleteFunc(all, func(m store.Membership) bool { return !slices.Contains(groups, m.Group) })
		changed = append(changed, all...)
		if leavesClasses {
			left, err := a.otherClasses(user, g.ID)
			if err != nil {
				return nil, err
			}
			changed = append(changed, left...)
		}
	}
	return changed, nil
}
