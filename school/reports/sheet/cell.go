package sheet

import (
	"fmt"
	"math"
	"strconv"
	"time"
)

// kind is the type of a cell's value.
type kind uint8

const (
	textKind kind = iota // any text, which may come from a user
	wordKind             // a text that hadir generates; see Word
	numberKind
	dateKind
	timeKind
	durationKind
)

// Cell is a value in a table. The zero value is an empty text.
type Cell struct {
	// Text is what a page shows. For a number, date, time or duration, files contain the cell's value instead of Text,
	// so a caller may change Text without affecting files.
	Text string

	Class   string // CSS class on a page, such as an attendance code; "" for the column's class
	Href    string // link target on a page; "" for no link
	Changed bool   // a page marks the cell as different from the previous stored copy of the report
	Marked  bool   // the value has reached a limit; pages and workbooks make it stand out
	Hatched bool   // a workbook with the layout Paper fills the cell with diagonal lines

	kind   kind
	value  string  // as an API client reads it from a CSV file
	number float64 // as a workbook stores it: dates, times and durations count days
}

// Text returns a text cell. s may come from a user: no spreadsheet interprets it as a formula.
func Text(s string) Cell { return Cell{Text: s} }

// Word returns a cell with a text that hadir itself generates, such as a timestamp. A CSV file contains it without
// protection against formulas.
func Word(s string) Cell { return Cell{Text: s, kind: wordKind} }

// Number returns a number that is written with a decimal point.
func Number(n float64) Cell {
	return valueCell(numberKind, string(appendNumber(make([]byte, 0, 24), n)), n)
}

// isCount reports whether n is a positive integer that a float64 represents exactly. Most numbers are counts and ids,
// which are faster to format as integers.
func isCount(n float64) bool { return 0 < n && n < 1e15 && n == math.Trunc(n) }

// appendNumber appends n without an exponent.
func appendNumber(b []byte, n float64) []byte {
	if isCount(n) {
		return strconv.AppendInt(b, int64(n), 10)
	}
	return strconv.AppendFloat(b, n, 'f', -1, 64)
}

// Decimal returns a number that a page shows in a language.
func Decimal(l Language, n float64) Cell {
	c := Number(n)
	c.Text = l.Decimal(n)
	return c
}

const (
	daySeconds = 24 * 60 * 60
	unixEpoch  = 25569 // 1 January 1970 in a workbook
)

// Date returns the date that t has in its location.
func Date(t time.Time) Cell {
	midnight := time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC)
	return valueCell(dateKind, t.Format(time.DateOnly), float64(midnight.Unix()/daySeconds+unixEpoch))
}

// Time returns a time of day.
func Time(hour, minute, second int) Cell {
	value := twoDigits(hour) + ":" + twoDigits(minute) + ":" + twoDigits(second)
	return valueCell(timeKind, value, float64((hour*60+minute)*60+second)/daySeconds)
}

// twoDigits formats n like %02d.
func twoDigits(n int) string {
	if 0 <= n && n < 10 {
		// Slicing a constant avoids an allocation.
		return "00010203040506070809"[2*n:][:2]
	}
	return strconv.Itoa(n)
}

// Duration returns a span of time. A page shows 490 minutes as 8:10, and a CSV file has 8:10:00.
func Duration(minutes int) Cell {
	hours := fmt.Sprintf("%d:%02d", minutes/60, minutes%60)
	c := valueCell(durationKind, hours+":00", float64(minutes*60)/daySeconds)
	c.Text = hours
	return c
}

func valueCell(k kind, value string, number float64) Cell {
	return Cell{Text: value, kind: k, value: value, number: number}
}

func (c *Cell) isText() bool  { return c.kind == textKind || c.kind == wordKind }
func (c *Cell) isEmpty() bool { return c.isText() && c.Text == "" }
