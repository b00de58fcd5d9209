package page

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// A school chooses the first day on which attendance counts, attendance.Params.CountsFrom. For example, it may set up
// hadir from 1 July, and count from 14 July. This file converts that day into the notices that pages show.

// CountsField is the form field for the first day on which attendance counts.
const CountsField = "counts_from"

// CountingOn describes whether attendance counts on day. If it does not yet, the result contains the first day that
// counts, provided that the school has chosen it.
func CountingOn(p attendance.Params, day attendance.Day) ui.Counting {
	c := ui.Counting{NotYet: day < p.CountsFrom, Unset: p.CountsFrom == 0}
	if c.NotYet && p.CountsFrom != attendance.Undecided {
		c.From = p.CountsFrom.Time()
	}
	return c
}

// FirstCounted returns from when attendance counts. Its From is the chosen day, even if that day has passed.
func FirstCounted(p attendance.Params) ui.Counting { return CountingOn(p, 0) }

// CoverageView returns the notice for a report whose period begins before attendance counts. It returns the zero value
// if the report's numbers cover the whole period.
func CoverageView(c attendance.Coverage) ui.Counting {
	if !c.IsPartial() || c.IsEmpty() {
		return ui.Counting{NotYet: c.IsEmpty()}
	}
	return ui.Counting{NotYet: true, From: c.Since.Time()}
}

// NoteCounting returns the day from which a leave note affects attendance. NotYet is false if all of its days count.
func NoteCounting(tx *access.Scope, n attendance.Note) (ui.Counting, error) {
	from, err := register.NoteCountsFrom(tx, n)
	if err != nil {
		return ui.Counting{}, err
	}
	return CountingOn(attendance.Params{CountsFrom: from}, n.First), nil
}

// CountsText returns the first counted day as the value of a form field, or "" if no day is chosen.
func CountsText(p attendance.Params) string {
	if p.CountsFrom == 0 || p.CountsFrom == attendance.Undecided {
		return ""
	}
	return p.CountsFrom.String()
}
