package rollcall

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// The roll call of a group with more than page.MaxPerPart members is taken in parts, each with its own form. Saving a
// form makes no statement about the members who were not on it.

// chooseRollPart returns a roll call with only the rows of the chosen part, and the links to all parts. A form that is
// shown again keeps every row that it has sent, even if the parts have changed since it was opened.
func chooseRollPart(
	call register.RollCall, choice page.PartChoice, sent register.Answers,
) (register.RollCall, ui.PrintParts) {
	if len(call.Rows) <= page.MaxPerPart {
		return call, ui.PrintParts{}
	}

	describe := func(row register.Row) page.PrintSection { return page.PrintSection{Name: row.Name, Size: 1} }
	path := paths.Class(call.Group.ID) + "/roll-call"
	rows, parts := page.ChoosePart(choice, call.Rows, describe, path, sessionParams(call)...)
	isKept := make(map[uint64]bool)
	for _, row := range rows {
		isKept[row.ID] = true
	}
	call.Rows = slices.DeleteFunc(slices.Clone(call.Rows), func(row register.Row) bool {
		_, isChanged := sent.Changes[row.ID]
		_, isShown := sent.Opened[row.ID]
		return !isKept[row.ID] && !isChanged && !isShown
	})

	// A part that still lacks most of its answers opens like a new roll call, although an earlier part is saved.
	call.IsTaken = call.IsTaken && !call.OffersAll()
	return call, parts
}

// nextRollPart returns the part with which to continue after saving a form, or 0 if the roll call is complete. That is
// the part of the first later row that the form lacked, so nobody is passed over if the members have changed meanwhile.
func nextRollPart(call register.RollCall, saved register.Answers) int {
	if len(call.Rows) <= page.MaxPerPart {
		return 0
	}

	hasBegun := false // Whether an earlier row was on the saved form.
	for i, row := range call.Rows {
		_, isShown := saved.Opened[row.ID]
		if hasBegun && !isShown {
			return i/page.MaxPerPart + 1
		}
		hasBegun = hasBegun || isShown
	}
	return 0
}

// sessionParams returns the parameters that select the session of a roll call.
func sessionParams(call register.RollCall) []string {
	return []string{"date", call.Session.Day.String(), "session", fmt.Sprint(call.Session.Number)}
}

// partParams returns the parameter that selects a part. The first part has none: a phone keeps an unsent form under its
// URL, which must stay the same when a group outgrows one part.
func partParams(number int) []string {
	if number <= 1 {
		return nil
	}
	return []string{page.PartParam, fmt.Sprint(number)}
}
