package attendance

import "slices"

// A teacher who forgets to check in, but saves a roll call on the school's network, has evidently come to work. Saving
// stores an observation about that teacher, the teacher's "own" observation. This file counts it as an arrival in the
// hours worked. A [Mark] is the result for one session.

// ArrivalByRoll returns the teacher's own observation that counts as the arrival for a session, or the zero value. m is
// the teacher's result for that session.
//
// For example, a teacher who saves a roll call at school at 07:31 and checks in at 09:00 has arrived at 07:31. An
// earlier check-in or a corrected arrival takes precedence. A roll call that is saved after the session has ended does
// not count as an arrival, because it does not show when the teacher came.
func (f *EvalInput) ArrivalByRoll(day Day, session uint8, m Mark) Observed {
	// The teacher attended, was sent home, or has checked out.
	hasCome := m.Code.IsAttending() || m.Flags&WasSentHome != 0 || m.LeftAt != 0
	if !hasCome || f.Corrections(day, session).in.Set {
		return Observed{}
	}

	for _, o := range f.Observations.In(day, session) {
		isFirst := m.ArrivedAt == 0 || o.At < m.ArrivedAt
		if o.IsOwn() && o.IsTick() && !o.Afterwards && isFirst {
			return o
		}
	}
	return Observed{}
}

// OwnObservation returns the first observation of a day that comes from the person's own roll call or lesson, wherever
// it was saved. ok is false if the day has none.
func (f *EvalInput) OwnObservation(day Day) (_ Observation, ok bool) {
	for i := range uint8(MaxSessions) {
		for _, o := range f.Observations.In(day, i+1) {
			if o.IsOwn() {
				return o.Observation, true
			}
		}
	}
	return Observation{}, false
}

// withRollArrivals returns a copy of f with an added check-in for each result of ArrivalByRoll on a day. Each session
// is evaluated with the arrivals added before it, so a roll call at 13:05 does not interrupt a stay from 07:31 to
// 17:00.
func withRollArrivals(f EvalInput, day Day, asOf Millis) EvalInput {
	if _, ok := f.OwnObservation(day); !ok || !f.IsMember(day) {
		return f
	}

	for i := range f.Sessions(day) {
		o := f.ArrivalByRoll(day, uint8(i+1), Evaluate(f, day, asOf).Marks[i])
		if o.At != 0 {
			f.Records = append(slices.Clip(f.Records), o.asArrival())
		}
	}
	return f
}

// asArrival returns the observation as a check-in.
func (o Observed) asArrival() Sighting { return Sighting{Seq: o.Seq, At: o.At, Kind: In} }

// isRollArrival reports whether x is a check-in that withRollArrivals added. Such a check-in is certainly an arrival.
func (f *EvalInput) isRollArrival(x Sighting) bool {
	return slices.ContainsFunc(f.Observations, func(o Observed) bool { return o.IsOwn() && o.asArrival() == x })
}
