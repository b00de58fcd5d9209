package family

import "github.com/hadir-school/hadir/ui"

// FamilyAsk is the page for a guardian's phone that is not yet linked to a child. The guardian can request a key there:
// a one-time link that the school sends to the guardian's phone number.
type FamilyAsk struct {
	ui.Inputs
	OffersKey  bool   // the school sends a link to a guardian's number
	IsKeyEnded bool   // the phone has come with a key that is spent, old or wrong
	SentTo     string // the number for which a key has just been requested, as it was typed
}

// FamilyKey is the page with the button that redeems a guardian's one-time key. It shows nothing about the children.
type FamilyKey struct {
	ui.Inputs
	Code string
}

// ShowsSecret implements [ui.SecretPage].
func (FamilyKey) ShowsSecret() {}
