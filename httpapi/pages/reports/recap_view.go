package reports

import (
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// Recap is the attendance report for a period. It has one sheet for each group: a table with a row for each member. The
// page shows either the sheets, or a list that links to them. Some fields are set only if it shows a single sheet.
//
// When a month is over, the school closes it. That stores a revision: a fixed copy of the group's sheet.
type Recap struct {
	ui.Inputs
	ui.Downloads
	Now, AsOf time.Time
	View      string // days, totals or report_card
	// Views links to each view. The name of a link is a value of View.
	Views   []ui.Link
	GroupID uint64 // 0 for all
	// Period is the period as the page writes it.
	Period string
	// Coverage says from which day the numbers count, if they do not cover the whole period.
	Coverage ui.Counting
	Warning  string // warns that the attendance codes may not include all check-ins; "" for no warning

	// These are URLs; "" for none. Previous and Next lead to the adjacent periods, Index to the list of sheets, and All
	// to the page with all sheets.
	Previous, Next, Index, All string
	// Summary and Absentees lead to the summary and to the list of absentees of the whole school.
	Summary, Absentees string
	// Pupils leads to the table of the same pupils.
	Pupils string
	// Notes leads to a file with the entries of leave, if the page shows a single sheet.
	Notes string

	NoClass  bool // the user sees no group on these days
	TooLarge bool // the sheets are too large to download as one file

	List []schoolday.SheetSummary
	// Clubs links the meetings of the clubs, which have no sheet of school days.
	Clubs []ui.Link
	// School is the sum of List. It is zero unless List has the numbers of all classes.
	School SchoolRecap
	Sheets Papers
	Parts  ui.PrintParts
	// Digest summarizes the sheet for a phone. It is nil unless the page shows a single sheet.
	Digest    *schoolday.Digest
	Present   string // URL of the up-to-date sheet, while a revision is shown
	Revisions []Revision
	Renewal   Renewal
	IsLocked  bool // the month is closed, and the user is no administrator
	// Earlier and Close are set only if the page shows a single sheet.
	Earlier EarlierNotice
	Close   Close
	// MonthEnd is the URL of the page that closes the month for all groups. It is "" unless the user may do that.
	MonthEnd string
}

// AdjustFrame implements [ui.FramedPage].
func (Recap) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(true) }

// HasDigest reports whether a phone shows the digest in place of the sheets.
func (r Recap) HasDigest() bool { return r.Digest != nil }

// Papers contains the tables that a page prints.
type Papers []Paper

// LackSigner reports whether a table has a place to sign without a name. That happens if, for example, the class had no
// homeroom teacher on the last day of the period.
func (all Papers) LackSigner() bool {
	return slices.ContainsFunc(all, func(p Paper) bool {
		return slices.ContainsFunc(p.Signatures, func(s sheet.Signature) bool { return s.Name == "" })
	})
}

// Paper is a table that gets a page of its own in print.
type Paper struct {
	sheet.Table
	Class string // CSS class
}

// SchoolRecap is the sum of all classes.
type SchoolRecap struct {
	schoolday.Attendance
	Classes, Pupils, Days int
	HasUnknown            bool
}

// Revision is a stored copy of a closed month.
type Revision struct {
	Number                    uint32
	Href, Fingerprint, Reason string
	At                        time.Time
	Author                    string   // "" if unknown
	Changes                   []string // the differences from the previous revision
	// Current reports whether the page shows this revision, and IsSuperseded whether a later revision exists.
	Current, IsSuperseded bool
}

// RenewalID is the value of the field form in a [Renewal].
const RenewalID = "renewal"

// Renewal is the form that stores a Revision with today's names. The zero value shows nothing.
type Renewal struct {
	Action         string   // URL
	People, Groups []string // each has a former and a present name
	HasLetterhead  bool     // the letterhead has changed
}

// HasNames reports whether more than the names of groups has changed.
func (r Renewal) HasNames() bool { return len(r.People) > 0 || r.HasLetterhead }

// GroupList returns Groups as one line.
func (r Renewal) GroupList() string { return strings.Join(r.Groups, ", ") }

// Close is the form that closes the month of a group, which stores a Revision. The zero value shows nothing.
type Close struct {
	Action      string // URL; "" if there is nothing to close
	Unfinished  bool   // the month's last school day has not ended
	NeedsReason bool   // the closed month has changed, so the form stores a further revision
	Asks        bool   // the form was sent without the confirmation that it needs, and nothing was closed
	MaxPeople   int    // the largest group that can be closed; 0 unless this group exceeds it

	NotTaken []OpenRoll
	Hours    []OpenHours
}

// OpenRoll is a session (a part of a school day, such as the morning) whose roll call is not taken.
type OpenRoll struct {
	Day time.Time
	// Session is the number of the session. It is 0 unless the page must name the session.
	Session uint8
	// Href is the URL of the roll call, or "".
	Href string
}
