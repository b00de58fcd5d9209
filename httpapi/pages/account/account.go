package account

import (
	"net/http"
	"net/url"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
)

// This file contains the page on which users manage their own account: they change their password or nickname, and see
// and end their sign-ins.

// accountRoutes returns the routes of the user's own account. Its forms contain no idempotency key: they are safe to
// repeat, and a second attempt may send a different password.
func (s *Pages) accountRoutes() []auth.Route {
	p, self := page.New(s.Site, "account", s.readAccount), access.SignedIn.About(access.Self)
	return []auth.Route{
		page.Get(paths.Account, self, p.Show).FromHome(),
		page.Post(paths.Account+"/password", self, p.Form(s.changePassword)).ForRescue().FromHome(),
		page.Post(paths.Account+"/nickname", access.Staff.About(access.Self), p.Form(setOwnNickname)).FromHome(),
		page.Post(paths.Account+"/sessions", self, p.Form(endOwnSignIn)).FromHome(),
		page.Post("/sign-out/everywhere", self, p.Form(signOutEverywhere)).ForRescue().FromHome(),
	}
}

// NeedsOwnPassword reports whether a route needs WithOwnPassword. That applies to every whole page for signed-in users,
// except the account page, where the password is changed.
func NeedsOwnPassword(route auth.Route) bool {
	forUsers := !route.Access.Public() || route.Path == "/"
	return forUsers && route.Method == http.MethodGet && !route.Part && route.Path != paths.Account
}

// WithOwnPassword sends a user with a temporary or guessable password to the form that changes it. The change needs a
// leader, so without one the user may check in first.
func (s *Pages) WithOwnPassword(next page.Handler) page.Handler {
	return func(r *auth.Request) error {
		if r.Caller == nil || !r.MustChangePassword() || s.Node.Status().Leader == "" {
			return next(r)
		}
		if err := r.Need(r.Context(), r.User.ID); err != nil { // Every response needs a permission check.
			return err
		}
		page.KeepLang(r)
		return r.Redirect(paths.Account)
	}
}

func (s *Pages) readAccount(r *page.Request, d *AccountPage) error {
	d.Person = page.PersonView(r.User)
	d.OmitsCurrent = people.HasJustTypedTemporaryPassword(r.Caller, r.Began)
	return r.ReadState(func(tx *access.Scope) error {
		if !d.Values.Has("nickname") {
			// r.User may be older than the form that has led here.
			d.Values = url.Values{"nickname": {tx.Viewer.Nickname}}
		}

		d.Temporary = tx.HasTemporaryPassword()
		d.Guessable = access.FlagsOf(r.Claims().ID).IsGuessable
		zone := page.Zone(tx.Params().Zone)
		// List the recent sign-ins and downloads from the internet, so that the user can notice a misuse.
		uses, err := s.uses.Own(tx)
		if err != nil {
			return err
		}
		for _, u := range uses {
			d.Uses = append(d.Uses, Use{Action: u.Action, What: u.Note, At: zone.Local(u.At)})
		}

		signIns, err := r.SignIns(tx, r.User.ID)
		if err != nil {
			return err
		}
		for _, one := range signIns {
			d.SignIns = append(d.SignIns, ListedSignIn{
				ID: one.ID.String(), Device: one.Device, Since: zone.Local(one.Issued), Current: one.Current,
				FromHome: access.FlagsOf(one.ID).FromOutside,
			})
		}
		return nil
	})
}

func (s *Pages) changePassword(r *page.Request, in *page.Form, _ *AccountPage) (page.Next, error) {
	in.Drop("repeated_password")
	if in.Get("repeated_password") != in.Get("password") {
		in.Wrong("repeated_password", invalid.Conflict, "password")
	}
	change, err := readOwnPassword(r, in)
	if err != nil {
		return nil, err
	}
	if err := RefuseGuessable(r, change.Password, attendance.PutUser{UserID: r.User.ID}); err != nil {
		return nil, err
	}
	_, err = s.Auth.SetPassword(r.Request, in.Key, change)
	return page.Done(paths.Account, "password_changed"), err
}

// readOwnPassword reads a password change from the form. A user who has just signed in with a temporary password need
// not type it again.
func readOwnPassword(r *page.Request, in *page.Form) (people.PasswordChange, error) {
	if in.Get("current_password") == "" && people.HasJustTypedTemporaryPassword(r.Caller, r.Began) {
		return people.ReadFirstPassword(in.Body, r.Caller)
	}
	return people.ReadPasswordChange(in.Body, r.Caller, r.User.ID)
}

func setOwnNickname(r *page.Request, in *page.Form, _ *AccountPage) (page.Next, error) {
	then := page.Done(paths.Account, "nickname_saved").Naming(page.Details{Name: in.Get("nickname")})
	return then, people.SetOwnNickname(r.Context(), r.Caller, in.Key, in.Body)
}

func endOwnSignIn(r *page.Request, in *page.Form, _ *AccountPage) (page.Next, error) {
	return page.Done(paths.Account, "session_ended"), r.EndSignIn(in.Key, r.User.ID, in.Get("session"))
}

func signOutEverywhere(r *page.Request, in *page.Form, _ *AccountPage) (page.Next, error) {
	return page.Done(paths.Account, "sessions_ended"), r.SignOutEverywhere(in.Key)
}

// RefuseGuessable returns an invalid.Field if text, a new password, is made of the names or numbers of the user or the
// school. The argument of is the command that creates the user, or contains only the id of an existing user. The API
// accepts such a password, and the pages then ask the user to change it.
func RefuseGuessable(r *page.Request, text string, of attendance.PutUser) error {
	return r.Find(r.Context(), func(tx *access.Scope) (err error) {
		u := of.Apply(attendance.User{})
		if of.UserID != 0 {
			if u, err = tx.User(of.UserID); err != nil {
				return err
			}
		}
		own, err := people.OwnNames(tx, u)
		if err != nil {
			return err
		}
		return own.Check(text)
	})
}
