package pages

import (
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

const (
	recordsPath = "/records"
	onlinePath  = "/online"
)

func (s *Site) recordRoutes() []auth.Route {
	p := newPage(s, "records", s.readRecords, "date", "from", "to", "user_id", "type", "node_id", "q", "cursor")
	online, lists := newPage(s, "records", s.readOnline), access.Staff.About(access.People)
	return []auth.Route{
		get(recordsPath, lists, p.show).FromHome(),
		get(onlinePath, lists, online.show).FromHome().AboutMachine(),
		part(onlinePath+"/list", lists, online.part("onlinelist")).FromHome().AboutMachine(),
	}
}

// readRecords lists the records that the caller may see, newest first.
func (s *Site) readRecords(r *request, d *ui.Records) error {
	q := r.query
	l := register.ReadList(q)
	d.Filter = ui.RecordFilter{
		Date: q.Text("date"), From: q.Text("from"), To: q.Text("to"), Name: q.Text("q"), Kind: q.Text("type"),
		Node: q.Text("node_id"), User: l.UserID,
	}
	if err := q.Done(); err != nil {
		return r.refuseQuery(err)
	}

	filter := []string{
		"date", d.Filter.Date, "from", d.Filter.From, "to", d.Filter.To, "user_id", q.Text("user_id"), "type", d.Filter.Kind,
		"node_id", d.Filter.Node, "q", d.Filter.Name,
	}
	if !l.Before.IsZero() {
		d.Newest = address(recordsPath, filter...)
	}
	return r.readState(func(tx *access.Scope) error {
		// The page has no coordinates or addresses, so the principal sees everyone on it. The file has both.
		view := tx.ToView(attendance.Day(0).Onwards())
		if view.AllPupils() == tx.AllPupils() {
			d.Downloads = downloads("/attendances", filter...)
		}
		page, next, err := l.Page(view)
		if err != nil {
			return err
		}
		if l.UserID != 0 {
			if d.Person, err = namesOf(tx.ReadTx)(l.UserID); err != nil {
				return err
			}
		}
		if !next.IsZero() {
			d.Older, d.Sparse = address(recordsPath, append(filter, "cursor", next.String())...), len(page) < l.Limit
		}
		rows, err := uiRows(tx.ReadTx, page)
		if err != nil {
			return err
		}
		d.Days = byDay(rows)
		return nil
	})
}

// nodeNames returns the names of all nodes, and one that was asked for, which may have left.
func (s *Site) nodeNames(asked string) (names []string) {
	for _, n := range s.Node.Status().Nodes {
		names = append(names, n.Name)
	}
	if asked != "" && !slices.Contains(names, asked) {
		names = append(names, asked)
	}
	return names
}

// readOnline reads the connected people whom the caller may see.
func (s *Site) readOnline(r *request, d *ui.Online) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	all, _, fresh, err := s.Live.Present(r.Request, cluster.Read{}, 0, math.MaxInt)
	if err != nil {
		return err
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
