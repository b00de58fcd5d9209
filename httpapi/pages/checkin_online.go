package pages

import (
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page that lists who has hadir open at the moment, which means a WebSocket connection (stream)
// to any node.

func (s *Site) onlineRoutes() []auth.Route {
	p, lists := newPage(s, "records", s.readOnline), access.Staff.About(access.People)
	return []auth.Route{
		get(onlinePath, lists, p.show).FromHome().AboutMachine(),
		part(onlinePath+"/list", lists, p.part("onlinelist")).FromHome().AboutMachine(),
	}
}

// readOnline reads the connected people whom the caller may see. It always includes the caller, whose
// stream opens only after the page has loaded.
func (s *Site) readOnline(r *request, d *ui.Online) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	all, _, fresh, err := s.Live.Present(r.Request, cluster.Read{}, 0, math.MaxInt)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(all, func(p live.Person) bool { return r.IsSelf(p.UserID) }) {
		all = append(all, live.Person{UserID: r.User.ID, Name: r.User.Name, Connections: 1})
	}

	for _, p := range all {
		d.Rows = append(d.Rows, ui.OnlinePerson{ID: p.UserID, Name: p.Name, Nodes: p.Nodes, Times: p.Connections})
		d.Connections += p.Connections
	}
	names.Sort(d.Rows, func(p ui.OnlinePerson) string { return p.Name })
	d.People, d.More = len(all), len(all) > store.MaxPage
	d.Rows = d.Rows[:min(len(all), store.MaxPage)]
	d.Stale = fresh.Stale
	return nil
}
