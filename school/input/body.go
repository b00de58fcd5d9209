package input

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/problem"
)

// Body is a request's JSON object, whose fields are read one by one. A method such as Text or Int returns a field's
// value, and records an error if it is invalid. Done then reports all errors at once: fields that are missing, invalid,
// or were not read. So a misspelled field is an error instead of being ignored.
type Body struct {
	err   error                      // an error of the body as a whole, such as invalid JSON
	raw   map[string]json.RawMessage // the fields that have not been read yet
	errs  []invalid.Field
	taken []string // fields that were present and read
}

// NewBody returns an object with the given fields, such as those of a form.
func NewBody(fields map[string]any) (*Body, error) {
	b := &Body{raw: make(map[string]json.RawMessage)}
	for name, value := range fields {
		text, err := json.Marshal(value)
		if err != nil {
			return nil, err
		}
		b.raw[name] = text
	}
	return b, nil
}

// ParseBody parses text as a JSON object. readErr is the error, if any, from reading the text. Done reports that error,
// and also reports a text that is not an object.
func ParseBody(text []byte, readErr error) *Body {
	b := &Body{err: readErr}
	if readErr == nil {
		b.err = b.parse(text)
	}
	return b
}

// Taken returns the names of the fields that were present and read.
func (b *Body) Taken() []string { return b.taken }

// parse reads exactly one object.
func (b *Body) parse(text []byte) error {
	if !utf8.Valid(text) {
		return problem.InvalidField("", invalid.NotUTF8)
	}
	if !json.Valid(text) {
		p := problem.InvalidField("", invalid.NotJSON)
		if syntax, is := errors.AsType[*json.SyntaxError](json.Unmarshal(text, new(any))); is {
			p.Detail = fmt.Sprintf("%v at byte %d", syntax, syntax.Offset)
		}
		return p
	}
	text = bytes.TrimSpace(text)
	if text[0] != '{' {
		return problem.InvalidField("", invalid.NotObject)
	}
	b.raw = make(map[string]json.RawMessage)
	// The text is valid JSON, so it can be cut without further checks. text[0] is the brace or comma before a field,
	// and rest[0] is the colon.
	for text[0] != '}' {
		name, rest := cutValue(text[1:])
		if len(name) == 0 {
			break // the object is empty
		}
		value, rest := cutValue(rest[1:])
		text = rest
		field, _ := unquote(name)
		if b.Has(field) {
			b.Wrong(field, invalid.Repeated)
		}
		b.raw[field] = value
	}
	b.taken = make([]string, 0, len(b.raw))
	return nil
}

// cutValue splits valid JSON after its first value or field name. rest begins with the delimiter that follows.
func cutValue(text []byte) (value, rest []byte) {
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{', c == '[':
			depth++
		case depth == 0 && (c == ',' || c == ':' || c == '}' || c == ']'):
			return bytes.TrimSpace(text[:i]), text[i:]
		case c == '}', c == ']':
			depth--
		}
	}
	return text, nil
}

// unquote decodes a JSON string. ok is false for any other JSON value.
func unquote(value []byte) (s string, ok bool) {
	if value[0] != '"' {
		return "", false
	}
	if !bytes.ContainsRune(value, '\\') {
		return string(value[1 : len(value)-1]), true
	}
	var unescaped string
	err := json.Unmarshal(value, &unescaped)
	return unescaped, err == nil
}

// Wrong records an invalid field.
func (b *Body) Wrong(field string, code invalid.Code, args ...any) {
	b.errs = append(b.errs, invalid.New(Shorten(field, 64), code, args...))
}

// Shorten cuts a client's text after at most maxLen bytes, and marks the cut with an ellipsis.
func Shorten(s string, maxLen int) string {
	if len(s) <= maxLen {
		return s
	}
	return strings.ToValidUTF8(s[:maxLen], "") + "…"
}

// IsWrong reports whether a field was found invalid.
func (b *Body) IsWrong(field string) bool {
	return slices.ContainsFunc(b.errs, func(f invalid.Field) bool { return f.Name == field })
}

// Check records err if it is an invalid.Field.
func (b *Body) Check(err error) {
	if f, is := errors.AsType[invalid.Field](err); is && !b.IsWrong(f.Name) {
		b.Wrong(f.Name, f.Code, f.Args...)
	}
}

// Require records that a field is missing, unless present is true or the field already has an error.
func (b *Body) Require(field string, present bool) {
	if !present && !b.IsWrong(field) {
		b.Wrong(field, invalid.Missing)
	}
}

// Done returns a problem with all invalid fields, or nil.
func (b *Body) Done() error {
	if b.err != nil {
		return b.err
	}
	if len(b.raw)+len(b.errs) == 0 {
		return nil
	}
	for _, field := range slices.Sorted(maps.Keys(b.raw)) {
		b.Wrong(field, invalid.Unknown)
	}
	return problem.InvalidBody(b.errs...)
}

// Has reports whether a field is present and not read yet.
func (b *Body) Has(field string) bool {
	_, ok := b.raw[field]
	return ok
}

// Drop removes a field, so that Done ignores it.
func (b *Body) Drop(field string) { delete(b.raw, field) }

// Raw returns the JSON text of a field, and marks the field as read. null counts as absent.
func (b *Body) Raw(field string) (json.RawMessage, bool) {
	v, ok := b.raw[field]
	if ok {
		b.taken = append(b.taken, field)
	}
	delete(b.raw, field)
	return v, ok && string(v) != "null"
}

// Text returns a string of up to maxLen bytes; ok is false if it is absent or invalid.
func (b *Body) Text(field string, maxLen int) (s string, ok bool) {
	v, ok := b.Raw(field)
	if !ok {
		return "", false
	}
	if s, ok = unquote(v); !ok {
		b.Wrong(field, invalid.NotString)
		return "", false
	}
	if !IsPassword(field) {
		s = WithoutSeparators(s)
	}
	if len(s) > maxLen {
		b.Wrong(field, invalid.TooLong, maxLen)
		return "", false
	}
	return s, true
}

// IsPassword reports whether a field contains a password, which is taken exactly as it was sent.
func IsPassword(field string) bool { return strings.HasSuffix(field, "password") }

// WithoutSeparators replaces Unicode's line and paragraph separators by spaces. They arrive with text from a word
// processor, are invisible in a form, and break a name in two wherever it is shown. The state machine accepts them,
// because they are no control characters.
func WithoutSeparators(s string) string { return separators.Replace(s) }

var separators = strings.NewReplacer("\u2028", " ", "\u2029", " ")

// RequiredText reads the text of a field that must be present.
func (b *Body) RequiredText(field string, maxLen int) string {
	s, ok := b.Text(field, maxLen)
	b.Require(field, ok)
	return s
}

// Texts returns a list of 1 to maxItems strings; ok is false without the field.
func (b *Body) Texts(field string, maxItems int) (list []string, ok bool) {
	v, ok := b.Raw(field)
	if ok && (json.Unmarshal(v, &list) != nil || len(list) == 0 || len(list) > maxItems) {
		b.Wrong(field, invalid.List, maxItems)
	}
	return list, ok
}

// Flag returns a boolean, false by default.
func (b *Body) Flag(field string) bool {
	yes := b.Bool(field)
	return yes != nil && *yes
}

// Bool returns a boolean, or nil without the field.
func (b *Body) Bool(field string) *bool {
	v, ok := b.Raw(field)
	if !ok {
		return nil
	}
	yes := string(v) == "true"
	if !yes && string(v) != "false" {
		b.Wrong(field, invalid.NotBoolean)
	}
	return &yes
}

// ID returns an id, or 0.
func (b *Body) ID(field string) uint64 {
	v, ok := b.Raw(field)
	if !ok {
		return 0
	}
	id, ok := parseID(v)
	if !ok {
		b.Wrong(field, invalid.NotID)
	}
	return id
}

func parseID(v json.RawMessage) (id uint64, ok bool) {
	id, err := strconv.ParseUint(string(v), 10, 63)
	return id, err == nil && id > 0
}

// IDs returns a set of up to maxItems ids in ascending order.
func (b *Body) IDs(field string, maxItems int) (ids []uint64, ok bool) {
	v, ok := b.Raw(field)
	if !ok {
		return nil, false
	}
	items := b.items(field, v, maxItems)
	for _, item := range items {
		id, ok := parseID(item)
		if !ok {
			b.Wrong(field, invalid.BadItem)
			return nil, false
		}
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return slices.Compact(ids), items != nil
}

// Objects calls read for each object in list, which is a field's value from Raw with at most maxItems items. It records
// the invalid fields that read reports under their full path, as in "sessions[0].start".
func (b *Body) Objects(field string, list json.RawMessage, maxItems int, read func(*Body) error) {
	for i, text := range b.items(field, list, maxItems) {
		var item Body
		err := item.parse(text)
		if err == nil {
			err = read(&item)
		}
		if err == nil {
			continue
		}
		for _, f := range problem.Of(err).Fields {
			b.Wrong(strings.TrimSuffix(fmt.Sprintf("%s[%d].%s", field, i, f.Name), "."), f.Code, f.Args...)
		}
	}
}

// items returns the items of a list; nil if it is invalid.
func (b *Body) items(field string, list json.RawMessage, maxItems int) (items []json.RawMessage) {
	switch {
	case list[0] != '[' || json.Unmarshal(list, &items) != nil:
		b.Wrong(field, invalid.NotList)
	case len(items) > maxItems:
		b.Wrong(field, invalid.TooMany, maxItems)
	default:
		return items
	}
	return nil
}

// Int returns an integer within bounds; ok is false if it is absent or invalid.
func (b *Body) Int(field string, lowest, highest int) (n int, ok bool) {
	v, ok := b.Raw(field)
	n, err := strconv.Atoi(string(v))
	if ok && (err != nil || n < lowest || n > highest) {
		b.Wrong(field, invalid.Range, lowest, highest)
		return 0, false
	}
	return n, ok
}

// Scaled returns a decimal number as an integer, multiplied by 10^places. With 2 places, 1.5 becomes 150. The bounds
// apply to the result. See FixedPoint.
func (b *Body) Scaled(field string, places int, lowest, highest int64) (n int64, ok bool) {
	v, ok := b.Raw(field)
	if !ok {
		return 0, false
	}
	if c := v[0]; c != '-' && (c < '0' || c > '9') {
		b.Wrong(field, invalid.NotNumber)
		return 0, false
	}
	n, ok = FixedPoint(string(v), places, lowest, highest)
	if !ok {
		b.Wrong(field, invalid.OutOfRange)
	}
	return n, ok
}

// Day returns a day; ok is false if it is absent or invalid.
func (b *Body) Day(field string) (d attendance.Day, ok bool) {
	s, ok := b.Text(field, 64)
	d, err := attendance.ParseDay(s)
	if ok && err != nil {
		b.Wrong(field, invalid.NotDay)
	}
	return d, err == nil
}

// Time returns a time, rounded down to a millisecond, or 0.
func (b *Body) Time(field string) attendance.Millis {
	s, ok := b.Text(field, 64)
	if !ok {
		return 0
	}
	return parseTime(field, s, b.Wrong)
}

func parseTime(field, s string, wrong func(string, invalid.Code, ...any)) attendance.Millis {
	t, err := time.Parse(time.RFC3339Nano, s)
	if err != nil {
		wrong(field, invalid.NotTime)
		return 0
	}
	m := attendance.MillisOf(t)
	if m <= 0 || m > attendance.MaxMillis {
		wrong(field, invalid.OutOfRange)
		return 0
	}
	return m
}

// Limits on the work for a number. Beyond maxExponent, only the sign of the exponent matters.
const (
	maxNumber   = 1000 // characters
	maxExponent = 1000
)

// FixedPoint returns a JSON number times 10^places, rounded half away from zero. It does
// not use floats: two texts of one number could differ, and a huge exponent could become
// infinite. ok is false for more than maxNumber characters and for a value out of bounds, by
// however little: 90.00000001 is more than 90.
func FixedPoint(number string, places int, lowest, highest int64) (n int64, ok bool) {
	if len(number) > maxNumber {
		return 0, false
	}
	// Most numbers have few digits and no exponent. Pad their fraction with zeros, and drop the point. At most 8 + 9
	// digits always fit an int64.
	const zeros = "0000000000"
	if whole, fraction, _ := strings.Cut(number, "."); len(whole) < 9 && len(fraction) <= places && places < 10 {
		if n, err := strconv.ParseInt(whole+fraction+zeros[len(fraction):places], 10, 64); err == nil {
			return n, lowest <= n && n <= highest
		}
	}
	// Compute any other number exactly.
	digits, exponent, _ := strings.Cut(strings.ToLower(number), "e")
	e, _ := strconv.Atoi(exponent) // 0 without one, and the nearest int for a huge one
	e = min(max(e, -maxExponent), maxExponent) + places
	exact, ok := new(big.Rat).SetString(digits + "e" + strconv.Itoa(e))
	if !ok || exact.Cmp(new(big.Rat).SetInt64(lowest)) < 0 || exact.Cmp(new(big.Rat).SetInt64(highest)) > 0 {
		return 0, false
	}
	n, err := strconv.ParseInt(exact.FloatString(0), 10, 64)
	return n, err == nil
}
