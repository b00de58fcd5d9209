package ui

// Reissue is the page on which a pupil gets a new card.
type Reissue struct {
	Inputs
	Pupil Person
	// Day is today's date, for the link back to the pupil's day.
	Day string
	// HasGate reports whether pupils check in at the school's gate.
	HasGate bool
	// Card is the card to print. It is zero if the page shows no card.
	Card    PrintedCard
	HasChip bool // the pupil also has a card for a reader
}

// ShowsSecret implements [SecretPage].
func (Reissue) ShowsSecret() {}
