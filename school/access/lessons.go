package access

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
)

// BellsItem is the name of the item with the bell times. Lessons are on while it exists.
const BellsItem = "bells"

// ErrLessonsOff refuses a lesson in a school without bell times.
var ErrLessonsOff = problem.New(problem.CodeLessonsOff, "An administrator switches them on by entering the bell times.")

var (
	errOtherLesson = problem.Forbidden("Teachers see their own lessons, and those of their own groups.")
	errNonTeaching = problem.Forbidden("This account is marked as not teaching. An administrator can change that.")
	errCannotTeach = problem.Forbidden(fmt.Sprintf(
		"Teachers enter their own lessons of today and the %d days before, in a class or in their own department.",
		attendance.NoteDaysBack))
)

// HasLessons reports whether lessons are on.
func (s *Scope) HasLessons() bool { return s.ItemVersion(BellsItem) != 0 }

// HasOwnLessons reports whether lessons are on, and the caller is not among the non-teaching staff.
func (s *Scope) HasOwnLessons() bool { return s.HasLessons() && !s.Viewer.NonTeaching }

// NeedToEnterLesson returns a problem unless lessons are on, and the caller may enter, change and delete a lesson. The
// right includes the names of the group's pupils and their letters of that day, and nothing else about them.
//
// On Tuesday at 08:00, any teacher enters an own lesson in any class, back to the Tuesday before. The front desk also
// enters Tuesday's lessons of other teachers.
func (s *Scope) NeedToEnterLesson(slot attendance.Slot) error {
	s.MarkChecked()
	if !s.HasLessons() {
		return ErrLessonsOff
	}

	groups := s.granted(changeLessons, slot.Day.Only()).always
	if slot.TeacherID == s.Viewer.ID {
		groups |= s.granted(teach, slot.Day.Only()).always
	}
	may, err := s.includesGroup(groups, slot.GroupID)
	if may || err != nil {
		return err
	}
	if s.Viewer.NonTeaching {
		return errNonTeaching
	}
	return errCannotTeach
}

// SeesLessons returns a function that reports whether the caller may read a lesson with its marks. Teachers read their
// own lessons of any day while lessons are on. A homeroom teacher reads those of the class, for the days of
// [Scope.DaysOf].
func (s *Scope) SeesLessons() (func(attendance.Slot) bool, error) {
	s.MarkChecked()
	own := *s
	own.grant = grant{inGroup: s.granted(seeLessons, attendance.Always()).inGroup}
	taught, err := own.readTaught()
	seesOwn := s.standings[subjectTeacher] && s.HasLessons()

	return func(slot attendance.Slot) bool {
		isOfGroup := func(t taughtPeriod) bool { return t.group == slot.GroupID && t.withEarlierDays().Has(slot.Day) }
		return (seesOwn && slot.TeacherID == s.Viewer.ID) || slices.ContainsFunc(taught, isOfGroup) ||
			s.granted(seeLessons, slot.Day.Only()).always.hasAny(everyone)
	}, err
}

// NeedLesson returns a problem unless the caller may read a lesson.
func (s *Scope) NeedLesson(slot attendance.Slot) error {
	sees, err := s.SeesLessons()
	if err != nil || sees(slot) {
		return err
	}
	return errOtherLesson
}

// AdoptClass makes the caller a homeroom teacher of a lesson's group for its day, in s and for as long as s is valid.
// It returns a problem unless the caller may enter the lesson. Only the use case that saves a lesson as the roll call
// may use it, and must show nothing that it reads.
func (s *Scope) AdoptClass(slot attendance.Slot) error {
	if err := s.NeedToEnterLesson(slot); err != nil {
		return err
	}

	s.groups = []uint64{slot.GroupID}
	s.taught = []taughtPeriod{{slot.GroupID, slot.Day.Only()}}
	return nil
}
