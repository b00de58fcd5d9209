package account

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// AccountPage contains the password form and the user's sign-ins.
type AccountPage struct {
	ui.Inputs
	Person ui.Person
	// Temporary reports whether another user, such as an administrator, has set the password.
	Temporary bool
	Guessable bool // the password is made of the user's or the school's names
	SignIns   []ListedSignIn
	// Uses lists the user's sign-ins and downloads from outside the school.
	Uses []Use

	OmitsCurrent bool // the user has just typed the current password, so the form omits its field
}

// MustChange reports whether the password must be changed before any other page opens.
func (p AccountPage) MustChange() bool { return p.Temporary || p.Guessable }

// Use is a sign-in or a download that was made from outside the school.
type Use struct {
	// Action names what was done. It selects the text event.ACTION.
	Action string
	// What names the browser that signed in, or the file that was downloaded. It is "" if that is unknown.
	What string
	At   time.Time
}

// ListedSignIn is a browser or an API client that is signed in.
type ListedSignIn struct {
	ID     string
	Device string // "" if it is unknown
	Since  time.Time
	// Current reports whether this is the browser that shows the page.
	Current bool
	// FromHome reports whether the sign-in came from outside the school.
	FromHome bool
}
