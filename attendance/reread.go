package attendance

import "slices"

// The direction of a check-in is often a guess: a gate takes it from the schedule, and people press the wrong button.
// Attendance codes use the stored direction. For hours worked, this file infers it from the nearby check-ins.
// Nothing that is stored changes, so a later check-in or a correction replaces the guess.
//
// The examples have a session from 07:00 to 14:15, unless they name other hours.
//
// A stay lasts from an arrival to the next departure. A step, x, is a check-in or a time that staff have corrected
// (x.corrected is then non-zero), and x.of is the set of sessions for which it counts. "Session i" is j.near[i], and
// its field fix contains the corrections.

// MinStay is how far apart two check-ins of one direction must be to count as the two ends of a stay.
const MinStay Minute = 60

// rereadDepartures turns an arrival into a departure if it evidently ends a stay. It must be the last step of a session
// that has ended, and lie at least MinStay after both the real arrival and the session's start.
//
// For example, after an arrival at 06:55, a second "arrival" at 13:40 counts as the departure once the session has
// ended at 14:15. A second arrival at 07:30 is only a repeated scan.
func (j *evaluator) rereadDepartures(steps []step) {
	var came step // the arrival for the open stay; zero for none
	var changed bool
	for k, x := range steps {
		switch {
		case x.Kind == Out:
			came = step{}
		case j.endsStay(came, steps, k):
			steps[k].Kind = Out
			came, changed = step{}, true
		case !x.of.has(came.of.last()):
			// No stay is open, or x is for another session, so x begins a stay. A repeated arrival leaves came
			// unchanged.
			came = x
		}
	}

	if changed {
		j.assignSessions(steps)
		j.discardBorrowed(steps)
	}
}

// endsStay reports whether step k, an arrival, is the end of the stay that began with came.
func (j *evaluator) endsStay(came step, steps []step, k int) bool {
	x := steps[k]
	// No stay is open, or the direction of x is certain: staff entered it, or a teacher saved a roll call then.
	if came.of == 0 || x.corrected != 0 || j.isRollArrival(x.Sighting) {
		return false
	}
	i := j.sessionEndedBy(came.of.last(), steps[k-1], x)
	if i < 0 {
		return false
	}

	// x must be the last step of session i. It is not if the next step is an arrival that would end the same session,
	// counts for that session, or is a departure that ends a stay begun by x.
	if k+1 < len(steps) {
		next := steps[k+1]
		goesOn := next.Kind == In && j.sessionEndedBy(i, x, next) == i
		if goesOn || next.of.has(i) || (next.Kind == Out && next.of&x.of != 0) {
			return false
		}
	}

	s := &j.near[i]
	if j.isRollArrival(came.Sighting) && x.minute < s.ends()-MinStay {
		// The stay began when the teacher saved a roll call. A check-in well before the session's end is then the
		// belated arrival, not a departure.
		return false
	}
	// The guess needs a session that has ended and has no corrected departure, and a stay of at least MinStay.
	return !s.fix.out.Set && j.minute(j.asOf) >= s.ends() && x.minute >= max(came.minute, s.starts())+MinStay
}

// sessionEndedBy assumes that x is the departure of a stay for session i, and returns the last session of that stay. It
// returns −1 if x cannot end the stay. before is the step before x.
//
// Take sessions from 08:00 to 12:00 and from 13:00 to 17:00, and an arrival at 07:55. A step at 12:05 would end the
// morning, which is still open, and whose end is nearer than the next start. A step at 16:00 would end both sessions.
func (j *evaluator) sessionEndedBy(i int, before, x step) int {
	s := &j.near[i]
	switch {
	case x.of.last() == i:
		return i
	case !x.of.has(i + 1):
		// x counts for neither session i nor the next session.
		return -1
	case s.opens() <= before.minute && x.minute <= s.closes() && x.minute-s.ends() < j.near[i+1].starts()-x.minute:
		// x counts for the next session, but session i is still open, and its end is nearer: the step at 12:05.
		return i
	case s.midnight == j.near[i+1].midnight && j.lastsIntoNext(i, before.minute, x.minute):
		// The stay spans both sessions of one day: the step at 16:00.
		return i + 1
	}
	return -1
}

// rereadArrivals turns the first step of a session into an arrival, if the session has only departures, and they span
// at least MinStay. For example, a gate records scans at 14:00 and 17:00 as two departures, but they are a stay of
// three hours.
func (r *reading) rereadArrivals() {
	for i := range r.near {
		first := slices.IndexFunc(r.steps, func(x step) bool { return x.of.has(i) && !r.isTaken(x.Sighting) })
		hasArrival := slices.ContainsFunc(r.steps, func(x step) bool { return x.of.has(i) && x.Kind == In })
		if first < 0 || hasArrival || r.near[i].fix.in.Set || r.steps[first].corrected != 0 {
			continue
		}

		last := first
		for last+1 < len(r.steps) && r.steps[last+1].of.has(i) {
			last++
		}
		if r.steps[last].minute >= r.steps[first].minute+MinStay {
			r.steps[first].Kind = In
		}
	}
}

// checkInsOfDayOff returns the check-ins of a day without school: those that belong to no session, and the departures
// that follow them until LastDeparture. After an arrival at 22:00, that includes a departure at 06:00, even if the
// session of the next day has opened.
func checkInsOfDayOff(steps []step) (lines []Sighting) {
	// last is the latest minute in which a departure still belongs to this day. inside is set if the latest arrival
	// belongs to this day.
	last, inside := LastDeparture(0), false
	for _, x := range steps {
		switch {
		case x.minute < 0:
		case x.Kind == In && x.minute >= DayMinutes:
			return lines
		case x.Kind == In && x.of != 0:
			// The arrival counts for a session of an adjacent day.
			inside = false
		case x.Kind == In:
			last, inside = LastDeparture(x.minute), true
			lines = append(lines, x.Sighting)
		case x.corrected == 0 && x.minute <= last && (inside || x.of == 0):
			lines = append(lines, x.Sighting)
		}
	}
	return lines
}

// asSession returns an evaluator with a single session that holds the check-ins of a day without school, so that the
// rules and the corrections of a session apply to them. The session lasts from midnight to the last arrival.
func (j *evaluator) asSession(lines []Sighting) evaluator {
	s := session{fix: j.Corrections(j.day, 1)}
	s.End = max(0, s.fix.in.At)
	for _, x := range lines {
		if x.Kind == In {
			s.End = max(s.End, j.minute(x.At))
		}
	}
	s.Closes = LastDeparture(s.End) - s.End

	return evaluator{EvalInput: j.EvalInput, day: j.day, asOf: j.asOf, today: []Hours{s.Hours}, near: []session{s}}
}
