package table

import (
	"errors"
	"io"
	"regexp"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/hadir-school/hadir/attendance/invalid"
)

var (
	statedCharset = regexp.MustCompile(`<meta[^>]*charset\s*=\s*["']?([\w-]+)`)
	knownCharset  = regexp.MustCompile(`^(utf|unicode|(windows-|cp)1252$|iso-8859-1$|latin1$|us-ascii$)`)
)

// htmlReader reads an HTML page as one sheet, as Excel does. Many web applications export such a page under a name that
// ends in .xls. A paragraph outside of a table is a line with one cell.
type htmlReader struct {
	*scanner
	merges  merges
	line    Line
	covered []int // by column, the last row that a cell from above covers

	text          []byte // the text of the open cell or paragraph
	inRow, inCell bool
	column, next  int // the column of the open cell, and the first column after it
	hasTable      bool
}

// scanHTML reads a web page. Exports often declare a wrong charset, so the declaration is ignored if the content is
// valid UTF-8. Otherwise a charset that this package cannot decode is an error.
func (s *scanner) scanHTML(text string, isUTF8 bool) error {
	if m := statedCharset.FindStringSubmatch(head(text)); m != nil && !isUTF8 && !knownCharset.MatchString(m[1]) {
		return refuse(invalid.Encoding)
	}
	r := htmlReader{scanner: s, line: Line{Number: 1}}
	z := html.NewTokenizer(strings.NewReader(text))
	z.SetMaxBuf(maxToken)
	isCode := false // the next text is inside a style, script or title element
	for {
		var err error
		switch kind := z.Next(); kind {
		case html.ErrorToken:
			return r.finish(z.Err())
		case html.TextToken:
			if !isCode {
				err = r.addText(z.Text())
			}
		case html.StartTagToken, html.SelfClosingTagToken, html.EndTagToken:
			name, _ := z.TagName()
			tag := atom.Lookup(name)
			isCode = kind == html.StartTagToken && (tag == atom.Style || tag == atom.Script || tag == atom.Title)
			err = r.addTag(z, tag, kind != html.EndTagToken)
		}
		if err != nil {
			return err
		}
	}
}

// finish handles the error that ends the tokens. Any error other than EOF means that a token exceeds maxToken.
func (r *htmlReader) finish(err error) error {
	switch {
	case !errors.Is(err, io.EOF):
		return checkCell(maxToken)
	case !r.hasTable:
		return refuse(invalid.EmptyPage)
	}
	return r.endRow()
}

// addText appends text with each run of white space as one space.
func (r *htmlReader) addText(text []byte) error {
	for _, c := range text {
		switch {
		case c > ' ':
			r.text = append(r.text, c)
		case len(r.text) > 0 && r.text[len(r.text)-1] > ' ':
			r.text = append(r.text, ' ')
		}
	}
	return checkCell(len(r.text))
}

// addTag handles a start or end tag. It tolerates missing end tags, as browsers do.
func (r *htmlReader) addTag(z *html.Tokenizer, tag atom.Atom, isStart bool) error {
	switch tag {
	case atom.Frameset: // Excel keeps the sheets of a web page in other files.
		return refuse(invalid.EmptyPage)
	case atom.Table, atom.Thead, atom.Tbody, atom.Tfoot:
		err := r.endRow()
		r.covered, r.merges = r.covered[:0], merges{}
		return err
	case atom.Tr:
		err := r.endRow()
		r.inRow = isStart
		return err
	case atom.Td, atom.Th:
		if isStart {
			return r.startCell(z)
		}
		r.endCell()
	case atom.Br, atom.P, atom.Div, atom.Li, atom.Caption, atom.Center,
		atom.H1, atom.H2, atom.H3, atom.H4, atom.H5, atom.H6:
		// Outside a table, these tags end a line of the sheet. Inside a cell, they are one line break.
		if !r.inRow {
			return r.endRow()
		}
		if n := len(r.text); n > 0 && r.text[n-1] <= ' ' {
			r.text[n-1] = '\n'
		} else if n > 0 {
			r.text = append(r.text, '\n')
		}
	}
	return nil
}

// startCell opens a cell in the first column that no rowspan from above covers. A cell that spans several rows or
// columns is recorded as a merged range.
func (r *htmlReader) startCell(z *html.Tokenizer) error {
	if !r.inRow {
		if err := r.endRow(); err != nil {
			return err
		}
	}
	r.endCell()
	r.inRow, r.inCell, r.hasTable = true, true, true

	columns, rows := spans(z)
	r.column = r.next
	for r.column < len(r.covered) && r.covered[r.column] >= r.line.Number {
		r.column++
	}
	if err := r.spend(r.column - r.next + columns - 1); err != nil {
		return err
	}
	r.next = r.column + columns
	if r.next > maxColumns {
		return tooLarge(invalid.ManyColumns, maxColumns)
	}
	if columns == 1 && rows == 1 {
		return nil
	}

	m := merge{top: r.line.Number, bottom: r.line.Number + rows - 1, left: r.column, right: r.next - 1}
	for len(r.covered) < r.next {
		r.covered = append(r.covered, 0)
	}
	for i := m.left; i <= m.right; i++ {
		r.covered[i] = m.bottom
	}
	return r.addRange(&r.merges, m)
}

// spans returns the size of the cell that the current tag starts, within the bounds of the HTML standard.
func spans(z *html.Tokenizer) (columns, rows int) {
	columns, rows = 1, 1
	for more := true; more; {
		var key, value []byte
		key, value, more = z.TagAttr()
		switch n, ok := index(strings.TrimSpace(string(value))); {
		case ok && string(key) == "colspan":
			columns = min(max(n, 1), 1000)
		case ok && string(key) == "rowspan":
			rows = min(max(n, 1), 65534)
		}
	}
	return columns, rows
}

// endCell adds the open cell to the line. It drops text between the cells of a row.
func (r *htmlReader) endCell() {
	if cell := textCell(string(r.text)); cell.Text != "" && (r.inCell || !r.inRow) {
		r.line.Cells = extend(r.line.Cells, r.column+1)
		r.line.Cells[r.column] = cell
	}
	r.text, r.inCell = r.text[:0], false
}

// endRow emits the open row or paragraph.
func (r *htmlReader) endRow() (err error) {
	r.endCell()
	if len(r.line.Cells) > 0 {
		r.line.checkEncoding()
		err = r.emitMerged(&r.merges, r.line)
	}
	if r.inRow || len(r.line.Cells) > 0 {
		r.line = Line{Number: r.line.Number + 1, Cells: r.line.Cells[:0]}
	}
	r.inRow = false
	r.column, r.next = 0, 0
	return err
}
