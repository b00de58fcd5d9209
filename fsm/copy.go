package fsm

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Several nodes may receive the same check-in, because a client sends it again under the same idempotency key. Each
// node proposes its copy with its own time of receipt. The first copy in the log gets the decision. This file makes the
// check-in count at the earliest receipt, whatever the order of the copies.
//
// For example, n1 queues a check-in at 07:09 and fails. The phone sends it to n2, which accepts it. When n1 returns:
//
//	accepted at 07:12   a duplicate lowers the record's first_seen_at to 07:09
//	accepted at 07:30   the record is withdrawn, and the check-in is decided again at 07:09
//
// Only the time at which a node received a copy can improve a decision, so a client cannot invent an earlier time.
//
// The events about a copy have no idempotency key. Their field Tap.CopyOf is the seq of the first decision.

// otherCopyNote is the note that closes a review if another copy of its check-in counts instead.
const otherCopyNote = "another server's receipt counts"

// retry returns the outcome of a command whose idempotency key already has the outcome known.
func (a *applier) retry(known attendance.Outcome) (attendance.Outcome, error) {
	in, isCheckIn := a.Body.(attendance.CheckIn)
	if !isCheckIn || a.level < attendance.ReceiptLevel {
		return known, nil
	}
	if in.Badge.Kind == attendance.MachinePIN { // Every copy of a machine's line has the machine's time.
		return known, nil
	}
	key, _, err := a.Tx.Key(a.Principal, a.Command.Key)
	if err != nil {
		return attendance.Outcome{}, err
	}

	before := a.Meta().Seq
	if err := a.withoutKey().decideCopy(key.Seq, in); err != nil {
		return attendance.Outcome{}, err
	}
	if a.Meta().Seq == before {
		return known, nil
	}
	out, err := a.KeyOutcome(key.Seq)
	if err != nil {
		return attendance.Outcome{}, err
	}
	out.Replayed = true
	return out, nil
}

// decideCopy decides a further copy of the check-in whose first decision is the event first. It stores nothing unless
// the copy was received earlier than all copies before it, may have been, or has the first reliable time.
func (a *applier) decideCopy(first uint64, in attendance.CheckIn) error {
	known, err := a.Copies(first)
	if err != nil {
		return err
	}
	earliest, isCheckIn := known.Earliest.Detail.(attendance.Tap)
	if !isCheckIn {
		return nil // The sender was refused.
	}
	if in.WallClock && earliest.Recorded && known.Earliest.ReceivedBy() == a.Node {
		return nil // The same entry of an outbox is proposed again, after a restart has lost its exact age.
	}
	// A queued copy improves on a receipt that is in doubt, whatever its time.
	isBetter := a.isReceivedBefore(in, known.Earliest) || in.Recorded && doubtsReceipt(known.Answer)
	if !isBetter && !in.WallClock {
		return nil // This is an ordinary retry.
	}

	tap, err := a.newCopyTap(in, known)
	if err != nil {
		return err
	}
	isFinal, err := a.isFinal(known, tap)
	if err != nil || isFinal {
		return err
	}
	switch {
	case tap.Reason == attendance.ClockSuspect, tap.Reason == attendance.TooOld && isBetter:
		return a.reviewCopy(known, tap)
	case !isBetter:
		return nil
	case known.Counts():
		_, err = a.applyRule(tap, attendance.TapAccepted, attendance.TapDuplicate)
		return err
	}
	return a.replaceUncounted(known.Standing, tap, in)
}

// doubtsReceipt reports whether e has opened a review because the time of its receipt may be wrong. A receipt that is
// too old may be wrong only if a wall clock has dated it.
func doubtsReceipt(e attendance.Event) bool {
	tap, _ := e.Detail.(attendance.Tap)
	isDoubtful := tap.Reason == attendance.ClockSuspect || tap.Reason == attendance.TooOld && tap.WallClock
	return e.Type == attendance.TapReview && isDoubtful && !tap.OwnTime
}

// isReceivedBefore reports whether a node received in before the time of the check-in in e. For a claim that does not
// count yet, that time is its delivery.
//
// The age is subtracted from a clock that never runs backwards, so a retry gains nothing if the clock was set back.
func (a *applier) isReceivedBefore(in attendance.CheckIn, e attendance.Event) bool {
	tap, _ := e.Detail.(attendance.Tap)
	known := tap.At
	if tap.IsClaim() && !e.Type.Counts() {
		known = min(tap.Claim, e.At)
	}
	if in.WallClock {
		return attendance.IsEarlierReceipt(in.ReceivedAt, known)
	}
	return attendance.IsEarlierReceipt(a.Meta().Elapsed()-in.Age-e.SetBack, known)
}

// newCopyTap returns the event detail for a copy of a decided check-in.
func (a *applier) newCopyTap(in attendance.CheckIn, known store.Copies) (attendance.Tap, error) {
	first, _ := known.First.Detail.(attendance.Tap)
	standing, _ := known.Standing.Detail.(attendance.Tap)
	// A phone's own time cannot improve on a decision. The copy then only proves when a node received the check-in.
	if !a.trustsClientTime(in) && (known.Counts() || !first.Offline) {
		in.Offline, in.OnlineAt = false, 0
	}

	// The badge may have a new holder by now.
	userID := standing.UserID
	if userID == 0 {
		var err error
		if userID, err = a.userOf(in); err != nil {
			return attendance.Tap{}, err
		}
	}
	tap, err := a.newTapOf(userID, in)
	if err != nil {
		return attendance.Tap{}, err
	}
	if in.WallClock && known.IsShifted { // The clock that needed the time correction may have dated this copy, too.
		tap.Reason = attendance.ClockSuspect
	}
	tap.CopyOf = known.First.Seq
	tap.Location = first.Location // The coordinates may have expired.
	tap.Proof.Phone, tap.Proof.SharedWith = first.Proof.Phone, first.Proof.SharedWith
	return tap, nil
}

// isFinal reports whether a person's action makes the copy tap irrelevant: the check-in was undone, the user was
// erased, a reviewer has rejected the check-in, or a correction discards it on the day of the copy.
func (a *applier) isFinal(known store.Copies, tap attendance.Tap) (bool, error) {
	if a.IsUndone(known.Standing.Seq) {
		return true, nil
	}
	isErased, err := a.IsErased(tap.UserID)
	if err != nil || isErased {
		return isErased, err
	}
	if known.Standing.Type == attendance.ReviewRejected {
		// A reviewer who doubted only the time has not seen this proof of it.
		review, _ := known.Answer.Detail.(attendance.Tap)
		provesTime := !tap.IsClaim() && (review.IsClaim() || review.TakesTime())
		return !provesTime, nil
	}

	standing, _ := known.Standing.Detail.(attendance.Tap)
	if !known.Counts() || standing.Day != tap.Day {
		return false, nil
	}
	return a.IsDiscarded(known.Standing, standing)
}

// reviewCopy opens a review for a copy whose time is unreliable or too old. The standing decision stays, unless the
// reviewer accepts the copy. A check-in gets at most one such review, and none if it has had a review before.
func (a *applier) reviewCopy(known store.Copies, tap attendance.Tap) error {
	if known.HadReview || tap.OwnTime { // A client's own time is the same in every copy.
		return nil
	}
	_, err := a.decide(attendance.TapReview, tap)
	return err
}

// asSystem returns an applier for the side effects of a copy, which its sender has not asked for.
func (a *applier) asSystem() *applier {
	system := a.withoutKey()
	system.Principal, system.via = attendance.Principal{Kind: attendance.SystemPrincipal}, attendance.Via{}
	return system
}

// rejectIfOpen rejects the review that the event seq has opened, if any, because a copy replaces it.
func (a *applier) rejectIfOpen(seq uint64) error {
	if !a.IsOpen(seq) {
		return nil
	}
	_, err := a.asSystem().resolve(attendance.Resolve{Seq: seq, Note: otherCopyNote})
	return err
}

// replaceUncounted decides a better copy like a new check-in, in place of a rejection or a review. For example, a
// claim that had expired when it reached the second node counts if it reached the first node in time.
//
// A receipt that is in doubt may still be the earliest. Its review therefore opens again, as the review of a copy.
func (a *applier) replaceUncounted(standing attendance.Event, tap attendance.Tap, in attendance.CheckIn) error {
	if a.isExpiredClaim(tap, in.Session) {
		return nil
	}
	user, exists, err := a.user(tap.UserID)
	if err != nil {
		return err
	}
	staysInDoubt := a.IsOpen(standing.Seq) && doubtsReceipt(standing)
	if err := a.rejectIfOpen(standing.Seq); err != nil {
		return err
	}

	out, err := a.decideFor(user, exists, tap, in)
	if err != nil {
		return err
	}
	if err := a.CloseReview(standing.Seq, out.Seq); err != nil || !staysInDoubt {
		return err
	}

	doubted, _ := standing.Detail.(attendance.Tap)
	doubted.CopyOf, doubted.UserID = tap.CopyOf, tap.UserID
	receiver := *a
	receiver.Node = standing.Node
	_, err = receiver.decide(attendance.TapReview, doubted)
	return err
}

// applyRuleToCopy is [applier.applyRule] for a copy, whose decision replaces the standing decision. A check-in never
// gets a second record: its record either takes the copy's time as first_seen_at, or is withdrawn. A reviewer
// cannot move it to a later time.
func (a *applier) applyRuleToCopy(
	tap attendance.Tap, accepted, duplicate attendance.EventType,
) (attendance.Outcome, error) {
	known, err := a.Copies(tap.CopyOf)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if tap.ReviewOf != 0 && known.CountsBy(tap.At) {
		tap.Note = cmp.Or(tap.Note, otherCopyNote)
		return a.decide(attendance.ReviewRejected, tap)
	}
	old := known.Standing
	record, isRecord := old.Record()
	if !isRecord || a.IsWithdrawn(old.Seq) {
		out, err := a.replaceDecision(old.Seq, tap, accepted, duplicate)
		if err != nil {
			return attendance.Outcome{}, err
		}
		return out, a.takeBackFirstSeen(old, tap.CopyOf)
	}
	if record.Kind == tap.Kind && record.At-tap.At < a.Params().Window {
		return a.decideDuplicate(duplicate, tap, old.Seq)
	}

	// The record is too far from the copy, and may even be on another day.
	system := a.asSystem()
	duplicates, err := system.withdrawRecord(old, tap.CopyOf)
	if err != nil {
		return attendance.Outcome{}, err
	}
	out, err := a.replaceDecision(old.Seq, tap, accepted, duplicate)
	if err != nil {
		return attendance.Outcome{}, err
	}
	for _, e := range duplicates {
		other, _ := e.Detail.(attendance.Tap)
		if other.CopyOf == tap.CopyOf {
			err = a.CloseReview(e.Seq, out.Seq)
		} else {
			err = system.decideAgain(attendance.TimeCorrection{}, e, other)
		}
		if err != nil {
			return attendance.Outcome{}, err
		}
	}
	return out, nil
}

// takeBackFirstSeen removes the time of a replaced duplicate from the record whose first_seen_at it has set. That field
// can only move earlier, so the record is withdrawn, and is decided again with its remaining duplicates.
func (a *applier) takeBackFirstSeen(replaced attendance.Event, copyOf uint64) error {
	tap, _ := replaced.Detail.(attendance.Tap)
	hasRecord := replaced.Type.IsDuplicate() && tap.Winner >= a.Meta().FirstSeq && !a.IsWithdrawn(tap.Winner)
	if !hasRecord || tap.Delta >= 0 {
		return nil
	}
	record, err := a.Record(tap.Winner)
	if err != nil || record.FirstSeenAt != tap.At {
		return err
	}
	e, err := a.Event(tap.Winner)
	if err != nil {
		return err
	}
	own, _ := e.Detail.(attendance.Tap)
	isDiscarded, err := a.IsDiscarded(e, own)
	if err != nil || isDiscarded { // The correction names the record by that time.
		return err
	}

	system := a.asSystem()
	duplicates, err := system.withdrawRecord(e, copyOf)
	if err != nil {
		return err
	}
	for _, again := range append([]attendance.Event{e}, duplicates...) {
		old, _ := again.Detail.(attendance.Tap)
		if err := system.decideAgain(attendance.TimeCorrection{}, again, old); err != nil {
			return err
		}
	}
	return nil
}

// replaceDecision applies the duplicate rule to tap, and marks the event old as replaced by that decision.
func (a *applier) replaceDecision(
	old uint64, tap attendance.Tap, accepted, duplicate attendance.EventType,
) (attendance.Outcome, error) {
	if old != tap.ReviewOf { // Otherwise, tap itself resolves that review.
		if err := a.rejectIfOpen(old); err != nil {
			return attendance.Outcome{}, err
		}
	}
	out, err := a.acceptUnlessDuplicate(tap, accepted, duplicate)
	if err != nil {
		return attendance.Outcome{}, err
	}
	return out, a.CloseReview(old, out.Seq)
}
