package pages

import (
	"hadir/attendance"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/ui"
)

// firstPath is the address of the school, and of the icon on a home screen.
const firstPath = "/"

// firstPage opens the caller's first tab, or for a guest the sign-in page.
func (s *Site) firstPage(r *auth.Request) error {
	if r.Caller == nil || r.User.Role == attendance.Student {
		return s.home(r)
	}

	tabs := navigation[r.User.Role]
	_, err := r.Read(cluster.Read{}, func(tx *access.Scope) (err error) {
		if r.User.Role == attendance.Teacher {
			tabs, err = workOf(tx.ReadTx, r.User, attendance.MillisOf(r.Began))
		}
		return err
	})
	if err != nil {
		return err
	}
	if tabs[0] == todayTab {
		return newPage(s, todayTab.Key, s.readAgenda).show(r)
	}

	keepLang(r)
	return r.Redirect(tabs[0].Href)
}

// readAgenda reads what waits for a teacher.
func (s *Site) readAgenda(r *request, d *ui.Agenda) error {
	t := s.newTellings(r)
	err := r.readLive(&d.Live, func(tx *access.Scope, _ attendance.Day) (err error) {
		if d.Untaken, err = s.readOwnUntaken(tx); err != nil {
			return err
		}
		if d.Requests, err = s.readRequests(tx, firstPath); err != nil {
			return err
		}
		return s.readOwnTellings(tx, t)
	})

	t.complete()
	d.Untold = t.untold(0, "")
	return err
}
