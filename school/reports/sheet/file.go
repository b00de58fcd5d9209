package sheet

import (
	"bytes"
	"context"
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

// writeBytes is the amount of data that a Writer collects for one write.
const writeBytes = 64 << 10

// Writer writes one or more tables as a file. After an error the file is incomplete.
type Writer interface {
	// Write adds a table. Its rows continue those of the table before, so it must have the same columns. A workbook
	// also gets its totals, heading, notes and signatures, and starts a worksheet for each table with the layout Paper.
	// A large workbook may wait for its turn, so do not call Write in a transaction.
	Write(t Table) error
	// Close ends the file. It leaves the underlying writer open.
	Close() error
	// Discard deletes the temporary files, and ends the turn of a large workbook. It does nothing after Close, so the
	// caller can defer it.
	Discard()
}

// NewWriter returns a Writer of a form. A workbook fails when ctx ends.
//
// The rows of a workbook reach to only in Close. Until then, it writes a few bytes for each further part of a list,
// within a long table, and each second while it waits, so that the timeouts of proxies and clients do not expire.
func (s *Spool) NewWriter(ctx context.Context, to io.Writer, f Form) Writer {
	return s.newWriter(ctx, to, f, s.streams)
}

func (s *Spool) newWriter(ctx context.Context, to io.Writer, f Form, turns chan struct{}) Writer {
	if f == XLSX {
		return newWorkbook(ctx, to, s, turns)
	}
	return newCSV(to, f)
}

// Encode returns one or more tables as a file.
func (s *Spool) Encode(ctx context.Context, f Form, tables ...Table) ([]byte, error) {
	var b bytes.Buffer
	w := s.newWriter(ctx, &b, f, s.files)
	defer w.Discard()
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

// Encode returns a file whose size does not depend on the school, such as an empty form. For a report, use
// [Spool.Encode].
func Encode(f Form, tables ...Table) ([]byte, error) {
	return new(Spool).Encode(context.Background(), f, tables...)
}

// NewCSVWriter returns a Writer of the form CSV.
func NewCSVWriter(to io.Writer) Writer { return newCSV(to, CSV) }
