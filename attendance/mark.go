package attendance

import (
	"cmp"
	"slices"
)

// stay is what a sequence says about one session. Sightings are zero for none.
type stay struct {
	in, out  Sighting // the first arrival, and the departure unless the person has returned
	gone     Sighting // the departure, without regard to a return after the end
	firstSeq uint64   // the lowest of its arrivals
}

func (s stay) mark(code Code) Mark {
	m := Mark{Code: code, ArrivedAt: s.in.At, LeftAt: s.out.At}
	if s.in.Offline || s.out.Offline {
		m.Flags = Offline
	}
	return m
}

// marks returns the marks of the day if exactly these sightings count.
func (j *judge) marks(seen []Sighting) []Mark {
	var buffer [usualSteps]step
	steps := j.sequence(seen, buffer[:0])
	if len(j.today) == 0 {
		return []Mark{visit(steps).mark(NoSchool)}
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

// stay returns the stay for a session.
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

// mark returns the mark of a session of the day.
func (j *judge) mark(i int, steps []step) Mark {
	h, fix, number := j.near[i].Hours, &j.near[i].fix, uint8(i-j.first+1)
	s := j.stay(i, steps)
	m := s.mark(fix.Code)
	excuse, excusedSeq := j.excuse(number)
	late := j.minute(m.ArrivedAt) - h.Start
	switch {
	case fix.Code != 0:
	case m.ArrivedAt != 0 && late > h.Tolerance:
		m.Code = Late
	case m.ArrivedAt != 0:
		m.Code = Present
	case excuse != 0:
		m.Code = excuse
	case j.asOf < j.Zone.At(j.day, h.AbsentFrom):
		m.Code = NotYet
	default:
		m.Code = Absent
	}
	if m.Code == Late && m.ArrivedAt != 0 {
		m.Late = max(late, 0)
	}
	if fix.exists {
		m.Flags |= Corrected
	}
	if m.Code != Present && m.Code != Late {
		return m
	}

	j.flagEarly(&m, h, s)
	j.flagRollCall(&m, i, steps)
	if fix.Code == 0 && m.LeftAt == 0 && j.minute(j.asOf) > h.End+h.Closes {
		m.Flags |= NoCheckOut
	}
	// A note that follows the arrival, or a person who goes home early, explains the rest of the session.
	if fix.Code == 0 && excuse != 0 && excusedSeq <= s.firstSeq && m.LeftEarly == 0 {
		m.Flags |= CameAlthoughExcused
	}
	return m
}

// flagEarly flags a person who had come, and was gone before the end.
func (j *judge) flagEarly(m *Mark, h Hours, s stay) {
	if s.gone.At == 0 {
		return
	}
	if at := j.minute(s.gone.At); h.End-at > h.EarlyTolerance && (s.in.At != 0 || at >= h.Start) {
		m.LeftEarly = h.End - at
		m.Flags |= LeftEarly
	}
}

// flagRollCall flags a person who was at school, and missing at a roll call.
func (j *judge) flagRollCall(m *Mark, i int, steps []step) {
	for _, r := range j.Missed {
		if r.Day != j.day || int(r.Session) != i-j.first+1 || r.At < m.ArrivedAt {
			continue
		}
		atSchool := m.Code == Present || m.ArrivedAt != 0 // without a time, a late one may have come after it
		for _, x := range slices.Backward(steps) {
			if x.of.has(i) && x.At <= r.At {
				atSchool = atSchool && x.Kind == In
				break
			}
		}
		if atSchool {
			m.Flags |= NotInClass
			m.NotInClassAt = max(m.NotInClassAt, r.At)
		}
	}
}

// excuse returns the code of the latest approved note about a session, or 0, and the seq of the earliest.
func (j *judge) excuse(number uint8) (code Code, firstSeq uint64) {
	for _, fact := range j.Entered {
		if n, ok := fact.Content.(Note); ok && n.excuses() && n.Covers(j.day, number) {
			if code == 0 {
				firstSeq = fact.Seq
			}
			code = n.Code
		}
	}
	return code, firstSeq
}
