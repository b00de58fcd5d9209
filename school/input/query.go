package input

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Query reads the query parameters of a request. Unknown parameters are errors, because an ignored filter would return
// a wrong result that looks right.
type Query struct {
	values url.Values
	errs   []invalid.Field
}

// FreshParams are the parameters that Fresh reads.
var FreshParams = []string{"min_index", "max_stale_ms", "consistency"}

// NewQuery returns a query that may have the known parameters, each once. Done reports errors.
func NewQuery(values url.Values, known ...string) *Query {
	q := &Query{values: values}
	for name, v := range values {
		switch {
		case !slices.Contains(known, name):
			q.Wrong(strconv.QuoteToASCII(name[:min(len(name), 64)]), invalid.Unknown)
		case len(v) > 1:
			q.Wrong(name, invalid.Repeated)
		case !utf8.ValidString(v[0]) || len(v[0]) > 200:
			q.Wrong(name, invalid.Malformed)
		}
	}
	return q
}

// Wrong records an invalid parameter.
func (q *Query) Wrong(name string, code invalid.Code, args ...any) {
	q.errs = append(q.errs, invalid.New(name, code, args...))
}

// Done returns a problem with all invalid parameters, or nil.
func (q *Query) Done() error {
	if len(q.errs) == 0 {
		return nil
	}
	slices.SortFunc(q.errs, func(a, b invalid.Field) int { return strings.Compare(a.Name, b.Name) })
	return problem.InvalidQuery(q.errs...)
}

// Has reports whether a parameter is present, perhaps empty.
func (q *Query) Has(name string) bool { return q.values.Has(name) }

// Text returns a parameter, or "".
func (q *Query) Text(name string) string { return q.values.Get(name) }

// LongText returns a parameter that is exempt from the limit on length, such as a JSON object, or "".
func (q *Query) LongText(name string) string {
	if utf8.ValidString(q.Text(name)) {
		q.errs = slices.DeleteFunc(q.errs, func(f invalid.Field) bool {
			return f.Name == name && f.Code == invalid.Malformed
		})
	}
	return q.Text(name)
}

// Flag returns a boolean parameter, false by default.
func (q *Query) Flag(name string) bool {
	switch q.Text(name) {
	case "", "false":
		return false
	case "true":
		return true
	}
	q.Wrong(name, invalid.NotBoolean)
	return false
}

// Number returns an integer parameter within bounds. It returns absent if the parameter is missing or invalid.
func (q *Query) Number(name string, lowest, highest, absent uint64) uint64 {
	s := q.Text(name)
	if s == "" {
		return absent
	}
	n, err := strconv.ParseUint(s, 10, 63)
	if err != nil || n < lowest || n > highest {
		q.Wrong(name, invalid.Range, lowest, highest)
		return absent
	}
	return n
}

// MaxID is the highest id. It fits a signed 64-bit integer, because clients in other languages may lack an unsigned
// type.
const MaxID = 1<<63 - 1

// ID returns an id, or 0.
func (q *Query) ID(name string) uint64 { return q.Number(name, 1, MaxID, 0) }

// Day returns a day; ok is false without the parameter.
func (q *Query) Day(name string) (d attendance.Day, ok bool) {
	s := q.Text(name)
	if s == "" {
		return 0, false
	}
	d, err := attendance.ParseDay(s)
	if err != nil {
		q.Wrong(name, invalid.NotDay)
	}
	return d, true
}

// Dates returns d with the bounds that the parameters date, or from and to, set.
func (q *Query) Dates(d attendance.Dates) attendance.Dates {
	from, hasFrom := q.Day("from")
	to, hasTo := q.Day("to")
	if hasFrom {
		d.First = from
	}
	if hasTo {
		d.Last = to
	}
	if date, ok := q.Day("date"); ok {
		d.First, d.Last = date, date
		if hasFrom || hasTo {
			q.Wrong("date", invalid.Conflict, "from or to")
		}
	}
	if d.First > d.Last {
		q.Wrong("from", invalid.After, "to")
	}
	return d
}

// Time returns a time.
func (q *Query) Time(name string, absent attendance.Millis) attendance.Millis {
	s := q.Text(name)
	if s == "" {
		return absent
	}
	return parseTime(name, strings.ReplaceAll(s, " ", "+"), q.Wrong) // the + of an offset is often unescaped
}

// MaxPages bounds how many pages of the store one request reads. Without it, a filter that matches few items could make
// a single request scan everything.
const MaxPages = 25

// DefaultLimit is the number of items of a page without the parameter limit.
const DefaultLimit = 50

// Limit returns the maximum number of items of a page.
func (q *Query) Limit() int { return int(q.Number("limit", 1, store.MaxPage, DefaultLimit)) }

const maxStaleMS = 24 * 3600 * 1000

// Fresh returns how recent the data of the response must be. A node may lag behind the leader, so a client can ask for
// at least a Raft index (min_index), a maximum age (max_stale_ms), or a strongly consistent read.
func (q *Query) Fresh() cluster.Read {
	how := cluster.Read{
		MinIndex: q.Number("min_index", 0, MaxID, 0),
		MaxStale: time.Duration(q.Number("max_stale_ms", 1, maxStaleMS, 0)) * time.Millisecond,
	}
	switch q.Text("consistency") {
	case "", "local":
	case "strong":
		how.Consistency = cluster.Strong
	default:
		q.Wrong("consistency", invalid.Choice, "local, strong")
	}
	return how
}
