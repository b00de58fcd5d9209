package fsm

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file applies a time correction (attendance.TimeCorrection), which moves the events that a wrong clock has dated,
// to the facts that people entered for "today" while the clock was wrong: roll calls, lessons, leave notes and
// corrections (manual overrides of a person's attendance). For example, on Tuesday the clock shows Monday, and a
// teacher enters a sick note for today. The time correction moves the note to Tuesday, and Monday is as it was before.
//
// In names, "right" means by the correct clock. A save is one version of a fact as a person stored it, and a history is
// a fact with all its saves.

// misdated is a change to a fact that was dated by a wrong clock.
type misdated struct {
	attendance.Fact // the version in the event
	dayShift
	event      attendance.Event
	correction attendance.TimeCorrection
	at         attendance.Millis // the correct time of the event
}

// shiftFact applies s to the event e, which stored f, and marks e as replaced. It changes nothing if the wrong or the
// correct day is in a closed month, whose report is final.
func (a *applier) shiftFact(s attendance.TimeCorrection, e attendance.Event, f attendance.Fact) error {
	x := misdated{Fact: f, dayShift: a.dayShift(e, s.By), event: e, correction: s, at: min(e.At+s.By, a.Meta().Clock)}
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
	// The table of closed reviews also stores which event has replaced a corrected event.
	return a.CloseReview(e.Seq, a.Meta().Seq)
}

// isClosed reports whether any of the days is in a month that is closed for the person or a group that f is about.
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

// rightLook returns the correct session and time (an [attendance.Look]) for a user's entry that was saved for the
// session with the given day and number. ok is false if the user has no such session.
//
// The entry normally keeps its session number, and moves to the correct day. But if it was for the session that seemed
// to be running, and the clock was wrong by an hour or more, it moves to the session that was really running.
func (a *applier) rightLook(
	x misdated, user uint64, day attendance.Day, number uint8,
) (_ attendance.Look, ok bool, _ error) {
	// shown is the session that the pages showed as running, by the wrong clock.
	shown, err := a.Running(user, x.event.At)
	if err != nil {
		return attendance.Look{}, false, err
	}
	f, err := a.scheduleOn(user, x.right)
	if err != nil {
		return attendance.Look{}, false, err
	}

	s := f.Running(x.at)
	if !shown.Is(day, number) || x.correction.By.Abs() < attendance.HourMillis {
		s = numberedSession(&f, x.move(day), number)
	}
	return f.LookAtRoll(s, x.at), s.Number != 0, nil
}

// numberedSession returns the session of a day with the given number, counted from 1. The result's Number is 0 if the
// day has fewer sessions.
func numberedSession(f *attendance.EvalInput, day attendance.Day, number uint8) attendance.DatedSession {
	s := attendance.DatedSession{Day: day}
	if all := f.Sessions(day); int(number) <= len(all) {
		s.Number, s.Hours = number, all[number-1]
	}
	return s
}

// scheduleOn returns the data that determines a user's sessions on a day.
func (a *applier) scheduleOn(user uint64, day attendance.Day) (attendance.EvalInput, error) {
	register, err := a.Register(day.Only())
	if err != nil {
		return attendance.EvalInput{}, err
	}
	return register.Schedule(user)
}

// shiftNote corrects the time of one save of a note. If that save created the note for just the wrong day, the note
// moves to the correct day. If it withdrew the note, deriveNote determines whether the withdrawal still applies.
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

	// Rank orders overlapping notes, and defaults to the note's last event. Store that default, so that the event of
	// this correction does not change which note wins.
	n, _ := h.stored.Content.(attendance.Note)
	n.Rank = cmp.Or(n.Rank, h.stored.Seq)
	if x.event.Type == attendance.FactCreated && n.Days() == x.wrong.Only() {
		n.First, n.Last = x.right, x.right
		n.From = a.rightDeparture(x, n)
	}
	return a.redate(h, h, []save{s}, func(h history) error { return a.deriveNote(h, n) })
}

// deriveNote stores n, and undoes its withdrawal if that was a mistake. A roll call or a lesson withdraws only notes
// for its own day. So if the last save is such a withdrawal, and its correct day is outside the note's days, the note
// returns to the state of the save before.
func (a *applier) deriveNote(h history, n attendance.Note) error {
	last := h.saves[len(h.saves)-1]
	was, _ := last.Content.(attendance.Note)
	// A withdrawal by a roll call or a lesson is a side effect, so its event has no idempotency key. Nor has the event
	// of a note that was entered for many people at once (Batch), which is excluded here.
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

// rightDeparture returns the corrected time of day at which a note begins. That time changes only if it came from the
// clock: the note is about leaving school, and begins at the minute when it was saved, or the minute before.
func (a *applier) rightDeparture(x misdated, n attendance.Note) attendance.Bound {
	_, wrong := a.Params().Zone.Day(x.event.At)
	_, right := a.Params().Zone.Day(x.at)
	moved := attendance.Bound{Set: true, At: attendance.Minute(right)}
	age := attendance.Minute(wrong) - n.From.At
	isByClock := n.Reason.IsDeparture() && n.From.Set && 0 <= age && age <= 1
	// Also keep the time if the note would otherwise end before it begins.
	if !isByClock || n.Until.Set && n.Until.At <= moved.At {
		return n.From
	}
	return moved
}

// shiftCorrection moves a correction (a manual override of a person's attendance) from the wrong day to the correct
// day. A roll call creates a correction to Absent only to overrule evidence of presence, and that evidence belongs to
// the wrong day. On the correct day, such a correction therefore only clears the code of an earlier correction. If
// there is nothing to clear, it is deleted.
func (a *applier) shiftCorrection(x misdated) error {
	f, _, err := found(a.Fact(attendance.CorrectionFact, x.ID))
	if err != nil {
		return err
	}
	c, ok := f.Content.(attendance.Correction)
	// Leave the correction if it is gone, is for another day, or discards particular check-ins.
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
	// Only a correction that is a side effect of a roll call has an event without an idempotency key.
	if isOfRoll := x.event.Key == ""; isOfRoll && c.Code == attendance.Absent {
		c.Code, c.Clears = 0, attendance.CodePart
	}

	// A correction that sets neither a code nor a time is useful only if there is an earlier correction to clear.
	var none attendance.Override
	if c.Code == 0 && c.In == none && c.Out == none {
		if mayClear, err := a.hasEarlierCorrection(c, x.wrong); err != nil || !mayClear {
			return err
		}
	}
	_, err = a.saveFact(attendance.FactCreated, attendance.Fact{Content: c})
	return err
}

// hasEarlierCorrection reports whether the user has a correction older than c on c's day, or on the wrong day, from
// which it may still move to c's day.
func (a *applier) hasEarlierCorrection(c attendance.Correction, wrong attendance.Day) (bool, error) {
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
