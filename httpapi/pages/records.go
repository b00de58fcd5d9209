package pages

import (
	"net/http"
	"slices"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/records"
	"hadir/httpapi/web"
	"hadir/store"
	"hadir/ui"
)

// records lists the records that the caller may see, newest first.
func (s *Site) records(r *auth.Request) error {
	q := query(r, "date", "from", "to", "user_id", "type", "node_id", "q", "cursor")
	l, how := records.ReadList(q), latest(r, q)
	d := ui.Records{Filter: ui.RecordFilter{
		Date: q.Text("date"), From: q.Text("from"), To: q.Text("to"), Name: q.Text("q"), Kind: q.Text("type"), Node: q.Text("node_id"),
		User: l.UserID, Nodes: s.nodeNames(q.Text("node_id")),
	}, Tabs: tabs(r, "records")}
	if err := q.Done(); err != nil {
		return retry(r, "", err, func(form ui.Form, status int) error {
			d.Form = form
			return s.screen(r, status, "records", d)
		})
	}
	filter := []string{
		"date", d.Filter.Date, "from", d.Filter.From, "to", d.Filter.To, "user_id", q.Text("user_id"), "type", d.Filter.Kind,
		"node_id", d.Filter.Node, "q", d.Filter.Name,
	}
	fresh, err := r.Read(how, func(tx *auth.Scope) error {
		page, next, err := l.Page(tx)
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
		d.Days = byDay(rows)
		return err
	})
	if err != nil {
		return err
	}
	if !l.Before.IsZero() {
		d.Newest = address(recordsPath, filter...)
	}
	d.CSV, d.Stale = address(web.Prefix+"/attendances", append(filter, "format", "csv")...), fresh.Stale
	return s.screen(r, http.StatusOK, "records", d)
}

// tabs link the lists for teachers and administrators.
func tabs(r *auth.Request, current string) ui.Tabs {
	return ui.Tabs{Admin: r.Kind() == auth.Admin, Current: current, Items: []ui.NavItem{
		{Key: "records", Href: recordsPath}, {Key: "reviews", Href: reviewsPath}, {Key: "online", Href: onlinePath},
	}}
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

// reviews lists what must be decided, oldest first. Administrators decide.
func (s *Site) reviews(r *auth.Request) error { return s.showReviews(r, http.StatusOK, ui.Reviews{}) }

// showReviews shows the list, in which one form may have been sent.
func (s *Site) showReviews(r *auth.Request, status int, d ui.Reviews) error {
	q := query(r, "cursor")
	d.Tabs, d.Form.Done, d.Decide = tabs(r, "reviews"), q.Text("did"), r.Kind() == auth.Admin
	var err error
	d.List, err = readList(r, q, reviewsPath, nil, func(tx *auth.Scope, after uint64) (uint64, error) {
		page, next, err := records.Reviews(tx, after, web.DefaultLimit, false)
		if err != nil {
			return 0, err
		}
		names, zone := namesOf(tx.ReadTx), site(tx.Params().Zone)
		for _, review := range page {
			row := zone.review(review)
			if row.Name, err = names(review.Tap.UserID); err != nil {
				return 0, err
			}
			if row.Evidence, err = uiEvidence(names, review.Tap.UserID, review.Event.Evidence()); err != nil {
				return 0, err
			}
			d.Rows = append(d.Rows, row)
		}
		return next, nil
	})
	if err != nil {
		return err
	}
	for i := range d.Rows {
		if d.Rows[i].Seq == d.At {
			d.Rows[i].Key = d.Form.Key
		} else if d.Rows[i].Key, err = r.NewKey(); err != nil {
			return err
		}
	}
	return s.screen(r, status, "records", d)
}

func (z site) review(v records.Review) ui.Review {
	row := ui.Review{
		Seq: v.Event.Seq, For: v.Kind(), Kind: v.Tap.Kind.String(), Node: v.Event.ReceivedBy(),
		Reason: v.Tap.Reason.String(), Received: z.local(v.Tap.Claim), Trusted: v.Tap.ClaimTrusted,
	}
	if v.Tap.WasOffline() {
		row.Claimed = z.local(v.Tap.ClientTime)
	}
	if v.Tap.UserID == 0 {
		row.Badge = uiBadge(v.Tap.Badge)
	}
	if v.Record != nil {
		row.Record = z.local(v.Record.At)
	}
	return row
}

func (s *Site) decideReview(r *auth.Request) error {
	seq, err := r.PathNumber("seq")
	if err != nil {
		return err
	}
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	body := attendance.Resolve{Seq: seq, Accept: in.text("decision") == "accept", Note: in.text("note")}
	var o attendance.Outcome
	if !body.Accept && in.text("decision") != "reject" {
		err = web.InvalidField("decision", invalid.Choice, "accept, reject")
	} else {
		o, err = records.Resolve(r.Context(), r.Caller, in.key, body)
	}
	if err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showReviews(r, status, ui.Reviews{Form: form, At: seq, Note: body.Note})
		})
	}
	return did(r, reviewsPath, records.Became(body, o).String())
}

// online shows the connected people whom the caller may see.
func (s *Site) online(r *auth.Request) error {
	if err := query(r).Done(); err != nil {
		return err
	}
	d, err := s.readOnline(r)
	if err != nil {
		return err
	}
	return s.screen(r, http.StatusOK, "records", d)
}

func (s *Site) readOnline(r *auth.Request) (d ui.Online, err error) {
	page, next, fresh, err := s.Live.Present(r, cluster.Read{}, 0, store.MaxPage)
	for _, p := range page {
		d.Rows = append(d.Rows, ui.OnlinePerson{ID: p.UserID, Name: p.Name, Nodes: p.Nodes, Times: p.Connections})
		d.Connections += p.Connections
	}
	d.More, d.Stale, d.Tabs = next != 0, fresh.Stale, tabs(r, "online")
	return d, err
}
