package input

import (
	"encoding/json"
	"testing"
	"unicode/utf8"
)

// A body has the fields that encoding/json finds.
func FuzzBody(f *testing.F) {
	for _, text := range []string{
		`{}`, " {\t} \n", `{"a":1}`, `{ "a" : [1, {"b":"]}"}] , "c" : "\"\\" , "a":null}`, `{"\u0061":"\ud800","\\":{}}`, `{"":""}`,
		`[]`, `"{"`, `1`, ``, `{`, `{"a"}`, `{"a":1,}`, `{"a":1}{`, "{\"a\":\"\x80\"}", "{\"a\":\"\u00a0\"}",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var want map[string]json.RawMessage
		valid := utf8.Valid(text) && json.Unmarshal(text, &want) == nil && want != nil
		b := &Body{}
		if err := b.parse(text); (err == nil) != valid {
			t.Fatalf("error %v, want a valid body: %t", err, valid)
		}
		if len(b.raw) != len(want) && valid {
			t.Errorf("fields %q, want %q", b.raw, want)
		}
		for name, value := range b.raw {
			if string(value) != string(want[name]) {
				t.Errorf("%q is %s, want %s", name, value, want[name])
			}
		}
	})
}
