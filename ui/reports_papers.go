package ui

import "time"

// SingleSheet shows one table to print or download: the absentees of a day, the summary of all classes, or the totals
// of a pupil.
type SingleSheet struct {
	Inputs
	Now, AsOf time.Time
	Title     string
	Period    string // in words
	Back      Link
	Warning   string // that check-ins may be missing from the attendance codes, or ""

	// URLs; "" for none.
	Previous, Next, Excel string

	Date, Today string // for the form that chooses another day; "" unless the sheet is about one day
	Sheets      []Paper
	Parts       PrintParts
}

// HasDigest returns false, so that a phone shows the sheet itself; see [Recap.HasDigest].
func (SingleSheet) HasDigest() bool { return false }
