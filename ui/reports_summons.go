package ui

import "time"

// SummonsRounds lists the values of the form field that marks a letter as the first, second or third summons for a
// pupil. The value 0 leaves the number unspecified.
var SummonsRounds = []string{"0", "1", "2", "3"}

// Summons is the letter that calls the guardians of a pupil to school, with the form that changes it.
type Summons struct {
	Inputs
	Dates // period that Totals covers
	// Rounds is [SummonsRounds].
	Rounds  []string
	Warning string // warns that the attendance codes may not include all check-ins; "" for no warning
	Month   string // URL of the pupil's month

	Pupil uint64
	// Name, NIS, NISN and Class describe the pupil. NIS is the school's number for the pupil, and NISN the national
	// one.
	Name, NIS, NISN, Class string
	Guardians              []string

	Totals []Miss
	Code   Code // attendance code of the days listed in Months
	Months []SummonsMonth
	Hidden string // number of further days with Code, in an earlier class, that the viewer may not see; "" for none

	NotTaken string // dates on which attendance was not taken, which Totals excludes; "" for none

	Today, Meeting, MeetingTime time.Time

	Signers   []Signer
	Principal Signer
}

// SummonsMonth contains the dates of one month, as they are printed.
type SummonsMonth struct {
	First time.Time
	Days  []string
}

// Signer is a signature line. If Name is empty, the name is written by hand.
type Signer struct {
	Role string // teacher, counsellor or principal
	// Name and NIP are the signer's name and civil servant number.
	Name, NIP string
}
