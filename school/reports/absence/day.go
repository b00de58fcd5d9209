package absence

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Day lists the pupils who were sick, excused or absent on one day.
type Day struct {
	Day     attendance.Day
	School  string
	IsWhole bool    // the caller sees all pupils on that day
	Classes []Class // every class that the caller may see, even if it has no absentee

	Totals attendance.Totals // each pupil whose attendance is known counts as one day
}

// Class is the part of a [Day] about one class.
type Class struct {
	Name      string
	Absentees []recap.Row // sorted by name; Row.Days contains only this day
	Unknown   int         // number of pupils whose attendance was not taken in a session
	Awaited   int         // number of pupils who may still arrive
}

// ReadDay returns the absentees of a day, from each class's attendance report (a sheet of package recap). A day may
// have two sessions. A pupil who has missed only one of them is listed, too.
func ReadDay(ctx context.Context, s *access.Scope, day attendance.Day) (Day, error) {
	sheets, err := recap.ReadEach(s, recap.Selection{Days: day.Only(), View: recap.Totals}, ctx.Err)
	if err != nil {
		return Day{}, err
	}

	d := Day{Day: day, School: s.Params().School, IsWhole: s.ToSeeRecaps(day.Only()).AllPupils()}
	classes := recap.SchoolOf(sheets).Classes
	isOld, err := recap.IsInOldMonth(unchecked.Tx(s), classes, day)
	if err != nil {
		return Day{}, err
	}
	add := d.addPupil
	if isOld {
		add = d.addSessions
	}

	isCounted := make(map[uint64]bool) // A pupil who is in two classes counts only in the first.
	for _, sheet := range classes {
		class := Class{Name: sheet.Name}
		for _, row := range sheet.Rows {
			if !isCounted[row.ID] && recap.IsSchoolDay(row.Days[0]) {
				isCounted[row.ID] = true
				add(&class, row)
			}
		}
		d.Classes = append(d.Classes, class)
	}
	return d, nil
}

// addPupil counts a pupil once, whatever the number of her sessions. A pupil who has missed two sessions for different
// reasons counts as absent rather than excused, and as excused rather than sick.
func (d *Day) addPupil(c *Class, row recap.Row) {
	for _, code := range []attendance.Code{attendance.Absent, attendance.Excused, attendance.Sick} {
		if row.Rated[code] > 0 {
			c.Absentees = append(c.Absentees, row)
			d.Totals[code] += attendance.WholeDay
			return
		}
	}

	switch {
	case row.Rated[attendance.Unknown] > 0:
		c.Unknown++
	case row.Rated.SchoolDays() == 0:
		c.Awaited++
	default:
		d.Totals[attendance.Present] += attendance.WholeDay
	}
}

// addSessions counts each session of a pupil, as the release did that closed the month; see [recap.IsInOldMonth].
func (d *Day) addSessions(c *Class, row recap.Row) {
	d.Totals.Add(row.Days...)
	if row.Rated.Absences() > 0 {
		c.Absentees = append(c.Absentees, row)
	}
	if row.Rated[attendance.Unknown] > 0 {
		c.Unknown++
	}
}

// Table returns a table of the absentees in classes, which may be a part of d.Classes. The lines below the table always
// describe all of d.Classes.
func (d Day) Table(classes []Class, l sheet.Language) sheet.Table {
	var rows []recap.Row
	var classNames []string
	for _, class := range classes {
		rows = append(rows, class.Absentees...)
		classNames = append(classNames, slices.Repeat([]string{class.Name}, len(class.Absentees))...)
	}

	t := sheet.Table{
		Title: l.Text("absence.title.day"), Name: l.Text("recap.school"), Period: l.Date(d.Day.Time()),
		School: d.School, Len: len(rows), Layout: sheet.Paper, Notes: d.notes(l),
	}
	if !d.IsWhole {
		t.Name, t.Status = l.Text("recap.own_classes"), l.Text("sheet.partial")
	}
	t.Columns = []sheet.Column{
		sheet.RowNumbers(l),
		textColumn("group", l.Text("sheet.column.group"), 12, func(i int) string { return classNames[i] }),
		textColumn("nis", l.Text("sheet.column.nis"), 12, func(i int) string { return rows[i].NIS }),
		textColumn("name", l.Text("sheet.column.name"), 32, func(i int) string { return rows[i].Name }),
		{
			Class: "code", Title: l.Text("recap.state"), Width: 8, Centred: true,
			Cell: func(i int) sheet.Cell { return recap.DayCell(l, rows[i].Days[0]) },
		},
	}
	return t
}

// notes returns the lines below the table. They state the totals, and name the classes whose list may be incomplete
// because attendance was not taken or pupils may still arrive.
func (d Day) notes(l sheet.Language) []string {
	unknown := d.classesWith(func(c Class) int { return c.Unknown })
	awaited := d.classesWith(func(c Class) int { return c.Awaited })
	if d.Totals.SchoolDays() == 0 && unknown == "" && awaited == "" {
		return []string{l.Text("absence.no_school")}
	}

	pupils := func(code attendance.Code) string { return l.Decimal(d.Totals[code].Days()) }
	notes := []string{l.Text("absence.totals", pupils(attendance.Sick), pupils(attendance.Excused),
		pupils(attendance.Absent), l.Decimal(d.Totals.SchoolDays().Days()))}
	if unknown != "" {
		notes = append(notes, l.Text("absence.unknown", unknown))
	}
	if awaited != "" {
		notes = append(notes, l.Text("absence.awaited", awaited))
	}
	return notes
}

// classesWith lists the classes whose count is not 0, as in "7A (3), 8B (30)".
func (d Day) classesWith(count func(Class) int) string {
	var all []string
	for _, class := range d.Classes {
		if n := count(class); n > 0 {
			all = append(all, fmt.Sprintf("%s (%d)", class.Name, n))
		}
	}
	return strings.Join(all, ", ")
}

func textColumn(class, title string, width float64, text func(row int) string) sheet.Column {
	return sheet.Column{
		Class: class, Title: title, Width: width, Cell: func(i int) sheet.Cell { return sheet.Text(text(i)) },
	}
}
