package attendance

import "slices"

// Attendance changes with time, even if no data changes: a pupil who has not come is "not yet" at 07:59, and absent at
// 08:00. This file finds how long a cached result stays valid. A [DayResult] is a person's attendance on a day, and a
// [Presence] is whether the person is at school now.

// Has reports whether a time is within the span.
func (s Span) Has(t Millis) bool { return s.From <= t && t < s.Until }

// around cuts the span at boundary, and returns the part that contains t.
func (s Span) around(t, boundary Millis) Span {
	if boundary <= t {
		s.From = max(s.From, boundary)
	} else {
		s.Until = min(s.Until, boundary)
	}
	return s
}

// Steady returns an interval around t in which the running session, and the person's [DayResult] and [Presence] for
// day, stay the same unless the data changes. Caches use it to expire results. The interval may be shorter than
// necessary.
//
// Every rule that depends on the current time must add its boundary here. TestCachedClassListsEqualFreshOnes detects a
// missing boundary.
func (f *EvalInput) Steady(day Day, t Millis) Span {
	hasOwnTimes := slices.ContainsFunc(f.Entered, func(fact Fact) bool {
		n, isNote := fact.Content.(Note)
		return fact.Kind() == CorrectionFact || isNote && (n.From.Set || n.Until.Set)
	})
	// Corrections and notes with hours add boundaries of their own, and a change of the zone's offset can repeat a
	// boundary. In those cases, the interval is just the current minute.
	if hasOwnTimes || f.Zone.Offset(t-DayMillis) != f.Zone.Offset(t+DayMillis) {
		const minute = 60_000
		since := t - (t+f.Zone.Offset(t))%minute
		return Span{since, since + minute}
	}

	// Start with the calendar day, and cut it at each moment when a session opens, starts, makes a person absent, ends
	// or closes.
	today, _ := f.Zone.Day(t)
	s := Span{f.Zone.Start(today), f.Zone.Start(today + 1)}
	for d := day - 1; d <= day+1; d++ {
		for _, h := range f.Sessions(d) {
			for _, m := range [...]Minute{h.Start + h.Opens, h.Start, h.AbsentFrom, h.End, h.End + h.Closes + 1} {
				s = s.around(t, f.Zone.At(d, m))
			}
		}
	}
	return s
}

// Within returns the time that two spans have in common.
func (s Span) Within(other Span) Span {
	return Span{max(s.From, other.From), min(s.Until, other.Until)}
}
