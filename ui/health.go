package ui

import (
	"slices"
	"time"
)

// Warning is a finding of the verdict on health. Its key selects two texts: warning.KEY states the fact, and remedy.KEY
// is the link.
type Warning struct {
	Key    string
	Href   string // "" on the page of the remedy itself
	Values []any  // of warning.KEY
	Grave  bool   // red instead of amber
}

// Text returns the fact.
func (w Warning) Text(lang Lang) string { return lang.Text("warning."+w.Key, w.written(lang)...) }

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
