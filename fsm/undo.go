package fsm

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file carries out the undo of an act, as package store plans it. Each reverted change gets the same event as the
// ordinary command that would make it, so caches, exports and messages need no knowledge of undo.

// undo reverts the next part of an act.
func (a *applier) undo(b attendance.Undo) (attendance.Outcome, error) {
	act, ok, err := found(a.FindAct(b.Seq, b.OneSave))
	if err != nil || !ok {
		return a.refuseOrFail(attendance.UnknownSeq, b.Seq, err)
	}
	step, err := a.NextUndoStep(act)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if reason := a.checkReverts(step.Reverts); reason != attendance.NoReason {
		return a.refuse(reason, act.ID)
	}

	first := a.Meta().Seq + 1
	if err := a.withoutKey().revertAll(act, step.Reverts); err != nil {
		return attendance.Outcome{}, err
	}
	detail, err := a.describeStep(b, act, step)
	if err != nil {
		return attendance.Outcome{}, err
	}
	detail.First, detail.Previous = first, act.LastStep
	out, err := a.decide(attendance.ActUndone, detail)
	if err != nil {
		return attendance.Outcome{}, err
	}
	return out, a.EndUndoStep(act, step)
}

// checkReverts returns the reason why the sender may not make the reverts, or NoReason.
func (a *applier) checkReverts(all []store.Revert) attendance.Reason {
	for _, x := range all {
		if a.sentBy(x.UserID) && x.IsRulingAbout(x.UserID) {
			return attendance.OwnCase
		}
		if a.APIToken != 0 && x.ChangesAdmin() { // See needsSignIn.
			return attendance.NeedsSignIn
		}
	}
	return attendance.NoReason
}

// describeStep returns the detail of the decision about a step.
func (a *applier) describeStep(b attendance.Undo, act store.Act, step store.UndoStep) (attendance.UndoStep, error) {
	d := attendance.UndoStep{Act: act.ID, Kind: act.Kind, Reason: b.Reason, IsLast: step.IsLast}
	d.Reverted = step.Reverted()
	d.Stayed = uint64(len(step.Reverts)) - d.Reverted
	d.UserID = b.UserID
	if act.Kind == attendance.EntryAct || act.Kind == attendance.CardLinkAct {
		entry, err := a.Event(act.ID)
		if err != nil {
			return d, err
		}
		d.UserID = entry.DataSubject()
	}
	if d.UserID == 0 {
		return d, nil
	}

	isErased, err := a.IsErased(d.UserID)
	if err != nil {
		return d, err
	}
	if isErased {
		d.Reason = ""
	}
	return d, nil
}

// revertAll makes the reverts that do not stay.
func (a *applier) revertAll(act store.Act, all []store.Revert) error {
	all = slices.DeleteFunc(slices.Clone(all), func(x store.Revert) bool { return x.Stays })
	// The memberships of all people come first, so that each group is updated only once, and is empty in time.
	if err := a.revertMemberships(all); err != nil {
		return err
	}
	// Scans leave before a replaced badge returns, so that its waiting scans do not become their duplicates.
	scans := slices.DeleteFunc(slices.Clone(all), func(x store.Revert) bool { return !x.ReturnsScan() })
	if err := a.returnScans(scans); err != nil {
		return err
	}
	for _, x := range slices.DeleteFunc(all, store.Revert.ReturnsScan) {
		if err := a.revert(act, x); err != nil {
			return err
		}
	}
	return nil
}

// revert makes one revert, except for its memberships.
func (a *applier) revert(act store.Act, x store.Revert) error {
	switch x.Kind {
	case store.FactRevert:
		return a.revertFact(x.Before.Fact, x.After.Fact)
	case store.CheckInRevert:
		return a.revertCheckIn(x.After.CheckIn)
	case store.AccountRevert:
		return a.revertAccount(act, x)
	case store.MembershipRevert:
		return a.RestoreDays(x)
	case store.PersonRevert:
		for _, part := range x.Parts {
			if err := a.revert(act, part); err != nil {
				return err
			}
		}
		_, err := a.removeUser(attendance.RemoveUser{UserID: x.UserID})
		return err
	case store.GroupRevert:
		_, err := a.deleteGroup(attendance.DeleteGroup{GroupID: x.GroupID})
		return err
	}
	return nil
}

// revertFact replaces the stored version now with the version before. Either may be missing. The restored version keeps
// its Seq; see [attendance.Event.Restores].
func (a *applier) revertFact(before, now attendance.Fact) error {
	if before.Content == nil {
		_, err := a.saveFact(attendance.FactDeleted, now)
		return err
	}

	typ := attendance.FactUpdated
	if now.Content == nil {
		typ = attendance.FactCreated
	}
	if err := errors.Join(a.updatePhoto(typ, before), a.PutFact(before)); err != nil {
		return err
	}
	if err := errors.Join(a.EndEntry(now.Seq), a.ResumeEntry(before.Seq)); err != nil {
		return err
	}
	_, err := a.appendEvent("", typ, before)
	return err
}

// revertCheckIn withdraws the record of a check-in that staff entered. Its duplicates are decided again, so the pupil's
// own scan counts in its place. A duplicate from the same sender is only a second press, and goes with the record.
func (a *applier) revertCheckIn(e attendance.Event) error {
	if err := a.EndEntry(e.Seq); err != nil {
		return err
	}
	if !e.Type.MakesRecord() { // EndUndoStep marks a duplicate as undone, which suffices.
		return nil
	}
	duplicates, err := a.withdrawRecord(e, 0)
	if err != nil {
		return err
	}
	for _, later := range duplicates {
		tap, _ := later.Detail.(attendance.Tap)
		if later.Evidence().By == e.Principal && !tap.ByBadge() && tap.Reason != attendance.Reversal {
			err = a.MarkUndone(later.Seq)
		} else {
			err = a.decideAgain(attendance.TimeCorrection{}, later, tap)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// revertAccount stores the earlier account and its days. The password stays, and ended sessions stay ended.
func (a *applier) revertAccount(act store.Act, x store.Revert) error {
	u, old := x.Before.User, x.After.User
	u.UpdatedAt = a.Meta().Clock
	typ := attendance.UserUpdated
	if endsSignIns(old, u, "") {
		typ = attendance.UserDeactivated
		u.SignInEpoch++
	}
	if err := errors.Join(a.saveUser(u, old), a.RestoreDays(x)); err != nil {
		return err
	}
	if err := a.regainDays(u, x.After.Inactive, act.At); err != nil {
		return err
	}
	if _, err := a.appendEvent("", typ, attendance.UserChange{User: u}); err != nil {
		return err
	}
	since, _ := a.Params().Zone.Day(min(act.At, a.Meta().Clock))
	return a.acceptWaiting(u, u.BadgesSince(old), since, maxRegained)
}

// revertMemberships stores the earlier memberships of all reverts, and puts them into effect. It records no list
// change, because the days are to count as if the memberships had never been different.
func (a *applier) revertMemberships(all []store.Revert) error {
	var restored []store.Membership
	var events []attendance.MembershipChange
	for _, whole := range all {
		for _, x := range slices.Concat(whole.Parts, []store.Revert{whole}) {
			for i, m := range x.Before.Memberships {
				if err := a.PutMembership(m); err != nil {
					return err
				}
				restored = append(restored, m)
				events = withMembership(events, m, m.Days.FirstDifference(x.After.Memberships[i].Days, 0))
			}
		}
	}

	if err := a.updateGroups(restored); err != nil {
		return err
	}
	// A later change of a user's membership in a group must follow the earlier one.
	slices.SortStableFunc(events, func(x, y attendance.MembershipChange) int { return int(x.Since - y.Since) })
	for _, change := range events {
		slices.Sort(change.Users)
		if _, err := a.appendEvent("", attendance.MembershipSet, change); err != nil {
			return err
		}
	}
	return nil
}

// withMembership adds the changes that set the days of m from a day on. Users with the same change share an event.
func withMembership(
	all []attendance.MembershipChange, m store.Membership, since attendance.Day,
) []attendance.MembershipChange {
	ranges := m.Days.Within(since.Onwards())
	if len(ranges) == 0 || ranges[0].Since != since { // An empty range ends the membership.
		ranges = slices.Insert(ranges, 0, attendance.DayRange{Since: since, Until: since})
	}

	asTeachers := m.Part == store.Responsible
	for _, days := range ranges {
		i := slices.IndexFunc(all, func(c attendance.MembershipChange) bool {
			return c.GroupID == m.Group && c.AsTeachers == asTeachers && c.DayRange == days
		})
		if i < 0 {
			i = len(all)
			all = append(all, attendance.MembershipChange{GroupID: m.Group, AsTeachers: asTeachers, DayRange: days})
		}
		all[i].Users = append(all[i].Users, m.User)
	}
	return all
}
