package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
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

// countsQuantity returns that day as a value in the list of changes.
func countsQuantity(p attendance.Params) ui.Quantity {
	if text := countsText(p); text != "" {
		return ui.Quantity{Value: text}
	}
	return ui.Quantity{Unit: attendance.FormatCountsFrom(p.CountsFrom)}
}

// countsFrom sets the day from which attendance counts, and returns the invalid fields. An empty field removes a date,
// and leaves an undecided school waiting.
func (f *form) countsFrom(p *attendance.Params) []invalid.Field {
	text := f.text(countsField)
	switch {
	case !f.values.Has(countsField) || text == countsText(*p):
	case text == "":
		p.CountsFrom = 0
	default:
		day, err := readDay(f.values, countsField)
		if err != nil {
			return []invalid.Field{invalid.New(countsField, invalid.NotDay)}
		}
		p.CountsFrom = day
	}
	return nil
}
