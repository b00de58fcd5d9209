package attendance

import (
	"cmp"
	"math/bits"
	"slices"
)

// This file puts the check-ins of a person in order, and finds the sessions for which each one counts. A stay lasts
// from an arrival to the next departure. An evaluator, j, computes one person's attendance for one day, and j.near
// lists the sessions of that day and the two adjacent days.
//
// Throughout the file, x is a step: an arrival (Kind In) or a departure (Kind Out). i is the index of a session in
// j.near, and j.near[i].fix contains the corrections that staff have entered for that session. A "whole" correction
// is the older of the two forms of a [Correction].
//
// Unless an example names other hours, its day has a morning from 08:00 to 12:00 and an afternoon from 13:00 to 17:00.
// A session opens 90 minutes before its start, tolerates 10 minutes of lateness, and closes 4 hours after its end.
// TestStepsCountForTheirSessions runs the examples.

// sessionSet is a set of sessions. Bit i stands for evaluator.near[i].
type sessionSet uint8

// The build fails here unless a sessionSet holds three days of MaxSessions, and one more bit for the shift in only().
const _ = sessionSet(1 << maxNear)

// only returns the set with session i alone, or the empty set if i is −1.
func only(i int) sessionSet { return sessionSet(1 << (i + 1) >> 1) }

func (s sessionSet) has(i int) bool { return s&only(i) != 0 }

// last returns the index of the latest session in the set, or −1 if the set is empty.
func (s sessionSet) last() int { return bits.Len8(uint8(s)) - 1 }

// step is an arrival or a departure. Its time comes from a check-in or from a correction.
type step struct {
	Sighting
	minute    Minute     // minutes since the midnight that begins the evaluator's day
	of        sessionSet // the sessions for which it counts
	corrected sessionSet // the session whose correction names the time; empty for a check-in
}

// compare orders steps by time. At the same time, a corrected arrival comes first, then an arrival that was checked in,
// and then a departure.
func (x step) compare(y step) int {
	return cmp.Or(cmp.Compare(x.order(), y.order()), cmp.Compare(x.rank(), y.rank()))
}

// rank orders steps with the same time, as compare describes. In is 1, and Out is 2.
func (x step) rank() int {
	if x.Kind == In && x.corrected != 0 {
		return 0
	}
	return int(x.Kind)
}

// order returns the time by which a step is sorted. A corrected departure has no seconds, and counts as the end of its
// minute: a departure that is corrected to 11:00 follows an arrival at 11:00:30.
func (x step) order() Millis {
	if x.Kind == Out && x.corrected != 0 {
		return x.At + 59_999
	}
	return x.At
}

// usualSteps is the length of a sequence that needs no allocation.
const usualSteps = 8

// sequence returns the steps of a person in order, each with its sessions. The steps are the corrected times, and the
// check-ins that no correction discards or replaces. The result uses the memory of steps, which must be empty.
func (j *evaluator) sequence(seen []Sighting, steps []step) []step {
	for _, x := range seen {
		if next := (step{Sighting: x, minute: j.minute(x.At)}); !j.isDiscarded(next) && !j.isReplacedArrival(next) {
			steps = append(steps, next)
		}
	}
	for i := range j.near {
		if in := j.near[i].fix.in; in.isTime() {
			steps = append(steps, j.correctedStep(i, In, in))
		}
	}
	j.assignSessions(steps)

	// Corrected departures come last, because the check-outs that they replace must already have their sessions.
	for i := range j.near {
		if out := j.near[i].fix.out; out.Set {
			steps = j.correctDeparture(steps, i, out)
			j.assignSessions(steps)
		}
	}
	j.discardBorrowed(steps)
	return steps
}

// isDiscarded reports whether a correction of the check-in's own session discards the check-in, which then counts for
// no session. If the morning's correction discards the arrival of a stay from 07:55 to 17:05, the afternoon loses that
// arrival, too.
func (j *evaluator) isDiscarded(x step) bool {
	for i := range j.near {
		if slices.Contains(j.near[i].fix.Discards, Discard{x.Kind, x.At}) && !j.isBorrowed(x, i) {
			return true
		}
	}
	return false
}

// isBorrowed reports whether a step belongs to another session, so that session i can have the step only through a stay
// that spans both. In a stay from 07:55 to 17:05, the afternoon borrows the arrival from the morning, and the morning
// borrows the departure from the afternoon.
func (j *evaluator) isBorrowed(x step, i int) bool {
	switch {
	case x.corrected != 0:
		// A corrected time belongs to the session that its correction names.
		return !x.corrected.has(i)
	case x.Kind == In:
		return i > 0 && j.sessionOfArrival(x.minute) == i-1
	}
	// A departure belongs to the next session if it follows that session's tolerance, that is, from 13:11 on.
	return i+1 < len(j.near) && j.near[i+1].starts()+j.near[i+1].Tolerance < x.minute
}

// discardBorrowed takes a borrowed step from the session whose correction discards the step. If the afternoon's
// correction discards the arrival of a stay from 07:55 to 17:05, that arrival still counts for the morning.
func (j *evaluator) discardBorrowed(steps []step) {
	for i := range j.near {
		for _, d := range j.near[i].fix.Discards {
			for k, x := range steps {
				if x.Kind == d.Kind && x.minute == j.minute(d.At) && j.isBorrowed(x, i) {
					steps[k].of &^= only(i)
				}
			}
		}
	}
}

// isReplacedArrival reports whether the corrected arrival of a session replaces a check-in for that session. An arrival
// that is corrected to 08:30 replaces a check-in at 07:50, and keeps a check-in at 10:00 as a return. A whole
// correction to "no arrival" replaces the arrivals that were recorded before the correction.
func (j *evaluator) isReplacedArrival(x step) bool {
	for i := range j.near {
		if in := j.near[i].fix.in; in.Set && x.Kind == In && j.sessionOfArrival(x.minute) == i {
			// in.after is the seq of the newest event at the time of the correction.
			return in.isTime() && x.minute <= j.near[i].midnight+in.At || !in.isTime() && x.Seq <= in.after
		}
	}
	return false
}

// correctedStep returns the step for a corrected time of session i.
func (j *evaluator) correctedStep(i int, kind Kind, t correctedTime) step {
	at := j.Zone.At(j.day, j.near[i].midnight+t.At)
	return step{Sighting: Sighting{Seq: t.after, At: at, Kind: kind}, minute: j.minute(at), corrected: only(i)}
}

// correctDeparture puts the corrected departure of session i among the steps. The corrected departure replaces the
// session's check-outs that no arrival separates from the corrected time. After stays from 07:55 to 09:00 and from
// 10:00 to 11:30, a correction to 11:00 replaces 11:30 and keeps 09:00. A whole correction to "no departure" removes
// the session's check-outs that were recorded before the correction.
func (j *evaluator) correctDeparture(steps []step, i int, out correctedTime) []step {
	isCheckOut := func(x step) bool { return x.Kind == Out && x.corrected == 0 && x.of.last() == i }
	if !out.isTime() {
		return slices.DeleteFunc(steps, func(x step) bool { return isCheckOut(x) && x.Seq <= out.after })
	}
	fixed := j.correctedStep(i, Out, out)
	// Widen steps[first:end] to the unbroken run of departures around the corrected time. Then delete the session's
	// check-outs from that run. The caller sorts the steps again.
	first, _ := slices.BinarySearchFunc(steps, fixed, step.compare)
	end := first
	for first > 0 && steps[first-1].Kind == Out {
		first--
	}
	for end < len(steps) && steps[end].Kind == Out {
		end++
	}
	kept := len(slices.DeleteFunc(steps[first:end], isCheckOut))
	return append(slices.Delete(steps, first+kept, end), fixed)
}

// assignSessions sorts the steps, and sets the sessions for which each step counts.
func (j *evaluator) assignSessions(steps []step) {
	slices.SortStableFunc(steps, step.compare)
	for k := range steps {
		x, before := &steps[k], steps[:k]
		switch {
		case x.Kind == In && x.corrected != 0:
			x.of = x.corrected
		case x.Kind == In:
			x.of = j.sessionsOfArrival(x.minute, before)
		default:
			x.of = j.sessionsOfDeparture(*x, before)
		}
	}
}

// arrivedFor returns the sessions that have an arrival among the steps.
func (j *evaluator) arrivedFor(steps []step) (came sessionSet) {
	for _, x := range steps {
		for i := range j.near {
			if j.arrives(x, i) {
				came |= only(i)
			}
		}
	}
	return came
}

// arrives reports whether a step is an arrival for session i. A check-in after the end of the session is only a return
// to school: a person who first checks in at 17:30 has missed the afternoon. A corrected arrival counts at any time.
func (j *evaluator) arrives(x step, i int) bool {
	return x.Kind == In && x.of.has(i) && (x.minute <= j.near[i].ends() || x.corrected.has(i))
}

// sessionsOfArrival returns the sessions for which an arrival counts: usually just that of sessionOfArrival. A return
// during one session also counts for that session, even if the next session is open. So an arrival at 11:40 counts for
// the afternoon, and for both sessions if the person had already come at 07:55. An arrival at 17:30 fits no session,
// and goes to the session that started last.
func (j *evaluator) sessionsOfArrival(at Minute, before []step) sessionSet {
	i := j.sessionOfArrival(at)
	switch {
	case i < 0:
		return only(j.lastStarted(at))
	case i > 0 && at <= j.near[i-1].ends() && j.arrivedFor(before).has(i-1):
		return only(i-1) | only(i)
	}
	return only(i)
}

// sessionsOfDeparture returns the sessions for which a departure counts: those of the stay that the departure ends.
// After an arrival at 07:55, a departure at 12:05 counts for the morning. A second departure at 17:05 ends no stay, so
// sessionOfDeparture assigns it to the afternoon. A corrected departure always counts for the session that its
// correction names.
func (j *evaluator) sessionsOfDeparture(x step, before []step) sessionSet {
	of := j.endStay(x, before)
	switch {
	case x.corrected != 0 && of&x.corrected == 0:
		// The corrected departure ends no stay of the session that its correction names.
		return x.corrected
	case of != 0:
		return of
	}
	if i := j.sessionOfDeparture(x.minute, j.arrivedFor(before)); i >= 0 {
		return only(i)
	}
	return only(j.lastStarted(x.minute))
}

// endStay returns the sessions of the stay that a departure ends, and updates the stay's arrival to match. An arrival
// at 07:55 counts for the morning, until a departure at 17:05 adds the afternoon. The result is empty if the previous
// step is a departure, or if this one is later than LastDeparture.
func (j *evaluator) endStay(out step, before []step) sessionSet {
	if len(before) == 0 {
		return 0
	}
	in := &before[len(before)-1]
	i := in.of.last()
	switch {
	case in.Kind != In || i < 0:
		// The previous step is a departure, or an arrival that counts for no session.
		return 0
	case j.lastsIntoNext(i, in.minute, out.minute):
		in.of |= only(i + 1)
	case out.minute > j.lastDeparture(i):
		return 0
	case out.minute < j.near[i].starts() && i > 0:
		// The stay ends before its session starts, as from 11:40 to 12:05, so it may belong to the previous session.
		j.moveStayToPrevious(i, out, before)
	}
	return in.of
}

// moveStayToPrevious moves a stay to session i−1 if the stay began during that session. The caller has checked that the
// stay ends before session i starts. An arrival at 11:40 counts for the afternoon, until a departure at 12:05 shows
// that the person came late for the morning. A corrected departure moves the stay only if its correction names the
// morning, and the morning has no other arrival.
func (j *evaluator) moveStayToPrevious(i int, out step, before []step) {
	first := len(before)
	for first > 0 && before[first-1].Kind == In && before[first-1].of.has(i) && before[first-1].corrected == 0 {
		first--
	}
	stay, previous := before[first:], &j.near[i-1]
	if len(stay) == 0 || stay[0].minute < previous.starts() || stay[0].minute > previous.ends() {
		return
	}
	if out.corrected == 0 || (out.corrected.has(i-1) && !j.arrivedFor(before).has(i-1)) {
		for k := range stay {
			stay[k].of = only(i - 1)
		}
	}
}

// lastsIntoNext reports whether a stay for session i spans the next session, too. A stay from 07:55 to 13:11 spans the
// afternoon. A stay until 13:10 ends within the afternoon's tolerance, and is only a slow way home.
//
// A session of the next day must start before session i closes. So an arrival on Monday at 13:00 and a departure on
// Tuesday at 12:00 are a forgotten check-out, and prove nothing about Tuesday.
func (j *evaluator) lastsIntoNext(i int, in, out Minute) bool {
	if i+1 == len(j.near) {
		return false
	}
	s, next := &j.near[i], &j.near[i+1]
	follows := s.midnight == next.midnight || next.starts() <= s.closes()
	return follows && in <= next.starts() && next.starts()+next.Tolerance < out && out <= j.lastDeparture(i+1)
}

// maxOvertime is how long after the end of its session a stay may always last.
const maxOvertime = maxMargin

// LastDeparture returns the last minute in which a stay can end, given the end of its session. That minute is 12 hours
// after the end, or 02:59 in the following night if that is later. A session that ends at 11:00 takes departures until
// 02:59, and a session that ends at 17:00 until 05:00.
func LastDeparture(end Minute) Minute { return max(end+maxOvertime, DayMinutes+3*60-1) }

// lastDeparture returns the limit for departures of session i, at most until a later day opens. With school from 07:00
// to 20:00, departures count until 05:29 instead of 08:00, because the next day opens at 05:30. The result is never
// before session i closes.
func (j *evaluator) lastDeparture(i int) Minute {
	s := &j.near[i]
	last := s.midnight + LastDeparture(s.End)
	for k := i + 1; k < len(j.near); k++ {
		if j.near[k].midnight > s.midnight {
			last = min(last, j.near[k].opens()-1)
		}
	}
	return max(last, s.closes())
}

// lastStarted returns the index of the latest session that has started and whose lastDeparture has not passed, or −1.
// From 13:00 until 05:00 in the following night, that is the afternoon.
func (j *evaluator) lastStarted(at Minute) int {
	for i := len(j.near) - 1; i >= 0; i-- {
		if j.near[i].starts() <= at && at <= j.lastDeparture(i) {
			return i
		}
	}
	return -1
}

// sessionOfArrival returns the index of the session that an arrival is for. Among the sessions that have opened and not
// ended, the one with the nearest start wins: 11:29 is for the morning, and 11:30 for the afternoon, which opens then.
// An arrival at 05:00 finds no such session, and is for the next session of its day. For 17:30 the result is −1.
func (j *evaluator) sessionOfArrival(at Minute) int {
	distance := func(i int) Minute { return max(at-j.near[i].starts(), j.near[i].starts()-at) }
	best, next := -1, -1
	for i := range j.near {
		switch s := &j.near[i]; {
		case s.opens() <= at && at <= s.ends() && (best < 0 || distance(i) < distance(best)):
			best = i
		case next < 0 && s.midnight <= at && at < s.starts():
			next = i
		}
	}
	if best >= 0 {
		return best
	}
	return next
}

// sessionOfDeparture returns the index of the session for a departure that ends no stay, or −1 if no session is open.
// It prefers a session to which the person came, and then the later session. At 14:00 both sessions are open: the
// departure is from the morning if the person came only for the morning, and otherwise from the afternoon.
func (j *evaluator) sessionOfDeparture(at Minute, came sessionSet) int {
	var open sessionSet
	for i := range j.near {
		if s := &j.near[i]; s.opens() <= at && at <= s.closes() {
			open |= only(i)
		}
	}
	return cmp.Or(open&came, open).last()
}
