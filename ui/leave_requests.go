package ui

// LeaveRequest is a note in a list of requests.
type LeaveRequest struct {
	Note
	Kind string // its attendance code or its reason, as on a timesheet

	Decider string // of the user's own open request: principal, admin, head or none

	Name, Href string // of another person, and of that person's day
	Class      string // of a pupil
	IsClosed   bool   // the request is open, and has days of a closed month
	IsMain     bool   // its approval is the filled button of the page
}

// OwnLeave lists the notes about a teacher or an administrator, newest first.
type OwnLeave struct{ Requests []LeaveRequest }

// Answer returns the code of the confirmation after the user has sent a request, which names who will decide it. It
// returns "" unless the newest request is open.
func (l OwnLeave) Answer() string {
	if len(l.Requests) == 0 || l.Requests[0].Decider == "" {
		return ""
	}
	return "requested_" + l.Requests[0].Decider
}
