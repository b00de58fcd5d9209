package texttest

import "testing"

// recorder notes a failure instead of failing the test.
type recorder struct {
	testing.TB
	hasFailed bool
}

func (r *recorder) Errorf(string, ...any) { r.hasFailed = true }

func TestExistingTextIsReturned(t *testing.T) {
	for want, got := range map[string]string{
		"Back to X-1": English(t, "nav.back", "X-1"),
		"Back to":     Phrase(t, "nav.back", "Back to"),
		"Kembali":     Phrase(t, "nav.back", "Kembali"),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTextThatNoPageCanContainFails(t *testing.T) {
	for name, lookUp := range map[string]func(*recorder){
		"unknown key":              func(r *recorder) { English(r, "nav.unknown") },
		"missing value":            func(r *recorder) { English(r, "nav.back") },
		"phrase of an unknown key": func(r *recorder) { Phrase(r, "nav.unknown", "Back") },
		"phrase of another text":   func(r *recorder) { Phrase(r, "nav.back", "Sign out") },
	} {
		r := &recorder{TB: t}
		lookUp(r)
		if !r.hasFailed {
			t.Errorf("%s: the test passes", name)
		}
	}
}
