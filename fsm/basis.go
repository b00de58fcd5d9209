package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file decides whether the state against which a node has checked a command is still current. It knows no rule of
// the school, and only compares the newer events with the command's [attendance.Basis].

// maxNewerEvents bounds the work of one comparison. An older basis counts as stale.
const maxNewerEvents = 4096

// isStale reports whether an event after the command's basis may have changed the result of the node's check.
func (a *applier) isStale() (bool, error) {
	if a.Basis == nil {
		return false, nil
	}
	seen, m := a.Basis.Seq, a.Meta()
	if seen > m.Seq || m.Seq-seen > maxNewerEvents || seen+1 < m.FirstSeq {
		return true, nil
	}

	for seq := seen + 1; seq <= m.Seq; seq++ {
		e, err := a.Event(seq)
		if err != nil {
			return false, err
		}
		if changes, err := a.changesBasis(e); err != nil || changes {
			return changes, err
		}
	}
	return false, nil
}

// changesBasis reports whether an event concerns the command's basis.
func (a *applier) changesBasis(e attendance.Event) (bool, error) {
	switch d := e.Detail.(type) {
	case attendance.Tap:
		if !a.Basis.CheckIns || !a.Basis.Days.Has(d.Day) {
			return false, nil
		}
		return a.basisHasUser(d.UserID)
	case attendance.Fact:
		return a.factChangesBasis(e.Type, d)
	case attendance.UserChange:
		return a.basisHasUser(d.User.ID)
	case attendance.GroupChange, attendance.MembershipChange, attendance.Promotion, attendance.UndoStep:
		// These events do not name all that has changed, such as the class that a pupil leaves.
		return true, nil
	}
	return false, nil
}

// factChangesBasis reports whether the event of a fact concerns the command's basis.
func (a *applier) factChangesBasis(typ attendance.EventType, f attendance.Fact) (bool, error) {
	if f.Kind() == attendance.NoticeFact { // A message follows from the state, and decides nothing.
		return false, nil
	}
	switch c := f.Content.(type) {
	case attendance.RollCall, attendance.Lesson, attendance.Closing:
		if c.Days().Within(a.Basis.Days).IsEmpty() {
			return false, nil
		}
		return a.basisHasGroup(c.NamedGroups()[0])
	}

	// The event of an update lacks the days of the earlier version.
	if typ != attendance.FactUpdated && f.Days().Within(a.Basis.Days).IsEmpty() {
		return false, nil
	}
	if f.Subject() == 0 {
		return true, nil
	}
	return a.basisHasUser(f.Subject())
}

// basisHasUser reports whether the basis names a user, or one of the user's groups.
func (a *applier) basisHasUser(user uint64) (bool, error) {
	if a.Basis.Everyone || slices.Contains(a.Basis.Users, user) {
		return true, nil
	}
	return a.hasMember(a.Basis.Groups, []uint64{user})
}

// basisHasGroup reports whether the basis names a group, or one of its members.
func (a *applier) basisHasGroup(group uint64) (bool, error) {
	if a.Basis.Everyone || slices.Contains(a.Basis.Groups, group) {
		return true, nil
	}
	return a.hasMember([]uint64{group}, a.Basis.Users)
}

// hasMember reports whether one of the users is in one of the groups on a day of the basis. The day of a move may still
// count for the former group, so the day before counts, too.
func (a *applier) hasMember(groups, users []uint64) (bool, error) {
	days := a.Basis.Days.Widen(1)
	for _, group := range groups {
		for _, user := range users {
			m, err := a.Membership(group, store.Member, user)
			if err != nil {
				return false, err
			}
			if m.Days.Overlaps(days) {
				return true, nil
			}
		}
	}
	return false, nil
}
