package ui

import (
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/ui/texts"
)

// Warning is one problem that the health check has found, such as an overdue backup. Its key selects two texts:
// warning.KEY states the problem, and remedy.KEY labels the link to the page that fixes it.
type Warning struct {
	Key string
	// Href is the URL of the page that fixes the problem. It is "" on that page itself.
	Href string
	// Values fills the placeholders of the text warning.KEY.
	Values []any
	Grave  bool   // red instead of amber
	Step   string // key of the setup step that fixes it; "" for none

	// Stops reports whether check-ins are refused or queued because of the problem.
	Stops bool
	// NamesCards adds a sentence about the pupils' cards. It is set after a restore from a backup, in a school whose
	// pupils check in at a gate.
	NamesCards bool
}

// joinReminders returns the warnings to show. The reminders of several setup steps, which all concern the backups,
// become one warning.
func joinReminders(all []Warning) []Warning {
	others := slices.DeleteFunc(slices.Clone(all), func(w Warning) bool { return w.Step != "" })
	if len(all)-len(others) < 2 {
		return all
	}
	return append(others, Warning{Key: "backup_setup", Href: "/admin/backups"})
}

// Text returns the description of the problem.
func (w Warning) Text(lang Lang) string { return w.textOf(lang, w.textKey()) }

// HostedText is like Text, but prefers the wording for a school whose servers a hosting provider runs.
func (w Warning) HostedText(lang Lang) string {
	if key := hostedPrefix + w.textKey(); lang.Text(key) != "" {
		return w.textOf(lang, key)
	}
	return w.Text(lang)
}

func (w Warning) textKey() string { return "warning." + w.Key }

// textOf returns the text with a key, filled with the warning's values.
func (w Warning) textOf(lang Lang, key string) string {
	return texts.Fill(w.pattern(lang, key), w.written(lang))
}

// pattern returns the text with a key, with its placeholders unfilled.
func (w Warning) pattern(lang Lang, key string) string {
	if w.NamesCards {
		return lang.Text(key) + " " + lang.Text("restored.cards")
	}
	return lang.Text(key)
}

// written returns the values for the placeholders, with each time formatted as a date.
func (w Warning) written(lang Lang) []any {
	values := slices.Clone(w.Values)
	for i, value := range values {
		if t, isTime := value.(time.Time); isTime {
			values[i] = lang.Date(t)
		}
	}
	return values
}

// Line returns the problem and its remedy, for a terminal.
func (w Warning) Line(lang Lang) string {
	level := "warning: "
	if w.Grave {
		level = "error: "
	}
	return level + w.Text(lang) + " " + lang.Text("remedy."+w.Key) + ": " + w.Href
}

// Condition returns the first sentence of the warning as a status line.
func (w Warning) Condition(lang Lang) Condition {
	st := Trouble(w.Sentences(lang).First)
	if w.Grave {
		st.Tone = "bad"
	}
	return st
}

// Sentences is a text whose first sentence serves as a heading.
type Sentences struct{ First, Rest string }

// Sentences splits the warning's text after its first sentence. A full stop within a value, as in "Gate no. 2", ends no
// sentence.
func (w Warning) Sentences(lang Lang) Sentences {
	first, rest, _ := strings.Cut(w.pattern(lang, w.textKey()), ". ")
	values := w.written(lang)
	return Sentences{First: texts.Fill(strings.TrimSuffix(first, "."), values), Rest: texts.Fill(rest, values)}
}
