package admin

import "github.com/hadir-school/hadir/ui"

// CalendarPreview shows the entries of a calendar file, such as a spreadsheet of holidays, before they are imported.
type CalendarPreview struct {
	ui.Inputs
	Notes []Remark   // how the file was read
	Order *DateOrder // nil unless the order of day and month is ambiguous
	// New lists the entries that can be imported, and Skipped those that cannot.
	New, Skipped []Holiday
	// Unlisted is the number of skipped lines beyond those in Skipped.
	Unlisted   int
	IsNational bool // the entries are the national holidays with a fixed date
}

// DateOrder is the order of day and month in which a file was read.
type DateOrder struct {
	// Assumed is the part of a date that was read first: "day" or "month".
	Assumed string
	// Example is a date from the file that shows the ambiguity.
	Example string
	// IsOpen reports whether the user still has to choose the order.
	IsOpen bool
	Copy   string // the file's content, so that it can be read again in the other order
}

// Holiday is one entry of a calendar file.
type Holiday struct {
	ui.Dates
	Name string
	// Sheet and Line locate the entry in the file.
	Sheet string
	Line  int
	// Value is what the entry's checkbox sends: the first day, the last day and the name, separated by spaces.
	Value  string
	Picked bool
	Why    Remark // why the entry is skipped or not selected
}

// Remark is a message about a calendar file. It is either a code with its arguments, or a Reason.
type Remark struct {
	Code   string
	Args   []string
	Reason ui.Reason
}

// Arg returns Args[i], or "" if there is no such argument.
func (r Remark) Arg(i int) string {
	if i >= len(r.Args) {
		return ""
	}
	return r.Args[i]
}

// CalendarFile is the form that uploads a calendar.
type CalendarFile struct {
	ui.Inputs
	FileError Remark // why an uploaded file is refused
}
