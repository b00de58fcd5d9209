package gateway

import (
	"cmp"
	"slices"
	"strings"
)

// Message is a text for one phone. A service that takes only approved templates gets Kind, Language and Params instead
// of the text.
type Message struct {
	ID    string // the same in each attempt, so that a gateway can drop a repetition
	Phone string // digits, with the country code
	Text  string

	Kind     Kind
	Language string  // a tag, such as "id"
	Params   []Param // the variables of the template for Kind
}

// Kind is the purpose of a message. Schools name their templates after it, so a value never changes.
type Kind string

// The kinds.
const (
	Absence         Kind = "absence"
	AbsenceWithLink Kind = "absence_link" // A template has no optional part.
	Lateness        Kind = "lateness"
	Retraction      Kind = "retraction"
	Confirmation    Kind = "confirmation" // of a request for leave
	Arrival         Kind = "arrival"
	Departure       Kind = "departure"
	SentHome        Kind = "sent_home"
	GuardianKey     Kind = "key"
	Trial           Kind = "trial"
)

// Kinds returns all kinds.
func Kinds() []Kind {
	return []Kind{
		Trial, Absence, AbsenceWithLink, Retraction, Lateness, Confirmation, Arrival, Departure, SentHome, GuardianKey,
	}
}

// Param is a named value of a message, such as the pupil's name.
type Param struct{ Name, Value string }

// param returns the value of a parameter as a template takes it: on one line, and never empty.
func (m Message) param(name string) string {
	i := slices.IndexFunc(m.Params, func(p Param) bool { return p.Name == name })
	if i < 0 {
		return "-"
	}
	return cmp.Or(oneLine(m.Params[i].Value), "-")
}

// echoLength is the number of bytes by which the start of a text is recognised.
const echoLength = 20

// withoutEcho removes from a value of an answer what it repeats of the message. A gateway may have shortened the text,
// or have changed its line breaks, so all that follows the start of such a text is removed.
func (m Message) withoutEcho(value string) string {
	if m.Text == "" {
		return value
	}
	// A class may be named 1 or 5, like a status.
	if slices.ContainsFunc(m.Params, func(p Param) bool { return p.Value == value && p.Name != "class" }) {
		return ""
	}

	value = strings.NewReplacer(m.Text, "", oneLine(m.Text), "").Replace(value)
	if first, _, _ := strings.Cut(m.Text, "\n"); len(first) >= echoLength/2 {
		value, _, _ = strings.Cut(value, first[:min(len(first), echoLength)])
	}
	return strings.TrimSpace(value)
}

// oneLine replaces each run of spaces, tabs and line breaks with one space.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
