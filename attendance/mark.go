package attendance

import (
	"cmp"
	"slices"
)

// This file computes the [Mark] of a session from the person's steps (see sequence.go), corrections, leave and
// teachers' marks. The switch in judge.mark is the order of precedence among them.

// stay summarizes a person's steps in one session. A Sighting is zero if there is no such step.
type stay struct {
	in, out  Sighting // the first arrival, and the departure unless the person has returned
	gone     Sighting // like out, but a return after the session's end does not clear it
	firstSeq uint64   // lowest seq among the arrivals
}

func (s stay) mark(code Code) Mark {
	m := Mark{Code: code, ArrivedAt: s.in.At, LeftAt: s.out.At}
	m.Remote = RemoteTimes{In: s.in.Remoteness, Out: s.out.Remoteness}
	if s.in.Offline || s.out.Offline {
		m.Flags = Offline
	}
	return m
}

// marks returns the mark of each session of the day, counting only the check-ins in seen.
func (j *judge) marks(seen []Sighting) []Mark {
	var buffer [usualSteps]step
	steps := j.sequence(seen, buffer[:0])
	if len(j.today) == 0 {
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

// visit returns the stay on a day without school.
func visit(steps []step) (s stay) {
	for _, x := range steps {
		switch {
		case x.minute < 0 || x.minute >= DayMinutes || x.corrected != 0:
		case x.Kind == Out:
			s.out = x.Sighting
		default:
			s = stay{in: cmp.Or(s.in, x.Sighting)}
		}
	}
	return s
}

// stay returns the stay for session i, with the corrected times applied.
func (j *judge) stay(i int, steps []step) (s stay) {
	returned := false
	for _, x := range steps {
		switch {
		case !x.of.has(i):
		case x.Kind == Out && returned:
			s.out = x.Sighting
		case x.Kind == Out:
			s.out, s.gone = x.Sighting, x.Sighting
		case !j.arrives(x, i):
			s.out, returned = Sighting{}, true
		case s.in.At == 0:
			s, returned = stay{in: x.Sighting, firstSeq: x.Seq}, false
		default:
			s, returned = stay{in: s.in, firstSeq: min(s.firstSeq, x.Seq)}, false
		}
	}

	fix := &j.near[i].fix
	if fix.in.Set {
		s.in = j.correctedSighting(i, In, fix.in)
	}
	if fix.out.Set && fix.out.final {
		s.out = j.correctedSighting(i, Out, fix.out)
		s.gone = s.out
	}
	return s
}

func (j *judge) correctedSighting(i int, kind Kind, t correctedTime) Sighting {
	if !t.isTime() {
		return Sighting{}
	}
	return j.correctedStep(i, kind, t).Sighting
}

// mark returns the mark of session i, which must belong to j.day.
func (j *judge) mark(i int, steps []step) Mark {
	h, fix := &j.near[i].Hours, &j.near[i].fix
	s := j.stay(i, steps)
	m := s.mark(0)
	m.Remote.IsUnconfirmed = m.Remote.In != 0 && !j.isConfirmed(i, m.Remote.In, steps)
	leave := j.leave(i - j.first)
	m.Leave = leave.Between(h.Start, h.End)
	if m.Leave != 0 {
		m.Flags |= OnLeave
	}

	// The first sighting decides between present and late. A teacher's mark yields no minutes of lateness, because the
	// person may have arrived long before it.
	var late Minute
	var isLate bool
	tick := j.firstTick(i, &leave)
	if tick.At != 0 && (m.ArrivedAt == 0 || (tick.At <= m.ArrivedAt && fix.Code != Late)) {
		isLate = j.isLateTick(i, &leave, tick)
	} else if m.ArrivedAt != 0 {
		late = j.minutesLate(&leave, m.ArrivedAt)
		isLate = late > h.Tolerance
	}

	// Official travel is a day of work. The code stays OnDuty even if the teacher returns and checks in at 13:00.
	travels := leave.excusesAll && leave.Excuse.Reason == OfficialTravel
	switch {
	case j.isSentHome(&leave, fix, m.ArrivedAt):
		m.Code, m.Flags = leave.home.code, m.Flags&^OnLeave|WasSentHome
	case fix.Code != 0:
		m.Code = fix.Code
	case isLate:
		m.Code = Late
	case (m.ArrivedAt != 0 || tick.At != 0) && !travels:
		m.Code = Present
	case leave.Excuse.Code != 0:
		m.Code = leave.Excuse.Code
	case j.Classless.Overlaps(j.day.Only()):
		m.Code = NoSchool
	case j.asOf < j.Zone.At(j.day, leave.AbsentFrom()):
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

	// CameAlthoughExcused flags a person who arrived despite a note for the whole session. There is no conflict if the
	// note was entered after the arrival, or if the person left early: the note then explains the rest of the session.
	early := j.minutesEarly(&leave, s)
	cameAnyway := fix.Code == 0 && m.ArrivedAt != 0 && m.Flags&WasSentHome == 0
	if cameAnyway && leave.hasWhole && leave.wholeRank <= s.firstSeq && early == 0 {
		m.Flags |= CameAlthoughExcused
	}
	if !m.Code.IsAttending() {
		return m
	}

	if early != 0 && !leave.excusesAll {
		m.LeftEarly, m.Flags = early, m.Flags|LeftEarly
	}
	m.NotInClassAt = j.notInClassAt(i, m, &leave, steps)
	if m.NotInClassAt != 0 {
		m.Flags |= NotInClass
	}
	isStillIn := fix.Code == 0 && m.ArrivedAt != 0 && m.LeftAt == 0
	if isStillIn && !leave.reachesEnd() && j.minute(j.asOf) > h.End+h.Closes {
		m.Flags |= NoCheckOut
	}
	return m
}

// minutesEarly returns how many minutes before the session's end the person left, not counting minutes of leave. It
// returns 0 within the EarlyTolerance, and for a departure before the start without an arrival.
func (j *judge) minutesEarly(leave *Leave, s stay) Minute {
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

// leave returns the leave in the session j.today[i]. Unlike in most methods, i is not an index into j.near.
func (j *judge) leave(i int) Leave { return j.Leave(DatedSession{j.day, uint8(i + 1), j.today[i]}) }
