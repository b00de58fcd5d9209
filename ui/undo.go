package ui

import "time"

// Undo is the button that takes back an act: what one press did. The zero value shows nothing. The button is a form of
// its own, so it cannot stand inside another form.
type Undo struct {
	Seq uint64 // any event of the act
	// Label is the key of the text of a button that stands alone, such as "Undo this import". With "", the button is
	// the quiet "Undo" of a row.
	Label string
	// Return is the URL of the page that follows the undo. With "", it is the page that has the button.
	Return string
}

// UndoPage shows what undoing an act will do, and asks for the confirmation.
type UndoPage struct {
	Inputs
	Seq   uint64 // any event of the act
	Kind  string // such as "import"
	About string // the person, the group and the days of the act; may be ""
	By    string // name of its author; may be ""
	At    time.Time

	IsUndone bool
	Changes  int // number of people and groups that the undo changes
	Reverts  []UndoLine
	Stays    []UndoLine  // what has changed since
	Closed   []time.Time // the closed months that get a new revision
}

// UndoLine summarizes the changes of one kind.
type UndoLine struct {
	What  string   // selects the text
	Count int      // number of people or groups
	Names []string // set only for changes that stay; "" for a person without a name that the viewer may see
}
