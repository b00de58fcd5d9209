package admin

import (
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
)

// BellChart shows the lesson periods of each day as bars on one time axis. It has no rows if lesson attendance is off.
type BellChart struct {
	Rows []BellRow
	// axis is the time that the chart covers. It begins and ends at a whole hour.
	axis schoolday.Extent
}

// BellRow contains the periods of a weekday, or of the days for which the calendar sets special hours (IsSpecial).
type BellRow struct {
	Weekday   int // 0 is Monday
	IsSpecial bool
	Periods   []BellPeriod
}

// BellPeriod is the time between two bells.
type BellPeriod struct {
	schoolday.Extent
	Number uint8
}

// Extent returns the time from the first bell to the last. The row must have a period.
func (r BellRow) Extent() schoolday.Extent {
	return schoolday.Extent{Start: r.Periods[0].Start, End: r.Periods[len(r.Periods)-1].End}
}

// NewBellChart returns the chart of some rows.
func NewBellChart(rows []BellRow) BellChart {
	var bells []time.Time
	for _, row := range rows {
		for _, p := range row.Periods {
			bells = append(bells, p.Start, p.End)
		}
	}
	if len(bells) == 0 {
		return BellChart{}
	}

	first, last := slices.MinFunc(bells, time.Time.Compare), slices.MaxFunc(bells, time.Time.Compare)
	// Round the first bell down and the last bell up to a whole hour.
	return BellChart{
		rows, schoolday.Extent{
			Start: first.Truncate(time.Hour), End: last.Add(time.Hour - time.Minute).Truncate(time.Hour),
		},
	}
}

// maxBellTicks is the number of labels that fit on the axis on a phone.
const maxBellTicks = 5

// Ticks returns the hours that the axis names.
func (c BellChart) Ticks() (ticks []time.Time) {
	// The step is the fewest whole hours that yield at most maxBellTicks labels.
	step := (c.axis.End.Sub(c.axis.Start)/time.Hour/maxBellTicks + 1) * time.Hour
	for t := c.axis.Start; !t.After(c.axis.End); t = t.Add(step) {
		ticks = append(ticks, t)
	}
	return ticks
}

// X returns the position of a time on the axis, as a percentage.
func (c BellChart) X(t time.Time) string {
	return c.Width(schoolday.Extent{Start: c.axis.Start, End: t})
}

// Width returns the share of the axis that an interval takes, as a percentage.
func (c BellChart) Width(e schoolday.Extent) string {
	return fmt.Sprintf("%.1f%%", 100*e.End.Sub(e.Start).Minutes()/c.axis.End.Sub(c.axis.Start).Minutes())
}
