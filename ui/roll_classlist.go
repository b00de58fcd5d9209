package ui

import "github.com/hadir-school/hadir/school/reports/sheet"

// ClassLists are blank lists for a roll call on paper.
type ClassLists struct {
	Inputs
	// ID is the id of the group, or 0 for all classes.
	ID          uint64
	Lists       []sheet.Table
	Parts       PrintParts
	MayPrintAll bool
}
