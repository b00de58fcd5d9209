package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"hadir/attendance"
)

// list_changes: user(8) day(4) seq(8); former_members: group(8) day(4) user(8)
func keyOnDay(a uint64, day attendance.Day, b uint64) []byte {
	return binary.BigEndian.AppendUint64(appendDay(keySeq(a), day), b)
}

func changeFields(c *attendance.ListChange) []any { return []any{&c.At, &c.Named, &c.Before} }

func decodeListChange(k, v []byte) (attendance.ListChange, error) {
	c := attendance.ListChange{Day: dayOf(k[idLen:])}
	if err := attendance.DecodeRow(v, changeFields(&c)...); err != nil {
		return c, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketListChanges, err)
	}
	return c, nil
}

// listChanges returns the changes of a user in a period, for each day that has some.
func (r *ReadTx) listChanges(user uint64, p attendance.Period) (days [][]attendance.ListChange, err error) {
	for k, v := range r.rows(bucketListChanges, keyOnDay(user, p.Since, 0), idLen) {
		c, err := decodeListChange(k, v)
		if err != nil || c.Day >= p.Until {
			return days, err
		}
		if len(days) == 0 || days[len(days)-1][0].Day != c.Day {
			days = append(days, nil)
		}
		days[len(days)-1] = append(days[len(days)-1], c)
	}
	return days, nil
}

// FormerMembers returns the users who were members of a group until a change on some day of a period, by id. The
// Register decides for which groups such a day counts.
func (r *ReadTx) FormerMembers(group uint64, p attendance.Period) (users []uint64) {
	for k := range r.rows(bucketFormerMembers, keyOnDay(group, p.Since, 0), idLen) {
		if dayOf(k[idLen:]) >= p.Until {
			break
		}
		users = append(users, seqOf(k[idLen+dayLen:]))
	}
	return attendance.Union(users, nil)
}

// MembersDuring returns the users who may have a letter in a group on some day of a period, by id.
func (r *ReadTx) MembersDuring(group uint64, p attendance.Period) ([]uint64, error) {
	people, err := r.PeopleDuring(group, p)
	return attendance.Union(people[Member], r.FormerMembers(group, p)), err
}

// ListedGroups returns the groups whose lists have a user as a member on a day, by id.
func (r *ReadTx) ListedGroups(user uint64, day attendance.Day) (groups []uint64, err error) {
	all, err := r.MembershipsOf(user)
	for _, m := range all {
		if m.Part == Member && m.Periods.Overlaps(day.Only()) {
			groups = append(groups, m.Group)
		}
	}
	return groups, err
}

// AddListChange stores a change of a user after the earlier ones. It belongs to the next event.
func (t *Tx) AddListChange(user uint64, c attendance.ListChange) error {
	return t.putListChange(keyOnDay(user, c.Day, t.meta.Seq+1), c)
}

func (t *Tx) putListChange(key []byte, c attendance.ListChange) error {
	err := t.put(bucketListChanges, key, attendance.EncodeRow(changeFields(&c)...))
	for _, group := range c.Before {
		err = errors.Join(err, t.put(bucketFormerMembers, keyOnDay(group, c.Day, seqOf(key)), []byte{}))
	}
	return err
}

// OverruleListChanges makes a membership also hold before the changes of its user from a day on.
func (t *Tx) OverruleListChanges(m Membership, since attendance.Day) error {
	var keys [][]byte
	for k := range t.rows(bucketListChanges, keyOnDay(m.User, since, 0), idLen) {
		keys = append(keys, bytes.Clone(k))
	}
	for _, k := range keys {
		c, err := decodeListChange(k, t.value(bucketListChanges, k))
		if err != nil {
			return err
		}
		c.Before = attendance.Minus(c.Before, []uint64{m.Group})
		if m.Periods.Overlaps(c.Day.Only()) {
			c.Before = attendance.Union(c.Before, []uint64{m.Group})
		}
		err = t.delete(bucketFormerMembers, keyOnDay(m.Group, c.Day, m.User))
		if err := errors.Join(err, t.putListChange(k, c)); err != nil {
			return err
		}
	}
	return nil
}

// DropListChanges deletes at most limit rows about changes in a period, and returns how many.
func (t *Tx) DropListChanges(p attendance.Period, limit int) (n int, err error) {
	for _, bucket := range [][]byte{bucketListChanges, bucketFormerMembers} {
		var keys [][]byte
		for k := range t.rows(bucket, nil, 0) {
			if n+len(keys) < limit && p.Has(dayOf(k[idLen:])) {
				keys = append(keys, bytes.Clone(k))
			}
		}
		n += len(keys)
		err = errors.Join(err, deleteAll(t.tx.Bucket(bucket), keys))
	}
	return n, err
}

// settle applies the changes of a user to the days in f.Groups.
func (g *Register) settle(u attendance.User, f *attendance.Facts) error {
	days, err := g.tx.listChanges(u.ID, g.period.Widen(1).Within(g.first.Onwards()))
	if err != nil {
		return err
	}
	for _, changes := range days {
		day := changes[0].Day
		around, err := g.factsAround(u, f.Groups, changes)
		if err != nil {
			return err
		}
		settled := around.Settle(changes)
		f.Groups = attendance.WithGroups(f.Groups, day, settled.Groups)
		if settled.Sessions > 0 {
			f.LastDays = append(f.LastDays, attendance.LastDay{Day: day, Sessions: settled.Sessions})
		}
	}
	return nil
}

// factsAround returns the facts of the day of some changes, also those about the earlier groups.
func (g *Register) factsAround(
	u attendance.User, groups map[uint64]attendance.Periods, changes []attendance.ListChange,
) (f attendance.Facts, err error) {
	day := changes[0].Day
	var earlier []uint64
	for _, c := range changes {
		earlier = attendance.Union(earlier, c.Before)
	}
	f = g.site
	f.Groups = attendance.WithGroups(groups, day, earlier)
	if err := g.addEntered(u, &f); err != nil {
		return f, err
	}
	f.Groups = groups

	from, until := f.Zone.Bounds(day.Only().Widen(1))
	if f.Claims, err = g.tx.Claims(u.ID, from, until); err != nil {
		return f, err
	}
	f.Records, err = g.sightings(u.ID, from, until)
	return f, err
}

// DaysIn returns the days of a user in each group: those of its list, and those that a change has left with it.
func (r *ReadTx) DaysIn(user uint64) (map[uint64]attendance.Periods, error) {
	groups := make(map[uint64]attendance.Periods)
	all, errAll := r.MembershipsOf(user)
	days, err := r.listChanges(user, attendance.Always())
	if err := errors.Join(errAll, err); err != nil {
		return nil, err
	}
	for _, m := range all {
		if m.Part == Member {
			groups[m.Group] = m.Periods
		}
	}
	for _, changes := range days {
		day := changes[0].Day.Only()
		unlisted := func(group uint64) bool { return !groups[group].Overlaps(day) }
		leaves := func(c attendance.ListChange) bool { return slices.ContainsFunc(c.Before, unlisted) }
		if !slices.ContainsFunc(changes, leaves) {
			continue
		}
		u, errUser := r.User(user)
		f, err := r.ScheduleOf(u, day)
		if err := errors.Join(errUser, err); err != nil {
			return nil, err
		}
		for group := range f.Groups {
			if f.InAny(day.Since, group) {
				groups[group] = groups[group].With(day)
			}
		}
	}
	return groups, nil
}
