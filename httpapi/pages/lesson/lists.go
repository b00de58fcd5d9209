package lesson

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/ui"
)

// This file reads the lists of lessons that other pages show: the lessons that a pupil has skipped, and the pupils who
// have skipped lessons. A lesson's mark is one pupil's attendance in it. A pupil has skipped a lesson if they were at
// school, but missing from it.

// LineView returns a lesson's summary. with is the name of its teacher or its class.
func LineView(m lessons.Marked, with string) LessonLine {
	return LessonLine{
		Subject: m.Title, With: with, Periods: m.Periods(), Day: m.Day.Time(), From: page.WallTime(m.From),
	}
}

// pupilLessons returns a row for each lesson. The first mark of each lesson must be the pupil's mark.
func pupilLessons(tx *access.Scope, all []lessons.Marked) (rows []PupilLesson, _ error) {
	names := page.NamesOf(tx)
	for _, m := range all {
		teacher, err := names(m.TeacherID)
		if err != nil {
			return nil, err
		}
		mark := m.Marks[0]
		rows = append(rows, PupilLesson{
			LessonLine: LineView(m, teacher), Code: ui.Code(mark.Code.String()), Unsure: mark.Unsure,
		})
	}
	return rows, nil
}

// ReadSkipped returns the lessons that a pupil has skipped on the given days, latest first. It returns nil if the
// school does not record lessons.
func ReadSkipped(tx *access.Scope, user uint64, days attendance.DayRange) ([]PupilLesson, error) {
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

// ReadTruants returns the pupils who have skipped a lesson today or in the six days before.
func ReadTruants(tx *access.Scope) (rows []Truant, _ error) {
	if !tx.HasLessons() {
		return nil, nil
	}
	truants, err := lessons.Truants(tx, attendance.DayRange{Since: tx.Today() - 6, Until: tx.Today() + 1})
	if err != nil {
		return nil, err
	}

	for _, t := range truants {
		u, errUser := tx.Profile(t.UserID)
		group, err := tx.AnyGroup(t.Last.GroupID)
		if err := cmp.Or(errUser, err); err != nil {
			return nil, err
		}
		link := ui.Link{Name: tx.NameInClass(u.ID, u.Name), Href: schoolday.DayOf(u.ID, t.Last.Day)}
		rows = append(rows, Truant{Link: link, Skipped: t.Skipped, Last: LineView(t.Last, group.Name)})
	}
	return rows, nil
}
