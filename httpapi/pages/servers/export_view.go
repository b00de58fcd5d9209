package servers

import (
	"time"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/ui"
)

// Export shows the state of the SQL exports, which copy the cluster's events to a MySQL or SQLite database.
type Export struct {
	ui.Inputs
	Targets  []Target
	Report   *report.Verification // result of the last action, if it was a comparison
	Compared report.Status        // the database of Report, with only Target and Node
}

// DifferentDays returns the dates on which the report has found a difference.
func (e Export) DifferentDays() (dates []string) {
	for _, day := range e.Report.Days {
		if !day.Equal() {
			dates = append(dates, day.Date)
		}
	}
	return dates
}

// Target is one database, as the node that knows it best sees it.
type Target struct {
	report.Status
	// IsWorking reports whether Node writes to the database, or sees that another node keeps it up to date.
	IsWorking bool
	Since     time.Time     // start of the outage, in the school's time zone
	Outage    time.Duration // its length so far
}

// Decides reports whether an administrator has to decide how the export continues. That is the case if the database
// needs events that the cluster has pruned (Gap), or contains another history than the cluster (Ahead).
func (t Target) Decides() bool {
	return t.LastError != nil && (t.LastError.Reason == report.Gap || t.LastError.Reason == report.Ahead)
}
