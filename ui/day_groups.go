package ui

import "time"

// Groups lists the members of all classes who match a filter.
type Groups struct {
	Live
	Show  string // the name of a number in Count, or all, arrived, missing, away or leave
	Rolls []Roll

	Part        string // the address from which the page refreshes
	Start, More string // of the first and of the next page; "" for none
}

// Group shows today's attendance of one group.
type Group struct {
	Live
	Count
	Roll
	IsClass   bool // false for a department
	IsUntaken bool

	Coming ComingClass // has pupils only before the class's first day
}

// Roll is a class list: the members of a group with their attendance.
type Roll struct {
	ID      uint64
	Name    string
	Members []Member
}

// Member is a person with the first arrival and the last departure of a session.
type Member struct {
	Name    string
	Code    Code
	In, Out time.Time // zero if there is none yet
	Late    int       // minutes
	Flags   []string  // as in the API

	RemoteIn, RemoteOut Label // what suggests that In or Out was away from school; "" for nothing
	IsUnconfirmed       bool  // only remote check-ins show that the person has come

	NotInClass time.Time      // of the roll call; zero without that flag
	Evidence   Evidence       // of the arrival; zero hides it
	Contact    *ContactButton // nil for no button
}

// IsAttending reports whether the code is Present or Late. Beside any other code, a page must label the time In.
func (m Member) IsAttending() bool { return m.Code.IsAttending() }
