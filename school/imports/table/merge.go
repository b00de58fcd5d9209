package table

import (
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file applies merged cells to the lines of a sheet. A spreadsheet stores the value of a merged range only in its
// top left cell. If the class "7A" is merged across 30 rows, each of those rows needs that value.

// merge is a range of merged cells. Rows count from 1, columns from 0.
type merge struct {
	top, bottom, left, right int
	value                    Cell
}

// merges contains the merged ranges of a sheet.
type merges struct {
	waiting []merge // ranges that begin below the current line, sorted by top row
	active  []merge // ranges with a value that reach the current line
}

// addRange adds a range, and counts it against the limit.
func (s *scanner) addRange(to *merges, m merge) error {
	s.ranges++
	if s.ranges > maxMerges {
		return tooLarge(invalid.ManyMerges, maxMerges)
	}
	to.waiting = append(to.waiting, m)
	return nil
}

// emitMerged applies the merged ranges to a line, and emits it. The first column of a range repeats the range's value
// in each of its lines, and its other columns are empty. A line that contains only repeated values is dropped.
func (s *scanner) emitMerged(all *merges, l Line) error {
	// Activate the ranges that begin here, and drop those that have ended.
	for ; len(all.waiting) > 0 && all.waiting[0].top <= l.Number; all.waiting = all.waiting[1:] {
		m := all.waiting[0]
		if m.top == l.Number {
			m.value = l.Cell(m.left)
			m.value.span = uint16(m.right - m.left)
		}
		if m.value.Text != "" {
			all.active = append(all.active, m)
		}
	}
	all.active = slices.DeleteFunc(all.active, func(m merge) bool { return m.bottom < l.Number })

	// Write their values into the line. spend counts the cells against the file's limit.
	for _, m := range all.active {
		l.Cells = extend(l.Cells, m.left+1)
		covered := l.Cells[m.left:min(m.right+1, len(l.Cells))]
		if err := s.spend(len(covered)); err != nil {
			return err
		}
		clear(covered)
		covered[0] = m.value
		covered[0].Merged = l.Number > m.top
	}
	if !slices.ContainsFunc(l.Cells, isOwn) {
		return s.spend(len(l.Cells))
	}
	return s.emit(l)
}

// extend appends empty cells up to a length.
func extend(cells []Cell, length int) []Cell {
	for len(cells) < length {
		cells = append(cells, Cell{})
	}
	return cells
}

func hasText(c Cell) bool { return c.Text != "" }

// isOwn reports whether a cell has its own content, rather than a value that a merged range repeats from above.
func isOwn(c Cell) bool { return c.Text != "" && !c.Merged }

func count[T any](items []T, counts func(T) bool) (n int) {
	for _, item := range items {
		if counts(item) {
			n++
		}
	}
	return n
}
