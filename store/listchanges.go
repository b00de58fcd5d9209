package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Memberships consist of whole days, but they change in the middle of a day. For example, a pupil attends class 7A in
// the morning, and is moved to 7B at 11:00. The stored membership then says 7B for that day, although the attendance
// belongs in 7A's report. A list change (attendance.ListChange) therefore records the person's previous groups, and the
// leave notes, corrections and teachers' marks (observations) at that moment, which are all called facts. Readers
// "settle" the day from these records: they determine which groups it counts for.

// keyOnDay returns a key of the bucket list_changes, user(8) day(4) seq(8), or of the bucket former_members, group(8)
// day(4) user(8). A seq is an event's sequence number.
func keyOnDay(a uint64, day attendance.Day, b uint64) []byte {
	return binary.BigEndian.AppendUint64(appendDay(keySeq(a), day), b)
}

// listChange is the stored form of an [attendance.ListChange]. It refers to the facts in Stood by their events.
type listChange struct {
	attendance.ListChange
	stood []uint64 // seqs of those events; Stood itself is not stored
}

func (c *listChange) fields() []any { return []any{&c.At, &c.Named, &c.Before, &c.stood} }

func decodeListChange(k, v []byte) (c listChange, err error) {
	c.Day = dayOf(k[idLen:])
	if err := attendance.DecodeRow(v, c.fields()...); err != nil {
		return c, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketListChanges, err)
	}
	return c, nil
}

// listChanges returns a user's list changes during p, grouped by day. Days without a change are omitted.
func (r *ReadTx) listChanges(user uint64, p attendance.DayRange) (days [][]attendance.ListChange, err error) {
	for k, v := range r.rows(bucketListChanges, keyOnDay(user, p.Since, 0), idLen) {
		c, err := decodeListChange(k, v)
		if err != nil || c.Day >= p.Until {
			return days, err
		}
		if c.Stood, err = r.factsOfEvents(user, c); err != nil {
			return nil, err
		}
		if len(days) == 0 || days[len(days)-1][0].Day != c.Day {
			days = append(days, nil)
		}
		days[len(days)-1] = append(days[len(days)-1], c.ListChange)
	}
	return days, nil
}

// factsOfEvents returns the versions of the facts that c.stood refers to. A version that has since been changed or
// deleted is read from its event. It is omitted if that event was deleted with an old school year.
func (r *ReadTx) factsOfEvents(user uint64, c listChange) ([]attendance.Fact, error) {
	if len(c.stood) == 0 {
		return nil, nil
	}
	present, err := r.FactsAbout(user, c.Day.Only().Widen(1))
	if err != nil {
		return nil, err
	}
	var all []attendance.Fact
	for _, seq := range c.stood {
		if i := slices.IndexFunc(present, func(f attendance.Fact) bool { return f.Seq == seq }); i >= 0 {
			all = append(all, present[i])
			continue
		}
		e, err := r.Event(seq)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return nil, err
		}
		if f, ok := e.Detail.(attendance.Fact); ok {
			f.Seq = seq
			all = append(all, f)
		}
	}
	return all, nil
}

// FormerMembers returns the users who were members of a group just before an [attendance.ListChange] during p, sorted
// by id. [Register] determines which groups the day of such a change counts for. It omits removed users.
func (r *ReadTx) FormerMembers(group uint64, p attendance.DayRange) (users []uint64) {
	for k := range r.rows(bucketFormerMembers, keyOnDay(group, p.Since, 0), idLen) {
		if dayOf(k[idLen:]) >= p.Until {
			break
		}
		users = append(users, seqOf(k[idLen+dayLen:]))
	}
	return r.withoutRemoved(attendance.Union(users, nil))
}

// MembersDuring returns the users who may have an attendance code in a group on any day in p, sorted by id.
func (r *ReadTx) MembersDuring(group uint64, p attendance.DayRange) ([]uint64, error) {
	people, err := r.PeopleDuring(group, p)
	if err != nil {
		return nil, err
	}
	return attendance.Union(people[Member], r.FormerMembers(group, p)), nil
}

// ListedGroups returns the groups in which a user's stored membership includes day, sorted by id.
func (r *ReadTx) ListedGroups(user uint64, day attendance.Day) (groups []uint64, err error) {
	all, err := r.MembershipsOf(user)
	if err != nil {
		return nil, err
	}
	for _, m := range all {
		if m.Part == Member && m.Days.Overlaps(day.Only()) {
			groups = append(groups, m.Group)
		}
	}
	return groups, nil
}

// AddListChange appends a membership change for a user, together with the user's current notes, corrections and
// observations. The change is stored under the seq of the next event.
func (t *Tx) AddListChange(user uint64, c attendance.ListChange) error {
	facts, err := t.FactsBySeq(user, c.Day.Only().Widen(1))
	if err != nil {
		return err
	}
	observed, err := t.Observations(user, c.Day.Only())
	if err != nil {
		return err
	}

	row := listChange{ListChange: c}
	for _, f := range facts {
		if f.IsAboutCodes() { // It is a leave note or a correction.
			row.stood = append(row.stood, f.Seq)
		}
	}
	for _, o := range observed {
		row.stood = append(row.stood, o.Seq)
	}
	return t.putListChange(keyOnDay(user, c.Day, t.meta.Seq+1), row)
}

// putListChange stores a change, and indexes its user as a former member of each previous group.
func (t *Tx) putListChange(key []byte, c listChange) error {
	err := t.put(bucketListChanges, key, attendance.EncodeRow(c.fields()...))
	for _, group := range c.Before {
		err = errors.Join(err, t.put(bucketFormerMembers, keyOnDay(group, c.Day, seqOf(key)), []byte{}))
	}
	return err
}

// OverruleListChanges applies a backdated membership to the user's recorded changes from since on, so that each
// change's previous groups agree with m.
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
		if m.Days.Overlaps(c.Day.Only()) {
			c.Before = attendance.Union(c.Before, []uint64{m.Group})
		}
		err = t.delete(bucketFormerMembers, keyOnDay(m.Group, c.Day, m.User))
		if err := errors.Join(err, t.putListChange(k, c)); err != nil {
			return err
		}
	}
	return nil
}

// DropListChanges deletes at most limit rows about membership changes during p, and returns the number deleted.
func (t *Tx) DropListChanges(p attendance.DayRange, limit int) (n int, err error) {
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

// settle adjusts f.Groups and f.LastDays for each day on which the user has list changes; see
// [attendance.EvalInput.Settle].
func (g *Register) settle(u attendance.User, f *attendance.EvalInput) error {
	days, err := g.tx.listChanges(u.ID, g.period.Widen(1).Within(g.first.Onwards()))
	if err != nil {
		return err
	}
	for _, changes := range days {
		counts, err := g.tx.countsChanges(u, f, changes)
		if err != nil {
			return err
		}
		if !counts {
			continue
		}

		day := changes[0].Day
		around, err := g.factsAround(u, f.Groups, changes)
		if err != nil {
			return err
		}
		settled := around.Settle(changes)
		f.Groups = attendance.WithGroups(f.Groups, day, settled.Groups)
		if settled.Sessions > 0 { // The user left the school between two sessions of the day.
			f.LastDays = append(f.LastDays, attendance.LastDay{Day: day, Sessions: settled.Sessions})
		}
	}
	return nil
}

// factsAround returns the input for settling one day's changes. It includes the facts about the groups that the user
// was in before those changes.
func (g *Register) factsAround(
	u attendance.User, groups map[uint64]attendance.DaySet, changes []attendance.ListChange,
) (f attendance.EvalInput, err error) {
	day := changes[0].Day
	var earlier []uint64
	for _, c := range changes {
		earlier = attendance.Union(earlier, c.Before)
	}
	// Start with the school's shared data. Load the facts as if the user were still in the earlier groups.
	f = g.site
	f.Groups = attendance.WithGroups(groups, day, earlier)
	if err := g.addEntered(u, &f, day.Only().Widen(2).Within(g.period.Widen(1))); err != nil {
		return f, err
	}
	f.Groups = groups

	// Add the check-ins: those from offline phones that await a review (claims), and the accepted check-ins.
	from, until := f.Zone.Bounds(day.Only().Widen(1))
	if f.Claims, err = g.tx.Claims(u.ID, from, until); err != nil {
		return f, err
	}
	f.Records, err = g.sightings(u.ID, from, until)
	return f, err
}

// DaysIn returns, by group, the days in p that count for a user. A day on which the memberships changed is attributed
// by [attendance.EvalInput.Settle].
func (r *ReadTx) DaysIn(user uint64, p attendance.DayRange) (map[uint64]attendance.DaySet, error) {
	groups := make(map[uint64]attendance.DaySet)
	all, errAll := r.MembershipsOf(user)
	days, err := r.listChanges(user, p)
	if err := errors.Join(errAll, err); err != nil {
		return nil, err
	}
	for _, m := range all {
		if m.Part == Member {
			groups[m.Group] = m.Days.Within(p)
		}
	}
	for _, changes := range days {
		day := changes[0].Day
		u, err := r.User(user)
		if err != nil {
			return nil, err
		}
		f, err := r.ScheduleOf(u, day.Only())
		if err != nil {
			return nil, err
		}
		if !f.IsMember(day) { // A day without an attendance code follows the stored memberships.
			continue
		}
		// Move the day from the stored groups to the groups that it was settled for.
		for group, listed := range groups {
			groups[group] = listed.Without(day.Only())
		}
		for group := range f.Groups {
			if f.InAny(day, group) {
				groups[group] = groups[group].With(day.Only())
			}
		}
	}
	return groups, nil
}

// UsersOf returns the users whom an event affects according to x: x.Users and the members of x.Groups, ascending. It
// ignores x.Everyone.
func (r *ReadTx) UsersOf(x attendance.Effect) ([]uint64, error) {
	users := x.Users
	for _, group := range x.Groups {
		members, err := r.MembersDuring(group, x.Days)
		if err != nil {
			return nil, err
		}
		users = attendance.Union(users, members)
	}
	return users, nil
}
