package attendance

import (
	"cmp"
	"slices"
)

// This file computes a [Mark]: the result for one person in one session, such as "late by 20 minutes". The switch in
// evaluator.mark is the order of precedence among its four inputs:
//
//   - steps are the person's arrivals and departures, in order; see sequence.go. For a step x, x.of is the set of
//     sessions for which x counts. x.corrected is non-zero if x comes from a correction instead of a check-in.
//   - fix contains the corrections that staff have entered for the session: a code, an arrival (fix.in) or a departure
//     (fix.out).
//   - leave is the person's approved leave, such as a sick note; see leave.go.
//   - A tick is a teacher's answer "present" or "late" in a roll call or a lesson; see seen.go.
//
// The examples have a session from 07:00 to 14:15. An arrival is late from 07:11, a person who has not come is absent
// from 08:00, and the session closes at 18:15, when a check-out is overdue.
//
// An evaluator, j, computes one person's marks for one day, and "session i" is j.near[i]. A [Sighting] is a check-in,
// and its Seq is the sequence number of its event.

// stay summarizes a person's steps in one session. A Sighting is zero if there is no such step.
//
// out is the departure that reports show, and gone decides whether the person left early. For a person who leaves at
// 11:00, returns at 15:00 and leaves again at 16:00, out is 16:00 and gone is 11:00.
type stay struct {
	in, out  Sighting // the first arrival, and the departure unless the person has returned
	gone     Sighting // like out, but a return after the session's end does not clear it
	firstSeq uint64   // lowest seq among the arrivals
}

// mark returns a Mark with the given code and the times of the stay.
func (s stay) mark(code Code) Mark {
	m := Mark{Code: code, ArrivedAt: s.in.At, LeftAt: s.out.At}
	m.Remote = RemoteTimes{In: s.in.Remoteness, Out: s.out.Remoteness}
	if s.in.Offline || s.out.Offline {
		m.Flags = Offline
	}
	return m
}

// marks returns the mark of each session of the day, counting only the check-ins in seen.
func (j *evaluator) marks(seen []Sighting) []Mark {
	var buffer [usualSteps]step
	steps := j.sequence(seen, buffer[:0])
	if len(j.today) == 0 {
		// A day without school has a single mark. A remote arrival, such as one over the internet, stays unconfirmed
		// unless a later step of that day proves that the person was at school.
		m := visit(steps).mark(NoSchool)
		m.Remote.IsUnconfirmed = m.Remote.In != 0 && !slices.ContainsFunc(steps, func(x step) bool {
			return x.Refutes(m.Remote.In) && x.At > m.ArrivedAt && x.minute < DayMinutes
		})
		return []Mark{m}
	}
	marks := make([]Mark, len(j.today))
	for i := range marks {
		marks[i] = j.mark(j.first+i, steps)
	}
	return marks
}

// visit returns the stay on a day without school: the first arrival, and the last departure unless an arrival follows
// it.
func visit(steps []step) (s stay) {
	for _, x := range steps {
		switch {
		// Skip the steps of the day before or after. These include every corrected time, because this day has no
		// session to correct.
		case x.minute < 0 || x.minute >= DayMinutes || x.corrected != 0:
		case x.Kind == Out:
			s.out = x.Sighting
		default:
			// An arrival clears the departure. Only the first arrival is kept.
			s = stay{in: cmp.Or(s.in, x.Sighting)}
		}
	}
	return s
}

// stay returns the stay for session i, with the corrected times applied.
func (j *evaluator) stay(i int, steps []step) (s stay) {
	// returned is set once the person has come back after the session's end. A further departure then changes only
	// s.out, so that s.gone keeps the time at which the person left the session.
	returned := false
	for _, x := range steps {
		switch {
		// Skip a step that counts only for other sessions, or for no session.
		case !x.of.has(i):
		case x.Kind == Out && returned:
			s.out = x.Sighting
		case x.Kind == Out:
			// This is an ordinary departure. It replaces any earlier departure.
			s.out, s.gone = x.Sighting, x.Sighting
		case !j.arrives(x, i):
			// The person checks in at 15:00, after the session's end. That is a return to school, but too late to be an
			// arrival for the session, or to undo an early departure.
			s.out, returned = Sighting{}, true
		case s.in.At == 0:
			// This is the first arrival. Any departure before it is dropped.
			s, returned = stay{in: x.Sighting, firstSeq: x.Seq}, false
		default:
			// The person checks in again during the session, for example at 10:00 after leaving at 09:00. The first
			// arrival is kept, and the departure is dropped.
			s, returned = stay{in: s.in, firstSeq: min(s.firstSeq, x.Seq)}, false
		}
	}

	fix := &j.near[i].fix
	// A corrected arrival takes precedence over all check-ins. A correction to "no arrival" clears s.in.
	if fix.in.Set {
		s.in = j.correctedSighting(i, In, fix.in)
	}
	// A corrected departure is normally just one of the steps, so a later return can clear it. A final departure comes
	// from the older, whole form of a [Correction], and holds regardless of later check-ins.
	if fix.out.Set && fix.out.final {
		s.out = j.correctedSighting(i, Out, fix.out)
		s.gone = s.out
	}
	return s
}

// correctedSighting returns a corrected time of session i as a Sighting. It returns zero for a correction to "no
// arrival" or "no departure".
func (j *evaluator) correctedSighting(i int, kind Kind, t correctedTime) Sighting {
	if !t.isTime() {
		return Sighting{}
	}
	return j.correctedStep(i, kind, t).Sighting
}

// mark returns the mark of session i, which must belong to j.day.
func (j *evaluator) mark(i int, steps []step) Mark {
	h, fix := &j.near[i].Hours, &j.near[i].fix
	s := j.stay(i, steps)
	m := s.mark(0)
	m.Remote.IsUnconfirmed = m.Remote.In != 0 && !j.isConfirmed(i, m.Remote.In, steps)
	leave := j.leave(i - j.first)
	m.Leave = leave.Between(h.Start, h.End)
	if m.Leave != 0 {
		m.Flags |= OnLeave
	}

	// The earlier of the tick and the arrival decides between present and late. A pupil who is ticked present at 07:20
	// and checks in at 09:00 is present. A tick yields no minutes of lateness, because the person may have arrived long
	// before it. So if a correction sets the code Late, the arrival is used to count those minutes.
	var late Minute
	var isLate bool
	tick := j.firstTick(i, &leave)
	if tick.At != 0 && (m.ArrivedAt == 0 || (tick.At <= m.ArrivedAt && fix.Code != Late)) {
		isLate = j.isLateTick(i, &leave, tick)
	} else if m.ArrivedAt != 0 {
		late = j.minutesLate(&leave, m.ArrivedAt)
		isLate = late > h.Tolerance
	}

	keepsLeave := j.outlastsArrival(&leave, m.ArrivedAt)
	switch {
	case j.isSentHome(&leave, fix, m.ArrivedAt):
		// The person was sent home, for example ill at 10:00. That note sets the code, despite an arrival at 06:55.
		m.Code, m.Flags = leave.home.code, m.Flags&^OnLeave|WasSentHome
	case j.isExcusedLater(&leave, fix):
		// Staff have corrected the code to Absent, and a letter has arrived since.
		m.Code = leave.Excuse.Code
	case fix.Code != 0:
		// Staff have corrected the code.
		m.Code = fix.Code
	case isLate:
		m.Code = Late
	case (m.ArrivedAt != 0 || tick.At != 0) && !keepsLeave:
		// The person came, and is not late. A check-in takes precedence over leave: a pupil with a sick note for the
		// day who checks in at 06:55 is present.
		m.Code = Present
	case leave.Excuse.Code != 0:
		// Leave excuses the session, and the person stayed away or only paid a visit.
		m.Code = leave.Excuse.Code
	case j.Classless.Overlaps(j.day.Only()):
		// The pupil is in no class on this day, only in clubs, and need not attend.
		m.Code = NoSchool
	case j.asOf < j.Zone.At(j.day, leave.AbsentFrom()):
		// It is not yet 08:00, or the later deadline that leave has set.
		m.Code = NotYet
	default:
		m.Code = Absent
	}
	if m.Code == Late {
		m.Late = max(late, 0)
	}
	if fix.exists {
		m.Flags |= Corrected
	}

	// CameAlthoughExcused flags a person who arrived despite a note for the whole session (leave.hasWhole). There is no
	// conflict if the note was entered after the arrival, or if the person left early: the note then explains the rest
	// of the session.
	//
	// A note's rank is the seq of the event that entered or changed it. So wholeRank <= firstSeq means that the note
	// was stored before the arrival.
	early := j.minutesEarly(&leave, s)
	cameAnyway := fix.Code == 0 && m.ArrivedAt != 0 && m.Flags&WasSentHome == 0 && !j.isShortVisit(&leave, m.ArrivedAt)
	if cameAnyway && leave.hasWhole && leave.wholeRank <= s.firstSeq && early == 0 {
		m.Flags |= CameAlthoughExcused
	}
	if !m.Code.IsAttending() {
		return m
	}

	// The remaining flags apply only to a person who is present or late. A person who is excused from the whole session
	// may leave at any time.
	if early != 0 && !leave.excusesAll {
		m.LeftEarly, m.Flags = early, m.Flags|LeftEarly
	}
	m.NotInClassAt = j.notInClassAt(i, m, &leave, steps)
	if m.NotInClassAt != 0 {
		m.Flags |= NotInClass
	}
	// A person who arrived and has not checked out by 18:15 gets NoCheckOut, unless staff have corrected the code, or
	// leave covers the end of the session.
	isStillIn := fix.Code == 0 && m.ArrivedAt != 0 && m.LeftAt == 0
	if isStillIn && !leave.reachesEnd() && j.minute(j.asOf) > h.End+h.Closes {
		m.Flags |= NoCheckOut
	}
	return m
}

// outlastsArrival reports whether leave sets the attendance code of a person who has come. Official travel does,
// because it is a day of work even if the teacher checks in at 08:00.
func (j *evaluator) outlastsArrival(leave *Leave, arrived Millis) bool {
	return (leave.excusesAll && leave.Excuse.Reason == OfficialTravel) || j.isShortVisit(leave, arrived)
}

// isShortVisit reports whether a person with leave for the whole session has arrived in its second half, from 10:38 on.
// A sick pupil who brings the doctor's letter at 13:40 stays sick.
func (j *evaluator) isShortVisit(leave *Leave, arrived Millis) bool {
	h := &leave.session
	return arrived != 0 && leave.isWhole() && 2*j.minute(arrived) >= h.Start+h.End &&
		j.Edition(j.day) >= EvidenceEdition
}

// isExcusedLater reports whether leave replaces a correction to Absent, because it was entered afterwards. A note for
// many people at once, such as a class trip, says nothing about one person's absence.
func (j *evaluator) isExcusedLater(leave *Leave, fix *Corrections) bool {
	note := &leave.Excuse
	return fix.Code == Absent && note.Rank > fix.codeAfter && !note.Yields && j.Edition(j.day) >= EvidenceEdition
}

// minutesEarly returns how many minutes before the session's end the person left, not counting minutes of leave. It
// returns 0 within the EarlyTolerance, and for a departure before the start without an arrival.
func (j *evaluator) minutesEarly(leave *Leave, s stay) Minute {
	if s.gone.At == 0 {
		return 0
	}
	h, at := &leave.session, j.minute(s.gone.At)
	early := h.End - at - leave.Between(at, h.End)
	if early <= h.EarlyTolerance || (s.in.At == 0 && at < h.Start) {
		return 0
	}
	return early
}

// awaitReturn returns m, the mark of j.today[i], without an early departure while an exit pass is running. With a pass
// from 09:00 to 10:00, a check-out at 09:05 is early only from 10:00 on.
//
// This is no part of evaluator.mark, because whether a claim is harmless must not depend on when it is read.
func (j *evaluator) awaitReturn(i int, m Mark) Mark {
	isRunning := func(x excusal) bool {
		now := j.minute(j.asOf)
		return x.Reason == Permit && x.hours.from <= now && now < x.hours.until && x.hours.until < j.today[i].End
	}
	if m.LeftEarly != 0 && slices.ContainsFunc(j.excusals(j.day, uint8(i+1)), isRunning) {
		m.LeftEarly, m.Flags = 0, m.Flags&^LeftEarly
	}
	return m
}

// leave returns the leave in the session j.today[i]. Unlike in most methods, i is not an index into j.near.
func (j *evaluator) leave(i int) Leave { return j.Leave(DatedSession{j.day, uint8(i + 1), j.today[i]}) }
