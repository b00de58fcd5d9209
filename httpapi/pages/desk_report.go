package pages

import (
	"cmp"
	"strings"

	"github.com/hadir-school/hadir/ui"
)

// This file contains the printed daily report of the front desk, the teacher on duty who follows up on late and absent
// pupils. It has the same lists as the desk's page.

const deskReportPath = deskPath + "/report"

// readDeskReport reads the front desk's lists without a limit, for printing. A list that is too long for full rows
// still shows every name, grouped by class.
func (s *Site) readDeskReport(r *request, d *ui.DeskReport) error {
	d.Prints, d.IsWhole = r.query.Text("print") == "true", true
	lists, lang := r.readLongLists(deskReportPath), langOf(r.Request)
	if err := s.readDeskBoard(r, &d.DeskBoard); err != nil {
		return err
	}

	// The page has a limited number of full rows, so the lists whose details matter most come first.
	d.Actions, d.MoreActions = shorten(lists, "action", d.Actions, func(a ui.DeskAction) entry {
		if a.Pupil != nil {
			return deskEntry(*a.Pupil, lang)
		}
		return entry{a.Untold.Class, a.Untold.Name}
	})
	for _, list := range []struct {
		id string
		*ui.DeskList
	}{
		{"early", &d.EarlyList}, {"late", &d.LateList}, {"absent", &d.AbsentList}, {"leave", &d.LeaveList},
		{"notes", &d.NotesList}, {"others", &d.OtherList}, {"teachers", &d.TeacherList}, {"not_yet", &d.NotYetList},
	} {
		list.Rows, list.Rest = shorten(lists, list.id, list.Rows, func(p ui.Pupil) entry { return deskEntry(p, lang) })
	}
	d.Gaps, d.MoreGaps = shorten(lists, "gaps", d.Gaps, gapEntry(lang))
	return nil
}

// deskEntry returns a person's short form, for a list that is too long for full rows: the name, the attendance code of
// any leave, and the times of a late arrival and of a departure.
func deskEntry(p ui.Pupil, lang ui.Lang) entry {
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
	return entry{p.Class, withNote(p.Name, strings.Join(notes, " · "))}
}

// gapEntry returns a function that builds the short form of a gap: a period in which no lesson is recorded for a class.
// The form consists of the period's start and its subject.
func gapEntry(lang ui.Lang) func(ui.LessonGap) entry {
	return func(g ui.LessonGap) entry { return entry{g.With, withNote(lang.Time(g.From), g.Subject)} }
}
