package pages

import (
	"net/http"
	"net/url"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page on which users manage their own account: they change their password or nickname, and see
// and end their sign-ins.

// accountRoutes returns the routes of the user's own account. Its forms contain no idempotency key: they are safe to
// repeat, and a second attempt may send a different password.
func (s *Site) accountRoutes() []auth.Route {
	p, self := newPage(s, "account", s.readAccount), access.SignedIn.About(access.Self)
	return []auth.Route{
		get(accountPath, self, p.show).FromHome(),
		post(accountPath+"/password", self, p.form(s.changePassword)).ForRescue().FromHome(),
		post(accountPath+"/nickname", access.Staff.About(access.Self), p.form(setOwnNickname)).FromHome(),
		post(accountPath+"/sessions", self, p.form(endOwnSignIn)).FromHome(),
		post("/sign-out/everywhere", self, p.form(signOutEverywhere)).ForRescue().FromHome(),
	}
}

// needsOwnPassword reports whether a route needs withOwnPassword. That applies to every whole page for signed-in users,
// except the account page, where the password is changed.
func needsOwnPassword(route auth.Route) bool {
	forUsers := !route.Access.Public() || route.Path == "/"
	return forUsers && route.Method == http.MethodGet && !route.Part && route.Path != accountPath
}

// withOwnPassword sends a user with a temporary or guessable password to the form that changes it. The change needs a
// leader, so without one the user may check in first.
func (s *Site) withOwnPassword(next handler) handler {
	return func(r *auth.Request) error {
		if r.Caller == nil || !r.MustChangePassword() || s.Node.Status().Leader == "" {
			return next(r)
		}
		if err := r.Need(r.Context(), r.User.ID); err != nil { // Every response needs a permission check.
			return err
		}
		keepLang(r)
		return r.Redirect(accountPath)
	}
}

func (s *Site) readAccount(r *request, d *ui.AccountPage) error {
	d.Person = uiPerson(r.User)
	d.OmitsCurrent = people.HasJustTypedTemporaryPassword(r.Caller, r.Began)
	return r.readState(func(tx *access.Scope) error {
		u, err := tx.User(r.User.ID) // r.User may be older than the form that has led here
		if err != nil {
			return err
		}
		if !d.Values.Has("nickname") {
			d.Values = url.Values{"nickname": {u.Nickname}}
		}

		d.Temporary = tx.HasTemporaryPassword(r.User.ID)
		d.Guessable = access.FlagsOf(r.Claims().ID).IsGuessable
		zone := siteZone(tx.Params().Zone)
		// List the recent sign-ins and downloads from the internet, so that the user can notice a misuse.
		uses, err := s.uses.Own(tx)
		if err != nil {
			return err
		}
		for _, u := range uses {
			d.Uses = append(d.Uses, ui.Use{Action: u.Action, What: u.Note, At: zone.local(u.At)})
		}

		signIns, err := r.SignIns(tx, r.User.ID)
		if err != nil {
			return err
		}
		for _, one := range signIns {
			d.SignIns = append(d.SignIns, ui.ListedSignIn{
				ID: one.ID.String(), Device: one.Device, Since: zone.local(one.Issued), Current: one.Current,
				FromHome: access.FlagsOf(one.ID).FromOutside,
			})
		}
		return nil
	})
}

func (s *Site) changePassword(r *request, in *form, _ *ui.AccountPage) (next, error) {
	in.Drop("repeated_password")
	if in.text("repeated_password") != in.text("password") {
		in.Wrong("repeated_password", invalid.Conflict, "password")
	}
	change, err := readOwnPassword(r, in)
	if err != nil {
		return nil, err
	}
	if err := refuseGuessable(r, change.Password, attendance.PutUser{UserID: r.User.ID}); err != nil {
		return nil, err
	}
	_, err = s.Auth.SetPassword(r.Request, in.key, change)
	return done(accountPath, "password_changed"), err
}

// readOwnPassword reads a password change from the form. A user who has just signed in with a temporary password need
// not type it again.
func readOwnPassword(r *request, in *form) (people.PasswordChange, error) {
	if in.text("current_password") == "" && people.HasJustTypedTemporaryPassword(r.Caller, r.Began) {
		return people.ReadFirstPassword(in.Body, r.Caller)
	}
	return people.ReadPasswordChange(in.Body, r.Caller, r.User.ID)
}

func setOwnNickname(r *request, in *form, _ *ui.AccountPage) (next, error) {
	then := done(accountPath, "nickname_saved").naming(details{name: in.text("nickname")})
	return then, people.SetOwnNickname(r.Context(), r.Caller, in.key, in.Body)
}

func endOwnSignIn(r *request, in *form, _ *ui.AccountPage) (next, error) {
	return done(accountPath, "session_ended"), r.EndSignIn(in.key, r.User.ID, in.text("session"))
}

func signOutEverywhere(r *request, in *form, _ *ui.AccountPage) (next, error) {
	return done(accountPath, "sessions_ended"), r.SignOutEverywhere(in.key)
}
