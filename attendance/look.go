package attendance

import "slices"

// Look is the moment about which a roll or a lesson speaks, for one person. The forms of both follow from it: which
// rows begin ticked, which of them "all present" ticks, and what a row stores.
type Look struct {
	Session    DatedSession
	At         Millis // see [Observation.At]
	Afterwards bool

	// leaveAt is the time at which leave counts. For an entry from paper it is the middle of the hours, because leave
	// that begins at their end explains nothing.
	leaveAt Millis
}

// LookAtRoll returns the look of a roll that is saved now. The person must have the session.
func (f *JudgeInput) LookAtRoll(s DatedSession, now Millis) Look {
	return f.look(s, interval{s.Start, s.End}, now)
}

// LookAtLesson returns the look of a lesson that is saved now, and reports whether the lesson is during a session. A
// lesson from 08:45 that is saved at 08:35 is about 08:45.
func (f *JudgeInput) LookAtLesson(slot Slot, now Millis) (Look, bool) {
	s, isDuring := f.SessionOf(slot)
	if !isDuring {
		return Look{}, false
	}
	hours := slot.within(s.Day)
	hours.until = min(hours.until, s.End)
	return f.look(s, hours, max(now, f.Zone.At(s.Day, hours.from))), true
}

func (f *JudgeInput) look(s DatedSession, hours interval, now Millis) Look {
	from, until := f.Zone.At(s.Day, hours.from), f.Zone.At(s.Day, hours.until)
	if now < until {
		return Look{Session: s, At: now, leaveAt: max(now, from)}
	}
	return Look{Session: s, At: until, Afterwards: true, leaveAt: (from + until) / 2}
}

// Observation returns what a teacher of a group has seen of a user.
func (l Look) Observation(user, group uint64, saw Code) Observation {
	return Observation{
		UserID: user, Day: l.Session.Day, Session: l.Session.Number, Saw: saw, At: l.At, Afterwards: l.Afterwards,
		GroupID: group,
	}
}

// Expectation is what is known about a person before the teacher answers.
type Expectation uint8

// The expectations.
const (
	ExpectUnknown Expectation = iota // Only such a row is ticked by "all present".
	ExpectInside                     // The row begins ticked, and its tick is not stored.
	ExpectAway                       // by leave, a request, a correction, a check-out or a miss
)

// Expect returns what is known about the person at a look. Like the evacuation list, it asks [JudgeInput.Presence]. A
// remote arrival shows nothing, so the teacher has to answer.
func (f *JudgeInput) Expect(l Look) Expectation {
	s, then := l.Session, f.until(l.At)
	then = then.WithoutRemote(In)
	j, i := newSessionJudge(&then, s)
	seen, _ := j.admitClaims(nil)
	steps := j.sequence(seen, nil)
	leave, at := f.Leave(s), j.minute(l.leaveAt)
	m, corrected := j.mark(i, steps), j.near[i].fix.Code
	if corrected > Late {
		return ExpectAway
	}

	if corrected != 0 || j.firstSeen(i, &leave, m.ArrivedAt) != 0 {
		if p := then.Presence(s.Day, l.leaveAt); (p.AtSchool || p.MayHaveLeft) && !p.OnLeave {
			return ExpectInside
		}
		return ExpectAway
	}

	isMissed := slices.ContainsFunc(j.observed(i), func(o Observed) bool { return j.isMiss(o, &leave) })
	hasLeft := slices.ContainsFunc(steps, func(x step) bool { return x.of.has(i) })
	notes := slices.Concat(f.notesOf(s, Approved), f.notesOf(s, Requested))
	if isMissed || hasLeft || leave.excusesAll || covering(notes, interval{at, at + 1}) != nil {
		return ExpectAway
	}
	return ExpectUnknown
}

// Confirms reports whether a miss at a look matters although the person was missed before: it is the first from
// "absent from" on, and so ends the doubts about check-ins that are on their way.
func (f *JudgeInput) Confirms(l Look) bool {
	s := l.Session
	if !f.IsOverdue(l) || Judge(*f, s.Day, l.At).Marks[s.Number-1].Code != Absent {
		return false
	}
	a := f.Absence(s.Day, s.Number)
	return a.IsStated && !a.IsConfirmed
}

// IsOverdue reports whether a person who has not come by a look is absent.
func (f *JudgeInput) IsOverdue(l Look) bool {
	leave := f.Leave(l.Session)
	return l.At >= f.Zone.At(l.Session.Day, leave.AbsentFrom())
}

// until returns the facts without the check-ins and the observations after a time.
func (f *JudgeInput) until(t Millis) JudgeInput {
	then := *f
	then.Records = slices.DeleteFunc(slices.Clone(f.Records), func(x Sighting) bool { return x.At > t })
	then.Claims = slices.DeleteFunc(slices.Clone(f.Claims), func(c Claim) bool { return c.At > t })
	then.Observations = slices.DeleteFunc(slices.Clone(f.Observations), func(o Observed) bool { return o.At > t })
	return then
}

// Save is the act of a teacher who saves a roll or a lesson.
type Save struct {
	UserID   uint64
	Of       Slot   // the group and the hours of the roll or the lesson
	At       Millis // on her phone, if it has waited there
	AtSchool bool   // it has arrived on the school's network
}

// AtWork returns the observation that a save adds about its teacher, when it arrives now. It is about her session that
// has the roll or the lesson. ok is false if it adds nothing: the save repairs another day, she has no session, or as
// much is known already.
//
// It is a tick if it is saved, and arrives at school, between the opening and the closing of that session. A roll of
// Monday that arrives from outside, at 19:00 or on Tuesday does not show that she was at work. Saw is then Unknown,
// which turns her A into ?.
func (f *JudgeInput) AtWork(x Save, now Millis) (o Observation, ok bool) {
	s, _ := f.SessionOf(x.Of)
	isOpen := func(t Millis) bool {
		return f.Zone.At(s.Day, s.Start+s.Opens) <= t && t < f.Zone.At(s.Day, s.End+s.Closes+1)
	}
	if savedOn, _ := f.Zone.Day(x.At); s.Number == 0 || (savedOn != x.Of.Day && !isOpen(x.At)) {
		return o, false
	}

	saw := Unknown
	if x.AtSchool && isOpen(x.At) && isOpen(now) {
		saw = Present
	}
	o = f.LookAtRoll(s, x.At).Observation(x.UserID, 0, saw)
	o.SavedFor = x.Of.GroupID

	// The staff roll call does not start her hours, so her own roll call at school still adds her arrival.
	isKnown := func(old Observed) bool { return (old.IsTick() || old.Saw == saw) && (old.IsOwn() || saw != Present) }
	hasCome := Judge(*f, s.Day, now).Marks[s.Number-1].ArrivedAt != 0
	return o, !hasCome && !slices.ContainsFunc(f.Observations.In(s.Day, s.Number), isKnown)
}

// Rows counts the rows of a roll or a lesson, for the guards of their form.
type Rows struct {
	All     int
	Unknown int // with ExpectUnknown
	Missed  int // of those, the ones that the teacher has left without a tick or a reason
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

// IsMostlyUnknown reports whether the form offers "all present". At a working gate, that button would only tick the few
// who are absent.
func (r Rows) IsMostlyUnknown() bool { return 2*r.Unknown > r.All }

// MissesMany reports whether the form asks before it saves: it would newly miss over a quarter, or all.
func (r Rows) MissesMany() bool {
	return ExceedsQuarter(r.Missed, r.All) || (r.Missed > 0 && r.Missed == r.All)
}
