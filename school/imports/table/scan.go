package table

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file detects the format of an uploaded file (XLSX, HTML or CSV) from its content, and turns it into a stream of
// lines, so that the rest of the package need not know the format.

// Line is a row of a sheet, or a record of a text file.
type Line struct {
	Sheet  string // name of the tab; "" unless the file is a workbook
	Number int    // from 1; in a text file, that of the line on which the record begins
	Cells  []Cell // up to the last one with content
	Hidden bool   // by hand or by a filter
	Err    error  // why the cells cannot be trusted, or nil

	width  int // number of fields in a text file, also empty ones; 0 in other formats
	breaks int // number of line breaks inside a record of a text file
}

// next returns the number of the line that follows without a gap.
func (l Line) next() int { return l.Number + l.breaks + 1 }

// Cell returns the cell of a column, from 0. It is empty beyond the end of the line.
func (l Line) Cell(column int) Cell {
	if column < 0 || column >= len(l.Cells) {
		return Cell{}
	}
	return l.Cells[column]
}

// Sheet is a tab of a workbook.
type Sheet struct {
	Name    string
	Ignored invalid.Code // why its content was not read, or ""
}

// Scan calls yield for each line with content, in order, and returns the sheets of a workbook. It leaves out hidden
// sheets. An error of yield ends the scan and is returned. The caller may keep the lines.
func Scan(content []byte, yield func(Line) error) ([]Sheet, error) {
	s := scanner{yield: yield}
	err := s.scan(content)
	return s.sheets, err
}

// scanner holds what the readers of all formats share.
type scanner struct {
	yield   func(Line) error
	isTitle func(string) bool // helps to choose the separator; may be nil

	sheets              []Sheet
	rows, cells, ranges int // lines, cells and merged ranges so far, for the limits
}

func (s *scanner) scan(content []byte) error {
	if len(content) > MaxBytes {
		return tooLarge(invalid.ManyBytes, MaxBytes>>20)
	}
	// A web application may print white space before a download.
	if archive := bytes.TrimLeft(content, "\ufeff \t\r\n"); bytes.HasPrefix(archive, []byte("PK\x03\x04")) {
		return s.scanWorkbook(archive)
	}
	if err := checkSignature(content); err != nil {
		return err
	}

	text, err := decode(content)
	if err != nil {
		return refuse(invalid.Encoding)
	}
	if err := checkText(text); err != nil {
		return err
	}
	if isHTML(text) {
		return s.scanHTML(text, utf8.Valid(content))
	}
	return s.scanCSV(text)
}

// spend counts cells against the limit.
func (s *scanner) spend(cells int) error {
	s.cells += cells
	if s.cells > maxCells {
		return tooLarge(invalid.ManyCells, maxCells)
	}
	return nil
}

// emit yields a copy of a line, unless it is empty.
func (s *scanner) emit(l Line) error {
	l.Cells = trimCells(l.Cells)
	if len(l.Cells) == 0 {
		return nil
	}
	s.rows++
	if s.rows > MaxRows {
		return tooLarge(invalid.ManyRows, MaxRows)
	}
	if err := s.spend(len(l.Cells)); err != nil {
		return err
	}

	l.Cells = slices.Clone(l.Cells)
	return s.yield(l)
}

// trimCells removes the empty cells at the end.
func trimCells(cells []Cell) []Cell {
	for len(cells) > 0 && cells[len(cells)-1].Text == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

// checkCell returns the error of a text that is too long for a cell.
func checkCell(size int) error {
	if size > maxCellText {
		return tooLarge(invalid.LongCell, maxCellText>>10)
	}
	return nil
}

// checkEncoding marks a line with a character that could not be decoded.
func (l *Line) checkEncoding() {
	if slices.ContainsFunc(l.Cells, Cell.isDamaged) {
		l.Err = invalid.New("", invalid.Encoding)
	}
}
