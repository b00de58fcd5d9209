package ui

import "time"

// Kiosk is the page at the gate. It is the same for all kiosks; its script reads the rest.
type Kiosk struct{}

// ReaderTest is the form from which a browser learns the format of its reader.
type ReaderTest struct {
	Inputs
	Path, Back string
}

// Cards lists the groups whose cards can be enrolled.
type Cards struct {
	Format string // of this browser's reader
	Groups []CardGroup
}

// CardGroup is a group with the number of its members and of their cards.
type CardGroup struct {
	ID            uint64
	Name          string
	People, Cards int
}

// CardHolder is a person who has a card or needs one.
type CardHolder struct {
	ID          uint64
	Name, Class string
	Digits      string // the last of the card; "" for none
}

// Enrolment takes the cards of a group one by one.
type Enrolment struct {
	Inputs
	CardGroup
	Members []CardHolder
	Turn    CardHolder // whose card is next; zero at the end of the list
	Saved   string     // name of the member whose card was just saved
}

// UnknownCard is the check-in of a card without a holder.
type UnknownCard struct {
	Seq            uint64
	Digits, Device string
	At             time.Time
}

// CardOwner is the search for the owner of an unknown card.
type CardOwner struct {
	Inputs
	UnknownCard
	Query string
	Found []CardHolder
	More  bool
}
