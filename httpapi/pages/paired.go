package pages

import (
	"cmp"
	"net/http"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/problem"
	"hadir/ui"
)

// pairedRoutes returns the routes of a kind of device that works without a connection. Its page is the same for all
// devices, and its script reads the state. Other browsers get the pairing form.
func (s *Site) pairedRoutes(path string, kind access.Kind, page any, read stateReader) []auth.Route {
	offline := screenOf(s, "", func(*auth.Request) (any, error) { return page, nil })
	show := func(r *auth.Request) error {
		if r.Kind() == kind {
			return offline(r)
		}
		keepLang(r)
		return s.pairingForm(r, http.StatusOK, "")
	}
	browsers := access.Browsers.And(kind)
	return []auth.Route{
		get(path, browsers, show),
		post(path, browsers, s.pair),
		get(path+"/offline", browsers, offline),
		{Method: http.MethodGet, Path: path + "/state", Access: access.Access{}.And(kind), Do: s.sendState(read)},
	}
}

// pairedJSON is the common part of those states. Times are in milliseconds.
type pairedJSON struct {
	Name   string            `json:"name"`
	Now    attendance.Millis `json:"now"`
	Offset attendance.Millis `json:"offset"` // of the site's time zone
}

// stateReader returns the state of a device, which includes common.
type stateReader func(r *auth.Request, tx *access.Scope, common pairedJSON) (any, error)

// sendState returns the handler that responds with a state, and renews the pairing.
func (s *Site) sendState(read stateReader) handler {
	return func(r *auth.Request) error {
		if s.Node.Status().Time.Doubt != "" {
			return problem.ErrTimeUnknown
		}
		var state any
		if _, err := r.Read(cluster.Read{}, func(tx *access.Scope) (err error) {
			now := tx.Now()
			state, err = read(r, tx, pairedJSON{r.Device.Name, now, tx.Params().Zone.Offset(now)})
			return err
		}); err != nil {
			return err
		}
		r.KeepPaired()
		return r.SendJSON(http.StatusOK, state)
	}
}

// pairingForm shows the form for a code, which is sent to the path of the request. errorText is a key, or "".
func (s *Site) pairingForm(r *auth.Request, status int, errorText string) error {
	return s.screen(r, status, "", ui.Pairing{Path: r.Route.Path, Error: errorText})
}

// pairingErrors are the texts of the problems that the pairing form shows.
var pairingErrors = map[problem.Code]string{problem.CodeUnauthenticated: "error.code", problem.CodeRateLimited: "error.limited"}

func (s *Site) pair(r *auth.Request) error {
	form, err := readForm(r)
	if err != nil {
		return err
	}
	scope, err := s.Auth.Pair(r.Request, form.Get("code"))
	if err != nil {
		p := problem.Of(err)
		r.Fail(p, err)
		return s.pairingForm(r, p.Status(), cmp.Or(pairingErrors[p.Code], "error.not_ready"))
	}
	if scope == attendance.KioskScope {
		return r.Redirect(auth.KioskPath + readerPath)
	}
	return r.Redirect(auth.PathOf(scope))
}
