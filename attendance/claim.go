package attendance

import (
	"slices"
	"sort"
)

// Claim is an offline check-in from a phone that no reviewer has accepted or rejected yet.
//
// Its time comes from the phone's clock, which the user can change. A claim therefore counts without a review only if
// lying about the time would gain nothing. With school from 07:00, a claim for 06:40 that is delivered at 06:55 counts
// at once. If it is delivered at 07:30, it would turn late into present, so it waits for a reviewer.
//
// In this file, a record is an accepted check-in, and a [Sighting] is a record or a claim, reduced to what the rules
// need. An evaluator computes one person's result ([Mark]) for each session of a day, from the check-ins of the days
// j.reach.
type Claim struct {
	Seq       uint64 // seq of the claim's event
	Kind      Kind
	At        Millis // claimed time, from the phone's clock
	Delivered Millis // when a node received the claim

	Remoteness Remoteness // the reason to suspect that it was made away from school; 0 for none
	IsBare     bool       // it has no evidence of presence at school; see [Evidence.IsBare]
}

// MaxClaimAge is how long after its time a claim may reach a node.
const MaxClaimAge Millis = 12 * 3_600_000

// Span is the half-open time interval [From, Until).
type Span struct{ From, Until Millis }

// ClaimExpired reports whether a claim dated at was received too late: more than MaxClaimAge later, or after both its
// day and its session had ended. A claim that is younger than p.Window never expires. For example, a claim for 06:55
// may be delivered until 18:55.
func (p Params) ClaimExpired(level uint32, at, received Millis, session Span) bool {
	day, _ := p.Zone.Day(at)
	age := received - at
	return age > MaxClaimAge || age >= p.Window && received >= max(p.Zone.StartFor(level, day+1), session.Until)
}

// SessionSpan returns the interval around t in which all check-ins of the given kind belong to the same session. If t
// is outside all sessions, it returns the gap between them, limited to the day.
func (f *EvalInput) SessionSpan(kind Kind, t Millis) Span {
	day, _ := f.Zone.Day(t)
	j := newEvaluator(f, day, t, nil)
	sessionOf := j.sessionOfArrival
	if kind == Out {
		// The session of a departure depends on the sessions for which the person had arrived before it.
		steps := j.sequence(j.withClaims(), nil)
		sessionOf = func(at Minute) int {
			before := sort.Search(len(steps), func(k int) bool { return steps[k].minute >= at })
			return j.sessionOfDeparture(at, j.arrivedFor(steps[:before]))
		}
	}
	at := j.minute(t)
	// Widen the interval minute by minute while the session stays the same. own is negative outside all sessions.
	own := sessionOf(at)
	belongs := func(m Minute) bool { return sessionOf(m) == own && (own >= 0 || 0 <= m && m < DayMinutes) }
	first, last := at, at
	for belongs(first - 1) {
		first--
	}
	for belongs(last + 1) {
		last++
	}
	return Span{max(0, f.Zone.At(day, first)), f.Zone.At(day, last+1)}
}

// withinReach appends the records of the days j.reach to seen, and also returns the claims of those days.
func (j *evaluator) withinReach(seen []Sighting) ([]Sighting, []Claim) {
	from, until := j.Zone.Bounds(j.reach)
	for _, x := range j.Records {
		if from <= x.At && x.At < until {
			seen = append(seen, x)
		}
	}
	first := sort.Search(len(j.Claims), func(i int) bool { return j.Claims[i].At >= from })
	end := sort.Search(len(j.Claims), func(i int) bool { return j.Claims[i].At >= until })
	return seen, j.Claims[first:end]
}

// withClaims returns the records of the days j.reach, and all claims of those days as if they were accepted.
func (j *evaluator) withClaims() []Sighting {
	seen, claims := j.withinReach(nil)
	for _, c := range claims {
		seen = with(seen, c, c.At)
	}
	return seen
}

// admitClaims returns the check-ins that count on the days j.reach: the records, and the claims that need no review.
// doubted contains the other claims. seen reuses the memory of buffer.
func (j *evaluator) admitClaims(buffer []Sighting) (seen []Sighting, doubted []Claim) {
	seen, claims := j.withinReach(buffer)
	for _, c := range claims {
		if j.isHarmless(c, seen) {
			seen = with(seen, c, c.At)
		} else {
			doubted = append(doubted, c)
		}
	}
	return seen, doubted
}

// isHarmless reports whether c gains nothing over an ordinary check-in at the time of its delivery. It compares the
// results without c, with c at the claimed time, and with c at the time of delivery. In any session, c gains if it:
//
//   - changes the arrival, and the delivery would not, or would lead to another attendance code;
//   - replaces a recorded departure, and the delivery would not; or
//   - is a return that changes the minutes of an early departure, and the delivery would not.
func (j *evaluator) isHarmless(c Claim, seen []Sighting) bool {
	claimed, delivered := j.marks(with(seen, c, c.At)), j.marks(with(seen, c, c.Delivered))
	for i, m := range j.marks(seen) {
		gains := false
		switch claimed, delivered := claimed[i], delivered[i]; {
		case claimed.ArrivedAt != m.ArrivedAt:
			// m is the result without c. The three cases are those of the list above, in the same order.
			gains = delivered.ArrivedAt == m.ArrivedAt || delivered.Code != claimed.Code
		case c.Kind == Out && claimed.LeftAt != m.LeftAt:
			gains = m.LeftAt != 0 && delivered.LeftAt == m.LeftAt
		case c.Kind == In && claimed.LeftEarly != m.LeftEarly:
			gains = delivered.LeftEarly == m.LeftEarly
		}
		if gains {
			return false
		}
	}
	return true
}

// with returns a copy of seen, plus the claim c as a check-in at the time at.
func with(seen []Sighting, c Claim, at Millis) []Sighting {
	return append(slices.Clip(seen), c.sighting(at))
}

func (c Claim) sighting(at Millis) Sighting {
	return Sighting{Seq: c.Seq, Kind: c.Kind, At: at, Offline: true, Remoteness: c.Remoteness, IsBare: c.IsBare}
}
