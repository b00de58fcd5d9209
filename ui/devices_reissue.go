package ui

// Reissue is the page on which a pupil gets a new card.
type Reissue struct {
	Inputs
	Pupil Person
	// Day is today's date, for the link back to the pupil's day.
	Day     string
	HasGate bool
	Card    PrintedCard // zero for none
	HasChip bool        // the pupil also has a card for a reader
}
