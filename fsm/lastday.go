package fsm

import (
	"encoding/json"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// An account with a last day is active up to that day. Every decision sees that by the replicated clock; see
// [store.ReadTx.User]. This file stores the change with an event, for the exports and the caches. It also sets and
// cancels the last days that follow from a pupil's classes, and backdates a return.

// settleAccounts calls settleAccount for all users.
func (a *applier) settleAccounts() error {
	for id := uint64(1); id < a.Meta().NextUser; id++ {
		if err := a.settleAccount(id); err != nil {
			return err
		}
	}
	return nil
}

// settleAccount stores the deactivation of a user whose last day has passed. If the clock was set back to that day or
// before, it activates the user again. It does nothing for other or unknown users.
func (a *applier) settleAccount(id uint64) error {
	old, _, err := found(a.StoredUser(id))
	if err != nil || old.Active == old.IsActiveOn(a.today()) {
		return err
	}

	// The calendar makes this change, whichever command comes first on the new day.
	system := a.withoutKey()
	system.Principal, system.via = attendance.Principal{Kind: attendance.SystemPrincipal}, attendance.Via{}
	system.touched = nil
	return system.saveLastDay(old, old.LastDay)
}

// saveLastDay stores the last day of a user, or 0 for none, as a side effect of the command. A user who was
// deactivated by hand stays so, and the day is held.
func (a *applier) saveLastDay(old attendance.User, day attendance.Day) error {
	u := old
	u.UpdatedAt = a.Meta().Clock
	if old.Active || old.LastDay != 0 {
		u.LastDay, u.Active = day, day == 0 || day >= a.today()
	} else {
		u.HeldLastDay = day
	}

	typ := attendance.UserUpdated
	if endsSignIns(old, u, "") {
		typ = attendance.UserDeactivated
		u.SignInEpoch++
	}
	if err := a.saveUser(u, old); err != nil {
		return err
	}
	_, err := a.appendEvent("", typ, attendance.UserChange{User: u})
	return err
}

// backdateReturn deletes the inactive days of the active user u from the day since on. It does nothing if since is 0.
func (a *applier) backdateReturn(u attendance.User, since attendance.Day) error {
	if since == 0 {
		return nil
	}
	inactive, err := a.InactiveDays(u)
	if err != nil {
		return err
	}
	regained := inactive.Within(since.Onwards())
	if len(regained) == 0 {
		return nil
	}

	// The list changes of those days say that the user had no groups before the activation.
	all, err := a.MembershipsOf(u.ID)
	if err != nil {
		return err
	}
	if err := a.overruleListChanges(all, regained[0].Since); err != nil {
		return err
	}
	if err := a.PutInactiveDays(u.ID, inactive.Without(since.Onwards())); err != nil {
		return err
	}
	return a.regainDays(u, inactive.With(a.today().Only()), 0) // Today was inactive until now, too.
}

// updateLastDays updates the last days of the pupils whose classes the command has just changed. change is the detail
// of the command's event, whose type is typ.
func (a *applier) updateLastDays(typ attendance.EventType, change attendance.Detail) error {
	if a.level < attendance.LastDayLevel {
		return nil
	}

	if b, isJoin := a.Body.(attendance.Join); isJoin {
		return a.eachPupil(b.Users, func(u attendance.User) error { return a.stayOn(u, b) })
	}
	p, _ := change.(attendance.Promotion)
	switch {
	case p.To != 0:
		return nil
	case typ == attendance.Promoted:
		return a.eachPupil(p.Users, func(u attendance.User) error { return a.graduate(u, p.On) })
	}
	return a.eachPupil(p.Users, func(u attendance.User) error { return a.undoGraduation(u, p.On) })
}

// eachPupil calls f with each of the users who is a pupil.
func (a *applier) eachPupil(users []uint64, f func(attendance.User) error) error {
	for _, id := range users {
		u, reason, err := a.changeableAccount(id)
		if err != nil {
			return err
		}
		if reason != attendance.NoReason || u.Role != attendance.Student {
			continue
		}
		if err := f(u); err != nil {
			return err
		}
	}
	return nil
}

// hasLeft reports whether the last day of a user has ended the account.
func hasLeft(u attendance.User) bool { return !u.Active && u.LastDay != 0 }

// stayOn cancels the last day of a pupil if b moves her to a class for the time after it.
func (a *applier) stayOn(u attendance.User, b attendance.Join) error {
	if hasLeft(u) || !b.Outlasts(u.PlannedLastDay()) {
		return nil
	}
	g, err := a.Group(b.GroupID)
	if err != nil || g.Kind != attendance.Class {
		return err
	}
	return a.saveLastDay(u, 0)
}

// graduate sets the last day of a pupil whose class ends before the day on, unless she has a later class. A backdated
// graduation ends the account from today, so that her past days in a club or a dormitory stay as they are.
func (a *applier) graduate(u attendance.User, on attendance.Day) error {
	classes, err := a.otherClasses(u.ID, 0)
	if err != nil {
		return err
	}
	continues := func(m store.Membership) bool { return m.Days.Overlaps(on.Onwards()) }
	if hasLeft(u) || !u.Active && on <= a.today() || slices.ContainsFunc(classes, continues) {
		return nil
	}
	return a.saveLastDay(u, max(on, a.today())-1)
}

// undoGraduation cancels the last day that graduate has set for the day on. If it has passed, the pupil returns.
func (a *applier) undoGraduation(u attendance.User, on attendance.Day) error {
	if last := u.PlannedLastDay(); last == 0 || last < on-1 || last >= max(on, a.today()) {
		return nil
	}
	return a.saveLastDay(u, 0)
}

// noteEarlierLeavers stores [attendance.EarlierLeaversItem] if level raises the state to attendance.LastDayLevel.
func (a *applier) noteEarlierLeavers(level uint32) error {
	m := a.Meta()
	if m.Level >= attendance.LastDayLevel || level < attendance.LastDayLevel {
		return nil
	}
	users, err := a.possibleLeavers()
	if err != nil || len(users) == 0 {
		return err
	}

	value, err := json.Marshal(users)
	if err != nil {
		return err
	}
	return a.PutItem(attendance.Item{Name: attendance.EarlierLeaversItem, Value: value, Version: m.Seq})
}

// possibleLeavers returns the active users who have graduated, or whose memberships all end, by id.
func (a *applier) possibleLeavers() (users []uint64, _ error) {
	graduated, err := a.GraduationDays()
	if err != nil {
		return nil, err
	}

	lasts := func(m store.Membership) bool { return m.Days.Overlaps((attendance.Forever - 1).Only()) }
	for u, err := range a.AllUsers() {
		if err != nil {
			return nil, err
		}
		all, err := a.MembershipsOf(u.ID)
		if err != nil {
			return nil, err
		}
		if u.Active && (graduated[u.ID] != 0 || len(all) > 0 && !slices.ContainsFunc(all, lasts)) {
			users = append(users, u.ID)
		}
	}
	return users, nil
}
