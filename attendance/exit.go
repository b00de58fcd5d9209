package attendance

import "slices"

// An exit is an approved note by which a person leaves school during the day: an exit pass, or being sent home. This
// file decides which check-ins end an exit, and which card scans are the person's way out.
//
// A guess is a scan whose direction hadir has inferred; see [Sighting]. Every other check-in states its direction, as
// when staff press a button, and takes precedence. The state machine uses the rules of this file, so changing them
// requires a new command level. The scenario "exits" in tests/compat pins them.
//
// The examples have one from 07:00 to 14:15.

// Exit describes the note by which a person has left school.
type Exit struct {
	Reason NoteReason // SentHome or Permit; 0 for no exit
	Code   Code
	From   Millis
	Due    Millis // when the person must be back; 0 unless that is before the end of the school day
}

// exit is an [Exit] with the data that its rules need.
type exit struct {
	Exit
	session DatedSession // the first session that it affects
	rank    uint64       // see Note.Rank
	turn    Millis       // guesses are departures from From until turn
}

// ExitDays returns the days on which a check-in may concern one of the person's exits.
func (f *EvalInput) ExitDays() (days DaySet) {
	for _, fact := range f.Entered {
		if n, ok := fact.Content.(Note); ok && n.isExit() {
			days = days.With(DayRange{n.First, n.First + 2}) // A night session reaches into the next day.
		}
	}
	return days
}

// GuessDays returns the days on which it matters whether a check-in is a guess: those of [EvalInput.ExitDays], and the
// first day of each closure.
func (f *EvalInput) GuessDays() DaySet {
	days := f.ExitDays()
	for _, fact := range f.Entered {
		if first, ok := closureStart(fact); ok {
			days = days.With(first.Only())
		}
	}
	return days
}

// closureStart returns the first day of a special day that cancels school, and reports whether fact is one.
func closureStart(fact Fact) (first Day, ok bool) {
	s, ok := fact.Content.(SpecialDay)
	return s.First, ok && len(s.Sessions) == 0 && s.First <= s.Last
}

func (n Note) isExit() bool { return n.excuses() && n.Reason.IsDeparture() }

// lastExit returns the latest exit that has begun by t, on the day of t or in the night before it.
func (f *EvalInput) lastExit(t Millis) (last exit, ok bool) {
	today, _ := f.Zone.Day(t)
	for _, fact := range f.Entered {
		n, isNote := fact.Content.(Note)
		if !isNote || !n.isExit() {
			continue
		}
		for day := today - 1; day <= today; day++ {
			e, applies := f.reopened(day).exitOn(day, n)
			isCurrent := day == today || t < f.Zone.At(day, e.session.End+e.session.Closes+1)
			if applies && isCurrent && last.From <= e.From && e.From <= t {
				e.rank = n.Precedence(fact.Seq)
				last, ok = e, true
			}
		}
	}
	return last, ok
}

// exitOn returns the exit that n begins on a day, without its rank. It reports whether there is one.
func (f *EvalInput) exitOn(day Day, n Note) (e exit, ok bool) {
	sessions := f.Sessions(day)
	for i, h := range sessions {
		part, covers := f.NoteOn(n, day, uint8(i+1))
		if !covers || !part.From.Set {
			continue
		}

		hours := part.hours()
		e, ok = exit{session: DatedSession{day, uint8(i + 1), h}}, true
		e.Exit = Exit{Reason: n.Reason, Code: n.Code, From: f.Zone.At(day, hours.from)}
		e.turn = f.Zone.At(day, min((hours.from+hours.until+1)/2, h.End))
		if hours.until < sessions[len(sessions)-1].End {
			e.Due = f.Zone.At(day, hours.until)
		}
		if hours.from < h.End {
			break
		}
	}
	return e, ok
}

// reopened returns f without the special days that cancel school from a day on, or f itself if there are none. If a
// flood closes the school at 09:00, the morning's roll calls and exits still show where people are.
func (f *EvalInput) reopened(day Day) *EvalInput {
	cancels := func(fact Fact) bool {
		first, ok := closureStart(fact)
		return ok && first == day
	}
	if !slices.ContainsFunc(f.Entered, cancels) || len(f.Sessions(day)) > 0 {
		return f
	}

	open := *f
	open.Entered, open.known = slices.DeleteFunc(slices.Clone(f.Entered), cancels), nil
	return &open
}

// precedes reports whether the exit began before x. Within the exit's first minute, the order of storage decides.
func (e exit) precedes(x Sighting) bool {
	return x.At >= e.From+60_000 || (x.At >= e.From && x.Seq > e.rank)
}

// isWayOut reports whether t lies in the first half of a pass or, for an exit without an end, in its session.
func (e exit) isWayOut(t Millis) bool { return e.From <= t && t < e.turn }

// isReturn reports whether x shows that the person is back. A guess on the way out shows no such thing.
func (e exit) isReturn(x Sighting) bool {
	return x.Kind == In && e.precedes(x) && !(x.IsGuess && e.isWayOut(x.At))
}

// IsLeaving reports whether a card scan at t is a departure, even if [EvalInput.Direction] expects arrivals then.
// That applies to a person who has come to school:
//
//   - in the first half of an exit pass, so until 09:29 with a pass from 09:00 to 10:00
//   - until the end of the session, after being sent home or with a pass without an end
//   - from closedAt on, which is when staff cancelled school on the day of t, or 0
//
// The first two rules end once the person is recorded as back. The first scan of a day is never affected, because an
// arrival mistaken for a departure would cause an absence.
func (f *EvalInput) IsLeaving(t, closedAt Millis) bool {
	if closedAt != 0 && closedAt <= t {
		// A person who arrives at the closed school may scan twice.
		day, _ := f.Zone.Day(t)
		return f.hasCome(day, func(x Sighting) bool { return x.At < max(closedAt, t-DefaultWindow) })
	}

	e, ok := f.lastExit(t)
	if !ok || !e.isWayOut(t) {
		return false
	}
	isBack := slices.ContainsFunc(f.Records, func(x Sighting) bool { return x.At <= t && e.isReturn(x) })
	return !isBack && f.hasCome(e.session.Day, func(x Sighting) bool { return x.At < t && !e.precedes(x) })
}

// hasCome reports whether the person has an arrival or a teacher's present mark on a day that satisfies counts, or a
// correction that states an arrival.
func (f *EvalInput) hasCome(day Day, counts func(Sighting) bool) bool {
	start := f.Zone.Start(day)
	if slices.ContainsFunc(f.Records, func(x Sighting) bool { return x.Kind == In && x.At >= start && counts(x) }) {
		return true
	}

	isTick := func(o Observed) bool { return o.IsTick() && counts(o.asArrival()) }
	for number := uint8(1); number <= MaxSessions; number++ {
		fix := f.Corrections(day, number)
		if fix.Code.IsAttending() || fix.in.isTime() || slices.ContainsFunc(f.Observations.In(day, number), isTick) {
			return true
		}
	}
	return false
}

// Returns reports whether a duplicate records a return from an exit, which its record does not. For example, a pupil
// arrives at 08:58 and gets a pass at 09:00, and staff record her as back at 09:02.
func (f *EvalInput) Returns(duplicate, record Sighting) bool {
	e, ok := f.lastExit(duplicate.At)
	return ok && e.isReturn(duplicate) && !e.isReturn(record)
}

// guessAgain sets the direction of each guess on the way out from all that is known now. The pass, the morning's
// arrival or the return may have been stored after the scan.
func (f *EvalInput) guessAgain(seen []Sighting) {
	for i, x := range seen {
		if !x.IsGuess {
			continue
		}
		if e, ok := f.lastExit(x.At); !ok || !e.precedes(x) || !e.isWayOut(x.At) {
			continue
		}
		seen[i].Kind = f.Direction(x.At)
		if f.IsLeaving(x.At, 0) {
			seen[i].Kind = Out
		}
	}
}
