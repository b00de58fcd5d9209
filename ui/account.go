package ui

import "time"

// AccountPage contains the password form and the user's sessions.
type AccountPage struct {
	Inputs
	Person    Person
	Temporary bool // another user has set the password
	Guessable bool // the password is made of the user's or the school's names
	Sessions  []ListedSignIn
	Uses      []Use

	OmitsCurrent bool // the user has just typed the current password, so the form omits its field
}

// MustChange reports whether the password must be changed before any other page opens.
func (p AccountPage) MustChange() bool { return p.Temporary || p.Guessable }

// Use is a sign-in or a download that was made from outside the school.
type Use struct {
	Action string // of its event
	What   string // the browser or the file; "" if it is unknown
	At     time.Time
}

// ListedSignIn is a browser or an API client that is signed in.
type ListedSignIn struct {
	ID       string
	Device   string // "" if it is unknown
	Since    time.Time
	Current  bool
	FromHome bool
}
