package pages

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page of check-ins and leave requests that wait for a decision. A check-in needs a review if,
// for example, a phone made it offline and only claims its time. An outage is a set of such claims from several users
// at about the same time, which an administrator can decide together.

func (s *Site) reviewRoutes() []auth.Route {
	p := newPage(s, "records", s.readReviews, "cursor")
	return []auth.Route{
		get(reviewsPath, access.Staff.About(access.People), p.show).FromHome(),
		post(reviewsPath, access.Admins, p.form(decideOutage)),
		post(reviewsPath+"/{seq}", access.Admins, p.form(decideReview)),
	}
}

// readReviews lists what waits for a decision, oldest first. Only administrators get the forms for check-ins. A form
// that was just submitted gets the page's idempotency key, and every other form gets a new key.
func (s *Site) readReviews(r *request, d *ui.Reviews) error {
	d.Decide = r.Kind() == access.Admin
	err := r.readList(&d.List, reviewsPath, nil, func(tx *access.Scope, after uint64) (uint64, error) {
		page, next, err := checkin.Reviews(tx, after, input.DefaultLimit, false)
		if err == nil {
			d.Rows, err = uiReviews(tx, page)
		}
		if err == nil && d.Decide && after == 0 {
			d.Outages, err = readOutages(tx, page, next)
		}
		if err == nil && after == 0 {
			d.ToDecide, err = s.readRequests(tx, reviewsPath)
		}
		return next, err
	})
	if err != nil {
		return err
	}
	d.ToDecide, d.MoreToDecide = shortenQueue(d.ToDecide, requestEntry)
	for i := range d.Rows {
		if d.Rows[i].Seq == d.At {
			d.Rows[i].Key = d.Form.Key
		} else if d.Rows[i].Key, err = r.NewKey(); err != nil {
			return err
		}
	}
	return nil
}

func uiReviews(tx *access.Scope, page []checkin.Review) (rows []ui.Review, err error) {
	names, zone := listNamesOf(tx), siteZone(tx.Params().Zone)
	for _, review := range page {
		row := zone.review(review)
		// If the check-in's time is in doubt, the reviewer may enter another time. The reviewer must do so if the
		// check-in has no usable time.
		row.TakesTime = review.Tap.TakesTime()
		row.NeedsTime = row.TakesTime && review.Tap.LacksTime()
		if row.Name, err = names(review.Tap.UserID); err != nil {
			return nil, err
		}
		if row.Evidence, err = uiEvidence(names, review.Tap.UserID, review.Event.Evidence()); err != nil {
			return nil, err
		}
		if row.Phone { // A phone made the check-in offline.
			if row.Others, err = checkin.Others(tx.ReadTx, review); err != nil {
				return nil, err
			}
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// review returns the row of a check-in that waits for a decision, with local times. In the check-in (v.Tap), Claim is
// when the server received it, ClientTime is the time that the client states, and At is when it would count.
func (z siteZone) review(v checkin.Review) ui.Review {
	row := ui.Review{
		Seq: v.Event.Seq, For: v.Kind(), Kind: v.Tap.Kind.String(), Node: v.Event.ReceivedBy(),
		Reason: v.Tap.Reason.String(), Received: z.local(v.Tap.Claim),
		Trusted: v.Tap.ClaimTrusted && v.Tap.Reason != attendance.ClockSuspect,
		Phone:   v.IsPhoneClaim(), Online: z.local(v.Tap.OnlineAt),
	}
	if v.Tap.WasOffline() || v.Tap.TakesTime() {
		row.Claimed = z.local(v.Tap.ClientTime)
	}
	if v.Tap.TakesTime() {
		row.CountsAt = z.local(v.Tap.At)
	}
	if v.Tap.UserID == 0 {
		row.Badge = uiBadge(v.Tap.Badge)
	}
	if v.Record != nil {
		row.Record = z.local(v.Record.At)
	}
	return row
}

// readOutages returns the outages among all open reviews. first is the first page of reviews, and next is the cursor of
// the following page, or 0.
func readOutages(tx *access.Scope, first []checkin.Review, next uint64) (all []ui.Outage, err error) {
	var rest []checkin.Review
	if next != 0 {
		if rest, err = checkin.AllReviews(tx, next); err != nil {
			return nil, err
		}
	}
	outages, err := checkin.Outages(tx, slices.Concat(first, rest))
	if err != nil {
		return nil, err
	}
	nameOf, zone := listNamesOf(tx), siteZone(tx.Params().Zone)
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
	return all, nil
}

func decideReview(r *request, in *form, d *ui.Reviews) (next, error) {
	seq, err := r.PathNumber("seq")
	if err != nil {
		return nil, err
	}
	d.At, d.Note = seq, in.text("note")
	in.Drop(checkin.TimeField) // It is a local time, unlike that of the API.
	body, err := checkin.ReadDecision(in.Body)
	if err != nil {
		return nil, err
	}

	body.Seq = seq
	if body.Accept {
		if body.At, err = readReviewTime(r, in, seq); err != nil {
			return nil, err
		}
	}
	outcome, err := checkin.Resolve(r.Context(), r.Caller, in.key, body)
	if err != nil {
		return nil, err
	}
	saved := details{key: in.key}
	if record := outcome.Record; record != nil && outcome.Status != attendance.DuplicateStatus {
		saved = details{user: record.UserID, at: record.FirstSeenAt}
	}
	return done(reviewsPath, checkin.Became(body, outcome).String()).naming(saved), nil
}

// readReviewTime returns the time that the form sets for a reviewed check-in. It returns 0 if the field is empty, and
// also an error if the check-in has no usable time of its own.
func readReviewTime(r *request, in *form, seq uint64) (attendance.Millis, error) {
	if in.text(checkin.TimeField) != "" {
		return readMoment(r, in, checkin.TimeField)
	}
	_, err := r.Read(r.latest(), func(tx *access.Scope) error {
		isNeeded, err := checkin.NeedsTime(tx, seq)
		if err != nil || !isNeeded {
			return err
		}
		return problem.InvalidField(checkin.TimeField, invalid.Missing)
	})
	return 0, err
}

// decideOutage decides the claims that the page has shown. Those that have arrived since then stay open.
func decideOutage(r *request, in *form, d *ui.Reviews) (next, error) {
	d.Note = in.text("note")
	seqs := readSeqs(in)
	body, err := checkin.ReadDecision(in.Body)
	if err != nil {
		return nil, err
	}
	missed, err := checkin.ResolveAll(r.Context(), r.Caller, in.key, seqs, body)
	if err != nil {
		return nil, err
	}
	if len(missed) > 0 {
		return done(reviewsPath, "outage_partly"), nil
	}
	return done(reviewsPath, "outage_decided"), nil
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

// maxSeqDigits is the room for one event number in the field seqs, including its separator.
const maxSeqDigits = 20
