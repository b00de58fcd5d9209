package checkins

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page on which staff list and filter check-ins. A record is an accepted check-in. While the
// list includes today, the browser refreshes its rows.

// recordFilters are the parameters that select records.
var recordFilters = []string{"date", "from", "to", "user_id", "type", "node_id", "q"}

func (s *Pages) recordRoutes() []auth.Route {
	p := page.New(s.Site, "records", s.readRecords, slices.Concat(recordFilters, []string{"cursor"})...)
	rows := page.New(s.Site, "", s.readRecords, slices.Concat(recordFilters, []string{"epoch", "after"})...)
	lists := access.Staff.About(access.People)
	return []auth.Route{
		page.Get(paths.Records, lists, p.Show).FromHome(),
		page.Part(paths.Records+"/rows", lists, rows.Part("recordrows")).FromHome(),
		page.Part(paths.Records+"/totals", lists, page.New(s.Site, "", s.readRecordTotals).Part("recordtotals")).
			FromHome(),
	}
}

// The minimum number of milliseconds between two refreshes of the rows. A filtered list uses slowPace, because it may
// scan thousands of records to fill a page.
const fastPace, slowPace = 180, 1000

// readRecords lists the check-ins that the caller may see, newest first. To refresh the rows, a browser sends the event
// number (seq) of its last response in "after", and gets only the ids of the rows up to that event. It also sends the
// epoch, which changes when a backup is restored.
func (s *Pages) readRecords(r *page.Request, d *Records) error {
	q := r.Params
	l := register.ReadList(q)
	l.ByWords = true
	d.Filter = RecordFilter{
		Date: q.Text("date"), From: q.Text("from"), To: q.Text("to"), Name: q.Text("q"), Kind: q.Text("type"),
		Nodes: s.NodeChoices(l.Node), User: l.UserID,
	}
	known := q.Number("after", 0, input.MaxID, 0)
	if err := q.Done(); err != nil {
		return r.RefuseQuery(err)
	}

	r.Days = l.Days()
	var filter []string
	for _, name := range recordFilters {
		filter = append(filter, name, q.Text(name))
	}
	if !l.Before.IsZero() {
		d.Newest = page.URL(paths.Records, filter...)
	}
	return r.ReadLive(&d.Live, func(tx *access.Scope, today attendance.Day) error {
		// The principal may view everyone's check-ins, but not their coordinates. The download contains coordinates and
		// addresses, so it needs that permission.
		view := tx.ToView(attendance.Day(0).Onwards())
		if mayReadCoordinates(tx, view) {
			d.Downloads = recordDownloads(l, filter)
		}
		list, next, err := s.checkInsOf(r, view, l)
		if err != nil {
			return err
		}
		if l.UserID != 0 {
			if d.Person, err = schoolday.ListNamesOf(tx)(l.UserID); err != nil {
				return err
			}
		}
		if !next.IsZero() {
			d.Older = page.URL(paths.Records, append(filter, "cursor", next.String())...)
		}

		if q.Text("epoch") != d.Live.Epoch { // After a restore, the same seq names another event.
			known = 0
		}
		if d.Days, err = s.newCheckInRows(r, tx).byDay(list, known); err != nil {
			return err
		}
		// Only the first page of a list that includes today refreshes itself and shows totals. A refresh needs just the
		// rows.
		if r.Route.Part || !l.Before.IsZero() || today < l.From || l.To < today {
			return nil
		}

		d.Part, d.Pace = page.URL(paths.Records+"/rows", filter...), slowPace
		if l.Name == "" && l.Kind == 0 && l.Node == "" && view.Everyone() {
			d.Pace = fastPace
		}
		d.Totals, err = s.recordTotals(r, tx, view)
		return err
	})
}

// recordDownloads links the file that contains the same records as the page.
func recordDownloads(l register.List, filter []string) ui.Downloads {
	if l.Name != "" {
		filter = slices.Concat(filter, []string{"by_words", "true"})
	}
	return page.Downloads("/attendances", filter...)
}

// mayReadCoordinates reports whether the caller may read the coordinates of all people in view. tx has the caller's
// basic permissions, which cover coordinates. view may add the permission to see all pupils, which does not.
func mayReadCoordinates(tx, view *access.Scope) bool { return view.AllPupils() == tx.AllPupils() }

// checkInsOf returns a page of a list. Only administrators see duplicates.
func (s *Pages) checkInsOf(
	r *page.Request, view *access.Scope, l register.List,
) ([]register.Attempt, store.Cursor, error) {
	if r.Kind() == access.Admin {
		return s.Feed.Page(view, l)
	}
	records, next, err := l.Page(view)
	if err != nil {
		return nil, store.Cursor{}, err
	}
	return register.Attempts(records), next, nil
}

// NodeChoices returns the nodes that a filter offers. chosen may be "", or a node that has been removed. A school with
// one server has no such filter, unless its URL names a node.
func (s *Pages) NodeChoices(chosen string) NodeChoices {
	if chosen == "" && page.HasOneServer(s.Node.Status()) {
		return NodeChoices{}
	}
	names := s.NodeNames()
	if chosen != "" {
		names = append(names, chosen)
	}
	slices.Sort(names)
	return NodeChoices{Names: slices.Compact(names), Chosen: chosen}
}
