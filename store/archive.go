package store

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Reports about past days must still show a class that has since been deleted. A deleted group (a class or a
// department) is therefore archived if it has a history: a member or a lesson on a day that is still retained. The
// archive keeps the group and its past memberships, until those days are deleted too.

// ArchivedGroups returns the groups that were deleted and have a history, by id.
func (r *ReadTx) ArchivedGroups() ([]attendance.Group, error) {
	if r.tx.Bucket(bucketArchive) == nil {
		return nil, nil
	}
	return list(r.tx, bucketArchive, 0, math.MaxInt, attendance.DecodeGroup)
}

// IsArchived reports whether a group was deleted and is kept in the archive.
func (r *ReadTx) IsArchived(group uint64) bool { return r.value(bucketArchive, keySeq(group)) != nil }

// AnyGroup returns a group, even if it is archived, or ErrNotFound.
func (r *ReadTx) AnyGroup(id uint64) (attendance.Group, error) {
	if r.IsArchived(id) {
		return get(r.tx, bucketArchive, keySeq(id), attendance.DecodeGroup)
	}
	return r.Group(id)
}

// GroupDuring returns a group, or ErrNotFound. An archived group is returned only if it had members during p.
func (r *ReadTx) GroupDuring(id uint64, p attendance.DayRange) (attendance.Group, error) {
	if !r.IsArchived(id) {
		return r.Group(id)
	}
	members, err := r.MembersDuring(id, p)
	if err != nil || len(members) == 0 {
		return attendance.Group{}, cmp.Or(err, ErrNotFound)
	}
	return r.AnyGroup(id)
}

// GroupsDuring returns all current groups, and the archived groups that had members during p, sorted by id.
func (r *ReadTx) GroupsDuring(p attendance.DayRange) ([]attendance.Group, error) {
	groups, errGroups := r.AllGroups()
	archived, err := r.ArchivedGroups()
	if err := errors.Join(errGroups, err); err != nil {
		return nil, err
	}
	for _, g := range archived {
		members, err := r.MembersDuring(g.ID, p)
		if err != nil {
			return nil, err
		}
		if len(members) > 0 {
			groups = append(groups, g)
		}
	}
	slices.SortFunc(groups, func(a, b attendance.Group) int { return cmp.Compare(a.ID, b.ID) })
	return groups, nil
}

// HasHistory reports whether a group had a member on any retained day up to today, or has a retained lesson.
func (r *ReadTx) HasHistory(group uint64, today attendance.Day) (bool, error) {
	first, err := r.firstDay()
	if err != nil {
		return false, err
	}
	members, err := r.MembersDuring(group, attendance.DayRange{Since: first, Until: today + 1})
	if err != nil {
		return false, err
	}
	if len(members) > 0 {
		return true, nil
	}

	// One lesson is enough.
	for _, err := range r.LessonsOfGroup(group, first.Onwards()) {
		return err == nil, err
	}
	return false, nil
}

// ArchiveGroup deletes a group, and archives a copy with its memberships before today. The teachers' memberships also
// include today, because the members may still have attendance codes for it.
func (t *Tx) ArchiveGroup(g attendance.Group, today attendance.Day) error {
	all, err := t.MembershipsIn(g.ID)
	if err := errors.Join(err, t.DeleteGroup(g.ID)); err != nil {
		return err
	}
	for _, m := range all {
		until := today
		if m.Part == Responsible { // The user is a teacher of the group.
			until++
		}
		m.Days = m.Days.Without(until.Onwards())
		if err := t.PutMembership(m); err != nil {
			return err
		}
	}
	g.Members, g.Teachers = 0, 0
	return t.put(bucketArchive, keySeq(g.ID), g.Encode())
}

// DropHistory deletes at most limit rows about membership changes before the oldest retained day. If there are none, it
// deletes a bounded number of archived groups that no longer have a history. It returns the number of rows or groups
// deleted.
func (t *Tx) DropHistory(today attendance.Day, limit int) (int, error) {
	first, errFirst := t.firstDay()
	archived, err := t.ArchivedGroups()
	if err := errors.Join(errFirst, err); err != nil {
		return 0, err
	}
	if n, err := t.DropListChanges(attendance.DayRange{Until: first}, limit); err != nil || n > 0 {
		return n, err
	}
	const groupsPerStep = 50
	n := 0
	for _, g := range archived {
		needed, err := t.HasHistory(g.ID, today)
		if err == nil && !needed {
			n++
			err = errors.Join(t.deletePeriods(g.ID), t.ForgetKinds(g.ID), t.delete(bucketArchive, keySeq(g.ID)))
		}
		if err != nil || n == groupsPerStep {
			return n, err
		}
	}
	return n, nil
}
