package ui

import (
	"strings"
	"time"
)

// MonthCard links from a home page to the month-end page.
type MonthCard struct {
	Month          time.Time
	Href           string
	Closed, Groups int
}

// ChangedMonths is the list on a home page of the closed months that differ from their last revisions.
type ChangedMonths struct {
	Months    []DraftMonth
	Unchecked int // the number of closed sheets that may also differ
}

// DraftMonth is a closed month with the groups whose sheets are drafts again.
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

// MonthHint links a homeroom teacher to her class's recap, while the last month can still be corrected.
type MonthHint struct {
	Link
	Month    time.Time
	NotTaken string // the days; "" for none
	Absent   Miss
}

// MonthEnd is the page that lists what is unresolved in a month, and closes the month for all groups. Closing stores a
// revision: a fixed copy of each group's attendance sheet.
type MonthEnd struct {
	Inputs
	Month       time.Time
	Path, Recap string // URLs of the page, and of the list of its sheets
	Warning     string // that check-ins may be missing from the attendance codes, or ""
	School      SchoolRecap
	Departments int  // with a timesheet
	LastMonth   Link // zero once Month is over

	Count        int // of the unresolved items below
	Questions    []SchoolQuestion
	Rolls, Gaps  []OpenThing
	Requests     []LeaveRequest
	MoreRequests ByClass
	Reviews      int

	Closed, Waiting int    // groups
	Changed         []Link // closed groups that differ from their revisions
	MaxPeople       int    // 0 unless a group has more, and so stays open
	AwaitsUpgrade   bool   // MaxPeople applies only until all nodes are upgraded

	Unfinished   bool   // the month's last school day has not ended
	NeedsReason  bool   // the form also stores revisions of Changed
	StoresAbsent bool   // the cluster is being upgraded, and would store each Unknown as Absent
	HasMoreOpen  bool   // more is unresolved than the form has shown, so nothing was closed
	Seq          uint64 // the last event that the page includes
	Asks         bool   // the form was sent without the confirmation that it needs, and nothing was closed
	TooLarge     bool   // the month is too large to download as one file
}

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

// MonthPapers contains one part of a month's sheets, for printing.
type MonthPapers struct {
	Inputs
	Month, Now, AsOf time.Time
	Path             string // of the month's end
	Warning          string // that check-ins may be missing from the attendance codes, or ""
	Sheets           []Paper
	Parts            PrintParts
	HasDrafts        bool
	Prints           bool // the page opens the browser's dialog
}

// HasDigest returns false, so that a phone shows the sheets themselves; see [Recap.HasDigest].
func (MonthPapers) HasDigest() bool { return false }
