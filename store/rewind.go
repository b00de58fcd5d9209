package store

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
)

// This file reconstructs what was known about a person's attendance at an earlier time. A fact is entered data, such as
// a leave note or a correction, and an observation is a teacher's mark, such as present. Each version of a fact has the
// sequence number (seq) of the event that stored it.

// Later contains the facts about a person that were saved after the time passed to [ReadTx.Rewind].
type Later struct {
	Entered      []attendance.Fact
	Observations attendance.Observations
}

// Rewind splits a person's facts and check-ins at a time. The first result is the input as of that time, and the second
// contains the facts that were saved since. Rewind uses the times at which a card was read or a teacher saved a form,
// not those at which they reached the server. Schedules and memberships stay as they are now.
//
// For example, a roll call is saved at 07:19 and delivered at 11:00. For a split at 08:49, the first result contains
// its sick note. The second result contains a correction from 09:00, and a note that was approved at 09:00. Changing
// the text or the last day of a note does not change its time.
func (r *ReadTx) Rewind(
	f attendance.EvalInput, to attendance.Millis,
) (then attendance.EvalInput, later Later, _ error) {
	first, err := r.FirstSince(to + 1)
	if err != nil {
		return then, later, err
	}
	isLater := func(fact attendance.Fact) (bool, error) {
		// An edited note keeps the seq of its earlier version in Rank.
		if n, ok := fact.Content.(attendance.Note); ok {
			fact.Seq = cmp.Or(n.Rank, fact.Seq)
		}
		// A fact that the server stored before the split is never later. Facts about many people are not split.
		if fact.Seq < first || !fact.Kind().IsPersonal() {
			return false, nil
		}
		at, err := r.SavedAt(fact)
		return at > to, err
	}

	then = f.CheckInsUntil(to)
	if then.Entered, later.Entered, err = partition(f.Entered, isLater); err != nil {
		return then, later, err
	}
	then.Observations, later.Observations, err = partition(f.Observations, func(o attendance.Observed) (bool, error) {
		return isLater(attendance.Fact{Seq: o.Seq, Content: o.Observation})
	})
	return then, later, err
}

// SavedAt returns when a person saved a version of a fact. For a fact that came with a roll call or a lesson, that is
// when the teacher saved the form, which may be long before the server received it. An observation's own time is used
// if it is later.
func (r *ReadTx) SavedAt(f attendance.Fact) (attendance.Millis, error) {
	e, err := r.DecisionOf(f.Seq)
	if err != nil {
		return 0, err
	}

	o, isObservation := f.Content.(attendance.Observation)
	source, _ := e.Detail.(attendance.Fact)
	// o.At is 0 unless f is an observation.
	if call, ok := source.Content.(attendance.RollCall); ok && call.SavedAt != 0 {
		return max(call.SavedAt, o.At), nil
	}
	if l, ok := source.Content.(attendance.Lesson); ok && (isObservation || e.Type == attendance.FactCreated) {
		return max(l.At, o.At), nil
	}
	return e.At, nil
}

// WithoutLessonReports returns the facts without the pending leave requests that lessons created.
func (r *ReadTx) WithoutLessonReports(all []attendance.Fact) ([]attendance.Fact, error) {
	rest, _, err := partition(all, func(f attendance.Fact) (bool, error) {
		if n, _ := f.Content.(attendance.Note); n.State != attendance.Requested || f.Seq < r.meta.FirstSeq {
			return false, nil
		}
		e, err := r.DecisionOf(f.Seq)
		if err != nil {
			return false, err
		}
		source, _ := e.Detail.(attendance.Fact)
		_, isLesson := source.Content.(attendance.Lesson)
		return isLesson, nil
	})
	return rest, err
}

// partition returns the items that fail a test, and those that pass it.
func partition[S ~[]E, E any](all S, test func(E) (bool, error)) (failed, passed S, _ error) {
	for _, item := range all {
		ok, err := test(item)
		if err != nil {
			return nil, nil, err
		}
		if ok {
			passed = append(passed, item)
		} else {
			failed = append(failed, item)
		}
	}
	return failed, passed, nil
}
