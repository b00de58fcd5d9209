package attendance

// Most days of a report are alike: a single daytime session, a check-in on time, and no exception. This file recognizes
// those days, so that EvaluateDays applies the full rules only to the others. It adds no rule of its own:
// TestEvaluateDaysEqualsEvaluateOnOrdinaryDays compares the results.
//
// A note is an entry for leave, a correction is a change by staff, and a claim is an offline check-in from a phone.

// ordinaryArrivals returns the time of the first arrival on each day of p. The time is 0 if there is no arrival, or if
// a note, a correction, a claim or a night session could affect the day.
func (f *EvalInput) ordinaryArrivals(p DayRange) []Millis {
	first := make([]Millis, p.Len())
	if f.HasNights() {
		return first
	}
	for _, x := range f.Records {
		if x.Kind != In {
			continue
		}
		day, _ := f.Zone.Day(x.At)
		if p.Has(day) && (first[day-p.Since] == 0 || x.At < first[day-p.Since]) {
			first[day-p.Since] = x.At
		}
	}

	// Clear the days that need the full rules. A correction or a claim can also affect the adjacent days, because a
	// stay may cross midnight.
	exclude := func(days DayRange) {
		days = days.Within(p)
		if !days.IsEmpty() {
			clear(first[days.Since-p.Since : days.Until-p.Since])
		}
	}
	for _, fact := range f.Entered {
		switch fact.Content.(type) {
		case Note:
			exclude(fact.Days())
		case Correction:
			exclude(fact.Days().Widen(1))
		}
	}
	for _, c := range f.Claims {
		day, _ := f.Zone.Day(c.At)
		exclude(day.Only().Widen(1))
	}
	return first
}

// isOnTime reports whether a result of ordinaryArrivals proves the code Present. With school from 07:00 and a tolerance
// of 10 minutes, an arrival before 07:11 does, regardless of departures and roll calls.
func (f *EvalInput) isOnTime(day Day, sessions []Hours, arrival Millis) bool {
	if arrival == 0 || len(sessions) != 1 {
		return false
	}
	h := &sessions[0]
	return arrival < f.Zone.At(day, min(h.LateFrom(), h.AbsentFrom, h.End))
}
