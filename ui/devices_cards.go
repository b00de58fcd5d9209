package ui

import "time"

// ReaderTest is the form from which a browser learns the format of its reader.
type ReaderTest struct {
	Inputs
	Path, Back string
}

// Cards lists the groups whose cards can be printed or enrolled.
type Cards struct {
	Inputs
	Missing Lacking
	Format  string // of this browser's reader
	Groups  []CardGroup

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
	Kind   string
	Digits string // the last digits of a card, or the whole PIN; "" for none
}

// CardHolder is a person who has a badge or needs one.
type CardHolder struct {
	ID          uint64
	Name, Class string
	Badge
	IsPrinted bool // the person has a printed card
	HasCard   bool // of any kind
}

// Enrolment is the page that enrols the cards of a group, one by one.
type Enrolment struct {
	Inputs
	CardGroup
	Format  string // of this browser's reader
	Prints  bool   // the school prints its cards, so the page asks for none
	Members []CardHolder
	Turn    CardHolder // whose card is next; zero at the end of the list
	Saved   string     // name of the member whose card was just saved
}

// UnknownCard is the check-in of a badge without a holder.
type UnknownCard struct {
	Seq uint64
	Badge
	Device string
	At     time.Time
	ByHand string // the day to correct, if the badge cannot be linked
}

// CardOwner is the search for the owner of an unknown badge.
type CardOwner struct {
	Inputs
	UnknownCard
	Query string
	Found []CardHolder
	More  bool
}
