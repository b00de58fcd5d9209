package store

import (
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A group's kind is either class or department, and affects its members' attendance. Changing the kind must leave past
// days as they were, so the state stores the days on which each group had the other kind. For example, if a class
// becomes a department on 10 March, it still counts as a class up to and including that day.

// otherKinds returns, by group, the days on which the group's kind differed from its current kind. It returns nil if
// there are no such days.
func (r *ReadTx) otherKinds() (all map[uint64]attendance.DaySet, err error) {
	for k, v := range r.rows(bucketOtherKinds, nil, 0) {
		if all == nil {
			all = make(map[uint64]attendance.DaySet)
		}
		if all[seqOf(k)], err = decodeDaySet(v); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// KeepKind records a group's current kind for the days up to and including today. Call it when the kind changes.
func (t *Tx) KeepKind(group uint64, today attendance.Day) error {
	old, err := decodeDaySet(t.value(bucketOtherKinds, keySeq(group)))
	if err != nil {
		return err
	}
	// The current kind is about to become the other kind. It applied on all days so far, except those in old.
	days := attendance.DaySet{{Until: today + 1}}
	for _, p := range old {
		days = days.Without(p)
	}
	return t.putOtherKind(group, days)
}

// EndOtherKinds makes every group's current kind apply to all days after today. It is used after the clock was set
// back.
func (t *Tx) EndOtherKinds(today attendance.Day) error {
	all, err := t.otherKinds()
	if err != nil {
		return err
	}
	for _, group := range slices.Sorted(maps.Keys(all)) {
		if err := t.putOtherKind(group, all[group].Without((today + 1).Onwards())); err != nil {
			return err
		}
	}
	return nil
}

// ForgetKinds deletes the earlier kinds of a group.
func (t *Tx) ForgetKinds(group uint64) error { return t.delete(bucketOtherKinds, keySeq(group)) }

func (t *Tx) putOtherKind(group uint64, days attendance.DaySet) error {
	if len(days) == 0 {
		return t.ForgetKinds(group)
	}
	return t.put(bucketOtherKinds, keySeq(group), encodeDaySet(days))
}
