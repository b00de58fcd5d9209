package devices

import "github.com/hadir-school/hadir/ui"

// Reissue is the page on which a pupil gets a new card.
type Reissue struct {
	ui.Inputs
	Pupil ui.Person
	// Day is today's date, for the link back to the pupil's day.
	Day string
	// HasGate reports whether pupils check in at the school's gate.
	HasGate bool
	// Card is the card to print. It is zero if the page shows no card.
	Card    PrintedCard
	HasChip bool // the pupil also has a card for a reader
}

// ShowsSecret implements [ui.SecretPage].
func (Reissue) ShowsSecret() {}
