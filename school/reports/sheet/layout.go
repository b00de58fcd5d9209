package sheet

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Layout selects how a table is arranged on a worksheet of an Excel file.
type Layout uint8

// The layouts.
const (
	// List is for sorting and summing up. The titles are the first row, which stays in view, and no column is narrower
	// than its title. The heading stands below the table.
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
}

// textLine returns a line with one text.
func textLine(text string, s style) line {
	return line{[]Cell{Text(text)}, always(s)}
}

// always returns a style function that uses s for every cell.
func always(s style) func(int, *Cell) style {
	return func(int, *Cell) style { return s }
}

var ruledHead = style{bold: true, ruled: true, centred: true}

// width returns the width of a column on the worksheet.
func (t Table) width(c Column) float64 {
	const margin = 2
	if t.Layout == List || c.Width == 0 {
		return max(c.Width, float64(len(c.Title))) + margin
	}
	return c.Width
}

// linesAbove returns the lines that start a worksheet. The last one has the titles.
func (t Table) linesAbove() []line {
	bold := style{bold: true}
	switch t.Layout {
	case List:
		return []line{{t.head(), always(bold)}}
	case Blank:
		return []line{{t.head(), always(style{format: textFormat, bold: true})}}
	}

	status := textLine(t.Status, style{})
	if t.Coverage != "" || t.Warning != "" { // They share a row, so that the table keeps its place.
		status = textLine(joined(t.Status, t.Coverage, t.Warning), bold)
	}
	title := t.Title + dot + t.Name + dot + t.Period
	return []line{textLine(title, bold), textLine(t.School, style{}), status, {t.head(), always(ruledHead)}}
}

// styleOf returns the style of a cell in the rows.
func (t *Table) styleOf(column int, c *Cell) style {
	s := style{format: formats[c.kind]}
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
		lines = append(lines, line{foot, t.footStyleOf})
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

// worksheetName returns a name that Excel permits, and that differs from the names before it. Forbidden characters
// become hyphens. A name that is empty, too long or taken is shortened and gets the table's id, as in "7A#12".
func (t Table) worksheetName(before []string) string {
	if t.Layout != Paper {
		return fmt.Sprint("Sheet", len(before)+1)
	}

	const maxBytes, maxStart = 31, 20 // Excel's limit, and the part of a name that stays before the id
	name := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`:\/?*[]'#`, r) || unicode.IsControl(r) {
			return '-'
		}
		return r
	}, t.Name)
	// Excel would decode a text such as _x0041_ as a character, so its first underscore is replaced, too.
	name = strings.TrimSpace(escapeLike.ReplaceAllStringFunc(name, func(code string) string { return "-" + code[1:] }))
	isSame := func(other string) bool { return strings.EqualFold(other, name) }
	isTaken := slices.ContainsFunc(before, isSame) || slices.ContainsFunc(reservedNames, isSame)
	if name == "" || len(name) > maxBytes || isTaken {
		return fmt.Sprint(strings.ToValidUTF8(name[:min(len(name), maxStart)], ""), "#", t.ID)
	}
	return name
}
