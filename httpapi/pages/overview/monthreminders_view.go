package overview

import (
	"strings"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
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
	ui.Link
	Month time.Time
	// NotTaken lists the days on which attendance was not taken, or is "".
	NotTaken string
	// Absent is the number of days of absence in the class.
	Absent schoolday.Miss
}
