package ui

import (
	"time"

	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Recap shows sheets or, in their place, a list of them.
type Recap struct {
	Inputs
	Downloads
	Now, AsOf time.Time
	View      string // days, totals or report_card
	Views     []Link // named by view
	GroupID   uint64 // 0 for all
	Period    string // in words
	Warning   string // that check-ins may be missing from the letters, or ""

	// URLs; "" for none.
	Previous, Next, Index, All string

	NoClass  bool // the user sees no group on these days
	TooLarge bool // for files, and for all sheets on one page

	List      []SheetSummary
	Sheets    []sheet.Table
	Digest    *Digest // of the only sheet; nil if there are more
	Present   string  // URL of the present letters, while a revision is selected
	Revisions []Revision
	Close     Close
}

// SheetSummary is a row of the list of sheets.
type SheetSummary struct {
	Attendance
	ID        uint64
	People    int
	NotTaken  string // the days that the figures leave out; "" for none
	Figures   string // URL of a list with the figures of this row, if it has none
	Revisions int
	Changed   bool // since the last revision
}

// Attendance has the totals of a person or a group.
type Attendance struct {
	Link
	Percent string // of the school days that were not missed; "" without one
	Totals  []Miss // H, T, S, I and A
}

// Digest is a sheet in short. A phone shows its rows in place of the sheet.
type Digest struct {
	SheetSummary
	Status string
	Roll   string // URL of the latest roll that is not taken; "" unless the user may enter it

	Rows    []Attendance
	ByName  bool   // otherwise those who have missed most come first
	Reorder string // URL of the other order
}

// Revision is a stored state of a month.
type Revision struct {
	Number                    uint32
	Href, Fingerprint, Reason string
	At                        time.Time
	Current                   bool
}

// Close is the form that closes a month. The zero value shows nothing.
type Close struct {
	Action        string // URL; "" if there is nothing to close
	Unfinished    bool
	NeedsReason   bool
	MayNeedReason bool // some sheets were not compared with their revisions
	Asks          bool // the form was sent without the confirmation that it needs, and nothing was closed
	MaxPeople     int  // 0 unless a group has more

	NotTaken     []OpenRolls
	StoresAbsent bool // the cluster is being upgraded, and would store each "?" as A
}

// OpenRolls has the sessions of a group that are not taken.
type OpenRolls struct {
	Name     string
	Sessions []OpenRoll
}

// OpenRoll is a session that is not taken.
type OpenRoll struct {
	Day     time.Time
	Session uint8  // 0 unless it must be named
	Href    string // of its roll call; "" for none
}
