package ui

import (
	"strings"
	"time"
)

// MonthCard links from a home page to the month-end page, on which a month is closed. Closing stores a revision: a
// fixed copy of each group's attendance sheet. If the attendance changes afterwards, the sheet is a draft again.
type MonthCard struct {
	Month time.Time
	Href  string
	// Closed is the number of groups whose month is closed, and Groups the number of all groups.
	Closed, Groups int
}

// ChangedMonths lists, on a home page, the closed months that differ from their last revisions, and the closed
// months whose new revisions need signatures.
type ChangedMonths struct {
	Months    []DraftMonth
	ToSign    []DraftMonth
	Unchecked int // the number of closed sheets that may also differ
}

// DraftMonth is a closed month with the groups whose sheets are drafts again, or have new revisions.
type DraftMonth struct {
	Month  time.Time
	Groups []string
	Href   string
}

// maxDraftGroups is the number of groups that the row of a DraftMonth names.
const maxDraftGroups = 6

// FirstGroups returns the names of the groups, with an ellipsis in place of those beyond maxDraftGroups.
func (m DraftMonth) FirstGroups() string {
	if len(m.Groups) > maxDraftGroups {
		return strings.Join(m.Groups[:maxDraftGroups], ", ") + ", …"
	}
	return strings.Join(m.Groups, ", ")
}

// MonthHint links a homeroom teacher to her class's attendance report, while the last month can still be corrected.
type MonthHint struct {
	Link
	Month time.Time
	// NotTaken lists the days on which attendance was not taken, or is "".
	NotTaken string
	// Absent is the number of days of absence in the class.
	Absent Miss
}

// MonthEnd is the page that lists what is unresolved in a month, and closes the month for all groups.
type MonthEnd struct {
	Inputs
	Month time.Time
	// Path is the URL of this page, and Recap is the URL of the list of the month's sheets.
	Path, Recap string
	// Warning warns that the attendance codes may not include all check-ins. It is "" for no warning.
	Warning string
	School  SchoolRecap
	// Departments is the number of departments that have a timesheet.
	Departments int
	// LastMonth links to the same page for the previous month. It is zero once Month is over.
	LastMonth Link

	// Count is the number of unresolved items in the following fields.
	Count int
	// Questions asks whether there was school on the days on which no class has taken attendance.
	Questions []SchoolQuestion
	// Rolls lists the groups with roll calls that are not taken. Gaps lists the members of staff with unexplained days.
	// Disputes lists the groups in whose roll calls two teachers contradict each other.
	Rolls, Gaps, Disputes []OpenThing
	Hours                 []OpenHours
	Requests              []LeaveRequest
	MoreRequests          ByClass
	// Reviews is the number of check-ins that wait for a decision, and Lines of those from attendance machines.
	Reviews, Lines int

	// Closed and Waiting count the groups whose month is closed, and those whose month can still be closed.
	Closed, Waiting int
	Changed         []Link       // closed groups that differ from their revisions
	ToSign          []DraftMonth // the month, if new revisions need signatures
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

// AdjustFrame implements [FramedPage].
func (MonthEnd) AdjustFrame(f *Frame) { f.MarkSnapshot(true) }

// Groups returns the number of groups that are closed, or can be.
func (m MonthEnd) Groups() int { return m.Closed + m.Waiting }

// Prints reports whether the month has sheets to print.
func (m MonthEnd) Prints() bool { return m.School.Classes+m.Departments > 0 }

// OpenThing is a group or a person with days that need attention before the month is closed. It has a link only if the
// user can resolve them.
type OpenThing struct {
	Link
	Dates string
}

// OpenHours is a member of staff whose working time is incomplete. It has a link only if the user can correct it.
type OpenHours struct {
	Link
	NoCheckOut, Doubtful string // dates; "" for none
}

// MonthPapers contains one part of a month's sheets, for printing.
type MonthPapers struct {
	Inputs
	Month, Now, AsOf time.Time
	// Path is the path of the [MonthEnd] page.
	Path string
	// Warning warns that the attendance codes may not include all check-ins. It is "" for no warning.
	Warning   string
	Sheets    Papers
	Parts     PrintParts
	HasDrafts bool
	Prints    bool // the page opens the browser's dialog
}

// HasDigest returns false, so that a phone shows the sheets themselves instead of a summary; see [Recap.HasDigest].
func (MonthPapers) HasDigest() bool { return false }
