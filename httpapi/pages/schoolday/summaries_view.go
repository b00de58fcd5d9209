package schoolday

import (
	"strconv"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// RiskPupil is a pupil at risk on a counsellor's first page, or a row of reports.FindPupil. It links to the pupil's
// month.
type RiskPupil struct {
	ui.Link
	ID    uint64
	Class string
	// Summons is the URL of the letter that calls the guardians to school.
	Summons string
	Reasons []RiskReason
}

// RiskReason explains why a pupil is at risk. It contains the suffix of a text's key, and the values for that text.
type RiskReason struct {
	Key    string
	Values []any
}

// Miss is the number of days with one attendance code. Despite its name, it is also used for the code Present.
type Miss struct {
	Code ui.Code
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
	// PerMille is the same rate in thousandths, and LatePerMille is the part of it that was late.
	PerMille, LatePerMille int
	Totals                 []Miss
	// HasUnknown is set if some attendance codes are unknown. If all are, Attended is "".
	HasUnknown bool
}

// IsEmpty reports whether the week has no school.
func (w Week) IsEmpty() bool { return w.Attended == "" && !w.HasUnknown }

// WeekChart shows the attendance of each week, on an axis from 0 to 100 %.
type WeekChart struct {
	Weeks []Week
	// ShowsLate highlights the late days within each bar, instead of the latest bar.
	ShowsLate bool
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
	LateHeight                       string // "" unless the bar shows late days

	// HasValue and HasDate report whether there is room to label the bar with its rate, and with its date.
	HasValue, HasDate bool
	IsLatest          bool
}

// Date returns the label of the bar in a language, such as 4 Jan.
func (b Bar) Date(lang string) string { return ui.Lang(lang).Language().ShortDay(b.Monday) }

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
			Top: percent(100 - height), Height: percent(height), IsLatest: !c.ShowsLate && w.Monday.Equal(latest),
			HasValue: len(c.Weeks) <= labelledBars,
			HasDate:  (len(c.Weeks)-1-i)%step == 0,
		}
		if c.ShowsLate && w.LatePerMille > 0 {
			bars[i].LateHeight = percent(float64(w.LatePerMille) / 10)
		}
	}
	return bars
}
