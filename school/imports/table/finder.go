package table

import (
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file classifies the lines of a sheet from top to bottom. A school's list rarely consists of a header and rows
// alone:
//
//	DAFTAR SISWA              a title
//	No  NIS   Nama            the header, which begins a table
//	1   1001  Budi            a row
//	KELAS VII B               a heading, which begins another table with the same columns
//	1   1002  Sari            a row
//	Jumlah: 2                 a total
//	Mengetahui, Kepala ...    a signature
//
// Some lines can be classified only by what follows them. The finder holds such lines until the next row or header.
//
// The best sign of a row is a key: a value that tells rows apart, such as the pupil's number (NIS) 1001. Keys come in
// shapes: small (one or two digits), numeric (more digits), address (email), and long (an address, or at least five
// digits). A column's field is the meaning that the caller has given to its title.

const (
	maxAbove   = 100 // lines with content above the first header of a sheet
	maxBetween = 12  // held lines between two tables
	maxHeld    = 500 // cells that are kept of each line above the first header
)

// finder finds the tables of a sheet, or of some of its columns.
type finder struct {
	*reader
	name    string // name of the sheet
	offset  int    // index of the first sheet column that this finder sees
	tables  []*Table
	skipped []Skip

	queue    []Line       // lookahead: enough lines for the longest header and one row
	expected int          // number of the next line, if there is no gap
	held     []held       // the unclassified lines since the last row
	block    invalid.Code // whether totals, signatures or notes have begun since the last row; else ""

	body  *body   // of the last table; nil before the first header
	known Columns // the last table's columns that have a field, followed by those with only Keep

	noHeader bool   // see SheetRules
	nearest  *Table // the line that most resembles a header, until a header is found
	score    []int  // how much nearest resembles a header; see noteNearest

	tried int   // lines that noteLateHeader has examined
	late  error // set if the first header is below more than maxAbove lines

	sides  []*finder // for tables that stand side by side; they receive all lines
	isSide bool      // this finder is one of the sides of another finder
}

// held is a line whose classification is pending. It is a title if a header follows.
type held struct {
	Line
	why invalid.Code // why the line is skipped if no header follows; "" if it is then a row
}

// add queues the next line of the sheet, and classifies the oldest line once enough lines follow it.
func (f *finder) add(l Line) {
	f.queue = append(f.queue, l)
	if len(f.queue) > maxHeaderRows {
		f.step()
	}
}

// noteLateHeader sets f.late if l is a header. Sorting a whole sheet can move its header far down. To save time, it
// examines only lines without a key.
func (f *finder) noteLateHeader(l Line) {
	isKey := func(c Cell) bool { return shapeOf(c.Text)&(numeric|address) != 0 }
	if f.late != nil || f.tried > maxAbove || slices.ContainsFunc(l.Cells, isKey) {
		return
	}
	f.tried++
	if f.findHeader([]Line{excerpt(l)}).rows > 0 {
		f.late = refuse(invalid.LateHeader, l.Number)
	}
}

// flush classifies the remaining lines.
func (f *finder) flush() {
	for len(f.queue) > 0 {
		f.step()
	}
	f.endSides()
	f.release(len(f.held))
}

// step classifies the first line of the queue, or the header that begins with it.
func (f *finder) step() {
	// The sheet has too many lines without a header. Only look for a late header, to name it in the error.
	if f.body == nil && len(f.held) > maxAbove {
		f.noteLateHeader(f.queue[0])
		f.queue = slices.Delete(f.queue, 0, 1)
		return
	}

	l, used := f.queue[0], 1
	var h header
	if f.noHeader {
		f.prepareWithoutHeader(l)
	} else if !f.hasKey(l) {
		h = f.findHeader(f.queue)
	}
	f.arrangeSides(h)

	switch {
	case f.sides != nil:
		f.addToSides(l)
	case h.rows > 0:
		used = h.rows
		f.startTable(h)
	case f.body == nil:
		f.noteNearest(l)
		f.held = append(f.held, held{excerpt(l), invalid.Title})
	default:
		f.classify(l)
	}
	f.expected = f.queue[used-1].next()
	f.queue = slices.Delete(f.queue, 0, used)
}

// hasKey reports whether a line has a key, and therefore cannot be a header.
func (f *finder) hasKey(l Line) bool {
	for i, side := range f.sides {
		if side.hasKey(f.cut(l, i)) {
			return true
		}
	}
	return f.body != nil && (f.body.hasKey(l, numeric|address) || f.body.sharesKey(l, small))
}

// excerpt returns a shortened copy of a line, to bound the memory of held lines.
func excerpt(l Line) Line {
	l.Cells = slices.Clone(l.Cells[:min(len(l.Cells), maxHeld)])
	for i, c := range l.Cells {
		l.Cells[i].Text = shorten(c.Text, maxTitle)
	}
	return l
}

// classify decides what a line below a header is. The cases are ordered from the most to the least certain.
func (f *finder) classify(l Line) {
	b := f.body
	switch {
	// Column numbers, totals and signatures contain numbers too, so they are ruled out before a line can pass for a
	// row.
	case isNumbering(l) && !b.sharesKey(l, small):
		f.skip(l, invalid.Numbering)
	case b.isTotal(l):
		f.startBlock(l, invalid.Total)
	case b.hasKey(l, long) && isSignature(l): // The signer's employee number looks like a key.
		f.startBlock(l, invalid.Signature)
	case b.resembles(l):
		f.addRow(l)

	// The line does not resemble the rows, so its words decide.
	case isApproval(l) || isSignature(l):
		f.startBlock(l, invalid.Signature)
	case isNote(l) && !f.isOtherHeader(l):
		f.startBlock(l, invalid.Note)
	case b.isHeading(l):
		f.hold(l, invalid.Title)
	case f.isOtherHeader(l):
		f.startOther(l)

	// The words show nothing. A damaged line becomes a row, so that the caller reports it. A line after a total, a note
	// or a signature probably continues that block.
	case l.Err != nil:
		f.addRow(l)
	case f.block == invalid.Total && b.hasCount(l):
		f.hold(l, f.block)
	case f.block == invalid.Note || f.block == invalid.Signature && b.runningNumber(l) == 0:
		f.hold(l, f.block)
	case b.values(l) == 0:
		f.hold(l, invalid.NoValue)
	case b.values(l) == 1 && b.runningNumber(l) == 0 && (l.Number > f.expected || len(f.held) > 0):
		f.hold(l, "") // A single value after a gap may be a title.
	default:
		f.addRow(l)
	}
}

// skip records that a line is neither a header nor a row.
func (f *finder) skip(l Line, why invalid.Code) {
	s := Skip{Sheet: f.name, Line: l.Number, Text: join(l.Cells, maxQuote), Why: why}
	f.skipped = append(f.skipped, s)
	f.kept += 3 // It needs as much memory as three cells.
	f.text += len(s.Text)
}

// startBlock skips a line that begins or continues totals, signatures or notes.
func (f *finder) startBlock(l Line, why invalid.Code) {
	f.release(len(f.held))
	f.skip(l, why)
	f.block = why
}

// hold postpones the decision on a line; see held. Beyond maxBetween held lines, the oldest is released.
func (f *finder) hold(l Line, why invalid.Code) {
	f.held = append(f.held, held{l, why})
	f.release(max(0, len(f.held)-maxBetween))
}

// release classifies the first n held lines, given that no header follows them. Each becomes a row or is skipped.
func (f *finder) release(n int) {
	for _, h := range f.held[:n] {
		if h.why == "" {
			f.keep(h.Line)
		} else {
			f.skip(h.Line, h.why)
		}
	}
	f.held = slices.Delete(f.held, 0, n)
}

// takeTitles skips the first n held lines as titles, and returns their texts.
func (f *finder) takeTitles(n int) (titles []string) {
	for _, h := range f.held[:n] {
		titles = append(titles, join(h.Cells, maxTitle))
		f.text += len(titles[len(titles)-1])
		f.skip(h.Line, invalid.Title)
	}
	f.held = slices.Delete(f.held, 0, n)
	return titles
}

// startTable begins a table with the header at the start of the queue. If the header merely repeats the previous one,
// as at a page break, the previous table continues.
func (f *finder) startTable(h header) {
	l := f.queue[0]
	f.block = ""
	if f.body != nil && f.body.err == nil && f.body.header.equal(h) && !slices.ContainsFunc(f.held, mayBeTitle) {
		f.release(len(f.held))
		for _, l := range f.queue[:h.rows] {
			f.skip(l, invalid.RepeatedHeader)
		}
		return
	}

	strays := f.takeStrays(h)
	t := &Table{Sheet: f.name, Line: l.Number, Titles: f.takeTitles(len(f.held)), Columns: slices.Clone(h.columns)}
	for i := range t.Columns {
		t.Columns[i].Index += f.offset
	}
	if f.Adjust != nil {
		f.Adjust(t)
	}
	// Adjust may have changed the fields. Collect the columns whose cells the rows keep.
	f.known = nil
	for i, c := range t.Columns {
		h.columns[i].Field = c.Field
		if c.Field != "" {
			f.known = append(f.known, c)
		}
	}
	for _, c := range t.Columns {
		if c.Field == "" && c.Keep {
			f.known = append(f.known, c)
		}
	}
	f.body = newBody(h)
	f.addTable(t)

	for _, stray := range strays {
		stray.Err = invalid.New("", invalid.AboveHeader, l.Number)
		f.keep(stray)
	}
}

func mayBeTitle(h held) bool { return slices.ContainsFunc(h.Cells, hasLetter) }

// takeStrays removes and returns the held lines that resemble the first row below the header h. Such lines are rows
// that ended up above the header when the whole sheet was sorted.
func (f *finder) takeStrays(h header) (strays []Line) {
	b := newBody(h)
	var first Line
	if len(f.queue) > h.rows {
		first = f.queue[h.rows]
		b.learn(first)
	}
	// A row has at least two values, no colon as a label has, and a key. A small number is a weak key, so it needs a
	// third value.
	mayBeRow := func(l held) bool {
		switch {
		case b.values(l.Line) < 2 || slices.ContainsFunc(l.Cells, isColon):
			return false
		case b.rows == 0:
			return b.hasKey(l.Line, numeric|address)
		}
		return b.sharesKey(l.Line, numeric|address) || b.values(l.Line) > 2 && b.sharesKey(l.Line, small)
	}
	// At least one of the lines must be nearly as complete as the first row.
	if !slices.ContainsFunc(f.held, func(l held) bool { return mayBeRow(l) && b.values(l.Line) >= b.values(first)-1 }) {
		return nil
	}
	f.held = slices.DeleteFunc(f.held, func(l held) bool {
		isStray := mayBeRow(l)
		if isStray {
			strays = append(strays, l.Line)
		}
		return isStray
	})
	return strays
}

func (f *finder) addTable(t *Table) {
	f.tables = append(f.tables, t)
	f.columns += len(t.Columns)
}

// isOtherHeader reports whether a line looks like a header, although Schema.IsHeader has refused it. That is the case
// if at least two of its cells, and at least half of them, are column titles.
func (f *finder) isOtherHeader(l Line) bool {
	if f.body.hasKey(l, numeric|address) || f.body.runningNumber(l) > 0 || !f.hasTitle(l) {
		return false
	}
	f.examined += count(l.Cells, isOwn)
	titles := count(l.Cells, func(c Cell) bool {
		return isOwn(c) && len(c.Text) <= maxTitle && (f.isTitle(c) || f.body.titles[Key(c.Text)] || isSum(c.Text))
	})
	return titles >= 2 && 2*titles >= count(l.Cells, isOwn)
}

// startOther handles a line for which isOtherHeader is true. A line with a word such as "Jumlah" (total) begins the
// totals. Otherwise all further rows of the table get an error, because their columns may differ from its header.
func (f *finder) startOther(l Line) {
	if slices.ContainsFunc(l.Cells, func(c Cell) bool { return isSum(c.Text) }) {
		f.startBlock(l, invalid.Total)
		return
	}
	f.startBlock(l, invalid.OtherHeader)
	f.body.err = invalid.New("", invalid.BelowOtherHeader, l.Number)
}

// addRow adds a row. Each run of headings above it begins a new table with the same columns.
func (f *finder) addRow(l Line) {
	f.block = ""
	for len(f.held) > 0 {
		n := 0
		for n < len(f.held) && f.held[n].why == invalid.Title {
			n++
		}
		if n == 0 {
			f.release(1)
		} else {
			f.startSection(f.takeTitles(n))
		}
	}
	f.keep(l)
}

// startSection begins a table that has these headings and the columns of the last table.
func (f *finder) startSection(headings []string) {
	last := f.tables[len(f.tables)-1]
	if len(last.Rows) == 0 { // The first heading stands directly below the header.
		last.Titles = append(last.Titles, headings...)
		return
	}
	f.addTable(&Table{Sheet: f.name, Line: last.Line, Titles: headings, Columns: slices.Clone(last.Columns)})
}

// keep appends a line to the rows of the last table, if it has a value.
func (f *finder) keep(l Line) {
	b, t := f.body, f.tables[len(f.tables)-1]
	b.number = b.runningNumber(l)
	if b.values(l) == 0 && l.Err == nil {
		f.skip(l, invalid.NoValue)
		return
	}

	row := Row{Line: l.Number, Hidden: l.Hidden, known: f.known, cells: make([]Cell, len(b.known), len(f.known))}
	for i, p := range b.within(l) {
		row.cells[i] = l.Cells[p.index]
		row.cells[i].span = 0
		f.text += len(row.cells[i].Text)
	}
	row.Err = b.check(l, row)
	for _, c := range f.known[len(b.known):] { // These have only Keep.
		kept := l.Cell(c.Index - f.offset)
		row.cells = append(row.cells, Cell{Text: kept.Text, Kind: kept.Kind})
		f.text += len(kept.Text)
	}
	t.Rows = append(t.Rows, row)
	f.rows++
	f.kept += len(row.cells)

	b.learn(l)
	sample(t.Columns, l, f.offset)
}
