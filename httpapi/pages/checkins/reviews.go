package checkins

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
)

// This file contains the page of check-ins and leave requests that wait for a decision. A check-in needs a review if,
// for example, a phone made it offline and only claims its time. An outage is a set of such claims from several users
// at about the same time, which an administrator can decide together.

func (s *Pages) reviewRoutes() []auth.Route {
	p := page.New(s.Site, "records", s.readReviews, "cursor")
	return []auth.Route{
		page.Get(paths.Reviews, access.Staff.About(access.People), p.Show).FromHome(),
		page.Post(paths.Reviews, access.Admins, p.Form(decideOutage)),
		page.Post(paths.Reviews+"/{seq}", access.Admins, p.Form(decideReview)),
	}
}

// readReviews lists what waits for a decision, oldest first. Only administrators get the forms for check-ins. A form
// that was just submitted gets the page's idempotency key, and every other form gets a new key.
func (s *Pages) readReviews(r *page.Request, d *Reviews) error {
	d.Decide = r.Kind() == access.Admin
	err := r.ReadList(&d.List, paths.Reviews, nil, func(tx *access.Scope, after uint64) (uint64, error) {
		page, next, err := checkin.Reviews(tx, after, input.DefaultLimit, false)
		if err == nil {
			d.Rows, err = uiReviews(tx, page)
		}
		if err == nil && d.Decide && after == 0 {
			d.Outages, err = readOutages(tx, page, next)
		}
		if err == nil && after == 0 {
			d.ToDecide, err = s.LeavePages.ReadRequests(tx, paths.Reviews)
		}
		return next, err
	})
	if err != nil {
		return err
	}
	d.ToDecide, d.MoreToDecide = page.ShortenQueue(d.ToDecide, leave.RequestEntry)
	for i := range d.Rows {
		if d.Rows[i].Seq == d.At {
			d.Rows[i].Key = d.Form.Key
		} else if d.Rows[i].Key, err = r.NewKey(); err != nil {
			return err
		}
	}
	return nil
}

func uiReviews(tx *access.Scope, list []checkin.Review) (rows []Review, err error) {
	names, zone := schoolday.ListNamesOf(tx), page.Zone(tx.Params().Zone)
	for _, pending := range list {
		row := review(zone, pending)
		// If the check-in's time is in doubt, the reviewer may enter another time. The reviewer must do so if the
		// check-in has no usable time.
		row.TakesTime = pending.Tap.TakesTime()
		row.NeedsTime = row.TakesTime && pending.Tap.LacksTime()
		if row.Name, err = names(pending.Tap.UserID); err != nil {
			return nil, err
		}
		if row.Evidence, err = schoolday.EvidenceView(names, pending.Tap.UserID, pending.Event.Evidence()); err != nil {
			return nil, err
		}
		if row.Phone { // A phone made the check-in offline.
			if row.Others, err = checkin.Others(tx, pending); err != nil {
				return nil, err
			}
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// review returns the row of a check-in that waits for a decision, with local times. In the check-in (v.Tap), Claim is
// when the server received it, ClientTime is the time that the client states, and At is when it would count.
func review(z page.Zone, v checkin.Review) Review {
	row := Review{
		Seq: v.Event.Seq, For: v.Kind(), Kind: v.Tap.Kind.String(), Node: v.Event.ReceivedBy(),
		Reason: v.Tap.Reason.String(), Received: z.Local(v.Tap.Claim),
		Trusted: v.Tap.ClaimTrusted && v.Tap.Reason != attendance.ClockSuspect,
		Phone:   v.IsPhoneClaim(), Online: z.Local(v.Tap.OnlineAt),
	}
	if v.Tap.WasOffline() || v.Tap.TakesTime() {
		row.Claimed = z.Local(v.Tap.ClientTime)
	}
	if v.Tap.TakesTime() {
		row.CountsAt = z.Local(v.Tap.At)
	}
	if v.Tap.UserID == 0 {
		row.Badge = frontdesk.BadgeView(v.Tap.Badge)
	}
	if v.Record != nil {
		row.Record = z.Local(v.Record.At)
	}
	return row
}

// readOutages returns the outages among all open reviews. first is the first page of reviews, and next is the cursor of
// the following page, or 0.
func readOutages(tx *access.Scope, first []checkin.Review, next uint64) (all []Outage, err error) {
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
	nameOf, zone := schoolday.ListNamesOf(tx), page.Zone(tx.Params().Zone)
	for _, o := range outages {
		out := Outage{
			First: zone.Local(o.First), Last: zone.Local(o.Last), Delivered: zone.Local(o.Delivered), Others: o.Others, Seqs: o.Seqs(),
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

func decideReview(r *page.Request, in *page.Form, d *Reviews) (page.Next, error) {
	seq, err := r.PathNumber("seq")
	if err != nil {
		return nil, err
	}
	d.At, d.Note = seq, in.Get("note")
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
	outcome, err := checkin.Resolve(r.Context(), r.Caller, in.Key, body)
	if err != nil {
		return nil, err
	}
	saved := page.Details{Key: in.Key}
	if record := outcome.Record; record != nil && outcome.Status != attendance.DuplicateStatus {
		saved = page.Details{User: record.UserID, At: record.FirstSeenAt}
	}
	return page.Done(paths.Reviews, checkin.Became(body, outcome).String()).Naming(saved), nil
}

// readReviewTime returns the time that the form sets for a reviewed check-in. It returns 0 if the field is empty, and
// also an error if the check-in has no usable time of its own.
func readReviewTime(r *page.Request, in *page.Form, seq uint64) (attendance.Millis, error) {
	if in.Get(checkin.TimeField) != "" {
		return schoolday.ReadMoment(r, in, checkin.TimeField)
	}
	_, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		isNeeded, err := checkin.NeedsTime(tx, seq)
		if err != nil || !isNeeded {
			return err
		}
		return problem.InvalidField(checkin.TimeField, invalid.Missing)
	})
	return 0, err
}

// decideOutage decides the claims that the page has shown. Those that have arrived since then stay open.
func decideOutage(r *page.Request, in *page.Form, d *Reviews) (page.Next, error) {
	d.Note = in.Get("note")
	seqs := readSeqs(in)
	body, err := checkin.ReadDecision(in.Body)
	if err != nil {
		return nil, err
	}
	missed, err := checkin.ResolveAll(r.Context(), r.Caller, in.Key, seqs, body)
	if err != nil {
		return nil, err
	}
	if len(missed) > 0 {
		return page.Done(paths.Reviews, "outage_partly"), nil
	}
	return page.Done(paths.Reviews, "outage_decided"), nil
}

// readSeqs returns the numbers in the field seqs, ascending.
func readSeqs(in *page.Form) (seqs []uint64) {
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
