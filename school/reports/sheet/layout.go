package sheet

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Layout selects how a table is arranged on a worksheet of an Excel file.
type Layout uint8

// The layouts.
const (
	// List is for sorting and summing up. The titles are the first row, which stays in view, and no column is narrower
	// than its title. The heading stands below the table, and in the header of each printed page.
	List Layout = iota
	// Paper resembles the printed form: the heading on top, ruled cells, and the width of an A4 page in landscape.
	Paper
	// Blank is for filling in. Its columns have the format text, so they keep leading zeros and classes such as 7-1.
	Blank
)

// line is a row of a worksheet.
type line struct {
	cells []Cell
	style func(column int, c *Cell) style
	spans bool // the line has one text, which may use the width of the page
}

// textLine returns a line with one text.
func textLine(text string, s style) line {
	return line{cells: []Cell{Text(text)}, style: always(s), spans: true}
}

// always returns a style function that uses s for every cell.
func always(s style) func(int, *Cell) style {
	return func(int, *Cell) style { return s }
}

var ruledHead = style{bold: true, ruled: true, centred: true}

// widths returns the widths of the columns on the worksheet.
func (t Table) widths() []float64 {
	const margin = 2
	widths := make([]float64, len(t.Columns))
	for i, c := range t.Columns {
		widths[i] = c.Width
		if c.Width == 0 {
			widths[i] = c.contentWidth(t.Len)
		}
		if t.Layout == List || c.Width == 0 {
			widths[i] = min(max(widths[i], float64(len(c.Title)))+margin, maxColumnWidth)
		}
	}
	return widths
}

// contentWidth returns the width of the longest text in the first rows of a column. The width is bounded, so that a
// long text wraps.
func (c Column) contentWidth(rows int) (width float64) {
	const maxRows, maxWidth = 100, 20
	for row := range min(rows, maxRows) {
		width = max(width, textWidth(c.Cell(row).Text))
	}
	return min(math.Ceil(width), maxWidth)
}

// linesAbove returns the lines that start a worksheet, and each of its printed pages. The last one has the titles.
func (t Table) linesAbove() []line {
	bold := style{bold: true}
	switch t.Layout {
	case List:
		return []line{{cells: t.head(), style: always(bold)}}
	case Blank:
		return []line{{cells: t.head(), style: always(style{format: textFormat, bold: true})}}
	}

	status := textLine(t.Status, style{})
	if t.Coverage != "" || t.Warning != "" { // They share a row, so that the table keeps its place.
		status = textLine(joined(t.Status, t.Coverage, t.Warning), bold)
	}
	title := t.Title + dot + t.Name + dot + t.Period
	head := line{cells: t.head(), style: always(ruledHead)}
	return []line{textLine(title, bold), textLine(t.School, style{}), status, head}
}

// styleOf returns the style of a cell in the rows.
func (t *Table) styleOf(column int, c *Cell) style {
	s := style{format: formats[c.kind], bold: c.Marked, shaded: c.Marked}
	switch {
	case t.Layout != Paper:
		return s
	case c.Hatched:
		return style{ruled: true, hatched: true}
	}

	s.ruled, s.centred = true, t.Columns[column].Centred
	if s.centred && c.isText() { // Only names and identifiers need the format that keeps what is typed.
		s.format = generalFormat
	}
	return s
}

// footStyleOf returns the style of a cell in the row of totals.
func (t Table) footStyleOf(column int, c *Cell) style {
	if t.Layout != Paper {
		return t.styleOf(column, c)
	}
	s := ruledHead
	if !c.isText() {
		s.format = formats[c.kind]
	}
	return s
}

// linesBelow returns the lines that follow the rows: the totals, the notes and the signatures.
func (t Table) linesBelow() (lines []line) {
	foot := t.Foot()
	if slices.ContainsFunc(foot, func(c Cell) bool { return !c.isEmpty() }) {
		lines = append(lines, line{cells: foot, style: t.footStyleOf})
	}

	texts, textStyle := t.Notes, style{}
	if t.Layout != Paper {
		heading := joined(t.Title, t.Name, t.Period, t.School)
		texts = append([]string{heading, t.Coverage, t.Status, t.Warning}, t.Notes...)
		textStyle.format = textFormat
	}
	texts = withoutEmpty(texts)
	if len(texts)+len(t.Signatures) > 0 {
		lines = append(lines, line{})
	}
	for _, text := range texts {
		lines = append(lines, textLine(text, textStyle))
	}
	for _, s := range t.Signatures {
		lines = append(lines, line{}, line{}, textLine(s.Role+": "+s.Name, textStyle))
	}
	return lines
}

const dot = " · "

// joined returns the texts that are not empty as one.
func joined(texts ...string) string { return strings.Join(withoutEmpty(texts), dot) }

func withoutEmpty(texts []string) []string {
	return slices.DeleteFunc(slices.Clone(texts), func(s string) bool { return s == "" })
}

// reservedNames are the name of Excel's own worksheet of tracked changes, and its Indonesian translation.
var reservedNames = []string{"History", "Riwayat"}

// escapeLike matches the start of a text such as _x0041_, which Excel decodes as the character A.
var escapeLike = regexp.MustCompile(`_x[[:xdigit:]]{4}`)

// worksheetName returns a name that Excel permits, and that differs from the names before it. Forbidden characters
// become hyphens. A name that is empty, too long or taken is shortened and gets the table's id, as in "7A#12".
func (t Table) worksheetName(before []string) string {
	const maxBytes, maxStart = 31, 20 // Excel's limit, and the part of a name that stays before the id
	name := fmt.Sprint("Sheet", len(before)+1)
	if t.Layout == Paper {
		name = permittedName(t.Name)
	}
	isTaken := func(name string) bool {
		isSame := func(other string) bool { return strings.EqualFold(other, name) }
		return slices.ContainsFunc(before, isSame) || slices.ContainsFunc(reservedNames, isSame)
	}

	start := strings.ToValidUTF8(name[:min(len(name), maxStart)], "")
	for id := t.ID; name == "" || len(name) > maxBytes || isTaken(name); id++ {
		suffix := fmt.Sprint("#", id)
		name = strings.ToValidUTF8(start[:min(len(start), maxBytes-len(suffix))], "") + suffix
	}
	return name
}

// permittedName replaces the characters that Excel forbids or decodes in the name of a worksheet.
func permittedName(name string) string {
	name = strings.Map(func(r rune) rune {
		if strings.ContainsRune(`:\/?*[]'#`, r) || unicode.IsControl(r) {
			return '-'
		}
		return r
	}, name)
	return strings.TrimSpace(escapeLike.ReplaceAllStringFunc(name, func(code string) string { return "-" + code[1:] }))
}
