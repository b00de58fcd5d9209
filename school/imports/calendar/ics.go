package calendar

import (
	"cmp"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance"
)

// This file reads holidays from an iCalendar (.ics) file, such as an export from Google Calendar. Each VEVENT becomes
// an Entry. An event that repeats or covers only a part of a day gets a Flaw, which keeps it from being imported.

var (
	startsCalendar = regexp.MustCompile(`(?im)^\s*BEGIN:VCALENDAR\s*$`)
	// contentLine matches a name, its parameters and its value (RFC 5545, 3.1).
	contentLine = regexp.MustCompile(`^([\w.-]+)(?:;(?:[^":]|"[^"]*")*)?:(.*)$`)
	// duration matches a length such as P1W or P2DT12H. Its groups are weeks, days, hours, minutes and seconds.
	duration = regexp.MustCompile(`^\+?P(?:(\d{1,6})W)?(?:(\d{1,6})D)?` +
		`(?:T(?:(\d{1,6})H)?(?:(\d{1,6})M)?(?:(\d{1,6})S)?)?$`)

	foldedBytes = regexp.MustCompile(`\r?\n[ \t]`)
	unescape    = strings.NewReplacer(`\\`, `\`, `\,`, ",", `\;`, ";", `\n`, "\n", `\N`, "\n")
)

// isFoldedUTF8 reports whether a file becomes valid UTF-8 only after its folded lines are joined. iCalendar folds
// (wraps) long lines, and RFC 5545 warns that a fold may split a character.
func isFoldedUTF8(file []byte) bool {
	return !utf8.Valid(file) && utf8.Valid(foldedBytes.ReplaceAll(file, nil))
}

// line is an unfolded iCalendar line, with the number of the line on which it starts.
type line struct {
	number int
	text   string
}

// unfold returns the lines of a text. A line that begins with a space or a tab is joined to the line before.
func unfold(text string) (lines []line) {
	var parts []string
	start, n := 0, 0
	for part := range strings.SplitSeq(text+"\nend", "\n") { // The extra line flushes the last real line.
		n++
		part = strings.TrimRight(part, "\r")
		switch {
		case part == "":
		case parts != nil && (part[0] == ' ' || part[0] == '\t'):
			parts = append(parts, part[1:])
		default:
			if parts != nil {
				lines = append(lines, line{start, strings.TrimSpace(strings.Join(parts, ""))})
			}
			start, parts = n, []string{part}
		}
	}
	return lines
}

// event contains the properties of a VEVENT by name.
type event struct {
	line   int
	broken int // the first line that is no property, or 0
	values map[string]string
}

// parseICS reads the events of all calendars in a text. It accepts any order of the lines around them.
func parseICS(text string, zone attendance.Zone) (c Calendar, err error) {
	var e *event      // the event that is being read; nil between events
	depth := 0        // number of open components within e, such as alarms, whose properties are skipped
	isClosed := false // the last calendar has its END line, so the file is not cut off
	for _, l := range unfold(text) {
		match := contentLine.FindStringSubmatch(l.text)
		if match == nil {
			if e != nil {
				e.broken = cmp.Or(e.broken, l.number)
			}
			continue
		}
		name, value := strings.ToUpper(match[1]), strings.TrimSpace(match[2])
		component := strings.ToUpper(value)
		switch {
		case e == nil && name == "BEGIN" && component == "VEVENT":
			e, depth = &event{line: l.number, values: make(map[string]string)}, 0
		case e == nil && name == "END" && component == "VEVENT":
			return c, diagnostic(NoBegin, l.number)
		case e == nil:
			isClosed = name == "END" && component == "VCALENDAR" || isClosed && name != "BEGIN"
		case name == "BEGIN" && component == "VEVENT":
			return c, diagnostic(NoEnd, e.line)
		case name == "END" && component == "VEVENT":
			c.Entries, e = append(c.Entries, e.entry(zone)), nil
		case name == "BEGIN":
			depth++
		case name == "END":
			depth--
		case depth == 0:
			e.values[name] = unescape.Replace(value)
		}
	}
	if e != nil {
		return c, diagnostic(NoEnd, e.line)
	}
	if !isClosed {
		return c, diagnostic(CutOff)
	}
	return c, nil
}

// entry converts an event. Of several flaws, it keeps the first in the order below.
func (e *event) entry(zone attendance.Zone) Entry {
	dates, flaw := e.dates(zone)
	entry := newEntry(e.values["SUMMARY"], dates)
	entry.Line = e.line
	entry.Doubt = closureDoubt(entry.Name, []string{e.values["DESCRIPTION"], e.values["CATEGORIES"]}, false)
	switch {
	case e.broken != 0:
		entry.Flaw = diagnostic(BrokenLine, e.broken)
	case strings.EqualFold(e.values["STATUS"], "CANCELLED"):
		entry.Flaw = diagnostic(Cancelled)
	case flaw.Code != "":
		entry.Flaw = flaw
	case e.values["RRULE"]+e.values["RDATE"] != "":
		entry.Flaw = diagnostic(Repeats)
	}
	return entry
}

// dates returns the whole days of an event. If the event does not consist of whole days, it returns its first day and
// the flaw PartOfDay.
func (e *event) dates(zone attendance.Zone) (attendance.Dates, Diagnostic) {
	if e.values["DTSTART"] == "" {
		return attendance.Dates{}, diagnostic(NoDate)
	}
	start, isDate, ok := parseMoment(e.values["DTSTART"], zone)
	if !ok {
		return attendance.Dates{}, diagnostic(BadValue, "DTSTART:"+e.values["DTSTART"])
	}
	// The end is given as DTEND or as DURATION, or it is omitted.
	end := start
	if text := e.values["DTEND"]; text != "" {
		if end, _, ok = parseMoment(text, zone); !ok {
			return attendance.Dates{}, diagnostic(BadValue, "DTEND:"+text)
		}
	} else if text := e.values["DURATION"]; text != "" {
		n := duration.FindStringSubmatch(strings.ToUpper(text))
		if n == nil {
			return attendance.Dates{}, diagnostic(BadValue, "DURATION:"+text)
		}
		end = time.Date(start.Year(), start.Month(), start.Day()+7*atoi(n[1])+atoi(n[2]),
			start.Hour()+atoi(n[3]), start.Minute()+atoi(n[4]), start.Second()+atoi(n[5]), 0, time.UTC)
	}

	first := attendance.DateOf(start)
	until := end.Add(time.Minute).Truncate(24 * time.Hour) // Some programs end a day at 23:59.
	switch {
	case isDate && end.Equal(start): // A date without an end is one whole day.
		return attendance.Dates{First: first, Last: first}, Diagnostic{}
	case end.Equal(start) || !start.Equal(first.Time()) || until.Before(end):
		// The event has no length, or it begins or ends during a day.
		return attendance.Dates{First: first, Last: first}, diagnostic(PartOfDay)
	}
	return attendance.Dates{First: first, Last: attendance.DateOf(until) - 1}, Diagnostic{} // the end is the day after
}

// parseMoment parses a date or a time, and returns the wall-clock reading as a time in UTC. A time that ends in Z is
// first converted to the school's zone.
func parseMoment(text string, zone attendance.Zone) (t time.Time, isDate, ok bool) {
	text, isUTC := strings.CutSuffix(strings.ToUpper(strings.NewReplacer("-", "", ":", "").Replace(text)), "Z")
	if t, err := time.Parse("20060102", text); err == nil {
		return t, true, true
	}
	t, err := time.Parse("20060102T150405", text)
	if err != nil {
		return time.Time{}, false, false
	}
	if isUTC {
		at := attendance.MillisOf(t)
		t = (at + zone.Offset(at)).Time()
	}
	return t, false, true
}
