package overview

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
)

func (s *Pages) firstPageRoutes() []auth.Route {
	return []auth.Route{page.Get(paths.First, access.Browsers.About(access.Self), s.firstPage).FromHome()}
}

// firstPage opens the caller's first tab, or for a guest the sign-in page.
func (s *Pages) firstPage(r *auth.Request) error {
	if r.Caller != nil && r.HTTP.URL.Query().Has("unsaved") { // An unsaved form belongs to another user.
		if err := r.Need(r.Context(), r.User.ID); err != nil { // Every response needs a permission check.
			return err
		}
		return s.AccountPages.SignInPage().Show(r)
	}

	// Extend the sign-in only while this node's data is complete. Otherwise the wait for the leader would only delay
	// the page.
	if s.Incomplete() == 0 {
		if err := s.Auth.Extend(r); err != nil {
			s.Log.Info("cannot extend a session", "request", r.ID, "error", err)
		}
	}
	if r.Caller == nil || r.User.Role == attendance.Student {
		return s.CheckInPages.ShowHome(r)
	}

	tabs := page.Navigation[r.User.Role]
	_, err := r.Read(cluster.Read{}, func(tx *access.Scope) (err error) {
		if r.User.Role == attendance.Teacher {
			tabs, err = page.WorkOf(tx, r.User, attendance.MillisOf(r.Began))
		}
		return err
	})
	if err != nil {
		return err
	}
	if tabs[0] == page.TodayTab {
		return page.New(s.Site, page.TodayTab.Key, s.readAgenda, "later").Show(r)
	}

	page.KeepLang(r)
	if q := r.HTTP.URL.Query(); q.Has("did") { // A phone resends a form until it sees this confirmation.
		return r.Redirect(page.URL(tabs[0].Href, "did", q.Get("did"), "min_index", q.Get("min_index")))
	}
	return r.Redirect(tabs[0].Href)
}
