package account

import (
	"cmp"
	"net/http"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// This file signs users in and out. If a sign-in ends while a form is open, a dialog lets the same user sign in again
// without losing the input.

func (s *Pages) signInRoutes() []auth.Route {
	return []auth.Route{
		page.Post("/sign-in", access.Browsers, s.SignInPage().Form(s.signIn)).FromHome(),
		page.Part("/sign-in/again", access.Browsers, s.checkSignInPage).FromHome(),
		page.Post("/sign-out", access.Browsers, s.signOut).ForRescue().FromHome(),
	}
}

// SignInPage returns the page with the sign-in form.
func (s *Pages) SignInPage() page.Page[SignIn] {
	return page.New(s.Site, "home", s.readSignIn, "login", "unsaved")
}

// SignInURL returns the URL of the sign-in page for a request without a sign-in. Signing in then leads to the requested
// page, or to the page from which the form was sent.
func (s *Pages) SignInURL(r *auth.Request) string {
	if r.HTTP.Method == http.MethodPost {
		return page.URL(paths.First, "next", s.FormPage(r), "unsaved", "true")
	}
	return page.URL(paths.First, "next", s.ReturnURL(r.HTTP.URL.RequestURI()))
}

func (s *Pages) readSignIn(r *page.Request, d *SignIn) error {
	d.Login = cmp.Or(d.Login, r.Params.Text("login")) // from the QR code on a printed password slip
	d.OfferedLogin = r.HTTP.URL.Query().Get("login")
	d.Next = cmp.Or(d.Next, s.ReturnURL(r.LongParam("next")))
	d.IsUnsaved = r.Params.Flag("unsaved")
	if r.IsOutside { // The buttons for a demo's accounts contain their passwords.
		return nil
	}

	for _, a := range s.Accounts {
		d.Accounts = append(d.Accounts, Account(a))
	}
	return nil
}

// checkSignInPage responds with 204 if the browser is signed in as the user in the query. Otherwise it sends the dialog
// in which that user signs in again. Pages request it before they submit a form. The dialog contains no personal data.
func (s *Pages) checkSignInPage(r *auth.Request) error {
	q := page.ReadQuery(r.HTTP.URL.RawQuery, "user_id", "saves")
	d := SignInDialog{User: q.Number("user_id", 0, input.MaxID, 0), Saves: q.Flag("saves")}
	if err := q.Done(); err != nil {
		return err
	}

	if r.HasSignIn() && r.User.ID == d.User {
		return r.SendNothing()
	}
	return s.SendTemplate(r, http.StatusOK, ui.TemplateOf(d), s.Frame(r), d)
}

// OnlyForViewer refuses a form whose parameter viewer names a user other than the caller. That happens on a shared PC,
// when the next person has signed in while an older tab is still open.
func OnlyForViewer(do page.Handler) page.Handler {
	return func(r *auth.Request) error {
		viewer := r.HTTP.URL.Query().Get("viewer")
		if viewer != "" && r.HasSignIn() && viewer != strconv.FormatUint(r.User.ID, 10) {
			return access.ErrNoSignIn
		}
		return do(r)
	}
}

// signInErrors contains the text keys of the problems that the sign-in form shows.
var signInErrors = map[problem.Code]string{
	problem.CodeUnauthenticated: "error.wrong", problem.CodeRateLimited: "error.limited",
	problem.CodeOverloaded: "error.busy", problem.CodeNotReady: "error.not_ready",
}

// signIn signs the user in. The dialog of checkSignInPage also sends the field user_id. Only that user may then sign
// in, and success is reported with status 204 instead of a redirect.
func (s *Pages) signIn(r *page.Request, in *page.Form, d *SignIn) (page.Next, error) {
	onlyUser, err := in.Number("user_id", 63)
	if err != nil {
		return nil, err
	}
	d.Next = s.ReturnURL(in.Get("next"))
	login := cmp.Or(in.Get("login"), in.Get("email")) // The API accepts both names, too.
	secret := in.Get("password")
	if len(login) > auth.MaxLogin || len(secret) > password.MaxLen {
		d.Error = "error.wrong"
		return page.Stay(http.StatusUnauthorized), nil
	}

	signedIn, err := s.Auth.SignInOnly(r.Request.Request, onlyUser, login, secret)
	if err != nil {
		p := problem.Of(err)
		text, known := signInErrors[p.Code]
		if !known {
			return nil, err
		}
		if onlyUser != 0 && p.Code == problem.CodeUnauthenticated {
			text = "error.same_user"
		}
		r.Fail(p, err)
		d.Login, d.Error = login, text
		return page.Stay(p.Status()), nil
	}

	if onlyUser != 0 {
		return (*page.Request).SendNothing, nil
	}
	if s.Operator.Demo != nil && signedIn.User.Role == attendance.Admin {
		return page.GoTo(cmp.Or(d.Next, paths.Cluster)), nil
	}
	return page.GoTo(cmp.Or(d.Next, paths.First)), nil
}

// signOut signs the browser out. Another server than the browser's own cannot delete the cookie, so it succeeds only
// once the cluster has ended the sign-in.
func (s *Pages) signOut(r *auth.Request) error {
	if !r.IsFailover() {
		s.Auth.SignOutBrowser(r)
		return r.Redirect(paths.First)
	}
	if err := r.SignOutOnce(r.Context()); err != nil {
		return err
	}
	return r.SendNothing()
}
