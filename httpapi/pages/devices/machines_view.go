package devices

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/ui"
)

// Machines lists the attendance machines, such as fingerprint readers, on the Devices page. A machine identifies a
// person by a number, the PIN, and uploads one line for each check-in.
type Machines struct {
	// Host and Operator are for a school whose servers a hosting provider runs. Only one of them is set: Host is the
	// host name that the machines connect to, and Operator is whom to ask for such a name.
	Host, Operator string

	Known []Machine
	// Unknown lists the machines that have contacted the school but are not added yet, the latest first.
	Unknown []Contact
	// SharedPINs lists the sets of people whose PINs differ only by leading zeros.
	SharedPINs [][]PINHolder
}

// Contact is the last request of a machine.
type Contact struct {
	// Serial is the machine's serial number, and Address is its network address.
	Serial, Address string
	At              time.Time // zero for none
}

// Machine is an attendance machine that was added.
type Machine struct {
	Contact
	ID uint64
	// Direction is what decides whether a line is a check-in or a check-out: "schedule" or "button".
	Name, Direction string
	// Revoked reports whether an administrator has withdrawn the machine's access, and Silent whether the machine is
	// offline. AccessControl reports whether it is in the mode in which it controls a door.
	Revoked, Silent, AccessControl bool
	Waiting                        uint64 // uploaded lines that wait for a decision
	// Bound is the network from which the machine must connect. It is "" until one is confirmed.
	Bound string
	// Reading is the state of a request that the machine resend its whole log, such as "wanted", "asked" or "refused".
	Reading string
	Clock   Offset
	// Stranger is a recent request in the machine's name that was refused, because it came from outside Bound.
	Stranger Contact
	// HasMoved reports whether the machine has stopped calling from Bound, so that Stranger awaits confirmation.
	// Provider is then the network of an internet provider that contains both addresses, or "".
	HasMoved bool
	Provider string
	// Denied and Table report uploads that hadir does not count as check-ins. Denied is the machine's event code if its
	// door refused the last person. Table is the name of a data table that the machine has sent and hadir cannot read.
	// Each is "" if that has not happened.
	Denied, Table string
}

// HasAlert reports whether the machine's row shows a problem with its clock or its settings.
func (m Machine) HasAlert() bool {
	isRefused := m.Stranger.Address != "" || m.Reading == "refused"
	return !m.Revoked && (m.Clock != 0 || isRefused || m.Denied != "" || m.Table != "")
}

// ConfirmForm contains the buttons that confirm a machine's new address.
type ConfirmForm struct {
	Machine
	Key    string // the idempotency key of the page
	Return string // the page to show afterwards; "" for the machine's page
}

// Confirm returns the buttons for the machine's new address.
func (m Machine) Confirm(key, returnTo string) ConfirmForm { return ConfirmForm{m, key, returnTo} }

// Offset is how far the clock of a machine is ahead.
type Offset time.Duration

// Size returns the absolute offset as a number with a unit, such as 5 "minutes". The unit selects a text.
func (o Offset) Size() ui.Tally { return servers.Server{ClockAhead: time.Duration(o)}.ClockOff() }

// PINHolder is a user with a PIN.
type PINHolder struct {
	ID        uint64
	Name, PIN string
}

// Bundle is the page of one machine. It summarizes the machine's bundle: the uploaded lines that count as check-ins
// only after an administrator accepts them, such as old ones.
type Bundle struct {
	ui.Inputs
	Machine
	// Busy reports whether lines are being accepted or discarded at the moment.
	Busy bool
	// ReceivedUntil is when the latest line was received. The forms send it back, so that a decision covers only the
	// lines that the page has counted.
	ReceivedUntil string
	// Ready, NoHolder, WrongTime, Own and Unreadable count the waiting lines. Ready lines can be accepted. The others
	// have a PIN that belongs to no person, have an unusable time, are the viewer's own check-ins (which another
	// administrator must accept), or cannot be read.
	Ready, NoHolder, WrongTime, Own, Unreadable int
	// First and Last are the times of the first and the last line that is ready.
	First, Last time.Time
	// PINs lists the most frequent PINs that belong to no person.
	PINs []UnknownPIN
	// Wrong lists the latest lines with an unusable time, and Garbled the latest lines that cannot be read.
	Wrong, Garbled []WrongLine
	// Episodes lists the intervals in which the machine's clock was wrong, the latest first.
	Episodes   []Episode
	SharedPINs [][]PINHolder
	// FileError is why an uploaded log file was refused.
	FileError ui.Reason
}

// UnknownPIN is a PIN that belongs to no person, with the number of lines that contain it.
type UnknownPIN struct {
	PIN   string
	Lines int
}

// WrongLine is a line whose time is impossible, or that cannot be read.
type WrongLine struct {
	PIN, Name string
	// Wall is the line's time as the machine wrote it. For an unreadable line, it is the beginning of the line.
	Wall     string
	Received time.Time
}

// Episode is an interval during which a machine's clock was wrong by the same amount.
type Episode struct {
	// Since and Until are when the first and the last line of the interval were received. The form sends them back.
	Since, Until string
	Lines        int
	Newest       WrongLine
	Offset       Offset
	Shift        int // the time correction that undoes Offset, in minutes
}
