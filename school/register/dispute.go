package register

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Two teachers may take the same roll call, each without seeing the other's answers. An answer on a blank row therefore
// never replaces a colleague's opposite mark, which this file calls a rival. Both are stored, whichever reaches the
// server first, and they form an [attendance.Dispute]. The next answer from a form that shows the row ends it.
//
// For example, a teacher marks Eko absent at 07:22 on an offline phone, and the front desk presses "all are present" at
// 07:40. Eko is late, and both are asked about him.

// withoutRivals returns the row as if the rivals of a change had not reached the server yet. An earlier mark is a rival
// if the change was made on a blank row, and a later mark if that mark was.
func (r RollCall) withoutRivals(s *access.Scope, row Row, c Change) (_ Row, err error) {
	isThere := c.Answer.isThere() || c.Answer == Came
	later := slices.DeleteFunc(row.laterAnswers(r.Group.ID), func(o attendance.Observed) bool {
		return !o.Yields.IsBlind()
	})
	if row.laterRivals, err = oppositeMarks(s, later, isThere); err != nil {
		return Row{}, err
	}
	row.later.Observations = without(row.later.Observations, row.laterRivals)
	if !row.wasBlank {
		return row, nil
	}

	if row.earlierRivals, err = oppositeMarks(s, row.own, isThere); err != nil || len(row.earlierRivals) == 0 {
		return row, err
	}
	p := row.person
	p.Facts.Observations = without(p.Facts.Observations, row.earlierRivals)
	return r.reread(s, row, p)
}

// oppositeMarks returns the marks of other teachers that disagree with isThere about whether the member is in the room.
func oppositeMarks(s *access.Scope, marks attendance.Observations, isThere bool) (attendance.Observations, error) {
	var all attendance.Observations
	for _, o := range marks {
		if o.IsTick() == isThere {
			continue
		}
		isCallers, err := isByCaller(s, o)
		if err != nil {
			return nil, err
		}
		if !isCallers {
			all = append(all, o)
		}
	}
	return all, nil
}

// isByCaller reports whether the caller has stored an observation. It is false if the event has been pruned.
func isByCaller(s *access.Scope, o attendance.Observed) (bool, error) {
	e, err := unchecked.Tx(s).Event(o.Seq)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return e.Principal == attendance.Principal{Kind: attendance.UserPrincipal, ID: s.Viewer.ID}, err
}

func without(all, some attendance.Observations) attendance.Observations {
	return slices.DeleteFunc(slices.Clone(all), func(o attendance.Observed) bool { return slices.Contains(some, o) })
}

// hasChosenMark reports whether a teacher has chosen one of the marks for this member alone, with a reason if it is an
// absent mark.
func hasChosenMark(marks attendance.Observations) bool {
	return slices.ContainsFunc(marks, func(o attendance.Observed) bool {
		return o.Yields.Rule() == attendance.YieldsToNothing
	})
}

// DisputedAnswers returns the two answers of a row for which IsDisputed is set, the earlier one first.
func (s Row) DisputedAnswers(tx structure.Reader) ([]Source, error) {
	d, _ := s.person.Facts.Dispute(s.Session, s.Mark)
	seen := Answer(d.Tick.Saw.String())
	tick, err := ReadSource(tx, attendance.Fact{Seq: d.Tick.Seq, Content: d.Tick.Observation}, seen)
	if err != nil {
		return nil, err
	}
	miss, err := ReadSource(tx, attendance.Fact{Seq: d.Miss.Seq, Content: d.Miss.Observation}, s.disputedAbsence())
	if err != nil {
		return nil, err
	}

	if miss.At < tick.At {
		return []Source{miss, tick}, nil
	}
	return []Source{tick, miss}, nil
}

// Decisions returns the answers that end the dispute about a row. Late fits if both teachers were right.
func (s Row) Decisions() []Answer { return []Answer{Present, Late, s.disputedAbsence()} }

// disputedAbsence returns the answer of the teacher who has not found the member in the room.
func (s Row) disputedAbsence() Answer {
	if s.Excused() {
		return s.Answer
	}
	return Absent
}
