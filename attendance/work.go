package attendance

import (
	"cmp"
)

// This file computes the hours worked for a timesheet: a teacher who is at school from 07:00 to 09:00 and from 10:00 to
// 14:00 has two stays, and has worked six hours.
//
// An evaluator, j, holds one person's sessions around one day, and "session i" is j.near[i]. A step is an arrival or a
// departure, from a check-in or from a correction by staff. An edition is a version of these rules, so that a signed
// report can be computed again; see [Edition].

// Work is the time that a person spent at school in one session, or on a day without sessions. The rules are described
// under "Hours worked" in docs/integrate/reports.md.
type Work struct {
	Stays []Span // from arrival to departure, in whole minutes; a person's stays never overlap
	Break Minute // the part of the stays that is deducted

	In, Out Millis // the first arrival, and the last departure unless the person has returned; 0 for none

	// An arrival without a departure adds no time. Running is then set until the session closes, and NoCheckOut
	// afterwards, unless leave covers the end of the session.
	Running, NoCheckOut bool

	// Mark is the result that [Evaluate] would return if the inferred directions were stored. Its code means nothing on
	// a day off.
	Mark Mark

	// Inferred and Uncounted list the check-ins that staff should verify. An inferred check-in counts in the opposite
	// of its stored direction, and Kind is the direction used. An uncounted check-in lies outside all stays, and keeps
	// its stored Kind.
	Inferred, Uncounted []Sighting
}

// Minutes returns the length of the stays without the break. It is real time, also when the clocks change.
func (w Work) Minutes() (sum Minute) {
	for _, s := range w.Stays {
		sum += Minute((s.Until - s.From) / minuteMillis)
	}
	return sum - w.Break
}

const minuteMillis Millis = 60_000

// WorkMinutes are the minutes that a timesheet sums up.
type WorkMinutes struct{ Worked, Late, Early Minute }

// Add adds more to m.
func (m *WorkMinutes) Add(more WorkMinutes) {
	m.Worked += more.Worked
	m.Late += more.Late
	m.Early += more.Early
}

// Count returns the minutes that the session adds to a timesheet. m is the session's result from [Evaluate], or the
// zero value if the person is in no group on that day.
func (w Work) Count(m Mark) WorkMinutes {
	if m.Code.IsAttending() {
		// The early departure follows the inferred directions, like the stays.
		m.LeftEarly = w.Mark.LeftEarly
	}
	return WorkMinutes{w.Minutes(), m.Late, m.LeftEarly}
}

// MinutesOn returns the minutes of a person in all sessions of a day. It needs the same facts as Worked.
func MinutesOn(f EvalInput, day Day, asOf Millis) (sum WorkMinutes) {
	var marks [MaxSessions]Mark
	copy(marks[:], Evaluate(f, day, asOf).Marks)
	for i, w := range Worked(f, day, asOf) {
		sum.Add(w.Count(marks[i]))
	}
	return sum
}

// Worked returns one Work for each of a person's sessions on a day, or a single Work for a day without school. It uses
// the same check-ins and corrections as [Evaluate], and counts the stays that have ended by asOf. f must also cover the
// two previous days.
//
// From RollHoursEdition on, saving a roll call at school counts as a check-in; see [EvalInput.ArrivalByRoll].
func Worked(f EvalInput, day Day, asOf Millis) []Work {
	if f.Edition(day) >= RollHoursEdition {
		f = withRollArrivals(f, day, asOf)
	}
	r := readDay(&f, day, asOf)

	var all []Work
	var stays []Span
	var counted Millis // the end of the last stay
	// The loop includes the sessions of the previous day, so that the hours of a night session are not counted again.
	for i := range r.first + len(r.today) {
		w := r.workFor(i, r.steps, counted)
		if n := len(w.Stays); n > 0 {
			counted = w.Stays[n-1].Until
		}
		all, stays = append(all, w), append(stays, w.Stays...)
	}

	all = all[r.first:]
	r.addCheckInsToVerify(all, stays)
	if !f.Counts(day) {
		// Attendance does not count yet on this day, so the result has times, but no hours.
		return []Work{{In: all[0].In, Out: all[0].Out, Uncounted: all[0].Uncounted}}
	}
	for i := range all {
		all[i].Mark = r.awaitReturn(i, r.mark(r.first+i, r.steps))
	}

	if b := f.Break(day); b != (Break{}) {
		deductBreak(all, Span{f.Zone.At(day, b.Start), f.Zone.At(day, b.End)})
	}
	return all
}

// NotesOn returns the approved leave notes for a session, with their hours on that day. The note that determines the
// attendance code comes first. Any other note without hours is omitted.
func (f *EvalInput) NotesOn(day Day, session uint8) (all []Note) {
	var excuse Note
	if sessions := f.Sessions(day); session > 0 && int(session) <= len(sessions) {
		excuse = f.Leave(DatedSession{day, session, sessions[session-1]}).Excuse
	}
	if excuse.Code != 0 {
		all = append(all, excuse)
	}
	for _, x := range f.excusals(day, session) {
		if x.HasHours() && x.Note != excuse {
			all = append(all, x.Note)
		}
	}
	return all
}

// stopwatch adds up the stays of one Work.
type stopwatch struct {
	Work
	came   Millis // time of the arrival that began the last stay
	since  Millis // when the last stay begins to count; 0 if a departure would have no stay to end
	inside bool   // the last stay has no departure yet
	ended  int    // number of stays before the last one
}

// arrive starts a stay, which counts from since on. A repeated check-in changes nothing.
func (s *stopwatch) arrive(at, since Millis) {
	if !s.inside {
		s.In, s.Out = cmp.Or(s.In, at), 0
		s.came, s.since, s.inside, s.ended = at, since, true, len(s.Stays)
	}
}

// leave ends the stay, which counts up to until. A repeated check-out replaces the one before.
func (s *stopwatch) leave(at, until Millis) {
	if s.since == 0 {
		return
	}
	s.Out, s.inside, s.Stays = at, false, s.Stays[:s.ended]
	// Both ends are rounded down to the minute.
	if stay := (Span{s.since - s.since%minuteMillis, until - until%minuteMillis}); stay.From < stay.Until {
		s.Stays = append(s.Stays, stay)
	}
}

// interrupt handles a step that belongs to another session. After it, a repeated check-out cannot extend a stay that
// has already ended.
func (s *stopwatch) interrupt() {
	if !s.inside {
		s.since = 0
	}
}

// result returns the work. isOver reports whether the check-out is overdue.
func (s *stopwatch) result(isOver bool) Work {
	s.Running, s.NoCheckOut = s.inside && !isOver, s.inside && isOver
	return s.Work
}

// workFor returns the work for session i. Time before counted is excluded, because earlier sessions have counted it. A
// stay that spans two sessions is divided at the start of the second. A corrected time after j.asOf is ignored.
//
// For a step x, x.of is the set of sessions for which x counts, and x.corrected is the session whose correction
// supplies the time. fix contains the corrections of session i.
func (j *evaluator) workFor(i int, steps []step, counted Millis) Work {
	session := &j.near[i]
	fix := &session.fix
	if fix.Code == Absent || (fix.in.Set && !fix.in.isTime()) {
		// Staff have corrected the session to Absent, or to "no arrival".
		return Work{}
	}
	var watch stopwatch
	for _, x := range steps {
		switch {
		// Staff may enter a corrected time in advance. At 09:00, a departure that is corrected to 11:00 is ignored.
		case x.At > j.asOf && x.corrected != 0: // announced, and yet to come
		case !x.of.has(i):
			watch.interrupt()
		case x.Kind == In && j.isBorrowed(x, i):
			// The stay began in the previous session. A stay from 07:55 to 17:05 counts for an afternoon from its start
			// at 13:00.
			watch.arrive(x.At, max(x.At, counted, j.Zone.At(j.day, session.starts())))
		case x.Kind == In:
			watch.arrive(x.At, max(x.At, counted))
		// The remaining cases are departures. If a whole [Correction] has made the session's departure final, any other
		// departure is ignored, and the final departure ends the loop.
		case fix.out.final && fix.out.Set && !x.corrected.has(i): // no check-in changes a whole correction
		case fix.out.final && fix.out.Set:
			watch.leave(x.At, j.endFor(i, x))
			return watch.Work
		default:
			watch.leave(x.At, j.endFor(i, x))
		}
	}
	// The last stay has no departure. Leave can end it only in the sessions of j.day, which begin at j.first.
	if watch.inside && i >= j.first {
		j.endByLeave(&watch, i-j.first)
	}

	w := watch.result(j.minute(j.asOf) > session.closes())
	if w.NoCheckOut && i >= j.first && len(j.Sessions(j.day)) > 0 { // Leave excuses nothing on a day off.
		leave := j.leave(i - j.first)
		w.NoCheckOut = !leave.reachesEnd()
	}
	return w
}

// endByLeave ends a stay without a check-out at the moment when leave for the rest of the session j.today[i] began. For
// example, a teacher who is sent home at 10:00 has worked until 10:00.
func (j *evaluator) endByLeave(watch *stopwatch, i int) {
	leave := j.leave(i)
	if from, ok := leave.departure(); ok && j.minute(watch.came) <= from && from <= j.minute(j.asOf) {
		at := j.Zone.At(j.day, from)
		watch.leave(at, at)
	}
}

// endFor returns the time until which a stay that ends with out counts for session i.
func (j *evaluator) endFor(i int, out step) Millis {
	if out.of.has(i + 1) {
		return min(out.At, j.Zone.At(j.day, j.near[i+1].starts()))
	}
	return out.At
}
