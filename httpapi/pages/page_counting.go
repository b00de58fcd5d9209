package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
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

// firstCounted returns from when attendance counts. Its From is the chosen day, even if that day has passed.
func firstCounted(p attendance.Params) ui.Counting { return countingOn(p, 0) }

// uiCoverage returns the day from which a page's numbers count. It returns the zero value if they cover the whole
// period.
func uiCoverage(c attendance.Coverage) ui.Counting {
	if !c.IsPartial() || c.IsEmpty() {
		return ui.Counting{NotYet: c.IsEmpty()}
	}
	return ui.Counting{NotYet: true, From: c.Since.Time()}
}

// noteCounting returns from when a note counts. NotYet is false if all of its days count.
func noteCounting(tx *access.Scope, n attendance.Note) (ui.Counting, error) {
	from, err := register.NoteCountsFrom(tx.ReadTx, n)
	if err != nil {
		return ui.Counting{}, err
	}
	return countingOn(attendance.Params{CountsFrom: from}, n.First), nil
}

// savedAs returns the confirmation to show after a form that has saved a note. It warns if some of the note's days
// cannot count.
func savedAs(done string, n ui.Note) string {
	if (done == "note_saved" || done == "note_end_saved") && n.Counting.NotYet {
		return "note_uncounted"
	}
	return done
}

// countsText returns the day from which attendance counts as the form has it; "" unless it is a date.
func countsText(p attendance.Params) string {
	if p.CountsFrom == 0 || p.CountsFrom == attendance.Undecided {
		return ""
	}
	return p.CountsFrom.String()
}
