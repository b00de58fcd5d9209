package lessons

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Teachers record each lesson that they have held. This file fills in the choices on that form. For example, a teacher
// who taught VII A in periods 1 and 2 last Monday is offered that lesson again this Monday.
//
// The caller is the signed-in user, s.Viewer. The caller's courses contain the lessons that she teaches, and those that
// a substitute has held for her. A period is a numbered teaching hour, and an activity is a lesson that has only clock
// times. A department is any group other than a class, and a group's heads are the teachers in charge of it.

// Suggestions returns the lessons that the caller probably still has to enter for a day, by start time. It repeats the
// lessons of the caller's courses on that weekday in the last two school weeks. If those weeks have different lessons
// at one time, the later week counts. Each suggestion has only a slot (teacher, group and time), periods and a title.
//
// Periods get the bell times of the given day. A holiday has no periods, so only activities are suggested for it.
func Suggestions(s *access.Scope, day attendance.Day) (all []attendance.Lesson, _ error) {
	s.MarkChecked()
	if !s.HasLessons() {
		return nil, access.ErrLessonsOff
	}
	since, err := recentSince(s, attendance.Lesson{Slot: attendance.Slot{Day: day}})
	if err != nil {
		return nil, err
	}

	// Collect the lessons of that weekday, the latest week first.
	var usual []repeated
	for earlier := day - week; earlier >= since; earlier -= week {
		ofWeek, err := repeat(s, earlier, day)
		if err != nil {
			return nil, err
		}
		usual = append(usual, slices.DeleteFunc(ofWeek, func(r repeated) bool {
			return slices.ContainsFunc(usual, func(later repeated) bool { return later.Overlaps(r.Slot) })
		})...)
	}

	// Keep the lessons that are possible on the day and have not been entered yet.
	entered, _, err := OwnList(s, day).read(s, anyLesson)
	if err != nil {
		return nil, err
	}
	for _, r := range usual {
		isEntered := func(m Marked) bool { return m.GroupID == r.GroupID && m.Overlaps(r.Slot) }
		// A teacher who was ill may have entered a task, and her substitute the same lesson.
		isListed := func(l attendance.Lesson) bool { return l.Repeats(r.Slot) }
		if r.isPossible && !slices.ContainsFunc(entered, isEntered) && !slices.ContainsFunc(all, isListed) {
			all = append(all, r.Lesson)
		}
	}
	slices.SortStableFunc(all, func(a, b attendance.Lesson) int { return cmp.Compare(a.From, b.From) })
	return all, nil
}

// OwnList selects the lessons of a day that the caller has held, or that were held for the caller.
func OwnList(s *access.Scope, day attendance.Day) List {
	return List{Days: day.Only(), TeacherID: s.Viewer.ID, WithSubstitutes: true}
}

// repeated is an earlier lesson as it would be on another day.
type repeated struct {
	attendance.Lesson
	isPossible bool // the new day has the lesson's periods, and the caller may enter the lesson
}

// repeat returns the lessons of the caller's courses on the day earlier, as they would be on day. It omits a lesson if
// earlier is more than two school weeks back. Weeks in which that lesson could not take place do not count.
func repeat(s *access.Scope, earlier, day attendance.Day) (all []repeated, _ error) {
	own, _, err := OwnList(s, earlier).read(s, func(l attendance.Lesson) bool { return ownerOf(l) == s.Viewer.ID })
	if err != nil {
		return nil, err
	}

	for _, m := range own {
		title, err := courseTitle(s, m.Lesson)
		if err != nil {
			return nil, err
		}
		l := attendance.Lesson{Slot: m.Slot, HasPeriods: m.HasPeriods, First: m.First, Last: m.Last, Title: title}
		l.Day, l.TeacherID = day, s.Viewer.ID
		periods, errPeriods := PeriodsOn(unchecked.Tx(s), l.GroupID, day)
		since, errSince := recentSince(s, l)
		may, err := mayEnter(s, l)
		if err := cmp.Or(errPeriods, errSince, err); err != nil {
			return nil, err
		}

		from, until, hasTimes := periods.Times(l.First, l.Last)
		if l.HasPeriods && hasTimes {
			l.From, l.Until = from, until
		}
		if earlier >= since {
			all = append(all, repeated{l, may && (hasTimes || !l.HasPeriods)})
		}
	}
	return all, nil
}

// mayEnter reports whether the group of a lesson exists, and the caller may enter the lesson.
func mayEnter(s *access.Scope, l attendance.Lesson) (bool, error) {
	_, err := s.Group(l.GroupID)
	if err == nil {
		err = s.NeedToEnterLesson(l)
	}
	if errors.Is(err, store.ErrNotFound) || problem.IsCode(err, problem.CodeForbidden) {
		return false, nil
	}
	return err == nil, err
}

// Offered is a group in which the caller may enter a lesson.
type Offered struct {
	Named
	ForID uint64 // the head to name as replaced, if the caller is only a substitute there; otherwise 0
}

// Groups returns the groups in which the caller may enter her own lesson on a day: the classes by grade, and then the
// departments with pupils. Another teacher's department, such as an elective, is included if that teacher has held
// lessons in it, because the caller may substitute for her.
func Groups(s *access.Scope, day attendance.Day) ([]Offered, error) {
	s.MarkChecked()
	groups, err := s.AllGroups()
	if err != nil {
		return nil, err
	}
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })

	var classes, departments []Offered
	for _, g := range groups {
		l := attendance.Lesson{Slot: attendance.Slot{GroupID: g.ID, TeacherID: s.Viewer.ID, Day: day}}
		may, err := mayEnter(s, l)
		if err != nil {
			return nil, err
		}
		// Where the caller may not teach in her own name, she may still substitute for a head.
		if !may {
			if l.ForID, err = headToReplace(s, l); err != nil {
				return nil, err
			}
		}

		offered := Offered{Named{g.ID, g.Name}, l.ForID}
		switch {
		case may && g.Kind == attendance.Class:
			classes = append(classes, offered)
		// A department is offered only if it has pupils, which the staff's department does not.
		case may || l.ForID != 0:
			isTaught, err := hasPupils(s, g.ID, day)
			if err != nil {
				return nil, err
			}
			if isTaught {
				departments = append(departments, offered)
			}
		}
	}
	return append(classes, departments...), nil
}

// hasPupils reports whether a pupil is a member of a group on a day. A lesson without a pupil cannot be held.
func hasPupils(s *access.Scope, group uint64, day attendance.Day) (bool, error) {
	people, err := unchecked.Tx(s).PeopleDuring(group, day.Only())
	if err != nil {
		return false, err
	}
	for _, id := range people[store.Member] {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return false, err
		}
		if u.Role == attendance.Student {
			return true, nil
		}
	}
	return false, nil
}

// headToReplace returns the first head of a lesson's group for whom the caller may substitute, or 0. It skips a head
// without a recent lesson in the group, because most departments have no lessons at all.
func headToReplace(s *access.Scope, l attendance.Lesson) (uint64, error) {
	people, err := unchecked.Tx(s).PeopleDuring(l.GroupID, l.Days())
	if err != nil {
		return 0, err
	}
	for _, head := range people[store.Responsible] {
		hasTaught, err := s.HasTaught(head, l.GroupID, l.Day)
		if err != nil {
			return 0, err
		}
		if !hasTaught {
			continue
		}

		l.ForID = head
		if may, err := mayEnter(s, l); may || err != nil {
			return head, err
		}
	}
	return 0, nil
}
