package servers

import (
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/site/servers"
)

// The Cluster page shows the Raft state of each node and the latest elections. An administrator can transfer the
// leadership there, and in a demo also stop and start nodes. A school with a single PC gets a simpler page at the same
// path.

func (s *Pages) clusterRoutes() []auth.Route {
	p, pc := page.New(s.Site, "cluster", s.readCluster), page.New(s.Site, "cluster", s.readSinglePC)
	show := func(r *auth.Request) error {
		if s.IsSinglePC(s.Node.Status()) {
			return pc.Show(r)
		}
		return p.Show(r)
	}
	table := []auth.Route{
		page.Get(paths.Cluster, access.Staff, show),
		page.Part(paths.Cluster+"/pc", access.Staff, pc.Part("pc")),
		page.Part(paths.Cluster+"/nodes", access.Staff, p.Part("nodes")),
		page.Part("/n/{node}/api/v1/cluster", access.Staff, withoutBalancer),
		page.Post(paths.Cluster+"/transfer", access.Admins, s.transfer),
	}
	if s.Operator.Demo != nil {
		table = append(table, page.Post(paths.Cluster+"/demo", access.Admins, s.NoPage().Form(s.actOnDemo)))
	}
	return table
}

// withoutBalancer responds with 204 to /n/NODE/..., a path that a load balancer would have forwarded to that node. The
// request arrives here only if there is no such load balancer. A 404 would log an error in the console of each browser
// that opens the page.
func withoutBalancer(r *auth.Request) error { return r.SendNothing() }

// readCluster fills the cluster page, even without a leader. If the state is unreadable, times are in UTC.
func (s *Pages) readCluster(r *page.Request, d *Cluster) error {
	zone, err := page.ReadZone(r.Request)
	if err != nil {
		zone = page.UTC
	}
	status := s.Node.Status()
	isAdmin := r.Kind() == access.Admin
	*d = Cluster{
		Now: zone.Local(attendance.MillisOf(r.Began)), Decides: servers.OutlookOf(status) != servers.Stopped,
		Node: status.Node, ID: status.History(), Leader: status.Leader, Term: status.Term, Quorum: status.Quorum, CanLose: status.CanLose,
		Transfer: isAdmin, Demo: isAdmin && s.Operator.Demo != nil, IsProxied: r.IsProxied(),
	}
	if v := s.Health.OfServers(); v.Level() == health.Stopping {
		// The first finding explains why the cluster has stopped.
		d.Stop = &s.Warnings(r.Context(), v[:1])[0]
	}
	local := func(t time.Time) time.Time {
		if t.IsZero() {
			return t
		}
		return zone.Local(attendance.MillisOf(t))
	}
	for _, n := range status.Nodes {
		if n.Name == status.Node {
			d.Seq = n.Seq
		}
		if isHealthyLeader(status, n) {
			n.Seq, n.Lag = n.Seq+n.Lag, 0
		}
		d.Nodes = append(d.Nodes, Node{
			Name: n.Name, URL: nodeURL(r, n), State: string(n.State), Reachable: n.Reachable || n.Name == status.Node,
			Seq: n.Seq, Lag: n.Lag, Version: n.Version, Started: local(n.StartedAt), Stall: string(n.Stall),
			Damaged: n.Damaged, LogWrite: n.LogWrite, SlowDisk: n.SlowDisk,
			RoundTrip: n.RoundTrip, SlowLink: n.SlowLink,
		})
	}
	const elections = 10
	for _, e := range status.Elections[:min(len(status.Elections), elections)] {
		d.Elections = append(d.Elections, Election{Term: e.Term, Leader: e.Leader, At: local(e.At), Leaderless: e.Leaderless})
	}
	// Administrators also get the list for managing servers, except in a demo and in the polled fragment of the page.
	if isAdmin && !d.Demo && !r.Route.Part {
		d.Servers = new(s.servers(r))
	}
	return nil
}

// isHealthyLeader reports whether a node leads and works. Such a node has every event that another node has, so its
// lag means only that its last report is older than theirs.
func isHealthyLeader(status cluster.Status, n cluster.NodeStatus) bool {
	return n.Name == status.Leader && n.Reachable && n.Stall == "" && !n.Damaged
}

func (s *Pages) transfer(r *auth.Request) error {
	if err := s.Operator.Transfer(r.Context(), r.Caller); err != nil {
		return err
	}
	return r.Redirect(paths.Cluster)
}

func (s *Pages) actOnDemo(r *page.Request, in *page.Form, _ *page.NoView) (page.Next, error) {
	node, act := in.Get("node"), in.Get("act")
	switch act {
	case "kill", "freeze", "thaw", "start", "stop":
		return page.GoTo(paths.Cluster), s.Operator.ActOnDemo(r.Context(), r.Caller, node, act)
	}
	return nil, problem.InvalidField("act", invalid.Choice, "kill, freeze, thaw, start, stop")
}
