package ui

import "time"

// ReaderTest is the form from which a browser learns the format in which its card reader types a card's number.
type ReaderTest struct {
	Inputs
	Path, Back string
}

// Cards lists the groups whose cards can be printed or enrolled. To enrol a card is to store its number for a person.
type Cards struct {
	Inputs
	// Missing counts the people without a card.
	Missing Lacking
	// Format is the format in which this browser's card reader types numbers, such as "hex", or "untested".
	Format string
	Groups []CardGroup

	// Counting reports whether the school has started to count attendance.
	Counting Counting
}

// CardGroup is a group with the number of its members and of their cards.
type CardGroup struct {
	ID            uint64
	Name          string
	People, Cards int
	Missing       Lacking
}

// Badge identifies a person to a device. It is a card, or a PIN: the person's number on an attendance machine.
type Badge struct {
	// Kind is the kind of badge, such as "card" or "machine_pin". It selects the text badge.KIND.
	Kind   string
	Digits string // the last digits of a card, or the whole PIN; "" for none
}

// CardHolder is a person who has a badge or needs one.
type CardHolder struct {
	ID          uint64
	Name, Class string
	Badge
	IsPrinted bool // the person has a printed card
	// HasCard reports whether the person has a card of any kind.
	HasCard bool
}

// Enrolment is the page that enrols the cards of a group, one by one.
type Enrolment struct {
	Inputs
	CardGroup
	// Format is the format in which this browser's card reader types numbers, such as "hex".
	Format  string
	Prints  bool // the school prints its cards, so the page asks for none
	Members []CardHolder
	// Turn is the member whose card is enrolled next. It is zero at the end of the list.
	Turn  CardHolder
	Saved string // name of the member whose card was just saved
}

// UnknownCard is a check-in with a badge that belongs to no person.
type UnknownCard struct {
	Seq uint64
	Badge
	Device string
	At     time.Time
	// ByHand is set if the badge cannot be assigned to a person. It is the day on which the user must then enter the
	// arrival as a correction.
	ByHand string

	IsReplaced bool   // the card has belonged to a person who is still at the school
	Former     string // that person's name, if she is a pupil
}

// CardOwner is the search for the owner of an unknown badge.
type CardOwner struct {
	Inputs
	UnknownCard
	Query string
	Found []CardHolder
	More  bool
}
