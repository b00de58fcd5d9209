package fsm

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
)

// This file moves what people have entered for "today" under a wrong clock. The wrong day gets back what it had.
//
// On Tuesday the clock shows Monday, so Tuesday's roll replaces that of Monday. The shift restores Monday's roll and
// its observations, and stores the answers for Tuesday. What a person has entered since the correction stays.

// misdated is the change of a fact under a wrong clock.
type misdated struct {
	attendance.Fact // as the event has it
	dayShift
	event attendance.Event
	shift attendance.Shift
	at    attendance.Millis // the right time of the event
}

// isPending reports whether the shift has yet to reach the event with a seq. If the clock was a day behind for two
// days, the right day of Tuesday's roll still has that of Wednesday.
func (x misdated) isPending(seq uint64) bool { return x.event.Seq < seq && seq <= x.shift.Last }

// shiftFact moves the change of a fact, and marks its event as replaced. It leaves a closed month as it is.
func (a *applier) shiftFact(s attendance.Shift, e attendance.Event, f attendance.Fact) error {
	x := misdated{Fact: f, dayShift: a.dayShift(e, s.By), event: e, shift: s, at: min(e.At+s.By, a.Meta().Clock)}
	isClosed, err := a.isClosed(f, x.wrong, x.right)
	if err != nil || isClosed {
		return err
	}

	switch c := f.Content.(type) {
	case attendance.Observation:
		err = a.shiftObservation(x, c)
	case attendance.RollCall:
		err = a.shiftRoll(x, c)
	case attendance.Lesson:
		err = a.shiftLesson(x)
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

// rightLook returns the look of a roll that was saved for a session, at the right time. ok is false if the user has no
// such session. From an error of an hour on, the running session becomes the one that was really running.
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
		s = attendance.DatedSession{Day: x.move(day)}
		if all := f.Sessions(s.Day); int(number) <= len(all) {
			s.Number, s.Hours = number, all[number-1]
		}
	}
	return f.LookAtRoll(s, x.at), s.Number != 0, nil
}

func (a *applier) scheduleOn(user uint64, day attendance.Day) (attendance.Facts, error) {
	register, err := a.Register(day.Only())
	if err != nil {
		return attendance.Facts{}, err
	}
	return register.Schedule(user)
}

// maxEventsBack bounds the search for the earlier version of a fact. That was stored on the same day.
const maxEventsBack = 50_000

// versionBefore returns the last version of a fact before a change that no shift has moved. ok is false for none.
func (a *applier) versionBefore(x misdated) (_ attendance.Fact, ok bool, _ error) {
	oldest := max(a.Meta().FirstSeq, x.event.Seq-min(x.event.Seq, maxEventsBack))
	isCreation := x.event.Type == attendance.FactCreated
	for seq := x.event.Seq - 1; seq >= oldest && !isCreation; seq-- {
		e, err := a.Event(seq)
		if err != nil {
			return attendance.Fact{}, false, err
		}
		f, isFact := e.Detail.(attendance.Fact)
		if !isFact || f.ID != x.ID || f.Kind() != x.Kind() {
			continue
		}
		if _, isMoved := a.ResolvedBy(seq); !isMoved {
			return f, true, nil
		}
		isCreation = e.Type == attendance.FactCreated
	}
	return attendance.Fact{}, false, nil
}

// shiftNote moves a note that was created for the wrong day, or restores one that a misdated roll has withdrawn.
func (a *applier) shiftNote(x misdated) error {
	f, ok, err := found(a.Fact(attendance.NoteFact, x.ID))
	if err != nil || !ok || f.Days() != x.wrong.Only() {
		return err
	}
	n, _ := f.Content.(attendance.Note)
	n.Rank = cmp.Or(n.Rank, f.Seq)

	if x.event.Type == attendance.FactCreated {
		n.First, n.Last = x.right, x.right
		n.From = a.rightDeparture(x, n)
	} else {
		before, ok, err := a.versionBefore(x)
		if err != nil || !ok || f.Seq != x.event.Seq {
			return err
		}
		was, _ := before.Content.(attendance.Note)
		n.State, n.Rank = was.State, cmp.Or(was.Rank, before.Seq)
	}
	_, err = a.saveFact(attendance.FactUpdated, attendance.Fact{ID: f.ID, Content: n})
	return err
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

// shiftCorrection moves a correction that was created for the wrong day. It drops what is about that day alone: the
// parts that it takes back, and the A by which a roll has overruled that day's evidence.
func (a *applier) shiftCorrection(x misdated) error {
	f, ok, err := found(a.Fact(attendance.CorrectionFact, x.ID))
	if err != nil || !ok || f.Seq != x.event.Seq || x.wrong == x.right {
		return err
	}
	if err := a.dropFact(f); err != nil {
		return err
	}

	c, _ := f.Content.(attendance.Correction)
	c.Clears = 0
	if isOfRoll := x.event.Key == ""; isOfRoll && c.Code == attendance.Absent {
		c.Code = 0
	}
	var none attendance.Override
	if c.Code == 0 && c.In == none && c.Out == none {
		return nil
	}
	look, ok, err := a.rightLook(x, c.UserID, c.Day, c.Session)
	if err != nil {
		return err
	}
	c.Day = x.right
	if ok {
		c.Day, c.Session = look.Session.Day, look.Session.Number
	}
	_, err = a.saveFact(attendance.FactCreated, attendance.Fact{Content: c})
	return err
}
