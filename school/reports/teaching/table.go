package teaching

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file lays out a teaching journal, the list of a teacher's or a class's recorded lessons, as a table. An entry is
// one recorded lesson, a period is a numbered teaching hour of the day, and a mark is one pupil's attendance code in
// one lesson. Printed codes include S (sick) and B (skipped the lesson).

// codes lists the attendance codes that get a column of totals. The column for Unknown counts the uncertain marks.
var codes = []attendance.Code{
	attendance.Present, attendance.Late, attendance.Sick, attendance.Excused, attendance.OnDuty, attendance.Skipped,
	attendance.Absent, attendance.Unknown,
}

// counts contains the number of marks with each code.
type counts map[attendance.Code]int

func (c counts) add(m lessons.Mark) {
	if m.Unsure {
		m.Code = attendance.Unknown
	}
	c[m.Code]++
}

// layout lays out a journal in a language.
type layout struct {
	Journal
	sheet.Language
	isCSV bool
}

// Table lays out the journal with a row for each lesson or, with ByPupil, for each pupil. A CSV file has no heading, so
// it repeats any warning in each row, and its column titles contain full dates.
func (j Journal) Table(form sheet.Form, missing incomplete.Reasons, lang sheet.Language) sheet.Table {
	l := layout{j, lang, form != sheet.XLSX}
	t := sheet.Table{
		Title: l.Text("teachingsheet.title"), Name: j.Name(), Period: recap.PeriodName(j.Days, lang), School: j.School,
		Coverage: recap.CoverageNote(j.Coverage, lang), Warning: recap.Warning(missing, lang),
		Layout: sheet.Paper, ID: j.GroupID,
	}
	if j.ByPupil {
		l.addPupils(&t)
	} else {
		l.addLessons(&t)
	}

	if j.IsPartial {
		t.Status = l.Text("teachingsheet.partial")
	} else {
		t.Signatures = l.signatures()
	}
	if warning := strings.TrimSpace(t.Status + " " + t.Warning); l.isCSV && warning != "" {
		t.Columns = append(t.Columns, sheet.Column{Title: l.Text("sheet.column.warning"), Cell: sheet.Same(warning)})
	}
	return t
}

// Name returns the selected subject, group and teacher.
func (j Journal) Name() string {
	return joined(" · ", j.Subject, j.Groups[j.GroupID], j.Users[j.TeacherID].Name)
}

func joined(between string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), between)
}

func (l layout) signatures() []sheet.Signature {
	all := []sheet.Signature{recap.Signature(l.Text("sheet.principal"), l.principals...)}
	switch {
	case l.TeacherID != 0:
		return append(all, recap.Signature(l.Text("teachingsheet.teacher"), l.signers...))
	case l.Classes != nil:
		return append(all, recap.Signature(l.Text("teachingsheet.club_head"), l.signers...))
	case l.GroupID != 0:
		return append(all, recap.Signature(l.Text("sheet.teacher"), l.signers...))
	}
	return all
}

// addLessons fills t with a row for each lesson. Except in a CSV file, it omits the column of the teacher or the group
// if the selection names one.
func (l layout) addLessons(t *sheet.Table) {
	text := func(class, title string, width float64, value func(Entry) string) sheet.Column {
		return sheet.Column{
			Class: class, Title: title, Width: width,
			Cell: func(i int) sheet.Cell { return sheet.Text(value(l.Entries[i])) },
		}
	}
	add := func(columns ...sheet.Column) { t.Columns = append(t.Columns, columns...) }

	t.Len = len(l.Entries)
	add(sheet.RowNumbers(l), sheet.Column{
		Class: "date", Title: l.Text("filter.date"), Width: 11, Cell: l.date, Foot: sheet.Text(l.Text("sheet.sum")),
	})
	add(text("first-last", l.Text("teachingsheet.periods"), 7, Entry.Periods))
	add(text("from-until", l.Text("teachingsheet.times"), 12, l.times))
	if l.GroupID == 0 || l.isCSV {
		add(text("group", l.Text("sheet.column.group"), 9, func(e Entry) string { return l.Groups[e.GroupID] }))
	}
	if l.TeacherID == 0 || l.isCSV {
		teacher := func(e Entry) string { return l.Users[e.TeacherID].Name }
		add(text("words", l.Text("teachingsheet.teacher"), 22, teacher))
	}
	add(text("words", l.Text("teachingsheet.subject"), 20, func(e Entry) string { return e.Title }))
	add(text("words long", l.Text("teachingsheet.topic"), 36, func(e Entry) string { return e.Topic }))
	add(l.sum("total", l.Text("teachingsheet.held"), t.Len, func(i int) int { return l.Entries[i].Held }))

	rows := make([]counts, t.Len)
	for i, e := range l.Entries {
		rows[i] = make(counts)
		for _, m := range e.Counted {
			rows[i].add(m)
		}
	}
	add(l.totals(rows)...)
	add(text("words long", l.Text("teachingsheet.missing"), 40, func(e Entry) string {
		return l.Missing(e, l.Language)
	}))
	add(text("words", l.Text("teachingsheet.remarks"), 28, func(e Entry) string { return l.Remarks(e, l.Language) }))
	t.Notes = append([]string{l.Text("teachingsheet.sum", l.Held(), t.Len)}, l.legend(rows)...)
}

// date returns the date of a row. A page shows it briefly, as in "Mon 4/1".
func (l layout) date(row int) sheet.Cell {
	day := l.Entries[row].Day
	c := sheet.Date(day.Time())
	c.Text = fmt.Sprintf("%.3s %s", l.Text(fmt.Sprint("weekday.", day.Weekday())), shortDate(day))
	return c
}

func shortDate(day attendance.Day) string { return day.Time().Format("2/1") }

func (l layout) times(e Entry) string {
	clock := func(m attendance.Minute) string {
		hour, minute, _ := strings.Cut(m.String(), ":")
		return l.Text("sheet.staff.clock", hour, minute)
	}
	return clock(e.From) + "–" + clock(e.Until)
}

// Missing returns the pupils who were not in a lesson with their marks, such as "Ani (B), Budi (S)".
func (j Journal) Missing(e Entry, l sheet.Language) string {
	var all []string
	for _, m := range e.Marks {
		if !m.Code.IsAttending() {
			all = append(all, fmt.Sprintf("%s (%s)", j.Users[m.UserID].Name, markCell(m, l).Text))
		}
	}
	names.Sort(all, func(name string) string { return name })
	return strings.Join(all, ", ")
}

func markCell(m lessons.Mark, l sheet.Language) sheet.Cell {
	c := sheet.Cell{Text: l.Letter(m.Code.String()), Class: m.Code.String()}
	if m.Unsure {
		c.Text, c.Class = c.Text+"?", attendance.Unknown.String()
	}
	return c
}

// Remarks returns what is unusual about an entry; "" for nothing.
func (j Journal) Remarks(e Entry, l sheet.Language) string {
	var all []string
	add := func(applies bool, remark string) {
		if applies {
			all = append(all, remark)
		}
	}

	// A lesson spans Last-First+1 periods. If it counts fewer, a simultaneous entry has counted the others.
	isShared := e.State == attendance.LessonHeld && e.HasPeriods && e.Held <= int(e.Last-e.First)
	add(e.State == attendance.LessonTask, l.Text("teachingsheet.task"))
	add(e.State == attendance.LessonCancelled, l.Text("teachingsheet.cancelled"))
	add(e.ForID != 0, l.Text("teachingsheet.for", j.Users[e.ForID].Name))
	add(isShared || len(e.Counted) < len(e.Marks), l.Text("teachingsheet.shared"))
	add(e.IsInLeave, l.Text("teachingsheet.in_leave"))
	add(e.EnteredOn != 0, l.Text("teachingsheet.entered", shortDate(e.EnteredOn)))
	return strings.Join(all, " · ")
}

// sum returns a column of numbers with their total. Only a CSV file shows zeros.
func (l layout) sum(class, title string, rows int, value func(row int) int) sheet.Column {
	total := 0
	for i := range rows {
		total += value(i)
	}

	c := sheet.Column{
		Class: class, Title: title, Width: 5, Centred: true, Foot: sheet.Number(float64(total)),
		Cell: func(i int) sheet.Cell { return sheet.Number(float64(value(i))) },
	}
	if l.isCSV {
		return c
	}
	return c.WithoutZeros()
}

func hasUnsure(rows []counts) bool {
	return slices.ContainsFunc(rows, func(c counts) bool { return c[attendance.Unknown] > 0 })
}

// totals returns a column for each code.
func (l layout) totals(rows []counts) (all []sheet.Column) {
	for _, code := range codes {
		if code != attendance.Unknown || l.isCSV || hasUnsure(rows) {
			count := func(i int) int { return rows[i][code] }
			all = append(all, l.sum("total", l.Letter(code.String()), len(rows), count))
		}
	}
	all[0].Class = "total there" // The total of Present needs more room: it can exceed 10,000 in a semester.
	return all
}

func (l layout) legend(rows []counts) []string {
	if hasUnsure(rows) {
		return []string{l.Text("teachingsheet.legend"), l.Text("teachingsheet.unsure")}
	}
	return []string{l.Text("teachingsheet.legend")}
}

// PupilTotal is a pupil with the number of her marks in a journal, by code. Uncertain marks count as Unknown.
type PupilTotal struct {
	attendance.User
	Marks map[attendance.Code]int
}

// PupilTotals returns the totals of the pupils, by name. The journal must be read with ByPupil.
func (j Journal) PupilTotals() (all []PupilTotal) {
	byPupil := make(map[uint64]counts)
	for _, e := range j.Entries {
		for _, m := range e.Counted {
			if byPupil[m.UserID] == nil {
				byPupil[m.UserID] = make(counts)
			}
			byPupil[m.UserID].add(m)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(byPupil)) {
		all = append(all, PupilTotal{j.Users[id], byPupil[id]})
	}
	names.Sort(all, func(p PupilTotal) string { return p.Name })
	return all
}

// addPupils fills t with a row for each pupil, and a column for each meeting. A club's sheet is sorted by class, except
// in a CSV file, whose columns are the same for all groups.
func (l layout) addPupils(t *sheet.Table) {
	pupils := l.PupilTotals()

	t.Title, t.Len = l.Text("teachingsheet.by_pupil"), len(pupils)
	t.Columns = []sheet.Column{sheet.RowNumbers(l), {
		Class: "name", Title: l.Text("sheet.column.name"), Width: 32, Foot: sheet.Text(l.Text("sheet.sum")),
		Cell: func(i int) sheet.Cell { return sheet.Text(pupils[i].Name) },
	}}
	if l.Classes != nil && !l.isCSV {
		grade.Sort(pupils, func(p PupilTotal) string { return l.Classes[p.ID] })
		t.Title = l.Text("teachingsheet.of_club")
		t.Columns = append(t.Columns, sheet.Column{
			Class: "group", Title: l.Text("sheet.column.group"), Width: 9,
			Cell: func(i int) sheet.Cell { return sheet.Text(l.Classes[pupils[i].ID]) },
		})
	}
	for _, m := range meetingsOf(l.Entries) {
		t.Columns = append(t.Columns, l.marksOf(m, pupils))
	}

	rows := make([]counts, len(pupils))
	for i, p := range pupils {
		rows[i] = p.Marks
	}
	t.Columns = append(t.Columns, l.totals(rows)...)
	t.Notes = append(l.legend(rows), l.Text("teachingsheet.not_part"))
}

// meeting is a column in a subject's attendance sheet: a lesson with pupils, which may have several entries.
type meeting struct {
	first *attendance.Lesson
	marks map[uint64]lessons.Mark // by user
}

// meetingsOf merges simultaneous entries with different pupils into one meeting, as when two teachers each teach half
// of a class.
func meetingsOf(entries []Entry) (all []meeting) {
	for _, e := range entries {
		if len(e.Counted) == 0 {
			continue
		}
		i := slices.IndexFunc(all, func(m meeting) bool {
			isTaken := func(mark lessons.Mark) bool { return m.marks[mark.UserID].UserID != 0 }
			return register.AtOneTime(m.first, &e.Lesson) && !slices.ContainsFunc(e.Counted, isTaken)
		})
		if i < 0 {
			i = len(all)
			all = append(all, meeting{&e.Lesson, make(map[uint64]lessons.Mark)})
		}
		for _, mark := range e.Counted {
			all[i].marks[mark.UserID] = mark
		}
	}
	return all
}

// marksOf returns the column of a meeting. Its total counts the pupils who were there.
func (l layout) marksOf(m meeting, pupils []PupilTotal) sheet.Column {
	cells, there := make(map[uint64]sheet.Cell), 0
	for user, mark := range m.marks {
		cells[user] = markCell(mark, l.Language)
		if mark.Code.IsAttending() {
			there++
		}
	}

	c := sheet.Column{
		Class: "meeting", Title: shortDate(m.first.Day), Width: 6, Centred: true, Foot: sheet.Number(float64(there)),
		Cell: func(i int) sheet.Cell { return cells[pupils[i].ID] },
	}
	if l.isCSV {
		c.Title = fmt.Sprint(m.first.Day, " ", m.first.From)
	}
	return c
}
