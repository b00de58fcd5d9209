package attendance

// Claim is a check-in that a phone made without a connection, until a person accepts or rejects it.
type Claim struct {
	Seq       uint64 // of its event
	Kind      Kind
	At        Millis // by the phone's clock
	Delivered Millis
}

// MaxClaimAge is how long after its time a claim may reach a node.
const MaxClaimAge Millis = 12 * 3_600_000

// Span is the time from From up to before Until.
type Span struct{ From, Until Millis }

// ClaimExpired reports whether a claim for a time has reached a node too late: after MaxClaimAge, or after the end of both
// its day and its session. One that is less than W old is always in time.
func (p Params) ClaimExpired(level uint32, at, received Millis, session Span) bool {
	day, _ := p.Zone.Day(at)
	age := received - at
	return age > MaxClaimAge || age >= p.Window && received >= max(p.Zone.StartFor(level, day+1), session.Until)
}

// SessionSpan returns the times around t at which a check-in of one kind is for the same session. Outside all
// sessions, the span is the gap between them, within the day.
func (f *Facts) SessionSpan(kind Kind, t Millis) Span {
	day, _ := f.Zone.Day(t)
	j := newJudge(f, day, t, nil)
	sessionOf := j.sessionOfArrival
	if kind == Out {
		seen := f.Records
		for _, c := range f.Claims {
			seen = with(seen, c.Kind, c.At)
		}
		stays := j.arrivals(seen)
		sessionOf = func(at Minute) int { return j.sessionOfDeparture(at, stays[:]) }
	}
	at := j.minute(t)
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
