package frontdesk

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Badge identifies a person to a device. It is a card, or a PIN: the person's number on an attendance machine.
type Badge struct {
	// Kind is the kind of badge, such as "card" or "machine_pin". It selects the text badge.KIND.
	Kind   string
	Digits string // the last digits of a card, or the whole PIN; "" for none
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

// LinkedCard is an unknown badge that was linked to a person today.
type LinkedCard struct {
	Name, Class string
	At          time.Time // the time of the link
	Undo        ui.Undo
}
