package attendance

import "slices"

// timetable has the result of Facts.Sessions for consecutive days.
type timetable struct {
	since Day
	days  [][]Hours
}

// on returns the sessions of a day, and reports whether the timetable has that day. A nil timetable has none.
func (t *timetable) on(day Day) ([]Hours, bool) {
	if t == nil || day < t.since || int(day-t.since) >= len(t.days) {
		return nil, false
	}
	return t.days[day-t.since], true
}

// daysPerBatch is the number of days that JudgeDays judges with one selection of facts.
const daysPerBatch = 14

// JudgeDays returns the attendance codes and the [JudgeInput.OwnTurnouts] for each day in p. For a semester, it is
// several times faster than calling [Judge] for each day, because it computes each day's sessions once, and examines
// only the facts near that day.
func JudgeDays(f JudgeInput, p DayRange, asOf Millis) ([]Letters, []OwnTurnouts) {
	letters, turnouts := make([]Letters, p.Len()), make([]OwnTurnouts, p.Len())
	near, known := f, timetable{days: make([][]Hours, 0, daysPerBatch+2)}
	near.Entered, near.Records, near.known = make([]Fact, 0, len(f.Entered)), nil, &known
	for since := p.Since; since < p.Until; since += daysPerBatch {
		days := DayRange{since, min(since+daysPerBatch, p.Until)}
		near.selectFrom(&f, days)
		for day := days.Since; day < days.Until; day++ {
			letters[day-p.Since], turnouts[day-p.Since] = near.letters(day, asOf)
		}
	}
	return letters, turnouts
}

// letters returns the letters of one day, and the turnouts to which the person counts on it.
func (f *JudgeInput) letters(day Day, asOf Millis) (l Letters, own OwnTurnouts) {
	if !f.IsMember(day) {
		return l, own
	}
	if len(f.Sessions(day)) == 0 {
		return Letters{NoSchool}, own
	}
	var near [maxNear]session
	var records [usualSteps]Sighting
	var buffer [usualSteps]step
	j := newJudge(f, day, asOf, near[:0])
	seen, _ := j.admitClaims(records[:0])
	steps := j.sequence(seen, buffer[:0])
	for i := range j.today {
		l[i] = j.mark(j.first+i, steps).Code
	}

	if len(f.Claims) > 0 || slices.ContainsFunc(j.near, func(s session) bool { return s.fix.exists }) {
		return l, f.OwnTurnouts(day)
	}
	return l, j.turnouts(steps)
}

// selectFrom replaces the entered facts, the records and the timetable with those of all that some days depend on.
func (f *JudgeInput) selectFrom(all *JudgeInput, days DayRange) {
	adjacent := days.Widen(1)
	f.Entered = f.Entered[:0]
	for i := range all.Entered {
		if !all.Entered[i].Days().Within(adjacent).IsEmpty() {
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

	f.known.since, f.known.days = adjacent.Since, f.known.days[:0]
	for day := adjacent.Since; day < adjacent.Until; day++ {
		f.known.days = append(f.known.days, f.Sessions(day))
	}
}
