package attendance

import (
	"cmp"
	"math/bits"
	"slices"
)

// A stay lasts from an arrival to the next departure. This file puts the check-ins of a person in order, and finds the
// sessions of each stay.

// sessionSet has indexes in judge.near.
type sessionSet uint8

// only returns the set of one index; the empty one for −1.
func only(i int) sessionSet { return sessionSet(1 << (i + 1) >> 1) }

func (s sessionSet) has(i int) bool { return s&only(i) != 0 }

// last returns the highest index, or −1.
func (s sessionSet) last() int { return bits.Len8(uint8(s)) - 1 }

// step is an arrival or a departure in a sequence.
type step struct {
	Sighting
	minute    Minute     // see judge.minute
	of        sessionSet // the sessions for which it counts
	corrected sessionSet // the session whose correction names the time; empty for a check-in
}

// compare orders steps by time, and then a corrected arrival, an arrival and a departure.
func (x step) compare(y step) int {
	return cmp.Or(cmp.Compare(x.order(), y.order()), cmp.Compare(x.rank(), y.rank()))
}

func (x step) rank() int {
	if x.Kind == In && x.corrected != 0 {
		return 0
	}
	return int(x.Kind)
}

// order returns the time of a step. A corrected departure has no seconds, and follows the check-ins of its minute.
func (x step) order() Millis {
	if x.Kind == Out && x.corrected != 0 {
		return x.At + 59_999
	}
	return x.At
}

// usualSteps is the length of a sequence that needs no allocation.
const usualSteps = 8

// sequence returns the check-ins that count and the corrected times, in order and with their sessions. It uses the
// memory of steps.
func (j *judge) sequence(seen []Sighting, steps []step) []step {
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
	j.attribute(steps)

	for i := range j.near {
		if out := j.near[i].fix.out; out.Set {
			steps = j.correctDeparture(steps, i, out)
			j.attribute(steps)
		}
	}
	j.discardBorrowed(steps)
	return steps
}

func (j *judge) isDiscarded(x step) bool {
	for i := range j.near {
		if slices.Contains(j.near[i].fix.Discards, Discard{x.Kind, x.At}) && !j.isBorrowed(x, i) {
			return true
		}
	}
	return false
}

// isBorrowed reports whether a step is the arrival for the session before i, or a departure from the one after it. A
// stay that spans both lends it to session i.
func (j *judge) isBorrowed(x step, i int) bool {
	switch {
	case x.corrected != 0:
		return !x.corrected.has(i)
	case x.Kind == In:
		return i > 0 && j.sessionOfArrival(x.minute) == i-1
	}
	return i+1 < len(j.near) && j.near[i+1].starts()+j.near[i+1].Tolerance < x.minute
}

// discardBorrowed takes from each session the borrowed steps that it discards. They still count for their own.
func (j *judge) discardBorrowed(steps []step) {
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

// isReplacedArrival reports whether the corrected arrival of a session takes the place of a check-in.
func (j *judge) isReplacedArrival(x step) bool {
	for i := range j.near {
		if in := j.near[i].fix.in; in.Set && x.Kind == In && j.sessionOfArrival(x.minute) == i {
			return in.isTime() && x.minute <= j.near[i].midnight+in.At || !in.isTime() && x.Seq <= in.after
		}
	}
	return false
}

func (j *judge) correctedStep(i int, kind Kind, t correctedTime) step {
	at := j.Zone.At(j.day, j.near[i].midnight+t.At)
	return step{Sighting: Sighting{Seq: t.after, At: at, Kind: kind}, minute: j.minute(at), corrected: only(i)}
}

// correctDeparture replaces the check-outs of a session that have no arrival between them and the corrected time.
func (j *judge) correctDeparture(steps []step, i int, out correctedTime) []step {
	isCheckOut := func(x step) bool { return x.Kind == Out && x.corrected == 0 && x.of.last() == i }
	if !out.isTime() {
		return slices.DeleteFunc(steps, func(x step) bool { return isCheckOut(x) && x.Seq <= out.after })
	}
	fixed := j.correctedStep(i, Out, out)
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

// attribute sorts the steps, and sets their sessions.
func (j *judge) attribute(steps []step) {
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
func (j *judge) arrivedFor(steps []step) (came sessionSet) {
	for _, x := range steps {
		for i := range j.near {
			if j.arrives(x, i) {
				came |= only(i)
			}
		}
	}
	return came
}

// arrives reports whether a step is an arrival for a session. A check-in after the end is only a return to school.
func (j *judge) arrives(x step, i int) bool {
	return x.Kind == In && x.of.has(i) && (x.minute <= j.near[i].ends() || x.corrected.has(i))
}

// sessionsOfArrival returns the session of a check-in. A person who returns near the end of one session may also have
// come for the next.
func (j *judge) sessionsOfArrival(at Minute, before []step) sessionSet {
	i := j.sessionOfArrival(at)
	switch {
	case i < 0:
		return only(j.lastStarted(at))
	case i > 0 && at <= j.near[i-1].ends() && j.arrivedFor(before).has(i-1):
		return only(i-1) | only(i)
	}
	return only(i)
}

// sessionsOfDeparture returns the sessions of a departure, and settles those of the stay that it ends.
func (j *judge) sessionsOfDeparture(x step, before []step) sessionSet {
	of := j.endStay(x, before)
	switch {
	case x.corrected != 0 && of&x.corrected == 0:
		return x.corrected
	case of != 0:
		return of
	}
	if i := j.sessionOfDeparture(x.minute, j.arrivedFor(before)); i >= 0 {
		return only(i)
	}
	return only(j.lastStarted(x.minute))
}

// endStay returns the sessions of the stay that a departure ends; the empty set if there is no such stay.
func (j *judge) endStay(out step, before []step) sessionSet {
	if len(before) == 0 {
		return 0
	}
	in := &before[len(before)-1]
	i := in.of.last()
	switch {
	case in.Kind != In || i < 0:
		return 0
	case j.lastsIntoNext(i, in.minute, out.minute):
		in.of |= only(i + 1)
	case out.minute > j.lastDeparture(i):
		return 0
	case out.minute < j.near[i].starts() && i > 0:
		j.endBefore(i, out, before)
	}
	return in.of
}

// endBefore gives a stay that ends before session i starts to the session before, if it began during that one. A
// corrected departure does so only for a person who would otherwise not have come to the session that it names.
func (j *judge) endBefore(i int, out step, before []step) {
	first := len(before)
	for first > 0 && before[first-1].Kind == In && before[first-1].of.has(i) && before[first-1].corrected == 0 {
		first--
	}
	stay, running := before[first:], &j.near[i-1]
	if len(stay) == 0 || stay[0].minute < running.starts() || stay[0].minute > running.ends() {
		return
	}
	if out.corrected == 0 || (out.corrected.has(i-1) && !j.arrivedFor(before).has(i-1)) {
		for k := range stay {
			stay[k].of = only(i - 1)
		}
	}
}

// lastsIntoNext reports whether a stay for one session spans the next one, too. A departure within the tolerance of the
// next is only a slow way home. A check-out that was forgotten yesterday proves nothing about today.
func (j *judge) lastsIntoNext(i int, in, out Minute) bool {
	if i+1 == len(j.near) {
		return false
	}
	s, next := &j.near[i], &j.near[i+1]
	follows := s.midnight == next.midnight || next.starts() <= s.closes()
	return follows && in <= next.starts() && next.starts()+next.Tolerance < out && out <= j.lastDeparture(i+1)
}

// maxOvertime is how long after the end of its session a stay may always last.
const maxOvertime = maxMargin

// LastDeparture returns the last minute in which a stay can end, for a session that ends at a time. The evening lasts
// until 03:00.
func LastDeparture(end Minute) Minute { return max(end+maxOvertime, DayMinutes+3*60-1) }

// lastDeparture returns the last minute in which a stay for a session can end.
func (j *judge) lastDeparture(i int) Minute {
	s := &j.near[i]
	last := s.midnight + LastDeparture(s.End)
	for k := i + 1; k < len(j.near); k++ {
		if j.near[k].midnight > s.midnight {
			last = min(last, j.near[k].opens()-1)
		}
	}
	return max(last, s.closes())
}

// lastStarted returns the index of the latest session that has started and still takes departures, else −1.
func (j *judge) lastStarted(at Minute) int {
	for i := len(j.near) - 1; i >= 0; i-- {
		if j.near[i].starts() <= at && at <= j.lastDeparture(i) {
			return i
		}
	}
	return -1
}

// sessionOfArrival returns the index of the open session that starts nearest, else of the next one on the same day,
// else −1.
func (j *judge) sessionOfArrival(at Minute) int {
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

// sessionOfDeparture returns the index of the latest open session to which the person had come, else of the latest open
// one, else −1.
func (j *judge) sessionOfDeparture(at Minute, came sessionSet) int {
	var open sessionSet
	for i := range j.near {
		if s := &j.near[i]; s.opens() <= at && at <= s.closes() {
			open |= only(i)
		}
	}
	return cmp.Or(open&came, open).last()
}
