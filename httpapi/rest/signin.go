package rest

import (
	"cmp"
	"net/http"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
)

// This file serves signing in and out, listing and ending a user's sign-ins, and stream tickets.

type signInJSON struct {
	Token     string   `json:"token,omitempty"`
	ExpiresAt web.Time `json:"expires_at"`
	User      userJSON `json:"user"`

	MustChangePassword bool `json:"must_change_password,omitempty"`
}

func jsonSignIn(s auth.SignIn) signInJSON {
	return signInJSON{s.Token, web.Time(s.Expires), jsonUser(s.User), s.MustChangePassword}
}

func (a *API) postSignIn(r *auth.Request) error {
	in := r.ReadJSON()
	login, hasLogin := in.Text("login", auth.MaxLogin)
	email, hasEmail := in.Text("email", auth.MaxLogin)
	if hasLogin == hasEmail { // Exactly one of the two is required.
		in.Check(invalid.New("login", invalid.OneOf, "login, email"))
	}
	secret := in.RequiredText("password", password.MaxLen)
	if err := in.Done(); err != nil {
		return err
	}
	s, err := a.Auth.SignIn(r.Request, cmp.Or(login, email), secret)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonSignIn(s))
}

func (a *API) getSignIn(r *auth.Request) error {
	s := auth.SignIn{User: r.User, Expires: r.Expires, MustChangePassword: r.MustChangePassword()}
	return r.SendJSON(http.StatusOK, jsonSignIn(s))
}

func (a *API) deleteSignIn(r *auth.Request) error {
	q := r.Query("everywhere")
	everywhere := q.Flag("everywhere")
	if err := q.Done(); err != nil {
		return err
	}
	if everywhere {
		return act(r, r.SignOutEverywhere)
	}
	return act(r, r.SignOut)
}

// deleteSignIns signs out all users. It requires the parameter everybody=true as a confirmation.
func (a *API) deleteSignIns(r *auth.Request) error {
	q := r.Query("everybody")
	if !q.Flag("everybody") {
		q.Wrong("everybody", invalid.Choice, "true")
	}
	if err := q.Done(); err != nil {
		return err
	}
	return act(r, func(key string) error { return r.SignOutAll(r.Context(), key) })
}

type listedSignInJSON struct {
	ID        string   `json:"id"`
	Device    string   `json:"device"`
	CreatedAt web.Time `json:"created_at"`
	ExpiresAt web.Time `json:"expires_at"`
	Current   bool     `json:"current"`

	FromOutside bool `json:"from_outside,omitempty"` // The user signed in from outside the school's network.
}

func (a *API) getUserSignIns(r *auth.Request) error {
	user, err := r.PathID()
	if err != nil {
		return err
	}
	return sendList(r, r.FreshQuery(), func(scope *access.Scope, page *web.List[listedSignInJSON]) (string, error) {
		signIns, err := r.SignIns(scope, user)
		if err != nil {
			return "", err
		}
		for _, s := range signIns {
			page.Items = append(page.Items, listedSignInJSON{
				ID: s.ID.String(), Device: s.Device, CreatedAt: web.Time(s.Issued), ExpiresAt: web.Time(s.Expires),
				Current: s.Current, FromOutside: access.FlagsOf(s.ID).FromOutside,
			})
		}
		return "", nil
	})
}

func (a *API) deleteUserSignIn(r *auth.Request) error {
	user, err := r.PathID()
	if err != nil {
		return err
	}
	return act(r, func(key string) error { return r.EndSignIn(key, user, r.Var("session")) })
}

type ticketJSON struct {
	Ticket    string   `json:"ticket"`
	ExpiresAt web.Time `json:"expires_at"`
	NodeID    string   `json:"node_id"`
}

// postTicket returns a short-lived ticket, which a client puts in the URL of the WebSocket instead of its sign-in
// token.
func (a *API) postTicket(r *auth.Request) error {
	name, until, err := a.Auth.NewTicket(r)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, ticketJSON{name, web.TimeOf(until), a.Node.Name()})
}
