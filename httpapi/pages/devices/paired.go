package devices

import (
	"cmp"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
)

// Three kinds of device are browsers without a user: a kiosk reads cards, a gate screen shows a code for phones to
// scan, and a wall display shows today's counts. An administrator creates a device and gets a pairing code. Entering
// that code in the browser pairs it with the device. The browser then polls its state.

// pairedRoutes returns the routes of a kind of device that keeps working without a connection. Its page, with data of
// type T, is the same for all devices of that kind. JavaScript reads each device's state separately.
func (s *Pages) pairedRoutes[T any](path string, kind access.Kind, read stateReader) []auth.Route {
	p, browsers := page.New[T](s.Site, "", nil), access.Browsers.And(kind)
	return []auth.Route{
		page.Get(path, browsers, s.ifPaired(kind, p.Show)),
		page.Post(path, browsers, s.pairingPage().Form(s.pair)),
		page.Get(path+"/offline", browsers, p.Show),
		s.stateRoute(path, kind, read),
	}
}

// stateRoute returns the route from which a kind of device regularly reads its state.
func (s *Pages) stateRoute(path string, kind access.Kind, read stateReader) auth.Route {
	return auth.Route{
		Method: http.MethodGet, Path: path + "/state", Access: access.Access{}.And(kind), Do: s.sendState(read),
	}
}

// ifPaired returns a handler that shows a page to one kind of device, and the pairing form to all others. Users get the
// form, too, so that no session is left open in a corridor.
func (s *Pages) ifPaired(kind access.Kind, show page.Handler) page.Handler {
	return func(r *auth.Request) error {
		if r.Kind() == kind {
			return show(r)
		}
		return s.pairingPage().Show(r)
	}
}

// pairedJSON contains the state that all paired devices share. Times are in milliseconds.
type pairedJSON struct {
	Name   string            `json:"name"`
	Now    attendance.Millis `json:"now"`
	Offset attendance.Millis `json:"offset"` // the school's time zone, as an offset from UTC
	// TimeIsChecked reports whether a time source vouches for Now.
	TimeIsChecked bool `json:"time_is_checked,omitempty"`
}

// stateReader returns the state of a device, which includes common.
type stateReader func(r *auth.Request, tx *access.Scope, common pairedJSON) (any, error)

// sendState returns the handler that responds with a state, and renews the pairing.
func (s *Pages) sendState(read stateReader) page.Handler {
	return func(r *auth.Request) error {
		status := s.Node.Status()
		clock := status.Time
		// A device sets its clock from the state, so a node that doubts its own time must not send one.
		if clock.Doubt != "" {
			r.Header().Set("X-Hadir-Time", "unknown") // A starting node returns the same problem code.
			return problem.ErrTimeUnknown
		}
		var state any
		if _, err := r.Read(cluster.Read{}, func(tx *access.Scope) (err error) {
			now, isChecked := tx.Now(), clock.Trust == siteclock.BySource
			state, err = read(r, tx, pairedJSON{r.Device.Name, now, tx.Params().Zone.Offset(now), isChecked})
			return err
		}); err != nil {
			return err
		}

		if err := s.SendDirectory(r, status); err != nil {
			return err
		}
		s.noteCertificate(r)
		if !hasMixedVersions(status) { // A screen that reloaded now could get its files from two releases.
			r.Header().Set("X-Hadir-Assets", s.Templates.AssetsVersion())
		}
		r.KeepPaired()
		return r.SendJSON(http.StatusOK, state)
	}
}

// noteCertificate records whether the calling device trusts the cluster's HTTPS certificate, if the device knows that.
func (s *Pages) noteCertificate(r *auth.Request) {
	state := r.HTTP.Header.Get("X-Hadir-Certificate")
	if s.Hosting.IsOn() || state != "missing" && state != "trusted" { // A hosted school has nothing to install.
		return
	}
	report := activity.CertificateReport{IsMissing: state == "missing", At: attendance.MillisOf(r.Began)}
	s.Certificates.Note(r.Device.ID, report)
}

// hasMixedVersions reports whether the reachable nodes run different versions, as during a rolling upgrade.
func hasMixedVersions(status cluster.Status) bool {
	versions := make(map[string]bool)
	for _, n := range status.Nodes {
		if n.Reachable {
			versions[n.Version] = true
		}
	}
	return len(versions) > 1
}

// pairingPage returns the page with the form for a pairing code. The form posts to the path of the request.
func (s *Pages) pairingPage() page.Page[Pairing] {
	return page.New(s.Site, "", func(r *page.Request, d *Pairing) error {
		d.Path = r.Route.Path
		return nil
	})
}

// pairingErrors are the texts of the problems that the pairing form shows.
var pairingErrors = map[problem.Code]string{problem.CodeUnauthenticated: "error.code", problem.CodeRateLimited: "error.limited"}

// pair pairs the browser with the device whose code was entered, and redirects to that device's page.
func (s *Pages) pair(r *page.Request, in *page.Form, d *Pairing) (page.Next, error) {
	scope, err := s.Auth.Pair(r.Request.Request, in.Values.Get("code"))
	if err != nil {
		p := problem.Of(err)
		r.Fail(p, err)
		d.Error = cmp.Or(pairingErrors[p.Code], "error.not_ready")
		return page.Stay(p.Status()), nil
	}
	if scope == attendance.KioskScope {
		return s.toFirstPageOfKiosk, nil
	}
	return page.GoTo(auth.PathOf(scope)), nil
}

// toFirstPageOfKiosk redirects a newly paired kiosk to the test of its card reader. The test needs a chip card that is
// assigned to a person, so a school without one skips it.
func (s *Pages) toFirstPageOfKiosk(r *page.Request) error {
	var enrolled int
	err := s.ReadStructure(r.Context(), cluster.Read{}, func(tx structure.Reader) (err error) {
		_, enrolled, err = people.CountCards(tx)
		return err
	})
	if err != nil {
		return err
	}

	if enrolled == 0 {
		return r.Redirect(auth.KioskPath)
	}
	return r.Redirect(auth.KioskPath + paths.Reader)
}
