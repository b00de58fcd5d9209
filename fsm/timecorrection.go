package fsm

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file runs time corrections. A time correction (attendance.TimeCorrection) moves the events that a wrong clock
// has dated. For example, a server starts at 06:40 with a clock that shows 13:40. A check-in at 06:42 is dated 13:42,
// and a correction by minus seven hours moves it to 06:42.
//
// Stored events never change. The old record is withdrawn by a new event, and the check-in is decided again at the
// correct time. A time correction is first offered to a person, who accepts or declines it. An accepted correction runs
// in steps, one per PutTimeCorrection command.
//
// An attendance.Tap describes a check-in in an event, and a record is an accepted check-in. The duplicate rule rejects
// a check-in if the person has a record of the same direction at about the same time. A review is a check-in that waits
// for a person's decision.

// shiftPerStep is the number of events that one step of a time correction examines. Check-ins wait for the step.
const shiftPerStep = 250

// shiftedNote is the note with which a time correction closes a review.
const shiftedNote = "its time was from a wrong clock"

// putTimeCorrection stores a time correction, and performs the next step of the first running one.
func (a *applier) putTimeCorrection(b attendance.PutTimeCorrection) (attendance.Reason, error) {
	all, err := a.TimeCorrections()
	if err != nil {
		return attendance.NoReason, err
	}
	if b.Last > a.Meta().Seq {
		return attendance.UnknownSeq, nil
	}

	// Update the list of corrections: b replaces the proposals that it answers.
	all = slices.DeleteFunc(all, b.Answers)
	if b.State == attendance.TimeCorrectionOffered || b.State == attendance.TimeCorrectionRunning {
		all = append(all, b.TimeCorrection)
	}
	// Only a person's answer says that the clock was correct. An operator's answer from the command line is sent as the
	// system, too, but unlike the leader's own commands it has an idempotency key.
	isAnswer := a.Principal.Kind != attendance.SystemPrincipal || a.Key != ""
	if b.State == attendance.TimeCorrectionDeclined && isAnswer {
		if all, err = a.afterDecline(all, b.TimeCorrection); err != nil {
			return attendance.NoReason, err
		}
	}
	all, ok := withinLimit(all)
	if !ok {
		return attendance.TooMany, nil
	}
	if err := a.noteTimeCorrection(b.TimeCorrection); err != nil {
		return attendance.NoReason, err
	}

	// Do one step. A correction is finished when First has passed Last.
	if i := indexOf(all, attendance.TimeCorrectionRunning); i >= 0 {
		if err := a.withoutKey().stepTimeCorrection(&all[i]); err != nil {
			return attendance.NoReason, err
		}
		if all[i].First > all[i].Last {
			all = slices.Delete(all, i, i+1)
		}
	}
	return attendance.NoReason, a.PutTimeCorrections(all)
}

// withinLimit drops the oldest proposed corrections until at most attendance.MaxTimeCorrections time corrections
// remain. ok is false if too many are running.
func withinLimit(all []attendance.TimeCorrection) (_ []attendance.TimeCorrection, ok bool) {
	for len(all) > attendance.MaxTimeCorrections {
		oldest := indexOf(all, attendance.TimeCorrectionOffered)
		if oldest < 0 {
			return all, false
		}
		all = slices.Delete(all, oldest, oldest+1)
	}
	return all, true
}

func indexOf(all []attendance.TimeCorrection, state attendance.TimeCorrectionState) int {
	return slices.IndexFunc(all, func(s attendance.TimeCorrection) bool { return s.State == state })
}

var shiftActions = map[attendance.TimeCorrectionState]string{
	attendance.TimeCorrectionOffered:  "clock.shift_offered",
	attendance.TimeCorrectionRunning:  "clock.shift_started",
	attendance.TimeCorrectionDeclined: "clock.shift_declined",
}

// noteTimeCorrection adds a time correction to the audit trail, unless it is the zero value.
func (a *applier) noteTimeCorrection(s attendance.TimeCorrection) error {
	if s.State == 0 {
		return nil
	}
	utc := func(t attendance.Millis) string { return t.Time().UTC().Format(time.RFC3339) }
	_, err := a.appendEvent("", attendance.AuditNoted, attendance.AuditNote{
		Action:  shiftActions[s.State],
		Subject: fmt.Sprintf("events %d to %d", s.First, s.Last),
		Note:    fmt.Sprintf("times from %s until %s, to begin at %s", utc(s.From), utc(s.Until), utc(s.From+s.By)),
	})
	return err
}

// stepTimeCorrection applies a time correction to its next events, and advances s.First past them.
func (a *applier) stepTimeCorrection(s *attendance.TimeCorrection) error {
	step := *s
	step.Last = min(s.Last, s.First+shiftPerStep-1)
	for e, err := range a.Shifted(step) {
		if err != nil {
			return err
		}
		switch d := e.Detail.(type) {
		case attendance.Tap:
			err = a.shiftCheckIn(*s, e, d)
		case attendance.Fact: // Entered data, such as a roll call or a leave note.
			err = a.shiftFact(*s, e, d)
		case attendance.UserChange:
			err = a.shiftInactiveDays(d.User.ID, a.dayShift(e, s.By))
		default:
			err = a.shiftMemberships(e, a.dayShift(e, s.By))
		}
		if err != nil {
			return err
		}
	}
	s.First = step.Last + 1
	if s.First <= s.Last {
		return nil
	}
	return a.endTimeCorrection(*s)
}

// endTimeCorrection deletes what the wrong clock has stored about future days, and adds the end of the time correction
// to the audit trail.
func (a *applier) endTimeCorrection(s attendance.TimeCorrection) error {
	// ahead contains the days after today that the wrong clock showed. Its end is exclusive.
	ahead := attendance.DayRange{Since: max(a.today()+1, a.DayAt(s.From)), Until: a.DayAt(s.Until) + 1}
	if !ahead.IsEmpty() {
		_, err := a.DropListChanges(ahead, math.MaxInt)
		if err := errors.Join(err, a.EndOtherKinds(a.today()), a.shiftStaffPauses(ahead)); err != nil {
			return err
		}
	}
	note := attendance.AuditNote{Action: attendance.ShiftedAction, Subject: fmt.Sprintf("events up to %d", s.Last)}
	_, err := a.appendEvent("", attendance.AuditNoted, note)
	return err
}

// shiftCheckIn decides a check-in again, at its correct time. It leaves the check-in unchanged if records from around
// that time may have been deleted, because the duplicate rule needs them.
func (a *applier) shiftCheckIn(s attendance.TimeCorrection, e attendance.Event, tap attendance.Tap) error {
	moved := a.atRightTime(tap, s.By)
	if !a.Params().NeighboursKept(moved.At, a.Meta().Floor) {
		return nil
	}

	var err error
	switch {
	case e.Type.MakesRecord():
		err = a.withdraw(s, e.Seq)
	case e.Type == attendance.TapReview:
		_, err = a.resolve(attendance.Resolve{Seq: e.Seq, Note: shiftedNote})
	}
	if err != nil {
		return err
	}
	if by, isReplaced := a.ResolvedBy(e.Seq); isReplaced && e.Type.MakesRecord() {
		return a.shiftAsCopy(s, e, moved, by)
	}
	return a.decideAgain(s, e, moved)
}

// shiftAsCopy handles the withdrawn record e, whose place a copy with a correct time has taken in the event by. The
// record's corrected check-in is now a further copy, which counts if it is earlier.
func (a *applier) shiftAsCopy(s attendance.TimeCorrection, e attendance.Event, moved attendance.Tap, by uint64) error {
	replacement, err := a.Event(by)
	if err != nil {
		return err
	}
	other, _ := replacement.Detail.(attendance.Tap)
	known, err := a.Copies(other.CopyOf)
	if err != nil || known.CountsBy(moved.At) {
		return err
	}
	moved.CopyOf = other.CopyOf
	_, err = a.decideAsSender(s, e, moved)
	return err
}

// atRightTime returns a check-in with the times that a correct clock would have given it, capped at the current time.
//
// For example, a kiosk with a correct clock reads a card at 06:50. The server's clock shows 15:20 of the day before, so
// the check-in goes to review as clock_suspect. After the time correction, the server's time of receipt is 06:52, so
// the check-in counts at 06:50.
func (a *applier) atRightTime(tap attendance.Tap, by attendance.Millis) attendance.Tap {
	now := a.Meta().Clock
	// At is the time at which the check-in counts, and Claim is the time at which the server received it. OwnTime means
	// that At comes from the client's clock (ClientTime).
	if tap.OwnTime && tap.Reason == attendance.TooOld {
		tap.At, tap.Reason = tap.Claim, attendance.ClockSuspect // It seemed too old only by the wrong clock.
	}
	tap.At = min(tap.At+by, now)
	// LostReceipt stands for an unknown time of receipt, which must stay unknown. Older releases moved it too.
	if tap.Claim != attendance.LostReceipt || a.level < attendance.DoubtLevel {
		tap.Claim = min(tap.Claim+by, now)
	}
	tap.ProposedAt = min(tap.ProposedAt+by, now)
	// If the time came from the client and was accepted, the client's time moves too. If it was rejected as suspect, a
	// trusted client such as a kiosk may have been right, so its time is evaluated again.
	isSuspect := tap.Reason == attendance.ClockSuspect
	switch {
	case !tap.OwnTime:
	case !isSuspect:
		tap.ClientTime = tap.At
	case tap.ClaimTrusted && tap.ClientTime <= tap.At+a.Params().Window:
		tap.At, tap.Reason = a.Params().OwnTime(tap.ClientTime, tap.At, now, a.floor())
	}
	return tap
}

// withdraw withdraws the record id, unless it is already withdrawn. It decides those of the record's duplicates again
// that s does not cover, because their times are correct. For example, a real check-in at 13:42 must not stay a
// duplicate of a check-in that a wrong clock dated 13:40.
func (a *applier) withdraw(s attendance.TimeCorrection, id uint64) error {
	e, err := a.Event(id)
	if err != nil || a.IsWithdrawn(id) {
		return err
	}
	duplicates, err := a.withdrawRecord(e, 0)
	if err != nil {
		return err
	}

	// Decide the record's duplicates again, except those that a time correction has moved or will move.
	for _, later := range duplicates {
		isCovered, err := a.Covers(s, later)
		if err != nil {
			return err
		}
		if isCovered || a.WasShifted(later) {
			continue
		}
		duplicate, _ := later.Detail.(attendance.Tap)
		if err := a.decideAgain(s, later, duplicate); err != nil {
			return err
		}
	}
	return nil
}

// withdrawRecord appends the event that withdraws the record of e, with the given value of Tap.CopyOf. It returns the
// record's duplicates that no other event has replaced.
func (a *applier) withdrawRecord(e attendance.Event, copyOf uint64) (duplicates []attendance.Event, err error) {
	// The trail lists the later events about the record.
	for _, seq := range a.Trail(e.Seq, 0, shiftPerStep) {
		later, err := a.Event(seq)
		if err != nil {
			return nil, err
		}
		if later.Type.IsDuplicate() && !a.WasShifted(later) {
			duplicates = append(duplicates, later)
		}
	}

	tap, _ := e.Detail.(attendance.Tap)
	tap = withoutPersonalData(tap)
	tap.Winner, tap.ReviewOf = e.Seq, e.Seq
	tap.CopyOf = copyOf
	tap.FirstSeenAt, tap.UpdatedAt = tap.At, a.Meta().Clock
	tap.ReceivedBy, tap.SentBy = e.ReceivedBy(), e.Evidence().By
	withdrawal, err := a.appendEvent("", attendance.RecordWithdrawn, tap)
	if err != nil {
		return nil, err
	}
	a.CountCheckIn(tap.Day, withdrawal.Type)
	return duplicates, errors.Join(a.Withdraw(e), a.AddTrail(e.Seq, withdrawal.Seq))
}

// withoutPersonalData returns tap without coordinates, badge value and note, for copying into a new event.
func withoutPersonalData(tap attendance.Tap) attendance.Tap {
	tap.Location = tap.Location.Erase() // A copy would be kept for longer than the original.
	tap.Badge.Value, tap.Note = "", ""
	return tap
}

// decideAgain calls [applier.decideAsSender], and marks e as replaced by the new decision.
func (a *applier) decideAgain(s attendance.TimeCorrection, e attendance.Event, old attendance.Tap) error {
	out, err := a.decideAsSender(s, e, old)
	if err != nil {
		return err
	}
	return a.CloseReview(e.Seq, out.Seq)
}

// decideAsSender decides the check-in of the event e once more, at the time in old and on behalf of its original
// sender.
func (a *applier) decideAsSender(
	s attendance.TimeCorrection, e attendance.Event, old attendance.Tap,
) (attendance.Outcome, error) {
	tap, err := a.undecided(old)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if err := a.withdrawNeighbours(s, tap); err != nil {
		return attendance.Outcome{}, err
	}
	if e.Type == attendance.TapReview {
		return a.asSender(e).reviewAgain(tap)
	}
	return a.asSender(e).applyRule(tap, attendance.TapAccepted, attendance.TapDuplicate)
}

// asSender returns an applier for the user or device that sent the check-in in e, and the node that received it.
func (a *applier) asSender(e attendance.Event) *applier {
	sender := *a
	sender.Principal, sender.Node = e.Evidence().By, e.ReceivedBy()
	sender.via = e.Via
	return &sender
}

// undecided returns a check-in without the results of its decision, and with the day and direction of its time.
func (a *applier) undecided(old attendance.Tap) (_ attendance.Tap, err error) {
	// An unknown card keeps its value, so that it can still be assigned.
	tap := withoutPersonalData(old)
	if tap.UserID == 0 {
		tap.Badge = old.Badge
	}
	tap.Winner, tap.Delta = 0, 0
	tap.FirstSeenAt, tap.UpdatedAt = 0, 0
	tap.ReviewOf, tap.ReceivedBy = 0, ""
	tap.SentBy = attendance.Principal{}
	if tap.MayReverse {
		tap.Reason, tap.MayReverse = attendance.NoReason, false
	}
	day, minute := a.Params().Zone.Day(tap.At)
	tap.Day, tap.Minute = day, uint16(minute)
	if tap.BySchedule { // The schedule determines whether this is an arrival or a departure.
		tap.Kind, err = a.DirectionFor(a.level, tap.UserID, tap.At)
	}
	return tap, err
}

// reviewAgain decides a check-in that was waiting for a review. It opens a new review unless the wrong time was the
// only reason for the first.
func (a *applier) reviewAgain(tap attendance.Tap) (attendance.Outcome, error) {
	u, known, err := a.user(tap.UserID)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if tap.UserID == 0 {
		tap.Reason = cmp.Or(tap.Reason, attendance.UnknownCard)
	}
	return a.decideFor(u, known, tap, attendance.CheckIn{Recorded: true})
}

// withdrawNeighbours withdraws the records near a check-in that the time correction has yet to move. For example, with
// a correction of 20 minutes, a check-in from 06:00 must not become a duplicate of the record from 06:20, which will
// move to 06:40.
func (a *applier) withdrawNeighbours(s attendance.TimeCorrection, tap attendance.Tap) error {
	prev, next := a.Neighbours(tap.UserID, tap.Kind, tap.At, a.Params().Window)
	for _, n := range []*attendance.Accepted{prev, next} {
		if n == nil || !a.Params().NeighboursKept(n.At+s.By, a.Meta().Floor) {
			continue
		}
		e, err := a.Event(n.Seq)
		if err != nil {
			return err
		}
		isCovered, err := a.Covers(s, e)
		if err == nil && isCovered {
			err = a.withdraw(s, n.Seq)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
