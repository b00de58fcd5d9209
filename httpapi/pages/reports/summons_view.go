package reports

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// SummonsRounds lists the values of the form field that marks a letter as the first, second or third summons for a
// pupil. The value 0 leaves the number unspecified.
var SummonsRounds = []string{"0", "1", "2", "3"}

// Summons is the letter that calls the guardians of a pupil to school, with the form that changes it.
type Summons struct {
	ui.Inputs
	ui.Dates // period that Totals covers
	// Rounds is [SummonsRounds].
	Rounds  []string
	Warning string // warns that the attendance codes may not include all check-ins; "" for no warning
	Month   string // URL of the pupil's month

	Pupil uint64
	// Name, NIS, NISN and Class describe the pupil. NIS is the school's number for the pupil, and NISN the national
	// one.
	Name, NIS, NISN, Class string
	Guardians              []string

	Totals []schoolday.Miss
	Causes []SummonsCause

	NotTaken string // dates on which attendance was not taken, which Totals excludes; "" for none

	Today, Meeting, MeetingTime time.Time

	IsFuture bool              // the form was refused because its period has days after today
	IsDayOff bool              // the pupil has no school on the day of the meeting
	Contact  *ui.ContactButton // may be nil
	// Edit is the URL of the form. It is set only on the page that has the letter alone, to print it.
	Edit string

	Signers   []Signer
	Principal Signer
}

// AsksAboutDayOff reports whether the meeting is on a day without school, and the user has not confirmed that day.
func (s Summons) AsksAboutDayOff() bool {
	return s.IsDayOff && s.Values.Get("day_off") != s.Values.Get("meeting_day")
}

// HasLetter reports whether the form is complete, and the pupil has given a cause for a letter.
func (s Summons) HasLetter() bool {
	return s.Form.Problem == "" && len(s.Causes) > 0 && !s.AsksAboutDayOff()
}

// SummonsCause lists the days with one attendance code.
type SummonsCause struct {
	Code   ui.Code
	Months []SummonsMonth
	// Hidden and Copied are the numbers of further days, or "": those in an earlier class that the viewer may not see,
	// and those from a paper register.
	Hidden, Copied string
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
