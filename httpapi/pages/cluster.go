package pages

import (
	"net/http"
	"time"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/problem"
	"hadir/school/site/health"
	"hadir/school/site/servers"
	"hadir/ui"
)

func (s *Site) cluster(r *auth.Request) error {
	keepLang(r)
	d := s.readCluster(r)
	if d.Transfer && !d.Demo {
		d.Servers = new(s.readServers(r))
	}
	return s.screen(r, http.StatusOK, "cluster", d)
}

func (s *Site) clusterPart(r *auth.Request) error {
	return s.part(r, "nodes", s.readCluster(r))
}

// withoutFront answers a request that a front would have sent to the node in its path. A 404 would be an error in the
// console of each browser that opens the page.
func withoutFront(r *auth.Request) error { return r.SendNothing() }

// readCluster needs no leader. Without a readable state its times are in UTC.
func (s *Site) readCluster(r *auth.Request) ui.Cluster {
	zone, err := readZone(r)
	if err != nil {
		zone = site{Name: "UTC", Changes: []attendance.ZoneChange{{}}}
	}
	status := s.Node.Status()
	isAdmin := r.Kind() == access.Admin
	d := ui.Cluster{
		Now: zone.local(attendance.MillisOf(r.Began)), Decides: servers.OutlookOf(status) != servers.Stopped,
		Node: status.Node, ID: status.History(), Leader: status.Leader, Term: status.Term, Quorum: status.Quorum, CanLose: status.CanLose,
		Transfer: isAdmin, Demo: isAdmin && s.Operator.Demo != nil,
	}
	if v := s.Health.OfServers(); v.Level() == health.Stopping {
		d.Stop = &s.warnings(r, v[:1])[0]
	}
	local := func(t time.Time) time.Time {
		if t.IsZero() {
			return t
		}
		return zone.local(attendance.MillisOf(t))
	}
	for _, n := range status.Nodes {
		if n.Name == status.Node {
			d.Seq = n.Seq
		}
		d.Nodes = append(d.Nodes, ui.Node{
			Name: n.Name, URL: n.HTTP, State: string(n.State), Reachable: n.Reachable || n.Name == status.Node,
			Seq: n.Seq, Lag: n.Lag, Version: n.Version, Started: local(n.StartedAt), Stall: string(n.Stall),
			Damaged: n.Damaged,
		})
	}
	const elections = 10
	for _, e := range status.Elections[:min(len(status.Elections), elections)] {
		d.Elections = append(d.Elections, ui.Election{Term: e.Term, Leader: e.Leader, At: local(e.At), Leaderless: e.Leaderless})
	}
	return d
}

func (s *Site) transfer(r *auth.Request) error {
	if err := s.Operator.Transfer(r.Context(), r.Caller); err != nil {
		return err
	}
	return r.Redirect("/cluster")
}

func (s *Site) actOnDemo(r *auth.Request) error {
	form, err := readForm(r)
	if err != nil {
		return err
	}
	node, act := form.Get("node"), form.Get("act")
	switch act {
	case "kill", "freeze", "thaw", "start", "stop":
	default:
		return problem.InvalidField("act", invalid.Choice, "kill, freeze, thaw, start, stop")
	}
	if err := s.Operator.ActOnDemo(r.Context(), r.Caller, node, act); err != nil {
		return err
	}
	return r.Redirect("/cluster")
}
