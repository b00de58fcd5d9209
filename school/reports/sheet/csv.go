package sheet

import (
	"io"
	"regexp"
	"strings"
)

// This file writes tables as CSV. A spreadsheet that opens such a file would run a name like "=1+1" as a formula, and
// would turn the class "7-1" into a date. The writer therefore "disarms" formulas with an apostrophe, and in a file for
// spreadsheets it writes ="7-1".

const (
	byteOrderMark = "\ufeff" // Excel reads a file without it as Windows-1252
	separators    = ",;\t\r\n"
	formulaStarts = "=+-@"
	maxLiteral    = 255 // the longest string that Excel allows in a formula
)

var (
	needsQuotes    = newByteSet(separators + `"`)
	needsDisarming = newByteSet(formulaStarts + "\t\r")
)

type csvWriter struct {
	to          io.Writer
	spreadsheet bool // the form is SpreadsheetCSV
	separator   byte
	hasHead     bool   // the row of titles is written
	pending     []byte // the rows that are not written yet; the first begins with any byte order mark
}

func newCSV(to io.Writer, f Form) *csvWriter {
	if f == SpreadsheetCSV {
		return &csvWriter{to: to, spreadsheet: true, separator: ';', pending: []byte(byteOrderMark)}
	}
	return &csvWriter{to: to, separator: ','}
}

func (w *csvWriter) Write(t Table) error {
	if !w.hasHead {
		w.hasHead = true
		if err := w.writeRow(t.head()); err != nil {
			return err
		}
	}
	for row := range t.Rows() {
		if err := w.writeRow(row); err != nil {
			return err
		}
	}
	return w.flush()
}

// writeRow quotes a field with any usual separator, which encoding/csv does not: LibreOffice splits at all of them.
func (w *csvWriter) writeRow(row []Cell) error {
	for i := range row {
		if i > 0 {
			w.pending = append(w.pending, w.separator)
		}
		field := w.field(&row[i])
		if needsQuotes.occursIn(field) || strings.HasPrefix(field, " ") {
			field = quote(field)
		}
		w.pending = append(w.pending, field...)
	}
	w.pending = append(w.pending, "\r\n"...)
	if len(w.pending) < writeBytes {
		return nil
	}
	return w.flush()
}

func (w *csvWriter) flush() error {
	_, err := w.to.Write(w.pending)
	w.pending = w.pending[:0]
	return err
}

func (*csvWriter) Close() error { return nil }
func (*csvWriter) Discard()     {}

// field returns the text of a cell in the file, before any quoting.
func (w *csvWriter) field(c *Cell) string {
	switch {
	case c.kind == numberKind && w.spreadsheet:
		return strings.Replace(c.value, ".", ",", 1)
	case !c.isText():
		return c.value
	case c.kind == wordKind:
		return c.Text
	}
	text := disarm(c.Text, w.separator)
	if w.spreadsheet && len(text) <= maxLiteral && resemblesValue.MatchString(text) {
		return "=" + quote(text)
	}
	return text
}

func quote(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }

// resemblesValue matches the texts that a spreadsheet may convert, such as 0042, 7-1, (5), Rp5 (rupiah), Mei 1 (a date)
// and BENAR (TRUE). It knows English and Indonesian month names and truth values.
var resemblesValue = regexp.MustCompile(`(?i)^([ (.,$€]*|rp[ .]*|` +
	`(jan|feb|mar|apr|ma?[ey]i?|jun|jul|a[gu]|sep|o[ck]t|nov|de[cs])[a-z]*[ ./-]*)\d|^(true|false|benar|salah)$`)

// disarm puts an apostrophe wherever a spreadsheet could start a formula. That includes the place after a separator
// other than own, the file's separator: a spreadsheet that splits there ignores quotation marks in the middle of its
// field. For example, "a;=1" becomes "a;'=1" in a file with commas.
func disarm(text string, own byte) string {
	if !needsDisarming.occursIn(text) {
		return text
	}
	var b strings.Builder
	if needsDisarming[text[0]] {
		b.WriteByte('\'')
	}
	for i, c := range []byte(text) {
		b.WriteByte(c)
		if c == own || strings.IndexByte(separators, c) < 0 {
			continue
		}
		if rest := strings.TrimLeft(text[i+1:], ` "`); strings.IndexAny(rest, formulaStarts) == 0 {
			b.WriteByte('\'')
		}
	}
	return b.String()
}
