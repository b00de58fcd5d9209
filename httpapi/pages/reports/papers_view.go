package reports

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// SingleSheet shows one table to print or download: the absentees of a day, the summary of all classes, or the totals
// of a pupil.
type SingleSheet struct {
	ui.Inputs
	Now, AsOf time.Time
	Title     string
	// Period is the period as the page writes it.
	Period string
	Back   ui.Link
	// Warning warns that the attendance codes may not include all check-ins. It is "" for no warning.
	Warning string
	// Empty is the message of a page without any sheet.
	Empty string

	// Previous and Next are the URLs of the adjacent periods, and Excel is the URL of the download. Each may be "".
	Previous, Next, Excel string

	// Date and Today fill the form that chooses another day. They are "" unless the sheet is about one day.
	Date, Today string
	Sheets      Papers
	Parts       ui.PrintParts
}

// HasDigest returns false, so that a phone shows the sheet itself instead of a summary; see [Recap.HasDigest].
func (SingleSheet) HasDigest() bool { return false }
