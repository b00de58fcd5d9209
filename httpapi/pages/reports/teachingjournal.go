package reports

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/reports/teaching"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/ui"
)

// The teaching journal lists the lessons that teachers have recorded, with their topics and attendance. There is a
// journal for each teacher and for each group.

func (s *Pages) teachingJournalRoutes() []auth.Route {
	p := page.New(s.Site, page.JournalTab.Key, readTeachingJournal, "teacher_id", "group_id", "subject", "view",
		"from", "to")
	return []auth.Route{page.Get(paths.TeachingJournal, access.Staff.About(access.OneGroup), p.Show).FromHome()}
}

// readTeachingJournal fills the teaching journal page, which lists the recorded lessons of a teacher or a group. The
// date range defaults to the current month. With view=pupils, the page shows the attendance of each pupil instead.
//
// If the query names neither a teacher nor a group, a caller who may read all lessons gets an index of the journals.
// Other callers get their own journal, or the index while lessons are disabled.
func readTeachingJournal(r *page.Request, d *TeachingJournal) error {
	q, lang := r.Params, page.LangOf(r.Request)
	var sel teaching.Selection
	fresh, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		sel = teaching.ReadSelection(q, tx.Today())
		sel.WithSubstitutes = true
		if q.Text("from")+q.Text("to") == "" {
			sel.Days = tx.Today().Month()
		}
		d.Now = page.Zone(tx.Params().Zone).Local(tx.Now())
		keepJournalForm(r, sel, d)
		sees, err := tx.SeesLessons()
		if err := cmp.Or(q.Done(), err); err != nil {
			return err
		}

		// Only a caller who may read all lessons may read a lesson without a teacher and a group.
		seesAll, isOfAll := sees(attendance.Lesson{}), sel.GroupID == 0 && sel.TeacherID == 0
		if isOfAll && !seesAll {
			sel.TeacherID, sel.GroupID = ownJournal(tx)
		}
		if d.Tabs, err = journalTabs(tx, sel, seesAll); err != nil {
			return err
		}
		linkJournal(sel, func(days attendance.DayRange) bool { return schoolday.SeesAny(sees, sel.List, days) }, d)
		switch {
		case isOfAll && (seesAll || !tx.HasLessons()):
			return readJournalIndex(tx, sel.Days, d)
		case !sel.ByPupil:
			return readJournalEntries(r, tx, sel, d)
		}

		j, err := schoolday.ReadLabelledJournal(tx, sel)
		if err == nil {
			d.Table, d.ByPupil = j.Table(sheet.XLSX, r.Incomplete().On(j.Days), lang), true
			d.Coverage = page.CoverageView(j.Coverage)
		}
		return err
	})
	if problem.IsCode(err, problem.CodeInvalidQuery) || problem.IsCode(err, problem.CodeManyDays) {
		return r.Refuse(err)
	}
	if err != nil {
		return err
	}

	r.Days = sel.Days
	d.Stale, d.AsOf = fresh.Stale, fresh.AsOf.In(d.Now.Location())
	d.Period = recap.PeriodName(sel.Days, lang)
	d.Downloads = page.ReportDownloads("/lessons", lang, fresh,
		append(schoolday.JournalParams(sel), "substitutes", "true"))
	return nil
}

// ownJournal returns the teacher or the group whose journal the caller sees by default; the other id is 0. Non-teaching
// staff with own groups see the first group. All other callers see their own lessons.
func ownJournal(tx *access.Scope) (teacher, group uint64) {
	if groups := tx.OwnGroups(); tx.Viewer.NonTeaching && len(groups) > 0 {
		return 0, groups[0]
	}
	return tx.Viewer.ID, 0
}

// keepJournalForm fills the form that changes the date range. It shows the dates as they were typed, and carries the
// other filters in hidden fields, so that submitting the form changes only the dates.
func keepJournalForm(r *page.Request, sel teaching.Selection, d *TeachingJournal) {
	d.Values = url.Values{
		"from": {cmp.Or(r.Params.Text("from"), sel.Days.Since.String())},
		"to":   {cmp.Or(r.Params.Text("to"), (sel.Days.Until - 1).String())},
	}
	for pair := range slices.Chunk(schoolday.JournalFilters(sel), 2) {
		if pair[1] != "" {
			d.Kept = append(d.Kept, lesson.HiddenField{Name: pair[0], Value: pair[1]})
		}
	}
}

// journalTabs returns the tabs of the page: the index if seesAll is true, the caller's own journal if the caller
// teaches, and one tab for each of the caller's groups. The template supplies the names of the first two tabs.
func journalTabs(tx *access.Scope, sel teaching.Selection, seesAll bool) (tabs []TimesheetTab, _ error) {
	add := func(name string, teacher, group uint64) {
		link := ui.Link{
			Name: name, Href: schoolday.JournalOf(lessons.List{Days: sel.Days, TeacherID: teacher, GroupID: group}),
		}
		isCurrent := sel.TeacherID == teacher && sel.GroupID == group
		tabs = append(tabs, TimesheetTab{Link: link, Own: teacher != 0, Current: isCurrent})
	}

	if seesAll {
		add("", 0, 0)
	}
	if tx.Viewer.Role == attendance.Teacher && tx.HasOwnLessons() {
		add("", tx.Viewer.ID, 0)
	}
	for _, id := range tx.OwnGroups() {
		g, err := tx.AnyGroup(id)
		if err != nil {
			return nil, err
		}
		add(g.Name, 0, id)
	}
	return tabs, nil
}

// linkJournal sets the links to the previous and next date range, to the whole semester, and to the parent page. The
// parent of a per-pupil view is the teacher's or group's journal. The parent of a journal without a tab is the index.
// It omits the ranges that mayOpen rejects. The caller must set d.Tabs first.
func linkJournal(sel teaching.Selection, mayOpen func(attendance.DayRange) bool, d *TeachingJournal) {
	during := func(days attendance.DayRange) string {
		if !mayOpen(days) {
			return ""
		}
		other := sel
		other.Days = days
		return page.URL(paths.TeachingJournal, schoolday.JournalParams(other)...)
	}

	previous, next := timesheet.Selection{Days: sel.Days}.Adjacent()
	d.Previous, d.Next = during(previous.Days), during(next.Days)
	if semester := recap.Semester(sel.Days.Since); semester != sel.Days {
		d.Semester = during(semester)
	}

	switch isTab := slices.ContainsFunc(d.Tabs, func(tab TimesheetTab) bool { return tab.Current }); {
	case sel.ByPupil && sel.TeacherID != 0:
		d.Up = schoolday.JournalOf(lessons.List{Days: sel.Days, TeacherID: sel.TeacherID})
	case sel.ByPupil:
		d.Up = schoolday.JournalOf(lessons.List{Days: sel.Days, GroupID: sel.GroupID})
	case !isTab:
		d.Up = schoolday.JournalOf(lessons.List{Days: sel.Days})
	}
}

// readJournalIndex lists the teachers and groups, each with its lesson counts and a link to its journal.
func readJournalIndex(tx *access.Scope, days attendance.DayRange, d *TeachingJournal) error {
	link := func(l teaching.Listed, to lessons.List) JournalLink {
		return JournalLink{Link: ui.Link{Name: l.Name, Href: schoolday.JournalOf(to)}, Lessons: l.Lessons, Held: l.Held}
	}

	teachers, groups, err := teaching.ReadIndex(tx, days)
	if err != nil {
		return err
	}
	for _, l := range teachers {
		d.Teachers = append(d.Teachers, link(l, lessons.List{Days: days, TeacherID: l.ID}))
	}
	var ids []uint64
	for _, l := range groups {
		d.Groups = append(d.Groups, link(l, lessons.List{Days: days, GroupID: l.ID}))
		ids = append(ids, l.ID)
	}

	coverage, err := recap.ReadCoverage(tx, days, ids...)
	if err != nil {
		return err
	}
	d.Coverage = page.CoverageView(coverage)
	return nil
}

// readJournalEntries fills the list of lessons in two forms: d.Table, oldest first, and d.Entries for phones, newest
// first. It also lists the lessons that substitutes taught, and links the per-pupil view of each subject and group.
func readJournalEntries(r *page.Request, tx *access.Scope, sel teaching.Selection, d *TeachingJournal) error {
	j, err := schoolday.ReadLabelledJournal(tx, sel)
	if err != nil {
		return err
	}

	lang, linked := page.LangOf(r.Request), make(map[lessons.List]bool)
	for _, e := range slices.Backward(j.Entries) {
		row := journalEntry(tx, j, e)
		row.Remarks = j.Remarks(e, lang)
		d.Entries = append(d.Entries, row)
	}
	for _, e := range slices.Backward(j.Covered) {
		row := journalEntry(tx, j, e)
		row.Remarks, row.Missing = lang.Text("teach.by", j.Users[e.TeacherID].Name), j.Missing(e, lang)
		d.Covered = append(d.Covered, row)
	}

	// Link each subject of each group once, if one of its lessons has pupils' attendance (Marks).
	for _, e := range slices.Backward(slices.Concat(j.Covered, j.Entries)) {
		subject := lessons.List{GroupID: e.GroupID, Subject: strings.ToLower(e.Title)}
		if !linked[subject] && len(e.Marks) > 0 {
			linked[subject] = true
			to := teaching.Selection{List: sel.List, ByPupil: true}
			to.GroupID, to.Subject = e.GroupID, e.Title
			href := page.URL(paths.TeachingJournal, schoolday.JournalParams(to)...)
			d.Subjects = append(d.Subjects, ui.Link{Name: e.Title + " · " + j.Groups[e.GroupID], Href: href})
		}
	}
	names.Sort(d.Subjects, func(l ui.Link) string { return l.Name })

	d.Table, d.Held = j.Table(sheet.XLSX, r.Incomplete().On(j.Days), lang), j.Held()
	d.Coverage = page.CoverageView(j.Coverage)
	// The table and d.Entries are in opposite orders.
	d.Table.Link("date", func(row int) string { return d.Entries[len(d.Entries)-1-row].Href })
	return nil
}

// journalEntry returns the row of one lesson, without its remarks. The row names the teacher unless the journal belongs
// to one teacher, and links the lesson form if the caller may edit the lesson.
func journalEntry(tx *access.Scope, j teaching.Journal, e teaching.Entry) JournalEntry {
	row := JournalEntry{
		LessonLine: lesson.LineView(e.Marked, j.Groups[e.GroupID]), Topic: e.Topic,
		Pupils: len(e.Marks), There: len(e.Present) + len(e.Late),
	}
	if j.TeacherID == 0 {
		row.With = j.Users[e.TeacherID].Name
	}
	row.Href = lesson.ChangePath(tx, e.Marked)
	for _, mark := range e.Counted {
		row.Skipped += schoolday.OneIf(mark.HasSkipped())
	}
	return row
}
