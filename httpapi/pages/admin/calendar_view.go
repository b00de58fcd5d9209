package admin

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Calendar is the form that adds or edits a special day. A special day is an entry of the calendar: a day off, or a day
// with other hours than usual.
type Calendar struct {
	ui.Inputs
	// Action is the URL to which the form is sent.
	Action string
	// Stored is the entry that the form edits. It is nil for a new entry.
	Stored *schoolday.SpecialDay

	// Groups lists the classes and departments to which the entry can be limited. A department is any group that is not
	// a class, such as a club or the staff.
	Groups []ui.Choice
	// OwnHours names the groups and people who have a schedule of their own, which would still apply on these days.
	OwnHours []string
	// MayReplace reports whether the form asks if the entry replaces the class's hours for pupils who are also in a
	// department.
	MayReplace bool
	Longer     schoolday.Longer
}

// HasEnds reports whether the form shows an end time for each weekday. It does if one is filled in, or if the form asks
// about longer days, which an earlier end can avoid.
func (c Calendar) HasEnds() bool {
	for weekday := range 7 {
		if c.Values.Get(fmt.Sprint("end.", weekday)) != "" {
			return true
		}
	}
	return len(c.Longer.Days) > 0
}

// HasGroups reports whether the form shows the checkboxes of the groups. It does if one is checked, or if the form asks
// about longer days, which limiting the entry to some groups can avoid.
func (c Calendar) HasGroups() bool {
	return len(c.Longer.Days) > 0 || slices.ContainsFunc(c.Groups, func(g ui.Choice) bool { return g.Picked })
}
