package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/ui"
)

const countsField = "counts_from"

// countingOn returns whether attendance counts on a day, and from when if it does not.
func countingOn(p attendance.Params, day attendance.Day) ui.Counting {
	c := ui.Counting{NotYet: day < p.CountsFrom, Unset: p.CountsFrom == 0}
	if c.NotYet && p.CountsFrom != attendance.Undecided {
		c.From = p.CountsFrom.Time()
	}
	return c
}

// countsText returns the day from which attendance counts as the form has it; "" unless it is a date.
func countsText(p attendance.Params) string {
	if p.CountsFrom == 0 || p.CountsFrom == attendance.Undecided {
		return ""
	}
	return p.CountsFrom.String()
}
