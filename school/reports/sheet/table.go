package sheet

import (
	"iter"
	"slices"
	"strings"
	"time"
)

// Language provides the translated texts of a table. Package ui implements it.
type Language interface {
	// Text returns the text with a key, filled with values; "" for an unknown key.
	Text(key string, values ...any) string
	// Letter returns the letter that reports print for an attendance code, given the code's API name.
	Letter(code string) string
	Month(time.Time) string
	Date(time.Time) string
	Decimal(float64) string
}

// Table is a report as people read it. Only Columns is required.
type Table struct {
	Title, Name, Period, School string // the heading, such as Attendance, X-3 and November 2026

	About    string // a line below the heading of a page, such as a person's staff number (NIP)
	Coverage string // a notice that the totals omit the start of the period
	Status   string // the number and hash of a closed month's stored copy, or a notice that it is a draft
	Warning  string // a notice that check-ins may be missing
	Rules    string // names the version of the attendance rules that closed the month; "" for the current version

	Letterhead *Letterhead // nil for the school's present letterhead

	Columns []Column
	Len     int // the number of rows

	Notes      []string // lines below the table, such as the legend
	Signatures []Signature

	Layout Layout // applies only to a workbook
	ID     uint64 // distinguishes the worksheets of two tables with the same Name
}

// Letterhead is the letterhead that the table of a closed month has kept.
type Letterhead struct {
	Above, Address []string  // the lines above and below the school's name
	Logo           string    // the tag of the logo; "" for none
	Place          string    // the town in which the table is signed
	Date           time.Time // the day on which it is signed
}

// Column is a column with its cells.
type Column struct {
	Class string // CSS class on a page, such as "name" or "day"
	Title string
	Cell  func(row int) Cell
	Foot  Cell // the total

	Width   float64 // in a workbook, in characters; 0 for that of the title and the first rows
	Centred bool    // in a workbook with the layout Paper
}

// RowNumbers returns the column that numbers the rows.
func RowNumbers(l Language) Column {
	return Column{
		Class: "no", Title: l.Text("sheet.column.no"), Width: 4, Centred: true,
		Cell: func(row int) Cell { return Number(float64(row + 1)) },
	}
}

// Same returns a function for [Column.Cell] that returns the same text in every row.
func Same(text string) func(row int) Cell {
	return func(int) Cell { return Text(text) }
}

// WithoutZeros returns the column with empty cells in place of its zeros. The total stays.
func (c Column) WithoutZeros() Column {
	cellOf := c.Cell
	c.Cell = func(row int) Cell {
		cell := cellOf(row)
		if !cell.isText() && cell.number == 0 {
			return Cell{}
		}
		return cell
	}
	return c
}

// Signature is a place to sign.
type Signature struct {
	Role, Name string
}

// NameOnLines returns the name with each staff number (NIP) on a line of its own.
func (s Signature) NameOnLines() string { return strings.ReplaceAll(s.Name, ", NIP ", "\nNIP ") }

// Rows returns the rows. It reuses the slice, so a row is valid until the next one.
func (t Table) Rows() iter.Seq[[]Cell] {
	return func(yield func([]Cell) bool) {
		row := make([]Cell, len(t.Columns))
		for n := range t.Len {
			for i := range row {
				row[i] = t.Columns[i].Cell(n)
				t.Columns[i].classify(&row[i])
			}
			if !yield(row) {
				return
			}
		}
	}
}

// Slice returns the table with only the rows from first up to end. The rows keep their numbers. The totals and the
// signatures are about all rows, so only the slice with the last row has them.
func (t Table) Slice(first, end int) Table {
	t.Columns = slices.Clone(t.Columns)
	for i, column := range t.Columns {
		t.Columns[i].Cell = func(row int) Cell { return column.Cell(first + row) }
		if end < t.Len {
			t.Columns[i].Foot = Cell{}
		}
	}
	if end < t.Len {
		t.Signatures = nil
	}
	t.Len = end - first
	return t
}

// Foot returns the row of totals.
func (t Table) Foot() []Cell {
	row := make([]Cell, len(t.Columns))
	for i, c := range t.Columns {
		row[i] = c.Foot
		c.classify(&row[i])
	}
	return row
}

// head returns the row of titles.
func (t Table) head() []Cell {
	row := make([]Cell, len(t.Columns))
	for i, c := range t.Columns {
		row[i] = Word(c.Title)
	}
	return row
}

// classify sets the class of a cell to that of the column, unless the cell has its own.
func (c *Column) classify(cell *Cell) {
	if cell.Class == "" {
		cell.Class = c.Class
	}
}

// HasChanges reports whether a cell is marked as changed.
func (t Table) HasChanges() bool {
	for row := range t.Rows() {
		for _, c := range row {
			if c.Changed {
				return true
			}
		}
	}
	return false
}

// Link turns the cells into links in all columns with the given Class. href returns "" for a row without a link.
func (t *Table) Link(class string, href func(row int) string) {
	for i, column := range t.Columns {
		if column.Class != class {
			continue
		}
		t.Columns[i].Cell = func(row int) Cell {
			c := column.Cell(row)
			c.Href = href(row)
			return c
		}
	}
}
