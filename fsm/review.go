package fsm

import (
	"github.com/hadir-school/hadir/attendance"
)

// resolve applies a person's decision about a review, or about the claimed time of an offline
// check-in. The neighbour check applies here, too: a person can confirm a check-in, but not
// override the rule.
func (a *applier) resolve(b attendance.Resolve) (attendance.Outcome, error) {
	if b.Seq < a.Meta().FirstSeq || !a.IsOpen(b.Seq) {
		return a.refuse(attendance.UnknownReview, b.Seq)
	}
	e, err := a.Event(b.Seq)
	if err != nil {
		return attendance.Outcome{}, err
	}
	tap, ok := e.Detail.(attendance.Tap)
	if !ok {
		return a.refuse(attendance.UnknownReview, b.Seq)
	}
	if b.At != 0 && !a.fitsReview(b.At, e, tap) {
		return a.refuse(attendance.ClockSuspect, b.Seq)
	}
	badge := tap.Badge
	tap.Badge.Value = ""
	tap.ReviewOf, tap.Note = b.Seq, b.Note
	tap.ReceivedBy = e.ReceivedBy()
	tap.Reason = attendance.NoReason
	if a.level >= attendance.PlaceLevel {
		tap.SentBy = e.Evidence().By
		tap.Location = tap.Location.Erase() // a copy would expire later than the check-in's
	}
	switch {
	case e.Type.MakesRecord():
		return a.resolveClaim(b, tap, b.Seq)
	case tap.Winner != 0:
		return a.resolveClaim(b, tap, tap.Winner)
	}
	if tap, err = a.completeReview(tap, badge, b.At); err != nil {
		return attendance.Outcome{}, err
	}
	if !b.Accept {
		return a.decide(attendance.ReviewRejected, tap)
	}
	if (tap.OwnTime || tap.ByBadge() || tap.TimeGiven) && a.sentBy(tap.UserID) {
		return a.refuse(attendance.OwnCase, b.Seq)
	}
	// An unknown user cannot have a record. A user who is inactive now may have been active then.
	if _, known, err := a.user(tap.UserID); err != nil {
		return attendance.Outcome{}, err
	} else if !known {
		return a.refuse(attendance.UnknownUser, b.Seq)
	}
	if !a.Params().NeighboursKept(tap.At, a.Meta().Floor) {
		// Neighbours may have been deleted, so the rule cannot be checked.
		return a.refuse(attendance.TooOld, b.Seq)
	}
	return a.applyRule(tap, attendance.ReviewAccepted, attendance.ReviewDuplicate)
}

// maxGivenAge is how long before its review a check-in may have been by a person's word. That is longer than any
// holiday, and shorter than a mistake in the year.
const maxGivenAge = 100 * attendance.DayMillis

// fitsReview reports whether a person may give a time to the check-in of a review.
func (a *applier) fitsReview(at attendance.Millis, review attendance.Event, tap attendance.Tap) bool {
	now := a.Meta().Clock
	return tap.TakesTime() && min(review.At, now)-maxGivenAge <= at && at <= now
}

// completeReview returns the check-in of a review with the present holder of its badge, and with the time that a person
// has given, unless that is 0. The direction of a badge may depend on both.
func (a *applier) completeReview(
	tap attendance.Tap, badge attendance.Identifier, given attendance.Millis,
) (_ attendance.Tap, err error) {
	if tap.UserID != 0 && given == 0 {
		return tap, nil
	}

	if given != 0 {
		day, minute := a.Params().Zone.Day(given)
		tap.At, tap.TimeGiven = given, true
		tap.Day, tap.Minute = day, uint16(minute)
	}
	if tap.UserID == 0 {
		tap.UserID, err = a.HolderIDFor(a.level, badge)
	}
	if tap.BySchedule && err == nil {
		tap.Kind, err = a.Direction(tap.UserID, tap.At)
	}
	return tap, err
}

// resolveClaim applies a person's decision whether the claimed time of an offline check-in counts
// as first seen. The check-in is from below attendance.SchoolDayLevel.
func (a *applier) resolveClaim(b attendance.Resolve, tap attendance.Tap, id uint64) (attendance.Outcome, error) {
	typ, firstSeen := attendance.ClaimRejected, attendance.MaxMillis // lowers nothing
	if b.Accept {
		typ, firstSeen = attendance.ClaimAccepted, tap.ClientTime
	}
	if err := a.setWinner(&tap, id, firstSeen); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(typ, tap)
}
