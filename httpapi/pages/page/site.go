package page

import (
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/ui"
)

// Site contains what the handlers of all pages need. Its methods may be called concurrently.
type Site struct {
	access.Cluster
	Log       *slog.Logger
	Auth      *auth.Authenticator
	Jobs      admin.Jobs
	Live      *live.Live
	Spool     *sheet.Spool
	Operator  *admin.Operator
	Templates *ui.Pages

	Health      *health.Checker
	HealthAllow []netip.Prefix // networks that may read the health status without a session

	// IsPage reports whether a browser can open a path as a whole page.
	IsPage func(path string) bool
	// Lacks reports whether an address leads to a page that the school does not have, because a hosting provider runs
	// its servers.
	Lacks func(href string) bool
	// AfterTask may add to the success message of a page, before the page is sent.
	AfterTask func(r *Request) error
}

const langCookie = "hadir_lang"

// LangOf returns the language that was chosen, or that of the browser.
func LangOf(r *auth.Request) ui.Lang {
	if lang, ok := ui.ParseLang(r.HTTP.URL.Query().Get("lang")); ok {
		return lang
	}
	if cookie, err := r.HTTP.Cookie(langCookie); err == nil {
		if lang, ok := ui.ParseLang(cookie.Value); ok {
			return lang
		}
	}
	return ui.PreferredLang(r.HTTP.Header.Get("Accept-Language"))
}

// KeepLang stores a choice of the language in the browser.
func KeepLang(r *auth.Request) {
	if lang, ok := ui.ParseLang(r.HTTP.URL.Query().Get("lang")); ok {
		KeepChoice(r, langCookie, string(lang))
	}
}

// KeepChoice stores a value in the browser for a year.
func KeepChoice(r *auth.Request, cookie, value string) {
	r.SetCookie(http.Cookie{Name: cookie, Value: value, Path: "/", MaxAge: 365 * 24 * 3600})
}

// Frame returns the data for the layout around a page: the language, the user, the navigation and the cluster's status.
func (s *Site) Frame(r *auth.Request) ui.Frame { return s.FrameWith(r, s.Node.Status()) }

// FrameWith is like Frame, for a caller that also needs the cluster's status.
func (s *Site) FrameWith(r *auth.Request, status cluster.Status) ui.Frame {
	f := ui.Frame{Lang: LangOf(r), Pulse: s.pulse(status, r.Began), IsOutside: r.IsOutside}
	f.IsSinglePC, f.HasOneServer = s.IsSinglePC(status), HasOneServer(status)
	f.IsAudience = s.isAudience(r)
	f.OnlyGuardians = r.IsOutside && !r.Home.IsOpenToMembers()
	if r.Route != nil && r.HTTP.Method == http.MethodGet && !r.Route.Part {
		f.Here = r.HTTP.URL.EscapedPath()
	}
	if r.HTTP.Method == http.MethodPost {
		f.FormPage = s.FormPage(r)
	}
	if r.HasSignIn() {
		f.User = &ui.User{ID: r.User.ID, Name: r.User.Name, Role: r.User.Role.String(), NonTeaching: r.User.NonTeaching}
		f.User.CalledName, f.User.Login = r.User.CalledName(), r.User.SignInName()
		f.Nav = Navigation[r.User.Role]
	}
	return f
}

// HasOneServer reports whether the names of nodes would mean nothing to the users of a site.
func HasOneServer(status cluster.Status) bool { return len(status.Nodes) < 2 }

// pulse returns the cluster's status for the page header: the leader, the time, and the gravest reason why this node
// may lack some of today's check-ins.
func (s *Site) pulse(status cluster.Status, now time.Time) ui.Pulse {
	reasons := s.Doubts().Today()
	p := ui.Pulse{
		Node: s.Node.Name(), Leader: status.Leader, Incomplete: reasons.Gravest(),
		Epoch: resend.Epoch(status.History()), School: resend.School(status.Cluster, status.Former),
		IsRestored: status.Epoch > 1,
		Time:       now, TimeIsChecked: status.Time.Trust == siteclock.BySource || status.Time.Doubt != "",
	}
	// A start explains all reasons except a full disk and a wrong clock.
	if status.Starting && reasons&(incomplete.DiskFull|incomplete.WrongTime) == 0 {
		p.Incomplete = "starting"
	}
	return p
}

// SendTemplate sends a template, filled with data.
func (s *Site) SendTemplate(r *auth.Request, status int, template string, f ui.Frame, data any) error {
	f.Operator = s.Hosting.Operator
	page, err := s.Templates.Render(template, f, data)
	if err != nil {
		return err
	}
	r.Header().Add("Vary", "Accept-Language, Accept-Encoding, Cookie")
	isWorthIt := len(page) >= minCompressed && accepts(r.HTTP.Header.Get("Accept-Encoding"), "gzip")
	if isWorthIt && MayCompress(r.HTTP, status, data) {
		if page, err = compress(page); err != nil {
			return err
		}
		r.Header().Set("Content-Encoding", "gzip")
	}
	return r.SendPage(status, page, f.OtherServers...)
}

// SendScreen sends a whole page inside its frame. active is the key of its navigation tab. days are the days whose
// attendance the page shows, if they are other than today.
func (s *Site) SendScreen(r *auth.Request, status int, active string, days attendance.DayRange, page any) error {
	servers := s.Node.Status()
	f := s.FrameWith(r, servers)
	if err := s.addDirectory(r, servers, &f); err != nil {
		return err
	}
	f.Pulse.ListsWarnings = showsWarnings(f.Here)
	// Warn if times on the page's days await correction after a wrong server clock.
	f.HasShiftedDays = f.Pulse.Incomplete == "" && s.Doubts().Shifted.Days.Overlaps(days)
	// Read the school's name and settings, and a teacher's tabs. hidden lists the pages that the school does not use.
	var hidden []string
	err := s.ReadStructure(r.Context(), cluster.Read{}, func(tx structure.Reader) error {
		f.School, hidden = tx.Params().School, unoffered(tx)
		f.Now = Zone(tx.Params().Zone).Local(attendance.MillisOf(r.Began))
		f.NoGate = !settings.Gate.IsOn(tx)
		var errCopy, errLetterhead, errNav error
		f.IsCopy, errCopy = backups.IsCopy(tx)
		f.Letterhead, errLetterhead = readLetterhead(tx)
		if r.Kind() == access.Teacher {
			var work []ui.NavItem
			work, errNav = WorkOf(tx, r.User, attendance.MillisOf(r.Began))
			if errNav != nil {
				work = []ui.NavItem{TodayTab} // The page is still sent, with the tabs that every teacher has.
			}
			f.Nav = TabsOf(work)
		}
		return errors.Join(errCopy, errLetterhead, errNav)
	})
	if err != nil { // error pages and the page about the cluster must work without a readable state
		s.Log.Debug("cannot read the frame of a page", "request", r.ID, "error", err)
	}
	if s.Operator.Demo == nil {
		hidden = append(hidden, paths.Replicas)
	}
	// Find the page's place in the navigation.
	path := r.HTTP.URL.Path
	f.Tab = tabOf(f, active, path)
	f.Below = f.Tab.Href != "" && f.Tab.Href != path
	if _, p := Locate(path); active != "" && !s.Lacks(p.Item.Href) {
		placeIn(&f, path, hidden)
	}
	if view, ok := page.(ui.FramedPage); ok {
		view.AdjustFrame(&f)
	}
	s.AddHealth(r, &f)
	return s.SendTemplate(r, status, ui.TemplateOf(page), f, page)
}

// IsSinglePC reports whether the school runs on a single server. It returns false in a demo.
func (s *Site) IsSinglePC(status cluster.Status) bool {
	return len(status.Nodes) == 1 && s.Operator.Demo == nil
}

// NodeNames returns the names of all nodes.
func (s *Site) NodeNames() (names []string) {
	for _, n := range s.Node.Status().Nodes {
		names = append(names, n.Name)
	}
	return names
}
