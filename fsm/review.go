package fsm

import (
	"github.com/hadir-school/hadir/attendance"
)

// A check-in that cannot be accepted automatically waits for a person's decision. That is a review. For example, a
// kiosk reads a card that belongs to no user. An administrator assigns the card to a pupil and accepts the review, and
// the check-in then counts.
//
// An attendance.Tap describes a check-in in an event, and a record is an accepted check-in. A badge is a card or a PIN.

// resolve applies a reviewer's decision about an open review. If the command is refused, the review stays open.
func (a *applier) resolve(decision attendance.Resolve) (attendance.Outcome, error) {
	if decision.Seq < a.Meta().FirstSeq || !a.IsOpen(decision.Seq) {
		return a.refuse(attendance.UnknownReview, decision.Seq)
	}
	review, err := a.Event(decision.Seq)
	if err != nil {
		return attendance.Outcome{}, err
	}
	original, ok := review.Detail.(attendance.Tap)
	if !ok {
		return a.refuse(attendance.UnknownReview, decision.Seq)
	}
	if decision.At != 0 && !a.fitsReview(decision.At, review, original) {
		return a.refuse(attendance.ClockSuspect, decision.Seq)
	}

	// Releases before attendance.SchoolDayLevel counted an offline check-in at once, and reviewed only its time. Such a
	// review is about an existing record: the reviewed event itself, or the record of which it was a duplicate
	// (Winner).
	tap := a.resolutionTap(decision, review, original)
	switch {
	case review.Type.MakesRecord():
		return a.resolveClaim(decision, tap, decision.Seq)
	case tap.Winner != 0:
		return a.resolveClaim(decision, tap, tap.Winner)
	}

	tap, err = a.completeReview(tap, original.Badge, decision.At)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if !decision.Accept {
		return a.decide(attendance.ReviewRejected, tap)
	}
	return a.acceptReviewed(tap)
}

// resolutionTap returns the event detail for a reviewer's decision: a copy of tap that refers to its review.
func (a *applier) resolutionTap(
	decision attendance.Resolve, review attendance.Event, tap attendance.Tap,
) attendance.Tap {
	tap.Badge.Value = ""
	tap.ReviewOf, tap.Note = decision.Seq, decision.Note
	tap.ReceivedBy = review.ReceivedBy()
	tap.Reason = attendance.NoReason
	if a.level >= attendance.PlaceLevel {
		tap.SentBy = review.Evidence().By
		tap.Location = tap.Location.Erase() // A copy of the coordinates would expire later than the original.
	}
	return tap
}

// acceptReviewed decides a check-in that a reviewer has confirmed. The duplicate rule still applies: the check-in is a
// duplicate if the person has a record of the same direction at about the same time.
func (a *applier) acceptReviewed(tap attendance.Tap) (attendance.Outcome, error) {
	// Reviewers cannot accept their own check-in if its time or its card is in question.
	if (tap.OwnTime || tap.ByBadge() || tap.TimeGiven) && a.sentBy(tap.UserID) {
		return a.refuse(attendance.OwnCase, tap.ReviewOf)
	}
	// The user only has to exist: a user who is inactive now may have been active at the time.
	u, exists, err := a.user(tap.UserID)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if !exists || u.Removed {
		return a.refuse(attendance.UnknownUser, tap.ReviewOf)
	}
	if !a.Params().NeighboursKept(tap.At, a.Meta().Floor) {
		return a.refuse(attendance.TooOld, tap.ReviewOf)
	}
	return a.applyRule(tap, attendance.ReviewAccepted, attendance.ReviewDuplicate)
}

// maxGivenAge limits how far a reviewer may backdate a check-in. It is longer than any holiday, and short enough to
// catch a mistyped year.
const maxGivenAge = 100 * attendance.DayMillis

// fitsReview reports whether a reviewer may set the time of the reviewed check-in to at.
func (a *applier) fitsReview(at attendance.Millis, review attendance.Event, tap attendance.Tap) bool {
	now := a.Meta().Clock
	return tap.TakesTime() && min(review.At, now)-maxGivenAge <= at && at <= now
}

// completeReview fills in the current holder of an unknown badge, and the time that the reviewer has given, unless
// that is 0. It then recomputes the direction, which may depend on both.
func (a *applier) completeReview(
	tap attendance.Tap, badge attendance.Identifier, given attendance.Millis,
) (attendance.Tap, error) {
	if tap.UserID != 0 && given == 0 {
		return tap, nil
	}

	if given != 0 {
		day, minute := a.Params().Zone.Day(given)
		tap.At, tap.TimeGiven = given, true
		tap.Day, tap.Minute = day, uint16(minute)
	}
	if tap.UserID == 0 {
		holder, err := a.HolderIDFor(a.level, badge)
		if err != nil {
			return attendance.Tap{}, err
		}
		tap.UserID = holder
	}
	if tap.BySchedule {
		kind, err := a.DirectionFor(a.level, tap.UserID, tap.At)
		if err != nil {
			return attendance.Tap{}, err
		}
		tap.Kind = kind
	}
	return tap, nil
}

// resolveClaim decides the review of an offline check-in from below attendance.SchoolDayLevel. Such a check-in already
// counts at its time of receipt, in the record id. Accepting it lowers that record's first_seen_at to the client's
// time.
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
