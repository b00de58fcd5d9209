package fsm

import "github.com/hadir-school/hadir/attendance"

// shiftLesson moves a lesson that was saved on the wrong day, as it is now and with its hours. If it has replaced one
// of that day, that one is restored.
func (a *applier) shiftLesson(x misdated) error {
	f, ok, err := found(a.Fact(attendance.LessonFact, x.ID))
	if err != nil || !ok {
		return err
	}
	wrong, _ := f.Content.(attendance.Lesson)
	l := wrong
	l.Day, l.At = x.move(l.Day), x.at
	if l.Day == wrong.Day || x.event.Type == attendance.FactUpdated && f.Seq > x.shift.Last {
		return nil
	}
	reason, otherID, err := a.findRoom(f.ID, l.Slot)
	if err != nil || reason == attendance.TooMany {
		return err
	}
	other, err := a.Fact(attendance.LessonFact, otherID)
	if err != nil {
		return err
	}
	before, hasReplaced, err := a.versionBefore(x)
	if err != nil {
		return err
	}

	isOwn := func(o attendance.Observed) bool { return o.LessonID == f.ID }
	if err := a.deleteObservations(l.Pupils(), wrong.Days().Widen(1), isOwn); err != nil {
		return err
	}
	isEnteredAgain := reason == attendance.LessonExists && !x.isPending(other.Seq)
	if old, _ := before.Content.(attendance.Lesson); hasReplaced {
		if err := a.saveLesson(attendance.FactUpdated, f.ID, old); err != nil || isEnteredAgain {
			return err
		}
		id, err := a.NewFactID(attendance.LessonFact)
		if err != nil {
			return err
		}
		return a.saveLesson(attendance.FactCreated, id, l)
	}
	if isEnteredAgain {
		return a.dropFact(f)
	}
	return a.saveLesson(attendance.FactUpdated, f.ID, l)
}

// saveLesson stores a lesson with an observation for each of its rows.
func (a *applier) saveLesson(typ attendance.EventType, id uint64, l attendance.Lesson) error {
	for _, user := range l.Pupils() {
		o, ok, err := a.observeLesson(id, l, user, l.At)
		if err != nil {
			return err
		}
		if !ok {
			continue
		}
		if err := a.addObservation(0, o); err != nil {
			return err
		}
	}
	_, err := a.saveFact(typ, attendance.Fact{ID: id, Content: l})
	return err
}

// observeLesson returns the row of a user in a lesson that is saved at a time. ok is false if that shows nothing about
// the user's session.
func (a *applier) observeLesson(
	id uint64, l attendance.Lesson, user uint64, at attendance.Millis,
) (o attendance.Observation, ok bool, _ error) {
	f, err := a.scheduleOn(user, l.Day)
	if err != nil {
		return o, false, err
	}
	look, isDuring := f.LookAtLesson(l.Slot, at)
	o = look.Observation(user, l.GroupID, l.Listed(user))
	o.LessonID = id
	return o, isDuring && (o.IsTick() || o.Saw == attendance.Absent && l.HasPeriods), nil
}

// shiftLessonObservation moves the observation of a lesson within its day. Otherwise shiftLesson replaces it.
func (a *applier) shiftLessonObservation(x misdated, o attendance.Observation) error {
	_, isStored, err := found(a.Fact(attendance.ObservationFact, x.ID))
	if err != nil || !isStored || x.wrong != x.right {
		return err
	}
	f, ok, err := found(a.Fact(attendance.LessonFact, o.LessonID))
	if err != nil || !ok {
		return err
	}

	l, _ := f.Content.(attendance.Lesson)
	right, isDuring, err := a.observeLesson(f.ID, l, o.UserID, x.at)
	if err != nil {
		return err
	}
	o.At = x.at
	if isDuring {
		o.At, o.Afterwards = right.At, right.Afterwards
	}
	return a.changeObservation(attendance.FactUpdated, attendance.Fact{ID: x.ID, Content: o})
}
