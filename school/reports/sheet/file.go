// Package sheet writes tables as files for programs and for spreadsheets.
//
// A cell states its kind, so that a spreadsheet guesses nothing: a user's text never becomes a formula, a number or a
// date. The writers hold one row in memory.
package sheet

import "io"

// Form is the layout of a file.
type Form uint8

// The forms.
const (
	// CSV is for programs: commas, decimal points, and no byte order mark.
	CSV Form = iota
	// SpreadsheetCSV is for Excel and LibreOffice with Indonesian settings: a byte order mark, semicolons and decimal
	// commas. A text that resembles a value is written as ="0042".
	SpreadsheetCSV
	// XLSX is a workbook.
	XLSX
)

// Extension returns the end of a file name, without the dot.
func (f Form) Extension() string {
	if f == XLSX {
		return "xlsx"
	}
	return "csv"
}

// Kind is what the text of a cell means.
type Kind uint8

// The kinds. Only a Text may come from a user.
const (
	Text     Kind = iota
	Word          // a fixed word or a timestamp
	Number        // with a decimal point
	Date          // in the layout time.DateOnly
	Time          // in the layout time.TimeOnly
	Duration      // likewise, with any number of hours
)

// Cell is a value in a row. An empty text is an empty cell.
type Cell struct {
	Kind Kind
	Text string
}

// Column is the head of a column.
type Column struct {
	Title string
	Width int // in characters, for XLSX
}

// Writer writes the rows of a table.
type Writer interface {
	Write(row []Cell) error
	// Close ends the file. It leaves the underlying writer open.
	Close() error
}

// NewWriter starts a file with the titles of its columns.
func NewWriter(to io.Writer, f Form, columns []Column) (Writer, error) {
	if f == XLSX {
		return newWorkbook(to, columns, maxSheetRows)
	}
	return newCSV(to, f, columns)
}

func header(columns []Column) []Cell {
	row := make([]Cell, len(columns))
	for i, c := range columns {
		row[i] = Cell{Word, c.Title}
	}
	return row
}
