// Package calendar reads school holidays from iCalendar files and spreadsheets.
//
// It never guesses silently. An ambiguous file is rejected with a diagnostic. An entry carries a Flaw if it cannot be
// a holiday, and a Doubt if a person must decide. The resulting Calendar lists every assumption that was made.
package calendar

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/imports/table"
)

// Limits of a file.
const (
	MaxBytes   = 1 << 20
	MaxEntries = 500

	maxYear = 2199 // a later year is taken for a typing mistake
	maxText = 200  // bytes of a cell that are read as dates or as a remark
)

// Options supply the settings that a file may leave unspecified.
type Options struct {
	Zone  attendance.Zone // the school's time zone, to which times in UTC are converted
	Order Order           // the order of day and month that the user has chosen, or ""
}

// Calendar is the content of a file.
type Calendar struct {
	Entries     []Entry // sorted by their first day
	Others      []Entry // the skipped lines and sheets, each with the reason as its Flaw
	Diagnostics []Diagnostic

	// Assumed is the assumed order of day and month, if a date such as 01/05/2032 depends on it and nothing in the file
	// reveals it. Example is such a date.
	Assumed Order
	Example string
	// MustChoose is set if the order is too uncertain to preselect the entries that depend on it.
	MustChoose bool
}

// Entry is a possible holiday: an iCalendar event, or one period of a table row.
type Entry struct {
	Name             string
	attendance.Dates // zero if they are invalid

	Sheet string     // "" if the file has only one
	Line  int        // 0 for an iCalendar event
	Flaw  Diagnostic // why it cannot be imported; zero if it can
	Doubt Diagnostic // why a person must decide; zero if it can be preselected
}

// Parse reads a file. Its error is a Diagnostic.
func Parse(file []byte, o Options) (c Calendar, err error) {
	if len(file) > MaxBytes {
		return c, ErrTooLarge
	}
	text, errText := table.Decode(file)
	// Use the raw bytes if decoding fails, or if iCalendar's line wrapping has split a character. A damaged byte then
	// spoils only its own event.
	if errText != nil || isFoldedUTF8(file) {
		text = strings.TrimPrefix(string(file), "\ufeff")
	}
	if startsCalendar.MatchString(text) {
		c, err = parseICS(text, o.Zone)
	} else {
		c, err = parseTables(file, o.Order)
	}
	switch {
	case err != nil:
		return Calendar{}, err
	case len(c.Entries) == 0:
		return Calendar{}, diagnostic(NoEntries)
	case len(c.Entries) > MaxEntries:
		return Calendar{}, diagnostic(TooMany, MaxEntries)
	}
	slices.SortStableFunc(c.Entries, func(a, b Entry) int { return cmp.Compare(a.First, b.First) })
	return c, nil
}

// ErrTooLarge means that a file has more than MaxBytes.
var ErrTooLarge = diagnostic(TooLarge, MaxBytes>>20)

// NewEntry returns an entry from the fields of a form. first and last are dates such as 2032-08-17.
func NewEntry(name, first, last string) Entry {
	from, errFirst := attendance.ParseDay(first)
	to, errLast := attendance.ParseDay(last)
	if errFirst != nil || errLast != nil {
		return Entry{Name: name, Flaw: diagnostic(BadDate, first+" "+last)}
	}
	return newEntry(name, attendance.Dates{First: from, Last: to})
}

// newEntry returns an entry, with a Flaw if its dates or its name are invalid.
func newEntry(name string, dates attendance.Dates) Entry {
	e := Entry{Name: strings.Join(strings.Fields(name), " ")}
	switch days := int(dates.Last-dates.First) + 1; {
	case days < 1:
		e.Flaw = diagnostic(Reversed, dates.First.String(), dates.Last.String())
	case days > attendance.MaxDates:
		e.Flaw = diagnostic(TooLong, days, attendance.MaxDates)
	case dates.CheckDates() != nil || dates.First.Time().Year() > maxYear:
		e.Flaw = diagnostic(OutOfRange, dates.First.String())
	default:
		e.Dates, e.Flaw = dates, nameFlaw(e.Name)
	}
	return e
}

func nameFlaw(name string) Diagnostic {
	switch {
	case name == "":
		return diagnostic(NoName)
	case len(name) > attendance.MaxName:
		return diagnostic(LongName, attendance.MaxName)
	case attendance.CheckName(name) != nil || strings.ContainsRune(name, utf8.RuneError):
		return diagnostic(BadName)
	}
	return Diagnostic{}
}
