package ui

import "time"

// AccountPage has the password form and the sessions of the user.
type AccountPage struct {
	Inputs
	Person    Person
	Temporary bool // the password must be changed
	Sessions  []Session
}

// Session is a browser or a program that is signed in.
type Session struct {
	ID      string
	Device  string // "" if it is unknown
	Since   time.Time
	Current bool
}
