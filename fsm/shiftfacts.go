package fsm

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file moves what people have entered for "today" under a wrong clock. The wrong day gets back what it had.

// misdated is a change to a fact that was dated by a wrong clock.
type misdated struct {
	attendance.Fact // as the event has it
	dayShift
	event attendance.Event
	shift attendance.Shift
	at    attendance.Millis // the right time of the event
}

// shiftFact moves the change of a fact, and marks its event as replaced. It leaves a closed month as it is.
func (a *applier) shiftFact(s attendance.Shift, e attendance.Event, f attendance.Fact) error {
	x := misdated{Fact: f, dayShift: a.dayShift(e, s.By), event: e, shift: s, at: min(e.At+s.By, a.Meta().Clock)}
	isClosed, err := a.isClosed(f, x.wrong, x.right)
	if err != nil || isClosed {
		return err
	}

	switch c := f.Content.(type) {
	case attendance.Observation:
		err = a.shiftAtWork(x, c)
	case attendance.RollCall:
		err = a.shiftRoll(x, c)
	case attendance.Lesson:
		err = a.shiftLesson(x, c)
	case attendance.Note:
		err = a.shiftNote(x)
	case attendance.Correction:
		err = a.shiftCorrection(x)
	}
	if err != nil {
		return err
	}
	return a.CloseReview(e.Seq, a.Meta().Seq)
}

// isClosed reports whether the person or the group of a fact has closed the month of one of some days.
func (a *applier) isClosed(f attendance.Fact, days ...attendance.Day) (bool, error) {
	for _, day := range days {
		if isClosed, err := a.IsClosedFor(f.Subject(), day); err != nil || isClosed {
			return isClosed, err
		}
		for _, group := range f.NamedGroups() {
			if closings, err := a.Closings(group, day.Only()); err != nil || len(closings) > 0 {
				return len(closings) > 0, err
			}
		}
	}
	return false, nil
}

// rightLook returns the look, at the correct time, of a roll call that was saved for a session. ok is false if the user
// has no such session. If the clock was wrong by an hour or more, a roll call for the running session moves to the
// session that was really running.
func (a *applier) rightLook(
	x misdated, user uint64, day attendance.Day, number uint8,
) (_ attendance.Look, ok bool, _ error) {
	shown, err := a.Running(user, x.event.At)
	if err != nil {
		return attendance.Look{}, false, err
	}
	f, err := a.scheduleOn(user, x.right)
	if err != nil {
		return attendance.Look{}, false, err
	}

	s := f.Running(x.at)
	if !shown.Is(day, number) || x.shift.By.Abs() < attendance.HourMillis {
		s = numberedSession(&f, x.move(day), number)
	}
	return f.LookAtRoll(s, x.at), s.Number != 0, nil
}

// numberedSession returns a session of a day. Its number is 0 if the day has fewer.
func numberedSession(f *attendance.JudgeInput, day attendance.Day, number uint8) attendance.DatedSession {
	s := attendance.DatedSession{Day: day}
	if all := f.Sessions(day); int(number) <= len(all) {
		s.Number, s.Hours = number, all[number-1]
	}
	return s
}

func (a *applier) scheduleOn(user uint64, day attendance.Day) (attendance.JudgeInput, error) {
	register, err := a.Register(day.Only())
	if err != nil {
		return attendance.JudgeInput{}, err
	}
	return register.Schedule(user)
}

// shiftNote moves the creation of a note for the wrong day, or its withdrawal by a misdated roll call or lesson.
func (a *applier) shiftNote(x misdated) error {
	h, err := a.historyOf(x, x.ID)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(h.saves, func(s save) bool { return s.Seq == x.event.Seq })
	if i < 0 {
		return nil
	}
	s := h.saves[i]
	s.right = store.Dating{At: x.at, Day: x.right}

	n, _ := h.stored.Content.(attendance.Note)
	n.Rank = cmp.Or(n.Rank, h.stored.Seq)
	if x.event.Type == attendance.FactCreated && n.Days() == x.wrong.Only() {
		n.First, n.Last = x.right, x.right
		n.From = a.rightDeparture(x, n)
	}
	return a.redate(h, h, []save{s}, func(h history) error { return a.deriveNote(h, n) })
}

// deriveNote stores a note in the state of its last save. A roll call or a lesson withdraws only a note for its own
// day.
func (a *applier) deriveNote(h history, n attendance.Note) error {
	last := h.saves[len(h.saves)-1]
	was, _ := last.Content.(attendance.Note)
	isByForm := was.State == attendance.Withdrawn && last.event.Key == "" && was.Batch == 0
	if isByForm && len(h.saves) > 1 {
		if !n.Days().Has(last.right.Day) {
			last = h.saves[len(h.saves)-2]
			was, _ = last.Content.(attendance.Note)
		}
		n.State, n.Rank = was.State, cmp.Or(was.Rank, last.Seq)
	}
	return a.saveDerived(h, attendance.Fact{ID: h.stored.ID, Content: n})
}

// rightDeparture returns the beginning of a note at the right time. The clock has given it only for a pupil who was
// sent home, or has got a permit, at that moment.
func (a *applier) rightDeparture(x misdated, n attendance.Note) attendance.Bound {
	_, wrong := a.Params().Zone.Day(x.event.At)
	_, right := a.Params().Zone.Day(x.at)
	moved := attendance.Bound{Set: true, At: attendance.Minute(right)}
	age := attendance.Minute(wrong) - n.From.At
	isByClock := n.Reason.IsDeparture() && n.From.Set && 0 <= age && age <= 1
	if !isByClock || n.Until.Set && n.Until.At <= moved.At {
		return n.From
	}
	return moved
}

// shiftCorrection moves the current version of a correction that was created for the wrong day. If a roll call created
// it to mark a person absent despite that day's evidence, the moved correction only reverts an earlier corrected code.
func (a *applier) shiftCorrection(x misdated) error {
	f, _, err := found(a.Fact(attendance.CorrectionFact, x.ID))
	if err != nil {
		return err
	}
	c, ok := f.Content.(attendance.Correction)
	if !ok || c.Day != x.wrong || x.wrong == x.right || len(c.Discards) > 0 {
		return nil
	}
	if _, err := a.saveFact(attendance.FactDeleted, f); err != nil {
		return err
	}

	look, ok, err := a.rightLook(x, c.UserID, c.Day, c.Session)
	if err != nil {
		return err
	}
	c.Day = x.right
	if ok {
		c.Day, c.Session = look.Session.Day, look.Session.Number
	}
	if isOfRoll := x.event.Key == ""; isOfRoll && c.Code == attendance.Absent {
		c.Code, c.Clears = 0, attendance.CodePart
	}

	var none attendance.Override
	if c.Code == 0 && c.In == none && c.Out == none {
		if mayClear, err := a.hasEarlier(c, x.wrong); err != nil || !mayClear {
			return err
		}
	}
	_, err = a.saveFact(attendance.FactCreated, attendance.Fact{Content: c})
	return err
}

// hasEarlier reports whether an earlier correction has the day of a moved one, or may yet follow it from the wrong day.
func (a *applier) hasEarlier(c attendance.Correction, wrong attendance.Day) (bool, error) {
	for _, day := range []attendance.Day{c.Day, wrong} {
		entered, err := a.FactsAbout(c.UserID, day.Only())
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(entered, func(f attendance.Fact) bool {
			earlier, ok := f.Content.(attendance.Correction)
			return ok && earlier.After < c.After
		}) {
			return true, nil
		}
	}
	return false, nil
}
