package auth

import (
	"strings"
	"testing"
)

func TestJournalName(t *testing.T) {
	for in, want := range map[string]string{
		"Ani@Sekolah.test": "ani@sekolah.test", "hunter2": "(not shown)", "": "(not shown)", "a@\xff": "a@?",
		strings.Repeat("é", 60) + "@x": strings.Repeat("é", 32) + "…", strings.Repeat("a", 63) + "é@x": strings.Repeat("a", 63) + "…",
	} {
		if got := journalName(in, false); got != want {
			t.Errorf("%q is kept as %q, want %q", in, got, want)
		}
	}
}
