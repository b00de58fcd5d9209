package recap

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// School contains the attendance totals of the whole school, with one sheet (attendance report) for each class. It is
// the summary that the principal signs.
type School struct {
	Classes []Sheet
	Tally
	Pupils int // a pupil who has changed class counts once
	Days   int // number of days so far on which at least one class had school

	IsExtract bool // the caller may not see all pupils, so Classes may be incomplete
}

// ReadSchool returns the totals of all classes on some days, however large the school is. A teacher gets an extract
// with her own classes.
func ReadSchool(ctx context.Context, s *access.Scope, days attendance.DayRange) (School, error) {
	sel := Selection{Days: days, View: Totals}
	if days == days.Since.Month() { // Only this view has the revisions, the stored copies of a closed month.
		sel.View = Days
	}
	sheets, err := ReadEach(s, sel, ctx.Err)
	if err != nil {
		return School{}, err
	}
	school := SchoolOf(sheets)
	school.IsExtract = !s.ToSeeRecaps(days).AllPupils()
	return school, nil
}

// SchoolOf sums up the classes among some sheets.
func SchoolOf(sheets []Sheet) (school School) {
	pupils, days := make(map[uint64]bool), make(map[int]bool)
	for _, s := range sheets {
		if !s.isClass {
			continue
		}

		school.Classes = append(school.Classes, s)
		for _, row := range s.Rows {
			pupils[row.ID] = true
			school.Add(row.Tally)
			for i, letters := range row.Days {
				if IsSchoolDay(letters) && letters[0] != attendance.NotYet {
					days[i] = true
				}
			}
		}
	}
	school.Pupils, school.Days = len(pupils), len(days)
	return school
}

// Table returns a row for each class with its totals and, for a month, the revision of its sheet. It needs at least one
// class.
func (school School) Table(l sheet.Language) sheet.Table {
	// Lay out a sheet that has a class in each row instead of a person, and adapt its heading.
	first := school.Classes[0]
	sum := Sheet{Selection: Selection{Days: first.Days, View: Totals}, Tally: school.Tally}
	for _, class := range school.Classes {
		sum.Rows = append(sum.Rows, Row{Tally: class.Tally})
	}

	t := sum.Table(l)
	t.Name, t.School = l.Text("recap.school"), first.School
	t.Signatures = []sheet.Signature{Signature(l.Text("sheet.principal"), first.Principal...)}
	isMonth := first.View == Days
	if isMonth && slices.ContainsFunc(school.Classes, func(s Sheet) bool { return s.Revision == 0 }) {
		t.Status = l.Text("sheet.draft")
	}
	if school.IsExtract {
		t.Name, t.Status = l.Text("recap.own_classes"), l.Text("sheet.partial")
		t.Signatures = nil
	}

	// State from which day on the totals count. A closed class keeps the coverage with which it was signed.
	var covered attendance.Coverage
	for _, class := range school.Classes {
		if x, isClosed := class.Closing(); isClosed {
			class.Coverage = x.Coverage()
		}
		covered = covered.With(class.Coverage)
	}
	t.Coverage = CoverageNote(covered, l)

	// Keep the columns of totals, and replace the personal columns before them by the class and its number of pupils.
	figures := t.Columns[slices.IndexFunc(t.Columns, func(c sheet.Column) bool { return c.Class == "total" }):]
	t.Columns = slices.Concat([]sheet.Column{sheet.RowNumbers(l), {
		Class: "name", Title: l.Text("sheet.column.group"), Width: 20, Foot: sheet.Text(l.Text("sheet.sum")),
		Cell: func(i int) sheet.Cell { return sheet.Text(school.Classes[i].Name) },
	}, {
		Class: "total", Title: l.Text("sheet.column.pupils"), Width: 8, Centred: true,
		Foot: sheet.Number(float64(school.Pupils)),
		Cell: func(i int) sheet.Cell { return sheet.Number(float64(len(school.Classes[i].Rows))) },
	}}, figures)
	if isMonth {
		t.Columns = append(t.Columns, sheet.Column{
			Class: "closing", Title: l.Text("recap.state"), Width: 40,
			Cell: func(i int) sheet.Cell { return sheet.Text(school.Classes[i].status(l)) },
		})
	}
	return t
}

// Summary is like Table, but leaves the percentage empty for a class whose attendance was never taken. A 0 would read
// as a class without absences.
func (school School) Summary(l sheet.Language) sheet.Table {
	t := school.Table(l)
	percent := &t.Columns[slices.IndexFunc(t.Columns, func(c sheet.Column) bool { return c.Class == "percent" })]
	cellOf := percent.Cell
	percent.Cell = func(i int) sheet.Cell {
		if school.Classes[i].Totals.SchoolDays() == 0 {
			return sheet.Cell{}
		}
		return cellOf(i)
	}
	if school.Totals.SchoolDays() == 0 {
		percent.Foot = sheet.Cell{}
	}
	return t
}
