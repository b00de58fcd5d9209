package attendance

import (
	"cmp"
	"slices"
)

// This file evaluates the observations of a session: the marks that teachers made in roll calls and lessons. A tick is
// a present or late mark, and a miss is an absent mark. The examples have school from 07:00 to 14:15, with a tolerance
// of 10 minutes.
//
// An evaluator, j, computes one person's attendance for one day. "Session i" is j.near[i], and its field fix contains
// the corrections that staff have entered. A step is an arrival or a departure. The type [Mark] is the computed result
// for a session, not a teacher's mark.

// observed returns the observations of session i.
func (j *evaluator) observed(i int) Observations {
	if len(j.Observations) == 0 {
		return nil
	}
	s := j.dated(i)
	return j.Observations.In(s.Day, s.Number)
}

// firstTick returns the first present or late mark of session i, or zero. A corrected arrival overrides all such marks.
// So does leave for the whole session, which makes a sick note hold after "all present".
func (j *evaluator) firstTick(i int, leave *Leave) Observed {
	for _, o := range j.observed(i) {
		if o.IsTick() && !leave.isWhole() && !j.near[i].fix.in.Set {
			return o
		}
	}
	return Observed{}
}

// IsTicked reports whether the person was marked present or late in a session, and has no leave note for the whole
// session. It does not require a schedule.
func (f *EvalInput) IsTicked(day Day, session uint8) bool {
	if !slices.ContainsFunc(f.Observations.In(day, session), Observed.IsTick) {
		return false
	}
	leave := f.Leave(DatedSession{Day: day, Number: session})
	return !leave.hasWhole
}

// firstSeen returns the time of the first arrival, or present or late mark, in session i, or 0.
func (j *evaluator) firstSeen(i int, leave *Leave, arrived Millis) Millis {
	tick := j.firstTick(i, leave).At
	// Take the earlier of the two times, ignoring a time that is 0.
	return min(cmp.Or(tick, arrived), cmp.Or(arrived, tick))
}

// isMiss reports whether an observation marks the person absent at a time without leave.
//
// An observation that was entered afterwards is dated at the end of its lesson or session, so leave that lasts until
// that end covers it. Leave for at least half of a lesson also covers that lesson's observation: leave until 10:00
// excuses a lesson from 08:45 to 10:15, even if the teacher took attendance at 10:10.
func (j *evaluator) isMiss(o Observed, leave *Leave) bool {
	if o.Saw != Absent {
		return false
	}
	at := j.minute(o.At)
	if leave.covers(at) || (o.Afterwards && leave.covers(at-1)) {
		return false
	}
	// Only a lesson's observation has the hours From and Until. leave.parts is empty without notes that have hours.
	if o.Until == 0 || len(leave.parts) == 0 {
		return true
	}
	return !coversHalf(j.notesOf(DatedSession{Day: o.Day, Number: o.Session}, Approved), interval{o.From, o.Until})
}

// IsMiss reports whether an observation marks the person absent from a session, outside leave.
func (f *EvalInput) IsMiss(s DatedSession, o Observation) bool {
	j, _ := newSessionEvaluator(f, s)
	return j.isMiss(Observed{Observation: o}, new(f.Leave(s)))
}

// minutesLate returns the minutes from the start of the session until t, not counting minutes of leave.
func (j *evaluator) minutesLate(leave *Leave, t Millis) Minute {
	if leave.excusesAll {
		return 0
	}
	at, start := j.minute(t), leave.session.Start
	return at - start - leave.Between(start, at)
}

// isLateTick reports whether the mark tick shows a late arrival: it says late, or a teacher marked the person absent
// earlier. For example, a pupil who is marked absent at 07:19 and present at 08:49 is late. A pupil who is marked
// absent at 07:08 may have arrived at 07:09.
func (j *evaluator) isLateTick(i int, leave *Leave, tick Observed) bool {
	return slices.ContainsFunc(j.observed(i), func(o Observed) bool {
		isEvidence := (o == tick && o.Saw == Late) || (o.At < tick.At && j.isMiss(o, leave))
		return isEvidence && j.minutesLate(leave, o.At) > leave.session.Tolerance
	})
}

// notInClassAt returns the time of the last roll call that marked a person absent who was at school then, or 0.
func (j *evaluator) notInClassAt(i int, m Mark, leave *Leave, steps []step) (at Millis) {
	for _, o := range j.observed(i) {
		if !o.IsOfRoll() || o.Afterwards || !j.isMiss(o, leave) {
			continue
		}

		// A correction to present without a time holds from the start. With a correction to late, the person may have
		// arrived after the roll call.
		seen := j.firstSeen(i, leave, m.ArrivedAt)
		atSchool := seen <= o.At && (seen != 0 || m.Code == Present)
		// A person whose last step before the roll call is a departure was not at school.
		for _, x := range slices.Backward(steps) {
			if x.of.has(i) && x.At <= o.At {
				atSchool = atSchool && x.Kind == In
				break
			}
		}
		if atSchool {
			at = o.At
		}
	}
	return at
}

// lastTick returns the last present or late mark that counts for a session in j.near, and the arrival that it implies.
// Both results are zero if there is none.
func (j *evaluator) lastTick() (step, Observed) {
	for i := len(j.near) - 1; i >= 0; i-- {
		for _, o := range slices.Backward(j.observed(i)) {
			if !o.IsTick() {
				continue
			}
			if leave := j.Leave(j.dated(i)); !leave.isWhole() {
				return step{Sighting: o.asArrival(), minute: j.minute(o.At), of: only(i)}, o
			}
		}
	}
	return step{}, Observed{}
}

// lostAfter is the minimum time between two absent marks for [EvalInput.LostSince]. Marks that are closer together may
// be due to a single errand.
const lostAfter Millis = 30 * 60_000

// LostSince detects a person who has disappeared after arriving. It returns when the person was first marked absent
// after being seen in the session, provided that another absent mark follows at least 30 minutes later. Otherwise, it
// returns 0. m is the person's result for the session.
//
// For example, it returns 07:19 for a pupil who checks in at 06:50, and is marked absent at 07:19 and 08:49. That pupil
// may have lent out the card, or left the school.
func (f *EvalInput) LostSince(s DatedSession, m Mark) (first Millis) {
	if len(f.Observations.In(s.Day, s.Number)) < 2 || !m.Code.IsAttending() {
		return 0
	}

	j, i := newSessionEvaluator(f, s)
	leave := f.Leave(s)
	seen := j.firstSeen(i, &leave, m.ArrivedAt)
	for _, o := range j.observed(i) {
		if seen == 0 || o.At <= seen || !j.isMiss(o, &leave) {
			continue
		}
		first = cmp.Or(first, o.At)
		if o.At-first >= lostAfter {
			return first
		}
	}
	return 0
}

// hasSaved reports whether the person, a teacher, saved a roll call or a lesson in session i. A save in an earlier
// session of the day also counts, unless a check-out follows it.
func (j *evaluator) hasSaved(i int, steps []step) bool {
	for k := j.first; k <= i; k++ {
		for _, o := range j.observed(k) {
			endsStay := func(x step) bool { return x.Kind == Out && x.At > o.At }
			if o.IsOwn() && (k == i || !slices.ContainsFunc(steps, endsStay)) {
				return true
			}
		}
	}
	return false
}

// SeenAtWork returns the observation that explains m, the result of a teacher who has not checked in, or the zero
// value. Saving a roll call or a lesson adds such an observation about the teacher; see [EvalInput.AtWork]. For
// Present or Late, it is the observation that proved presence. For NotYet or Unknown, it is a submission that did not
// prove presence.
func (f *EvalInput) SeenAtWork(day Day, session uint8, m Mark) Observation {
	if m.ArrivedAt != 0 {
		return Observation{}
	}
	for _, o := range f.Observations.In(day, session) {
		explains := o.IsTick() && m.Code.IsAttending()
		isOpen := o.Saw == Unknown && (m.Code == NotYet || m.Code == Unknown)
		if o.IsOwn() && (explains || isOpen) {
			return o.Observation
		}
	}
	return Observation{}
}
