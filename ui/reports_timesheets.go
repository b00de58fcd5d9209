package ui

import (
	"time"

	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Timesheets shows the summary of the staff or of a department, or the sheets of people.
type Timesheets struct {
	Inputs
	Downloads
	Now, AsOf time.Time
	Period    string // "" if the selection was refused
	Coverage  Counting
	Warning   string // that check-ins may be missing, or ""
	IsPaused  bool   // the school has kept no attendance of its staff on some of the days
	Tabs      []TimesheetTab
	Today     StaffToday // zero unless the page is a summary that includes today
	Untaken   []Untaken  // the roll calls that the user can take to resolve an Unknown code
	Sheets    []Timesheet
	Parts     PrintParts
	TooLarge  bool // the sheets are too large to download as one file

	// The form for other dates keeps these.
	UserID, GroupID uint64
	View            string

	// URLs; "" for none. All shows the sheet of each person, and Letters the recap of the department.
	Previous, Next, All, Letters string
}

// TimesheetTab selects whose timesheets are shown.
type TimesheetTab struct {
	Link         // without a name for the user's own sheet, and for all of the staff
	Own, Current bool
}

// Timesheet is a summary, or the sheet of one person.
type Timesheet struct {
	sheet.Table
	NoGroup bool   // the person has no attendance codes on these days
	Part    string // says on paper that the table is only a part of a summary; "" for a whole table

	// A phone shows these in place of the table.
	Totals []Chip
	Doubts []string // the notes that a phone shows, too: on days that are not taken, and on minutes
	List   []TimesheetRow
}

// TimesheetRow is a person of a summary, or a day of a person.
type TimesheetRow struct {
	Link
	Code    Code   // of a day; "" for a person
	Note    string // times and hours
	Remarks string
	Chips   []Chip
}
