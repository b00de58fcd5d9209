package reports

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/ui"
)

// MonthEnd is the page that lists what is unresolved in a month, and closes the month for all groups.
type MonthEnd struct {
	ui.Inputs
	Month time.Time
	// Path is the URL of this page, and Recap is the URL of the list of the month's sheets.
	Path, Recap string
	// Warning warns that the attendance codes may not include all check-ins. It is "" for no warning.
	Warning string
	School  SchoolRecap
	// Departments is the number of departments that have a timesheet.
	Departments int
	// LastMonth links to the same page for the previous month. It is zero once Month is over.
	LastMonth ui.Link

	// Count is the number of unresolved items in the following fields.
	Count int
	// Questions asks whether there was school on the days on which no class has taken attendance.
	Questions []rollcall.SchoolQuestion
	// Rolls lists the groups with roll calls that are not taken. Gaps lists the members of staff with unexplained days.
	// Disputes lists the groups in whose roll calls two teachers contradict each other.
	Rolls, Gaps, Disputes []OpenThing
	Hours                 []OpenHours
	Requests              []leave.LeaveRequest
	MoreRequests          ui.ByClass
	// Reviews is the number of check-ins that wait for a decision, and Lines of those from attendance machines.
	Reviews, Lines int

	// Closed and Waiting count the groups whose month is closed, and those whose month can still be closed.
	Closed, Waiting int
	Changed         []ui.Link             // closed groups that differ from their revisions
	ToSign          []overview.DraftMonth // the month, if new revisions need signatures
	Renewal         Renewal
	// MaxPeople is the size of the largest group that can be closed. It is 0 unless a group is larger, and so stays
	// open.
	MaxPeople int

	Unfinished bool // the month's last school day has not ended
	// NeedsReason reports whether the form asks for a reason, because it also stores new revisions for Changed.
	NeedsReason bool
	// HasMoreOpen reports whether closing was refused, because more items are unresolved than the form had shown.
	HasMoreOpen bool
	Seq         uint64 // the last event that the page includes
	Asks        bool   // the form was sent without the confirmation that it needs, and nothing was closed
	TooLarge    bool   // the month is too large to download as one file
}

// AdjustFrame implements [ui.FramedPage].
func (MonthEnd) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(true) }

// Groups returns the number of groups that are closed, or can be.
func (m MonthEnd) Groups() int { return m.Closed + m.Waiting }

// Prints reports whether the month has sheets to print.
func (m MonthEnd) Prints() bool { return m.School.Classes+m.Departments > 0 }

// OpenThing is a group or a person with days that need attention before the month is closed. It has a link only if the
// user can resolve them.
type OpenThing struct {
	ui.Link
	Dates string
}

// OpenHours is a member of staff whose working time is incomplete. It has a link only if the user can correct it.
type OpenHours struct {
	ui.Link
	NoCheckOut, Doubtful string // dates; "" for none
}

// MonthPapers contains one part of a month's sheets, for printing.
type MonthPapers struct {
	ui.Inputs
	Month, Now, AsOf time.Time
	// Path is the path of the [MonthEnd] page.
	Path string
	// Warning warns that the attendance codes may not include all check-ins. It is "" for no warning.
	Warning   string
	Sheets    Papers
	Parts     ui.PrintParts
	HasDrafts bool
	Prints    bool // the page opens the browser's dialog
}

// HasDigest returns false, so that a phone shows the sheets themselves instead of a summary; see [Recap.HasDigest].
func (MonthPapers) HasDigest() bool { return false }
