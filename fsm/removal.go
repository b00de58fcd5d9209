package fsm

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// removeUser removes a person who was entered by mistake. Today's memberships must be in effect.
func (a *applier) removeUser(b attendance.RemoveUser) (attendance.Outcome, error) {
	old, reason, err := a.removableUser(b.UserID)
	if err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, b.UserID, err)
	}
	if old.Removed {
		return a.decide(attendance.UserDeactivated, attendance.UserChange{User: old})
	}

	changes, err := a.MembershipsAfterRemoval(old.ID, a.today())
	if err != nil {
		return attendance.Outcome{}, err
	}
	// No day is named as the first, so the list changes stay as they are. Closed months depend on them.
	if err := a.storeMemberships(changes, attendance.Forever); err != nil {
		return attendance.Outcome{}, err
	}
	if err := a.updateGroups(changes); err != nil {
		return attendance.Outcome{}, err
	}

	u := old.Remove(a.Meta().Clock)
	if err := a.saveUser(u, old); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(attendance.UserDeactivated, attendance.UserChange{User: u})
}

// removableUser returns a user, or the reason why the command's sender cannot remove that user.
func (a *applier) removableUser(id uint64) (attendance.User, attendance.Reason, error) {
	u, reason, err := a.changeableUser(id)
	if err != nil || reason != attendance.NoReason {
		return u, reason, err
	}
	isLast, err := a.LosesLastAdmin(u, u.Remove(0))
	switch {
	case err != nil:
		return u, attendance.NoReason, err
	case isLast:
		return u, attendance.LastAdmin, nil
	case a.sentBy(id):
		return u, attendance.OwnCase, nil
	}
	return u, attendance.NoReason, nil
}

// changeableAccount is like changeableUser, but treats a removed user as unknown. The facts about her may still change,
// as when a message is retracted.
func (a *applier) changeableAccount(id uint64) (attendance.User, attendance.Reason, error) {
	u, reason, err := a.changeableUser(id)
	if err != nil {
		return u, reason, err
	}
	if reason == attendance.NoReason && u.Removed {
		reason = attendance.UnknownUser
	}
	return u, reason, nil
}

// mayBelong reports whether a user exists and may have a membership. A removed user may only lose days.
func (a *applier) mayBelong(u attendance.User, m store.Membership) (bool, error) {
	if !u.Removed {
		return u.ID != 0, nil
	}
	old, err := a.Membership(m.Group, m.Part, m.User)
	if err != nil {
		return false, err
	}
	return len(m.Days.Minus(old.Days)) == 0, nil
}
