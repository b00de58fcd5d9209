package store

import (
	"encoding/binary"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// classless returns the days around the period on which a pupil is in departments alone, and they count as clubs. They
// do after the pupil has left a class, and before the pupil's first class while other people are in one. So a graduate
// gets no A from the scouts, and the pupils of a school that has only departments keep theirs.
func (g *Register) classless(u attendance.User, f *attendance.JudgeInput) (days attendance.DaySet, err error) {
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

// firstClass returns the days on which a user first joined a class, and first left one. Each is Forever for never.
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
			if !m.Days.Overlaps(p.Until.Only()) { // Otherwise the class has become a department.
				left = min(left, p.Until)
			}
		}
	}
	return joined, left, nil
}

// daysWithClasses returns the days around the period on which some class has a member.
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
	g.classDays = append(attendance.DaySet{}, days...)
	return days, nil
}

// InClasses returns a slice, indexed by user id, that reports whether each user is a member of a class. It reads all
// memberships in one scan.
func (r *ReadTx) InClasses() ([]bool, error) {
	var site attendance.JudgeInput
	if err := r.readGroupKinds(&site); err != nil {
		return nil, err
	}

	isMember, c := make([]bool, r.meta.NextUser), r.tx.Bucket(bucketMembers).Cursor()
	for k, _ := c.First(); k != nil; k, _ = c.Next() { // The keys are those of keyMember.
		if Part(k[8]) == Member && !slices.Contains(site.Departments, binary.BigEndian.Uint64(k)) {
			isMember[binary.BigEndian.Uint64(k[9:])] = true
		}
	}
	return isMember, nil
}
