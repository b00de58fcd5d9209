package attendance

import "slices"

// This file prepares a day's check-ins for [Worked]. A timesheet must show each check-in on exactly one day, even if it
// adds no time. For example, a check-out on Tuesday at 06:00 that ends Monday's night session belongs to Monday.
// reread.go corrects the directions of the check-ins.
//
// A stay lasts from an arrival to the next departure. A [Sighting] is a check-in. A step, x, is a check-in or a time
// that staff have corrected (x.corrected is then non-zero), and x.of is the set of sessions for which it counts. The
// embedded evaluator numbers the sessions of three days, and r.first is the number of the day's first session.

// reading contains the check-ins around a day, as interpreted for the hours worked.
type reading struct {
	evaluator
	stored []Sighting // the check-ins that count, with their stored directions
	steps  []step     // the same in order, with inferred directions and corrections
	taken  []Sighting // check-ins that count for the previous day
	left   []Sighting // left over: offline check-ins that await a review, and check-ins outside the sessions
}

// readDay returns the reading of a day. For a day without school, it makes up one session; see asSession.
func readDay(f *EvalInput, day Day, asOf Millis) reading {
	before := readSteps(f, day-1, asOf)
	r := readSteps(f, day, asOf)
	r.taken = before.lines()

	own := slices.DeleteFunc(r.lines(), r.isTaken)
	for _, x := range r.steps {
		// A check-in is left over if it was made on this day, but counts for no session of this day or the next.
		isLeft := x.corrected == 0 && x.of.last() < r.first && 0 <= x.minute && x.minute < DayMinutes
		if isLeft && !r.isTaken(x.Sighting) && !slices.Contains(own, x.Sighting) {
			r.left = append(r.left, x.Sighting)
		}
	}

	if len(r.today) == 0 {
		r.evaluator = r.asSession(own)
		r.steps = r.sequence(own, nil)
		r.rereadDepartures(r.steps)
	}
	r.rereadArrivals()
	return r
}

// readSteps returns a reading with the steps around a day, in which arrivals that end a stay have become departures.
func readSteps(f *EvalInput, day Day, asOf Millis) reading {
	r := reading{evaluator: newEvaluator(f, day, asOf, nil)}
	r.reach.Since = min(r.reach.Since, day-1)

	var waiting []Claim
	r.stored, waiting = r.admitClaims(nil)
	for _, c := range waiting {
		r.left = with(r.left, c, c.At)
	}

	r.steps = r.sequence(r.stored, nil)
	r.rereadDepartures(r.steps)
	return r
}

// lines returns the check-ins that count for the day. Each is a line of that day's timesheet.
func (r *reading) lines() (all []Sighting) {
	if len(r.today) == 0 {
		return checkInsOfDayOff(r.steps)
	}
	for _, x := range r.steps {
		if x.corrected == 0 && r.sessionOf(x) >= 0 {
			all = append(all, x.Sighting)
		}
	}
	return all
}

// sessionOf returns the index of the day's last session for which a step counts, or −1.
func (r *reading) sessionOf(x step) int {
	for i := range slices.Backward(r.today) {
		if x.of.has(r.first + i) {
			return i
		}
	}
	return -1
}

// isTaken reports whether a check-in counts for the day before, in either direction.
func (r *reading) isTaken(x Sighting) bool {
	return slices.ContainsFunc(r.taken, func(y Sighting) bool { return x.Seq == y.Seq && x.At == y.At })
}

// addCheckInsToVerify fills in Inferred and Uncounted in all, which has one Work per session of the day. stays also
// includes the stays of the previous day.
func (r *reading) addCheckInsToVerify(all []Work, stays []Span) {
	for _, x := range r.left {
		// A leftover check-in is listed with the session that started last before it, or else with the first session.
		i := max(0, min(r.lastStarted(r.minute(x.At))-r.first, len(all)-1))
		all[i].Uncounted = append(all[i].Uncounted, x)
	}

	for _, x := range r.steps {
		i := r.sessionOf(x)
		covers := func(s Span) bool { return s.From <= x.At && x.At < s.Until+minuteMillis }
		switch {
		// Skip corrected times, and steps that count for no session of this day. Any other step that differs from its
		// stored check-in has an inferred direction.
		case i < 0 || x.corrected != 0:
		case !slices.Contains(r.stored, x.Sighting):
			all[i].Inferred = append(all[i].Inferred, x.Sighting)
		case !r.isTaken(x.Sighting) && !slices.ContainsFunc(stays, covers):
			// The check-in lies outside all stays, and the previous day does not show it either.
			all[i].Uncounted = append(all[i].Uncounted, x.Sighting)
		}
	}
}
