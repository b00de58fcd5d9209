package absence

import (
	"cmp"
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Notes lists the sick and leave notes of a group, with their texts. A note reports or requests an absence, for example
// "sick from 18 to 20 January: fever".
type Notes struct {
	Sheet recap.Sheet // the group's attendance report for the period
	Rows  []NoteRow   // by the person's name, and then by the first day
}

// NoteRow is a note with the person whom it is about.
type NoteRow struct {
	attendance.Note
	Person attendance.User
}

// ReadNotes returns the notes of a group's members. A note is included if it covers at least one of the days, and its
// person was in the group on that day. ReadNotes omits withdrawn notes, and notes that the caller may not read. group
// must not be 0.
func ReadNotes(ctx context.Context, s *access.Scope, group uint64, days attendance.DayRange) (Notes, error) {
	sheets, err := recap.Read(ctx, s, recap.Selection{GroupID: group, Days: days, View: recap.Totals})
	if err != nil {
		return Notes{}, err
	}

	all := Notes{Sheet: sheets[0]}
	for _, row := range all.Sheet.Rows {
		notes, err := notesOf(s, row, days)
		if err != nil {
			return Notes{}, err
		}
		all.Rows = append(all.Rows, notes...)
	}
	return all, nil
}

// notesOf returns the notes of one person for [ReadNotes], ordered by their first day. row.Days begins at days.Since.
func notesOf(s *access.Scope, row recap.Row, days attendance.DayRange) (notes []NoteRow, _ error) {
	stored, err := unchecked.Tx(s).FactsAbout(row.ID, days)
	if err != nil {
		return nil, err
	}

	// A row has no attendance code on the days on which its person was not in the group.
	isInGroup := func(day attendance.DayCodes) bool { return day != attendance.DayCodes{} }
	for _, f := range stored {
		n, isNote := facts.Shown(s, f).Content.(attendance.Note)
		if !isNote || n.State == attendance.Withdrawn || !facts.Sees(s, f) {
			continue
		}
		// A note with gaps gets a row for each run of its days.
		for _, run := range n.Runs() {
			shared := run.Within(days)
			if shared.IsEmpty() {
				continue
			}
			if slices.ContainsFunc(row.Days[shared.Since-days.Since:shared.Until-days.Since], isInGroup) {
				n.Dates = attendance.Dates{First: run.Since, Last: run.Until - 1}
				notes = append(notes, NoteRow{Note: n, Person: row.User})
			}
		}
	}
	slices.SortStableFunc(notes, func(a, b NoteRow) int { return cmp.Compare(a.First, b.First) })
	return notes, nil
}

// Table returns the notes in a language.
func (all Notes) Table(l sheet.Language) sheet.Table {
	column := func(title string, width float64, text func(NoteRow) string) sheet.Column {
		return textColumn("words", l.Text(title), width, func(i int) string { return text(all.Rows[i]) })
	}
	t := sheet.Table{
		Title: l.Text("absence.title.notes"), Name: all.Sheet.Name, Period: recap.PeriodName(all.Sheet.Days, l),
		School: all.Sheet.School, Len: len(all.Rows), Layout: sheet.Paper, Notes: []string{l.Text("absence.private")},
	}
	if all.Sheet.IsPartial {
		t.Status = l.Text("sheet.partial")
	}
	t.Columns = []sheet.Column{
		sheet.RowNumbers(l),
		column("sheet.column.nis", 12, func(n NoteRow) string { return n.Person.NIS }),
		column("sheet.column.name", 32, func(n NoteRow) string { return n.Person.Name }),
		column("absence.column.first", 17, func(n NoteRow) string { return boundText(n.First, n.From) }),
		column("absence.column.last", 17, func(n NoteRow) string { return boundText(n.Last, n.Until) }),
		column("absence.column.code", 22, func(n NoteRow) string { return kindText(n.Note, l) }),
		column("recap.state", 20, func(n NoteRow) string { return l.Text("notestate." + n.State.String()) }),
		column("absence.column.text", 50, func(n NoteRow) string { return n.Text }),
	}
	return t
}

// boundText returns the first or the last day of a note, with its time if the note has one: "2027-01-21 10:30".
func boundText(day attendance.Day, b attendance.Bound) string {
	if !b.Set {
		return day.String()
	}
	return day.String() + " " + b.At.OnClock().String()
}

// kindText returns the name of a note's attendance code, such as "Sick". It adds a remark if the note covers only one
// session, or the same hours on each of several days.
func kindText(n attendance.Note, l sheet.Language) string {
	kind := l.Text("code." + n.Code.String())
	if n.Session != 0 {
		return l.Text("absence.in_session", kind, n.Session)
	}
	if n.HasHours() && n.First != n.Last && !n.IsOneSpan() {
		return l.Text("absence.each_day", kind)
	}
	return kind
}
