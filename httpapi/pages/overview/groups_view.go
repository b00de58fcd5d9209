package overview

import (
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/ui"
)

// Groups lists the members of all classes who match a filter.
type Groups struct {
	ui.Live
	Show  string // the filter: the name of a number in Count, or all, arrived, missing, away or leave
	Rolls []frontdesk.Roll

	Part string // the address from which the page refreshes
	// Start and More are the URLs of the first and of the next page. Each may be "".
	Start, More string
}

// Group shows today's attendance of one group.
type Group struct {
	ui.Live
	ui.Count
	frontdesk.Roll
	IsClass   bool // false for a department
	IsUntaken bool // the group's attendance is not taken

	Coming rollcall.ComingClass // the future pupils; empty from the class's first day on
}
