package ui

import (
	"strconv"
	"time"
)

// Survey is the header of a report about some classes and a period, with the form that selects them.
type Survey struct {
	Inputs
	Dates
	Tabs     Tabs
	Classes  []Choice
	Class    string // name of the selected class, or of the only one; "" for all
	Warning  string // that check-ins may be missing from the numbers, or ""
	NotTaken string // the sentence with the days that the numbers leave out, or ""
	Counting Counting
	Coverage Counting
}

// ReportProgress is shown in place of AtRisk or Weeks while a large school's past days are computed.
type ReportProgress struct {
	Progress
	IsWeeks bool
}

// AtRisk lists the pupils who need attention, because their absences or late arrivals have reached a limit.
type AtRisk struct {
	Survey
	Downloads
	Order           string
	Orders          []string
	All             bool // the list also has the other pupils
	Count, Enrolled int  // pupils at risk, of all pupils
	Limits          []Tally
	Pupils          []RiskPupil
	OftenSick       []SickPupil
	MoreOftenSick   ByClass

	// URLs; "" for none.
	Start, Next string
}

// RiskPupil is a row of AtRisk or FindPupil. Its link leads to the pupil's month.
type RiskPupil struct {
	Link
	ID      uint64
	Class   string
	Left    bool
	Summons string // URL; "" for none
	Contact *ContactButton
	Reasons []RiskReason
	Totals  []Miss
	Chart   WeekChart
}

// SickPupil is a pupil who is often ill. Its link leads to the pupil's month.
type SickPupil struct {
	Link
	ID       uint64
	Class    string
	Sick, Of string // the sick days, and all school days
}

// RiskReason explains why a pupil is at risk. It contains the suffix of a text's key, and the values for that text.
type RiskReason struct {
	Key    string
	Values []any
}

// Miss is the number of days with one attendance code.
type Miss struct {
	Code Code
	Days string
	None bool
}

// Week is a bar of a WeekChart.
type Week struct {
	Monday   time.Time
	Attended string // in percent; "" for a week without school
	PerMille int    // the same share
	Totals   []Miss
	// HasUnknown is set if some attendance codes are unknown. If all are, Attended is "".
	HasUnknown bool
}

// IsEmpty reports whether the week has no school.
func (w Week) IsEmpty() bool { return w.Attended == "" && !w.HasUnknown }

// WeekChart shows the attendance of each week, on an axis from 0 to 100 %.
type WeekChart struct {
	Weeks     []Week
	IsCompact bool // it has no labels but those of the axis
}

// Latest returns the last week with a known share; zero for none.
func (c WeekChart) Latest() (latest Week) {
	for _, w := range c.Weeks {
		if w.Attended != "" {
			latest = w
		}
	}
	return latest
}

// Bar is a week with its place in a chart. Its lengths are percentages of the chart.
type Bar struct {
	Week
	Left, Middle, Width, Top, Height string

	HasValue, HasDate bool // there is room for that label
	IsLatest          bool
}

// Date returns the label of the bar in a language, such as 4 Jan.
func (b Bar) Date(lang string) string { return Lang(lang).language().ShortDay(b.Monday) }

// A phone has room for the values of labelledBars bars, and for maxDates dates.
const labelledBars, maxDates = 6, 4

// Bars lays out the weeks. A few weeks leave some places empty, so that their bars stay narrow.
func (c WeekChart) Bars() []Bar {
	percent := func(x float64) string { return strconv.FormatFloat(x, 'f', 1, 64) + "%" }
	place := 100 / float64(max(len(c.Weeks), labelledBars))
	step := (max(len(c.Weeks), labelledBars) + maxDates - 1) / maxDates
	latest := c.Latest().Monday

	bars := make([]Bar, len(c.Weeks))
	for i, w := range c.Weeks {
		middle, height := place*(float64(i)+0.5), float64(w.PerMille)/10
		bars[i] = Bar{
			Week: w, Left: percent(middle - 0.3*place), Middle: percent(middle), Width: percent(0.6 * place),
			Top: percent(100 - height), Height: percent(height), IsLatest: w.Monday.Equal(latest),
			HasValue: !c.IsCompact && len(c.Weeks) <= labelledBars,
			HasDate:  !c.IsCompact && (len(c.Weeks)-1-i)%step == 0,
		}
	}
	return bars
}

// Weeks shows the attendance of a school and its classes by week.
type Weeks struct {
	Survey
	Attended string // in percent; "" without a school day
	Chart    WeekChart
	ByClass  []ClassWeeks // the lowest share first
	Partial  bool         // days are missing that the user may not see
}

// ClassWeeks is a row of Weeks.
type ClassWeeks struct {
	Link
	Attended, Latest string // in percent: of all weeks, and of the last one
	Missed           int    // per mille
}

// FindPupil is the search for a pupil.
type FindPupil struct {
	Tabs   Tabs
	Query  string
	Pupils []RiskPupil
	More   bool
}

// Limits is the page that sets the limits at which a pupil counts as at risk.
type Limits struct {
	Inputs
	Fields []string
}
