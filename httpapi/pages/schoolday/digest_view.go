package schoolday

import "github.com/hadir-school/hadir/ui"

// SheetSummary is a row of the list of sheets.
type SheetSummary struct {
	Attendance
	ID       uint64
	People   int
	IsClass  bool   // false for a group of staff
	NotTaken string // the days that the totals leave out; "" for none
	Lacking  string // a sentence that warns of earlier days that a report card omits; "" for none
	// Figures is set if this row's totals were left out. It is the URL of a list that includes them.
	Figures string
	// Revisions is the number of stored copies of the closed month.
	Revisions int
	// Changed reports whether the sheet differs from its last revision.
	Changed bool
}

// Attendance contains the attendance totals of a person or a group.
type Attendance struct {
	ui.Link
	// Percent is the share of the school days that were not missed. It is "" if there was no school day.
	Percent string
	Totals  []Miss // Present, Late, Sick, Excused and Absent; only the last three on a report card
}

// Digest is the summary of a sheet. A phone shows its rows instead of the sheet.
type Digest struct {
	SheetSummary
	// Status names the revision of a closed month, or says that the sheet is a draft.
	Status string
	Later  string // sentences that name the people whose attendance counts from a later day, or ""
	Roll   string // URL of the latest roll call that is not taken; "" unless the user may enter it

	Rows []Attendance
	// ByName reports whether Rows is sorted by name. Otherwise the people who have missed most come first.
	ByName  bool
	Reorder string // URL of the other order
}
