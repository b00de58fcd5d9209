package pages

import (
	"errors"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// SendProblem shows a problem to a person. Without a session the browser goes to the sign-in page; JavaScript that
// fetches a part of a page, or asks another server than its own, receives the HTTP status.
func (s *Site) SendProblem(r *auth.Request, p *problem.Problem) {
	// Too many requests come from outside the school's network.
	if errors.Is(p, auth.ErrOverShare) { // A flood must cost neither a read nor a template.
		_ = r.SendText(p.Status(), page.LangOf(r).Text("error.busy")+"\n")
		return
	}
	isClosed := p.Code == problem.CodeSchoolOnly // the page is available only in the school's network
	// Guardians have no account, and get an error page of their own.
	if r.Route != nil && r.Route.IsFamily() && !isClosed {
		s.family.SendFamilyProblem(r, p)
		return
	}
	isPart := r.Route != nil && r.Route.Part && r.HTTP.Method == http.MethodGet
	if p.Status() == http.StatusUnauthorized && r.Route != nil && !isPart && !r.IsFailover() {
		_ = r.Redirect(s.account.SignInURL(r))
		return
	}
	if p.Code == problem.CodeForbidden && followsSavedForm(r) {
		_ = r.Redirect(paths.First + "?" + r.HTTP.URL.RawQuery)
		return
	}
	if r.Route == nil || isClosed { // The caller is not identified yet, but the navigation depends on the caller.
		route := page.Get("", access.Browsers, nil)
		if c, err := s.Auth.Admit(r.Request, &route); err == nil {
			r.Caller = c
		}
	}
	// An unattended screen must recover by itself.
	if path := r.HTTP.URL.Path; path == auth.DisplayPath || path == auth.KioskPath || path == auth.GatePath {
		r.Header().Set("Refresh", "10")
	}
	view := ui.ErrorPage{Status: p.Status(), Code: page.ProblemKey(p), Request: r.ID}
	if errors.Is(p, page.ErrDuplicate) {
		view.Code = attendance.DuplicateStatus.String()
	}
	if err := s.SendScreen(r, p.Status(), "", attendance.DayRange{}, view); err != nil {
		s.Log.Error("cannot render problem", "request", r.ID, "error", err)
		_ = r.SendText(http.StatusInternalServerError, p.Title()+"\n")
	}
}

// followsSavedForm reports whether a request opens the page with a form's success message; see [page.Done]. That page
// may need another permission than the form, and the user's first page then shows the message instead. For example, a
// former homeroom teacher saves the roll call of her last day, but may not see the class today.
func followsSavedForm(r *auth.Request) bool {
	isPage := r.Route != nil && !r.Route.Part && r.HTTP.Method == http.MethodGet
	return isPage && r.Route.Path != paths.First && r.HTTP.URL.Query().Has("did")
}
