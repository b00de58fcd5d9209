package attendance

import "slices"

// Look is the moment at which a teacher "looks" for one person, by taking attendance in a roll call or a lesson. The
// teacher's form has one row per person. What is known at that moment determines which rows are preselected, which rows
// the button "all present" selects, and what each row stores.
//
// An [Observation] is the stored mark about one person, such as "absent at 07:20". A [EvalInput] holds all the data
// from which one person's attendance is computed. An evaluator, j, does that computation for one day, and a step is an
// arrival or a departure.
type Look struct {
	Session    DatedSession
	At         Millis // when the form was saved, but at most the end of the lesson or session
	Afterwards bool   // the form was saved after that end, for example from paper

	// leaveAt is the time at which the person's leave is checked. For a form that is entered afterwards, At is the end
	// of the lesson or session, and leaveAt is its middle: leave that begins at the end does not explain an absence.
	leaveAt Millis
}

// LookAtRoll returns the Look for a roll call that is saved at now. s must be one of the person's sessions.
func (f *EvalInput) LookAtRoll(s DatedSession, now Millis) Look {
	return f.look(s, interval{s.Start, s.End}, now)
}

// LookAtLesson returns the Look for a lesson that is saved at now, and reports whether the lesson overlaps a session. A
// lesson that starts at 08:45 and is saved at 08:35 takes attendance as of 08:45.
func (f *EvalInput) LookAtLesson(slot Slot, now Millis) (Look, bool) {
	s, isDuring := f.SessionOf(slot)
	if !isDuring {
		return Look{}, false
	}
	hours := slot.within(s.Day)
	hours.until = min(hours.until, s.End)
	return f.look(s, hours, max(now, f.Zone.At(s.Day, hours.from))), true
}

// look returns the Look for a form that is saved at now. hours are those of the lesson, or of the whole session.
func (f *EvalInput) look(s DatedSession, hours interval, now Millis) Look {
	from, until := f.Zone.At(s.Day, hours.from), f.Zone.At(s.Day, hours.until)
	if now < until {
		return Look{Session: s, At: now, leaveAt: max(now, from)}
	}
	return Look{Session: s, At: until, Afterwards: true, leaveAt: (from + until) / 2}
}

// Observation returns the observation that the group's teacher marked the user with the code saw.
func (l Look) Observation(user, group uint64, saw Code) Observation {
	return Observation{
		UserID: user, Day: l.Session.Day, Session: l.Session.Number, Saw: saw, At: l.At, Afterwards: l.Afterwards,
		GroupID: group,
	}
}

// Expectation is what is known about a person's whereabouts before the teacher takes attendance.
type Expectation uint8

// Expectation values.
const (
	ExpectUnknown Expectation = iota // "all present" selects only these rows
	ExpectInside                     // preselected as present
	ExpectAway                       // because of leave, a request, a correction, a check-out or an absent mark
)

// Expect returns what is known about the person at the time of l. Like the evacuation list, it uses
// [EvalInput.Presence]. It ignores arrivals that may have been sent from outside the school, so the teacher has to
// confirm them.
func (f *EvalInput) Expect(l Look) Expectation {
	s, then := l.Session, f.until(l.At)
	then = then.WithoutRemote(In)
	j, i := newSessionEvaluator(&then, s)
	seen, _ := j.admitClaims(nil)
	steps := j.sequence(seen, nil)
	leave, at := f.Leave(s), j.minute(l.leaveAt)
	m, corrected := j.mark(i, steps), j.near[i].fix.Code
	if corrected > Late {
		// Staff have corrected the code to Sick, Excused, OnDuty or Absent.
		return ExpectAway
	}

	if corrected != 0 || j.firstSeen(i, &leave, m.ArrivedAt) != 0 {
		// The person has been at school in this session, and may have left since.
		if p := then.Presence(s.Day, l.leaveAt); p.MayBeInside() && !p.OnLeave && p.Exit.Reason == 0 {
			return ExpectInside
		}
		return ExpectAway
	}

	// The person has not arrived. An absent mark, a check-out, or approved or requested leave explains that.
	isMissed := slices.ContainsFunc(j.observed(i), func(o Observed) bool { return j.isMiss(o, &leave) })
	hasLeft := slices.ContainsFunc(steps, func(x step) bool { return x.of.has(i) })
	notes := slices.Concat(f.notesOf(s, Approved), f.notesOf(s, Requested))
	if isMissed || hasLeft || leave.excusesAll || covering(notes, interval{at, at + 1}) != nil {
		return ExpectAway
	}
	return ExpectUnknown
}

// ExpectFromRecords is like [EvalInput.Expect], but ignores the teachers' marks. A teacher can take her mark back, so
// another teacher's mark must not depend on it.
func (f *EvalInput) ExpectFromRecords(l Look) Expectation {
	records := *f
	records.Observations = nil
	return records.Expect(l)
}

// NeedsRepeatedTick reports whether a row that a form has prefilled as present must store its own observation. For
// example, a pupil without a card is marked present at 07:19, and the lesson at 08:49 repeats that. She then stays
// present if the first mark is deleted.
//
// A check-in or a correction needs no repetition. A prefilled row also must not bring back a pupil who has checked out
// or got leave since the form was opened. Nor may it end an exit, such as being sent home shortly before the end of a
// lesson that is entered afterwards.
func (f *EvalInput) NeedsRepeatedTick(l Look) bool {
	if then := f.until(l.At); then.Presence(l.Session.Day, l.At).Exit.Reason != 0 {
		return false
	}
	byRecords := f.ExpectFromRecords(l)
	return byRecords == ExpectUnknown || (byRecords == ExpectAway && f.Expect(l) == ExpectInside)
}

// Confirms reports whether marking the person absent again at l adds information. It does if it is the first such mark
// at or after AbsentFrom, because a delayed check-in can then no longer disprove the absence. For example, with
// AbsentFrom at 08:00, a mark at 08:49 confirms a mark from 07:19.
func (f *EvalInput) Confirms(l Look) bool {
	s := l.Session
	if !f.IsOverdue(l) || Evaluate(*f, s.Day, l.At).Marks[s.Number-1].Code != Absent {
		return false
	}
	a := f.Absence(s.Day, s.Number)
	return a.IsStated && !a.IsConfirmed
}

// IsOverdue reports whether a person who has not arrived by the time of l counts as absent.
func (f *EvalInput) IsOverdue(l Look) bool {
	leave := f.Leave(l.Session)
	return l.At >= f.Zone.At(l.Session.Day, leave.AbsentFrom())
}

// until returns a copy of f without the check-ins and observations after t.
func (f *EvalInput) until(t Millis) EvalInput {
	then := f.CheckInsUntil(t)
	then.Observations = slices.DeleteFunc(slices.Clone(f.Observations), func(o Observed) bool { return o.At > t })
	return then
}

// CheckInsUntil returns a copy of f without the records and claims after t.
func (f *EvalInput) CheckInsUntil(t Millis) EvalInput {
	then := *f
	then.Records = slices.DeleteFunc(slices.Clone(f.Records), func(x Sighting) bool { return x.At > t })
	then.Claims = slices.DeleteFunc(slices.Clone(f.Claims), func(c Claim) bool { return c.At > t })
	return then
}

// Save describes a teacher's submission of a roll call or a lesson.
type Save struct {
	UserID   uint64
	Of       Slot   // the group and hours of the roll call or lesson
	At       Millis // when it was saved; for a form queued on a phone, the time on the phone
	AtSchool bool   // the request came from the school's network
}

// AtWork returns the observation that a submission adds about the teacher who made it. now is the time of receipt. The
// observation belongs to the teacher's session that contains the roll call or lesson. ok is false if the submission is
// for another day, the teacher has no session, or the observation adds no information.
//
// Saw is Present if the form came from the school's network, and was both saved and received while that session was
// open. Otherwise, Saw is Unknown, which changes the teacher's code from Absent to Unknown. For example, Monday's roll
// call does not prove presence if it is received from the internet, at 19:00, or on Tuesday.
func (f *EvalInput) AtWork(x Save, now Millis) (o Observation, ok bool) {
	s, _ := f.SessionOf(x.Of)
	isOpen := func(t Millis) bool {
		return f.Zone.At(s.Day, s.Start+s.Opens) <= t && t < f.Zone.At(s.Day, s.End+s.Closes+1)
	}
	// A form may be saved on another calendar day only while the session is open, as in a night session.
	if savedOn, _ := f.Zone.Day(x.At); s.Number == 0 || (savedOn != x.Of.Day && !isOpen(x.At)) {
		return o, false
	}

	saw := Unknown
	if x.AtSchool && isOpen(x.At) && isOpen(now) {
		saw = Present
	}
	o = f.LookAtRoll(s, x.At).Observation(x.UserID, 0, saw)
	o.SavedFor = x.Of.GroupID

	// A present mark from the staff's roll call does not start the teacher's hours worked. The teacher's own
	// observation does (see ArrivalByRoll), so it still adds information after such a mark.
	isKnown := func(old Observed) bool { return (old.IsTick() || old.Saw == saw) && (old.IsOwn() || saw != Present) }
	// The observation adds nothing if the teacher has checked in.
	hasCome := Evaluate(*f, s.Day, now).Marks[s.Number-1].ArrivedAt != 0
	return o, !hasCome && !slices.ContainsFunc(f.Observations.In(s.Day, s.Number), isKnown)
}

// Rows counts the rows of a roll call or lesson form, for the checks that prevent accidental entries.
type Rows struct {
	All     int
	Unknown int // rows with ExpectUnknown
	Missed  int // unknown rows that the teacher neither marked present nor gave a reason for
}

// Add counts a row.
func (r *Rows) Add(e Expectation, isMissed bool) {
	r.All++
	if e != ExpectUnknown {
		return
	}
	r.Unknown++
	if isMissed {
		r.Missed++
	}
}

// IsMostlyUnknown reports whether more than half of the rows are unknown, in which case the form offers "all present".
// When the gate works, that button would only mark the few absent pupils present.
func (r Rows) IsMostlyUnknown() bool { return 2*r.Unknown > r.All }

// MissesMany reports whether the form must ask for confirmation, because it would newly mark more than a quarter of the
// people absent (see [ExceedsQuarter]), or all of them.
func (r Rows) MissesMany() bool {
	return ExceedsQuarter(r.Missed, r.All) || (r.Missed > 0 && r.Missed == r.All)
}
