package reports

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// Timesheets is the report on the staff's attendance and working hours. It shows either a summary with a row for each
// member of the staff or of a department, or each person's own sheet with a row for each day.
type Timesheets struct {
	ui.Inputs
	ui.Downloads
	Now, AsOf time.Time
	Period    string // "" if the selection was refused
	// Coverage says from which day the numbers count, if they do not cover the whole period.
	Coverage ui.Counting
	// Warning warns that check-ins may be missing. It is "" for no warning.
	Warning  string
	IsPaused bool // the school has kept no attendance of its staff on some of the days
	IsLocked bool // the month is closed for all sheets, and the user is no administrator
	Tabs     []TimesheetTab
	Today    schoolday.StaffToday // zero unless the page is a summary that includes today
	// Untaken lists the missing roll calls that the user can take, so that unknown attendance becomes known.
	Untaken  []ui.Untaken
	Sheets   []Timesheet
	Parts    ui.PrintParts
	TooLarge bool // the sheets are too large to download as one file

	// UserID, GroupID and View are the current selection. The form for other dates sends them unchanged.
	UserID, GroupID uint64
	View            string

	// Previous and Next are the URLs of the adjacent periods. All leads to the sheet of each person, and Codes to the
	// department's report of attendance codes. Each may be "".
	Previous, Next, All, Codes string
}

// AdjustFrame implements [ui.FramedPage].
func (Timesheets) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(true) }

// TimesheetTab selects whose timesheets are shown.
type TimesheetTab struct {
	// Link has no name in the tab for the user's own sheet, and in the tab for all staff.
	ui.Link
	// Own marks the tab for the user's own sheet, and Current the tab that is shown.
	Own, Current bool
}

// Timesheet is a summary, or the sheet of one person.
type Timesheet struct {
	sheet.Table
	NoGroup bool   // the person has no attendance codes on these days
	Part    string // says on paper that the table is only a part of a summary; "" for a whole table

	// A phone shows Totals, Doubts and List in place of the table.
	Totals []ui.Chip
	// Doubts contains the table's footnotes about days whose attendance is not taken, and about minutes.
	Doubts []string
	List   []TimesheetRow
}

// TimesheetRow is a person of a summary, or a day of a person.
type TimesheetRow struct {
	ui.Link
	// Code is the attendance code in the row of a day. It is "" in the row of a person.
	Code    ui.Code
	Note    string // times and hours
	Remarks string
	Chips   []ui.Chip
}
