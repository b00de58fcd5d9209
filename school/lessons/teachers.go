package lessons

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// Named is a group or a teacher that a form offers.
type Named struct {
	ID   uint64
	Name string
}

// Teachers returns the teachers whom the form of a lesson offers, by name: all active teaching staff, and the lesson's
// own teacher (TeacherID) and the teacher who is replaced (ForID), even if they have left. It returns a problem unless
// the caller may enter the lesson.
func Teachers(s *access.Scope, l attendance.Lesson) (all []Named, _ error) {
	if err := s.NeedToEnterLesson(l); err != nil {
		return nil, err
	}

	for u, err := range unchecked.Tx(s).Staff() {
		if err != nil {
			return nil, err
		}
		isNamedInLesson := u.ID == l.TeacherID || u.ID == l.ForID
		teaches := u.Role == attendance.Teacher && u.Active && !u.NonTeaching
		if isNamedInLesson || teaches {
			all = append(all, Named{u.ID, u.Name})
		}
	}
	names.Sort(all, func(teacher Named) string { return teacher.Name })
	return all, nil
}

// MayEnterForOthers reports whether the caller may enter the lessons of any teacher in a group on a day.
func MayEnterForOthers(s *access.Scope, group uint64, day attendance.Day) (bool, error) {
	return mayEnter(s, attendance.Lesson{Slot: attendance.Slot{GroupID: group, Day: day}})
}
