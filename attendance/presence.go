package attendance

import (
	"cmp"
	"slices"
)

// This file answers "where is she now?" for every page, from the class list to the evacuation list.
//
// Its attendance code is the result, such as Present. A step is an arrival or a departure, and last.of is the set of
// sessions for which the step last counts. An evaluator, j, holds the sessions around one day in j.near, each with the
// corrections that staff have entered (fix). A claim is an offline check-in from a phone.

// Presence describes a person's current whereabouts. It may differ from the attendance code: a pupil whose code is
// Present may have gone home.
type Presence struct {
	HasCome     bool // the person is at school, or has been there today
	AtSchool    bool
	MayHaveLeft bool   // the person is probably away, but may be at school
	OnLeave     bool   // the person came, and is now within the hours of a leave
	Since       Millis // time of the last arrival, departure or present mark; 0 for none
	NextChange  Millis // when leave next begins or ends; 0 for never

	Exit Exit        // the note by which the person is away; zero for none, and once the person is back
	Tick Observation // the teacher's present mark, if no arrival or departure follows it; otherwise zero
}

// IsOut reports whether the person has come and is no longer known to be at school.
func (p Presence) IsOut() bool { return p.HasCome && !p.AtSchool }

// MayBeInside reports whether the person must be looked for in an evacuation.
func (p Presence) MayBeInside() bool { return p.AtSchool || p.MayHaveLeft }

// IsAwaited reports whether the person is out with a pass, and must come back today.
func (p Presence) IsAwaited() bool { return p.Exit.Due != 0 }

// Presence returns the person's whereabouts at now. day is today, or the day of the running session.
//
// The result follows from the last arrival, departure or present mark, and is then adjusted for corrected codes, leave
// and exits. An arrival at 06:55 without a departure is valid until midnight. An arrival for a session from 22:00 to
// 06:00 is valid until that session closes at 10:00. A corrected time applies once it is reached: if the departure is
// corrected to 11:00, the person is still at school at 10:59.
//
// The evacuation list relies on the result, so uncertain cases count as at school. These include an undecided claim,
// and an arrival at 19:00 that affects no attendance code.
func (f *EvalInput) Presence(day Day, now Millis) Presence {
	var near [maxNear]session
	open := f.reopened(day)
	j := newEvaluator(open, day, now, near[:0])
	at := j.minute(now)
	// Ignore the corrected times that are still to come.
	for i := range j.near {
		s := &j.near[i]
		for _, t := range []*correctedTime{&s.fix.in, &s.fix.out} {
			if t.isTime() && now < f.Zone.At(day, s.midnight+t.At) {
				*t = correctedTime{}
			}
		}
	}

	var buffer [usualSteps]step
	seen := j.withClaims()
	j.guessAgain(seen)
	steps := j.sequence(seen, buffer[:0])
	var last step
	if len(steps) > 0 {
		last = steps[len(steps)-1]
	}
	// A tick is a teacher's answer "present" or "late". If it is newer than all steps, it counts as an arrival.
	ticked, tick := j.lastTick()
	if ticked.At > last.At {
		last = ticked
	} else {
		tick = Observed{}
	}
	today, _ := f.Zone.Day(now)
	// midnight is the start of the current calendar day, in the evaluator's minutes. It is 0 unless day is another day,
	// as during a night session that began yesterday.
	midnight := Minute(today-day) * DayMinutes

	// A session matters now if it belongs to the calendar day, or has not closed yet.
	lasts := func(i int) bool { return i >= 0 && (j.near[i].midnight == midnight || at <= j.near[i].closes()) }
	// The person is at school if the last step is an arrival, either from today or for a session that still matters.
	p := Presence{AtSchool: last.Kind == In && (last.minute >= midnight || lasts(last.of.last())), Since: last.At}
	p.HasCome = p.AtSchool || lasts(last.of.last()) || (last.At != 0 && last.of == 0 && last.minute >= midnight)

	for i := range j.near {
		s := &j.near[i]
		// A step outdates a corrected code if it was recorded later, follows the session, or is for a later session.
		isNewer := last.At != 0 && (last.Seq > s.fix.codeAfter || last.minute > s.ends() || last.of.last() > i)
		// A corrected code applies once its session has opened, or earlier if the last step already counts for that
		// session.
		if s.fix.Code != 0 && !isNewer && lasts(i) && (s.opens() <= at || last.of.has(i)) {
			p = j.presenceByCode(p, i, last, j.arrivedFor(steps))
		}
	}
	// Finally apply the notes with a start time.
	for i := range j.near {
		if lasts(i) {
			p = j.presenceByLeave(p, i, last)
		}
	}
	if e, ok := j.lastExit(now); ok {
		p = j.presenceByExit(p, e, steps, ticked, last)
	}
	// After a closure, every scan is taken for a departure, so a second one may be a return.
	if isClosed := open != f; isClosed && p.IsOut() && leavesAgain(steps) {
		p.MayHaveLeft = true
	}
	p.Tick = tick.Observation
	return p
}

// presenceByCode adjusts p for the corrected attendance code of session i. That correction is newer than last, the
// person's latest step. came contains the sessions with an arrival.
//
//   - Present or late: the person is at school, even without a check-in, until a departure such as one at 11:00.
//   - Absent: the person is away, even after an arrival for that session at 06:50.
//   - Any other code: a pupil who came at 06:55 and is then marked sick may have left.
//
// An arrival for another session holds until session i starts. A pupil who came at 07:55 and is marked absent for an
// afternoon from 13:00 is at school at 12:00, and may have left at 13:30.
func (j *evaluator) presenceByCode(p Presence, i int, last step, came sessionSet) Presence {
	s := &j.near[i]
	switch code := s.fix.Code; {
	case code.IsAttending():
		// A departure counts if the person had come for this session, or left after its start.
		left := last.Kind == Out && (came.has(i) || last.minute >= s.starts())
		return Presence{HasCome: true, AtSchool: !left, Since: p.Since}
	case code == Absent && (last.of.has(i) || last.Kind != In):
		return Presence{Since: p.Since}
	case last.of.has(i) || s.starts() <= j.minute(j.asOf):
		return Presence{HasCome: p.HasCome, MayHaveLeft: p.MayBeInside(), Since: p.Since}
	}
	return p
}

// presenceByLeave adjusts p for the notes of session i that have a start time. last is the person's latest step.
//
// Leave that is no exit does not record a departure. A pupil who came at 06:55 and has such leave from 09:00 to 10:00
// may have left during that hour, unless she arrives again. The start and the end of any note lower p.NextChange.
func (j *evaluator) presenceByLeave(p Presence, i int, last step) Presence {
	s := j.dated(i)
	for _, fact := range j.Entered {
		n, ok := fact.Content.(Note)
		if !ok || !n.excuses() {
			continue
		}
		n, ok = j.NoteOn(n, s.Day, s.Number)
		if !ok || !n.From.Set || !p.HasCome {
			continue
		}

		from := j.Zone.At(s.Day, n.From.At)
		if j.asOf < from {
			p.changeAt(from)
			continue
		}
		if n.Until.Set {
			until := j.Zone.At(s.Day, n.Until.At)
			if j.asOf >= until {
				continue
			}
			p.changeAt(until)
		}
		isBack := last.Kind == In && last.At >= from
		if !n.isExit() && !isBack && p.MayBeInside() {
			p.AtSchool, p.MayHaveLeft = false, true
			p.OnLeave, p.Since = true, max(p.Since, from)
		}
	}
	return p
}

// changeAt sets NextChange to t, unless an earlier change is already set.
func (p *Presence) changeAt(t Millis) { p.NextChange = min(cmp.Or(p.NextChange, t), t) }

// presenceByExit adjusts p for the person's latest exit. ticked is the last present mark, and last is the later of that
// mark and the last of the steps.
//
// The person is away from the start of the exit until an arrival or a present mark. Being sent home proves that the
// person had come, but a pass may have been issued in advance.
func (j *evaluator) presenceByExit(p Presence, e exit, steps []step, ticked, last step) Presence {
	p.HasCome = p.HasCome || e.Reason == SentHome
	isReturn := func(x step) bool { return x.Kind == In && e.precedes(x.Sighting) }
	if !p.HasCome || isReturn(last) {
		return p
	}

	// A departure is an ordinary one if the person had returned. A pupil who is due at 10:00 and checks out at 14:15
	// must have returned, too.
	hasLeft := last.Kind == Out && e.precedes(last.Sighting)
	hasReturned := isReturn(ticked) || slices.ContainsFunc(steps, isReturn)
	hasGoneHome := e.Due != 0 && last.At >= max(e.Due, j.Zone.At(e.session.Day, e.session.LeavesFrom()))
	if hasLeft && (hasGoneHome || (hasReturned && !e.isWayOut(last.At))) {
		return p
	}

	// An overdue pupil may have come back unnoticed. A later correction to present contradicts the exit.
	isOverdue := e.Due != 0 && j.asOf >= e.Due
	wasFound := p.AtSchool && slices.ContainsFunc(j.near, func(s session) bool {
		return s.fix.Code.IsAttending() && s.fix.codeAfter >= e.rank
	})
	mayBeBack := hasLeft && !hasReturned && j.mayBeReturn(e, steps)
	p.AtSchool, p.MayHaveLeft = false, wasFound || mayBeBack || (isOverdue && last.At < e.Due)
	p.OnLeave, p.Since = p.OnLeave || !isOverdue, max(p.Since, e.From)
	if !wasFound || e.Reason == Permit {
		p.Exit = e.Exit
	}
	return p
}

// leavingTime is how long a person may take from the start of an exit to the gate.
const leavingTime Millis = 30 * 60_000

// mayBeReturn reports whether the last of the steps, a departure during an exit, may really be the person's return.
// That applies to a guess that:
//
//   - follows another departure
//   - is so late that the person may have left without a scan: after leavingTime, or in the second half of a pass
//   - the gate has announced as an arrival
func (j *evaluator) mayBeReturn(e exit, steps []step) bool {
	x := steps[len(steps)-1].Sighting
	isLate := x.At > e.From+leavingTime || (e.Due != 0 && !e.isWayOut(x.At))
	wasArrival := !slices.Contains(j.Records, x)
	return leavesAgain(steps) || (x.IsGuess && (isLate || wasArrival))
}

// leavesAgain reports whether the last of the steps is a guessed departure that follows another departure of the day.
func leavesAgain(steps []step) bool {
	n := len(steps)
	if n < 2 {
		return false
	}
	before, last := steps[n-2], steps[n-1]
	return last.Kind == Out && last.IsGuess && before.Kind == Out && before.minute >= 0
}

// CheckIns returns the check-ins and claims that count for a session, in order. number counts from 1. The result leaves
// out the check-ins that a correction discards or replaces: of arrivals at 07:50 and 10:00, only 10:00 remains once the
// arrival is corrected to 08:30. A day without school has one session here.
func (f *EvalInput) CheckIns(day Day, number uint8) (all []Sighting) {
	j := newEvaluator(f, day, 0, nil)
	steps := j.sequence(j.withClaims(), nil)
	if len(j.today) == 0 {
		// There is no school, so make up one session that holds the day's check-ins.
		lines := checkInsOfDayOff(steps)
		j = j.asSession(lines)
		steps = j.sequence(lines, nil)
	}
	if number == 0 || int(number) > len(j.today) {
		return nil
	}

	for _, x := range steps {
		if x.corrected == 0 && x.of.has(j.first+int(number)-1) {
			all = append(all, x.Sighting)
		}
	}
	return all
}
