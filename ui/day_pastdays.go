package ui

import (
	"net/url"
	"time"
)

// PastQuestion is the page that asks for confirmation before a change alters the attendance of past days, as when a
// pupil joins a class from an earlier date.
type PastQuestion struct {
	Past          PastChanges
	Entered       Dates // in the form that was sent; zero for none
	Action, Back  string
	Fields        url.Values // of the form that was sent, without its password
	NeedsPassword bool       // the form contained a password, which must be typed again
}

// PastChanges lists what a change alters before today.
type PastChanges struct {
	People    []PastDays     // for a change of membership
	More      ByClass        // the people without a row
	School    PastSchoolDays // for any other change
	Since     string         // date of the first day that changes
	Closed    []ChangedMonth
	FirstOpen time.Time // the day after the last of the closed months
}

// PastSchoolDays counts the school days on which attendance codes or minutes change.
type PastSchoolDays struct {
	Dates
	Days, Recorded, People int
}

// PastDays counts the school days of one person that change.
type PastDays struct {
	Dates
	Name, Login           string
	Added, Removed, Moved int
	Leaves, Joins         []string // names of groups
}

// ChangedMonth is a closed month whose reports would change.
type ChangedMonth struct {
	Field  string // name of its checkbox
	Month  time.Time
	Groups []string
}

// Leaving is the form that deactivates a person, or activates the person again.
type Leaving struct {
	Day         string    // value of its date field
	AbsentSince time.Time // first day of the person's present absence; zero for none
	Former      []Choice  // groups that a deactivated person can rejoin
}
