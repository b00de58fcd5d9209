package overview

import (
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// maxChatURL is the URL length that RFC 9110, section 4.1, recommends that every server accept.
const maxChatURL = 8000

// DayMessage is today's attendance as a text that the user sends to a chat group, such as the parents' group in
// WhatsApp.
type DayMessage struct {
	ui.Inputs
	ui.Live
	Lang ui.Lang
	// Path is the path of the page. The part that a dialog shows is at Path + "/sheet".
	Path string

	School string
	Of     string // names the classes; "" for the whole school
	// Day is the day whose attendance the message reports.
	Day time.Time
	// Off is set if that day is a day off.
	Off *schoolday.NamedDayOff

	Total   DayFigures
	Classes []DayFigures // empty for the message of one class
	Untaken int          // classes that Total leaves out, because their roll call is not taken

	HasNames     bool
	IsIncomplete bool // check-ins may be missing
	IsAboutStaff bool
}

// DayFigures is the attendance of a class, or of several classes, in a DayMessage.
type DayFigures struct {
	Name string
	// Came is the number of people who have come, and Due the number who are expected.
	Came, Due int
	Counts    map[MessagePart]int
	Names     map[MessagePart][]string // empty unless the user has chosen names

	IsUntaken bool
	Start     time.Time // zero unless the class has yet to start
}

// MessagePart is a state that a DayMessage counts. It is the key of its text.
type MessagePart string

// The parts that are not attendance codes. They replace Absent and NotYet, so that a message to a chat group does not
// claim more than the school knows.
const (
	NoWord    MessagePart = "daymessage.no_word"   // absent, and nobody has reported why
	Undecided MessagePart = "daymessage.undecided" // absent, with a request for leave that awaits its decision
	Unsure    MessagePart = "daymessage.unsure"    // has no check-in while check-ins may be missing
)

// PartOf returns the part of an attendance code.
func PartOf(c ui.Code) MessagePart { return MessagePart("code." + c) }

var (
	// awayParts count the people who are known to be away. A message names only those, and the people who were late.
	awayParts = []MessagePart{PartOf(ui.Sick), PartOf(ui.Excused), PartOf(ui.OnDuty), Undecided, NoWord}
	// openParts count the people who may still come, or may have come.
	openParts = []MessagePart{Unsure, PartOf(ui.Unknown), PartOf(ui.NotYet), PartOf(ui.Later)}
)

// Href returns the URL of the page with or without names.
func (m DayMessage) Href(hasNames bool) string { return m.address(m.Path, hasNames) }

// SheetHref is like Href, for the part that a dialog shows.
func (m DayMessage) SheetHref(hasNames bool) string { return m.address(m.Path+"/sheet", hasNames) }

func (m DayMessage) address(path string, hasNames bool) string {
	query := make(url.Values)
	if hasNames {
		query.Set("names", "true")
	}
	if m.Return != "" {
		query.Set("return", m.Return)
	}
	return (&url.URL{Path: path, RawQuery: query.Encode()}).String()
}

// Title returns the first line of the text. It names the day, because the text may be read on another one.
func (m DayMessage) Title() string {
	subject := m.Lang.Text("daymessage.title")
	if m.Off != nil {
		subject = m.Lang.Text("code.no_school")
	}
	return asPlainChat(strings.TrimSpace(subject+" "+m.Of)) + " · " + m.weekdayAndDay(m.Day)
}

// Body returns the text after its title, beginning with a line break.
func (m DayMessage) Body() string { return m.body(m.details()) }

// IsTooLong reports whether the whole text is too long for a URL.
func (m DayMessage) IsTooLong() bool { return len(ui.ChatURL("", m.Title()+m.Body())) > maxChatURL }

// Chat returns the URL that opens WhatsApp with the text and no recipient. If the text is too long, the URL contains
// only the totals.
func (m DayMessage) Chat() string {
	if m.IsTooLong() {
		return ui.ChatURL("", m.Title()+m.body(nil))
	}
	return ui.ChatURL("", m.Title()+m.Body())
}

// body returns the text after the title. It inserts details between the totals and the closing lines.
func (m DayMessage) body(details []string) string {
	if m.Off != nil {
		return "\n" + asPlainChat(ui.JoinFilled([]string{m.Off.Name, m.resumption(), m.School}, "\n"))
	}

	var untaken, warning, asOf string
	if m.Untaken > 0 {
		untaken = m.Lang.Text("daymessage.untaken", m.Untaken)
	}
	if m.IsIncomplete {
		warning = m.Lang.Text("daymessage.incomplete")
	}
	if !m.AsOf.IsZero() {
		asOf = m.Lang.Text("today.asof", m.Lang.Time(m.AsOf))
	}
	came := "daymessage.came"
	if m.IsAboutStaff {
		came = "daymessage.came.staff"
	}
	return "\n" + asPlainChat(ui.JoinFilled([]string{
		m.headline(m.Total, came), m.counts(m.Total, " · "), untaken, strings.Join(details, "\n"), warning,
		ui.JoinFilled([]string{asOf, m.School}, " · "),
	}, "\n"))
}

// lookAlikes maps the characters with which WhatsApp formats a text to look-alikes. WhatsApp has no escape character.
var lookAlikes = map[rune]rune{'*': '∗', '_': 'ˍ', '~': '∼', '`': 'ʼ'}

// asPlainChat returns a text in which no name can add formatting or a line. A mark within a word, as in X_IPA_1,
// formats nothing, and stays.
func asPlainChat(text string) string {
	runes := []rune(text)
	isInWord := func(i int) bool { return i >= 0 && i < len(runes) && unicode.In(runes[i], unicode.L, unicode.N) }

	var plain strings.Builder
	for i, r := range runes {
		if lookAlike, isSpecial := lookAlikes[r]; isSpecial && (!isInWord(i-1) || !isInWord(i+1)) {
			r = lookAlike
		} else if unicode.In(r, unicode.Zl, unicode.Zp) { // Names from earlier releases may contain these separators.
			r = ' '
		}
		plain.WriteRune(r)
	}
	return plain.String()
}

// resumption returns the line that says when school starts again after a day off, or "" if that is unknown.
func (m DayMessage) resumption() string {
	day, l := m.Off.NextDay, m.Lang.Language()
	if day.IsZero() {
		return ""
	}
	return m.Lang.Text("dayoff.next", l.Weekday(day), l.Day(day), m.Lang.Time(m.Off.NextStart))
}

// details returns the lines below the totals: the names of one class, or a line for each class.
func (m DayMessage) details() []string {
	if len(m.Classes) == 0 {
		return m.names(m.Total, "")
	}

	lines := []string{""}
	for _, class := range m.Classes {
		figures := ui.JoinFilled([]string{m.headline(class, "daymessage.came.short"), m.counts(class, ", ")}, ", ")
		lines = append(lines, class.Name+": "+figures)
		lines = append(lines, m.names(class, "- ")...)
	}
	// Name the running sessions that belong to another day, such as a night shift.
	for _, n := range m.Nights {
		session := m.Lang.Text("night.session", m.weekdayAndDay(n.Day), m.Lang.Time(n.Start), m.Lang.Time(n.End))
		lines = append(lines, ui.JoinFilled([]string{session, strings.Join(n.Groups, ", ")}, ": "))
	}
	return append(lines, "")
}

// headline returns how many have come, in the text with the key came, or why there is no such number.
func (m DayMessage) headline(f DayFigures, came string) string {
	late := ""
	if n := f.Counts[PartOf(ui.Late)]; n > 0 {
		late = " (" + m.Lang.Text("tallied.late", n) + ")"
	}

	switch {
	case m.Counting.NotYet: // The school has not started to count attendance.
		return m.Lang.Text("code.uncounted")
	case f.IsUntaken:
		return m.Lang.Text("code.unknown")
	case !f.Start.IsZero():
		return m.Lang.Text("board.starts", m.Lang.Time(f.Start))
	case f.Due > 0:
		return m.Lang.Text(came, f.Came, f.Due) + late
	case f.Came > 0: // People have come although none are expected.
		return m.Lang.Text("tallied.arrived", f.Came) + late
	case m.counts(f, "") == "":
		return m.Lang.Text("code.no_school")
	}
	return ""
}

// counts returns the numbers of those who have not come. It omits each number that is 0.
func (m DayMessage) counts(f DayFigures, separator string) string {
	var counts []string
	for _, part := range slices.Concat(awayParts, openParts) {
		if n := f.Counts[part]; n > 0 {
			counts = append(counts, m.Lang.Text("daymessage.count", m.Lang.Text(string(part)), n))
		}
	}
	return strings.Join(counts, separator)
}

// names returns a line for each state in which people are named, such as the sick. Each line begins with bullet.
func (m DayMessage) names(f DayFigures, bullet string) (lines []string) {
	for _, part := range slices.Concat([]MessagePart{PartOf(ui.Late)}, awayParts) {
		if names := f.Names[part]; len(names) > 0 {
			lines = append(lines, bullet+m.Lang.Text(string(part))+": "+strings.Join(names, ", "))
		}
	}
	return lines
}

func (m DayMessage) weekdayAndDay(day time.Time) string {
	return m.Lang.Language().Weekday(day) + ", " + m.Lang.Language().Day(day)
}

// Heading returns the heading of the page.
func (m DayMessage) Heading() string {
	if m.Off != nil {
		return m.Lang.Text("daymessage.heading.off")
	}
	if m.Of == "" {
		return m.Lang.Text("daymessage.heading.school")
	}
	return m.Lang.Text("daymessage.heading", m.Of)
}
