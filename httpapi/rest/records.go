package rest

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/today"
	"github.com/hadir-school/hadir/store"
)

// This file serves what check-ins leave behind:
//
//   - A record (an "attendance") is an accepted check-in or check-out.
//   - The logs are the stored events, which form the audit trail.
//   - A review is a check-in that waits for a person's decision. For example, a phone that was offline claims at 09:00
//     that its owner arrived at 06:55.
//   - The journal lists the requests that this node has refused.

// getAttendances lists records, as a page of JSON or as a whole file.
func (a *API) getAttendances(r *auth.Request) error {
	q := r.FreshQuery(append(register.ListParams, "by_words", "format", "spreadsheet")...)
	l, how := register.ReadList(q), q.Fresh()
	l.ByWords = q.Flag("by_words")
	form, isFile := fileForm(r, q)
	for _, name := range []string{"limit", "cursor"} {
		if isFile && q.Text(name) != "" {
			q.Wrong(name, invalid.Conflict, "format="+form.Extension())
		}
	}
	if err := q.Done(); err != nil {
		return err
	}
	r.Header().Set("Vary", "Accept")
	if isFile {
		return a.sendRecords(r, l, form, how)
	}
	return sendList(r, q, func(s *access.Scope, page *web.List[attendanceJSON]) (string, error) {
		rows, next, err := l.Page(s)
		if err != nil {
			return "", err
		}
		for _, record := range rows {
			page.Items = append(page.Items, jsonAttendance(record))
		}
		return cursorText(next), nil
	})
}

type attendanceStateJSON struct {
	attendanceJSON
	web.Freshness
}

func (a *API) getAttendance(r *auth.Request) error {
	var record attendance.Record
	fresh, err := readOne(r, r.FreshQuery(), func(s *access.Scope, id uint64) (err error) {
		record, err = register.Find(s, id)
		return err
	})
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, attendanceStateJSON{jsonAttendance(record), fresh})
}

func (a *API) getAttendanceLogs(r *auth.Request) error {
	q := r.FreshQuery("limit", "cursor")
	limit, after := q.Limit(), q.ID("cursor")
	if err := q.Done(); err != nil {
		return err
	}
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return sendList(r, q, func(s *access.Scope, page *web.List[json.RawMessage]) (string, error) {
		events, next, err := register.Trail(s, id, after, limit)
		if err != nil {
			return "", err
		}
		page.Items = jsonEvents(events)
		return web.Cursor(next), nil
	})
}

func (a *API) getLogs(r *auth.Request) error {
	q := r.FreshQuery(register.EventParams...)
	events := register.ReadEvents(q)
	return sendList(r, q, func(s *access.Scope, page *web.List[json.RawMessage]) (string, error) {
		found, next, err := events.Page(s)
		if err != nil {
			return "", err
		}
		page.Items = jsonEvents(found)
		return web.Cursor(next), nil
	})
}

// statsJSON contains the statistics of one day. The fields in and out count records, and the other fields count people.
type statsJSON struct {
	Date     string            `json:"date"`
	TimeZone string            `json:"time_zone"`
	In       uint64            `json:"in"`
	Out      uint64            `json:"out"`
	People   today.Count       `json:"people"`
	Types    map[string]uint64 `json:"types"`
	Nodes    []nodeCountJSON   `json:"nodes"`
	Minutes  []minuteCountJSON `json:"minutes"`
	Groups   []groupCountJSON  `json:"groups"`
	web.Freshness
	Incomplete incomplete.Reasons `json:"incomplete"`
}

type nodeCountJSON struct {
	NodeID string `json:"node_id"`
	In     uint64 `json:"in"`
	Out    uint64 `json:"out"`
}

type minuteCountJSON struct {
	Minute int    `json:"minute"`
	In     uint64 `json:"in"`
	Out    uint64 `json:"out"`
}

type groupCountJSON struct {
	ID      uint64 `json:"id"`
	Name    string `json:"name"`
	Kind    string `json:"kind"`
	Members uint64 `json:"member_count"`
	today.Count
}

func (a *API) getStatsToday(r *auth.Request) error {
	q := r.FreshQuery()
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}
	var out statsJSON
	missing := r.Incomplete().Today() // Reasons why check-ins may be missing.
	fresh, err := a.Day.Read(r.Context(), r.Caller, how, func(s *access.Scope, totals today.Totals) error {
		stats, totals, err := today.Stats(s, totals)
		if err != nil {
			return err
		}
		out = jsonStats(stats, totals)
		out.TimeZone = s.Params().Zone.Name
		groups, err := s.VisibleGroups()
		if err != nil {
			return err
		}
		for _, g := range groups {
			out.Groups = append(out.Groups, groupCountJSON{g.ID, g.Name, g.Kind.String(), g.Members, totals.Groups[g.ID]})
		}
		return nil
	})
	if err != nil {
		return err
	}
	out.Freshness, out.Incomplete = web.FreshnessOf(fresh), missing
	return r.SendJSON(http.StatusOK, out)
}

func jsonStats(day store.DayStats, totals today.Totals) statsJSON {
	out := statsJSON{
		Date: totals.Day.String(), People: totals.People, Types: make(map[string]uint64), Nodes: []nodeCountJSON{},
		Minutes: []minuteCountJSON{}, Groups: []groupCountJSON{},
	}
	for typ, n := range day.Types {
		out.Types[typ.String()] = n
	}
	byNode := [2]map[string]uint64{day.Nodes[attendance.In], day.Nodes[attendance.Out]}
	for _, id := range unionKeys(byNode[0], byNode[1]) {
		n := nodeCountJSON{id, byNode[0][id], byNode[1][id]}
		out.Nodes = append(out.Nodes, n)
		out.In += n.In
		out.Out += n.Out
	}
	byMinute := [2]map[int]uint64{day.Minutes[attendance.In], day.Minutes[attendance.Out]}
	for _, minute := range unionKeys(byMinute[0], byMinute[1]) {
		out.Minutes = append(out.Minutes, minuteCountJSON{minute, byMinute[0][minute], byMinute[1][minute]})
	}
	return out
}

// unionKeys returns the keys of two maps in order.
func unionKeys[K string | int](a, b map[K]uint64) []K {
	all := maps.Clone(a)
	if all == nil {
		all = make(map[K]uint64)
	}
	maps.Copy(all, b)
	return slices.Sorted(maps.Keys(all))
}

type reviewJSON struct {
	Seq        uint64          `json:"seq"`
	WaitsFor   string          `json:"waits_for"`
	UserID     uint64          `json:"user_id"`
	Card       string          `json:"card,omitempty"`
	PIN        string          `json:"machine_pin,omitempty"`
	Event      json.RawMessage `json:"event"`
	Attendance *attendanceJSON `json:"attendance,omitempty"`
	Others     *int            `json:"others,omitempty"`
}

// getReviews lists the check-ins that wait for a person to accept or reject them.
func (a *API) getReviews(r *auth.Request) error {
	q := r.FreshQuery("limit", "cursor", "all")
	all := q.Flag("all")
	limit, after := q.Limit(), q.ID("cursor")
	return sendList(r, q, func(s *access.Scope, page *web.List[reviewJSON]) (string, error) {
		reviews, next, err := checkin.Reviews(s, after, limit, all)
		if err != nil {
			return "", err
		}
		for _, v := range reviews {
			item := reviewJSON{Seq: v.Event.Seq, WaitsFor: v.Kind(), UserID: v.Tap.UserID, Event: eventjson.Append(nil, v.Event)}
			// Tap is the check-in, and Badge its card or PIN. The badge is shown only if it belongs to no user. Only
			// administrators see such check-ins.
			switch {
			case v.Tap.UserID != 0: // only administrators see the others
			case v.Tap.Badge.Kind == attendance.MachinePIN:
				item.PIN = v.Tap.Badge.Value
			case v.Tap.Badge.Kind != attendance.PrintedCard: // The restore of a backup can make its code valid again.
				item.Card = v.Tap.Badge.Value
			}
			if v.Record != nil {
				item.Attendance = new(jsonAttendance(*v.Record))
			}
			if v.IsPhoneClaim() { // Many online check-ins of other users at that time suggest that the network worked.
				others, err := checkin.Others(s, v)
				if err != nil {
					return "", err
				}
				item.Others = &others
			}
			page.Items = append(page.Items, item)
		}
		return web.Cursor(next), nil
	})
}

type resolvedJSON struct {
	ReviewOf   uint64          `json:"review_of"`
	Became     string          `json:"became"`
	Seq        uint64          `json:"seq"`
	Key        string          `json:"key"`
	Attendance *attendanceJSON `json:"attendance,omitempty"`
	DeltaMS    *int64          `json:"delta_ms,omitempty"`
}

// postReview stores the decision about one review.
func (a *API) postReview(r *auth.Request) error {
	seq, err := r.PathNumber("seq")
	if err != nil {
		return err
	}
	body, key, err := readBody(r, checkin.ReadTimedDecision)
	if err != nil {
		return err
	}
	body.Seq = seq
	o, err := checkin.Resolve(r.Context(), r.Caller, key, body)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, resolvedJSON{
		ReviewOf: seq, Became: checkin.Became(body, o).String(), Seq: o.Seq, Key: key, Attendance: recordOf(o), DeltaMS: deltaOf(o),
	})
}

type outageJSON struct {
	First     web.Time `json:"first_claimed_at"`
	Last      web.Time `json:"last_claimed_at"`
	Delivered web.Time `json:"last_received_at"`
	Others    int      `json:"others"`
	Seqs      []uint64 `json:"seqs"`
}

// getOutages lists the waiting offline check-ins, grouped by the network outage that probably caused them.
func (a *API) getOutages(r *auth.Request) error {
	return sendList(r, r.FreshQuery(), func(s *access.Scope, page *web.List[outageJSON]) (string, error) {
		reviews, err := checkin.AllReviews(s, 0)
		if err != nil {
			return "", err
		}
		all, err := checkin.Outages(s, reviews)
		if err != nil {
			return "", err
		}
		for _, o := range all {
			page.Items = append(page.Items, outageJSON{web.Time(o.First), web.Time(o.Last), web.Time(o.Delivered), o.Others, o.Seqs()})
		}
		return "", nil
	})
}

type resolvedAllJSON struct {
	Key    string   `json:"key"`
	Missed []uint64 `json:"missed"`
}

// postReviews applies one decision to several reviews.
func (a *API) postReviews(r *auth.Request) error {
	var seqs []uint64
	body, key, err := readBody(r, func(in *input.Body) (attendance.Resolve, error) {
		seqs, _ = in.IDs("seqs", checkin.MaxDecisions)
		in.Require("seqs", len(seqs) > 0)
		return checkin.ReadDecision(in)
	})
	if err != nil {
		return err
	}
	missed, err := checkin.ResolveAll(r.Context(), r.Caller, key, seqs, body)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, resolvedAllJSON{key, append([]uint64{}, missed...)})
}

type journalRowJSON struct {
	No        uint64   `json:"no"`
	First     web.Time `json:"first"`
	Last      web.Time `json:"last"`
	Count     uint64   `json:"count"`
	Why       string   `json:"why"`
	Status    uint64   `json:"status"`
	From      string   `json:"from"`
	Principal string   `json:"principal,omitempty"`
	Tried     string   `json:"tried,omitempty"`
	Action    string   `json:"action,omitempty"`
	Key       string   `json:"key,omitempty"`
	RequestID string   `json:"request_id,omitempty"`
}

type journalJSON struct {
	NodeID     string           `json:"node_id"`
	Items      []journalRowJSON `json:"items"`
	NextCursor *string          `json:"next_cursor"`
}

func (a *API) getJournal(r *auth.Request) error {
	q := r.Query("limit", "cursor")
	limit, below := q.Limit(), q.ID("cursor")
	if err := q.Done(); err != nil {
		return err
	}
	rows, next, err := a.Journal.Page(below, limit)
	if err != nil {
		return err
	}
	out := journalJSON{NodeID: a.Node.Name(), Items: []journalRowJSON{}}
	for _, row := range rows {
		out.Items = append(out.Items, journalRowJSON{
			No: row.No, First: web.Time(row.First), Last: web.Time(row.Last), Count: row.Count, Why: row.Why, Status: row.Status, From: row.From,
			Principal: row.Who, Tried: row.Tried, Action: row.Action, Key: row.Key, RequestID: row.Request,
		})
	}
	if next != 0 {
		out.NextCursor = new(web.Cursor(next))
	}
	return r.SendJSON(http.StatusOK, out)
}

func cursorText(c store.Cursor) string {
	if c.IsZero() {
		return ""
	}
	return c.String()
}
