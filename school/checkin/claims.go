package checkin

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A phone without a connection stores its user's check-in, and delivers it later with the time at which it was made.
// That time is only a claim, because the user controls the phone's clock. This file collects the evidence with which a
// person decides such a claim. It also groups the claims that a common network outage probably explains.
//
// An attendance.Tap describes a check-in. Its field At is the claimed time, and its field Claim, despite the name, is
// the time of delivery. A Review is a claim that waits for a decision.

// withClaim adds two pieces of evidence to a user's offline check-in: the session that it belongs to, and a later time
// at which the phone was online, if any. Other check-ins are returned unchanged, and so is b after an error.
func (svc *Service) withClaim(
	ctx context.Context, c *access.Caller, received attendance.Millis, b attendance.CheckIn,
) (attendance.CheckIn, error) {
	at := min(b.ClientTime, received) // A claim cannot lie in the future.
	if !b.Offline || c.Device != nil {
		return b, nil
	}
	user := cmp.Or(b.UserID, c.User.ID)
	// Read the user's schedule for the claimed day, unless the claim is older than cutoff.
	var cutoff attendance.Millis
	var facts attendance.EvalInput
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) (err error) {
		cutoff, err = unchecked.Tx(s).Cutoff(attendance.MaxClaimAge, received)
		if err != nil || at < cutoff {
			return err
		}

		day, _ := s.Params().Zone.Day(at)
		register, err := unchecked.Tx(s).Register(day.Only())
		if err != nil {
			return err
		}
		register.CodesOnly = true // Skip the places of check-ins, because a session depends only on times.
		_, facts, err = register.Read(user)
		return err
	})
	switch {
	case errors.Is(err, store.ErrNotFound):
		return b, nil // checkSubject reports the unknown user.
	case err != nil:
		return b, err
	case at < cutoff:
		return b, nil // The state machine rejects an expired claim.
	}
	b.Session = facts.SessionSpan(b.Kind, at)
	b.OnlineAt = svc.Activity.OnlineAt(ctx, c.SignIn(), at, received)
	return b, nil
}

// recordMeanwhile returns the user's first online record in the same direction (in or out) between the claimed time and
// the claim's delivery, or nil.
func recordMeanwhile(tx *store.ReadTx, claim attendance.Tap) (*attendance.Record, error) {
	q := store.Query{From: claim.Day, To: claim.Day, UserID: claim.UserID, Kind: claim.Kind, Limit: store.MaxPage}
	page, _, err := tx.Attendances(q)
	if err != nil {
		return nil, err
	}
	for _, r := range slices.Backward(page) {
		if !r.Offline && claim.At < r.At && r.At < claim.Claim {
			return &r, nil
		}
	}
	return nil, nil
}

// othersMargin is how far before and after the claimed times Others counts check-ins.
const othersMargin attendance.Millis = 60_000

// Others returns how many online check-ins of other users the whole school recorded around the times of some claims. A
// high number suggests that the network worked. The claims must be of one day, ascending by time, and at least one.
func Others(tx structure.Reader, claims ...Review) (n int, err error) {
	first, last := claims[0].Tap, claims[len(claims)-1].Tap
	// Read the day's records newest first, from just after the margin of the last claim.
	q := store.Query{From: last.Day, To: last.Day, Before: store.Cursor{Day: last.Day, At: last.At + othersMargin + 1}, Limit: 50}
	for !q.Before.IsZero() {
		var page []attendance.Record
		if page, q.Before, err = unchecked.Tx(tx).Attendances(q); err != nil {
			return 0, err
		}
		for _, r := range page {
			if r.At < first.At-othersMargin {
				return n, nil
			}
			if !r.Offline && !slices.ContainsFunc(claims, func(c Review) bool { return c.Tap.UserID == r.UserID }) {
				n++
			}
		}
	}
	return n, nil
}

// Outage contains the offline check-ins of several users that were made and delivered at about the same time. An
// administrator may decide them together.
type Outage struct {
	Claims      []Review          // ascending by time
	First, Last attendance.Millis // claimed times
	Delivered   attendance.Millis // when the last claim arrived
	Others      int               // see [Others]
}

// Seqs returns the sequence numbers of the claims' events, which identify their reviews.
func (o Outage) Seqs() (seqs []uint64) {
	for _, r := range o.Claims {
		seqs = append(seqs, r.Event.Seq)
	}
	return seqs
}

// The longest gaps between the claimed times, and between the deliveries, within one outage. A claim that is delivered
// much later may come from a pupil who has only heard of the outage.
const (
	claimGap    attendance.Millis = 10 * 60_000
	deliveryGap attendance.Millis = 60 * 60_000
)

// Outages returns the outages among some reviews, in the order of delivery. It omits the claims that need a decision of
// their own: the caller's, and those with evidence against them.
func Outages(s *access.Scope, reviews []Review) (all []Outage, err error) {
	claims := slices.DeleteFunc(slices.Clone(reviews), func(r Review) bool {
		// The evidence against a claim: the phone was online or the user checked in before the delivery, or the
		// location or the phone is suspect.
		doubted := r.Tap.OnlineAt != 0 || r.Record != nil || r.Event.Evidence().IsDoubtful()
		return !r.IsPhoneClaim() || r.Tap.UserID == s.Viewer.ID || doubted
	})
	// Split the claims by the time of delivery, and then by the claimed time. An outage needs at least two users.
	for _, delivered := range runs(claims, deliveryGap, func(r Review) attendance.Millis { return r.Tap.Claim }) {
		for _, run := range runs(delivered, claimGap, func(r Review) attendance.Millis { return r.Tap.At }) {
			if !slices.ContainsFunc(run, func(r Review) bool { return r.Tap.UserID != run[0].Tap.UserID }) {
				continue
			}
			o := Outage{Claims: run, First: run[0].Tap.At, Last: run[len(run)-1].Tap.At}
			for _, r := range run {
				o.Delivered = max(o.Delivered, r.Tap.Claim)
			}
			if o.Others, err = Others(s, run...); err != nil {
				return nil, err
			}
			all = append(all, o)
		}
	}
	return all, nil
}

// runs sorts claims by day and timeOf, and splits them into sequences. A new sequence begins on a new day, after a
// pause of more than gap, and after MaxDecisions claims.
func runs(claims []Review, gap attendance.Millis, timeOf func(Review) attendance.Millis) (all [][]Review) {
	slices.SortStableFunc(claims, func(a, b Review) int {
		return cmp.Or(cmp.Compare(a.Tap.Day, b.Tap.Day), cmp.Compare(timeOf(a), timeOf(b)))
	})
	first := 0
	for i, r := range claims {
		next := i + 1
		if next == len(claims) || next-first == MaxDecisions || claims[next].Tap.Day != r.Tap.Day || timeOf(claims[next])-timeOf(r) > gap {
			all = append(all, claims[first:next])
			first = next
		}
	}
	return all
}
