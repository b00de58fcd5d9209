package attendance

import "slices"

// A report needs a person's attendance on many days, such as a whole semester. This file computes the same results as
// [Evaluate] does for a single day, but faster.
//
// [DayCodes] holds the attendance codes, such as Present, of a day's sessions. A turnout counts how many members of a
// group checked in, which shows whether the gate worked. Facts are the entered data, such as schedules and leave notes.

// timetable caches the results of [EvalInput.Sessions] for consecutive days.
type timetable struct {
	since Day
	days  [][]Hours
}

// on returns the sessions of a day, and reports whether the day is cached. t may be nil.
func (t *timetable) on(day Day) ([]Hours, bool) {
	if t == nil || day < t.since || int(day-t.since) >= len(t.days) {
		return nil, false
	}
	return t.days[day-t.since], true
}

// daysPerBatch is the number of days that EvaluateDays evaluates with one selection of facts.
const daysPerBatch = 14

// EvaluateDays returns the attendance codes and the [EvalInput.OwnTurnouts] for each day in p. For a semester, it is
// several times faster than calling [Evaluate] for each day, because it computes each day's sessions once, and examines
// only the facts near that day.
func EvaluateDays(f EvalInput, p DayRange, asOf Millis) ([]DayCodes, []OwnTurnouts) {
	codes, turnouts := make([]DayCodes, p.Len()), make([]OwnTurnouts, p.Len())
	// near is a copy of f that holds only the data for the current batch. Its buffers are reused. The cache of sessions
	// also holds the day before and the day after the batch.
	near, known := f, timetable{days: make([][]Hours, 0, min(p.Len(), daysPerBatch)+2)}
	near.Entered, near.known = make([]Fact, 0, len(f.Entered)), &known
	near.Records = make([]Sighting, 0, min(len(f.Records), 2*daysPerBatch))
	member, arrivals := f.daysAsMember(), f.ordinaryArrivals(p)
	factDays := make([]DayRange, len(f.Entered))
	for i := range f.Entered {
		factDays[i] = f.Entered[i].Days()
	}
	for since := p.Since; since < p.Until; since += daysPerBatch {
		days := DayRange{since, min(since+daysPerBatch, p.Until)}
		near.selectFrom(&f, factDays, days)
		for day := days.Since; day < days.Until; day++ {
			if !member.Overlaps(day.Only()) {
				continue
			}
			i, sessions := day-p.Since, near.Sessions(day)
			switch {
			case len(sessions) == 0:
				codes[i][0] = NoSchool
			case near.isOnTime(day, sessions, arrivals[i]):
				// This is the common case, which needs none of the other rules.
				codes[i][0] = Present
				turnouts[i][0] = Turnout{Session: 1, AbsentFrom: sessions[0].AbsentFrom, Members: 1, CheckedIn: 1}
			default:
				codes[i], turnouts[i] = near.codes(day, asOf)
			}
		}
	}
	return codes, turnouts
}

// daysAsMember returns the days on which the person is a member of any group.
func (f *EvalInput) daysAsMember() DaySet {
	var all []DayRange
	for _, days := range f.Groups {
		if len(f.Groups) == 1 {
			return days
		}
		all = append(all, days...)
	}
	return merge(all)
}

// codes returns a member's attendance codes on a school day, and the turnouts to which the member counts.
func (f *EvalInput) codes(day Day, asOf Millis) (l DayCodes, own OwnTurnouts) {
	var near [maxNear]session
	var records [usualSteps]Sighting
	var buffer [usualSteps]step
	j := newEvaluator(f, day, asOf, near[:0])
	seen, _ := j.admitClaims(records[:0])
	steps := j.sequence(seen, buffer[:0])
	for i := range j.today {
		l[i] = j.mark(j.first+i, steps).Code
	}

	// A turnout ignores offline check-ins (claims) and corrections. With either, steps cannot be reused for it.
	if len(f.Claims) > 0 || slices.ContainsFunc(j.near, func(s session) bool { return s.fix.exists }) {
		return l, f.OwnTurnouts(day)
	}
	return l, j.turnouts(steps)
}

// selectFrom fills f with only those facts, records and observations of all that can affect days, and caches the
// sessions of those days. factDays contains the days of each fact in all.Entered.
func (f *EvalInput) selectFrom(all *EvalInput, factDays []DayRange, days DayRange) {
	adjacent := days.Widen(1)
	f.Entered = f.Entered[:0]
	for i := range all.Entered {
		if !factDays[i].Within(adjacent).IsEmpty() {
			f.Entered = append(f.Entered, all.Entered[i])
		}
	}

	from, until := f.Zone.Bounds(days.Widen(nightReach))
	f.Records = f.Records[:0]
	for _, x := range all.Records {
		if from <= x.At && x.At < until {
			f.Records = append(f.Records, x)
		}
	}

	f.Observations = all.Observations[all.Observations.before(adjacent.Since):all.Observations.before(adjacent.Until)]

	f.fillTimetable(adjacent)
}

// fillTimetable replaces f.known with the sessions of some days.
func (f *EvalInput) fillTimetable(days DayRange) {
	f.known.since, f.known.days = days.Since, f.known.days[:0]
	version, isSteady := f.Version(days.Since), f.keepsVersion(days)
	for day := days.Since; day < days.Until; day++ {
		if !isSteady {
			version = f.Version(day)
		}
		var sessions []Hours
		if f.Counts(day) {
			sessions, _ = f.plannedBy(version, day)
		}
		f.known.days = append(f.known.days, f.beforeLeaving(day, sessions))
	}
}

// keepsVersion reports whether one version of a schedule is certain to apply on all of days: no membership, group kind,
// assignment or version begins or ends within them.
func (f *EvalInput) keepsVersion(days DayRange) bool {
	isInside := func(day Day) bool { return days.Since < day && day < days.Until }
	beginsOrEnds := func(p DayRange) bool { return isInside(p.Since) || isInside(p.Until) }
	for group, member := range f.Groups {
		if slices.ContainsFunc(member, beginsOrEnds) || slices.ContainsFunc(f.OtherKind[group], beginsOrEnds) {
			return false
		}
	}
	return !slices.ContainsFunc(f.Entered, func(fact Fact) bool {
		switch c := fact.Content.(type) {
		case Assignment:
			return beginsOrEnds(c.DayRange)
		case Schedule:
			return c.On(days.Since) != c.On(days.Until-1)
		}
		return false
	})
}
