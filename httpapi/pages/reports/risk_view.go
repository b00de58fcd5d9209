package reports

import (
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// ReportProgress is shown in place of PupilTable or Weeks while a large school's past days are computed.
type ReportProgress struct {
	ui.Progress
	IsWeeks bool
}

// Weeks shows the attendance of a school and its classes by week.
type Weeks struct {
	ui.Inputs
	ui.Dates
	Classes []ui.Choice
	Class   string // name of the selection of classes
	Pupils  string // URL of the table of the same pupils
	// Warning warns that the numbers may not include all check-ins. It is "" for no warning.
	Warning  string
	NotTaken string // the sentence with the days that the numbers leave out, or ""
	Counting ui.Counting
	// Coverage contains the first day that the numbers count, if they do not cover the whole period.
	Coverage ui.Counting

	// Attended is the attendance rate in percent. It is "" if the period has no school day.
	Attended string
	Chart    schoolday.WeekChart
	ByClass  []ClassWeeks // the lowest share first
	Partial  bool         // days are missing that the user may not see
}

// AdjustFrame implements [ui.FramedPage].
func (Weeks) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(true) }

// ClassWeeks is a row of Weeks.
type ClassWeeks struct {
	ui.Link
	// Attended and Latest are attendance rates in percent: over all weeks, and in the last week.
	Attended, Latest string
	// Missed is the share of missed days, in thousandths.
	Missed int
}

// FindPupil is the search for a pupil.
type FindPupil struct {
	Query  string
	Pupils []schoolday.RiskPupil
	More   bool
}

// Limits is the page that sets the limits at which a pupil counts as at risk.
type Limits struct {
	ui.Inputs
	// Fields contains the names of the form fields, one for each limit.
	Fields []string
}
