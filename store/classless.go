package store

import (
	"encoding/binary"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// classless returns the days on which a pupil is in no class, and so is not expected at school. It covers the range of
// the report that g loads, widened by a day. On those days, the pupil need not attend the groups that remain. A group
// that is not a class is a department, and for such a pupil it is only a club. This applies:
//
//   - after the pupil has left a class, so that a graduate who is still listed in the scouts is not marked absent;
//   - before the pupil's first class, on days when other people are in a class. In a school that has only departments,
//     pupils must therefore attend them.
func (g *Register) classless(u attendance.User, f *attendance.EvalInput) (days attendance.DaySet, err error) {
	if u.Role != attendance.Student {
		return nil, nil
	}
	inClubs := f.DaysWithoutClass(g.period.Widen(1))
	if len(inClubs) == 0 {
		return nil, nil
	}

	joined, left, err := g.firstClass(u.ID)
	if err != nil {
		return nil, err
	}
	// Of the days before the pupil's first class, keep those on which the school has classes.
	before := inClubs.Without(joined.Onwards())
	if len(before) > 0 {
		withClasses, err := g.daysWithClasses()
		if err != nil {
			return nil, err
		}
		for _, p := range withClasses {
			days = append(days, before.Within(p)...)
		}
	}
	return append(days, inClubs.Within(left.Onwards())...), nil
}

// firstClass returns the day on which a user first joined a class, and the day on which the user first left a class.
// Each is [attendance.Forever] if that never happened.
func (g *Register) firstClass(user uint64) (joined, left attendance.Day, err error) {
	all, err := g.tx.MembershipsOf(user)
	if err != nil {
		return 0, 0, err
	}

	joined, left = attendance.Forever, attendance.Forever
	for _, m := range all {
		if m.Part != Member {
			continue
		}
		for _, p := range g.site.DaysAsClass(m.Group, m.Days) {
			joined = min(joined, p.Since)
			if !m.Days.Overlaps(p.Until.Only()) { // Otherwise, the user stayed, and the group's kind changed.
				left = min(left, p.Until)
			}
		}
	}
	return joined, left, nil
}

// daysWithClasses returns the days in g's range, widened by a day, on which any class has a member.
func (g *Register) daysWithClasses() (attendance.DaySet, error) {
	if g.classDays != nil {
		return g.classDays, nil
	}
	around := g.period.Widen(1)
	groups, err := g.tx.GroupsDuring(around)
	if err != nil {
		return nil, err
	}

	var days attendance.DaySet
	for _, group := range groups {
		// Skip a group that is no class on these days, and all further groups once every day is covered.
		if len(g.site.DaysAsClass(group.ID, attendance.DaySet{around})) == 0 || slices.Contains(days, around) {
			continue
		}
		all, err := g.tx.MembershipsIn(group.ID)
		if err != nil {
			return nil, err
		}
		for _, m := range all {
			if m.Part != Member {
				continue
			}
			for _, p := range g.site.DaysAsClass(group.ID, m.Days.Within(around)) {
				days = days.With(p)
			}
		}
	}
	g.classDays = append(attendance.DaySet{}, days...) // An empty result must not be nil, which means unread.
	return days, nil
}

// InClasses returns a slice, indexed by user id, that reports whether each user is a member of a class. It reads all
// memberships in one scan.
func (r *ReadTx) InClasses() ([]bool, error) {
	var site attendance.EvalInput
	if err := r.readGroupKinds(&site); err != nil {
		return nil, err
	}

	isMember, c := make([]bool, r.meta.NextUser), r.tx.Bucket(bucketMembers).Cursor()
	for k, _ := c.First(); k != nil; k, _ = c.Next() { // A key is group(8) part(1) user(8).
		if Part(k[8]) == Member && !slices.Contains(site.Departments, binary.BigEndian.Uint64(k)) {
			isMember[binary.BigEndian.Uint64(k[9:])] = true
		}
	}
	return isMember, nil
}
