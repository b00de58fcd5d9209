package recap

import "github.com/hadir-school/hadir/school/reports/sheet"

// blankDays is the number of empty columns: a week with school on Saturday.
const blankDays = 6

// BlankList returns the names of a class with an empty column for each day, for a roll call on paper.
func BlankList(class string, names []string, l sheet.Language) sheet.Table {
	t := sheet.Table{
		Title: l.Text("blank.title"), Name: class, Len: len(names), Notes: []string{l.Text("blank.legend")},
	}
	t.Columns = []sheet.Column{sheet.RowNumbers(l), {
		Class: "name", Title: l.Text("sheet.column.name"), Foot: sheet.Word(l.Text("blank.total")),
		Cell: func(row int) sheet.Cell { return sheet.Text(names[row]) },
	}}
	for range blankDays {
		t.Columns = append(t.Columns, sheet.Column{Class: "blank", Title: l.Text("blank.date"), Cell: sheet.Same("")})
	}
	return t
}
