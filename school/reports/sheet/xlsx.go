package sheet

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// maxSheetRows is Excel's limit. Further rows continue on the next sheet.
const maxSheetRows = 1 << 20

const (
	schemas   = "http://schemas.openxmlformats.org/"
	sheetML   = schemas + "spreadsheetml/2006/main"
	relations = schemas + "officeDocument/2006/relationships"
	partType  = "application/vnd.openxmlformats-officedocument.spreadsheetml."
)

// The styles of cells, in the order of cellXfs in styles.
const (
	numberStyle = iota
	textStyle
	dateStyle
	timeStyle
	titleStyle
	durationStyle
)

const styles = `<styleSheet xmlns="` + sheetML + `">` +
	`<numFmts count="2"><numFmt numFmtId="164" formatCode="yyyy\-mm\-dd"/>` +
	`<numFmt numFmtId="165" formatCode="[h]:mm"/></numFmts>` +
	`<fonts count="2"><font><sz val="11"/><name val="Calibri"/></font>` +
	`<font><b/><sz val="11"/><name val="Calibri"/></font></fonts>` +
	`<fills count="2"><fill><patternFill patternType="none"/></fill>` +
	`<fill><patternFill patternType="gray125"/></fill></fills>` +
	`<borders count="1"><border/></borders><cellStyleXfs count="1"><xf/></cellStyleXfs>` +
	`<cellXfs count="6"><xf/><xf numFmtId="49" applyNumberFormat="1"/><xf numFmtId="164" applyNumberFormat="1"/>` +
	`<xf numFmtId="21" applyNumberFormat="1"/><xf fontId="1" applyFont="1"/>` +
	`<xf numFmtId="165" applyNumberFormat="1"/></cellXfs></styleSheet>`

// escapeLike matches the start of a text such as _x0041_, which means A unless its first character is escaped.
var escapeLike = regexp.MustCompile(`_x[[:xdigit:]]{4}`)

// workbook sends its rows as they come. Excelize would keep them, in memory or in a temporary file, until the end.
type workbook struct {
	archive *zip.Writer
	columns []Column
	maxRows int

	sheet  io.Writer
	sheets int
	rows   int // of sheet
	row    bytes.Buffer
}

func newWorkbook(to io.Writer, columns []Column, maxRows int) (*workbook, error) {
	w := &workbook{archive: zip.NewWriter(to), columns: columns, maxRows: maxRows}
	return w, w.startSheet()
}

func (w *workbook) startPart(name, content string) (io.Writer, error) {
	part, err := w.archive.Create(name)
	if err == nil {
		_, err = io.WriteString(part, xml.Header+content)
	}
	return part, err
}

func (w *workbook) startSheet() (err error) {
	var head strings.Builder
	head.WriteString(`<worksheet xmlns="` + sheetML + `"><sheetViews><sheetView workbookViewId="0">` +
		`<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>`)
	for i, c := range w.columns {
		fmt.Fprintf(&head, `<col min="%d" max="%[1]d" width="%d" customWidth="1"/>`, i+1, max(c.Width, len(c.Title))+2)
	}
	head.WriteString(`</cols><sheetData>`)

	w.sheets++
	w.rows = 0
	if w.sheet, err = w.startPart(fmt.Sprintf("xl/worksheets/sheet%d.xml", w.sheets), head.String()); err != nil {
		return err
	}
	return w.Write(header(w.columns))
}

func (w *workbook) endSheet() error {
	_, err := io.WriteString(w.sheet, `</sheetData></worksheet>`)
	return err
}

func (w *workbook) Write(row []Cell) error {
	if w.rows == w.maxRows {
		if err := errors.Join(w.endSheet(), w.startSheet()); err != nil {
			return err
		}
	}
	w.rows++
	w.row.Reset()
	fmt.Fprintf(&w.row, `<row r="%d">`, w.rows)
	for i, c := range row {
		if err := w.writeCell(i, c); err != nil {
			return fmt.Errorf("cannot write column %s: %w", w.columns[i].Title, err)
		}
	}
	w.row.WriteString(`</row>`)
	_, err := w.sheet.Write(w.row.Bytes())
	return err
}

func (w *workbook) writeCell(column int, c Cell) error {
	if c.Text == "" {
		return nil
	}
	fmt.Fprintf(&w.row, `<c r="%s%d" `, columnName(column), w.rows)
	if c.Kind != Text && c.Kind != Word {
		style, value, err := numberOf(c)
		fmt.Fprintf(&w.row, `s="%d"><v>%s</v></c>`, style, strconv.FormatFloat(value, 'f', -1, 64))
		return err
	}
	style := textStyle
	if w.rows == 1 {
		style = titleStyle
	}
	fmt.Fprintf(&w.row, `s="%d" t="inlineStr"><is><t xml:space="preserve">`, style)
	err := xml.EscapeText(&w.row, []byte(escapeLike.ReplaceAllString(c.Text, "_x005F${0}")))
	w.row.WriteString(`</t></is></c>`)
	return err
}

// numberOf returns a value as a workbook stores it: a date, a time or a duration counts days.
func numberOf(c Cell) (style int, value float64, err error) {
	const day, unixEpoch = 24 * 60 * 60, 25569
	switch c.Kind {
	case Date:
		t, err := time.Parse(time.DateOnly, c.Text)
		return dateStyle, float64(t.Unix()/day + unixEpoch), err
	case Time:
		t, err := time.Parse(time.TimeOnly, c.Text)
		return timeStyle, float64((t.Hour()*60+t.Minute())*60+t.Second()) / day, err
	case Duration:
		var hours, minutes, seconds int
		_, err := fmt.Sscanf(c.Text, "%d:%d:%d", &hours, &minutes, &seconds)
		return durationStyle, float64((hours*60+minutes)*60+seconds) / day, err
	default:
		value, err = strconv.ParseFloat(c.Text, 64)
		return numberStyle, value, err
	}
}

// columnName returns A for 0, and AA for 26.
func columnName(i int) string {
	const letters = 26
	name := string(rune('A' + i%letters))
	if i < letters {
		return name
	}
	return columnName(i/letters-1) + name
}

// Close writes the parts that list the sheets.
func (w *workbook) Close() error {
	var types, links, sheets strings.Builder
	for n := 1; n <= w.sheets; n++ {
		fmt.Fprintf(&types, `<Override PartName="/xl/worksheets/sheet%d.xml" ContentType="%s"/>`,
			n, partType+"worksheet+xml")
		links.WriteString(link(n, "worksheet", fmt.Sprintf("worksheets/sheet%d.xml", n)))
		fmt.Fprintf(&sheets, `<sheet name="Sheet%d" sheetId="%[1]d" r:id="rId%[1]d"/>`, n)
	}
	links.WriteString(link(w.sheets+1, "styles", "styles.xml"))
	const startLinks, endLinks = `<Relationships xmlns="` + schemas + `package/2006/relationships">`, `</Relationships>`
	err := w.endSheet()
	for _, part := range []struct{ name, content string }{
		{"xl/styles.xml", styles},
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

func link(id int, kind, target string) string {
	return fmt.Sprintf(`<Relationship Id="rId%d" Type="%s/%s" Target="%s"/>`, id, relations, kind, target)
}
