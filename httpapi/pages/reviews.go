package pages

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/attendance/names"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/checkin"
	"hadir/school/input"
	"hadir/ui"
)

// reviews lists what must be decided, oldest first. Administrators decide.
func (s *Site) reviews(r *auth.Request) error { return s.showReviews(r, http.StatusOK, ui.Reviews{}) }

// showReviews shows the list, in which one form may have been sent.
func (s *Site) showReviews(r *auth.Request, status int, d ui.Reviews) error {
	q := query(r, "cursor")
	d.Tabs, d.Form.Done, d.Decide = tabs(r, "reviews"), q.Text("did"), r.Kind() == access.Admin
	var err error
	d.List, err = readList(r, q, reviewsPath, nil, func(tx *access.Scope, after uint64) (uint64, error) {
		page, next, err := checkin.Reviews(tx, after, input.DefaultLimit, false)
		if err == nil {
			d.Rows, err = uiReviews(tx, page)
		}
		if err == nil && d.Decide && after == 0 {
			d.Outages, err = readOutages(tx, page, next)
		}
		if err == nil && after == 0 {
			d.Staff, err = s.readStaffRequests(tx, reviewsPath)
		}
		return next, err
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

func uiReviews(tx *access.Scope, page []checkin.Review) (rows []ui.Review, err error) {
	names, zone := namesOf(tx.ReadTx), site(tx.Params().Zone)
	for _, review := range page {
		row := zone.review(review)
		if row.Name, err = names(review.Tap.UserID); err != nil {
			return nil, err
		}
		if row.Evidence, err = uiEvidence(names, review.Tap.UserID, review.Event.Evidence()); err != nil {
			return nil, err
		}
		if row.Phone {
			if row.Others, err = checkin.Others(tx.ReadTx, review); err != nil {
				return nil, err
			}
		}
		rows = append(rows, row)
	}
	return rows, nil
}

func (z site) review(v checkin.Review) ui.Review {
	row := ui.Review{
		Seq: v.Event.Seq, For: v.Kind(), Kind: v.Tap.Kind.String(), Node: v.Event.ReceivedBy(),
		Reason: v.Tap.Reason.String(), Received: z.local(v.Tap.Claim), Trusted: v.Tap.ClaimTrusted,
		Phone: v.IsPhoneClaim(), Online: z.local(v.Tap.OnlineAt),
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

// readOutages returns the outages among the first page of reviews and those that follow next; 0 for none.
func readOutages(tx *access.Scope, first []checkin.Review, next uint64) (all []ui.Outage, err error) {
	var rest []checkin.Review
	if next != 0 {
		if rest, err = checkin.AllReviews(tx, next); err != nil {
			return nil, err
		}
	}
	outages, err := checkin.Outages(tx, slices.Concat(first, rest))
	nameOf, zone := namesOf(tx.ReadTx), site(tx.Params().Zone)
	for _, o := range outages {
		out := ui.Outage{
			First: zone.local(o.First), Last: zone.local(o.Last), Delivered: zone.local(o.Delivered), Others: o.Others, Seqs: o.Seqs(),
		}
		for _, claim := range o.Claims {
			name, err := nameOf(claim.Tap.UserID)
			if err != nil {
				return nil, err
			}
			out.Names = append(out.Names, name)
		}
		names.Sort(out.Names, func(name string) string { return name })
		all = append(all, out)
	}
	return all, err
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
	var o attendance.Outcome
	body, err := checkin.ReadDecision(in.Body)
	if err == nil {
		body.Seq = seq
		o, err = checkin.Resolve(r.Context(), r.Caller, in.key, body)
	}
	if err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showReviews(r, status, ui.Reviews{Form: form, At: seq, Note: in.text("note")})
		})
	}
	return did(r, reviewsPath, checkin.Became(body, o).String())
}

// decideOutage decides the claims that the page has shown. Those that have arrived since then stay open.
func (s *Site) decideOutage(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	seqs := readSeqs(in)
	var missed []uint64
	body, err := checkin.ReadDecision(in.Body)
	if err == nil {
		missed, err = checkin.ResolveAll(r.Context(), r.Caller, in.key, seqs, body)
	}
	switch {
	case err != nil:
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showReviews(r, status, ui.Reviews{Form: form, Note: in.text("note")})
		})
	case len(missed) > 0:
		return did(r, reviewsPath, "outage_partly")
	}
	return did(r, reviewsPath, "outage_decided")
}

// readSeqs returns the numbers in the field seqs, ascending.
func readSeqs(in *form) (seqs []uint64) {
	for text := range strings.FieldsSeq(in.RequiredText("seqs", checkin.MaxDecisions*maxSeqDigits)) {
		seq, err := strconv.ParseUint(text, 10, 63)
		if err != nil || len(seqs) == checkin.MaxDecisions {
			in.Wrong("seqs", invalid.BadItem)
			return nil
		}
		seqs = append(seqs, seq)
	}
	slices.Sort(seqs)
	return slices.Compact(seqs)
}

const maxSeqDigits = 20
