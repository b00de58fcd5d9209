package table

import (
	"slices"
	"strings"
)

// This file recognizes headers, which may span up to three lines. In this header, the columns get the titles "Nama",
// "Data Ayah Nama" and "Data Ayah HP":
//
//	Nama | Data Ayah |
//	     | Nama      | HP
//
// "Data Ayah" (father's data) is an upper title. "Nama" (name) and "HP" (mobile phone) are its lower titles.
//
// A title is known if the caller maps it to a field, such as "name". A key is a value that tells rows apart, such as a
// pupil's number; a header has none. (The function Key is unrelated: it normalizes a title for comparison.)

const maxHeaderRows = 3

// header is the header of a table.
type header struct {
	rows    int // number of lines; 0 if no header was found
	width   int // number of fields in a text file, including empty ones; 0 in other formats
	columns Columns
}

func (h header) equal(other header) bool {
	return slices.EqualFunc(h.columns, other.columns, func(a, b Column) bool {
		return a.Index == b.Index && Key(a.Title) == Key(b.Title)
	})
}

// findHeader returns the header that begins with the first of the lines.
func (r *reader) findHeader(lines []Line) header {
	limit := min(len(lines), maxHeaderRows)
	if slices.ContainsFunc(lines[0].Cells, isColon) || !slices.ContainsFunc(lines[:limit], r.hasTitle) {
		return header{}
	}
	// Take as many lines as belong together, and then fewer until the caller accepts the columns.
	rows := 1
	for rows < limit && r.continuesHeader(lines[:rows], lines[rows], lines[rows+1:]) {
		rows++
	}
	for ; rows > 0; rows-- {
		if h := r.parseHeader(lines[:rows]); len(h.columns) > 0 && r.IsHeader(h.columns) {
			return h
		}
	}
	return header{}
}

// isColon reports whether a cell begins with a colon. Its line then has a label and a value, as in "Nama | : | Budi",
// and is not a header.
func isColon(c Cell) bool { return strings.HasPrefix(c.Text, ":") }

// continuesHeader reports whether l contains the lower titles of the header that begins with the lines above. A title
// that is merged across both lines proves it. Without merged cells, the decision depends on which cells are empty and
// which are known titles.
func (r *reader) continuesHeader(above []Line, l Line, below []Line) bool {
	switch {
	case l.Number != above[len(above)-1].next() || isNumbering(l) || count(above[0].Cells, hasText) < 2:
		return false // l follows a gap or only numbers the columns, or the line above is a one-cell title.
	case slices.ContainsFunc(l.Cells, func(c Cell) bool { return c.Merged && r.isTitle(c) }):
		return true
	case l.Err != nil || len(above) > 1 && !r.hasTitle(above[0]):
		return false // l is damaged, or it is the third line of a header whose first line has no known title.
	case slices.ContainsFunc(l.Cells, func(c Cell) bool { return shapeOf(c.Text)&(numeric|address) != 0 }):
		return false // l has a key, so it is a row.
	}

	h := r.parseHeader(above)
	if r.hasOnlyTitles(h, l, below) && r.IsHeader(h.columns) {
		return true
	}
	under := r.lookUnder(h.columns, l)
	if under.hasValue {
		return false
	}

	alone := r.parseHeader([]Line{l}).columns
	if !r.IsHeader(alone) {
		if under.hasTitle {
			return true
		}
		// The texts of l are unknown. They still count as lower titles if they leave a known column empty, which a row
		// would fill, or if the upper line is not a header without them.
		mayBeTitles := len(alone) > 1 && !slices.ContainsFunc(l.Cells, isColon)
		return mayBeTitles && (under.hasGap || !r.IsHeader(h.columns))
	}
	if r.sideStarts(alone) != nil {
		return false // l is the header of tables that stand side by side.
	}
	// l is a header by itself, so the upper line may be a caption or another header. They belong together only if l
	// leaves a known column empty, or if it repeats a field ("Nama", "Nama") that the upper line must tell apart.
	return under.hasGap || hasRepeatedField(alone) && !r.IsHeader(h.columns)
}

// underTitles describes the cells directly below the upper titles of a header. In the example at the top of this file,
// the empty cell below "Nama" is a gap, and "Nama" below "Data Ayah" is a title.
type underTitles struct {
	hasGap   bool // a known title has an empty cell below it
	hasTitle bool // a title has a known title or a hint below it
	hasValue bool // a known title has another text below it, as "Nama" has "Budi", so the line is a row
}

// lookUnder compares each upper title with the cell of l below it.
func (r *reader) lookUnder(upper Columns, l Line) (under underTitles) {
	for i, c := range upper {
		lower, isKnown := l.Cell(c.Index).Text, c.Field != ""
		// A title extends over the next column if that column has only a lower text. The texts below such a wide title
		// are not values, even if they are unknown.
		nextHasUpper := i+1 < len(upper) && upper[i+1].Index == c.Index+1
		isWide := !nextHasUpper && l.Cell(c.Index+1).Text != ""
		switch {
		case lower == "":
			under.hasGap = under.hasGap || isKnown
		case r.explains(lower, c):
			under.hasTitle = true
		case isKnown && !isWide:
			return underTitles{hasValue: true}
		}
	}
	return under
}

// hasOnlyTitles reports whether l, the line below the header h, consists of further titles that the caller need not
// know, such as "PEG ID" below "NUPTK". Such a line has no key, no digit, nothing in the first column, and no name in
// the column where the rows below have their names.
func (r *reader) hasOnlyTitles(h header, l Line, below []Line) bool {
	isValue := func(c Cell) bool { return shapeOf(c.Text) != 0 || strings.ContainsFunc(c.Text, isDigit) }
	if len(h.columns) == 0 || isOwn(l.Cell(h.columns[0].Index)) || !slices.ContainsFunc(l.Cells, hasLetter) ||
		slices.ContainsFunc(l.Cells, isValue) || newBody(h).isHeading(l) {
		return false
	}

	names, ok := nameColumn(h, below)
	if !ok {
		return false
	}
	lower := l.Cell(names.Index)
	return !isOwn(lower) || r.explains(lower.Text, names)
}

// nameColumn returns the known column in which the rows first have something like a name: letters, and no digit.
func nameColumn(h header, rows []Line) (Column, bool) {
	for _, row := range rows {
		for _, c := range h.columns {
			cell := row.Cell(c.Index)
			if c.Field != "" && hasLetter(cell) && !strings.ContainsFunc(cell.Text, isDigit) {
				return c, true
			}
		}
	}
	return Column{}, false
}

// explains reports whether a text below the title of a column is a known title, completes one, or is a hint.
func (r *reader) explains(lower string, c Column) bool {
	return r.ask(lower) != "" || isHint(lower) || r.ask(c.Title+" "+shorten(lower, maxTitle)) != ""
}

// isHint reports whether a text explains the title above it, as "(wajib)" does.
func isHint(text string) bool { return strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")") }

func hasRepeatedField(columns Columns) bool {
	seen := make(map[string]bool)
	for _, c := range columns {
		if c.Field != "" && seen[c.Field] {
			return true
		}
		seen[c.Field] = true
	}
	return false
}

// parseHeader returns the header that consists of these lines.
func (r *reader) parseHeader(lines []Line) header {
	h := header{rows: len(lines)}
	length := 0
	for _, l := range lines {
		h.width, length = max(h.width, l.width), max(length, len(l.Cells))
	}
	r.examined += length // checkLimits bounds the work that a file can cause.

	var byLower []int                    // positions of the columns that are known only by their lower title
	direct := make(map[string]bool)      // the fields of the other columns
	groups := make([]string, len(lines)) // by line, the title that reaches into the column from the left
	for i := range length {
		titles, isShared := titlesAt(lines, i, groups)
		if len(titles) == 0 {
			continue
		}
		c := Column{Index: i, Title: shorten(strings.Join(titles, " "), maxTitle)}
		// Try all titles together, then the lowest title, and then the top title unless other columns share it.
		c.Field = r.ask(c.Title)
		if lower := r.fieldOf(titles[len(titles)-1]); c.Field == "" && lower != "" {
			c.Field = lower
			byLower = append(byLower, len(h.columns))
		} else {
			if c.Field == "" && !isShared {
				c.Field = r.ask(titles[0])
			}
			direct[c.Field] = true
		}
		if c.Field == Ignore {
			c.Field = ""
		}
		h.columns = append(h.columns, c)
	}
	// A lower title is weak evidence: "Nama" below an unknown upper title yields to a plain "Nama".
	for _, i := range byLower {
		if direct[h.columns[i].Field] {
			h.columns[i].Field = ""
		}
	}
	return h
}

// titlesAt returns the titles of a column from top to bottom, and reports whether the column shares an upper title with
// a neighbour. An upper title extends to the right across empty cells, as long as those have a lower title. The caller
// passes the columns from left to right, and groups carries each line's current upper title between the calls.
func titlesAt(lines []Line, column int, groups []string) (titles []string, isShared bool) {
	hasLower := func(row, column int) bool {
		return slices.ContainsFunc(lines[row+1:], func(l Line) bool { return isOwn(l.Cell(column)) })
	}
	for row, l := range lines {
		switch c := l.Cell(column); {
		case isOwn(c): // A new title ends the upper titles of this line and of the lines below.
			titles = append(titles, join([]Cell{c}, maxTitle))
			clear(groups[row:])
			if hasLower(row, column) {
				groups[row] = titles[len(titles)-1]
				isShared = isShared || l.Cell(column+1).Text == "" && hasLower(row, column+1)
			}
		case c.Text == "" && groups[row] != "" && hasLower(row, column): // The upper title extends to here.
			titles, isShared = append(titles, groups[row]), true
		case c.Merged && row == 0: // The title is merged with a line above the header.
			titles = append(titles, join([]Cell{c}, maxTitle))
			fallthrough
		default:
			groups[row] = ""
		}
	}
	return titles, isShared
}
