package checkins

import (
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// This file contains the page that lists who has hadir open at the moment, which means a WebSocket connection (stream)
// to any node.

func (s *Pages) onlineRoutes() []auth.Route {
	p, lists := page.New(s.Site, "records", s.readOnline), access.Staff.About(access.People)
	return []auth.Route{
		page.Get(paths.Online, lists, p.Show).FromHome().AboutMachine(),
		page.Part(paths.Online+"/list", lists, p.Part("onlinelist")).FromHome().AboutMachine(),
	}
}

// readOnline reads the connected people whom the caller may see. It always includes the caller, whose
// stream opens only after the page has loaded.
func (s *Pages) readOnline(r *page.Request, d *Online) error {
	if err := r.Params.Done(); err != nil {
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
		d.Rows = append(d.Rows, OnlinePerson{ID: p.UserID, Name: p.Name, Nodes: p.Nodes, Times: p.Connections})
		d.Connections += p.Connections
	}
	names.Sort(d.Rows, func(p OnlinePerson) string { return p.Name })
	d.People, d.More = len(all), len(all) > store.MaxPage
	d.Rows = d.Rows[:min(len(all), store.MaxPage)]
	d.Stale = fresh.Stale
	return nil
}
