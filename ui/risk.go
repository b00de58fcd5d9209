package ui

import "time"

// Survey is the head of a page about classes and a period, with the form that selects them.
type Survey struct {
	Inputs
	Dates
	Tabs     Tabs
	Classes  []Choice
	Class    string // name of the selected class, or of the only one; "" for all
	Warning  string // that check-ins may be missing from the figures, or ""
	NotTaken string // the sentence with the days that the figures leave out, or ""
	Counting Counting
}

// AtRisk lists the pupils who have reached a limit.
type AtRisk struct {
	Survey
	Downloads
	Order           string
	Orders          []string
	All             bool // the list also has the other pupils
	Count, Enrolled int  // pupils at risk, of all pupils
	Limits          []Tally
	Pupils          []RiskPupil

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

// RiskReason is the end of the key of a text, with its values.
type RiskReason struct {
	Key    string
	Values []any
}

// Miss is the number of days with a letter.
type Miss struct {
	Code Code
	Days string
	None bool
}

// WholeWeek is the share of all school days of a week.
const WholeWeek = 10_000

// Week is a bar of a WeekChart.
type Week struct {
	Monday   time.Time
	Attended string // in percent; "" for a week without school
	Totals   []Miss
	// HasUnknown is set if some letters are unknown. If all are, Attended is "".
	HasUnknown bool

	Absent, Leave, Late int // shares of WholeWeek
}

// Missed returns the share of the days with S, I or A.
func (w Week) Missed() int { return w.Absent + w.Leave }

// WeekChart has one bar for each week.
type WeekChart struct {
	Weeks    []Week
	Max      int // share at the top of the chart
	WithLate bool
}

// NewWeekChart returns a chart of missed days. Its top is a multiple of 5 %.
func NewWeekChart(weeks []Week) WeekChart {
	const step = WholeWeek / 20
	c := WeekChart{Weeks: weeks, Max: step}
	for _, w := range weeks {
		c.Max = max(c.Max, (w.Missed()+step-1)/step*step)
	}
	return c
}

// Width returns the number of places for bars. A few weeks leave some empty, so that their bars stay narrow.
func (c WeekChart) Width() int { return max(len(c.Weeks), 8) }

// Percent returns Max in percent.
func (c WeekChart) Percent() int { return 100 * c.Max / WholeWeek }

// Latest returns the last week with school; zero for none.
func (c WeekChart) Latest() (latest Week) {
	for _, w := range c.Weeks {
		if w.Attended != "" {
			latest = w
		}
	}
	return latest
}

// AxisMonth is the name of a month under the first week that begins in it.
type AxisMonth struct {
	Monday  time.Time
	Percent int // of the width of the chart
}

// Name returns the first letters of the month in a language.
func (m AxisMonth) Name(lang string) string { return Lang(lang).shortMonth(m.Monday) }

// Months returns the labels of the chart. A month with only the first or the last bar has no room for one.
func (c WeekChart) Months() (all []AxisMonth) {
	for i := 0; i < min(len(c.Weeks), c.Width()-1); i++ {
		monday := c.Weeks[i].Monday
		if monday.Day() <= 7 || i == 0 && (len(c.Weeks) == 1 || monday.AddDate(0, 0, 7).Month() == monday.Month()) {
			all = append(all, AxisMonth{monday, 100 * i / c.Width()})
		}
	}
	return all
}

// Weeks shows the attendance of a school and its classes by week.
type Weeks struct {
	Survey
	Attended string // in percent; "" without a school day
	Chart    WeekChart
	ByClass  []ClassWeeks
	Partial  bool // days are missing that the user may not see
}

// ClassWeeks is a row of Weeks.
type ClassWeeks struct {
	Link
	Attended string
	Chart    WeekChart
}

// FindPupil is the search for a pupil.
type FindPupil struct {
	Tabs   Tabs
	Query  string
	Pupils []RiskPupil
	More   bool
}

// Limits is the page that sets the limits of risk.
type Limits struct {
	Inputs
	Fields []string
}
