package store

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Memberships are stored in two forms. The bucket periods has all days of each membership: past, present and planned.
// The bucket members lists only the memberships in effect on the current day, so that a permission check needs no
// clock. A state whose rules are older than attendance.PeopleLevel has only the second form, and is not "dated".

// Membership contains the days on which a user is a member or a teacher of a group.
type Membership struct {
	Group uint64
	Part  Part // Member, or Responsible for a teacher
	User  uint64
	Days  attendance.DaySet
}

// Day returns the local day whose memberships are in effect. dated is false until the first SetDay. Until then,
// memberships have no dates, and the buckets for those dates do not exist.
func (r *ReadTx) Day() (day attendance.Day, dated bool) {
	v := r.value(bucketMeta, rowDay)
	if v == nil {
		return 0, false
	}
	return dayOf(v), true
}

func (r *ReadTx) dated() bool {
	_, dated := r.Day()
	return dated
}

// DayAt returns the local day on which a command takes effect if it is proposed at a time.
func (r *ReadTx) DayAt(now attendance.Millis) attendance.Day {
	day, _ := r.params.Zone.Day(max(r.meta.Clock, now))
	return day
}

// SetDay stores the day whose memberships are in effect.
func (t *Tx) SetDay(day attendance.Day) error {
	for _, name := range datedBuckets {
		if _, err := t.tx.CreateBucketIfNotExists(name); err != nil {
			return err
		}
	}
	return t.tx.Bucket(bucketMeta).Put(rowDay, appendDay(nil, day))
}

// Membership returns a user's membership in a group. Its Days may be empty.
func (r *ReadTx) Membership(group uint64, part Part, user uint64) (Membership, error) {
	m := Membership{Group: group, Part: part, User: user}
	var err error
	switch {
	case r.dated():
		m.Days, err = decodeDaySet(r.value(bucketPeriods, keyMember(group, part, user)))
	case r.Belongs(group, part, user): // Without dates, it counts from the group's creation.
		g, err := r.Group(group)
		if err != nil {
			return Membership{}, err
		}
		since, _ := r.params.Zone.Day(min(g.CreatedAt, r.meta.Clock))
		m.Days = attendance.DaySet{since.Onwards()}
	}
	return m, err
}

// MembershipsIn returns the past, present and planned memberships in a group, by part and user.
func (r *ReadTx) MembershipsIn(group uint64) (all []Membership, err error) {
	if !r.dated() {
		return r.memberships(bucketMembers, group, func(part Part, user uint64) (Membership, error) {
			return r.Membership(group, part, user)
		})
	}

	for k, v := range r.rows(bucketPeriods, keySeq(group), idLen) {
		m := Membership{Group: group, Part: Part(k[idLen]), User: seqOf(k[idLen+1:])}
		if m.Days, err = decodeDaySet(v); err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}

// MembershipsOf returns the past, present and planned memberships of a user, by part and group.
func (r *ReadTx) MembershipsOf(user uint64) ([]Membership, error) {
	bucket := bucketMemberships
	if r.dated() {
		bucket = bucketUserPeriods
	}
	return r.memberships(bucket, user, func(part Part, group uint64) (Membership, error) {
		return r.Membership(group, part, user)
	})
}

// memberships scans the keys of a bucket that begin with id, and returns the result of read for the part and the second
// id in each key.
func (r *ReadTx) memberships(bucket []byte, id uint64, read func(Part, uint64) (Membership, error)) ([]Membership, error) {
	var all []Membership
	for k := range r.rows(bucket, keySeq(id), idLen) {
		m, err := read(Part(k[idLen]), seqOf(k[idLen+1:]))
		if err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}

// PeopleDuring returns the users who belong to a group on any day in p. Each part's list is sorted by id.
func (r *ReadTx) PeopleDuring(group uint64, p attendance.DayRange) (map[Part][]uint64, error) {
	users := make(map[Part][]uint64)
	all, err := r.MembershipsIn(group)
	if err != nil {
		return nil, err
	}
	for _, m := range all {
		if m.Days.Overlaps(p) {
			users[m.Part] = append(users[m.Part], m.User)
		}
	}
	return users, nil
}

// IsEverTaught reports whether a group has a teacher on any day: past, present or planned.
func (r *ReadTx) IsEverTaught(group uint64) bool {
	prefix := keyPart(group, Responsible)
	for range r.rows(bucketPeriods, prefix, len(prefix)) {
		return true
	}
	return false
}

// Teaches reports whether a user is responsible for a group now, or will be.
func (r *ReadTx) Teaches(user uint64) (bool, error) {
	day, _ := r.Day()
	all, err := r.MembershipsOf(user)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(all, func(m Membership) bool {
		return m.Part == Responsible && m.Days.Overlaps(day.Onwards()) && !r.IsArchived(m.Group)
	}), nil
}

// PutMembership stores the days of a membership. SetDay must have been called. Join and Leave put the membership into
// effect.
func (t *Tx) PutMembership(m Membership) error {
	periods, index := t.tx.Bucket(bucketPeriods), t.tx.Bucket(bucketUserPeriods)
	key, indexKey := keyMember(m.Group, m.Part, m.User), keyMember(m.User, m.Part, m.Group)
	if len(m.Days) == 0 {
		return errors.Join(periods.Delete(key), index.Delete(indexKey))
	}
	return errors.Join(periods.Put(key, encodeDaySet(m.Days)), index.Put(indexKey, []byte{}))
}

func encodeDaySet(all attendance.DaySet) (v []byte) {
	for _, p := range all {
		v = appendDay(appendDay(v, p.Since), p.Until)
	}
	return v
}

func decodeDaySet(v []byte) (all attendance.DaySet, err error) {
	if len(v)%(2*dayLen) != 0 {
		return nil, fmt.Errorf("%w: periods of %d bytes", ErrCorrupt, len(v))
	}
	for ; len(v) > 0; v = v[2*dayLen:] {
		all = append(all, attendance.DayRange{Since: dayOf(v), Until: dayOf(v[dayLen:])})
	}
	return all, nil
}

// deletePeriods deletes the periods in a group and its promotion.
func (t *Tx) deletePeriods(group uint64) error {
	if !t.dated() {
		return nil
	}
	all, err := t.MembershipsIn(group)
	if err != nil {
		return err
	}
	for _, m := range all {
		m.Days = nil
		if err := t.PutMembership(m); err != nil {
			return err
		}
	}
	return t.DeletePromotion(group)
}
