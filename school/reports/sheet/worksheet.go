package sheet

import (
	"errors"
	"regexp"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

const maxColumnWidth = excelize.MaxColumnWidth

// worksheet writes the rows of one worksheet.
type worksheet struct {
	book   *workbook
	stream *excelize.StreamWriter
	layout Layout
	widths []float64
	page   page

	rows     int       // the number of rows so far
	repeated int       // the number of first rows that each page repeats
	isSigned bool      // the table has signatures, so the worksheet needs page breaks
	heights  []float64 // of each row, if isSigned

	// All rows use the same memory.
	cells  []excelize.Cell
	values []any
}

// newWorksheet sets up an empty worksheet of a workbook, and writes the heading and the titles of a table.
func newWorksheet(book *workbook, name string, t Table) (*worksheet, error) {
	above, widths := t.linesAbove(), t.widths()
	s := &worksheet{
		book: book, layout: t.Layout, widths: widths, page: newPage(t.Layout, widths),
		repeated: len(above), isSigned: len(t.Signatures) > 0, cells: make([]excelize.Cell, max(1, len(widths))),
	}

	// The stream writer copies these settings when it starts. It would declare the range of the cells as A1, and some
	// readers would then skip all others.
	err := errors.Join(s.page.setUp(book.file, name, t, s.repeated), book.file.SetSheetDimension(name, ""))
	if err != nil {
		return nil, err
	}
	s.stream, err = book.file.NewStreamWriter(name)
	if err != nil {
		return nil, err
	}
	if err := s.setUpColumns(); err != nil {
		return nil, err
	}
	for _, l := range above {
		if err := s.write(l); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *worksheet) setUpColumns() error {
	for i, width := range s.widths {
		if err := s.stream.SetColWidth(i+1, i+1, width); err != nil {
			return err
		}
	}
	if s.layout == Paper {
		return nil
	}

	if s.layout == Blank {
		id, err := s.book.styleID(style{format: textFormat})
		if err != nil {
			return err
		}
		if err := s.stream.SetColStyle(1, len(s.widths), id); err != nil {
			return err
		}
	}
	return s.stream.SetPanes(&excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"})
}

// write adds a row. It wraps each text that is too wide for its cell: a text that ran over the last column would scale
// down the printed page.
func (s *worksheet) write(l line) error {
	s.rows++
	lines, err := s.setValues(l)
	if err != nil {
		return err
	}
	height := min(float64(lines*lineHeight), excelize.MaxRowHeight)
	if s.isSigned {
		s.heights = append(s.heights, height)
	}

	// The rows of a list keep their automatic height, which follows a text when the list is sorted.
	var options excelize.RowOpts
	isMerged := l.spans && lines > 1
	if s.layout == Paper || isMerged {
		options.Height = height
	}
	first := firstCell(s.rows)
	if err := s.stream.SetRow(first, s.values, options); err != nil {
		return err
	}
	if !isMerged || s.page.spanColumns < 2 {
		return nil
	}
	last, err := excelize.CoordinatesToCellName(s.page.spanColumns, s.rows)
	if err != nil {
		return err
	}
	return s.stream.MergeCell(first, last)
}

// setValues sets s.values to the cells of a line, and returns the number of text lines in the highest cell. It leaves
// out an empty cell, unless the cell has borders to show.
func (s *worksheet) setValues(l line) (lines int, err error) {
	s.values, lines = s.values[:0], 1
	for i := range l.cells {
		c := &l.cells[i]
		look := l.style(i, c)
		if c.isEmpty() && !look.ruled {
			s.values = append(s.values, nil)
			continue
		}

		if c.isText() {
			width := s.page.spanWidth
			if !l.spans {
				width = s.widths[i]
			}
			n := countLines(c.Text, width, look.bold)
			look.wrapped, lines = n > 1, max(lines, n)
		}
		id, err := s.book.styleID(look)
		if err != nil {
			return 0, err
		}
		s.cells[i] = excelize.Cell{StyleID: id, Value: valueOf(c)}
		s.values = append(s.values, &s.cells[i])
	}
	return lines, nil
}

// keepLast breaks the worksheet into pages, so that its last n rows are on one page.
func (s *worksheet) keepLast(n int) error {
	if !s.isSigned {
		return nil
	}
	room, heights := s.page.room, s.heights[s.repeated:]
	for _, height := range s.heights[:s.repeated] {
		room -= height
	}
	for _, i := range pageBreaks(heights, max(0, len(heights)-n), room) {
		if err := s.stream.InsertPageBreak(firstCell(s.repeated + i + 1)); err != nil {
			return err
		}
	}
	return nil
}

// firstCell returns the name of the first cell in a row, such as A7.
func firstCell(row int) string { return "A" + strconv.Itoa(row) }

// sharedUnderscore matches two texts such as _x0041_ that share an underscore. excelize escapes only the first.
var sharedUnderscore = regexp.MustCompile(`_x[[:xdigit:]]{4}_x[[:xdigit:]]{4}_`)

// valueOf returns the value of a cell for the stream writer. That stores a string as text, never as a formula. It
// replaces the control characters that XML forbids, and cuts a text at Excel's limit of 32,767 characters.
func valueOf(c *Cell) any {
	switch {
	case c.isEmpty():
		return nil
	case !c.isText() && isCount(c.number):
		return int64(c.number)
	case !c.isText():
		return c.number
	case !strings.Contains(c.Text, "_x") || !sharedUnderscore.MatchString(c.Text):
		return c.Text
	}

	// A spreadsheet decodes each run of a text separately.
	var runs []excelize.RichTextRun
	for part := range strings.SplitAfterSeq(c.Text, "_x") {
		runs = append(runs, excelize.RichTextRun{Text: part})
	}
	return runs
}
