package person

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// readLessons returns the lessons of a pupil's day, and flags each session in which the pupil has skipped a lesson.
func (p *personDay) readLessons(tx *access.Scope) ([]lessons.Marked, error) {
	if !tx.HasLessons() || p.user.Role != attendance.Student {
		return nil, nil
	}
	all, err := lessons.OfPupil(tx, p.user.ID, p.day.Only())
	if err != nil {
		return nil, err
	}

	for _, m := range all {
		session, isDuring := p.facts.SessionOf(m.Slot)
		if i := int(session.Number) - 1; isDuring && session.Day == p.day && i < len(p.marks) {
			var in register.InLessons
			in.Add(m.Lesson, m.Marks[0].LessonMark, p.facts.Zone)
			p.marks[i] = in.Flag(p.marks[i])
		}
	}
	return all, nil
}

// readSkippedInSemester reads the lessons that a pupil has skipped in the semester of the day. It returns none for a
// caller who sees only today.
func (p personDay) readSkippedInSemester(tx *access.Scope, d *PersonDay) (err error) {
	if d.Month != nil && p.user.Role == attendance.Student {
		d.Skipped, err = lesson.ReadSkipped(tx, p.user.ID, recap.Semester(p.day))
	}
	return err
}
