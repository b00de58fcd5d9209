package servers

import (
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/servers"
)

// Servers lose contact if their IP addresses change, for example after the router is replaced. On this page, an
// administrator types the new address of a missing server. The page works without a quorum.

func (s *Pages) findServersRoutes() []auth.Route {
	p := page.New(s.Site, "cluster", s.readFindServers, "found")
	return []auth.Route{
		page.Get(paths.FindServers, access.Admins, p.Show),
		page.Post(paths.FindServers, access.Admins, p.Form(s.findServer)),
		page.Part(paths.Servers+"/missing", access.Admins, page.New(s.Site, "", s.readServers).Part("missingservers")),
	}
}

func (s *Pages) readFindServers(r *page.Request, d *FindServers) error {
	d.Servers = s.servers(r)
	if found := r.Params.Text("found"); slices.Contains(s.NodeNames(), found) {
		d.Found = found
	}
	return nil
}

func (s *Pages) findServer(r *page.Request, in *page.Form, d *FindServers) (page.Next, error) {
	typed := in.Values.Get("address")
	name, err := servers.Find(r.Context(), s.Finder, typed)
	if err != nil {
		s.Log.Warn("cannot find a server at a given address", "request", r.ID, "error", err)
		d.Typed, d.Miss = typed, string(servers.MissOf(err))
		return page.Stay(http.StatusUnprocessableEntity), nil
	}
	return page.GoTo(page.URL(paths.FindServers, "found", name)), nil
}
