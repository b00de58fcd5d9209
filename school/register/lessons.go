package register

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// InLessons is what the lessons of a session show about a pupil.
type InLessons struct {
	SkippedAt attendance.Millis // the start of the last lesson with a sure B; 0 for none
	TickedAt  attendance.Millis // when the last lesson with H or T was saved, at most at its end; 0 for none
}

// Add counts the mark of a lesson.
func (in *InLessons) Add(l attendance.Lesson, mark attendance.LessonMark, zone attendance.Zone) {
	if mark.HasSkipped() {
		in.SkippedAt = max(in.SkippedAt, zone.At(l.Day, l.From))
	}
	if mark.Code == attendance.Present || mark.Code == attendance.Late {
		in.TickedAt = max(in.TickedAt, min(l.At, zone.At(l.Day, l.Until)))
	}
}

// Flag returns a mark as pages show it: a skipped lesson has the flag of a roll call that has missed the pupil.
func (in InLessons) Flag(m attendance.Mark) attendance.Mark {
	if in.SkippedAt != 0 {
		m.Flags |= attendance.NotInClass
		m.NotInClassAt = max(m.NotInClassAt, in.SkippedAt)
	}
	return m
}

// IsDoubtful reports whether the homeroom teacher should look for the pupil, who was seen, then missed twice, half an
// hour apart, and not ticked since. The cause may be a lent card, a careless tick, or a pupil who has run away.
func (m Member) IsDoubtful() bool { return m.lostSince != 0 && m.Lessons.TickedAt <= m.lostSince }

// forgetIfFound ends the doubt about a member whom a roll has found since.
func (all attendees) forgetIfFound(m *Member) error {
	for _, group := range m.groups {
		f, err := all.s.RollCall(group, m.Session.Day, m.Session.Number)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		if call, _ := f.Content.(attendance.RollCall); call.At > m.lostSince && !slices.Contains(call.Missing, m.ID) {
			m.lostSince = 0
		}
	}
	return nil
}

// withLessons is member with the lessons of the session.
func (all attendees) withLessons(a Attendee) (Member, error) {
	m := all.member(a)
	if m.lostSince != 0 {
		if err := all.forgetIfFound(&m); err != nil {
			return m, err
		}
	}
	if m.Role != attendance.Student || m.Session.Number == 0 || all.lessons == nil {
		return m, nil
	}

	lessons, err := all.lessonsOf(a)
	for _, l := range lessons {
		if session, isDuring := a.Facts.SessionOf(l.Slot); isDuring && session.Is(m.Session.Day, m.Session.Number) {
			m.Lessons.Add(l, attendance.JudgeLesson(a.Facts, m.ID, l, lessons), a.Facts.Zone)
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
