package acts

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file builds the sentences of the activity log from translated texts. For example, the text "{0} removed {1} from
// {2}" becomes "Sri removed Budi from 7A", with the three names highlighted.

// Language provides the texts of one language. ui.Lang implements it.
type Language interface {
	// Text returns the text with a key, filled with values; "" for an unknown key. Without values it keeps {0} and {1}.
	Text(key string, values ...any) string
	// Month returns a month with its year.
	Month(t time.Time) string
	// Date returns a short date.
	Date(t time.Time) string
	// LongDate returns a date with its weekday.
	LongDate(t time.Time) string
}

// Sentence is plain text, split into pieces so that names can be highlighted.
type Sentence []Piece

// Piece is a part of a sentence.
type Piece struct {
	Text   string
	IsName bool // Text is the name of the actor or the object, and is highlighted
}

// String returns the whole text.
func (s Sentence) String() string {
	var b strings.Builder
	for _, p := range s {
		b.WriteString(p.Text)
	}
	return b.String()
}

// phrase is a value in a sentence.
type phrase struct {
	Sentence
	aside string // printed after the value, between commas, such as a pupil's class
}

func name(text string) phrase  { return phrase{Sentence: Sentence{{Text: text, IsName: true}}} }
func plain(text string) phrase { return phrase{Sentence: Sentence{{Text: text}}} }

// fill replaces {0} to {9} in a text by phrases.
func fill(text string, values ...phrase) (s Sentence) {
	for {
		before, after, found := strings.Cut(text, "{")
		// Stop unless a "{" is followed by the digit of a value. after[1] is the closing brace.
		if !found || len(after) < 2 || int(after[0]-'0') >= len(values) {
			return append(s, Piece{Text: text})
		}
		value := values[after[0]-'0']
		text = after[2:]
		s = append(append(s, Piece{Text: before}), value.Sentence...)

		if value.aside != "" {
			s = append(s, Piece{Text: ", " + value.aside})
			if strings.HasPrefix(text, " ") {
				text = "," + text
			}
		}
	}
}

// systemName is the actor of what a node does by itself.
const systemName = "hadir"

// actorOf returns who has caused an event. The first command of a day also puts that day's planned memberships into
// effect. Those events carry the command's sender, but their actor is the system.
func actorOf(e attendance.Event) attendance.Principal {
	if e.Type == attendance.GroupUpdated && e.Key == "" {
		return attendance.Principal{Kind: attendance.SystemPrincipal}
	}
	return e.Principal
}

// writer describes acts in words. An act is the work of one request or job. It stores the first error from reading the
// state in err.
type writer struct {
	tx      *access.Scope
	lang    Language
	earlier map[uint64]attendance.Detail // the version before each change, by the sequence number of its event
	reviews map[uint64]bool              // the events that wait for a review; nil until a row needs them
	err     error
}

// ok reports whether a read has succeeded. It records every error except store.ErrNotFound.
func (w *writer) ok(err error) bool {
	if !errors.Is(err, store.ErrNotFound) {
		w.err = cmp.Or(w.err, err)
	}
	return err == nil
}

// sentence fills the text "deed."+deed. {0} becomes the actor of e, and the values replace {1}, {2} and so on.
func (w *writer) sentence(e attendance.Event, deed string, values ...phrase) Sentence {
	text := w.lang.Text("deed." + deed)
	// Prefer the ".own" text if the event concerns only its sender, as when a user changes her own password.
	if p := e.Principal; p.Kind != attendance.DevicePrincipal && slices.Equal(concerned(e), []uint64{p.ID}) {
		text = cmp.Or(w.lang.Text("deed."+deed+".own"), text)
	}
	return fill(text, append([]phrase{w.actor(e)}, values...)...)
}

// actor returns the name of who has caused an event. A guardian has no account, and is named through the child.
func (w *writer) actor(e attendance.Event) phrase {
	switch p := actorOf(e); p.Kind {
	case attendance.UserPrincipal:
		return w.user(p.ID)
	case attendance.GuardianPrincipal:
		child := w.pupil(p.ID, w.dayOf(e))
		child.Sentence = name(w.lang.Text("log.guardian", child)).Sentence
		return child
	case attendance.DevicePrincipal:
		return w.token(p.ID)
	default:
		return name(systemName)
	}
}

// nameOf returns the name of a user, or "" for one who is erased or unknown.
func (w *writer) nameOf(id uint64) string {
	u, err := unchecked.Tx(w.tx).User(id)
	if !w.ok(err) || u.Erased {
		return ""
	}
	return w.tx.NameInClass(u.ID, u.Name)
}

// named returns text as a name. If text is empty, it returns the translated text with the key otherwise.
func (w *writer) named(text, otherwise string) phrase {
	if text == "" {
		return plain(w.lang.Text(otherwise))
	}
	return name(text)
}

func (w *writer) user(id uint64) phrase { return w.named(w.nameOf(id), "log.nameless") }

// pupil returns a user with their class on a day, if they have one.
func (w *writer) pupil(id uint64, day attendance.Day) phrase {
	p := w.user(id)
	groups, err := unchecked.Tx(w.tx).ListedGroups(id, day)
	if !w.ok(err) || w.nameOf(id) == "" {
		return p
	}
	for _, group := range groups {
		g, err := w.tx.AnyGroup(group)
		if w.ok(err) && g.Kind == attendance.Class {
			p.aside = g.Name
		}
	}
	return p
}

// maxNames is the greatest number of people that a row lists by name. For more people, it shows their number.
const maxNames = 3

// users returns the names of a few users, or the number of many.
func (w *writer) users(ids []uint64) phrase {
	if len(ids) > maxNames {
		return name(w.lang.Text("log.people", len(ids)))
	}
	var all phrase
	for i, id := range ids {
		if i > 0 {
			all.Sentence = append(all.Sentence, Piece{Text: ", "})
		}
		all.Sentence = append(all.Sentence, w.user(id).Sentence...)
	}
	return all
}

func (w *writer) group(id uint64) phrase {
	g, err := w.tx.AnyGroup(id)
	if !w.ok(err) {
		return plain(w.lang.Text("log.no_group"))
	}
	return name(g.Name)
}

// token returns the name of the device or the API token with an id.
func (w *writer) token(id uint64) phrase {
	t, err := unchecked.Tx(w.tx).Token(id)
	if !w.ok(err) {
		return plain(w.lang.Text("log.no_device"))
	}
	return w.named(t.Name, "log.no_device")
}

func (w *writer) dayOf(e attendance.Event) attendance.Day {
	day, _ := w.tx.Params().Zone.Day(e.At)
	return day
}

// days returns the words for the days to which something applies.
func (w *writer) days(p attendance.DayRange) string {
	first := p.Since.Time()
	switch {
	case p.Len() == 1:
		return w.lang.Text("log.for", w.lang.LongDate(first))
	case p.Until == attendance.Forever || p.IsEmpty():
		return w.lang.Text("log.since", w.lang.Date(first))
	}
	return w.lang.Text("log.between", w.lang.Date(first), w.lang.Date((p.Until - 1).Time()))
}

// clock formats a time of day in the reader's language. A time past midnight, such as 26:00, becomes 02:00.
func (w *writer) clock(m attendance.Minute) string {
	return strings.Replace((m % attendance.DayMinutes).String(), ":", w.lang.Text("separator.clock"), 1)
}

// lower returns a translated text in lower case, for use inside a sentence.
func (w *writer) lower(key string) string { return strings.ToLower(w.lang.Text(key)) }

// count returns the translated text with a key for the number n, or "" if n is 0.
func (w *writer) count(key string, n int) string {
	switch n {
	case 0:
		return ""
	case 1:
		return cmp.Or(w.lang.Text(key+".one", n), w.lang.Text(key, n))
	}
	return w.lang.Text(key, n)
}

// change returns the words for a value before and after, or "" if they are equal.
func (w *writer) change(label, before, after string) string {
	if before == after {
		return ""
	}
	return w.lang.Text("log.change", label, cmp.Or(before, "–"), cmp.Or(after, "–"))
}

func quoted(text string) string {
	if text == "" {
		return ""
	}
	return "“" + text + "”"
}
