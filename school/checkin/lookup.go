package checkin

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// While the cluster cannot decide, a check-in waits in a node's outbox, a queue on its disk. This file answers
// questions about such check-ins: "has this pupil checked in?", and "what became of the check-in with this idempotency
// key?".

// LikelyDuplicate reports whether a queued check-in will probably be a duplicate, because this node knows an accepted
// one within the duplicate window. The result is only a hint, so it is false if the state cannot be read.
func LikelyDuplicate(ctx context.Context, c *access.Caller, e store.OutboxEntry) (likely bool) {
	b, is := e.Command.Body.(attendance.CheckIn)
	if !is {
		return false
	}
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		at := queuedAt(e, b)
		user, err := unchecked.Tx(s).UserOf(b)
		if err != nil {
			return err
		}
		prev, next := unchecked.Tx(s).Neighbours(user, b.Kind, at, s.Params().Window)
		likely = s.Params().Conflict(at, prev, next) != nil
		return nil
	})
	return likely && err == nil
}

// queuedAt returns the time at which a queued check-in will probably count.
func queuedAt(e store.OutboxEntry, b attendance.CheckIn) attendance.Millis {
	if b.HasOwnTime() {
		return b.ClientTime
	}
	return e.Receipt.Wall // when the node received it
}

// waitingEntries yields all entries that wait in this node's outbox, in order. It ends after an error.
func (svc *Service) waitingEntries(yield func(store.OutboxEntry, error) bool) {
	for after := uint64(0); ; {
		page, err := svc.Queue.Waiting(after, store.MaxPage)
		if err != nil {
			yield(store.OutboxEntry{}, err)
			return
		}
		for _, e := range page {
			if !yield(e, nil) {
				return
			}
			after = e.N
		}
		if len(page) < store.MaxPage {
			return
		}
	}
}

// Waiting returns each user's latest check-in in the interval [from, until) that is queued on this node.
func (svc *Service) Waiting(
	tx structure.Reader, from, until attendance.Millis,
) (map[uint64]attendance.Sighting, error) {
	latest := make(map[uint64]attendance.Sighting)
	for e, err := range svc.waitingEntries {
		if err != nil {
			return nil, err
		}
		b := e.CheckIn()
		user, err := unchecked.Tx(tx).UserOf(b)
		if err != nil {
			return nil, err
		}
		// Skip unknown cards, times outside the interval, and check-ins before the user's latest one so far.
		if at := queuedAt(e, b); user != 0 && max(from, latest[user].At) <= at && at < until {
			remoteness := evidenceOf(e.Command.Principal, b).Remoteness()
			latest[user] = attendance.Sighting{Kind: b.Kind, At: at, Offline: b.Offline, Remoteness: remoteness}
		}
	}
	return latest, nil
}

// Decision looks up a check-in by its sender (who) and its idempotency key. It returns the decision, or the entry in
// the queue of any node.
func (svc *Service) Decision(
	ctx context.Context, c *access.Caller, how cluster.Read, who attendance.Principal, key string,
) (queue.Found, cluster.Freshness, error) {
	decided := queue.Found{OutboxEntry: store.OutboxEntry{State: store.OutboxDecided}}
	read := func(s *access.Scope) error {
		out, err := decision(s, who, key)
		if err != nil {
			return err
		}
		decided.Outcome = shownTo(c, who, out)
		return nil
	}
	// Look for the decision in this node's state.
	fresh, err := c.Read(ctx, how, read)
	if !errors.Is(err, errUnknownKey) && !errors.Is(err, errNoCheckIn) {
		return decided, fresh, err
	}

	// Look in the queues of all nodes. Unless the check-in still waits there, catch up and read the state again.
	found, queueErr := svc.Queue.FindAnywhere(ctx, who, key)
	isQueued := queueErr == nil && found.State != store.OutboxDecided
	if !isQueued && c.CatchUp(ctx) == nil { // another node may have answered it
		fresh, err = c.Read(ctx, cluster.Read{}, read)
	}
	if err == nil || errors.Is(queueErr, store.ErrNotFound) {
		return decided, fresh, err
	}
	if queueErr != nil {
		return found, fresh, queueErr
	}
	// Only a queue knows the check-in, so the caller's permission is still unchecked.
	found.Outcome = shownTo(c, who, found.Outcome)
	fresh, err = c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		return mayRead(s, who, found.CheckIn().UserID)
	})
	return found, fresh, err
}

var (
	errUnknownKey = problem.NotFound("This node does not know the key. Another one may.")
	errNoCheckIn  = problem.NotFound("The key does not belong to a check-in.")
)

// mayRead returns an error unless the caller may read a check-in that who has sent for user. If the sender is a user,
// the caller must be allowed to see the sender. If it is a device, the caller must be allowed to see user, unless the
// check-in is for a card without a holder.
func mayRead(s *access.Scope, who attendance.Principal, user uint64) error {
	if who.Kind == attendance.UserPrincipal {
		return s.Need(who.ID)
	}
	if user == 0 {
		s.MarkChecked()
		return nil
	}
	return s.Need(user)
}

// decision returns the stored outcome of the check-in that who has sent under an idempotency key, if the caller may
// read it.
func decision(s *access.Scope, who attendance.Principal, key string) (out attendance.Outcome, err error) {
	if who.Kind == attendance.UserPrincipal {
		if err := s.Need(who.ID); err != nil {
			return out, err
		}
	}
	row, known, err := unchecked.Tx(s).Key(who, key)
	if err != nil {
		return out, err
	}
	if !known {
		return out, errUnknownKey
	}
	event, err := unchecked.Tx(s).Event(row.Seq)
	if err != nil {
		return out, err
	}
	tap, is := event.Detail.(attendance.Tap)
	if !is {
		return out, errNoCheckIn
	}
	if err := mayRead(s, who, tap.UserID); err != nil {
		return out, err
	}
	return unchecked.Tx(s).KeyOutcome(row.Seq)
}
