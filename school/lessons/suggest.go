package lessons

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

const week = 7 // days

// Suggestions returns the lessons that the caller has probably yet to enter for a day, by start. They are the caller's
// own on that weekday in the last two weeks, without those as a substitute. Where the two weeks have different lessons
// at one time, the later week counts. Each suggestion has a slot, periods and a title.
//
// The times of periods are those of the day. A holiday has no periods, and so keeps only the activities.
func Suggestions(s *access.Scope, day attendance.Day) (all []attendance.Lesson, err error) {
	s.MarkChecked()
	if !s.HasLessons() {
		return nil, access.ErrLessonsOff
	}

	last, errLast := regularLessons(s, day-week)
	before, err := regularLessons(s, day-2*week)
	if err := cmp.Or(errLast, err); err != nil {
		return nil, err
	}
	before = slices.DeleteFunc(before, func(m Marked) bool {
		m.Day += week
		return slices.ContainsFunc(last, func(later Marked) bool { return later.Overlaps(m.Slot) })
	})

	if all, err = repeat(s, append(last, before...), day); err != nil {
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b attendance.Lesson) int { return cmp.Compare(a.From, b.From) })

	entered, err := ownLessons(s, day)
	return slices.DeleteFunc(all, func(l attendance.Lesson) bool {
		return slices.ContainsFunc(entered, func(m Marked) bool { return m.Repeats(l.Slot) })
	}), err
}

func ownLessons(s *access.Scope, day attendance.Day) ([]Marked, error) {
	isOwn := func(slot attendance.Slot) bool { return slot.TeacherID == s.Viewer.ID }
	all, _, err := List{Days: day.Only()}.read(s, isOwn)
	return all, err
}

// regularLessons is ownLessons without those as a substitute.
func regularLessons(s *access.Scope, day attendance.Day) ([]Marked, error) {
	all, err := ownLessons(s, day)
	return slices.DeleteFunc(all, func(m Marked) bool { return m.ForID != 0 }), err
}

// repeat returns some lessons as they would be on a day, without those that the caller cannot enter then.
func repeat(s *access.Scope, earlier []Marked, day attendance.Day) (all []attendance.Lesson, _ error) {
	for _, m := range earlier {
		l := attendance.Lesson{Slot: m.Slot, HasPeriods: m.HasPeriods, First: m.First, Last: m.Last, Title: m.Title}
		l.Day = day
		periods, errPeriods := PeriodsOn(s.ReadTx, l.GroupID, day)
		may, err := mayEnter(s, l.Slot)
		if err := cmp.Or(errPeriods, err); err != nil {
			return nil, err
		}

		hasTimes := true
		if l.HasPeriods {
			l.From, l.Until, hasTimes = periods.Times(l.First, l.Last)
		}
		if may && hasTimes {
			all = append(all, l)
		}
	}
	return all, nil
}

// mayEnter reports whether the group of a slot exists, and the caller may enter a lesson there.
func mayEnter(s *access.Scope, slot attendance.Slot) (bool, error) {
	_, err := s.Group(slot.GroupID)
	if err == nil {
		err = s.NeedToEnterLesson(slot)
	}
	if errors.Is(err, store.ErrNotFound) || problem.IsCode(err, problem.CodeForbidden) {
		return false, nil
	}
	return err == nil, err
}

// Named is a group or a teacher that a form offers.
type Named struct {
	ID   uint64
	Name string
}

// Groups returns the groups in which the caller may enter an own lesson on a day: the classes by grade, and then the
// departments.
func Groups(s *access.Scope, day attendance.Day) ([]Named, error) {
	s.MarkChecked()
	groups, err := s.AllGroups()
	if err != nil {
		return nil, err
	}
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })

	var classes, departments []Named
	for _, g := range groups {
		switch may, err := mayEnter(s, attendance.Slot{GroupID: g.ID, TeacherID: s.Viewer.ID, Day: day}); {
		case err != nil:
			return nil, err
		case may && g.Kind == attendance.Class:
			classes = append(classes, Named{g.ID, g.Name})
		case may:
			departments = append(departments, Named{g.ID, g.Name})
		}
	}
	return append(classes, departments...), nil
}
