package schoolday

import (
	"net/url"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// PastQuestion is the page that asks for confirmation before a change alters the attendance of past days, as when a
// pupil joins a class from an earlier date.
type PastQuestion struct {
	Past PastChanges
	// Entered contains the dates that the user entered in the form. It is zero if the form had none.
	Entered ui.Dates
	// Action is the URL to which the confirmed form is sent, and Back is the URL for cancelling.
	Action, Back string
	// Fields contains the values of the form that was sent, without its password.
	Fields        url.Values
	NeedsPassword bool // the form contained a password, which must be typed again
}

// PastChanges lists what a change alters before today.
type PastChanges struct {
	// People is set for a change of group membership. It has a row for each person.
	People []PastDays
	More   ui.ByClass // the people without a row
	// School is set for any other change.
	School PastSchoolDays
	Since  string // date of the first day that changes
	// Closed lists the months whose reports are already final, and would change.
	Closed    []ChangedMonth
	FirstOpen time.Time // the day after the last of the closed months
}

// PastSchoolDays counts the school days on which attendance codes or minutes change.
type PastSchoolDays struct {
	ui.Dates
	// Days is the number of those days, and Recorded is how many of them have recorded attendance. People is the number
	// of people concerned.
	Days, Recorded, People int
}

// PastDays counts the school days of one person that change.
type PastDays struct {
	ui.Dates
	Name, Login string
	// Added, Removed and Moved count the school days that the person gains, loses, or spends in another group.
	Added, Removed, Moved int
	// Leaves and Joins name the groups that the person leaves and joins.
	Leaves, Joins []string
}

// ChangedMonth is a month whose reports are already final (closed), and would change.
type ChangedMonth struct {
	Field  string // name of its checkbox
	Month  time.Time
	Groups []string
}

// Leaving is the form that deactivates a person, or activates the person again.
type Leaving struct {
	Day         string      // value of its date field
	Planned     time.Time   // the saved last day; zero for none
	AbsentSince time.Time   // first day of the person's present absence; zero for none
	Former      []ui.Choice // groups that a deactivated person can rejoin

	Undo    ui.Undo   // takes back the latest departure
	Entered time.Time // when that departure was entered
}
