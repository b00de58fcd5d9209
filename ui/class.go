package ui

import "time"

// Class is the desk of a group's teacher.
type Class struct {
	Inputs
	Live
	Count
	ID            uint64
	Name          string
	Others        []Link // the teacher's other groups
	Own           bool   // the user is responsible for the group
	Hours         *Hours // of the present session; nil without one
	Show          string // filter of Open; "" for none
	Open          []Pupil
	Arrivals      []Pupil // the members who are not in Open
	ArrivalsAbove int     // present and late members in Open
	LastArrival   time.Time
	Called        time.Time // time of the session's roll call; zero for none
	MayCall       bool

	Batches       []BatchRow // of today and later
	InBatch       []Pupil    // the members who are away with one of them
	NotYetOnLeave int        // members who become absent later than Hours says
	MayExcuse     bool
	IsClass       bool // false for a department

	HasLinks bool // the user may print the links of guardians
}

// RollCall is the form on which a teacher ticks who is in the room.
type RollCall struct {
	Inputs
	ID      uint64
	Name    string
	Date    string
	Session uint8   // 0 on a day without sessions
	Nights  []Night // has the session unless it is of today
	Seats   []Seat
}

// Seat is a member at a roll call.
type Seat struct {
	Choice
	Code Code
}
