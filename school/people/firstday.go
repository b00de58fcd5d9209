package people

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A teacher's permissions normally follow today's class, so a new class would stay hidden until its first day. This
// file lets the teacher prepare: on 28 June, she sees the pupils who will be in her class from 12 July on. A Coming is
// a group with its current and planned members.

// ReadBeforeFirstDay lets a teacher see a class's list before its attendance starts. isBefore reports whether the
// class's first day is yet to come: it has only planned members, or the school's attendance does not count yet. c.First
// is then that day, or attendance.Undecided. Otherwise c is zero.
//
// The caller must be allowed to see the group, or take charge of it by its first day.
func ReadBeforeFirstDay(s *access.Scope, group uint64) (c Coming, isBefore bool, _ error) {
	refusal := s.ToView(s.Today().Only()).NeedGroup(group)
	// charge contains the days on which the caller is a teacher of the group.
	charge, err := s.Membership(group, store.Responsible, s.Viewer.ID)
	if err != nil {
		return c, false, err
	}
	if refusal != nil && !charge.Days.Overlaps(s.Today().Onwards()) {
		return c, false, refusal
	}

	g, err := s.Group(group)
	if err != nil {
		return c, false, err
	}
	// CountsFrom is the first day on which the school's attendance counts.
	if g.Members == 0 || s.Params().CountsFrom > s.Today() {
		if c, err = readComing(unchecked.Tx(s), g, s.Today()); err != nil {
			return c, false, err
		}
		c.First = max(c.First, s.Params().CountsFrom)
	}

	isBefore = g.Kind == attendance.Class && len(c.Pupils()) > 0 && c.First > s.Today()
	untilFirst := attendance.DayRange{Since: s.Today(), Until: c.First + 1}
	if isBefore && (refusal == nil || charge.Days.Overlaps(untilFirst)) {
		return c, true, nil
	}
	return Coming{}, false, refusal
}

// OwnBeforeFirstDay returns the caller's present and planned classes whose first day is yet to come.
func OwnBeforeFirstDay(s *access.Scope) (classes []Coming, _ error) {
	all, err := s.MembershipsOf(s.Viewer.ID)
	if err != nil {
		return nil, err
	}

	all = slices.DeleteFunc(all, func(m store.Membership) bool {
		return m.Part != store.Responsible || !m.Days.Overlaps(s.Today().Onwards()) || s.IsArchived(m.Group)
	})
	for _, m := range all {
		c, isBefore, err := ReadBeforeFirstDay(s, m.Group)
		if err != nil && !problem.IsCode(err, problem.CodeForbidden) {
			return nil, err
		}
		if isBefore {
			classes = append(classes, c)
		}
	}
	return classes, nil
}
