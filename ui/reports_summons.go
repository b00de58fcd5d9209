package ui

import "time"

// SummonsRounds are the values of the field that says which summons of a pupil this is; 0 leaves it open.
var SummonsRounds = []string{"0", "1", "2", "3"}

// Summons is the letter that calls the guardians of a pupil to school, with the form that changes it.
type Summons struct {
	Inputs
	Dates   // of the totals
	Rounds  []string
	Warning string // that check-ins may be missing from the attendance codes, or ""
	Month   string // URL of the pupil's month

	Pupil                  uint64
	Name, NIS, NISN, Class string
	Guardians              []string

	Totals []Miss
	Code   Code // of the days in Months
	Months []SummonsMonth
	Hidden string // number of further days in an earlier class; "" for none

	NotTaken string // the days that the totals leave out; "" for none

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
	Role      string // teacher, counsellor or principal
	Name, NIP string
}
