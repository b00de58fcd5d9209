package ui

import "time"

// Told reports whether the parents of a missing pupil were notified. The zero value shows nothing.
type Told struct {
	Status string    // selects the text told.STATUS
	At     time.Time // when the parents were told; zero if they were not
	IsOpen bool      // a member of staff still has to contact the parents

	IsUnsure       bool // the message has failed, but may have arrived
	IsOnlyAccepted bool // At is when the Cloud API accepted the message; its delivery is unknown
	WasEnteredLate bool // the absence was entered too late for a message
}

// Untold lists the pupils whose parents have not been notified, and whom a member of staff must follow up.
type Untold struct {
	Pupils  int
	Names   []string // of the first pupils
	Unnamed int      // the other pupils
	Rows    []UntoldRow
}

// UntoldRow is one pupil of Untold, with the actions that the user may take.
type UntoldRow struct {
	Subject
	Told
	Name, Class string
	OtherDay    time.Time // zero for today
	DayPath     string    // "" if the caller may not open the day

	Type, Fault string // of the message
	Unsure      bool   // it may have arrived
	Holds       []NoticeHold

	Contact *ContactButton // nil unless the user may see the guardians

	MaySend bool
	Numbers string // path of the pupil's guardians; "" unless a number is missing or may be wrong
	MayFix  bool   // the user may change them there
}
