package ui

import (
	"time"

	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Recap is the attendance report for a period. It has one sheet for each group: a table with a row for each member. The
// page shows either the sheets, or a list that links to them. Some fields are set only if it shows a single sheet.
type Recap struct {
	Inputs
	Downloads
	Now, AsOf time.Time
	View      string // days, totals or report_card
	Views     []Link // named by view
	GroupID   uint64 // 0 for all
	Period    string // in words
	Coverage  Counting
	Warning   string // warns that the attendance codes may not include all check-ins; "" for no warning

	// URLs; "" for none.
	Previous, Next, Index, All string
	Summary, Absentees         string // of the whole school
	Notes                      string // the file with the notes of the only sheet

	NoClass  bool // the user sees no group on these days
	TooLarge bool // the sheets are too large to download as one file

	List      []SheetSummary
	School    SchoolRecap // of the list; zero unless the list has the numbers of all classes
	Sheets    []Paper
	Parts     PrintParts
	Digest    *Digest // of the only sheet; nil if there are more
	Present   string  // URL of the up-to-date sheet, while a revision is shown
	Revisions []Revision
	Earlier   EarlierNotice // of the only sheet
	Close     Close         // of the only sheet
	MonthEnd  string        // URL of the page that closes all groups; "" unless the user may
}

// HasDigest reports whether a phone shows the digest in place of the sheets.
func (r Recap) HasDigest() bool { return r.Digest != nil }

// Paper is a table that gets a page of its own in print.
type Paper struct {
	sheet.Table
	Class string // CSS class
}

// SchoolRecap is the sum of all classes.
type SchoolRecap struct {
	Attendance
	Classes, Pupils, Days int
	HasUnknown            bool
}

// SheetSummary is a row of the list of sheets.
type SheetSummary struct {
	Attendance
	ID        uint64
	People    int
	IsClass   bool   // false for a group of staff
	NotTaken  string // the days that the totals leave out; "" for none
	Lacking   string // a sentence that warns of earlier days that a report card omits; "" for none
	Figures   string // URL of a list with the totals of this row, if it has none
	Revisions int
	Changed   bool // since the last revision
}

// Attendance contains the attendance totals of a person or a group.
type Attendance struct {
	Link
	Percent string // of the school days that were not missed; "" without one
	Totals  []Miss // Present, Late, Sick, Excused and Absent; only the last three on a report card
}

// Digest is the summary of a sheet. A phone shows its rows instead of the sheet.
type Digest struct {
	SheetSummary
	Status string
	Later  string // sentences that name the people whose attendance counts from a later day, or ""
	Roll   string // URL of the latest roll call that is not taken; "" unless the user may enter it

	Rows    []Attendance
	ByName  bool   // otherwise those who have missed most come first
	Reorder string // URL of the other order
}

// Revision is a stored copy of a closed month.
type Revision struct {
	Number                    uint32
	Href, Fingerprint, Reason string
	At                        time.Time
	Current                   bool
}

// Close is the form that closes the month of a group, which stores a Revision. The zero value shows nothing.
type Close struct {
	Action        string // URL; "" if there is nothing to close
	Unfinished    bool   // the month's last school day has not ended
	NeedsReason   bool   // the closed month has changed, so the form stores a further revision
	Asks          bool   // the form was sent without the confirmation that it needs, and nothing was closed
	MaxPeople     int    // the largest group that can be closed; 0 unless this group exceeds it
	AwaitsUpgrade bool   // MaxPeople applies only until all nodes are upgraded

	NotTaken     []OpenRoll
	StoresAbsent bool // the cluster is being upgraded, and would store each Unknown as Absent
}

// OpenRoll is a session whose roll call is not taken.
type OpenRoll struct {
	Day     time.Time
	Session uint8  // 0 unless it must be named
	Href    string // of its roll call; "" for none
}
