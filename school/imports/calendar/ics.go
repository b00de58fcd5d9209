package calendar

import (
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	ical "github.com/arran4/golang-ical"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/input"
)

// This file reads holidays from an iCalendar (.ics) file, such as an export from Google Calendar. Each VEVENT becomes
// an Entry. An event that repeats or covers only a part of a day gets a Flaw, which keeps it from being imported.

var (
	startsCalendar = regexp.MustCompile(`(?im)^\s*BEGIN:VCALENDAR\s*$`)
	// wholeCalendar matches one of the calendars in a file. Package ical reads only one, even without its end.
	wholeCalendar   = regexp.MustCompile(`(?ims)^[ \t]*BEGIN:VCALENDAR\s*$.*?^END:VCALENDAR`)
	startsComponent = regexp.MustCompile(`(?im)^\s*BEGIN:`)
	// contentLine matches a name, its parameters and its value (RFC 5545, 3.1).
	contentLine = regexp.MustCompile(`^([\w.-]+)(?:;(?:[^":]|"[^"]*")*)?:(.*)$`)
	// duration matches a length such as P1W or P2DT12H. Its groups are weeks, days, hours, minutes and seconds.
	duration = regexp.MustCompile(`^\+?P(?:(\d{1,6})W)?(?:(\d{1,6})D)?` +
		`(?:T(?:(\d{1,6})H)?(?:(\d{1,6})M)?(?:(\d{1,6})S)?)?$`)

	foldedBytes = regexp.MustCompile(`\r?\n[ \t]`)
)

// isFoldedUTF8 reports whether a file becomes valid UTF-8 only after its folded lines are joined. iCalendar folds
// (wraps) long lines, and RFC 5545 warns that a fold may split a character.
func isFoldedUTF8(file []byte) bool {
	return !utf8.Valid(file) && utf8.Valid(foldedBytes.ReplaceAll(file, nil))
}

// parseICS reads the events of all calendars in a text.
func parseICS(text string, zone attendance.Zone) (c Calendar, err error) {
	if startsComponent.MatchString(wholeCalendar.ReplaceAllString(text, "")) {
		return c, diagnostic(CutOff)
	}
	for _, part := range wholeCalendar.FindAllString(text, -1) {
		parsed, err := ical.ParseCalendarWithOptions(strings.NewReader(part), ical.WithPropertyParser(parseProperty),
			ical.WithUnknownPropertyHandler(ical.AcceptUnknownPropertyHandler))
		if err != nil {
			return c, diagnostic(Unbalanced) // parseProperty accepts every line, so only the nesting can be wrong.
		}
		for _, component := range parsed.Events() {
			e := make(event)
			for _, p := range component.Properties {
				e[p.IANAToken] = p.Value
			}
			c.Entries = append(c.Entries, e.entry(zone))
		}
	}
	return c, nil
}

// brokenLine is the name under which an event keeps a line that is no property.
const brokenLine = "?"

// parseProperty splits a line, and drops its parameters. The parser of package ical needs quadratic time for those.
func parseProperty(line ical.ContentLine) (*ical.BaseProperty, error) {
	text := strings.TrimSpace(string(line))
	match := contentLine.FindStringSubmatch(text)
	if match == nil {
		return &ical.BaseProperty{IANAToken: brokenLine, Value: input.Shorten(text, maxText)}, nil
	}
	name, value := strings.ToUpper(match[1]), strings.TrimSpace(match[2])
	if name == "BEGIN" || name == "END" {
		value = strings.ToUpper(value)
	}
	return &ical.BaseProperty{IANAToken: name, Value: ical.FromText(value)}, nil
}

// event contains the properties of a VEVENT by name.
type event map[string]string

// entry converts an event. Of several flaws, it keeps the first in the order below.
func (e event) entry(zone attendance.Zone) Entry {
	dates, flaw := e.dates(zone)
	entry := newEntry(e["SUMMARY"], dates)
	entry.Doubt = closureDoubt(entry.Name, []string{e["DESCRIPTION"], e["CATEGORIES"]}, false)
	switch {
	case e[brokenLine] != "":
		entry.Flaw = diagnostic(BadValue, e[brokenLine])
	case strings.EqualFold(e["STATUS"], "CANCELLED"):
		entry.Flaw = diagnostic(Cancelled)
	case flaw.Code != "":
		entry.Flaw = flaw
	case e["RRULE"]+e["RDATE"] != "":
		entry.Flaw = diagnostic(Repeats)
	}
	return entry
}

// dates returns the whole days of an event. If the event does not consist of whole days, it returns its first day and
// the flaw PartOfDay.
func (e event) dates(zone attendance.Zone) (attendance.Dates, Diagnostic) {
	if e["DTSTART"] == "" {
		return attendance.Dates{}, diagnostic(NoDate)
	}
	start, isDate, ok := parseMoment(e["DTSTART"], zone)
	if !ok {
		return attendance.Dates{}, diagnostic(BadValue, "DTSTART:"+e["DTSTART"])
	}
	// The end is given as DTEND or as DURATION, or it is omitted.
	end := start
	if text := e["DTEND"]; text != "" {
		if end, _, ok = parseMoment(text, zone); !ok {
			return attendance.Dates{}, diagnostic(BadValue, "DTEND:"+text)
		}
	} else if text := e["DURATION"]; text != "" {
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
