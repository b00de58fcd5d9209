package gateway

import (
	"cmp"
	"slices"
	"strings"
)

// Message is a text for one phone. A service that accepts only approved templates, such as WhatsApp's Cloud API, gets
// Kind, Language and Params instead of the text.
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
	AbsenceWithLink Kind = "absence_link" // A separate kind, because a template cannot have an optional part.
	Lateness        Kind = "lateness"
	Retraction      Kind = "retraction"   // takes back an earlier message
	Confirmation    Kind = "confirmation" // confirms a request for leave
	Arrival         Kind = "arrival"
	Departure       Kind = "departure"
	SentHome        Kind = "sent_home"
	GuardianKey     Kind = "key"   // sends a guardian a link that opens the pupil's page
	Trial           Kind = "trial" // a test message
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

// withoutEcho returns a value from a gateway's response without any part that repeats the message. The gateway may have
// shortened the text or changed its line breaks, so everything from the start of the text onwards is removed.
func (m Message) withoutEcho(value string) string {
	if m.Text == "" {
		return value
	}
	// A value that equals a parameter is an echo. The class is an exception: a class named "1" would hide "status": 1.
	if slices.ContainsFunc(m.Params, func(p Param) bool { return p.Value == value && p.Name != "class" }) {
		return ""
	}

	value = strings.NewReplacer(m.Text, "", oneLine(m.Text), "").Replace(value)
	// Cut at the start of a shortened copy of the text. A first line below 10 bytes could match by chance.
	if first, _, _ := strings.Cut(m.Text, "\n"); len(first) >= echoLength/2 {
		value, _, _ = strings.Cut(value, first[:min(len(first), echoLength)])
	}
	return strings.TrimSpace(value)
}

// oneLine replaces each run of spaces, tabs and line breaks with one space.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
