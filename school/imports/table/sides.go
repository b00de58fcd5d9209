package table

import (
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file handles tables that stand side by side, as on a sheet that prints two classes on one page:
//
//	No | NIS | Nama | No | NIS | Nama
//
// Each of these tables is called a side. A side gets its own finder, which sees only that side's columns. A title is
// known if the caller maps it to a field, such as "name".

// maxSides bounds the tables that stand side by side.
const maxSides = 60

// sideStarts returns the first column of each side of a header, or nil if the header belongs to a single table. All
// sides begin with the same title. It tries the header's first title, and then its first known title, because only the
// leftmost side may have a "No" column.
func (r *reader) sideStarts(columns Columns) []int {
	known := slices.IndexFunc(columns, func(c Column) bool { return c.Field != "" })
	if known < 0 {
		return nil
	}
	if starts := r.startsAt(columns, 0); starts != nil {
		return starts
	}
	return r.startsAt(columns, known)
}

// startsAt is like sideStarts, but splits the header wherever the title of columns[first] occurs again.
func (r *reader) startsAt(columns Columns, first int) []int {
	var parts []Columns
	key, from := Key(columns[first].Title), 0
	for i := first + 1; i <= len(columns); i++ {
		if i == len(columns) || Key(columns[i].Title) == key {
			parts = append(parts, columns[from:i])
			from = i
		}
	}
	if len(parts) < 2 || len(parts) > maxSides || !r.IsHeader(parts[0]) {
		return nil
	}

	starts := []int{0}
	for i, part := range parts[1:] {
		if !r.isOwnTable(part, parts[i]) {
			return nil
		}
		starts = append(starts, part[0].Index)
	}
	return starts
}

// isOwnTable reports whether the columns in part form a separate table from the columns on their left. A column of
// running numbers or an empty column between them shows that they do. Without such a gap, an extra field in part may
// apply to both, as the class does in "Number | Name | Number | Name | Class".
func (r *reader) isOwnTable(part, left Columns) bool {
	isApart := part[0].Field == "" || part[0].Index > left[len(left)-1].Index+1
	switch {
	case !r.IsHeader(part):
		return false
	case r.FitsRelative != nil && r.FitsRelative(part):
		// The columns may describe a parent of the person on the left, so they need stronger evidence.
		return isApart && slices.Equal(part.fields(), left.fields())
	}
	return isApart || len(part.fields()) <= len(left.fields())
}

// fields returns the fields of the columns that have one.
func (c Columns) fields() (all []string) {
	for _, column := range c {
		if column.Field != "" {
			all = append(all, column.Field)
		}
	}
	return all
}

// arrangeSides starts a finder for each side of the header h. It ends the current sides if h does not fit their
// columns.
func (f *finder) arrangeSides(h header) {
	if h.rows == 0 || f.isSide {
		return
	}
	starts := f.sideStarts(h.columns)
	if f.sides != nil {
		// A single header fits if it lies within the first side. Several fit if they begin where the current sides do.
		fits := h.columns[len(h.columns)-1].Index < f.sides[1].offset
		if len(starts) > 1 {
			fits = len(starts) <= len(f.sides) && slices.EqualFunc(starts, f.sides[:len(starts)],
				func(start int, side *finder) bool { return start == side.offset })
		}
		if fits {
			return
		}
		f.endSides()
	}
	if starts == nil {
		return
	}

	for _, start := range starts {
		f.sides = append(f.sides, &finder{reader: f.reader, name: f.name, offset: start, isSide: true})
	}
	for _, h := range f.held { // A title in one cell is meant for all tables.
		for i, side := range f.sides {
			l := h.Line
			if count(l.Cells, hasText) > 1 {
				l = f.cut(l, i)
			}
			if len(l.Cells) > 0 {
				side.held = append(side.held, held{l, invalid.Title})
			}
		}
	}
	f.body, f.held = nil, nil
}

// cut returns the part of a line that belongs to a side.
func (f *finder) cut(l Line, side int) Line {
	from, to := f.sides[side].offset, len(l.Cells)
	if side+1 < len(f.sides) {
		to = min(to, f.sides[side+1].offset)
	}
	l.Cells = trimCells(l.Cells[min(from, to):to])
	l.width = max(0, l.width-from)
	return l
}

func (f *finder) addToSides(l Line) {
	for i, side := range f.sides {
		if part := f.cut(l, i); slices.ContainsFunc(part.Cells, isOwn) {
			side.add(part)
		}
	}
}

// endSides collects the results of the tables that stand side by side.
func (f *finder) endSides() {
	for _, side := range f.sides {
		side.flush()
		f.tables = append(f.tables, side.tables...)
		f.skipped = append(f.skipped, side.skipped...)
	}
	f.sides = nil
}
