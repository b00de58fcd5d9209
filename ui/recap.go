package ui

import (
	"time"

	"hadir/school/reports/sheet"
)

// Recap shows sheets or, in their place, a list of them.
type Recap struct {
	Inputs
	Downloads
	Now, AsOf time.Time
	View      string // days, totals or report_card
	Views     []Link // named by view
	GroupID   uint64 // 0 for all
	Month     time.Time
	Warning   string // that check-ins may be missing from the letters, or ""

	// URLs; "" for none.
	Previous, Next, Index, All string

	NoClass  bool // the user sees no group on these days
	TooLarge bool // for files, and for all sheets on one page

	List      []SheetSummary
	Sheets    []sheet.Table
	Present   string // URL of the present letters, while a revision is selected
	Revisions []Revision
	Close     Close
}

// SheetSummary is a row of the list of sheets.
type SheetSummary struct {
	Link
	ID              uint64
	People, Percent int
	Absences, Days  string // of all people
	NotTaken        string // the days that the figures leave out; "" for none
	Figures         string // URL of a list with the figures of this row, if it has none
	Revisions       int
	Changed         bool // since the last revision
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
