package overview

import (
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Dashboard is the page with today's attendance of the whole school.
type Dashboard struct {
	ui.Inputs
	ui.Live
	schoolday.Summary
	Classes []ui.Card // most missing first
	Others  []ui.Card // departments
	Staff   schoolday.StaffToday
	Rows    []checkins.Row // newest first

	// Disputed lists the pupils about whom two teachers disagree.
	Disputed []ui.Link
	// ToDecide lists the requests for leave that wait for the user's decision.
	ToDecide []leave.LeaveRequest
	// WithTeachers lists the pupils' requests that wait for the decision of another user.
	WithTeachers []leave.LeaveRequest
	Untaken      rollcall.UntakenClasses

	// MoreToDecide and MoreWithTeachers name the people whose requests have no row in those lists.
	MoreToDecide, MoreWithTeachers ui.ByClass

	// AtRisk is the number of pupils whose absences or late arrivals have reached a limit, and Trend is the attendance
	// by week. They are set only for a user who sees all pupils on any day, and a live refresh omits them.
	AtRisk int
	Trend  schoolday.WeekChart
	// Own is the principal's own attendance. The dashboard is the principal's first page.
	Own checkins.OwnDay

	// Decisions lists the principal's own requests for leave that were decided recently.
	Decisions []leave.LeaveRequest

	RiskProgress *ui.Progress // nil once AtRisk and Trend are known

	// MonthEnd links to the page that closes a month. It may be nil, and a live refresh omits it.
	MonthEnd *MonthCard
	// Changed lists the closed (finalized) months that have changed after closing. A live refresh omits them.
	Changed ChangedMonths

	// UntakenStaff lists the staff roll calls of the last days that are not taken, the latest first.
	UntakenStaff []ui.Untaken

	Calendar  schoolday.CalendarToday
	IsClosed  bool // the calendar's day off applies to all classes, and replaces the summary
	SetsHours bool // the user may change today's hours

	OmitsCells bool // the school is too large for a cell for each person
	OnDuty     bool // the user sees the whole school because of a duty, such as the front desk
	// Scheduled reports whether the school has a schedule.
	Scheduled bool
}

// Legend returns the attendance codes that the legend adds if a cell can have them: NotYet (has not come yet) and
// Unknown (attendance was not taken).
func (d Dashboard) Legend() (codes []ui.Code) {
	if d.Rolls == nil || d.NotYet > 0 {
		codes = append(codes, ui.NotYet)
	}
	if d.Unknown > 0 {
		codes = append(codes, ui.Unknown)
	}
	return codes
}
