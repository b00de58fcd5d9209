package pages

import (
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/servers"
	"github.com/hadir-school/hadir/ui"
)

// Servers lose contact if their IP addresses change, for example after the router is replaced. On this page, an
// administrator types the new address of a missing server. The page works without a quorum.

func (s *Site) findServersRoutes() []auth.Route {
	p := newPage(s, "cluster", s.readFindServers, "found")
	return []auth.Route{
		get(findServersPath, access.Admins, p.show),
		post(findServersPath, access.Admins, p.form(s.findServer)),
		part(serversPath+"/missing", access.Admins, newPage(s, "", s.readServers).part("missingservers")),
	}
}

func (s *Site) readFindServers(r *request, d *ui.FindServers) error {
	d.Servers = s.servers(r)
	if found := r.query.Text("found"); slices.Contains(s.nodeNames(), found) {
		d.Found = found
	}
	return nil
}

func (s *Site) findServer(r *request, in *form, d *ui.FindServers) (next, error) {
	typed := in.values.Get("address")
	name, err := servers.Find(r.Context(), s.Finder, typed)
	if err != nil {
		s.Log.Warn("cannot find a server at a given address", "request", r.ID, "error", err)
		d.Typed, d.Miss = typed, string(servers.MissOf(err))
		return stay(http.StatusUnprocessableEntity), nil
	}
	return goTo(address(findServersPath, "found", name)), nil
}
