package ui

import (
	"strconv"
	"time"
)

// Survey is the header of a report about some classes and a period, with the form that selects them.
type Survey struct {
	Inputs
	Dates
	Tabs    Tabs
	Classes []Choice
	Class   string // name of the selected class, or of the only one; "" for all
	// Warning warns that the numbers may not include all check-ins. It is "" for no warning.
	Warning  string
	NotTaken string // the sentence with the days that the numbers leave out, or ""
	Counting Counting
	// Coverage says from which day the numbers count, if they do not cover the whole period.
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
	// Order is the chosen sort order, and Orders lists the possible ones.
	Order  string
	Orders []string
	// All reports whether the list also contains the pupils who are not at risk.
	All bool
	// Count is the number of pupils at risk, and Enrolled the number of all pupils.
	Count, Enrolled int
	// Limits contains the school's limits, named by their form fields. A limit of 0 is off.
	Limits        []Tally
	Pupils        []RiskPupil
	OftenSick     []SickPupil
	MoreOftenSick ByClass

	// Start and Next are the URLs of the list's first and next page. Each may be "".
	Start, Next string
}

// RiskPupil is a row of AtRisk or FindPupil. Its link leads to the pupil's month.
type RiskPupil struct {
	Link
	ID    uint64
	Class string
	// Left reports whether the pupil has left.
	Left bool
	// Summons is the URL of the letter that calls the guardians to school, or "".
	Summons string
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

// Miss is the number of days with one attendance code. Despite its name, it is also used for the code Present.
type Miss struct {
	Code Code
	// Days is the number as the page writes it.
	Days string
	// None reports whether the number is 0.
	None bool
}

// Week is a bar of a WeekChart.
type Week struct {
	Monday time.Time
	// Attended is the attendance rate in percent. It is "" for a week without school.
	Attended string
	// PerMille is the same rate in thousandths.
	PerMille int
	Totals   []Miss
	// HasUnknown is set if some attendance codes are unknown. If all are, Attended is "".
	HasUnknown bool
}

// IsEmpty reports whether the week has no school.
func (w Week) IsEmpty() bool { return w.Attended == "" && !w.HasUnknown }

// WeekChart shows the attendance of each week, on an axis from 0 to 100 %.
type WeekChart struct {
	Weeks []Week
	// IsCompact omits the labels of the bars. Only the axis keeps its labels.
	IsCompact bool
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

	// HasValue and HasDate report whether there is room to label the bar with its rate, and with its date.
	HasValue, HasDate bool
	IsLatest          bool
}

// Date returns the label of the bar in a language, such as 4 Jan.
func (b Bar) Date(lang string) string { return Lang(lang).language().ShortDay(b.Monday) }

// A phone has room for the values of labelledBars bars, and for maxDates dates.
const labelledBars, maxDates = 6, 4

// Bars lays out the weeks. A few weeks leave some places empty, so that their bars stay narrow.
func (c WeekChart) Bars() []Bar {
	percent := func(x float64) string { return strconv.FormatFloat(x, 'f', 1, 64) + "%" }
	// Each week gets an equal place, of which its bar fills the middle 60 %.
	place := 100 / float64(max(len(c.Weeks), labelledBars))
	// Every step-th bar gets a date, counted back from the last bar, so that at most maxDates are shown.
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
	// Attended is the attendance rate in percent. It is "" if the period has no school day.
	Attended string
	Chart    WeekChart
	ByClass  []ClassWeeks // the lowest share first
	Partial  bool         // days are missing that the user may not see
}

// ClassWeeks is a row of Weeks.
type ClassWeeks struct {
	Link
	// Attended and Latest are attendance rates in percent: over all weeks, and in the last week.
	Attended, Latest string
	// Missed is the share of missed days, in thousandths.
	Missed int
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
	// Fields contains the names of the form fields, one for each limit.
	Fields []string
}
