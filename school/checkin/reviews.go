package checkin

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// The state machine cannot decide every check-in. For example, the card is unknown, the device's clock is suspect, or a
// phone claims at 08:00 that it checked in offline at 06:50. The state machine then opens a review, which a person
// accepts or rejects. A review is identified by the seq (sequence number) of the event that opened it.

// Review is an open review: a check-in that could not be decided, or the time that an offline phone claims.
type Review struct {
	Event attendance.Event
	Tap   attendance.Tap // the check-in; for a card that was unknown, UserID is its current holder
	Claim bool           // the review is about a claimed time, rather than a whole check-in
	// Record is the user's first online check-in between the claimed time and the delivery, or nil. The oldest stored
	// claims were accepted at once, and only their time is reviewed. For such a claim, Record is the accepted
	// check-in, unless that was pruned.
	Record *attendance.Record
}

// Names of the kinds of reviews.
const (
	tapReview   = "tap"
	claimReview = "claim"
)

// Kind returns "tap" or "claim".
func (r Review) Kind() string {
	if r.Claim {
		return claimReview
	}
	return tapReview
}

// IsPhoneClaim reports whether the review is about the time that a phone claims for an offline check-in.
func (r Review) IsPhoneClaim() bool { return r.Tap.Reason == attendance.OfflineClaim }

// wasAtDesk reports whether the review is about a card without a holder that arrived on the day of its check-in. The
// page of the front desk (the teacher on duty) has then already listed the card.
func (r Review) wasAtDesk(zone attendance.Zone) bool {
	delivered, _ := zone.Day(r.Event.At)
	return r.Tap.Reason == attendance.UnknownCard && r.Tap.UserID == 0 && delivered == r.Tap.Day
}

// claimDays is the number of days for which a claim is listed for review. Harmless claims stay open for years, and each
// listing evaluates all claims within this period.
const claimDays = 62

// Reviews returns up to limit open reviews that the caller may see after a seq, oldest first. next is the seq after
// which the list continues, or 0. Unless all is set, it omits the claims that are older than claimDays or would change
// no attendance code, the unknown cards that the front desk has seen, and the check-ins of removed users.
func Reviews(s *access.Scope, after uint64, limit int, all bool) (page []Review, next uint64, err error) {
	s.MarkChecked() // An empty list also counts as checked.
	oldest := s.Today() - claimDays
	if all {
		oldest = 0
	}
	registers := make(map[attendance.Day]*store.Register)
	for seq := range unchecked.Tx(s).OpenSince(after, oldest) {
		if len(page) == limit {
			return page, next, nil
		}
		next = seq
		r, listed, err := review(s, seq)
		if err != nil {
			return nil, 0, err
		}
		// Unless all is set, drop the reviews that need no attention.
		listed = listed && (all || !r.wasAtDesk(s.Params().Zone) && !unchecked.Tx(s).IsRemoved(r.Tap.UserID))
		if listed && !all && r.IsPhoneClaim() {
			if listed, err = needsPerson(unchecked.Tx(s), registers, r); err != nil {
				return nil, 0, err
			}
		}
		if !listed {
			continue
		}
		if r.IsPhoneClaim() {
			if r.Record, err = recordMeanwhile(unchecked.Tx(s), r.Tap); err != nil {
				return nil, 0, err
			}
		}
		page = append(page, r)
	}
	return page, 0, nil
}

// AllReviews returns all reviews after a seq that need a person.
func AllReviews(s *access.Scope, after uint64) ([]Review, error) {
	all, _, err := Reviews(s, after, math.MaxInt, false)
	return all, err
}

// needsPerson reports whether a person has to decide a claim. registers caches the attendance data of each day between
// calls.
func needsPerson(tx *store.ReadTx, registers map[attendance.Day]*store.Register, r Review) (bool, error) {
	day := r.Tap.Day
	if registers[day] == nil {
		// NeedsPerson also looks at the two adjacent days.
		register, err := tx.Register(day.Only().Widen(1))
		if err != nil {
			return false, err
		}
		registers[day] = register
	}
	_, facts, err := registers[day].Read(r.Tap.UserID)
	return err == nil && facts.NeedsPerson(r.Event.Seq, day), err
}

// review returns an open review. visible is false for one that the caller may not see, or
// whose event was pruned, so that it cannot be decided any more.
func review(s *access.Scope, seq uint64) (r Review, visible bool, err error) {
	e, err := unchecked.Tx(s).Event(seq)
	if errors.Is(err, store.ErrNotFound) {
		return r, false, nil
	}
	if err != nil {
		return r, false, err
	}
	tap, is := e.Detail.(attendance.Tap)
	// A card that was unknown may have a holder by now.
	if tap.UserID == 0 {
		tap.UserID, err = unchecked.Tx(s).HolderID(tap.Badge)
	}
	if err != nil || !is {
		return r, false, err
	}
	// A teacher sees only the reviews about days that the person spent in her groups.
	if !s.Everyone() {
		if days, err := s.DaysOf(tap.UserID); err != nil || !days.Overlaps(tap.Day.Only()) {
			return r, false, err
		}
	}
	r = Review{Event: e, Tap: tap, Claim: tap.Reason == attendance.OfflineClaim}
	// If the check-in already has a record, only its time is under review. That record is the one that the check-in
	// duplicates (Winner), or the event itself.
	record := tap.Winner
	if e.Type.MakesRecord() {
		record = seq
	}
	if record == 0 {
		return r, true, nil
	}
	r.Claim = true
	switch of, err := unchecked.Tx(s).Record(record); {
	case err == nil:
		r.Record = &of
	case !errors.Is(err, store.ErrNotFound): // the record may be pruned
		return r, false, err
	}
	return r, true, nil
}

// NeedsTime reports whether the caller must supply a time to accept an open review, because the check-in has no usable
// time of its own.
func NeedsTime(s *access.Scope, seq uint64) (bool, error) {
	if !unchecked.Tx(s).IsOpen(seq) {
		return false, nil
	}
	r, visible, err := review(s, seq)
	if err != nil {
		return false, err
	}
	return visible && r.Tap.LacksTime(), nil
}

// TimeField is the name of the request field with which a decision sets another time for the check-in.
const TimeField = "timestamp"

// ReadTimedDecision reads the decision about a single review, which may give its check-in another time.
func ReadTimedDecision(in *input.Body) (attendance.Resolve, error) {
	at := in.Time(TimeField)
	body, err := ReadDecision(in)
	if err != nil {
		return body, err
	}
	if at != 0 && !body.Accept {
		return body, problem.InvalidField(TimeField, invalid.Requires, "the decision accept")
	}
	body.At = at
	return body, nil
}

// ReadDecision reads the decision of a review, without its seq.
func ReadDecision(in *input.Body) (body attendance.Resolve, err error) {
	switch in.RequiredText("decision", 16) {
	case "accept":
		body.Accept = true
	case "reject":
	default:
		if !in.IsWrong("decision") {
			in.Wrong("decision", invalid.Choice, "accept, reject")
		}
	}
	body.Note, _ = in.Text("note", attendance.MaxNote)
	in.Check(attendance.CheckText("note", body.Note, attendance.MaxNote))
	return body, in.Done()
}

// Resolve decides an open review.
func Resolve(ctx context.Context, c *access.Caller, key string, body attendance.Resolve) (attendance.Outcome, error) {
	if err := checkOpen(ctx, c, body.Seq, key); err != nil {
		return attendance.Outcome{}, err
	}
	result, err := c.Propose(ctx, key, body)
	if err == nil && result.Outcome.Status == attendance.RejectedStatus {
		err = unresolved(ctx, c, body.Seq, result)
	}
	if err != nil {
		return attendance.Outcome{}, problem.NotDone(key, err)
	}
	return result.Outcome, nil
}

// MaxDecisions is the number of reviews that ResolveAll takes. Their seqs fit into a request body.
const MaxDecisions = 5_000

// ResolveAll applies one decision to some reviews. seqs must be ascending and not empty. It returns the reviews that
// did not get the decision: they already have the opposite one, or the state machine has refused this one. Each review
// has its own event. After an error, a repeated call decides the rest.
func ResolveAll(ctx context.Context, c *access.Caller, key string, seqs []uint64, body attendance.Resolve) (missed []uint64, err error) {
	open, _, err := reviewStates(ctx, c, access.Strong, seqs, body.Accept)
	if err != nil {
		return nil, problem.NotDone(key, err)
	}
	note := attendance.Audit{Action: "reviews.reject_all", Subject: fmt.Sprintf("%d from #%d to #%d", len(seqs), seqs[0], seqs[len(seqs)-1])}
	if body.Accept {
		note.Action = "reviews.accept_all"
	}
	if _, err := c.AuditChange(ctx, key, note); err != nil {
		return nil, err
	}
	// Decide the open reviews, and then read all of them again to find those that did not get the decision.
	var opposite []uint64
	err = resolveEach(ctx, c, open, body)
	if err == nil {
		open, opposite, err = reviewStates(ctx, c, cluster.Read{MinIndex: c.Trace().Index}, seqs, body.Accept)
	}
	if err != nil { // some may be decided
		return nil, problem.NotDone(key, fmt.Errorf("%w: %w", cluster.ErrUnknown, err))
	}
	return slices.Concat(open, opposite), nil
}

// resolveEach proposes the decision for each review, several at a time. A refusal is not an error.
func resolveEach(ctx context.Context, c *access.Caller, seqs []uint64, body attendance.Resolve) error {
	_, err := access.Batch(ctx, c, access.PeopleAtOnce, seqs, func(seq uint64) error {
		result, err := c.Step(ctx, attendance.Resolve{Seq: seq, Accept: body.Accept, Note: body.Note})
		if err != nil && result.Outcome.Status == attendance.RejectedStatus {
			return nil // ResolveAll reports the refusal, because it reads the reviews again.
		}
		return err
	})
	return err
}

// reviewStates returns which of some reviews are open, and which have the opposite of a decision. It returns a problem if
// one does not exist.
func reviewStates(ctx context.Context, c *access.Caller, how cluster.Read, seqs []uint64, accept bool) (open, opposite []uint64, err error) {
	_, err = c.Read(ctx, how, func(s *access.Scope) error {
		for _, seq := range seqs {
			if unchecked.Tx(s).IsOpen(seq) {
				open = append(open, seq)
				continue
			}
			by, resolved := unchecked.Tx(s).ResolvedBy(seq)
			if !resolved {
				return problem.NotFound(fmt.Sprintf("There is no review with the number %d.", seq))
			}
			e, err := unchecked.Tx(s).Event(by)
			if err != nil {
				return err
			}
			if rejected := e.Type == attendance.ReviewRejected || e.Type == attendance.ClaimRejected; rejected == accept {
				opposite = append(opposite, seq)
			}
		}
		return nil
	})
	return open, opposite, err
}

// checkOpen returns a problem for a review that does not exist or was decided, so that a guessed seq creates no event.
// It lets a retry under a known key pass, so that the retry gets its first decision.
func checkOpen(ctx context.Context, c *access.Caller, seq uint64, key string) error {
	return c.Find(ctx, func(s *access.Scope) error {
		if _, known, err := unchecked.Tx(s).Key(c.Principal(), key); err != nil || known {
			return err
		}
		if unchecked.Tx(s).IsOpen(seq) {
			return nil
		}
		return closedReview(s, seq)
	})
}

// closedReview returns the problem of a review that is not open.
func closedReview(s *access.Scope, seq uint64) error {
	by, resolved := unchecked.Tx(s).ResolvedBy(seq)
	if !resolved {
		return problem.NotFound("There is no review with this number.")
	}
	p := problem.New(problem.CodeResolved, "Another request has decided this review.")
	p.Seq = by
	e, err := unchecked.Tx(s).Event(by)
	switch {
	case err == nil:
		p.Became = e.Type.String()
	case !errors.Is(err, store.ErrNotFound): // the event may be pruned
		return err
	}
	return p
}

// unresolved returns the problem of a decision that did not resolve the review.
func unresolved(ctx context.Context, c *access.Caller, seq uint64, result cluster.Result) error {
	switch result.Outcome.Reason {
	case attendance.UnknownReview: // another request was faster
		_, err := c.Read(ctx, cluster.Read{MinIndex: result.Index}, func(s *access.Scope) error { return closedReview(s, seq) })
		if err != nil {
			return err
		}
		return fmt.Errorf("review %d was refused as unknown and is known", seq)
	case attendance.UnknownUser:
		return problem.New(problem.CodeUnknownUser,
			"The user of this check-in does not exist, or its card has no holder. It can be rejected.")
	case attendance.ClockSuspect:
		return problem.InvalidField(TimeField, invalid.Choice,
			"a time from 100 days before the review until now, if its reason is clock_suspect or too_old")
	case attendance.TooOld:
		return problem.New(problem.CodeTooOld,
			"Records of that time may have been deleted, so duplicates cannot be recognised. It can be rejected.")
	}
	return access.Refusal(result.Outcome)
}

// Became returns the type of the event that a decision (body) with the outcome o has produced.
func Became(body attendance.Resolve, o attendance.Outcome) attendance.EventType {
	switch {
	case o.Status == attendance.AcceptedStatus:
		return attendance.ReviewAccepted
	case o.Status == attendance.DuplicateStatus:
		return attendance.ReviewDuplicate
	case o.Record == nil: // With a record, the decision was only about that record's claimed time.
		return attendance.ReviewRejected
	case body.Accept:
		return attendance.ClaimAccepted
	}
	return attendance.ClaimRejected
}
