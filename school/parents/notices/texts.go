package notices

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/ui/texts"
)

// This file validates and fills in the templates of messages to guardians. A school may replace the standard texts with
// its own, such as "{name} of {class} is absent on {date}".

// Language is the language of dates, of a pupil's status, and of the texts that a school has not customized.
type Language string

// Two of the languages; each file in ui/texts adds one. Indonesian is the default.
const (
	Indonesian Language = texts.Default
	English    Language = "en"
)

// Texts are the message templates. An empty template selects the default.
type Texts struct {
	Absent     string `json:"absent"`
	Late       string `json:"late"`
	Retraction string `json:"retraction"` // corrects an earlier message
}

// Placeholders returns the placeholders of a text.
func Placeholders() []string {
	return []string{
		"{name}", "{class}", "{school}", "{date}", "{time}", "{status}", absencesPlaceholder, pagePlaceholder,
	}
}

// pagePlaceholder stands for a sentence with Case.Page, or for nothing if that is empty.
const pagePlaceholder = "{page}"

// has reports whether one of the texts has a placeholder.
func (t Texts) has(name string) bool { return strings.Contains(t.Absent+t.Late+t.Retraction, name) }

const maxText = 1000 // bytes

// placeholder matches a placeholder, also one whose closing brace is missing, so that checkText can reject it.
var placeholder = regexp.MustCompile(`\{[^\s}]*\}?`)

func (t Texts) check() error {
	return cmp.Or(
		checkText("absent_text", t.Absent, "{name}"), checkText("late_text", t.Late, "{name}"),
		checkText("retraction_text", t.Retraction, "{name}", "{status}"),
	)
}

// checkText validates a template: it may use only known placeholders, and must use the required ones.
func checkText(field, text string, required ...string) error {
	if text == "" {
		return nil
	}
	for _, found := range placeholder.FindAllString(text, -1) {
		if !slices.Contains(Placeholders(), found) {
			return invalid.New(field, invalid.Placeholder, found, strings.Join(Placeholders(), " "))
		}
	}
	for _, name := range required {
		if !strings.Contains(text, name) {
			return invalid.New(field, invalid.Requires, name)
		}
	}
	return checkLines(field, text, maxText)
}

// withoutDefaults empties the texts that equal a default, so that they follow a change of the language.
func (t Texts) withoutDefaults() Texts {
	own := func(text string) string {
		text = lines(text)
		for _, l := range texts.All {
			p := phrasebook{l}.defaults()
			if slices.Contains([]string{p.Absent, p.Late, p.Retraction}, text) {
				return ""
			}
		}
		return text
	}
	return Texts{own(t.Absent), own(t.Late), own(t.Retraction)}
}

// Templates returns the texts in effect.
func (s Settings) Templates() Texts {
	p := s.phrases().defaults()
	return Texts{
		cmp.Or(s.Texts.Absent, p.Absent), cmp.Or(s.Texts.Late, p.Late), cmp.Or(s.Texts.Retraction, p.Retraction),
	}
}

// Case contains the values that a message states about a pupil.
type Case struct {
	Name, Class, School string
	Day                 attendance.Day
	Session             uint8 // the block of school hours, counted from 1; 0 if the day has only one
	// Mark is the attendance code at the time of sending. It is zero for a day without a code.
	Mark attendance.Mark
	Zone attendance.Zone
	Now  attendance.Millis // the value of {time}, unless Mark has an arrival and is not Absent

	// IsRemoved reports that the pupil was entered by mistake. A child of that name may well be at school.
	IsRemoved bool

	Absences attendance.Halves // the unexcused absences in the semester, in half days
	// Page is the address of the pupil's page, or a guardian's one-time sign-in link; "" if none opens from home.
	Page string
	// Request is the leave request that the message confirms. Its own text is omitted, because any holder of the
	// pupil's secret link could use that to write in the school's name.
	Request attendance.Note
}

// plain replaces the braces of a name, because gateways have placeholders of their own, such as {name} and {a|b}.
var plain = strings.NewReplacer("{", "(", "}", ")").Replace

// values returns the value of each placeholder.
func (s Settings) values(kind gateway.Kind, c Case) map[string]string {
	p := s.phrases()
	at := cmp.Or(c.Mark.ArrivedAt, c.Now)
	if c.Mark.Code == attendance.Absent { // An absent pupil can have an arrival, as when a friend has scanned the card.
		at = c.Now
	}
	_, minute := c.Zone.Day(at)
	clock := p.clock(minute)

	status := p.status(c.Mark.Code)
	if c.IsRemoved {
		status = p.Text("message.status.removed")
	}
	if c.Mark.ArrivedAt != 0 && c.Mark.Code.IsAttending() {
		status = p.Text("message.arrived", status, clock)
	}
	date := p.date(c.Day)
	if c.Session != 0 {
		date = p.Text("message.session", date, c.Session)
	}
	if kind == gateway.Confirmation {
		status, date = p.request(c.Request)
	}

	school := cmp.Or(c.School, p.Text("message.school"))
	values := map[string]string{
		"{name}": plain(c.Name), "{class}": plain(c.Class), "{school}": plain(school),
		"{date}": date, "{time}": clock, "{status}": status, "{link}": c.Page,
		absencesPlaceholder: p.Decimal(c.Absences.Days()),
	}
	if c.Page != "" {
		values[pagePlaceholder] = fill(p.Text("message.page"), values)
	}
	return values
}

// fill replaces the placeholders of a text in one pass.
func fill(text string, values map[string]string) string {
	return strings.TrimSpace(placeholder.ReplaceAllStringFunc(text, func(found string) string { return values[found] }))
}
