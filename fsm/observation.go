package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// An observation is a teacher's mark for one person in one session (a part of the school day): present, late or absent.
// Roll calls and lessons create observations, and each is stored as a separate fact. A month is closed once its report
// is finalized, and its observations then never change.

// namesUnknownUser reports whether an observation is about a user who does not exist. Users are never deleted.
func (a *applier) namesUnknownUser(x attendance.ObservationChanges) bool {
	return slices.ContainsFunc(x.Added, func(o attendance.Observation) bool { return o.UserID >= a.Meta().NextUser })
}

// changeObservations deletes and adds the observations of a roll call or a lesson, each with its own event. lesson is
// the lesson's id, or 0 for a roll call.
//
// It leaves the days of a closed month unchanged, so a lesson that is entered late changes no attendance code in a
// signed report.
func (a *applier) changeObservations(x attendance.ObservationChanges, lesson uint64) error {
	for _, id := range x.Deleted {
		f, ok, err := found(a.Fact(attendance.ObservationFact, id))
		if err != nil {
			return err
		}
		if !ok {
			continue
		}
		if err := a.changeObservation(attendance.FactDeleted, f); err != nil {
			return err
		}
	}

	for _, o := range x.Added {
		// An "own" observation records that the teacher was at work. It does not belong to the lesson.
		if !o.IsOwn() {
			o.LessonID = lesson
		}
		if err := a.changeObservation(attendance.FactCreated, attendance.Fact{Content: o}); err != nil {
			return err
		}
	}
	return nil
}

// changeObservation creates, changes or deletes an observation, unless its month is closed.
func (a *applier) changeObservation(typ attendance.EventType, f attendance.Fact) error {
	isClosed, err := a.IsClosedFor(f.Subject(), f.Days().Since)
	if err != nil || isClosed {
		return err
	}
	_, err = a.withoutKey().saveFact(typ, f)
	return err
}

// deleteObservations deletes the users' observations on the given days for which selects returns true.
func (a *applier) deleteObservations(
	users []uint64, days attendance.DayRange, selects func(attendance.Observed) bool,
) error {
	var x attendance.ObservationChanges
	for _, user := range users {
		all, err := a.Observations(user, days)
		if err != nil {
			return err
		}
		for _, o := range all {
			if selects(o) {
				x.Deleted = append(x.Deleted, o.ID)
			}
		}
	}
	return a.changeObservations(x, 0)
}
