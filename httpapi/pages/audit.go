package pages

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/acts"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains two logs for administrators. The audit page lists who did what; each entry is an "act", built from
// stored events. The journal lists the requests that one node has refused.

func (s *Site) auditRoutes() []auth.Route {
	audit := page.New(s.Site, "admin", s.readAudit,
		"who", "kind", "days", "event_type", "node_id", "from_home", "before", "at")
	return []auth.Route{
		page.Get(paths.Audit, access.Admins, audit.Show),
		page.Get(paths.Journal, access.Admins, page.New(s.Site, "admin", s.readJournal, "node_id", "cursor").Show),
	}
}

// auditPeriods are the numbers of days that the list offers, today included.
var auditPeriods = []uint64{1, 7, 30}

// readAuditQuery reads the filters. Without the parameter "kind", the page lists only changes. But if such a URL
// selects an event, a person, an event type or a node, as older links do, the page also lists check-ins.
func readAuditQuery(q *input.Query, d *Audit) acts.Query {
	events := register.ReadEvents(q)
	query := acts.Query{
		Before: events.Before, At: q.ID("at"), Kind: acts.Kind(q.Text("kind")), Limit: events.Limit,
		Who: strings.TrimSpace(q.Text("who")), Type: events.Type, Node: events.Node,
	}
	switch {
	case q.Flag("from_home"):
		query.Kind = acts.FromHome
	case query.Kind == "" && (query.At != 0 || query.Who != "" || query.Type != 0 || query.Node != ""):
		query.Kind = acts.All
	case query.Kind == "":
		query.Kind = acts.Changes
	case !slices.Contains(acts.Kinds, query.Kind):
		q.Wrong("kind", invalid.Unknown)
	}

	d.Who, d.Kind = query.Who, string(query.Kind)
	d.Period, d.Periods = q.Number("days", 1, attendance.MaxDates, 0), auditPeriods
	if d.Period != 0 {
		d.Periods = attendance.Union(auditPeriods, []uint64{d.Period})
	}
	for _, kind := range acts.Kinds {
		d.Kinds = append(d.Kinds, string(kind))
	}
	if query.Type != 0 {
		d.Type = query.Type.String()
	}
	return query
}

// readAudit lists the acts, newest first.
func (s *Site) readAudit(r *page.Request, d *Audit) error {
	query := readAuditQuery(r.Params, d)
	if err := r.Params.Done(); err != nil {
		return r.RefuseQuery(err)
	}
	d.Nodes = s.checkins.NodeChoices(query.Node)
	filter := []string{
		"who", d.Who, "kind", d.Kind, "days", r.Params.Text("days"), "event_type", d.Type, "node_id", query.Node,
	}
	if query.Before != 0 || query.At != 0 {
		d.Newest = page.URL(paths.Audit, filter...)
	}

	return r.ReadState(func(tx *access.Scope) error {
		m, zone := tx.Meta(), page.Zone(tx.Params().Zone)
		// The page shows the newest event's number and the running hash over all events.
		d.Seq, d.Chain = m.Seq, hex.EncodeToString(m.Chain[:])
		if d.Period != 0 {
			query.Since = tx.Params().Zone.At(tx.Today()-attendance.Day(d.Period)+1, 0) // The period includes today.
		}
		list, err := acts.Read(tx, query, page.LangOf(r.Request))
		if err != nil {
			return err
		}

		for _, row := range list.Rows {
			act, err := uiAct(row, zone)
			if err != nil {
				return err
			}
			d.Days.Add(act, act.At, zone.Local(tx.Now()))
		}
		if list.Next != 0 {
			d.Older = page.URL(paths.Audit, append(filter, "before", web.Cursor(list.Next))...)
			d.StoppedAt = zone.Local(list.StoppedAt)
		}
		return nil
	})
}

// lostReceiptJSON is how an event's JSON shows attendance.LostReceipt, which replaces an unreliable time of receipt.
// The API must send a time, because the field is required. The page shows null instead.
const lostReceiptJSON = `"received_at": "9999-12-31T23:59:59.999Z"`

// actorIcons contains the icon for each kind of actor. It replaces the initials of an actor without a name.
var actorIcons = map[attendance.PrincipalKind]string{
	attendance.UserPrincipal: "me", attendance.DevicePrincipal: "devices", attendance.SystemPrincipal: "server",
	attendance.GuardianPrincipal: "letter",
}

// uiAct returns the row of one entry in the audit page, including its event as JSON.
func uiAct(row acts.Row, zone page.Zone) (Act, error) {
	e := row.Event
	act := Act{
		Deed: uiDeed(row.Line, e.Seq), At: zone.Local(row.At), Node: e.Node, Via: e.Via.Name,
		Actor: ui.AvatarOf(row.Name), Warning: row.Warning, FromHome: row.FromHome, IsOpen: row.IsOpen,
		MoreParts: row.MoreParts, NextPart: row.NextPart, User: row.User, Group: row.Group,
		Undo: ui.Undo{Seq: row.Undo, Label: "note.undo"}, IsUndone: row.IsUndone,
	}
	if row.Name == "" {
		act.Tile.Icon = actorIcons[row.Actor.Kind]
		if row.Kind == acts.Messages {
			act.Tile.Icon = "chat"
		}
	}
	if row.User != 0 && row.Day != 0 {
		act.Day = schoolday.DayOf(row.User, row.Day)
	}
	// Before and After are the attendance codes of a person's day, if the act has changed that code.
	if row.Before != 0 {
		act.Before = ui.Code(row.Before.String())
	}
	if row.After != 0 {
		act.After = ui.Code(row.After.String())
	}
	for _, part := range row.Parts {
		act.Parts = append(act.Parts, uiDeed(part.Line, part.Seq))
	}

	var raw bytes.Buffer
	if err := json.Indent(&raw, eventjson.Append(nil, e), "", "  "); err != nil {
		return act, fmt.Errorf("event %d: %w", e.Seq, err)
	}
	act.Raw = strings.Replace(raw.String(), lostReceiptJSON, `"received_at": null`, 1)
	return act, nil
}

// uiDeed returns the sentence that describes the event seq, with its details.
func uiDeed(l acts.Line, seq uint64) Deed {
	d := Deed{Seq: seq, Details: l.Details}
	for _, piece := range l.Sentence {
		d.Sentence = append(d.Sentence, Piece(piece))
	}
	return d
}

// readJournal lists the requests that one node has refused, by default this node. Each node has its own journal, with
// its own cursors, so every link names the node.
func (s *Site) readJournal(r *page.Request, d *Journal) error {
	below := r.Params.ID("cursor")
	d.Node = cmp.Or(r.Params.Text("node_id"), s.Node.Name())
	if d.Node != s.Node.Name() && !slices.Contains(s.NodeNames(), d.Node) {
		return problem.NotFound("The cluster has no such node.")
	}
	for _, name := range s.NodeNames() {
		if name != d.Node {
			d.Others = append(d.Others, ui.Link{Name: name, Href: page.URL(paths.Journal, "node_id", name)})
		}
	}

	ctx, cancel := context.WithTimeout(r.Context(), s.Budget)
	defer cancel()
	rows, last, err := s.journal.Page(ctx, d.Node, below, input.DefaultLimit)
	if errors.Is(err, journal.ErrSilent) {
		d.IsSilent = true
		return nil
	}
	if err != nil {
		return err
	}
	if last != 0 {
		d.Older = page.URL(paths.Journal, "node_id", d.Node, "cursor", web.Cursor(last))
	}
	if below != 0 {
		d.Newest = page.URL(paths.Journal, "node_id", d.Node)
	}

	return r.ReadState(func(tx *access.Scope) error {
		names, zone := schoolday.ListNamesOf(tx), page.Zone(tx.Params().Zone)
		for _, entry := range rows {
			row := JournalRow{
				First: zone.Local(entry.First), Last: zone.Local(entry.Last), Count: entry.Count, Why: entry.Why, Status: entry.Status,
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
			d.Days.Add(row, row.Last, zone.Local(tx.Now()))
		}
		return nil
	})
}
