package attendance

import (
	"cmp"
	"slices"
)

// A teacher only reports that a pupil is missing from a lesson. This file finds out why: the pupil may be sick, absent
// all day, or at school and skipping the lesson.
//
// Its attendance code is the result at the gate, such as Present. A note is an entry for leave, and a correction is a
// change by staff. An evaluator, j, computes one person's codes for one day, and j.near[i] is session i.

// LessonMark is the result for one pupil in one lesson.
type LessonMark struct {
	Code Code // Present, Late, Sick, Excused, OnDuty, Skipped or Absent; 0 for a pupil who is not part of the lesson

	// Unsure is set if the choice between Skipped and Absent is uncertain: the teacher marked the pupil missing, but it
	// is unclear whether the pupil was at school, or has leave.
	Unsure bool
}

// HasSkipped reports whether the pupil has certainly skipped the lesson.
func (m LessonMark) HasSkipped() bool { return m.Code == Skipped && !m.Unsure }

// walk is the time that a pupil may need to walk from the gate to the classroom.
const walk Millis = 10 * 60_000

// EvaluateLesson computes a pupil's attendance in a lesson. f must cover the day of the lesson, and others contains
// that day's lessons in which the pupil was marked present or late. The first matching rule applies:
//
//   - A pupil whom the lesson does not list has no code.
//   - A pupil who was marked present or late, in this lesson or in one that overlaps at least half of it, gets that
//     code.
//   - A correction to Sick, Excused or OnDuty sets the code. So does leave that covers at least half of the lesson, or
//     the time at which the teacher took attendance.
//   - A pupil who was at school by the lesson's start plus the tolerance, and before the teacher took attendance, has
//     Skipped.
//   - Any other pupil gets the session's code if that is Sick, Excused or OnDuty, and Absent otherwise.
//
// For a lesson from 08:45 to 10:15, a missing pupil who arrived at 06:55 has skipped it, and one who arrived at 09:30
// is absent. EvaluateLesson ignores the rest of the class, so the caller must set Unsure if the session's code is
// Unknown.
func EvaluateLesson(f EvalInput, user uint64, l Lesson, others []Lesson) LessonMark {
	if code := l.Listed(user); code != Absent {
		return LessonMark{Code: code}
	}
	if code := seenElsewhere(user, l.Slot, others); code != 0 {
		return LessonMark{Code: code}
	}

	session, isDuring := f.SchoolSessionOf(l)
	x := f.missed(l, session)
	x.user, x.others = user, others
	if session.Number == 0 {
		// The pupil has no school on that day, so only leave can explain the absence.
		return LessonMark{Code: cmp.Or(x.excuse(&f, session, Approved), Absent)}
	}

	j, i := newSessionEvaluator(&f, session)
	seen, _ := j.admitClaims(nil)
	mark := j.lessonMark(i, x, seen, isDuring)
	// A claim is an offline check-in from a phone. The result is unsure if accepting all claims would change it.
	if len(f.Claims) > 0 && j.lessonMark(i, x, j.withClaims(), isDuring).Code != mark.Code {
		mark.Unsure = mark.Code == Skipped || mark.Code == Absent
	}
	return mark
}

// missedLesson is a lesson in which a pupil is marked absent.
type missedLesson struct {
	Lesson
	user   uint64
	others []Lesson
	hours  interval // counted from the midnight that begins the day of the session
	looked Millis   // when the teacher took attendance; see lookedAt
}

// missed returns a lesson of session s as the person has missed it.
func (f *EvalInput) missed(l Lesson, s DatedSession) missedLesson {
	return missedLesson{Lesson: l, hours: l.within(s.Day), looked: f.lookedAt(l, s)}
}

// RequestedFor returns the code of the pending request that would excuse the person from a lesson, or 0. It also
// reports whether that lesson has made the request.
func (f *EvalInput) RequestedFor(l Lesson) (code Code, isOwn bool) {
	for _, fact := range f.Entered {
		if n, ok := fact.Content.(Note); ok && l.HasRequested(n) {
			return n.Code, true
		}
	}
	session, _ := f.SessionOf(l.Slot)
	return f.missed(l, session).excuse(f, session, Requested), false
}

// lookedAt returns when the teacher last marked the person absent in a lesson. For an entry from paper, that is the
// lesson's end.
func (f *EvalInput) lookedAt(l Lesson, s DatedSession) Millis {
	at, end := l.At, f.Zone.At(l.Day, l.Until)
	for _, o := range f.Observations.In(s.Day, s.Number) {
		// Consider the absent marks from lessons up to this lesson's end. A mark from paper is dated exactly at the
		// end.
		if o.Saw == Absent && o.LessonID != 0 && (o.At < end || (o.At == end && o.Afterwards)) {
			at = max(at, o.At)
		}
	}
	return min(at, end)
}

// lessonMark applies the last three rules of [EvaluateLesson] for session i, counting only the check-ins in seen.
// isDuring is whether the lesson overlaps that session.
func (j *evaluator) lessonMark(i int, x missedLesson, seen []Sighting, isDuring bool) LessonMark {
	s, fix := j.dated(i), &j.near[i].fix
	// Staff have corrected the code to Sick, Excused or OnDuty.
	if Sick <= fix.Code && fix.Code <= OnDuty {
		return LessonMark{Code: fix.Code}
	}
	if code := x.excuse(j.EvalInput, s, Approved); code != 0 {
		return LessonMark{Code: code}
	}

	m, leave := j.mark(i, j.sequence(seen, nil)), j.Leave(s)
	// first is when the pupil was first seen, at the gate or by a teacher. inRoom is when the pupil could have been in
	// the classroom: a pupil who checks in at 08:40 may need until 08:50.
	first := j.firstSeen(i, &leave, m.ArrivedAt)
	inRoom := first
	if first != 0 && first == m.ArrivedAt {
		inRoom += walk
	}
	wasThere := first != 0 && j.minute(first) <= x.hours.from+s.Tolerance && inRoom <= x.looked
	if first == 0 && fix.Code == Present { // A correction to Present counts from the session's start.
		wasThere = true
	}

	switch {
	case isDuring && wasThere && fix.Code <= Late:
		// The pupil was at school, and the code is not corrected to Absent. Skipping is certain unless a request for
		// leave awaits a decision. Earlier editions also need a check-in, or "present" or "late" in two forms.
		isSure := j.Edition(x.Day) >= EvidenceEdition || m.ArrivedAt != 0 || j.countTicks(i, x) > 1
		return LessonMark{Code: Skipped, Unsure: !isSure || x.excuse(j.EvalInput, s, Requested) != 0}
	case Sick <= m.Code && m.Code <= OnDuty:
		// The session's code is Sick, Excused or OnDuty.
		return LessonMark{Code: m.Code}
	}
	return LessonMark{Code: Absent}
}

// countTicks returns the number of roll calls and lessons that marked the pupil present or late. A corrected code
// counts as the roll call. countTicks reads the lessons' lists, because earlier releases stored no observation
// for a mark that repeated another.
func (j *evaluator) countTicks(i int, x missedLesson) (n int) {
	isInRoll := func(o Observed) bool { return o.IsTick() && o.LessonID == 0 }
	if j.near[i].fix.Code != 0 || slices.ContainsFunc(j.observed(i), isInRoll) {
		n++
	}
	for _, other := range x.others {
		if listed := other.Listed(x.user); other.Day == x.Day && listed.IsAttending() {
			n++
		}
	}
	return n
}

// excuse returns the attendance code of the notes in the given state that cover half of the lesson, or the moment at
// which the teacher looked. Otherwise it returns 0.
func (x missedLesson) excuse(f *EvalInput, s DatedSession, state NoteState) Code {
	notes := f.notesOf(s, state)
	if len(notes) == 0 {
		return 0
	}

	if coversHalf(notes, x.hours) {
		return covering(notes, x.hours).Code
	}

	// at is the minute in which the teacher took attendance, but not before the lesson's start.
	day, minute := f.Zone.Day(x.looked)
	at := max(Minute(day-s.Day)*DayMinutes+Minute(minute), x.hours.from)
	if n := covering(notes, interval{at, at + 1}); n != nil && at < x.hours.until {
		return n.Code
	}
	return 0
}

// coversHalf reports whether some notes together cover at least half of a lesson's hours.
func coversHalf(notes []excusal, hours interval) bool {
	var leave Leave
	for _, n := range notes {
		leave.parts = append(leave.parts, n.hours)
	}
	leave.parts = merged(leave.parts)
	return hours.isHalfCovered(leave.Between(hours.from, hours.until))
}

// covering returns the first note that overlaps hours, or nil.
func covering(notes []excusal, hours interval) *excusal {
	for i := range notes {
		if notes[i].hours.overlaps(hours) {
			return &notes[i]
		}
	}
	return nil
}

// seenElsewhere returns Present or Late if a lesson that covers half of s marks the user so, and 0 otherwise. A prayer
// during the break of a double period therefore does not count.
func seenElsewhere(user uint64, s Slot, others []Lesson) (code Code) {
	for _, other := range others {
		shared := min(other.Until, s.Until) - max(other.From, s.From)
		if other.Day != s.Day || !s.within(s.Day).isHalfCovered(shared) {
			continue
		}
		if listed := other.Listed(user); listed == Present || (listed == Late && code == 0) {
			code = listed
		}
	}
	return code
}

func (a interval) isHalfCovered(by Minute) bool { return 2*by >= a.until-a.from }

// within returns the minutes of the slot, counted from the midnight that begins a day.
func (s Slot) within(day Day) interval {
	midnight := Minute(s.Day-day) * DayMinutes
	return interval{midnight + s.From, midnight + s.Until}
}

func (a interval) overlaps(b interval) bool { return a.from < b.until && b.from < a.until }

// SessionOf returns the person's session that overlaps s the most, and reports whether any session overlaps it. For
// example, a slot on Tuesday from 01:00 to 02:00 belongs to Monday's night session.
//
// For a slot outside all sessions, such as a prayer at 18:00, it returns the day's last session that has started, or
// else the first. On a day without sessions, only the result's Day is set.
func (f *EvalInput) SessionOf(s Slot) (session DatedSession, isDuring bool) {
	session.Day = s.Day
	var most Minute
	for day := s.Day - 1; day <= s.Day; day++ {
		if !f.IsMember(day) {
			continue
		}
		for i, h := range f.Sessions(day) {
			hours := s.within(day)
			shared := min(h.End, hours.until) - max(h.Start, hours.from)
			// As long as no session overlaps the slot, take the day's first session, and then each that has started.
			isNearest := most == 0 && day == s.Day && (i == 0 || h.Start <= hours.from)
			if shared > most || isNearest {
				session, most = DatedSession{day, uint8(i + 1), h}, max(shared, 0)
			}
		}
	}
	return session, most > 0
}

// notesOf returns the leave notes in the given state that apply to a session, sorted by precedence. Unlike excusals, it
// includes notes whose hours lie outside the session, and notes for a day without school. It omits notes with the code
// Late, which only explain a late arrival.
func (f *EvalInput) notesOf(s DatedSession, state NoteState) (all []excusal) {
	for _, fact := range slices.Backward(f.Entered) {
		n, ok := fact.Content.(Note)
		if !ok || n.State != state || n.Code == Late {
			continue
		}

		if s.Number == 0 {
			n, ok = n.In(DatedSession{Day: s.Day, Hours: Hours{End: DayMinutes}})
		} else {
			n, ok = f.NoteOn(n, s.Day, s.Number)
		}
		if ok {
			n.Rank = n.Precedence(fact.Seq)
			all = append(all, excusal{n, n.hours()})
		}
	}
	slices.SortStableFunc(all, byPrecedence)
	return all
}
