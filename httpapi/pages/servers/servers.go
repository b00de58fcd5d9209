package servers

import (
	"errors"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/servers"
	"github.com/hadir-school/hadir/school/structure"
)

// On these pages, an administrator adds servers to the cluster and removes them. To add a server, she creates a join
// token here, and enters it on the new server.

func (s *Pages) serverRoutes() []auth.Route {
	add, remove := page.New(s.Site, "admin", s.readAddServer), page.New(s.Site, "admin", s.readRemoveServer)
	return []auth.Route{
		page.Part(paths.Servers+"/list", access.Admins, page.New(s.Site, "", s.readServers).Part("servers")),
		page.Get(paths.AddServer, access.Admins, add.Show),
		page.Post(paths.AddServer, access.Admins, add.Form(page.WithPassword(s.createServerToken))),
		page.Post(paths.Servers+"/cancel", access.Admins, add.Form(s.cancelServerTokens)),
		page.Get(paths.RemoveServer, access.Admins, remove.Show),
		page.Post(paths.RemoveServer, access.Admins, remove.Form(s.removeServer)),
	}
}

// servers returns the list of the cluster's servers. It works without a leader. If the state is unreadable, it uses the
// default limit for clock skew.
func (s *Pages) servers(r *page.Request) Servers {
	skew := attendance.DefaultParams().Skew
	if err := s.ReadStructure(r.Context(), cluster.Read{}, func(tx structure.Reader) error {
		skew = tx.Params().Skew
		return nil
	}); err != nil {
		s.Log.Debug("cannot read the allowed difference between clocks", "request", r.ID, "error", err)
	}

	status := s.Node.Status()
	d := Servers{Outlook: string(servers.OutlookOf(status)), CanLose: status.CanLose, IsProxied: r.IsProxied()}
	for _, n := range status.Nodes {
		row := Server{
			ID: n.ID, Name: n.Name, URL: nodeURL(r, n), Here: n.Name == status.Node, Voter: n.Voter, Replica: n.Replica,
			Out: servers.IsOut(n), Down: !n.Reachable, Blocked: n.Blocked, Full: n.DiskLow,
			Leads: n.Name == status.Leader, Alone: len(status.Nodes) == 1, CatchingUp: n.CatchingUp,
			SlowWrite: servers.SlowWrite(n), SlowRoundTrip: servers.SlowRoundTrip(n),
		}
		if slices.Contains(status.Diverged(), n.Name) {
			row.Diverged, row.Down = true, false
		}
		if servers.ClockDiffers(n, skew.Duration()) {
			row.ClockAhead = n.ClockAhead.Round(time.Second)
			// A paired node becomes a voter only together with another node, and only if its clock is nearly right.
			// Otherwise two wrong clocks could outvote a correct clock.
			row.HeldByClock = n.Paired && !n.Voter && n.ClockAhead.Abs() > cluster.MaxPairClockOff
		}
		d.Rows = append(d.Rows, row)
	}
	return d
}

// nodeURL returns the address at which the browser can open a node. It returns "" behind a load balancer, where the
// nodes have addresses of an inner network, such as http://node-1:8080.
func nodeURL(r *page.Request, n cluster.NodeStatus) string {
	if r.IsProxied() {
		return ""
	}
	return n.HTTP
}

func (s *Pages) readServers(r *page.Request, d *Servers) error {
	*d = s.servers(r)
	return nil
}

func (s *Pages) readAddServer(r *page.Request, d *AddServer) error {
	d.Servers, d.Minutes = s.servers(r), int(servers.TokenLife.Minutes())
	return r.ReadState(func(tx *access.Scope) (err error) {
		d.Open, err = servers.Open(tx, attendance.MillisOf(r.Began))
		return err
	})
}

// createServerToken creates a token with which a new server can join the cluster. The token is shown only in this
// response.
func (s *Pages) createServerToken(r *page.Request, _ *page.Form, d *AddServer) (page.Next, error) {
	token, expires, err := s.Servers.Create(r.Context(), r.Caller)
	if errors.Is(err, cluster.ErrNoKey) {
		d.Obstacle = "no_key"
		return page.Stay(http.StatusConflict), nil
	}
	if err != nil {
		return nil, err
	}

	zone, err := page.ReadZone(r.Request)
	if err != nil {
		return page.ErrorPage(err), nil
	}
	// Local means that the token contains only loopback addresses, which another machine cannot use.
	d.Expires, d.Local = zone.Local(expires), !slices.ContainsFunc(token.Addrs, isRemote)
	d.Token, err = token.Reveal()
	return page.Stay(http.StatusCreated), err
}

func (s *Pages) cancelServerTokens(r *page.Request, _ *page.Form, _ *AddServer) (page.Next, error) {
	return page.Done(paths.AddServer, "tokens_cancelled"), s.Servers.Cancel(r.Context(), r.Caller)
}

// isRemote reports whether another machine may be able to reach a host:port.
func isRemote(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	return err == nil && host != "localhost" && !net.ParseIP(host).IsLoopback()
}

func (s *Pages) readRemoveServer(r *page.Request, d *RemoveServer) error {
	all := s.servers(r).Rows
	i := slices.IndexFunc(all, func(row Server) bool { return row.ID == r.Var("server") })
	if i < 0 { // it has been removed, or replaced
		return r.Redirect(paths.AddServer)
	}
	d.Server, d.LeavesTwo = all[i], servers.LeavesTwo(s.Node.Status(), all[i].ID)
	return nil
}

func (s *Pages) removeServer(r *page.Request, _ *page.Form, _ *RemoveServer) (page.Next, error) {
	_, err := s.Operator.Remove(r.Context(), r.Caller, r.Var("server"))
	if errors.Is(err, cluster.ErrUnknownServer) { // the form was sent twice
		err = nil
	}
	return page.Done(paths.AddServer, "server_removed"), err
}
