package pages

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// UndoPage shows what undoing an act will do, and asks for the confirmation.
type UndoPage struct {
	ui.Inputs
	Seq   uint64   // any event of the act
	Kind  string   // such as "import"
	About string   // the person, the group and the days of the act; may be ""
	By    []string // names of its authors
	At    time.Time

	AtWork []string // names of the authors whom a save has marked present, which stays

	IsUndone bool
	Changes  int // number of people and groups that the undo changes
	Reverts  []UndoLine
	Stays    []UndoLine  // what has changed since
	Closed   []time.Time // the closed months that get a new revision
}

// UndoLine summarizes the changes of one kind.
type UndoLine struct {
	What    string   // selects the text
	Deletes bool     // the undo deletes them, instead of restoring an earlier version
	Count   int      // number of people or groups
	Names   []string // set only for changes that stay; "" for a person without a name that the viewer may see
}
