package ui_test

import (
	"testing"

	"github.com/hadir-school/hadir/ui"
)

func TestFullStopInAValueEndsNoSentence(t *testing.T) {
	t.Parallel()
	got := ui.Warning{Key: "gate_silent", Values: []any{"Gate no. 2"}}.Sentences(ui.English)
	want := ui.Sentences{First: "No contact with Gate no. 2", Rest: "Check its power and its network."}
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
