package web

import (
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/input"
)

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
	return attendance.Millis(t).Time().AppendFormat(make([]byte, 0, 32), `"`+input.TimeLayout+`"`), nil
}

// Milliseconds returns a duration in milliseconds with one decimal.
func Milliseconds(d time.Duration) float64 {
	return input.Decimal(d.Round(100*time.Microsecond).Microseconds()/100, 1)
}

// Freshness reports how recent the data in a response is. Any node responds from its own replica, which may lag behind
// the leader. Index is the Raft index of that replica; see [cluster.Freshness].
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
	Total *uint64 `json:"total,omitempty"` // the number of items on all pages; nil if it is unknown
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
