package lessons

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
)

// A stored lesson lists its pupils only as present, late or missing. This file computes what a missing pupil's absence
// means, the mark: sick if the pupil has sick leave, or skipped if the pupil checked in at the gate that morning. The
// inputs are the pupil's facts of that day: hours, check-ins and leave.

// Mark is the mark of a pupil in a lesson.
type Mark struct {
	UserID uint64
	attendance.LessonMark
}

// Marked is a stored lesson with its marks.
type Marked struct {
	ID, Seq uint64
	attendance.Lesson
	Marks []Mark // ascending by user id
}

// Fact returns the lesson as it is stored.
func (m Marked) Fact() attendance.Fact {
	return attendance.Fact{ID: m.ID, Seq: m.Seq, Content: m.Lesson}
}

func unmarked(f attendance.Fact) Marked {
	l, _ := f.Content.(attendance.Lesson)
	return Marked{ID: f.ID, Seq: f.Seq, Lesson: l}
}

// Counted returns the marks that count in a total, by the id of their lesson. If two teachers list a pupil at the same
// time, only one of the marks counts; see [register.CountOnce].
func Counted(all []Marked) map[uint64][]Mark {
	type pupilDay struct {
		user uint64
		day  attendance.Day
	}
	byPupil := make(map[pupilDay][]register.InLesson)
	for i, m := range all {
		for _, mark := range m.Marks {
			key := pupilDay{mark.UserID, m.Day}
			x := register.InLesson{ID: m.ID, Lesson: &all[i].Lesson, Mark: mark.LessonMark}
			byPupil[key] = append(byPupil[key], x)
		}
	}

	counted := make(map[uint64][]Mark)
	for key, marks := range byPupil {
		for _, x := range register.CountOnce(marks) {
			counted[x.ID] = append(counted[x.ID], Mark{key.user, x.Mark})
		}
	}
	return counted
}

// Marker computes lesson marks, and checks no permissions. It reads the facts of missing pupils only, and caches one
// day's facts, so it is fastest for lessons in date order. It is valid as long as its transaction.
type Marker struct {
	tx       *store.ReadTx
	turnouts *store.Turnouts // decides whether a pupil without a check-in is absent or unknown
	expects  bool            // also read whether check-ins were remote, which attendance.EvalInput.Expect needs

	day      attendance.Day
	register *store.Register  // reads the facts of day
	pupils   map[uint64]pupil // the users who were read for day
}

// pupil is a user with the facts of one day.
type pupil struct {
	attendance.User
	facts attendance.EvalInput
}

// NewMarker returns a marker for the lessons of some days. It also works for other days, but more slowly.
func NewMarker(s *access.Scope, days attendance.DayRange) *Marker {
	return &Marker{tx: unchecked.Tx(s), turnouts: unchecked.Tx(s).Turnouts(days, s.Now())}
}

// daysOf returns the days from the first to the last of some lessons, which are in the order of a list.
func daysOf(all []Marked) attendance.DayRange {
	if len(all) == 0 {
		return attendance.DayRange{}
	}
	return attendance.DayRange{Since: all[0].Day, Until: all[len(all)-1].Day + 1}
}

// Marks returns the marks of some users in a lesson, in their order.
func (m *Marker) Marks(l attendance.Lesson, users []uint64) ([]Mark, error) {
	others, err := m.attended(l, users)
	if err != nil {
		return nil, err
	}

	marks := make([]Mark, len(users))
	for i, id := range users {
		marks[i] = Mark{id, attendance.LessonMark{Code: l.Listed(id)}}
		if marks[i].Code != attendance.Absent {
			continue
		}
		if marks[i].LessonMark, err = m.evaluate(m.pupils[id], l, others); err != nil {
			return nil, err
		}
	}
	return marks, nil
}

// skipped returns the marks of the pupils who have certainly skipped a lesson. The day's other lessons can only excuse
// a skip or, in a month of an earlier edition, confirm it. So it reads them only for a pupil who otherwise counts as
// having skipped.
func (m *Marker) skipped(l attendance.Lesson) (all []Mark, _ error) {
	for _, id := range l.Missing {
		p, err := m.read(id, l.Day)
		if err != nil {
			return nil, err
		}
		if attendance.EvaluateLesson(p.facts, id, l, nil).Code != attendance.Skipped {
			continue
		}

		marks, err := m.Marks(l, []uint64{id})
		if err != nil {
			return nil, err
		}
		if marks[0].HasSkipped() {
			all = append(all, marks[0])
		}
	}
	return all, nil
}

// attended loads the given users who are missing in a lesson, and returns the day's other lessons that marked one of
// them present or late.
func (m *Marker) attended(l attendance.Lesson, users []uint64) ([]attendance.Lesson, error) {
	missing := slices.DeleteFunc(slices.Clone(l.Missing), func(id uint64) bool { return !slices.Contains(users, id) })
	if len(missing) == 0 {
		return nil, nil
	}
	for _, id := range missing {
		if _, err := m.read(id, l.Day); err != nil {
			return nil, err
		}
	}

	others, err := m.tx.LessonsAttended(l.Day, missing)
	if err != nil {
		return nil, err
	}
	// Omit the stored version of l itself. A draft passes l with all pupils missing.
	return slices.DeleteFunc(others, func(other attendance.Lesson) bool { return other.Slot == l.Slot }), nil
}

// read returns a user with the facts of a day.
func (m *Marker) read(user uint64, day attendance.Day) (p pupil, err error) {
	if m.register == nil || m.day != day {
		if m.register, err = m.tx.Register(day.Only()); err != nil {
			return p, err
		}
		// Unless expects is set, read only what attendance codes need.
		m.register.CodesOnly = !m.expects
		m.day, m.pupils = day, make(map[uint64]pupil)
	}

	p, isKept := m.pupils[user]
	if isKept {
		return p, nil
	}
	if p.User, p.facts, err = m.register.Read(user); err == nil {
		m.pupils[user] = p
	}
	return p, err
}

// evaluate computes the mark of a missing pupil. An absence is unsure while the pupil's attendance code for the session
// is unknown. For example, on a day without check-ins, a pupil who is missing at a prayer may well be at school.
func (m *Marker) evaluate(p pupil, l attendance.Lesson, others []attendance.Lesson) (attendance.LessonMark, error) {
	mark := attendance.EvaluateLesson(p.facts, p.ID, l, others)
	if _, isDuring := p.facts.SchoolSessionOf(l); mark.Code != attendance.Absent || mark.Unsure || !isDuring {
		return mark, nil
	}

	ofDay, err := m.sessionMark(p, l.Slot)
	if err != nil {
		return attendance.LessonMark{}, err
	}
	mark.Unsure = ofDay.Code == attendance.Unknown
	return mark, nil
}

// sessionMark returns a pupil's attendance in the session of a lesson's time slot. It is zero on a day on which the
// pupil is in no group.
func (m *Marker) sessionMark(p pupil, slot attendance.Slot) (attendance.Mark, error) {
	session, _ := p.facts.SessionOf(slot)
	v, err := m.turnouts.Evaluate(p.User, p.facts, session.Day)
	if err != nil || len(v.Marks) == 0 {
		return attendance.Mark{}, err
	}
	// Sessions count from 1. For the number 0, the day's first mark applies.
	return v.Marks[max(session.Number, 1)-1], nil
}
