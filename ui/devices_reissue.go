package ui

// Reissue is the page on which a pupil gets a new card.
type Reissue struct {
	Inputs
	Pupil   Person
	Day     string // today, to which the page leads back
	HasGate bool
	Card    PrintedCard // zero for none
	HasChip bool        // the pupil also has a card for a reader
}
