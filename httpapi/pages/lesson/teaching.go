package lesson

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page that lists a teacher's lessons of one day, with links to record more.

func (s *Pages) teachingRoutes() []auth.Route {
	p := page.New(s.Site, page.TodayTab.Key, readTeachingPage, "date")
	return []auth.Route{page.Get(paths.Teaching, access.Staff.About(access.Self), p.Show).FromHome()}
}

// readTeachingPage reads the caller's lessons of a day, the groups for which the caller can add a lesson, and links to
// the recent days for which a teacher may enter lessons.
func readTeachingPage(r *page.Request, d *TeachingPage) error {
	asked, _ := r.Params.Day("date")
	return r.ReadState(func(tx *access.Scope) (err error) {
		day := min(cmp.Or(asked, tx.Today()), tx.Today())
		r.Days = day.Only()
		if d.Teaching, err = ReadTeaching(tx, day); err != nil {
			return err
		}
		for back := range attendance.Day(tx.RecentDays().Len()) {
			other := tx.Today() - back
			d.Days = append(d.Days, DayLink{Day: other.Time(), Href: page.URL(paths.Teaching, "date", other.String())})
		}

		groups, err := lessons.Groups(tx, day)
		if err != nil {
			return err
		}
		for _, g := range groups {
			href := NewPath(attendance.Lesson{Slot: attendance.Slot{GroupID: g.ID, Day: day}, ForID: g.ForID})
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

// ReadTeaching returns the rows of the caller's teaching day, sorted by start time: the lessons that the caller has
// recorded, those that substitutes taught for the caller, and suggested lessons.
func ReadTeaching(tx *access.Scope, day attendance.Day) (Teaching, error) {
	d := Teaching{Day: day.Time()}
	suggested, errSuggested := lessons.Suggestions(tx, day)
	entered, _, err := lessons.OwnList(tx, day).Page(tx)
	if err := cmp.Or(errSuggested, err); err != nil {
		return d, err
	}

	add := func(l attendance.Lesson, row TeachingRow) error {
		group, err := tx.AnyGroup(l.GroupID)
		if err != nil {
			return err
		}
		row.Subject, row.Group = l.Title, group.Name
		row.Periods, row.From = l.Periods(), page.WallTime(l.From)
		d.Rows = append(d.Rows, row)
		return nil
	}
	// A mark is one pupil's attendance in the lesson.
	for _, m := range entered {
		row := TeachingRow{State: m.State.String(), There: len(m.Present) + len(m.Late), Pupils: len(m.Marks)}
		if tx.NeedToEnterLesson(m.Lesson) == nil {
			row.Href = lessonPath(m.ID)
		}
		if m.TeacherID != tx.Viewer.ID {
			substitute, err := tx.Profile(m.TeacherID)
			if err != nil {
				return d, err
			}
			row.Substitute = substitute.Name
			row.Href = cmp.Or(row.Href, schoolday.JournalOf(lessons.OwnList(tx, day))+"#covered")
		}
		for _, mark := range m.Marks {
			row.Skipped += schoolday.OneIf(mark.HasSkipped())
		}
		if err := add(m.Lesson, row); err != nil {
			return Teaching{}, err
		}
	}
	for _, l := range suggested {
		if err := add(l, TeachingRow{Href: NewPath(l)}); err != nil {
			return Teaching{}, err
		}
	}

	slices.SortStableFunc(d.Rows, func(a, b TeachingRow) int { return a.From.Compare(b.From) })
	return d, nil
}
