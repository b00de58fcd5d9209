package pages

import (
	"net/http"

	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/people"
	"hadir/ui"
)

// needsOwnPassword reports whether a route shows a whole page to a user, other than the account.
func needsOwnPassword(route auth.Route) bool {
	forUsers := !route.Access.Public() || route.Path == "/"
	return forUsers && route.Method == http.MethodGet && !route.Part && route.Path != accountPath
}

// withOwnPassword sends a user with a temporary password to the form that changes it. The change needs a leader, so
// without one the user may check in first.
func (s *Site) withOwnPassword(next handler) handler {
	return func(r *auth.Request) error {
		if r.Caller == nil || !r.MustChangePassword || s.Node.Status().Leader == "" {
			return next(r)
		}
		if err := r.Need(r.Context(), r.User.ID); err != nil { // every response must consult the scope
			return err
		}
		keepLang(r)
		return r.Redirect(accountPath)
	}
}

func (s *Site) account(r *auth.Request) error { return s.showAccount(r, http.StatusOK, ui.Form{}) }

func (s *Site) showAccount(r *auth.Request, status int, form ui.Form) error {
	q := query(r)
	how := latest(r, q)
	d := ui.AccountPage{Form: form, Person: uiPerson(r.User)}
	d.Form.Done = q.Text("did")
	if err := q.Done(); err != nil {
		return err
	}
	fresh, err := r.Read(how, func(tx *access.Scope) error {
		d.Temporary = tx.HasTemporaryPassword(r.User.ID)
		zone := site(tx.Params().Zone)
		sessions, err := r.Sessions(tx, r.User.ID)
		for _, one := range sessions {
			d.Sessions = append(d.Sessions, ui.Session{
				ID: one.ID.String(), Device: one.Device, Since: zone.local(one.Issued), Current: one.Current,
			})
		}
		return err
	})
	if err != nil {
		return err
	}
	d.Stale = fresh.Stale
	return s.screen(r, status, "account", d)
}

// accountForm reads a form of the account page and processes it. If that fails, it shows the page again. The forms
// get a new key each time: they are safe to repeat, and a second attempt may have another password.
func (s *Site) accountForm(r *auth.Request, done string, process func(*form) error) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	if err := process(in); err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error { return s.showAccount(r, status, form) })
	}
	return did(r, accountPath, done)
}

func (s *Site) changePassword(r *auth.Request) error {
	return s.accountForm(r, "password_changed", func(in *form) error {
		in.Drop("repeated_password")
		if in.text("repeated_password") != in.text("password") {
			in.Wrong("repeated_password", invalid.Conflict, "password")
		}
		change, err := people.ReadPasswordChange(in.Body, r.Caller, r.User.ID)
		if err != nil {
			return err
		}
		_, err = s.Auth.SetPassword(r, in.key, change)
		return err
	})
}

func (s *Site) endOwnSession(r *auth.Request) error {
	return s.accountForm(r, "session_ended", func(in *form) error {
		return r.EndSession(in.key, r.User.ID, in.text("session"))
	})
}

func (s *Site) signOutEverywhere(r *auth.Request) error {
	return s.accountForm(r, "sessions_ended", func(in *form) error { return r.SignOutEverywhere(in.key) })
}
