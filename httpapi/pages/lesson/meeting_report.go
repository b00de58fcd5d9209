package lesson

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/teaching"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page of a club or a dormitory: its meetings of a semester, and its members with their totals.
// It takes the place of the class page and of the recap, whose school days belong to the members' classes.

func meetingsPath(group uint64) string { return paths.Class(group) + "/meetings" }

// OnlyMeets reports whether a group has no page of the school day: it is a club for all its members, apart from heads
// who are listed among them.
func OnlyMeets(tx *access.Scope, group uint64, club store.Club) bool {
	return club.Meets() && len(attendance.Minus(club.Others, tx.PeopleOf(group, store.Responsible))) == 0
}

// ReadMeetings reads the semester that contains the parameter date, or today.
func ReadMeetings(r *page.Request, d *Meetings) error {
	group, err := r.PathID()
	if err != nil {
		return err
	}
	day, _ := r.Params.Day("date")
	err = r.ReadState(func(tx *access.Scope) error {
		days := recap.Semester(cmp.Or(day, tx.Today()))
		sel := teaching.Selection{List: lessons.List{Days: days, GroupID: group}, ByPupil: true}
		sees, errSees := tx.SeesLessons()
		j, err := teaching.Read(tx, sel)
		if err := cmp.Or(errSees, err); err != nil {
			return err
		}
		if d.Club, err = ReadClub(tx, attendance.Group{ID: group, Name: j.Groups[group]}); err != nil {
			return err
		}

		r.Days, d.IsPartial = days, j.IsPartial
		d.Period = recap.Selection{Days: days, View: recap.Totals}.Heading(page.LangOf(r.Request))
		link := func(day attendance.Day) string {
			if other := recap.Semester(day); !other.Has(tx.Today()) && !schoolday.SeesAny(sees, sel.List, other) {
				return ""
			}
			return page.URL(meetingsPath(group), "date", day.String())
		}
		d.Previous, d.Next = link(days.Since-1), link(days.Until)
		d.Sheet = page.URL(paths.TeachingJournal, schoolday.JournalParams(sel)...)
		for _, e := range slices.Backward(j.Entries) {
			if len(e.Marks) > 0 {
				d.Lines = append(d.Lines, meetingLine(tx, e.Marked))
			}
		}

		club, err := tx.Club(group, tx.Today())
		if err != nil {
			return err
		}
		d.IsOnlyClub = OnlyMeets(tx, group, club)
		d.MayExcuse = d.IsOnlyClub && tx.ToChange(tx.Today().Only()).Everyone()
		if d.Own, d.Others, err = schoolday.OtherOwnGroups(tx, group); err != nil {
			return err
		}
		// A former head reads his meetings, but not who is a member now.
		var present []uint64
		if days.Has(tx.Today()) && sees(attendance.Lesson{Slot: attendance.Slot{GroupID: group, Day: tx.Today()}}) {
			present = club.Members
		}
		d.Size = len(present)
		d.Members, err = readMembers(tx, j, present)
		return err
	})
	if d.Own && d.IsOnlyClub {
		r.Nav = "class"
	}
	return err
}

// readMembers returns the present members of a club and the other pupils of its journal, by class and name.
func readMembers(tx *access.Scope, j teaching.Journal, present []uint64) (rows []ClubMember, _ error) {
	ids := slices.Clone(present)
	marks := make(map[uint64]map[attendance.Code]int)
	for _, total := range j.PupilTotals() {
		ids, marks[total.ID] = append(ids, total.ID), total.Marks
	}

	last := min(j.Days.Until-1, tx.Today())
	view := tx.ToView(tx.Today().Only())
	for _, id := range attendance.Union(ids, nil) {
		pupil, errPupil := tx.Profile(id)
		class, err := lessons.ClassOn(tx, id, last)
		if err := cmp.Or(errPupil, err); err != nil {
			return nil, err
		}
		row := ClubMember{Name: tx.NameInClass(id, pupil.Name), Class: class}
		if slices.Contains(present, id) && view.Sees(id) {
			row.Href = schoolday.DayOf(id, tx.Today())
		}
		for code, n := range marks[id] {
			row.Listed += n
			row.There += n * schoolday.OneIf(code.IsAttending())
			row.OnLeave += n * schoolday.OneIf(ui.Code(code.String()).IsLeave())
		}
		rows = append(rows, row)
	}
	names.Sort(rows, func(m ClubMember) string { return m.Name })
	grade.Sort(rows, func(m ClubMember) string { return m.Class })
	return rows, nil
}

// meetingLine returns the summary of a meeting. It links the form if the caller may change the meeting.
func meetingLine(tx *access.Scope, m lessons.Marked) MeetingLine {
	return MeetingLine{
		Day: m.Day.Time(), From: page.WallTime(m.From), Until: page.WallTime(m.Until),
		There: len(m.Present) + len(m.Late), Pupils: len(m.Pupils()), Href: ChangePath(tx, m),
	}
}

// ChangePath returns the URL of the form that changes a lesson or a meeting, or "" if the caller has none. The form of
// a meeting passes other activities on to that of a lesson.
func ChangePath(tx *access.Scope, m lessons.Marked) string {
	switch {
	case tx.NeedToEnterLesson(m.Lesson) != nil:
		return ""
	case lessons.IsMeeting(m.Lesson):
		return meetingPath(m.ID)
	case tx.HasLessons():
		return lessonPath(m.ID)
	}
	return ""
}

// ReadClub returns a club with its latest meeting of today, and the link to its form if the caller may enter one.
func ReadClub(tx *access.Scope, g attendance.Group) (Club, error) {
	club := Club{ID: g.ID, Name: g.Name}
	own := attendance.Lesson{Slot: attendance.Slot{GroupID: g.ID, TeacherID: tx.Viewer.ID, Day: tx.Today()}}
	if !tx.IsArchived(g.ID) && tx.NeedToEnterLesson(own) == nil {
		club.NewMeeting = newMeetingPath(g.ID)
	}

	today, err := lessons.List{Days: own.Days(), GroupID: g.ID}.Unmarked(tx)
	if err != nil || len(today) == 0 {
		return club, err
	}
	club.Last = new(meetingLine(tx, today[len(today)-1]))
	return club, nil
}

// meetingsInstead returns the URL of the report that replaces a group's recap for a selection, or "" if the group is no
// club. A month that a club has closed while it still counted for the school day keeps its sheet.
func meetingsInstead(tx *access.Scope, group uint64, sel recap.Selection) (string, error) {
	day := max(sel.Days.Since, min(sel.Days.Until-1, tx.Today()))
	club, err := tx.Club(group, day)
	if err != nil || !club.OnlyMeets(tx.Viewer.ID) || sel.Revision != 0 {
		return "", err
	}
	predates, err := recap.WasClosedBefore(tx, attendance.EvidenceEdition, group, sel.Days)
	if err != nil {
		return "", err
	}

	if sel.View == recap.Days && predates {
		return "", nil
	}
	return page.URL(meetingsPath(group), "date", day.String()), nil
}

// WithoutClubs separates the clubs from a list of sheets, and returns the links to their meetings. A closed sheet
// that has changed stays, so that it can be closed again. The head of a club gets no sheet of it, so the clubs among
// own, the caller's groups, are linked too.
func WithoutClubs(
	tx *access.Scope, all []recap.Sheet, own []uint64, sel recap.Selection,
) (sheets []recap.Sheet, clubs []ui.Link, _ error) {
	for _, s := range all {
		href, err := meetingsInstead(tx, s.GroupID, sel)
		if err != nil {
			return nil, nil, err
		}
		if href == "" || s.HasChanged() {
			sheets = append(sheets, s)
		} else {
			clubs = append(clubs, ui.Link{Name: s.Name, Href: href})
		}
	}
	if sel.GroupID != 0 {
		return sheets, clubs, nil
	}

	for _, id := range own {
		g, err := tx.AnyGroup(id)
		if err != nil {
			return nil, nil, err
		}
		if g.Kind == attendance.Class || slices.ContainsFunc(all, func(s recap.Sheet) bool { return s.GroupID == id }) {
			continue
		}
		href, err := meetingsInstead(tx, id, sel)
		if err != nil {
			return nil, nil, err
		}
		if href != "" {
			clubs = append(clubs, ui.Link{Name: g.Name, Href: href})
		}
	}
	return sheets, clubs, nil
}
