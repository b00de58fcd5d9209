package recap

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"hadir/attendance"
	"hadir/school/incomplete"
	"hadir/school/reports/sheet"
)

// Format is the type of a file.
type Format string

// The formats.
const (
	CSV  Format = "csv"
	XLSX Format = "xlsx"
)

// File returns the sheets of the report as a file.
func (r Report) File(sheets []Sheet, missing incomplete.Reasons, l Language) ([]byte, error) {
	if len(sheets) == 0 { // a file has at least its header
		r.Revision = 0
		sheets = []Sheet{{Selection: r.Selection}}
	}
	switch {
	case r.Format != CSV:
		return encodeXLSX(sheets, Warning(missing, l), l)
	case r.Spreadsheet:
		return encodeCSV(sheet.SpreadsheetCSV, sheets, Warning(missing, l), l)
	}
	return encodeCSV(sheet.CSV, sheets, Warning(missing, l), l)
}

// encodeCSV returns one table without totals.
func encodeCSV(form sheet.Form, sheets []Sheet, warning string, l Language) ([]byte, error) {
	var titles []sheet.Column
	for _, c := range sheets[0].csvColumns(warning, l) {
		titles = append(titles, sheet.Column{Title: c.Label})
	}
	var b bytes.Buffer
	w, err := sheet.NewWriter(&b, form, titles)
	if err != nil {
		return nil, err
	}
	for _, s := range sheets {
		columns := s.csvColumns(warning, l)
		for i := range s.Rows {
			if err := w.Write(csvLine(columns, i)); err != nil {
				return nil, err
			}
		}
	}
	err = w.Close()
	return b.Bytes(), err
}

// csvColumns returns the columns of the table, and further ones for what a page has around it. Programs read the file,
// so a column keeps its name and its place, and a new one comes last.
func (s Sheet) csvColumns(warning string, l Language) []column {
	all := s.columns(l)
	add := func(key string, text func(Row) string) {
		cell := func(i int) Cell { return Cell{Text: text(s.Rows[i])} }
		all = append(all, column{Column: Column{Label: l.Text("sheet.column." + key)}, cell: cell})
	}
	same := func(key, text string) { add(key, func(Row) string { return text }) }

	percent := slices.IndexFunc(all, func(c column) bool { return c.Kind == "percent" })
	same("group", s.Name)
	if s.View == Days {
		var revision, fingerprint string
		if x, ok := s.Closing(); ok {
			revision, fingerprint = fmt.Sprint(x.Revision), x.Fingerprint()
		}
		same("revision", revision)
		same("fingerprint", fingerprint)
	}
	if percent >= 0 {
		all[percent].Label = "%"
		add("meaning", func(r Row) string {
			absent, of := r.Totals.Absences(), r.Totals.SchoolDays()
			return l.Text("sheet.meaning", l.Decimal(absent.Days()), l.Decimal(of.Days()))
		})
	}
	if warning != "" {
		same("warning", warning)
	}
	return all
}

func csvLine(columns []column, row int) []sheet.Cell {
	line := make([]sheet.Cell, len(columns))
	for i, column := range columns {
		c := column.cell(row)
		line[i] = sheet.Cell{Text: c.Text}
		if c.IsNumber {
			line[i] = sheet.Cell{Kind: sheet.Number, Text: strconv.FormatFloat(c.Number, 'f', -1, 64)}
		}
	}
	return line
}

func (t Table) head() (cells []Cell) {
	for _, c := range t.Columns {
		cells = append(cells, Cell{Text: c.Label})
	}
	return cells
}

// workbook writes tables as worksheets.
type workbook struct {
	*excelize.File
	warning string // that check-ins may be missing, or ""

	title, head, text, centred, hatched int // styles
}

func encodeXLSX(sheets []Sheet, warning string, l Language) (file []byte, err error) {
	w := workbook{File: excelize.NewFile(), warning: warning}
	defer func() { err = errors.Join(err, w.Close()) }()
	if err := w.addStyles(); err != nil {
		return nil, err
	}
	taken := make(map[string]bool)
	for i, s := range sheets {
		name := worksheetName(s, taken)
		if i == 0 {
			err = w.SetSheetName(w.GetSheetName(0), name)
		} else {
			_, err = w.NewSheet(name)
		}
		if err := errors.Join(err, w.write(name, s.Table(l))); err != nil {
			return nil, fmt.Errorf("cannot write worksheet of group %d: %w", s.GroupID, err)
		}
	}
	b, err := w.WriteToBuffer()
	return b.Bytes(), err
}

func (w *workbook) addStyles() (err error) {
	add := func(s excelize.Style) int {
		id, errStyle := w.NewStyle(&s)
		err = errors.Join(err, errStyle)
		return id
	}
	var box []excelize.Border
	for _, side := range []string{"left", "right", "top", "bottom"} {
		box = append(box, excelize.Border{Type: side, Color: "808080", Style: 1})
	}
	const textFormat, lightUp = 49, 14 // keeps the zeros of a number that is edited; a pattern of thin diagonals
	bold, centre := &excelize.Font{Bold: true}, &excelize.Alignment{Horizontal: "center"}
	w.title = add(excelize.Style{Font: bold})
	w.head = add(excelize.Style{Border: box, Font: bold, Alignment: centre})
	w.text = add(excelize.Style{Border: box, NumFmt: textFormat})
	w.centred = add(excelize.Style{Border: box, Alignment: centre})
	w.hatched = add(excelize.Style{Border: box, Fill: excelize.Fill{Type: "pattern", Pattern: lightUp, Color: []string{"808080"}}})
	return err
}

// worksheetName returns a name that Excel permits, and adds it to taken, in lower case.
func worksheetName(s Sheet, taken map[string]bool) string {
	const maxBytes = 20 // of 31 characters; the rest is for an id
	name := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`:\/?*[]'#`, r) {
			return '-'
		}
		return r
	}, s.Name)
	if name == "" || len(name) > excelize.MaxSheetNameLength || taken[strings.ToLower(name)] {
		name = fmt.Sprint(strings.ToValidUTF8(name[:min(len(name), maxBytes)], ""), "#", s.GroupID)
	}
	taken[strings.ToLower(name)] = true
	return name
}

// widths of the columns by kind, in characters.
var widths = map[string]float64{
	"no": 4, "nis": 12, "nisn": 13, "name": 32, "sex": 4.5, "day": 4, "total": 8, "percent": 13,
}

// write writes a table that prints on the width of an A4 page.
func (w workbook) write(name string, t Table) error {
	const a4 = 9
	layout := excelize.PageLayoutOptions{Size: new(a4), Orientation: new("landscape"), FitToHeight: new(0)}
	errPage := errors.Join(w.SetPageLayout(name, &layout), w.SetSheetProps(name, &excelize.SheetPropsOptions{FitToPage: new(true)}))
	out, err := w.NewStreamWriter(name)
	if err := errors.Join(errPage, err); err != nil {
		return err
	}
	for i, c := range t.Columns {
		err = errors.Join(err, out.SetColWidth(i+1, i+1, widths[c.Kind]))
	}
	for i, line := range w.lines(t) {
		err = errors.Join(err, out.SetRow(fmt.Sprint("A", i+1), line))
	}
	return errors.Join(err, out.Flush())
}

// lines returns the rows of a worksheet.
func (w workbook) lines(t Table) [][]any {
	title := excelize.Cell{StyleID: w.title, Value: t.Title + " · " + t.Name + " · " + t.Period}
	var status any = t.Status
	if w.warning != "" { // it shares a row, so that the table keeps its place
		status = excelize.Cell{StyleID: w.title, Value: strings.TrimPrefix(t.Status+" · "+w.warning, " · ")}
	}
	lines := [][]any{{title}, {t.School}, {status}, w.cells(t, t.head(), w.head)}
	for _, row := range t.Rows {
		lines = append(lines, w.cells(t, row, 0))
	}
	lines = append(lines, w.cells(t, t.Foot, w.head), nil)
	for _, note := range t.Notes {
		lines = append(lines, []any{note})
	}
	for _, s := range t.Signatures {
		lines = append(lines, nil, nil, []any{s.Role + ": " + s.Name})
	}
	return lines
}

// cells returns a row in a style, or in the styles of its columns if that is 0.
func (w workbook) cells(t Table, row []Cell, style int) (cells []any) {
	for i, c := range row {
		cell := excelize.Cell{StyleID: style}
		switch kind := t.Columns[i].Kind; {
		case style != 0:
		case c.Code == attendance.NoSchool:
			cell.StyleID = w.hatched
		case kind == "nis" || kind == "nisn" || kind == "name":
			cell.StyleID = w.text
		default:
			cell.StyleID = w.centred
		}
		if c.IsNumber {
			cell.Value = c.Number
		} else if c.Text != "" {
			cell.Value = c.Text
		}
		cells = append(cells, cell)
	}
	return cells
}
