package frontdesk

import (
	"cmp"
	"strings"

	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the printed daily report of the front desk, the teacher on duty who follows up on late and absent
// pupils. It has the same lists as the desk's page.

const deskReportPath = paths.Desk + "/report"

// readDeskReport reads the front desk's lists without a limit, for printing. A list that is too long for full rows
// still shows every name, grouped by class.
func (s *Pages) readDeskReport(r *page.Request, d *DeskReport) error {
	d.Prints, d.IsWhole = r.Params.Text("print") == "true", true
	lists, lang := r.ReadLongLists(deskReportPath), page.LangOf(r.Request)
	if err := s.readDeskBoard(r, &d.DeskBoard); err != nil {
		return err
	}

	// The page has a limited number of full rows, so the lists whose details matter most come first.
	d.Actions, d.MoreActions = page.Shorten(lists, "action", d.Actions, func(a DeskAction) page.ListEntry {
		if a.Pupil != nil {
			return deskEntry(*a.Pupil, lang)
		}
		return page.ListEntry{Class: a.Untold.Class, Name: a.Untold.Name}
	})
	for _, list := range []struct {
		id string
		*DeskList
	}{
		{"early", &d.EarlyList}, {"late", &d.LateList}, {"absent", &d.AbsentList}, {"leave", &d.LeaveList},
		{"notes", &d.NotesList}, {"others", &d.OtherList}, {"teachers", &d.TeacherList}, {"not_yet", &d.NotYetList},
	} {
		list.Rows, list.Rest = page.Shorten(lists, list.id, list.Rows, func(p Pupil) page.ListEntry {
			return deskEntry(p, lang)
		})
	}
	d.Gaps, d.MoreGaps = page.Shorten(lists, "gaps", d.Gaps, gapEntry(lang))
	return nil
}

// deskEntry returns a person's short form, for a list that is too long for full rows: the name, the attendance code of
// any leave, and the times of a late arrival and of a departure.
func deskEntry(p Pupil, lang ui.Lang) page.ListEntry {
	var notes []string
	if p.Code.IsLeave() {
		notes = append(notes, p.Code.Letter())
	}
	if p.Code == ui.Late && !p.In.IsZero() {
		notes = append(notes, lang.Time(p.In))
	}
	if out := cmp.Or(p.Out, p.Exit.From); !out.IsZero() {
		notes = append(notes, lang.Text("group.out", lang.Time(out)))
	}
	return page.ListEntry{Class: p.Class, Name: page.WithNote(p.Name, strings.Join(notes, " · "))}
}

// gapEntry returns a function that builds the short form of a gap: a period in which no lesson is recorded for a class.
// The form consists of the period's start and its subject.
func gapEntry(lang ui.Lang) func(LessonGap) page.ListEntry {
	return func(g LessonGap) page.ListEntry {
		return page.ListEntry{Class: g.With, Name: page.WithNote(lang.Time(g.From), g.Subject)}
	}
}

// readGaps reads the classes with pupils for whom no lesson is recorded in the current period. It makes the page
// refresh when that list may change.
func readGaps(tx *access.Scope, classes []register.Roll, d *DeskBoard) error {
	gaps, next, err := lessons.Gaps(tx, classes)
	if err != nil {
		return err
	}
	if next != 0 && next.Time().Before(d.Next) {
		d.Next = next.Time()
	}

	for _, g := range gaps {
		row := LessonGap{LessonLine: lesson.LineView(lessons.Marked{Lesson: g.Lesson}, g.Group.Name)}
		// Show the number of pupils without a lesson only if it is not the whole class.
		if g.Waiting < g.Pupils {
			row.Waiting = g.Waiting
		}
		if g.Teacher.ID != 0 {
			row.Teacher = schoolday.MemberView(tx, g.Teacher.Name, g.Teacher.Mark)
		}
		if tx.NeedToEnterLesson(g.Lesson) == nil {
			row.Href = lesson.NewPath(g.Lesson)
		}
		d.Gaps = append(d.Gaps, row)
	}
	return nil
}
