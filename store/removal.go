package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A person who was entered by mistake is removed; see [attendance.RemoveUser]. Her row stays, because events and
// closed months refer to it, and [ReadTx.User] still returns it. Every list omits her: the lists of users, facts
// and records skip her rows, her identifiers are not indexed, and she has memberships only in closed months.

// IsRemoved reports whether a user exists and was removed.
func (r *ReadTx) IsRemoved(user uint64) bool {
	hasAny := r.meta.Users+1 < r.meta.NextUser // Meta.Users omits the removed users.
	return hasAny && attendance.IsRemovedUser(r.value(bucketUsers, keySeq(user)))
}

// RemovedUsers returns the ids of all removed users.
func (r *ReadTx) RemovedUsers() map[uint64]bool {
	removed := make(map[uint64]bool)
	for id := uint64(1); id < r.meta.NextUser; id++ {
		if r.IsRemoved(id) {
			removed[id] = true
		}
	}
	return removed
}

// withoutRemoved deletes the removed users from ids, and returns the rest.
func (r *ReadTx) withoutRemoved(ids []uint64) []uint64 { return slices.DeleteFunc(ids, r.IsRemoved) }

// MembershipsAfterRemoval returns the memberships of a user that a removal on the day today changes, with the days
// that remain. Those are the days that a closed month has signed.
//
// A member keeps all her groups on such a past day, because a club's hours may decide her code in the class's report. A
// teacher keeps the whole months that she signs, even if one was closed before its last day and has not ended.
func (r *ReadTx) MembershipsAfterRemoval(user uint64, today attendance.Day) (changes []Membership, _ error) {
	all, err := r.MembershipsOf(user)
	if err != nil {
		return nil, err
	}

	var asMember attendance.DaySet
	signed := make([]attendance.DaySet, len(all))
	for i, m := range all {
		if signed[i], err = r.signedDays(m); err != nil {
			return nil, err
		}
		if m.Part == Member {
			asMember = append(asMember, signed[i]...)
		}
	}

	for i, m := range all {
		if m.Part == Member {
			signed[i] = asMember.Without(today.Onwards())
		}
		var kept attendance.DaySet
		for _, p := range signed[i] {
			for _, q := range m.Days.Within(p) {
				kept = kept.With(q)
			}
		}
		if !slices.Equal(kept, m.Days) {
			m.Days = kept
			changes = append(changes, m)
		}
	}
	return changes, nil
}

// signedDays returns the days of a membership that lie in the group's closed months. For a member, the last revision
// must have her line.
func (r *ReadTx) signedDays(m Membership) (days attendance.DaySet, _ error) {
	for _, stay := range m.Days {
		months, err := r.closedMonths(m.Group, stay)
		if err != nil {
			return nil, err
		}
		for _, month := range months {
			isSigned, err := r.hasSignedLine(m.Group, month.Days, m.User)
			if err != nil {
				return nil, err
			}
			if isSigned || m.Part == Responsible {
				days = days.With(stay.Within(month.Days))
			}
		}
	}
	return days, nil
}

// hasSignedLine reports whether a group's month is closed, and its last revision lists a user.
func (r *ReadTx) hasSignedLine(group uint64, month attendance.DayRange, user uint64) (bool, error) {
	x, err := r.lastRevision(group, month)
	if err != nil {
		return false, err
	}
	_, ok := x.Line(user)
	return ok, nil
}

// countsChanges reports whether the list changes of one day count for a user. For a removed user, they count only if a
// closed month has signed the day.
func (r *ReadTx) countsChanges(
	u attendance.User, f *attendance.EvalInput, changes []attendance.ListChange,
) (bool, error) {
	day := changes[0].Day
	if !u.Removed || f.IsMember(day) {
		return true, nil
	}
	for _, c := range changes {
		for _, group := range c.Before {
			if isSigned, err := r.hasSignedLine(group, day.Month(), u.ID); isSigned || err != nil {
				return isSigned, err
			}
		}
	}
	return false, nil
}
