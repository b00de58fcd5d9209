// Package calendar reads days off from iCalendar and CSV files.
package calendar

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"hadir/attendance"
)

// Limits of a file.
const (
	MaxBytes   = 1 << 20
	MaxEntries = 500
)

// ErrFile means that a file has neither format, or has no entries or more than MaxEntries.
var ErrFile = errors.New("cannot read the calendar")

// Entry is an event or a line of a file.
type Entry struct {
	Name string
	attendance.Dates
	Flaw Flaw // "" for a valid entry
}

// Flaw is the reason why an entry cannot become a day off.
type Flaw string

// The flaws.
const (
	BadName   Flaw = "name"
	BadDates  Flaw = "dates" // Dates is zero
	Repeats   Flaw = "repeats"
	PartOfDay Flaw = "part"
	Cancelled Flaw = "cancelled"
)

// Parse returns the entries of a file by their first day, or ErrFile.
func Parse(file []byte) ([]Entry, error) {
	text, parse := strings.TrimLeft(string(file), "\ufeff\r\n"), parseCSV
	if strings.HasPrefix(text, "BEGIN:VCALENDAR") {
		parse = parseICS
	}
	entries, err := parse(text)
	if err != nil || len(entries) == 0 || len(entries) > MaxEntries {
		return nil, errors.Join(ErrFile, err)
	}
	slices.SortStableFunc(entries, func(a, b Entry) int { return cmp.Compare(a.First, b.First) })
	return entries, nil
}

// NewEntry returns an entry from the texts of its fields. Without a last day it has one day.
func NewEntry(name, first, last string) Entry {
	return newEntry(name, attendance.Dates{First: parseDay(first), Last: parseDay(cmp.Or(last, first))})
}

func newEntry(name string, dates attendance.Dates) Entry {
	e := Entry{Name: strings.Join(strings.Fields(name), " "), Dates: dates}
	switch {
	case dates.CheckDates() != nil:
		e.Dates, e.Flaw = attendance.Dates{}, BadDates
	case attendance.CheckName(e.Name) != nil:
		e.Flaw = BadName
	}
	return e
}

// parseDay returns 0 for an invalid date. The day comes before the month, as in Indonesia.
func parseDay(s string) attendance.Day {
	for _, layout := range []string{time.DateOnly, "20060102", "2/1/2006", "2-1-2006"} {
		if t, err := time.Parse(layout, s); err == nil {
			return attendance.DateOf(t)
		}
	}
	return 0
}

func parseCSV(text string) (entries []Entry, err error) {
	in := csv.NewReader(strings.NewReader(text))
	in.FieldsPerRecord = -1
	if i := strings.IndexAny(text, ",;\t"); i >= 0 {
		in.Comma = rune(text[i])
	}
	rows, err := in.ReadAll()
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	column := func(titles ...string) int {
		return slices.IndexFunc(rows[0], func(t string) bool { return slices.Contains(titles, attendance.Fold(strings.TrimSpace(t))) })
	}
	name := column("name", "nama", "keterangan")
	first := column("first", "date", "start", "from", "tanggal", "mulai", "dari", "tanggal mulai")
	last := column("last", "end", "to", "sampai", "selesai", "tanggal selesai")
	if name < 0 || first < 0 {
		return nil, errors.New("header lacks the name or the date")
	}
	for _, row := range rows[1:] {
		if cmp.Or(row...) != "" {
			entries = append(entries, NewEntry(cell(row, name), cell(row, first), cell(row, last)))
		}
	}
	return entries, nil
}

func cell(row []string, i int) string {
	if i < 0 || i >= len(row) {
		return ""
	}
	return strings.TrimSpace(row[i])
}

func parseICS(text string) (entries []Entry, err error) {
	c, err := ics.ParseCalendar(strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	for _, event := range c.Events() {
		entries = append(entries, entryOf(event))
	}
	return entries, nil
}

func entryOf(event *ics.VEvent) Entry {
	value := func(name ics.ComponentProperty) string {
		if p := event.GetProperty(name); p != nil {
			return strings.TrimSuffix(p.Value, "T000000") // some programs write whole days from midnight to midnight
		}
		return ""
	}
	start, end := value(ics.ComponentPropertyDtStart), value(ics.ComponentPropertyDtEnd)
	if day, _, _ := strings.Cut(start, "T"); strings.Contains(start+end, "T") {
		e := NewEntry(value(ics.ComponentPropertySummary), day, "")
		e.Flaw = PartOfDay
		return e
	}
	first := parseDay(start)
	last := first + wholeDays(cmp.Or(value(ics.ComponentPropertyDuration), "P1D")) - 1
	if end != "" && end != start {
		last = parseDay(end) - 1 // DTEND is the day after the event
	}
	e := newEntry(value(ics.ComponentPropertySummary), attendance.Dates{First: first, Last: last})
	switch {
	case value(ics.ComponentPropertyStatus) == string(ics.ObjectStatusCancelled):
		e.Flaw = Cancelled
	case value(ics.ComponentPropertyRrule)+value(ics.ComponentPropertyRdate) != "":
		e.Flaw = Repeats
	}
	return e
}

// wholeDays returns a duration such as P3D or P2W; 0 for any other.
func wholeDays(duration string) attendance.Day {
	var n uint16
	var unit string
	if _, err := fmt.Sscanf(duration, "P%d%s", &n, &unit); err != nil {
		return 0
	}
	return attendance.Day(n) * map[string]attendance.Day{"D": 1, "W": 7}[unit]
}
