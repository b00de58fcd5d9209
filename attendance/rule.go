package attendance

// A pupil may scan a card twice, at one gate or at two, and only one scan must count. This file defines the time at
// which a check-in counts, and the rule that rejects a second check-in within p.Window of that time.
//
// The replicated clock is the latest time at which a leader has proposed a log entry, so it is the same on every node.
// In this file, "claim" is the time of receipt that a check-in claims for itself.

// Claim returns the time at which a node received the check-in: the leader's proposal time minus the check-in's age.
// For example, a check-in that waited for 3 minutes and is proposed at 07:03 was received at 07:00.
//
// The age comes from a monotonic clock, so the result is independent of the receiving node's wall clock. That wall
// clock is used only if a restart has lost the age.
func (c CheckIn) Claim(proposedAt Millis) Millis {
	if c.WallClock {
		return c.ReceivedAt
	}
	return proposedAt - c.Age
}

// DecisionTime returns the time at which a check-in counts: the claimed time, but at most the replicated clock. floor
// is the time below which accepted check-ins may have been deleted.
//
// The time is always valid. A reason other than NoReason means that the check-in needs a manual review:
//
//   - ClockSuspect: the claim is more than p.Skew ahead of the clock.
//   - TooOld: the claim is more than p.Deferral behind the clock, or a conflicting check-in may have been deleted.
func (p Params) DecisionTime(claim, clock, floor Millis) (t Millis, reason Reason) {
	t = min(claim, clock)
	switch {
	case claim > clock+p.Skew:
		return t, ClockSuspect
	case t < clock-p.Deferral || !p.NeighboursKept(t, floor):
		return t, TooOld
	}
	return t, NoReason
}

// OwnTime is like [Params.DecisionTime] for a check-in that carries the client's time. The result is never later than
// the receipt, and the client's clock may be ahead by up to p.Window.
//
// For example, with a window of five minutes and a receipt at 07:00, a client time of 06:40 counts as 06:40, 07:04
// counts as 07:00, and 07:06 is ClockSuspect.
func (p Params) OwnTime(client, received, clock, floor Millis) (t Millis, reason Reason) {
	if client > received+p.Window {
		return received, ClockSuspect
	}
	return p.DecisionTime(min(client, received), clock, floor)
}

// IsEarlierReceipt reports whether a copy of a check-in that a node received at t improves on the time known.
//
// A difference of less than two seconds counts only if it changes the minute, on which attendance codes depend. Such
// copies are common, because a phone quickly tries the next node. For example, 07:10:58 is no improvement on 07:10:59,
// but 07:10:59 improves on 07:11:00.
func IsEarlierReceipt(t, known Millis) bool {
	const minute, negligible = 60_000, 2_000
	return known-t >= negligible || t/minute < known/minute
}

// NeighboursKept reports whether every accepted check-in that could conflict with t is still stored, given that those
// before floor may have been deleted.
func (p Params) NeighboursKept(t, floor Millis) bool { return t >= floor+p.Window }

// Conflict is the duplicate rule. It returns the accepted check-in that is less than p.Window away from t, or nil if a
// check-in at t can be accepted. If both neighbours conflict, it returns the earlier.
//
// prev is the last accepted check-in at or before t, and next is the first after t, for the same user and kind. Either
// may be nil. Both matter, because a queued check-in can reach the log after a later one.
//
// For example, with a window of five minutes and an accepted check-in at 07:00:
//
//	06:55:00.000  accepted
//	06:55:00.001  duplicate
//	07:04:59.999  duplicate
//	07:05:00.000  accepted
func (p Params) Conflict(t Millis, prev, next *Accepted) *Accepted {
	if prev != nil && t-prev.At < p.Window {
		return prev
	}
	if next != nil && next.At-t < p.Window {
		return next
	}
	return nil
}

// CheckPrune returns NoReason if the history before floor may be deleted. Otherwise it returns:
//
//   - FloorFalls if floor is below the current floor. Lowering it would hide that check-ins have been deleted.
//   - TooRecent if floor is less than p.Deferral + p.Window behind the clock. Valid late check-ins would need a review.
//
// If throughSeq is positive, events are deleted, too. The floor must then be older by another p.KeyRetention, so that
// every live idempotency key keeps its event.
func (p Params) CheckPrune(floor, clock, current Millis, throughSeq uint64) Reason {
	limit := clock - p.Deferral - p.Window
	if throughSeq > 0 {
		limit -= p.KeyRetention
	}
	switch {
	case floor < current:
		return FloorFalls
	case floor > limit:
		return TooRecent
	}
	return NoReason
}
