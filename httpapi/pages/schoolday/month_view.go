package schoolday

import (
	"strconv"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Month is a calendar with one person's attendance codes, such as present or sick.
type Month struct {
	First          time.Time
	Previous, Next string // URLs
	// Weeks has a cell for each day from Monday to Sunday. The cells outside the month are nil.
	Weeks  [][7]*MonthDay
	Totals []Total
	// Late is the sum of the minutes by which the person was late.
	Late int
}

// MonthDay is a cell of a Month.
type MonthDay struct {
	Date time.Time
	// Marks has the person's attendance in each session of the day, such as the morning and the afternoon. It is empty
	// for a person without a group, and for a future day.
	Marks   []ui.Member
	Href    string // "" for no link
	Current bool
}

// Total is the number of days with one attendance code, counted in half days.
type Total struct {
	Code   ui.Code
	Halves int
}

// Days returns the number, such as 2 or 1½.
func (t Total) Days() string {
	switch {
	case t.Halves%2 == 0:
		return strconv.Itoa(t.Halves / 2)
	case t.Halves == 1:
		return "½"
	}
	return strconv.Itoa(t.Halves/2) + "½"
}

// Semester summarizes a person's attendance in a semester.
type Semester struct {
	ui.Dates
	// Totals counts the days by attendance code. It omits the codes that no day has.
	Totals      []Total
	IsUncounted bool // no day of the semester counts
	IsCurrent   bool
	IsExtract   bool      // the user may see only some of the days
	Sheet       string    // URL of the sheet to print; "" on the pupil's own page, and for staff
	Chart       WeekChart // it has no weeks where Sheet is ""
}
