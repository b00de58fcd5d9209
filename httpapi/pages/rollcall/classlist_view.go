package rollcall

import (
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// ClassLists are blank lists for a roll call on paper.
type ClassLists struct {
	ui.Inputs
	// ID is the id of the group, or 0 for all classes.
	ID          uint64
	Lists       []sheet.Table
	Parts       ui.PrintParts
	MayPrintAll bool
}
