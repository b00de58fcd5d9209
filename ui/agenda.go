package ui

// Agenda is the first page of a teacher. It begins with what waits for her.
type Agenda struct {
	Inputs
	Live
	Untaken  []Untaken // the latest first
	Requests []LeaveRequest
	Untold   Untold
}
