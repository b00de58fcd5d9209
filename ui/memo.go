package ui

import (
	"encoding/binary"
	"fmt"
	"html/template"
	"math"
	"reflect"
	"strings"
	"sync"
	"time"
)

// memoSize bounds each of the two generations of a memo, in bytes. It holds the rows of about 3,000 people.
const memoSize = 4 << 20

// memo caches the HTML of the rows, cards, cells and charts that pages render repeatedly. The key is the name of a
// template plus all of its data, and a template reads nothing else. So an entry is never outdated, and only a caller
// who already has the data can get it.
//
// New and recently used entries are in young. When young is full, it replaces old, whose entries are dropped.
type memo struct {
	templates *template.Template

	mu         sync.Mutex
	young, old map[string]template.HTML
	// size is the number of bytes in young.
	size int
}

// render implements the template function memo. In an element's content, {{memo "card" .}} has the same
// result as {{template "card" .}}.
func (m *memo) render(name string, data any) (template.HTML, error) {
	var buffer [1024]byte
	key, err := appendValue(append(buffer[:0], name...), reflect.ValueOf(&data).Elem())
	if err != nil {
		return "", fmt.Errorf("memo of %s: %w", name, err)
	}
	if html, ok := m.get(key); ok {
		return html, nil
	}
	var b strings.Builder
	if err := m.templates.ExecuteTemplate(&b, name, data); err != nil {
		return "", err
	}
	html := template.HTML(b.String()) // html/template has escaped it
	m.mu.Lock()
	defer m.mu.Unlock()
	m.put(string(key), html)
	return html, nil
}

// renderEach implements the template function each, which calls render for each item of a slice. A loop in the template
// would be too slow for the cells of a large table, or the options of many selects.
func (m *memo) renderEach(name string, slice any) (template.HTML, error) {
	var b strings.Builder
	for _, item := range reflect.ValueOf(slice).Seq2() {
		html, err := m.render(name, item.Interface())
		if err != nil {
			return "", err
		}
		b.WriteString(string(html))
	}
	return template.HTML(b.String()), nil // html/template has escaped each part
}

func (m *memo) get(key []byte) (template.HTML, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	html, ok := m.young[string(key)]
	if !ok {
		if html, ok = m.old[string(key)]; ok {
			m.put(string(key), html)
		}
	}
	return html, ok
}

// put adds an entry to the young generation. The caller holds m.mu.
func (m *memo) put(key string, html template.HTML) {
	if m.young == nil || m.size > memoSize {
		m.young, m.old, m.size = make(map[string]template.HTML), m.young, 0
	}
	m.young[key] = html
	m.size += len(key) + len(html)
}

var timeType = reflect.TypeFor[time.Time]()

// appendValue appends an encoding of a value that differs for all values that a template can distinguish. A leading 0
// or 1 separates nil from other values, and strings and slices begin with their length, so that neighbouring values
// cannot run together.
func appendValue(b []byte, v reflect.Value) (_ []byte, err error) {
	switch kind := v.Kind(); {
	case kind == reflect.String:
		return appendText(b, v.String()), nil
	case kind == reflect.Bool && v.Bool():
		return append(b, 1), nil
	case kind == reflect.Bool, (kind == reflect.Pointer || kind == reflect.Interface) && v.IsNil():
		return append(b, 0), nil
	case v.CanInt():
		return binary.AppendVarint(b, v.Int()), nil
	case v.CanUint():
		return binary.AppendUvarint(b, v.Uint()), nil
	case v.CanFloat():
		return binary.AppendUvarint(b, math.Float64bits(v.Float())), nil
	case kind == reflect.Pointer:
		return appendValue(append(b, 1), v.Elem())
	case kind == reflect.Interface:
		return appendValue(appendText(append(b, 1), v.Elem().Type().String()), v.Elem())
	case kind == reflect.Slice:
		b = binary.AppendUvarint(b, uint64(v.Len()))
		for i := 0; i < v.Len() && err == nil; i++ {
			b, err = appendValue(b, v.Index(i))
		}
		return b, err
	case v.Type() == timeType && v.CanInterface():
		t, _ := reflect.TypeAssert[time.Time](v)
		zone, offset := t.Zone()
		return appendText(binary.AppendVarint(binary.AppendVarint(b, t.UnixMicro()), int64(offset)), zone), nil
	case kind == reflect.Struct && v.Type() != timeType:
		for i := 0; i < v.NumField() && err == nil; i++ {
			b, err = appendValue(b, v.Field(i))
		}
		return b, err
	}
	return nil, fmt.Errorf("cannot encode %s", v.Type())
}

func appendText(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
