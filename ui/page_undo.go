package ui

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
