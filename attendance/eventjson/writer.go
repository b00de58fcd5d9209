package eventjson

import (
	"encoding/json"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
)

// writer appends JSON. It sets the order of the fields and the format of times and decimals itself,
// and avoids the cost of reflection: every stream encodes every event.
type writer struct{ b []byte }

func (w *writer) raw(s string) { w.b = append(w.b, s...) }

func (w *writer) open() { w.raw("{") }

func (w *writer) close() { w.raw("}") }

// name begins a field.
func (w *writer) name(name string) {
	if w.b[len(w.b)-1] != '{' {
		w.raw(",")
	}
	w.raw(`"`)
	w.raw(name)
	w.raw(`":`)
}

func (w *writer) null(name string) {
	w.name(name)
	w.raw("null")
}

// string writes a string, escaped as encoding/json does.
func (w *writer) string(name, s string) {
	w.name(name)
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			escaped, err := json.Marshal(s)
			if err != nil {
				panic(err) // strings can always be encoded
			}
			w.b = append(w.b, escaped...)
			return
		}
	}
	w.raw(`"`)
	w.raw(s)
	w.raw(`"`)
}

func (w *writer) uint(name string, n uint64) {
	w.name(name)
	w.b = strconv.AppendUint(w.b, n, 10)
}

func (w *writer) int(name string, n int64) {
	w.name(name)
	w.b = strconv.AppendInt(w.b, n, 10)
}

func (w *writer) bool(name string, v bool) {
	w.name(name)
	w.b = strconv.AppendBool(w.b, v)
}

// flag writes a bool, and omits it if it is false.
func (w *writer) flag(name string, v bool) {
	if v {
		w.bool(name, true)
	}
}

func (w *writer) ids(name string, ids []uint64) {
	w.name(name)
	list(w, ids, func(id uint64) { w.b = strconv.AppendUint(w.b, id, 10) })
}

// objects writes a list with one object for each item.
func objects[T any](w *writer, name string, items []T, writeFields func(T)) {
	w.name(name)
	list(w, items, func(item T) {
		w.open()
		writeFields(item)
		w.close()
	})
}

func list[T any](w *writer, items []T, write func(T)) {
	w.raw("[")
	for i, item := range items {
		if i > 0 {
			w.raw(",")
		}
		write(item)
	}
	w.raw("]")
}

// decimal writes a number with a fraction. Up to 15 digits are exact, and no field has more than 10.
func (w *writer) decimal(name string, v float64) {
	w.name(name)
	w.b = strconv.AppendFloat(w.b, v, 'f', -1, 64)
}

// RFC 3339 has the years 0000 … 9999. A time of receipt may be earlier if a check-in claims an age
// of thousands of years.
const (
	firstMillis attendance.Millis = -62_167_219_200_000
	timeLayout                    = `"2006-01-02T15:04:05.000Z"`
)

func (w *writer) time(name string, m attendance.Millis) {
	w.name(name)
	w.b = min(max(m, firstMillis), attendance.MaxMillis).Time().AppendFormat(w.b, timeLayout)
}
