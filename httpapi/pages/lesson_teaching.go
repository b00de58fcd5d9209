package pages

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page that lists a teacher's lessons of one day, with links to record more.

func (s *Site) teachingRoutes() []auth.Route {
	p := newPage(s, todayTab.Key, readTeachingPage, "date")
	return []auth.Route{get(teachingPath, access.Staff.About(access.Self), p.show).FromHome()}
}

// readTeachingPage reads the caller's lessons of a day, the groups for which the caller can add a lesson, and links to
// the recent days for which a teacher may enter lessons.
func readTeachingPage(r *request, d *ui.TeachingPage) error {
	asked, _ := r.query.Day("date")
	return r.readState(func(tx *access.Scope) (err error) {
		day := min(cmp.Or(asked, tx.Today()), tx.Today())
		r.days = day.Only()
		if d.Teaching, err = readTeaching(tx, day); err != nil {
			return err
		}
		for back := range attendance.Day(tx.RecentDays().Len()) {
			other := tx.Today() - back
			d.Days = append(d.Days, ui.DayLink{Day: other.Time(), Href: address(teachingPath, "date", other.String())})
		}

		groups, err := lessons.Groups(tx, day)
		if err != nil {
			return err
		}
		for _, g := range groups {
			href := newLessonPath(attendance.Lesson{Slot: attendance.Slot{GroupID: g.ID, Day: day}, ForID: g.ForID})
			// ForID is set for another teacher's group, such as an elective, in which the caller may substitute.
			if link := (ui.Link{Name: g.Name, Href: href}); g.ForID == 0 {
				d.Groups = append(d.Groups, link)
			} else {
				d.Electives = append(d.Electives, link)
			}
		}
		return nil
	})
}

// readTeaching returns the rows of the caller's teaching day, sorted by start time: the lessons that the caller has
// recorded, those that substitutes taught for the caller, and suggested lessons.
func readTeaching(tx *access.Scope, day attendance.Day) (ui.Teaching, error) {
	d := ui.Teaching{Day: day.Time()}
	suggested, errSuggested := lessons.Suggestions(tx, day)
	entered, _, err := lessons.OwnList(tx, day).Page(tx)
	if err := cmp.Or(errSuggested, err); err != nil {
		return d, err
	}

	add := func(l attendance.Lesson, row ui.TeachingRow) error {
		group, err := tx.AnyGroup(l.GroupID)
		if err != nil {
			return err
		}
		row.Subject, row.Group = l.Title, group.Name
		row.Periods, row.From = l.Periods(), wallTime(l.From)
		d.Rows = append(d.Rows, row)
		return nil
	}
	// A mark is one pupil's attendance in the lesson.
	for _, m := range entered {
		row := ui.TeachingRow{State: m.State.String(), There: len(m.Present) + len(m.Late), Pupils: len(m.Marks)}
		if tx.NeedToEnterLesson(m.Lesson) == nil {
			row.Href = lessonPath(m.ID)
		}
		if m.TeacherID != tx.Viewer.ID {
			substitute, err := tx.User(m.TeacherID)
			if err != nil {
				return d, err
			}
			row.Substitute = substitute.Name
			row.Href = cmp.Or(row.Href, journalOf(lessons.OwnList(tx, day))+"#covered")
		}
		for _, mark := range m.Marks {
			row.Skipped += oneIf(mark.HasSkipped())
		}
		if err := add(m.Lesson, row); err != nil {
			return ui.Teaching{}, err
		}
	}
	for _, l := range suggested {
		if err := add(l, ui.TeachingRow{Href: newLessonPath(l)}); err != nil {
			return ui.Teaching{}, err
		}
	}

	slices.SortStableFunc(d.Rows, func(a, b ui.TeachingRow) int { return a.From.Compare(b.From) })
	return d, nil
}
