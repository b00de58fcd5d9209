package sheet

import (
	"bytes"
	"io"
)

// Form is a file format.
type Form uint8

// The forms. Their numbers are in the keys of cached files, which nodes of different releases share.
const (
	// CSV is for API clients: commas, decimal points, and no byte order mark.
	CSV Form = iota
	// SpreadsheetCSV is for Excel and LibreOffice with Indonesian settings: a byte order mark, semicolons and decimal
	// commas. A text that resembles a value is written as ="0042".
	SpreadsheetCSV
	// XLSX is a workbook.
	XLSX
)

// FormOf returns the form with an extension. spreadsheet selects between the two forms of CSV.
func FormOf(extension string, spreadsheet bool) Form {
	switch {
	case extension == XLSX.Extension():
		return XLSX
	case spreadsheet:
		return SpreadsheetCSV
	}
	return CSV
}

// Extension returns the end of a file name, without the dot.
func (f Form) Extension() string {
	if f == XLSX {
		return "xlsx"
	}
	return "csv"
}

// Writer writes one or more tables as a file. After an error the file is incomplete.
type Writer interface {
	// Write adds a table. Its rows continue those of the table before, so it must have the same columns. A workbook
	// also gets its totals, heading, notes and signatures, and starts a worksheet for each table with the layout Paper.
	Write(t Table) error
	// Close ends the file. It leaves the underlying writer open.
	Close() error
}

// NewWriter returns a Writer of a form.
func NewWriter(to io.Writer, f Form) Writer {
	if f == XLSX {
		return newWorkbook(to, maxSheetRows)
	}
	return newCSV(to, f)
}

// Encode returns one or more tables as a file.
func Encode(f Form, tables ...Table) ([]byte, error) {
	var b bytes.Buffer
	w := NewWriter(&b, f)
	for _, t := range tables {
		if err := w.Write(t); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}
