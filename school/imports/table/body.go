package table

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file learns what the rows of a table look like, so that the finder can tell a row from a total or a signature.
// For example, if the rows have 10-digit numbers in column B, then a further line with such a number in column B is a
// row, even if its name cell contains "Kepala" (head), which is a word of signatures.

// shape is a bit set of the formats of keys. A key is a value that distinguishes rows, such as a number or a date.
// Titles and signatures have no key, and a total's key is a count or a sum.
type shape uint32

// The three lowest bits have names. From bit 3 on, bit n stands for a number or a date with n digits.
const (
	address shape = 1 << iota // an email address
	login                     // a word in lower case
	small                     // a number of one or two digits

	numeric = ^(address | login | small) // three or more digits
	long    = ^shape(1<<5-1) | address   // an email address, or five or more digits: never a count of people
)

// shapeOf returns the shape of a value, or 0 if the value is not a key.
func shapeOf(text string) shape {
	if text == "" || len(text) > maxQuote {
		return 0
	}
	digits, hasSpace, hasUpper := 0, false, false
	for _, r := range text {
		if isDigit(r) {
			digits++
		}
		hasSpace = hasSpace || unicode.IsSpace(r)
		hasUpper = hasUpper || unicode.IsUpper(r)
	}
	switch {
	case !hasSpace && strings.Contains(text, "@"):
		return address
	case digits >= 3 && (!hasSpace || isDigit(rune(text[0]))):
		return 1 << min(digits, 31)
	case digits == len(text):
		return small
	case !hasSpace && !hasUpper && len(text) >= 3 && unicode.IsLetter(rune(text[0])):
		return login
	}
	return 0
}

// body describes what a table's rows look like, to distinguish them from the other lines below a header.
type body struct {
	header header
	known  []profile       // the known columns (those that the caller reads), from the left
	titles map[string]bool // the Key of each column title
	err    error           // if set, every further row gets this error

	rows   int // number of rows so far
	number int // the running number (1, 2, 3, …) of the last row
}

// profile summarizes the values that the rows so far have in one column.
type profile struct {
	index  int     // position of the column in a line
	shapes shape   // all shapes that have occurred
	sum    float64 // of the numbers, to recognize a total
}

// newBody returns the body below a header, whose columns have their final fields.
func newBody(h header) *body {
	b := &body{header: h, titles: make(map[string]bool)}
	for _, c := range h.columns {
		b.titles[Key(c.Title)] = true
		if c.Field != "" {
			b.known = append(b.known, profile{index: c.Index})
		}
	}
	delete(b.titles, "")
	return b
}

// within returns the known columns up to the last cell of a line.
func (b *body) within(l Line) []profile {
	n, _ := slices.BinarySearchFunc(b.known, len(l.Cells), func(p profile, n int) int { return p.index - n })
	return b.known[:n]
}

// learn adds the values of a row to the profiles of the columns.
func (b *body) learn(l Line) {
	b.rows++
	for i, p := range b.within(l) {
		text := l.Cells[p.index].Text
		b.known[i].shapes |= shapeOf(text)
		b.known[i].sum += amount(text)
	}
}

// amount returns the value of a number, or 0.
func amount(text string) float64 {
	if text == "" || !isDigit(rune(text[0])) || len(text) > 30 || strings.Trim(text, "0123456789.eE+") != "" {
		return 0
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		return n
	}
	return 0
}

// counter returns the index of the column that may contain running numbers, or -1. That is the header's first column,
// such as "No.", provided that it has no field.
func (b *body) counter() int {
	if len(b.header.columns) == 0 || b.header.columns[0].Field != "" {
		return -1
	}
	return b.header.columns[0].Index
}

// runningNumber returns the running number of a line, or 0.
func (b *body) runningNumber(l Line) int {
	n, _ := index(strings.TrimSuffix(l.Cell(b.counter()).Text, "."))
	return n
}

// values returns the number of known columns in which a line has a value. It omits values that a merged cell repeats
// from the line above.
func (b *body) values(l Line) int {
	return count(b.within(l), func(p profile) bool { return isOwn(l.Cells[p.index]) })
}

// hasKey reports whether a line has one of these shapes in a known column.
func (b *body) hasKey(l Line, shapes shape) bool {
	return slices.ContainsFunc(b.within(l), func(p profile) bool { return shapeOf(l.Cells[p.index].Text)&shapes != 0 })
}

// sharesKey reports whether a line has one of these shapes in a column in which an earlier row has the same shape.
func (b *body) sharesKey(l Line, shapes shape) bool {
	return slices.ContainsFunc(b.within(l), func(p profile) bool {
		return shapeOf(l.Cells[p.index].Text)&p.shapes&shapes != 0
	})
}

// hasOwnKey reports whether a line has a key that is shaped like the keys of the earlier rows, and that is not a total.
// A number may be a total if it is at most the number of rows, or equals the sum of its column.
func (b *body) hasOwnKey(l Line) bool {
	return slices.ContainsFunc(b.within(l), func(p profile) bool {
		text := l.Cells[p.index].Text
		n := amount(text)
		// A total has no leading zero. The tolerance allows for a sum that is shown rounded.
		isTotal := n > 0 && text[0] != '0' && (n <= float64(b.rows) || math.Abs(n-p.sum) <= n*1e-5)
		return shapeOf(text)&p.shapes != 0 && !isTotal && !isLabel(text)
	})
}

// resembles reports whether a line continues the running number, or has a key like those of the rows.
func (b *body) resembles(l Line) bool {
	if b.number > 0 && b.runningNumber(l) == b.number+1 {
		return true
	}
	return b.values(l) >= min(2, len(b.known)) && (b.sharesKey(l, ^shape(0)) || b.hasKey(l, long))
}

// hasCount reports whether a line has a number of up to four digits besides its running number, as in ": 32 siswa" (32
// pupils).
func (b *body) hasCount(l Line) bool {
	for i, c := range l.Cells {
		if n, _, _ := strings.Cut(strings.TrimLeft(c.Text, ":= "), " "); i != b.counter() && len(n) < 5 && isDigits(n) {
			return true
		}
	}
	return false
}

// isMargin reports whether a column lies to the left of all known ones.
func (b *body) isMargin(column int) bool { return len(b.known) > 0 && column < b.known[0].index }

// covers reports whether c, a merged cell that begins in the given column, spans at least two columns of the header.
func (b *body) covers(column int, c Cell) bool {
	columns := b.header.columns
	i, _ := slices.BinarySearchFunc(columns, column, func(c Column, n int) int { return cmp.Compare(c.Index, n) })
	return i+1 < len(columns) && columns[i+1].Index <= column+int(c.span)
}

// check returns the error of a row, or nil.
func (b *body) check(l Line, row Row) error {
	why, _ := errors.AsType[invalid.Field](l.Err)
	formula := slices.IndexFunc(row.cells, func(c Cell) bool { return c.Kind == Formula })
	switch {
	case b.err != nil:
		return b.err
	case l.Err != nil && (why.Code != invalid.Encoding || slices.ContainsFunc(row.cells, Cell.isDamaged)):
		// An undecodable character is harmless in a column that is not read.
		return l.Err
	case formula >= 0:
		return invalid.New("", invalid.NoResult, row.known[formula].Letter())
	case b.header.width > 0 && len(l.Cells) > b.header.width: // A separator in a value has shifted the cells.
		return invalid.New("", invalid.Columns, l.width, b.header.width)
	}
	return nil
}
