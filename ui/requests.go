package ui

import "time"

// StaffRequest is a note about a teacher or an administrator.
type StaffRequest struct {
	Note
	Kind        string    // its letter or its reason, as on a timesheet
	From, Until time.Time // of leave for some hours, on a date without a meaning; zero for an open side

	Decider string // of the user's own open request: principal, admin, head or none

	Name, Href string // of another person, and of that person's day
	IsClosed   bool   // the request is open, and has days of a closed month
}

// OwnLeave has the notes about a teacher or an administrator, the newest first.
type OwnLeave struct{ Requests []StaffRequest }

// Answer returns the code of the text that follows a request. It names who decides the newest one, while that is open.
func (l OwnLeave) Answer() string {
	if len(l.Requests) == 0 || l.Requests[0].Decider == "" {
		return ""
	}
	return "requested_" + l.Requests[0].Decider
}
