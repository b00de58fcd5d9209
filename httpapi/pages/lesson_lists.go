package pages

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// This file reads the lists of lessons that other pages show: a pupil's lessons of a day, skipped lessons, and classes
// without a teacher. A lesson's mark is one pupil's attendance in it. A pupil has skipped a lesson if they were at
// school, but missing from it.

// lessonLine returns a lesson's summary. with is the name of its teacher or its class.
func lessonLine(m lessons.Marked, with string) ui.LessonLine {
	return ui.LessonLine{Subject: m.Title, With: with, Periods: m.Periods(), Day: m.Day.Time(), From: wallTime(m.From)}
}

// pupilLessons returns a row for each lesson. The first mark of each lesson must be the pupil's mark.
func pupilLessons(tx *access.Scope, all []lessons.Marked) (rows []ui.PupilLesson, _ error) {
	names := namesOf(tx.ReadTx)
	for _, m := range all {
		teacher, err := names(m.TeacherID)
		if err != nil {
			return nil, err
		}
		mark := m.Marks[0]
		rows = append(rows, ui.PupilLesson{
			LessonLine: lessonLine(m, teacher), Code: ui.Code(mark.Code.String()), Unsure: mark.Unsure,
		})
	}
	return rows, nil
}

// readSkipped returns the lessons that a pupil has skipped on the given days, latest first. It returns nil if the
// school does not record lessons.
func readSkipped(tx *access.Scope, user uint64, days attendance.DayRange) ([]ui.PupilLesson, error) {
	if !tx.HasLessons() || days.IsEmpty() {
		return nil, nil
	}
	skipped, err := lessons.SkippedBy(tx, user, days)
	if err != nil {
		return nil, err
	}

	slices.Reverse(skipped)
	return pupilLessons(tx, skipped)
}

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
func (p personDay) readSkippedInSemester(tx *access.Scope, d *ui.PersonDay) (err error) {
	if d.Month != nil && p.user.Role == attendance.Student {
		d.Skipped, err = readSkipped(tx, p.user.ID, recap.Semester(p.day))
	}
	return err
}

// readTruants returns the pupils who have skipped a lesson today or in the six days before.
func readTruants(tx *access.Scope) (rows []ui.Truant, _ error) {
	if !tx.HasLessons() {
		return nil, nil
	}
	truants, err := lessons.Truants(tx, attendance.DayRange{Since: tx.Today() - 6, Until: tx.Today() + 1})
	if err != nil {
		return nil, err
	}

	for _, t := range truants {
		u, errUser := tx.User(t.UserID)
		group, err := tx.AnyGroup(t.Last.GroupID)
		if err := cmp.Or(errUser, err); err != nil {
			return nil, err
		}
		link := ui.Link{Name: tx.NameInClass(u.ID, u.Name), Href: dayOf(u.ID, t.Last.Day)}
		rows = append(rows, ui.Truant{Link: link, Skipped: t.Skipped, Last: lessonLine(t.Last, group.Name)})
	}
	return rows, nil
}

// readGaps reads the classes with pupils for whom no lesson is recorded in the current period. It makes the page
// refresh when that list may change.
func readGaps(tx *access.Scope, classes []register.Roll, d *ui.DeskBoard) error {
	gaps, next, err := lessons.Gaps(tx, classes)
	if err != nil {
		return err
	}
	if next != 0 && next.Time().Before(d.Next) {
		d.Next = next.Time()
	}

	for _, g := range gaps {
		row := ui.LessonGap{LessonLine: lessonLine(lessons.Marked{Lesson: g.Lesson}, g.Group.Name)}
		// Show the number of pupils without a lesson only if it is not the whole class.
		if g.Waiting < g.Pupils {
			row.Waiting = g.Waiting
		}
		if g.Teacher.ID != 0 {
			row.Teacher = uiMember(tx, g.Teacher.Name, g.Teacher.Mark)
		}
		if tx.NeedToEnterLesson(g.Lesson) == nil {
			row.Href = newLessonPath(g.Lesson)
		}
		d.Gaps = append(d.Gaps, row)
	}
	return nil
}
