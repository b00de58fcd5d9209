package ui

import "time"

// Groups lists the members of all classes who match a filter.
type Groups struct {
	Live
	Show  string // the filter: the name of a number in Count, or all, arrived, missing, away or leave
	Rolls []Roll

	Part string // the address from which the page refreshes
	// Start and More are the URLs of the first and of the next page. Each may be "".
	Start, More string
}

// Group shows today's attendance of one group.
type Group struct {
	Live
	Count
	Roll
	IsClass   bool // false for a department
	IsUntaken bool // the group's attendance is not taken

	Coming ComingClass // the future pupils; empty from the class's first day on
}

// Roll is a class list: the members of a group with their attendance.
type Roll struct {
	ID      uint64
	Name    string
	Members []Member
}

// Member is a person's attendance in one session (a part of a school day), with the first arrival and the last
// departure.
type Member struct {
	Name    string
	Code    Code      // such as present, late or sick
	In, Out time.Time // zero if there is none yet
	Late    int       // minutes
	// Flags contains remarks on the attendance, as the API names them, such as "left_early".
	Flags []string

	// RemoteIn and RemoteOut are the evidence that the arrival or the departure was recorded away from school, or "".
	RemoteIn, RemoteOut Label
	IsUnconfirmed       bool // only remote check-ins show that the person has come

	// NotInClass is the time of a roll call that missed the person in class. It is zero unless Flags has
	// "not_in_class".
	NotInClass time.Time
	// Evidence shows how well the arrival is proven. The zero value shows nothing.
	Evidence Evidence
	Contact  *ContactButton // nil for no button
}

// IsAttending reports whether the code is Present or Late. Beside any other code, a page must label the time In.
func (m Member) IsAttending() bool { return m.Code.IsAttending() }
