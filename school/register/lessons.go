package register

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
)

// InLessons is what the lessons of a session show about a pupil. It changes no letter.
type InLessons struct {
	SkippedAt attendance.Millis // the start of the last lesson with a sure B; 0 for none
	TickedAt  attendance.Millis // the start of the first lesson with H or T; 0 for none
	LateAt    attendance.Millis // the start of the first lesson with T or A; 0 for none
	Skipped   int               // the number of lessons with a sure B
}

// Add counts the mark of a lesson that starts at a time.
func (in *InLessons) Add(mark attendance.LessonMark, start attendance.Millis) {
	if mark == (attendance.LessonMark{Code: attendance.Skipped}) {
		in.SkippedAt = max(in.SkippedAt, start)
		in.Skipped++
	}
	if mark.Code == attendance.Present || mark.Code == attendance.Late {
		in.TickedAt = min(cmp.Or(in.TickedAt, start), start)
	}
	if mark.Code == attendance.Late || mark.Code == attendance.Absent {
		in.LateAt = min(cmp.Or(in.LateAt, start), start)
	}
}

// CameLate reports whether the lessons show that a ticked pupil came late. A pupil who is present at 07:15 did not. One
// who is late for that lesson did, and so did one who is missing in it and present at 08:45.
func (in InLessons) CameLate() bool { return in.LateAt != 0 && in.LateAt <= in.TickedAt }

// Flag returns a mark as pages show it: a skipped lesson has the flag of a roll call that has missed the pupil.
func (in InLessons) Flag(m attendance.Mark) attendance.Mark {
	if in.SkippedAt != 0 {
		m.Flags |= attendance.NotInClass
		m.NotInClassAt = max(m.NotInClassAt, in.SkippedAt)
	}
	return m
}

// IsOnlyInClass reports whether a lesson has found the pupil, and the gate has not. It is false in a session that is
// not taken, where the class needs a roll call instead.
func (m Member) IsOnlyInClass() bool {
	return m.Lessons.TickedAt != 0 && m.Missing() && m.ArrivedAt == 0 && m.Flags&attendance.NotTaken == 0
}

// IsOnlyAtGate reports whether the pupil has checked in, has skipped at least two lessons, and was in none. The card
// may be lent.
func (m Member) IsOnlyAtGate() bool {
	return m.Arrival != 0 && m.Lessons.Skipped >= 2 && m.Lessons.TickedAt == 0
}

// withLessons is member with the lessons of the session.
func (all attendees) withLessons(a Attendee) (Member, error) {
	m := all.member(a)
	if m.Role != attendance.Student || m.Session.Number == 0 || all.lessons == nil {
		return m, nil
	}

	lessons, err := all.lessonsOf(a)
	for _, l := range lessons {
		if session, isDuring := a.Facts.SessionOf(l.Slot); isDuring && session.Is(m.Session.Day, m.Session.Number) {
			m.Lessons.Add(attendance.JudgeLesson(a.Facts, m.ID, l, lessons), a.Facts.Zone.At(l.Day, l.From))
		}
	}
	return m, err
}

// lessonsOf returns the lessons that list a person on the day of the session, and on the next one for a night.
func (all attendees) lessonsOf(a Attendee) (own []attendance.Lesson, _ error) {
	day := a.Session.Day
	lessons, isRead := all.lessons[day]
	if !isRead {
		days := attendance.Period{Since: day, Until: day + 2}
		for f, err := range all.s.Lessons(days, func(attendance.Slot) bool { return true }) {
			if err != nil {
				return nil, err
			}
			l, _ := f.Content.(attendance.Lesson)
			lessons = append(lessons, l)
		}
		all.lessons[day] = lessons
	}

	for i := range lessons {
		if lessons[i].Listed(a.User.ID) != 0 {
			own = append(own, lessons[i])
		}
	}
	return own, nil
}
