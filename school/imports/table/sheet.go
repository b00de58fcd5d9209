package table

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// sheetReader reads the rows of one sheet of an XLSX workbook, from its XML file (a part) in the ZIP archive. A row
// looks like this:
//
//	<row r="7"><c r="B7" t="s"><v>12</v></c></row>
//
// In a cell c, r is the position, t the type, and s the style. v contains the value, f a formula, and "is" an inline
// text. The type "s" means that the value is an index into the workbook's shared texts.
type sheetReader struct {
	*workbook
	merges merges
	line   Line
	column int    // the column of the next cell
	size   int    // bytes of the texts in the line that are not shared
	value  []byte // a buffer for the current cell's value
}

// readSheet emits the rows of a sheet. The merged ranges follow the rows in the file, so it is read twice.
func (w *workbook) readSheet(name, part string) error {
	r := sheetReader{workbook: w, line: Line{Sheet: name}}
	if err := w.open(part, r.readMerges); err != nil {
		return err
	}
	inData := false // Drawings also have elements named row.
	return w.walk(part, func(x *xmlReader) error {
		switch {
		case x.name == "sheetData":
			inData = !x.isEnd
		case !inData:
		case x.starts("c"):
			return r.readCell(x)
		case x.starts("row"):
			return r.startRow(x)
		case x.ends("row") && len(r.line.Cells) > 0:
			return r.endRow()
		}
		return nil
	})
}

// mergeTag matches a tag such as <mergeCell ref="A1:B3"/>. Its groups are the two corners.
var mergeTag = regexp.MustCompile(`<(?:[\w.-]+:)?mergeCell\s(?:[^>]*\s)?ref\s*=\s*["'](\w+):(\w+)["']`)

// readMerges searches the part for merged ranges. It passes the rows without parsing them.
func (r *sheetReader) readMerges() error {
	const element = "mergeCell"
	// Skip ahead, a buffer at a time, to the first mention of the element.
	for {
		// Valid with an error: at the end of the sheet, the window has its last bytes.
		window, err := r.buffer.Peek(r.buffer.Size())
		if bytes.Contains(window, []byte(element)) {
			break
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			_, err = r.buffer.Discard(len(window) - 256) // Keep the end, where a tag may have begun.
		}
		if err != nil {
			return damaged(err)
		}
	}

	// Read the rest tag by tag.
	for {
		piece, err := r.buffer.ReadSlice('>')
		if errors.Is(err, io.EOF) {
			slices.SortStableFunc(r.merges.waiting, func(a, b merge) int { return cmp.Compare(a.top, b.top) })
			return nil
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return damaged(err)
		}
		if !bytes.Contains(piece, []byte(element)) {
			continue
		}
		if corners := mergeTag.FindSubmatch(piece); corners != nil {
			if err := r.addMerge(string(corners[1]), string(corners[2])); err != nil {
				return err
			}
		}
	}
}

// addMerge records the range between two references. It ignores an invalid range.
func (r *sheetReader) addMerge(from, to string) error {
	var m merge
	m.left, m.top = parseReference(from)
	m.right, m.bottom = parseReference(to)
	if m.left < 0 || m.right < m.left || m.bottom < m.top {
		return nil
	}
	return r.addRange(&r.merges, m)
}

// parseReference returns the column from 0 and the row from 1 of a reference such as B7. The column is -1 if the
// reference is invalid.
func parseReference(ref string) (column, row int) {
	// The letters are a number in base 26. |0x20 turns a letter into lower case.
	for len(ref) > 0 && 'a' <= ref[0]|0x20 && ref[0]|0x20 <= 'z' && column <= maxColumns {
		column = 26*column + int(ref[0]|0x20-'a') + 1
		ref = ref[1:]
	}
	row, _ = index(ref)
	if column > maxColumns {
		return -1, row
	}
	return column - 1, row
}

func (r *sheetReader) startRow(x *xmlReader) error {
	if len(r.line.Cells) > 0 {
		return damaged(errors.New("cells outside of a row"))
	}
	r.line.Number++
	r.line.Hidden = isTrue(x.attr("hidden"))
	r.column, r.size = 0, 0
	if n, ok := index(x.attr("r")); ok && n > 0 {
		r.line.Number = n
	}
	if r.line.Number > lastRow {
		return tooLarge(invalid.ManyRows, lastRow)
	}
	return nil
}

func (r *sheetReader) endRow() error {
	err := r.emitMerged(&r.merges, r.line)
	r.line.Cells = r.line.Cells[:0]
	return err
}

// readCell reads up to the end of a cell, and adds it to the line unless it is empty.
func (r *sheetReader) readCell(x *xmlReader) error {
	kind := x.attr("t")
	style, _ := index(x.attr("s"))
	if ref := x.attr("r"); ref != "" {
		r.column, _ = parseReference(ref)
	}
	column := r.column
	r.column++
	if column < 0 || column >= maxColumns {
		return tooLarge(invalid.ManyColumns, maxColumns)
	}

	cell, err := r.readValue(x, kind, style)
	if err != nil || cell.Text == "" {
		return err
	}
	if kind != "s" {
		r.size += len(cell.Text)
	}
	if r.size > maxToken {
		return tooLarge(invalid.LongRow, maxToken>>20)
	}
	r.line.Cells = extend(r.line.Cells, column+1)
	if r.line.Cells[column].Text != "" {
		return damaged(fmt.Errorf("row %d has two cells in one column", r.line.Number))
	}
	r.line.Cells[column] = cell
	return nil
}

// readValue reads the children of a cell.
func (r *sheetReader) readValue(x *xmlReader, kind string, style int) (cell Cell, err error) {
	var formula string
	hasValue := false
	r.value = r.value[:0]
	for err == nil && x.next() && !x.ends("c") {
		switch {
		case x.starts("is"):
			cell.Text, err = readRichText(x, "is")
		case x.ends("f"):
			formula = "=" + shorten(string(x.text), maxTitle)
		case x.ends("v"):
			r.value, hasValue = append(r.value[:0], x.text...), true
			err = checkCell(len(r.value))
		}
	}
	if err != nil || cell.Text != "" {
		return cell, err
	}

	value := bytes.TrimSpace(r.value)
	// The other types are b (boolean), e (error), d (ISO date), str (a formula's text) and n (number, the default).
	switch {
	case len(value) == 0 && formula != "" && (kind != "str" || !hasValue):
		// The formula was never calculated. An empty value of the type str, in contrast, is a real result.
		return Cell{Text: formula, Kind: Formula}, nil
	case len(value) == 0:
		return Cell{}, nil
	case kind == "s":
		cell.Text, err = r.sharedText(value)
		return cell, err
	case kind == "b" && isTrue(string(value)):
		return Cell{Text: "TRUE"}, nil
	case kind == "b":
		return Cell{Text: "FALSE"}, nil
	case kind == "e":
		return Cell{Text: unescapeText(string(value)), Kind: Error}, nil
	case kind == "d":
		return isoCell(string(value)), nil
	case kind != "" && kind != "n":
		return Cell{Text: unescapeText(string(value))}, nil
	case style < len(r.formats):
		return r.formats[style].cell(string(value), r.is1904), nil
	}
	return general.cell(string(value), r.is1904), nil
}
