package pages

import (
	"errors"
	"net"
	"net/http"
	"slices"
	"time"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/site/checklist"
	"hadir/school/site/servers"
	"hadir/store"
	"hadir/ui"
)

const (
	serversPath      = "/admin/servers"
	addServerPath    = serversPath + "/add"
	removeServerPath = serversPath + "/{server}/remove"
)

var addServerPage = adminPage{key: "addserver", path: addServerPath, routes: (*Site).serverRoutes}

func (s *Site) serverRoutes() []auth.Route {
	return []auth.Route{
		part(serversPath+"/list", access.Admins, s.serversPart),
		get(addServerPath, access.Admins, blank(s.showAddServer)),
		post(addServerPath, access.Admins, s.createServerToken),
		post(serversPath+"/cancel", access.Admins, submit(addServerPath, "tokens_cancelled", s.showAddServer,
			func(r *auth.Request, _ *form) error { return s.Servers.Cancel(r.Context(), r.Caller) })),
		get(findServersPath, access.Admins, s.showFindServers),
		post(findServersPath, access.Admins, s.findServer),
		part(serversPath+"/missing", access.Admins, s.missingServersPart),
		get(removeServerPath, access.Admins, blank(s.showRemoveServer)),
		post(removeServerPath, access.Admins,
			submit(addServerPath, "server_removed", s.showRemoveServer, s.removeServer)),
	}
}

// readServers needs no leader. Without a readable state it allows the usual difference between clocks.
func (s *Site) readServers(r *auth.Request) ui.Servers {
	skew := attendance.DefaultParams().Skew
	if _, err := s.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		skew = tx.Params().Skew
		return nil
	}); err != nil {
		s.Log.Debug("cannot read the allowed difference between clocks", "request", r.ID, "error", err)
	}

	status := s.Node.Status()
	d := ui.Servers{Outlook: string(servers.OutlookOf(status)), CanLose: status.CanLose}
	for _, n := range status.Nodes {
		row := ui.Server{
			ID: n.ID, Name: n.Name, URL: n.HTTP, Here: n.Name == status.Node, Voter: n.Voter, Replica: n.Replica,
			Out: servers.IsOut(n), Down: !n.Reachable, Full: n.DiskLow,
		}
		if servers.ClockDiffers(n, skew.Duration()) {
			row.ClockAhead = n.ClockAhead.Round(time.Second)
			row.HeldByClock = n.Paired && !n.Voter && n.ClockAhead.Abs() > cluster.MaxPairClockOff
		}
		d.Rows = append(d.Rows, row)
	}
	return d
}

func (s *Site) serversPart(r *auth.Request) error { return s.part(r, "servers", s.readServers(r)) }

func (s *Site) showAddServer(r *auth.Request, status int, in ui.Inputs) error {
	return s.sendAddServer(r, status, ui.AddServer{Inputs: in})
}

func (s *Site) sendAddServer(r *auth.Request, status int, d ui.AddServer) error {
	d.Servers, d.Minutes = s.readServers(r), int(servers.TokenLife.Minutes())
	if err := readInputs(r, &d.Inputs, func(tx *access.Scope) (err error) {
		d.Open, err = servers.Open(tx.ReadTx, attendance.MillisOf(r.Began))
		return err
	}); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

// createServerToken shows a new token, once.
func (s *Site) createServerToken(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	token, expires, err := s.Servers.Create(r.Context(), r.Caller)
	switch {
	case errors.Is(err, cluster.ErrNoKey):
		return s.sendAddServer(r, http.StatusConflict, ui.AddServer{Obstacle: "no_key"})
	case errors.Is(err, cluster.ErrUpgrading):
		return s.sendAddServer(r, http.StatusConflict, ui.AddServer{Obstacle: "upgrading"})
	case err != nil:
		return retry(r, in.key, err, func(f ui.Form, status int) error {
			return s.showAddServer(r, status, ui.Inputs{Form: f})
		})
	}

	zone, err := readZone(r)
	if err != nil {
		return err
	}
	d := ui.AddServer{Expires: zone.local(expires), Local: !slices.ContainsFunc(token.Addrs, isRemote)}
	if d.Token, err = token.Reveal(); err != nil {
		return err
	}
	return s.sendAddServer(r, http.StatusCreated, d)
}

// isRemote reports whether another machine may be able to reach a host:port.
func isRemote(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	return err == nil && host != "localhost" && !net.ParseIP(host).IsLoopback()
}

func (s *Site) showRemoveServer(r *auth.Request, status int, in ui.Inputs) error {
	keepLang(r)
	all := s.readServers(r).Rows
	i := slices.IndexFunc(all, func(row ui.Server) bool { return row.ID == r.Var("server") })
	if i < 0 { // it has been removed, or replaced
		return r.Redirect(addServerPath)
	}
	d := ui.RemoveServer{Inputs: in, Server: all[i], LeavesTwo: servers.LeavesTwo(s.Node.Status(), all[i].ID)}
	if err := withKey(r, &d.Form); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func (s *Site) removeServer(r *auth.Request, _ *form) error {
	_, err := s.Operator.Remove(r.Context(), r.Caller, r.Var("server"))
	if errors.Is(err, cluster.ErrUnknownServer) { // the form was sent twice
		return nil
	}
	return err
}

func (s *Site) serversProgress(*access.Scope) (checklist.Progress, error) {
	return servers.Progress(s.Node.Status()), nil
}
