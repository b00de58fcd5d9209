package attendance

// Claim returns when the check-in was received, as far as the receiving node can tell: the leader's
// proposal time less the monotonic age. If the node restarted in between, the age is lost, and its
// wall clock at the time of receipt is used.
func (c CheckIn) Claim(proposedAt Millis) Millis {
	if c.WallClock {
		return c.ReceivedAt
	}
	return proposedAt - c.Age
}

// DecisionTime returns the decision time of a claim and, if a person has to decide, the reason: ClockSuspect
// for a claim from the future, TooOld for one that is older than D or so close to the floor that a
// trimmed neighbour could matter. The time is valid in every case and never after the clock.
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

// OwnTime returns the time that counts for a check-in that a client made offline. The time is never after its receipt.
// The client's clock may be ahead by W.
func (p Params) OwnTime(client, received, clock, floor Millis) (t Millis, reason Reason) {
	if client > received+p.Window {
		return received, ClockSuspect
	}
	return p.DecisionTime(min(client, received), clock, floor)
}

// NeighboursKept reports whether every accepted time that could conflict with t is still stored.
func (p Params) NeighboursKept(t, floor Millis) bool { return t >= floor+p.Window }

// Conflict returns the accepted check-in that is less than W away from t, or nil. prev is the greatest
// accepted time ≤ t and next the least > t, of the same (user, type); nil if there is none within W.
// Both sides matter: a check-in from an outbox can be earlier than one that is already accepted.
func (p Params) Conflict(t Millis, prev, next *Accepted) *Accepted {
	if prev != nil && t-prev.At < p.Window {
		return prev
	}
	if next != nil && next.At-t < p.Window {
		return next
	}
	return nil
}

// CheckPrune returns the reason why history may not be trimmed below floor, or NoReason. A floor
// above clock − D − W would send valid late check-ins to review, and a floor that falls would hide
// that neighbours were trimmed. Events are deleted, too, if throughSeq > 0; the floor must then be
// lower by K, so that no idempotency key needs a deleted event.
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
