package account

import "github.com/hadir-school/hadir/ui"

// SignIn is the sign-in page.
type SignIn struct {
	Login     string
	Error     string // key of the error text; "" for none
	Next      string // URL of the page that follows; "" for the user's first page
	IsUnsaved bool   // a form was sent without a sign-in
	Accounts  []Account

	OfferedLogin string // the login name in the page's URL
}

// ShowsSecret implements [ui.SecretPage].
func (SignIn) ShowsSecret() {}

// AdjustFrame implements [ui.FramedPage].
func (s SignIn) AdjustFrame(f *ui.Frame) {
	f.User = nil // Another user may be signed in.
	f.HereParams = map[string]string{"next": s.Next, "login": s.OfferedLogin}
}

// Account is an account that the sign-in page of a demo offers.
type Account struct{ Name, Email, Password, Role, Duty string }

// SignInDialog lets the user of an open page sign in again without leaving that page.
type SignInDialog struct {
	User uint64
	// Saves reports whether a form is submitted after the user has signed in.
	Saves bool
}
