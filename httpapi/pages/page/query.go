package page

import (
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
)

// ReadQuery reads the known parameters of a page. Unlike the API it ignores all others, whatever their form, because
// messengers and browsers append their own, such as fbclid.
func ReadQuery(raw string, known ...string) *input.Query {
	values, malformed := decodeParams(raw, known...)
	q := input.NewQuery(values, known...)
	for _, name := range malformed {
		q.Wrong(name, invalid.Malformed)
	}
	return q
}

// decodeParams returns the values of some parameters of a query, and the names of those that are badly encoded.
func decodeParams(raw string, names ...string) (values url.Values, malformed []string) {
	values = make(url.Values)
	for pair := range strings.SplitSeq(raw, "&") {
		encoded, _, _ := strings.Cut(pair, "=")
		name, err := url.QueryUnescape(encoded)
		if err != nil || !slices.Contains(names, name) {
			continue
		}

		one, err := url.ParseQuery(pair)
		if err != nil {
			malformed = append(malformed, name)
			continue
		}
		values.Add(name, one.Get(name))
	}
	return values, malformed
}

// LongParam returns a query parameter that may be longer than input.Query allows, such as a list of people in a link
// that a page has generated. Do not list such a parameter in New. If its value is invalid, LongParam records the
// error in r.query, and returns "".
func (r *Request) LongParam(name string) string {
	values, malformed := decodeParams(r.HTTP.URL.RawQuery, name)
	if len(values[name]) > 1 {
		r.Params.Wrong(name, invalid.Repeated)
		return ""
	}
	if len(malformed) > 0 || !utf8.ValidString(values.Get(name)) {
		r.Params.Wrong(name, invalid.Malformed)
		return ""
	}
	return values.Get(name)
}

// LeaveParam opens the dialog in which a user enters leave. Its value is sick or excused.
const LeaveParam = "leave"
