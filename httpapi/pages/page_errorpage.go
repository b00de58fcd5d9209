package pages

import (
	"errors"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/ui"
)

// SendProblem shows a problem to a person. Without a session the browser goes to the sign-in page; JavaScript that
// fetches a part of a page, or asks another server than its own, receives the HTTP status.
func (s *Site) SendProblem(r *auth.Request, p *problem.Problem) {
	// Too many requests come from outside the school's network.
	if errors.Is(p, auth.ErrOverShare) { // A flood must cost neither a read nor a template.
		_ = r.SendText(p.Status(), langOf(r).Text("error.busy")+"\n")
		return
	}
	isClosed := p.Code == problem.CodeSchoolOnly // the page is available only in the school's network
	// Guardians have no account, and get an error page of their own.
	if r.Route != nil && r.Route.IsFamily() && !isClosed {
		s.sendFamilyProblem(r, p)
		return
	}
	isPart := r.Route != nil && r.Route.Part && r.HTTP.Method == http.MethodGet
	if p.Status() == http.StatusUnauthorized && r.Route != nil && !isPart && !r.IsFailover() {
		_ = r.Redirect(s.signInURL(r))
		return
	}
	if r.Route == nil || isClosed { // The caller is not identified yet, but the navigation depends on the caller.
		route := get("", access.Browsers, nil)
		if c, err := s.Auth.Admit(r.Request, &route); err == nil {
			r.Caller = c
		}
	}
	// An unattended screen must recover by itself.
	if path := r.HTTP.URL.Path; path == auth.DisplayPath || path == auth.KioskPath || path == auth.GatePath {
		r.Header().Set("Refresh", "10")
	}
	page := ui.ErrorPage{Status: p.Status(), Code: problemKey(p), Request: r.ID}
	if errors.Is(p, errDuplicate) {
		page.Code = attendance.DuplicateStatus.String()
	}
	if err := s.screen(r, p.Status(), "", attendance.DayRange{}, page); err != nil {
		s.Log.Error("cannot render problem", "request", r.ID, "error", err)
		_ = r.SendText(http.StatusInternalServerError, p.Title()+"\n")
	}
}

var errDuplicate = errors.New("check-in is a duplicate")

// problemKey selects the text of a problem. It is more specific than the code if the causes need different remedies.
// For example, an unknown time has the same code as a missing leader.
func problemKey(p *problem.Problem) string {
	if p.Rule != "" {
		return string(p.Code) + "." + string(p.Rule)
	}
	if errors.Is(p, cluster.ErrTimeUnknown) {
		return "time_unknown"
	}
	if errors.Is(p, home.ErrOwnPassword) {
		return "own_password"
	}
	if errors.Is(p, auth.ErrOwnServer) {
		return ui.OwnServerCode
	}
	if errors.Is(p, resend.ErrLost) {
		return "lost_in_restore"
	}
	return string(p.Code)
}
