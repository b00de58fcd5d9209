package sheet

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zip"
)

// maxSheetRows is Excel's limit. Further rows continue on the next sheet.
const maxSheetRows = 1 << 20

const (
	schemas   = "http://schemas.openxmlformats.org/"
	sheetML   = schemas + "spreadsheetml/2006/main"
	relations = schemas + "officeDocument/2006/relationships"
	partType  = "application/vnd.openxmlformats-officedocument.spreadsheetml."
)

// The settings of a worksheet: those of Paper, and those of the other layouts.
const (
	fitToPage   = `<sheetPr><pageSetUpPr fitToPage="1"/></sheetPr>`
	landscapeA4 = `<pageSetup paperSize="9" orientation="landscape" fitToHeight="0"/>`
	frozenHead  = `<sheetViews><sheetView workbookViewId="0">` +
		`<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>`
)

// rowHeight is Excel's default. Without it, LibreOffice sets the rows so close that the borders touch the text.
const rowHeight = `<sheetFormatPr defaultRowHeight="15"/>`

// escapeLike matches the start of a text such as _x0041_, which means A unless its first character is escaped.
var escapeLike = regexp.MustCompile(`_x[[:xdigit:]]{4}`)

// needsEscaping contains the bytes that XML or escapeLike may treat specially: markup, and all but printable ASCII.
var needsEscaping = func() *byteSet {
	set := newByteSet("&<>_")
	for b := range set {
		set[b] = set[b] || b < ' ' || b > '~'
	}
	return set
}()

// workbook writes an XLSX file, which is a ZIP archive of XML files called parts. It streams each row as it arrives.
type workbook struct {
	archive *zip.Writer
	maxRows int
	names   []string // the names of the worksheets so far
	styles  styles

	sheet  io.Writer // the open worksheet, or nil
	layout Layout    // the layout of the open worksheet
	rows   int       // the number of rows in the open worksheet
	row    []byte    // the buffer for one row's XML
	tags   []cellTag // the last tag in each column
}

func newWorkbook(to io.Writer, maxRows int) *workbook {
	archive := zip.NewWriter(to)
	archive.RegisterCompressor(zip.Deflate, fastCompressor())
	return &workbook{archive: archive, maxRows: maxRows, styles: styles{{}}}
}

// fastCompressor returns a compressor for the parts of one archive. At the default level, compression would take half
// of the time of a large file.
func fastCompressor() zip.Compressor {
	deflate, err := flate.NewWriter(nil, flate.BestSpeed)
	return func(part io.Writer) (io.WriteCloser, error) {
		if err != nil {
			return nil, err
		}
		deflate.Reset(part)
		return deflate, nil
	}
}

func (w *workbook) Write(t Table) error {
	if w.sheet == nil || t.Layout == Paper {
		if err := w.startSheet(t); err != nil {
			return err
		}
	}
	styleOf := t.styleOf
	for row := range t.Rows() {
		if err := w.writeLines(t, line{row, styleOf}); err != nil {
			return err
		}
	}
	return w.writeLines(t, t.linesBelow()...)
}

// startSheet ends the open worksheet, and starts one with the heading and the titles of a table.
func (w *workbook) startSheet(t Table) error {
	if err := w.endSheet(); err != nil {
		return err
	}
	w.names = append(w.names, t.worksheetName(w.names))
	w.layout, w.rows = t.Layout, 0

	settings, columnStyle := frozenHead, style{}
	switch t.Layout {
	case Paper:
		settings = fitToPage
	case Blank:
		columnStyle.format = textFormat
	}
	var start strings.Builder
	fmt.Fprintf(&start, `<worksheet xmlns="%s">%s%s<cols>`, sheetML, settings, rowHeight)
	for i, c := range t.Columns {
		fmt.Fprintf(&start, `<col min="%d" max="%[1]d" width="%g" customWidth="1" style="%d"/>`,
			i+1, t.width(c), w.styles.id(columnStyle))
	}
	start.WriteString(`</cols><sheetData>`)

	var err error
	w.sheet, err = w.startPart(fmt.Sprintf("xl/worksheets/sheet%d.xml", len(w.names)), start.String())
	if err != nil {
		return err
	}
	return w.writeLines(t, t.linesAbove()...)
}

func (w *workbook) endSheet() error {
	if w.sheet == nil {
		return nil
	}
	end := `</sheetData></worksheet>`
	if w.layout == Paper {
		end = `</sheetData>` + landscapeA4 + `</worksheet>`
	}
	_, err := io.WriteString(w.sheet, end)
	return err
}

func (w *workbook) startPart(name, content string) (io.Writer, error) {
	part, err := w.archive.Create(name)
	if err == nil {
		_, err = io.WriteString(part, xml.Header+content)
	}
	return part, err
}

// writeLines writes lines of a table. If the worksheet is full, they continue on the next one.
func (w *workbook) writeLines(t Table, lines ...line) error {
	for _, l := range lines {
		if w.rows == w.maxRows {
			if err := w.startSheet(t); err != nil {
				return err
			}
		}
		w.rows++

		w.row = w.appendRow(w.row[:0], l)
		if _, err := w.sheet.Write(w.row); err != nil {
			return err
		}
	}
	return nil
}

// appendRow appends the XML of the current row. An empty cell is left out, unless it has borders to show. It avoids
// package fmt, which would take most of the time of a large file.
func (w *workbook) appendRow(b []byte, l line) []byte {
	number := strconv.Itoa(w.rows)
	b = append(append(append(b, `<row r="`...), number...), `">`...)
	for i := range l.cells {
		c := &l.cells[i]
		s := l.style(i, c)
		if c.isEmpty() && !s.ruled {
			continue
		}
		tag := w.tagOf(i, s)
		b = appendContent(append(append(append(b, tag.beforeRow...), number...), tag.afterRow...), c)
	}
	return append(b, `</row>`...)
}

// cellTag is the start of a cell's tag, such as <c r="B7" s="1", without the row number.
type cellTag struct {
	style               style
	beforeRow, afterRow string
}

// tagOf returns the start tag of a cell. It caches one tag per column, because a cell usually has the style of the cell
// above.
func (w *workbook) tagOf(column int, s style) *cellTag {
	for len(w.tags) <= column {
		w.tags = append(w.tags, cellTag{beforeRow: `<c r="` + columnName(len(w.tags))})
	}
	tag := &w.tags[column]
	if tag.afterRow == "" || tag.style != s {
		tag.style, tag.afterRow = s, `" s="`+strconv.Itoa(w.styles.id(s))+`"`
	}
	return tag
}

// appendContent ends the start tag of a cell, and appends the rest of the element.
func appendContent(b []byte, c *Cell) []byte {
	switch {
	case c.isEmpty():
		return append(b, `/>`...)
	case c.kind == numberKind:
		return append(append(append(b, `><v>`...), c.value...), `</v></c>`...)
	case !c.isText():
		return append(appendNumber(append(b, `><v>`...), c.number), `</v></c>`...)
	case needsEscaping.occursIn(c.Text):
		b = append(b, ` t="inlineStr"><is><t xml:space="preserve">`...)
		// _x005F_ encodes an underscore, so that Excel does not decode a user's _x0041_ as a character.
		b = append(b, escapeXML(escapeLike.ReplaceAllString(c.Text, "_x005F${0}"))...)
	case strings.Contains(c.Text, " "):
		b = append(append(b, ` t="inlineStr"><is><t xml:space="preserve">`...), c.Text...)
	default:
		b = append(append(b, ` t="inlineStr"><is><t>`...), c.Text...)
	}
	return append(b, `</t></is></c>`...)
}

// escapeXML returns a text as the content of an element or an attribute.
func escapeXML(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // A Builder never fails.
	return b.String()
}

// columnName returns A for 0, and AA for 26.
func columnName(i int) string {
	const letters = 26
	name := "ABCDEFGHIJKLMNOPQRSTUVWXYZ"[i%letters:][:1]
	if i < letters {
		return name
	}
	return columnName(i/letters-1) + name
}

// Close writes the parts that list the sheets.
func (w *workbook) Close() error {
	if w.sheet == nil {
		return errors.New("cannot write a workbook without a table")
	}
	var types, links, sheets strings.Builder
	for i, name := range w.names {
		n := i + 1
		fmt.Fprintf(&types, `<Override PartName="/xl/worksheets/sheet%d.xml" ContentType="%s"/>`,
			n, partType+"worksheet+xml")
		links.WriteString(link(n, "worksheet", fmt.Sprintf("worksheets/sheet%d.xml", n)))
		fmt.Fprintf(&sheets, `<sheet name="%s" sheetId="%d" r:id="rId%[2]d"/>`, escapeXML(name), n)
	}
	links.WriteString(link(len(w.names)+1, "styles", "styles.xml"))
	const startLinks, endLinks = `<Relationships xmlns="` + schemas + `package/2006/relationships">`, `</Relationships>`
	err := w.endSheet()
	for _, part := range []struct{ name, content string }{
		{"xl/styles.xml", w.styles.part()},
		{"xl/workbook.xml", `<workbook xmlns="` + sheetML + `" xmlns:r="` + relations + `">` +
			`<bookViews><workbookView/></bookViews><sheets>` + sheets.String() + `</sheets></workbook>`},
		{"xl/_rels/workbook.xml.rels", startLinks + links.String() + endLinks},
		{"_rels/.rels", startLinks + link(1, "officeDocument", "xl/workbook.xml") + endLinks},
		{"[Content_Types].xml", `<Types xmlns="` + schemas + `package/2006/content-types">` +
			`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
			`<Default Extension="xml" ContentType="application/xml"/>` +
			`<Override PartName="/xl/workbook.xml" ContentType="` + partType + `sheet.main+xml"/>` +
			`<Override PartName="/xl/styles.xml" ContentType="` + partType + `styles+xml"/>` +
			types.String() + `</Types>`},
	} {
		_, errPart := w.startPart(part.name, part.content)
		err = errors.Join(err, errPart)
	}
	return errors.Join(err, w.archive.Close())
}

// link returns the XML element by which one part of the archive refers to another.
func link(id int, kind, target string) string {
	return fmt.Sprintf(`<Relationship Id="rId%d" Type="%s/%s" Target="%s"/>`, id, relations, kind, target)
}
