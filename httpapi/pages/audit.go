package pages

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/servers"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

const (
	auditPath   = "/admin/audit"
	journalPath = "/admin/journal"
)

func (s *Site) auditRoutes() []auth.Route {
	audit := newPage(s, "admin", s.readAudit, "who", "event_type", "node_id", "from_home", "before", "at")
	return []auth.Route{
		get(auditPath, access.Admins, audit.show),
		get(journalPath, access.Admins, newPage(s, "admin", s.readJournal, "cursor").show),
	}
}

// tones mark events at a glance. All others are plain.
var tones = map[attendance.EventType]string{
	attendance.TapAccepted: "good", attendance.ReviewAccepted: "good", attendance.ClaimAccepted: "good",
	attendance.TapDuplicate: "same", attendance.ReviewDuplicate: "same", attendance.TapReview: "warn",
	attendance.TapRejected: "bad", attendance.ReviewRejected: "bad", attendance.ClaimRejected: "bad", attendance.CommandRefused: "bad",
}

// readAudit lists the events, newest first. A roll or a lesson stands for its observations.
func (s *Site) readAudit(r *request, d *ui.Audit) error {
	q := r.query
	events, who := register.ReadEvents(q), strings.TrimSpace(q.Text("who"))
	d.FromHome = q.Flag("from_home")
	events.Omit, events.FromHome = attendance.ObservationFact, d.FromHome
	d.At, d.Person = q.Number("at", 1, input.MaxID-1, 0), who
	d.Type, d.Types = q.Text("event_type"), eventTypes()
	d.Node, d.Nodes = q.Text("node_id"), s.nodeNames(q.Text("node_id"))
	if err := q.Done(); err != nil {
		return r.refuseQuery(err)
	}

	others := []string{"event_type", d.Type, "node_id", d.Node, "from_home", q.Text("from_home")}
	filter := append([]string{"who", who}, others...)
	if d.At != 0 {
		events.Before = d.At + 1
	}
	if events.Before != 0 {
		d.Newest = address(auditPath, filter...)
	} else {
		events.Before = input.MaxID
	}
	return r.readState(func(tx *access.Scope) error {
		m := tx.Meta()
		d.Seq, d.Chain = m.Seq, hex.EncodeToString(m.Chain[:])
		if who != "" {
			matches, err := people.Match(tx, who)
			if err != nil {
				return err
			}
			found := matches[0].Users
			if len(found) != 1 {
				d.Form.Problem = "who_is_meant"
				for _, u := range found {
					d.People = append(d.People, ui.Link{
						Name: u.Name + " · " + people.Mention(u),
						Href: address(auditPath, append([]string{"who", fmt.Sprint("#", u.ID)}, others...)...),
					})
				}
				return nil
			}
			events.User = found[0].ID
		}
		page, next, err := events.Page(tx.ReadTx)
		if err != nil {
			return err
		}
		names, zone := namesOf(tx.ReadTx), site(tx.Params().Zone)
		for _, e := range page {
			row, err := auditRow(tx.ReadTx, e, names)
			if err != nil {
				return err
			}
			row.At = zone.local(e.At)
			d.Rows = append(d.Rows, row)
		}
		if next != 0 {
			d.Older, d.Sparse = address(auditPath, append(filter, "before", web.Cursor(next))...), len(page) < events.Limit
		}
		return nil
	})
}

// lostReceiptJSON is attendance.LostReceipt in an event. Programs get it as a time, because the field is required.
const lostReceiptJSON = `"received_at": "9999-12-31T23:59:59.999Z"`

func auditRow(tx *store.ReadTx, e attendance.Event, names func(uint64) (string, error)) (row ui.Event, err error) {
	row = ui.Event{
		Seq: e.Seq, Type: e.Type.String(), Tone: cmp.Or(tones[e.Type], "plain"), Node: e.Node,
		User: register.UserOf(e), Principal: e.Principal.String(), Via: e.Via.Name,
	}
	if row.Person, err = names(row.User); err != nil {
		return row, err
	}
	if note, ok := e.Detail.(attendance.AuditNote); ok {
		if err := describeNote(tx, note, &row); err != nil {
			return row, err
		}
	}
	if note, isUse := access.UseFromHome(e); isUse {
		row.Type, row.What = note.Action, note.Note
	}
	if f, ok := e.Detail.(attendance.Fact); ok && f.Kind() == attendance.NoticeFact {
		row.Type = "notice"
	}
	if e.Principal.Kind == attendance.UserPrincipal {
		if row.Asked, err = names(e.Principal.ID); err != nil {
			return row, err
		}
	}
	var raw bytes.Buffer
	if err := json.Indent(&raw, eventjson.Append(nil, e), "", "  "); err != nil {
		return row, fmt.Errorf("event %d: %w", e.Seq, err)
	}
	row.Raw = strings.Replace(raw.String(), lostReceiptJSON, `"received_at": null`, 1)
	return row, nil
}

// describeNote sets the type and the subject of a row, if its action has a text of its own.
func describeNote(tx *store.ReadTx, note attendance.AuditNote, row *ui.Event) error {
	holders := note.Holders()
	switch {
	case note.Action == servers.AddedAction:
		row.Type, row.Person = "server_added", note.Subject
	case holders.User != 0:
		row.Type = note.Action
	case holders.Group != 0:
		g, err := tx.AnyGroup(holders.Group)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		row.Type, row.Person = note.Action, g.Name
	}
	return nil
}

func eventTypes() (names []string) {
	for _, t := range attendance.EventTypes() {
		names = append(names, t.String())
	}
	return names
}

// otherNodes returns links to a page on the other nodes.
func (s *Site) otherNodes(path string) (links []ui.Link) {
	for _, n := range s.Node.Status().Nodes {
		if n.Name == s.Node.Name() {
			continue
		}
		link := ui.Link{Name: n.Name}
		if n.HTTP != "" {
			link.Href = strings.TrimSuffix(n.HTTP, "/") + path
		}
		links = append(links, link)
	}
	return links
}

// readJournal lists the requests that this node refused. Each node has its own journal.
func (s *Site) readJournal(r *request, d *ui.Journal) error {
	below := r.query.ID("cursor")
	rows, last, err := s.Journal.Page(below, input.DefaultLimit)
	if err != nil {
		return err
	}
	d.Node, d.Others = s.Node.Name(), s.otherNodes(journalPath)
	if last != 0 {
		d.Older = address(journalPath, "cursor", web.Cursor(last))
	}
	if below != 0 {
		d.Newest = journalPath
	}

	return r.readState(func(tx *access.Scope) error {
		names, zone := namesOf(tx.ReadTx), site(tx.Params().Zone)
		for _, entry := range rows {
			row := ui.JournalRow{
				First: zone.local(entry.First), Last: zone.local(entry.Last), Count: entry.Count, Why: entry.Why, Status: entry.Status,
				From: entry.From, Who: entry.Who, Tried: entry.Tried, Action: entry.Action, Key: entry.Key, Request: entry.Request,
			}
			if text, is := strings.CutPrefix(entry.Who, "user:"); is {
				id, err := strconv.ParseUint(text, 10, 63)
				if err != nil {
					return fmt.Errorf("%w: row %d of the journal is by %q", store.ErrCorrupt, entry.No, entry.Who)
				}
				if row.Name, err = names(id); err != nil {
					return err
				}
			}
			d.Rows = append(d.Rows, row)
		}
		return nil
	})
}
