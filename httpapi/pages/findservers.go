package pages

import (
	"net/http"
	"net/url"
	"slices"

	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/school/site/servers"
	"hadir/ui"
)

// findServersPath is the page for servers that have got new addresses. It needs no quorum.
const findServersPath = serversPath + "/find"

func (s *Site) showFindServers(r *auth.Request) error {
	keepLang(r)
	d := ui.FindServers{Servers: s.readServers(r)}
	found := r.HTTP.URL.Query().Get("found")
	if slices.ContainsFunc(s.Node.Status().Nodes, func(n cluster.NodeStatus) bool { return n.Name == found }) {
		d.Found = found
	}
	return s.screen(r, http.StatusOK, "cluster", d)
}

func (s *Site) missingServersPart(r *auth.Request) error {
	return s.part(r, "missingservers", s.readServers(r))
}

func (s *Site) findServer(r *auth.Request) error {
	form, err := readForm(r)
	if err != nil {
		return err
	}
	typed := form.Get("address")
	name, err := servers.Find(r.Context(), s.Finder, typed)
	if err == nil {
		return r.Redirect(findServersPath + "?found=" + url.QueryEscape(name))
	}

	s.Log.Warn("cannot find a server at a given address", "request", r.ID, "error", err)
	d := ui.FindServers{Servers: s.readServers(r), Typed: typed, Miss: string(servers.MissOf(err))}
	return s.screen(r, http.StatusUnprocessableEntity, "cluster", d)
}
