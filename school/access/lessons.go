package access

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Besides the daily roll call, a school may record attendance in each lesson. This file determines who may enter and
// read lessons. A group is a class or a department, such as an elective, and its heads are the teachers in charge of
// it. The front desk is the teacher on duty for the day.

// BellsItem is the name under which the replicated state stores the bell times. The lessons feature is on while that
// entry exists.
const BellsItem = "bells"

// LessonLookBack is the number of days in which earlier lessons show who teaches what. They span the holidays between
// two semesters.
const LessonLookBack = 60

// ErrLessonsOff refuses a lesson in a school without bell times.
var ErrLessonsOff = problem.New(problem.CodeLessonsOff, "An administrator switches them on by entering the bell times.")

var (
	errOtherLesson = problem.Forbidden(problem.RuleOwnLessons,
		"Teachers see lessons that are by them, for them, or of their own groups.")
	errNonTeaching = problem.Forbidden(problem.RuleNonTeaching,
		"This account is marked as not teaching. An administrator can change that.")
	errCannotTeach = problem.Forbidden(problem.RuleEnterLesson, fmt.Sprintf(
		"Teachers enter their own lessons of today and the %d days before: in a class, in their own department, "+
			"or in one where the teacher in for_id teaches.",
		attendance.NoteDaysBack))
)

// HasLessons reports whether lessons are on.
func (s *Scope) HasLessons() bool { return s.ItemVersion(BellsItem) != 0 }

// HasOwnLessons reports whether lessons are on, and the caller is not among the non-teaching staff.
func (s *Scope) HasOwnLessons() bool { return s.HasLessons() && !s.Viewer.NonTeaching }

// NeedToEnterLesson returns a problem unless the caller may enter, change and delete a lesson. The permission includes
// the names of the group's pupils and their attendance codes for that day, and nothing else about them.
//
// On Tuesday at 08:00, any teacher may enter her own lesson in any class, back to the Tuesday before. The front desk
// may also enter Tuesday's lessons of other teachers. In a department, such as an elective, a teacher may enter a
// lesson only as one of its heads, or as the substitute for a head who teaches there. So other teachers cannot read the
// members of a counselling group.
//
// A lesson with periods needs bell times, and so does every permission that a teacher has only as a subject teacher. An
// activity needs none: the head of a group enters its meetings in any school, even if she does not teach.
func (s *Scope) NeedToEnterLesson(l attendance.Lesson) error {
	s.MarkChecked()
	if l.HasPeriods && !s.HasLessons() {
		return ErrLessonsOff
	}

	// own contains the categories of people whom the caller may teach. It applies only to the caller's own lessons.
	var own audience
	if l.TeacherID == s.Viewer.ID && s.HasLessons() {
		own = s.granted(teach, l.Days()).always
	}
	reached := own | s.granted(changeLessons, l.Days()).always
	if l.TeacherID == s.Viewer.ID && !l.HasPeriods {
		reached |= s.granted(holdActivities, l.Days()).always
	}
	may, err := s.includesGroup(reached, l.GroupID)
	if may || err != nil {
		return err
	}
	// The group is not the caller's, but she may be substituting for one of its heads.
	if own != 0 && l.ForID != 0 {
		if may, err := s.replacesTeachingHead(l); may || err != nil {
			return err
		}
	}

	if !s.HasLessons() && !slices.Contains(s.groups, l.GroupID) {
		return ErrLessonsOff
	}
	if s.Viewer.NonTeaching && (l.HasPeriods || !slices.Contains(s.groups, l.GroupID)) {
		return errNonTeaching
	}
	return errCannotTeach
}

// replacesTeachingHead reports whether l.ForID, the teacher whom a substitute replaces, is a head of the lesson's group
// and teaches there. A head is assumed to teach, except for a counsellor or a member of the non-teaching staff. Those
// count only if they have entered a recent lesson in the group.
func (s *Scope) replacesTeachingHead(l attendance.Lesson) (bool, error) {
	people, err := s.tx.PeopleDuring(l.GroupID, l.Days())
	if err != nil || !slices.Contains(people[store.Responsible], l.ForID) {
		return false, err
	}

	hasTaught, err := s.HasTaught(l.ForID, l.GroupID, l.Day)
	if err != nil || hasTaught {
		return hasTaught, err
	}

	head, err := s.tx.User(l.ForID)
	if err != nil {
		return false, err
	}
	duties, err := dutiesOn(s.tx, head, l.Day)
	if err != nil {
		return false, err
	}
	isCounselling := func(d attendance.Duty) bool { return d.Post == attendance.CounsellorDuty }
	return !head.NonTeaching && !slices.ContainsFunc(duties, isCounselling), nil
}

// HasTaught reports whether a teacher has a lesson in a group, on a day or within LessonLookBack before it.
func (s *Scope) HasTaught(teacher, group uint64, day attendance.Day) (bool, error) {
	days := attendance.DayRange{Since: day - LessonLookBack, Until: day + 1}
	isOfTeacher := func(slot attendance.Slot) bool { return slot.TeacherID == teacher }
	for _, err := range s.tx.LessonsOf([]uint64{group}, days, isOfTeacher) {
		return err == nil, err
	}
	return false, nil
}

// SeesLessons returns a function that reports whether the caller may read a lesson, including who attended it. While
// lessons are on, teachers read their own lessons of any day, and the lessons that a substitute has held for them. A
// homeroom teacher reads the lessons of the class, for the days of [Scope.DaysOf].
func (s *Scope) SeesLessons() (func(attendance.Lesson) bool, error) {
	s.MarkChecked()
	// Find the periods in which the caller is in charge of a group, with only the permission to see lessons.
	own := *s
	own.grant = grant{inGroup: s.granted(seeLessons, attendance.Always()).inGroup}
	taught, err := own.readTaught()
	if err != nil {
		return nil, err
	}
	seesOwn := s.capacities[subjectTeacher] && s.HasLessons()

	return func(l attendance.Lesson) bool {
		isOwn := l.TeacherID == s.Viewer.ID || l.ForID == s.Viewer.ID
		isOfGroup := func(t taughtPeriod) bool { return t.group == l.GroupID && t.withEarlierDays().Has(l.Day) }
		return (seesOwn && isOwn) || slices.ContainsFunc(taught, isOfGroup) ||
			s.granted(seeLessons, l.Days()).always.hasAny(everyone)
	}, nil
}

// NeedLesson returns a problem unless the caller may read a lesson.
func (s *Scope) NeedLesson(l attendance.Lesson) error {
	sees, err := s.SeesLessons()
	if err != nil || sees(l) {
		return err
	}
	return errOtherLesson
}

// AdoptClass modifies s so that the caller counts as the homeroom teacher of a lesson's group on the lesson's day. It
// returns a problem unless the caller may enter the lesson.
//
// It exists so that a subject teacher can save a lesson as the class's roll call. No other code may use it, and nothing
// that is read through s afterwards may be shown to the caller.
func (s *Scope) AdoptClass(l attendance.Lesson) error {
	if err := s.NeedToEnterLesson(l); err != nil {
		return err
	}

	s.groups = []uint64{l.GroupID}
	s.taught = []taughtPeriod{{l.GroupID, l.Days()}}
	return nil
}
