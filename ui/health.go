package ui

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/ui/texts"
)

// Warning is a finding of the verdict on health. Its key selects two texts: warning.KEY states the fact, and remedy.KEY
// is the link.
type Warning struct {
	Key    string
	Href   string // "" on the page of the remedy itself
	Values []any  // of warning.KEY
	Grave  bool   // red instead of amber

	NamesCards bool // in a further sentence, after a restore in a school with a gate
}

// Text returns the fact.
func (w Warning) Text(lang Lang) string { return texts.Fill(w.pattern(lang), w.written(lang)) }

// pattern returns the fact without its values.
func (w Warning) pattern(lang Lang) string {
	if w.NamesCards {
		return lang.Text("warning."+w.Key) + " " + lang.Text("restored.cards")
	}
	return lang.Text("warning." + w.Key)
}

// written returns the values, with times as dates.
func (w Warning) written(lang Lang) []any {
	values := slices.Clone(w.Values)
	for i, value := range values {
		if t, isTime := value.(time.Time); isTime {
			values[i] = lang.Date(t)
		}
	}
	return values
}

// Line returns the fact and its remedy, for a terminal.
func (w Warning) Line(lang Lang) string {
	level := "warning: "
	if w.Grave {
		level = "error: "
	}
	return level + w.Text(lang) + " " + lang.Text("remedy."+w.Key) + ": " + w.Href
}
