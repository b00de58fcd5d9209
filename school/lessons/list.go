package lessons

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// This file lists stored lessons, such as those of class 7A in March, with the pupils' marks. A mark, such as present,
// sick or truant, is not stored. It is computed on each read, so that leave that is entered later corrects it. An
// access.Scope is a read transaction with the caller's permissions.

// Find returns a lesson that the caller may read.
func Find(s *access.Scope, id uint64) (Marked, error) {
	f, err := unchecked.Tx(s).Fact(attendance.LessonFact, id)
	if err != nil {
		return Marked{}, err
	}
	m := unmarked(f)
	if err := s.NeedLesson(m.Lesson); err != nil {
		return Marked{}, err
	}

	m.Marks, err = NewMarker(s, m.Days()).Marks(m.Lesson, m.Pupils())
	return m, err
}

// List selects lessons.
type List struct {
	Days               attendance.DayRange
	GroupID, TeacherID uint64 // 0 for all
	WithSubstitutes    bool   // TeacherID also selects the lessons that were held for that teacher
	UserID             uint64 // a pupil whom the lesson must list; 0 for all
	Subject            string // compared without case; "" for all
	After              uint64 // a cursor that Page has returned; 0 for the first page
	Limit              int    // 0 for no limit
}

// ListParams are the parameters that ReadList reads.
var ListParams = []string{"date", "from", "to", "group_id", "teacher_id", "user_id", "subject", "limit", "cursor"}

// ReadList reads the filters of a list.
func ReadList(q *input.Query) List {
	return List{
		Days:    q.Dates(attendance.Dates{Last: attendance.NoEnd}).Days(),
		GroupID: q.ID("group_id"), TeacherID: q.ID("teacher_id"), UserID: q.ID("user_id"),
		Subject: q.Text("subject"), After: q.ID("cursor"), Limit: q.Limit(),
	}
}

// A cursor packs a lesson's day, its start minute (11 bits) and its id into one number, from the highest bit down. The
// constants are the shifts of the start and of the day.
const (
	idBits  = 30
	dayBits = idBits + 11
)

// maxExamined bounds the stored lessons that a page with a limit examines. After that many, the page only finishes the
// current day.
const maxExamined = 20_000

// position returns the lesson's sort key, which also serves as a cursor.
func (m Marked) position() uint64 { return uint64(m.Day)<<dayBits | uint64(m.From)<<idBits | m.ID }

// Page returns the lessons that the caller may read, by day, start and id. It also returns the cursor of the next page,
// or 0. A page may be short and still have a next one.
func (l List) Page(s *access.Scope) (page []Marked, next uint64, err error) {
	sees, err := s.SeesLessons()
	if err != nil {
		return nil, 0, err
	}
	page, next, err = l.read(s, sees)
	if err != nil {
		return nil, 0, err
	}
	return page, next, addMarks(s, page)
}

// ErrTooMany means that a list selects more lessons than its limit.
var ErrTooMany = errors.New("too many lessons are selected")

// All returns the lessons of all pages, or ErrTooMany if they exceed Limit. Only selected lessons count.
func (l List) All(s *access.Scope) (all []Marked, _ error) {
	sees, err := s.SeesLessons()
	if err != nil {
		return nil, err
	}
	for {
		page, next, err := l.read(s, sees)
		if err != nil {
			return nil, err
		}
		all = append(all, page...)
		if l.Limit != 0 && len(all) > l.Limit {
			return nil, ErrTooMany
		}
		if next == 0 {
			return all, addMarks(s, all)
		}
		l.After = next
	}
}

// addMarks computes the marks of all pupils in some lessons.
func addMarks(s *access.Scope, all []Marked) (err error) {
	marker := NewMarker(s, daysOf(all))
	for i := range all {
		if all[i].Marks, err = marker.Marks(all[i].Lesson, all[i].Pupils()); err != nil {
			return err
		}
	}
	return nil
}

// Unmarked returns all lessons that the caller may read, in the order of Page and without their marks.
func (l List) Unmarked(s *access.Scope) ([]Marked, error) {
	sees, err := s.SeesLessons()
	if err != nil {
		return nil, err
	}
	all, _, err := l.read(s, sees)
	return all, err
}

// read returns a page of the lessons that keep selects, without their marks.
func (l List) read(s *access.Scope, keep func(attendance.Lesson) bool) (page []Marked, next uint64, _ error) {
	if l.GroupID != 0 {
		return l.readOf(s, []uint64{l.GroupID}, keep)
	}
	return l.readOf(s, nil, keep)
}

// readOf returns a page of the lessons that keep selects in some groups, without their marks. The ids of the groups
// must ascend; nil means all.
func (l List) readOf(
	s *access.Scope, groups []uint64, keep func(attendance.Lesson) bool,
) (page []Marked, next uint64, _ error) {
	days := l.Days.Within(attendance.Day(l.After >> dayBits).Onwards())
	// end is the first day that this page leaves to the next page, once maxExamined is reached.
	examined, end := 0, attendance.Forever
	// selects filters by the slot (teacher, group and time) alone, before the lesson is decoded. It lets a lesson pass
	// if its day is end or later, so that the loop below sees it and stops.
	selects := func(slot attendance.Slot) bool {
		examined++
		if l.Limit != 0 && examined == maxExamined {
			end = slot.Day + 1
		}
		return slot.Day >= end || l.WithSubstitutes || cmp.Or(l.TeacherID, slot.TeacherID) == slot.TeacherID
	}
	// A full page has one lesson too many, which proves that there is a next page.
	isFull := func() bool { return l.Limit != 0 && len(page) > l.Limit }

	stored := unchecked.Tx(s).Lessons(days, selects)
	if groups != nil {
		stored = unchecked.Tx(s).LessonsOf(groups, days, selects)
	} else if l.WithSubstitutes && l.TeacherID != 0 {
		stored = unchecked.Tx(s).LessonsOfTeacher(l.TeacherID, days)
	}
	for f, err := range stored {
		if err != nil {
			return nil, 0, err
		}
		m := unmarked(f)
		if isFull() && m.Day > page[len(page)-1].Day { // The sort below needs all lessons of the last day.
			break
		}
		if m.Day >= end {
			next = uint64(m.Day) << dayBits // the cursor just before the first lesson of that day
			break
		}
		if m.position() > l.After && l.has(m.Lesson) && keep(m.Lesson) {
			page = append(page, m)
		}
	}

	slices.SortFunc(page, func(a, b Marked) int { return cmp.Compare(a.position(), b.position()) })
	if isFull() {
		return page[:l.Limit], page[l.Limit-1].position(), nil
	}
	return page, next, nil
}

// has reports whether a lesson has the teacher, the subject and the pupil of the list.
func (l List) has(x attendance.Lesson) bool {
	isOfTeacher := l.TeacherID == 0 || l.TeacherID == x.TeacherID || (l.WithSubstitutes && l.TeacherID == x.ForID)
	isOfSubject := l.Subject == "" || strings.EqualFold(l.Subject, x.Title)
	return isOfTeacher && isOfSubject && (l.UserID == 0 || x.Listed(l.UserID) != 0)
}

func anyLesson(attendance.Lesson) bool { return true }

// OfPupil returns the lessons of a pupil on those of days on which the caller may see that pupil, in the order of Page.
// Each has only that pupil's mark, and no lists of classmates. So it can also be shown to the pupil and the guardians.
func OfPupil(s *access.Scope, user uint64, days attendance.DayRange) ([]Marked, error) {
	return ofPupil(s, user, days, nil)
}

// ofPupil returns the lessons of a pupil in some groups, each with only that pupil's mark; nil means all groups.
func ofPupil(s *access.Scope, user uint64, days attendance.DayRange, groups []uint64) ([]Marked, error) {
	s = s.ToView(days)
	if err := s.NeedSome(user, days); err != nil {
		return nil, err
	}
	visible, err := s.DaysOf(user)
	if err != nil {
		return nil, err
	}

	all, _, err := List{Days: days, UserID: user}.readOf(s, groups, func(l attendance.Lesson) bool {
		return visible.Overlaps(l.Days())
	})
	if err != nil {
		return nil, err
	}

	marker := NewMarker(s, daysOf(all))
	for i := range all {
		m := &all[i]
		if m.Marks, err = marker.Marks(m.Lesson, []uint64{user}); err != nil {
			return nil, err
		}
		m.Present, m.Late = nil, nil
		m.Missing = nil
	}
	return all, nil
}
