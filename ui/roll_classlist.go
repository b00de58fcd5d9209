package ui

import "github.com/hadir-school/hadir/school/reports/sheet"

// ClassLists are blank lists for a roll call on paper.
type ClassLists struct {
	Inputs
	ID          uint64 // of the group; 0 for all classes
	Lists       []sheet.Table
	Parts       PrintParts
	MayPrintAll bool
}
