package rest

import (
	"cmp"
	"net/http"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/httpapi/password"
	"hadir/httpapi/web"
)

type sessionJSON struct {
	Token     string   `json:"token,omitempty"`
	ExpiresAt web.Time `json:"expires_at"`
	User      userJSON `json:"user"`
}

func jsonSession(s auth.Session) sessionJSON {
	return sessionJSON{Token: s.Token, ExpiresAt: web.Time(s.Expires), User: jsonUser(s.User)}
}

func (a *API) postSession(r *auth.Request) error {
	in := r.ReadJSON()
	login, hasLogin := in.Text("login", auth.MaxLogin)
	email, hasEmail := in.Text("email", auth.MaxLogin)
	if hasLogin == hasEmail {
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
	auth.SetCookie(r.Request, s)
	return r.SendJSON(http.StatusOK, jsonSession(s))
}

func (a *API) getSession(r *auth.Request) error {
	return r.SendJSON(http.StatusOK, jsonSession(auth.Session{User: r.User, Expires: r.Expires}))
}

func (a *API) deleteSession(r *auth.Request) error {
	q := r.Query("everywhere")
	everywhere := q.Flag("everywhere")
	if err := q.Done(); err != nil {
		return err
	}
	if everywhere {
		if err := change(r, attendance.BumpSessionEpoch{UserID: r.User.ID}); err != nil {
			return err
		}
	}
	auth.DropCookie(r.Request)
	return r.SendNothing()
}

func (a *API) deleteSessions(r *auth.Request) error {
	q := r.Query("everybody")
	if !q.Flag("everybody") {
		q.Wrong("everybody", invalid.Choice, "true")
	}
	if err := q.Done(); err != nil {
		return err
	}
	if err := change(r, attendance.BumpSessionEpoch{}); err != nil {
		return err
	}
	return r.SendNothing()
}

// change decides a command under the idempotency key of the request.
func change(r *auth.Request, body attendance.Body) error {
	key, err := r.IdempotencyKey()
	if err != nil {
		return err
	}
	_, err = r.Change(r.Context(), key, body)
	return err
}

type ticketJSON struct {
	Ticket    string   `json:"ticket"`
	ExpiresAt web.Time `json:"expires_at"`
	NodeID    string   `json:"node_id"`
}

func (a *API) postTicket(r *auth.Request) error {
	name, until, err := a.Auth.NewTicket(r)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, ticketJSON{name, web.TimeOf(until), a.Node.Name()})
}
