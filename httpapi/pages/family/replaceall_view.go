package family

import (
	"slices"

	"github.com/hadir-school/hadir/ui"
)

// ReplaceAll is the page that asks before it replaces the links or the printed cards of a group. A link is the secret
// URL at which parents see their child's attendance.
type ReplaceAll struct {
	ui.Inputs
	Kind  string // links or cards
	Group string
	// Names lists the people whose link or card would be replaced.
	Names []string
	Back  string // path of the page that prints them
}

// ReplaceOffer suggests replacing the guardian links and cards of a class, because a former teacher may have kept them.
type ReplaceOffer struct {
	ID                 uint64
	Name               string
	HasLinks, HasCards bool
}

// ReplaceOffers are the offers of one page.
type ReplaceOffers []ReplaceOffer

// HasCards reports whether an offer includes printed cards.
func (offers ReplaceOffers) HasCards() bool {
	return slices.ContainsFunc(offers, func(o ReplaceOffer) bool { return o.HasCards })
}
