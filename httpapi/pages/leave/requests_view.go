package leave

import "github.com/hadir-school/hadir/httpapi/pages/schoolday"

// LeaveRequest is a row in a list of requests for leave. The embedded Note contains the leave's days and its state.
type LeaveRequest struct {
	schoolday.Note
	// Kind is the kind of leave as a timesheet shows it: the attendance code or the reason.
	Kind string

	// Decider is set for the user's own open request. It says who will decide: "principal", "admin", "head" or "none".
	Decider string

	// Name and Href are set for another person's request. They are that person's name, and the URL of that person's
	// day.
	Name, Href string
	// Class is the person's class, if the person is a pupil.
	Class string
	// IsMain reports whether the button that approves the request is the highlighted one on the page.
	IsMain bool
}

// OwnLeave lists the leave of a teacher or an administrator, newest first.
type OwnLeave struct{ Requests []LeaveRequest }

// Answer returns the code of the confirmation after the user has sent a request, which names who will decide it. It
// returns "" unless the newest request is open.
func (l OwnLeave) Answer() string {
	if len(l.Requests) == 0 || l.Requests[0].Decider == "" {
		return ""
	}
	return "requested_" + l.Requests[0].Decider
}
