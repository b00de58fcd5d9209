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

// Badge is a card or a PIN.
type Badge struct {
	Kind   string
	Digits string // the last of a card, or a PIN; "" for none
}

// CardHolder is a person who has a badge or needs one.
type CardHolder struct {
	ID          uint64
	Name, Class string
	Badge
}

// Enrolment takes the cards of a group one by one.
type Enrolment struct {
	Inputs
	CardGroup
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
}

// CardOwner is the search for the owner of an unknown badge.
type CardOwner struct {
	Inputs
	UnknownCard
	Query string
	Found []CardHolder
	More  bool
}

// Machines lists the attendance machines, with the form for a new one.
type Machines struct {
	Inputs
	Known   []Machine
	Unknown []Contact // the latest first
}

// Contact is the last request of a machine.
type Contact struct {
	Serial, Address string
	At              time.Time // zero for none
}

// Machine is an attendance machine that was added.
type Machine struct {
	Contact
	ID              uint64
	Name, Direction string
	Revoked         bool
	Waiting         uint64 // lines in its bundle
}

// Bundle sums up the lines of a machine that wait for a person.
type Bundle struct {
	Inputs
	Machine
	Busy                            bool   // a decision is in progress
	ReceivedUntil                   string // of the latest line, for the forms
	Ready, NoHolder, WrongTime, Own int
	First, Last                     time.Time    // of the ready lines
	PINs                            []UnknownPIN // the most frequent
	Wrong                           []WrongLine  // the latest
}

// UnknownPIN is a PIN without a holder.
type UnknownPIN struct {
	PIN   string
	Lines int
}

// WrongLine is a line whose time is impossible.
type WrongLine struct {
	PIN, Name string
	Wall      string // as the machine wrote it
	Received  time.Time
}
