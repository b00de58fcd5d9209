package ui

import "time"

// Machines lists the attendance machines, such as fingerprint readers, on the Devices page. A machine identifies a
// person by a number, the PIN, and uploads one line for each check-in.
type Machines struct {
	// A hosted school has either Host, the host name that its machines connect to, or Operator, whom to ask for one.
	Host, Operator string

	Known      []Machine
	Unknown    []Contact // the latest first
	SharedPINs [][]PINHolder
}

// Contact is the last request of a machine.
type Contact struct {
	Serial, Address string
	At              time.Time // zero for none
}

// Machine is an attendance machine that was added.
type Machine struct {
	Contact
	ID                             uint64
	Name, Direction                string
	Revoked, Silent, AccessControl bool
	Waiting                        uint64 // uploaded lines that wait for a decision
	Bound                          string // the network outside which it is refused; "" for none
	Reading                        string // the state of the request to resend its whole log
	Clock                          Offset
	Stranger                       Contact // a refused request from outside Bound
	Denied, Table                  string  // an event and a table that hadir does not count; "" for none
}

// HasAlert reports whether the machine's row shows a problem with its clock or its settings.
func (m Machine) HasAlert() bool {
	isRefused := m.Stranger.Address != "" || m.Reading == "refused"
	return !m.Revoked && (m.Clock != 0 || isRefused || m.Denied != "" || m.Table != "")
}

// Offset is how far the clock of a machine is ahead.
type Offset time.Duration

// Size returns the amount, as a number and the last part of the key of its unit.
func (o Offset) Size() Tally { return Server{ClockAhead: time.Duration(o)}.ClockOff() }

// PINHolder is a user with a PIN.
type PINHolder struct {
	ID        uint64
	Name, PIN string
}

// Bundle is the page of one machine. It summarizes the uploaded lines that wait for a decision.
type Bundle struct {
	Inputs
	Machine
	Busy                                        bool   // a decision is in progress
	ReceivedUntil                               string // of the latest line, for the forms
	Ready, NoHolder, WrongTime, Own, Unreadable int
	First, Last                                 time.Time    // of the ready lines
	PINs                                        []UnknownPIN // the most frequent
	Wrong, Garbled                              []WrongLine  // the latest
	Episodes                                    []Episode    // the latest first
	SharedPINs                                  [][]PINHolder
	FileError                                   Reason
}

// UnknownPIN is a PIN without a holder.
type UnknownPIN struct {
	PIN   string
	Lines int
}

// WrongLine is a line whose time is impossible, or that cannot be read.
type WrongLine struct {
	PIN, Name string
	Wall      string // as the machine wrote it; of an unreadable line, its beginning
	Received  time.Time
}

// Episode is an interval during which a machine's clock was wrong by the same amount.
type Episode struct {
	Since, Until string // when its first and last lines were received, for the form
	Lines        int
	Newest       WrongLine
	Offset       Offset
	Shift        int // the time correction that undoes Offset, in minutes
}
