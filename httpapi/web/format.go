package web

import (
	"math"
	"strconv"
	"strings"
	"time"

	"hadir/attendance"
	"hadir/cluster"
)

// TimeLayout is the layout of times in the API.
const TimeLayout = "2006-01-02T15:04:05.000Z"

// Time is a time in JSON: RFC 3339 in UTC with milliseconds, or null for 0.
type Time attendance.Millis

// TimeOf returns a time to the millisecond; 0 for the zero time.
func TimeOf(t time.Time) Time {
	if t.IsZero() {
		return 0
	}
	return Time(attendance.MillisOf(t))
}

// MarshalJSON implements json.Marshaler.
func (t Time) MarshalJSON() ([]byte, error) {
	if t == 0 {
		return []byte("null"), nil
	}
	return attendance.Millis(t).Time().AppendFormat(make([]byte, 0, 32), `"`+TimeLayout+`"`), nil
}

// Decimal returns n divided by 10^places. Its shortest text, as in JSON, is exact up to 15 digits.
func Decimal(n int64, places int) float64 { return float64(n) / math.Pow10(places) }

// DecimalText returns Decimal without an exponent.
func DecimalText(n int64, places int) string {
	return strconv.FormatFloat(Decimal(n, places), 'f', -1, 64)
}

// Milliseconds returns a duration in milliseconds with one decimal.
func Milliseconds(d time.Duration) float64 {
	return Decimal(d.Round(100*time.Microsecond).Microseconds()/100, 1)
}

// Freshness reports how recent a response is.
type Freshness struct {
	Index uint64 `json:"index"`
	AsOf  Time   `json:"as_of"`
	Stale bool   `json:"stale"`
}

// FreshnessOf returns the freshness of a read.
func FreshnessOf(f cluster.Freshness) Freshness {
	return Freshness{Index: f.Index, AsOf: TimeOf(f.AsOf), Stale: f.Stale}
}

// List is a page of a list.
type List[T any] struct {
	Items      []T     `json:"items"`
	NextCursor *string `json:"next_cursor"`
	Freshness
	Total *uint64 `json:"total,omitempty"` // of all pages, if it is known
}

// NewList returns a page; next is the cursor of the following one, or "".
func NewList[T any](items []T, next string, fresh cluster.Freshness) List[T] {
	l := List[T]{Items: append([]T{}, items...), Freshness: FreshnessOf(fresh)}
	l.Continue(next)
	return l
}

// Continue sets the cursor of the next page, "" for none.
func (l *List[T]) Continue(next string) {
	if next != "" {
		l.NextCursor = &next
	}
}

// Cursor returns the cursor of a list that continues after an id, or "" for 0.
func Cursor(id uint64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatUint(id, 10)
}

// Media types of files.
const (
	MediaCSV  = "text/csv"
	MediaXLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
)

// CSVText keeps a spreadsheet from reading a name as a formula, which starts with =, +, -
// or @, also after a tab or a return.
func CSVText(s string) string {
	if s != "" && strings.IndexByte("=+-@\t\r", s[0]) >= 0 {
		return "'" + s
	}
	return s
}
