package ui

import (
	"slices"
	"time"
)

// Night is a session (a period of school or work) in progress that belongs to another day than today, such as
// yesterday's night shift at 02:00.
type Night struct {
	Day        time.Time
	Start, End time.Time
	Groups     []string // empty on a page of one group
}

// Card shows a group's attendance, with one cell for each member.
type Card struct {
	Count
	ID    uint64
	Name  string
	Cells []Code
	// Start is the start of the session. It is zero unless some members' session has yet to open.
	Start time.Time
	// IsClass is false for a department.
	IsClass bool
	// IsUntaken shows "not taken" instead of the counts.
	IsUntaken bool
	// Packed sends the cells as one attribute, for JavaScript to expand. Parsing 1 500 elements takes half a frame.
	Packed bool
	// IsSample marks a card of the page of components. Its group may not exist.
	IsSample bool
}

// StartsLater reports whether the group has nothing to show but the start of its session.
func (c Card) StartsLater() bool { return c.Later > 0 && c.Missing() == 0 && c.Arrived() == 0 }

// Dashboard is the page with today's attendance of the whole school.
type Dashboard struct {
	Inputs
	Live
	Summary
	Classes []Card // most missing first
	Others  []Card // departments
	Staff   StaffToday
	Rows    []Row // newest first

	// Disputed lists the pupils about whom two teachers disagree.
	Disputed []Link
	// ToDecide lists the requests for leave that wait for the user's decision.
	ToDecide []LeaveRequest
	// WithTeachers lists the pupils' requests that wait for the decision of another user.
	WithTeachers []LeaveRequest
	Untaken      UntakenClasses

	// MoreToDecide and MoreWithTeachers name the people whose requests have no row in those lists.
	MoreToDecide, MoreWithTeachers ByClass

	// AtRisk is the number of pupils whose absences or late arrivals have reached a limit, and Trend is the attendance
	// by week. They are set only for a user who sees all pupils on any day, and a live refresh omits them.
	AtRisk int
	Trend  WeekChart
	// Own is the principal's own attendance. The dashboard is the principal's first page.
	Own OwnDay

	// Decisions lists the principal's own requests for leave that were decided recently.
	Decisions []LeaveRequest

	RiskProgress *Progress // nil once AtRisk and Trend are known

	// MonthEnd links to the page that closes a month. It may be nil, and a live refresh omits it.
	MonthEnd *MonthCard
	// Changed lists the closed (finalized) months that have changed after closing. A live refresh omits them.
	Changed ChangedMonths

	// UntakenStaff lists the staff roll calls of the last days that are not taken, the latest first.
	UntakenStaff []Untaken

	Calendar  CalendarToday
	IsClosed  bool // the calendar's day off applies to all classes, and replaces the summary
	SetsHours bool // the user may change today's hours

	OmitsCells bool // the school is too large for a cell for each person
	OnDuty     bool // the user sees the whole school because of a duty, such as the front desk
	// Scheduled reports whether the school has a schedule.
	Scheduled bool
}

// Legend returns the attendance codes that the legend adds if a cell can have them: NotYet (has not come yet) and
// Unknown (attendance was not taken).
func (d Dashboard) Legend() (codes []Code) {
	if d.Rolls == nil || d.NotYet > 0 {
		codes = append(codes, NotYet)
	}
	if d.Unknown > 0 {
		codes = append(codes, Unknown)
	}
	return codes
}

// Summary contains the counts of all classes together.
type Summary struct {
	Count
	Share Share
	// Rolls shows the progress of the roll calls. It is nil in a school whose pupils check in at a gate.
	Rolls *Rolls
	IsOff bool // the day has no school
}

// Chips returns the non-zero counts that link to a list of people: one for each attendance code, and then the requests
// for leave, the people who have left, and those who came on a day off.
func (s Summary) Chips() []Tally {
	apart := []Tally{{"requests", s.Requests}, {"left", s.Left}, s.visitors()}
	return append(s.Only(partOrder...), slices.DeleteFunc(apart, func(t Tally) bool { return t.Count == 0 })...)
}

// StaffToday shows today's attendance of teachers and other staff.
type StaffToday struct {
	Count
	Share
	// Notable lists the people who are expected today and are not present on time, the most urgent first.
	Notable []StaffMember
	// More names those of them who have no row.
	More ByClass
}

// StaffMember is a row of StaffToday.
type StaffMember struct {
	Member
	// Href is the URL of the person's day.
	Href string
	// Reason is the reason for the person's leave, as the API names it, or "".
	Reason string
}
