package devices

import (
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/ui"
)

// ReaderTest is the form from which a browser learns the format in which its card reader types a card's number.
type ReaderTest struct {
	ui.Inputs
	Path, Back string
}

// Cards lists the groups whose cards can be printed or enrolled. To enrol a card is to store its number for a person.
type Cards struct {
	ui.Inputs
	// Missing counts the people without a card.
	Missing Lacking
	// Format is the format in which this browser's card reader types numbers, such as "hex", or "untested".
	Format string
	Groups []CardGroup

	// Counting reports whether the school has started to count attendance.
	Counting ui.Counting
}

// CardGroup is a group with the number of its members and of their cards.
type CardGroup struct {
	ID            uint64
	Name          string
	People, Cards int
	Missing       Lacking
}

// CardHolder is a person who has a badge or needs one.
type CardHolder struct {
	ID          uint64
	Name, Class string
	frontdesk.Badge
	IsPrinted bool // the person has a printed card
	// HasCard reports whether the person has a card of any kind.
	HasCard bool
}

// Enrolment is the page that enrols the cards of a group, one by one.
type Enrolment struct {
	ui.Inputs
	CardGroup
	// Format is the format in which this browser's card reader types numbers, such as "hex".
	Format  string
	Prints  bool // the school prints its cards, so the page asks for none
	Members []CardHolder
	// Turn is the member whose card is enrolled next. It is zero at the end of the list.
	Turn  CardHolder
	Saved string // name of the member whose card was just saved
	// Holder already has the card that was just sent. It is zero otherwise.
	Holder ui.Choice
}

// CardOwner is the search for the owner of an unknown badge.
type CardOwner struct {
	ui.Inputs
	frontdesk.UnknownCard
	Query string
	Found []CardHolder
	More  bool
}
