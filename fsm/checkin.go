package fsm

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
)

// This file decides check-ins. The event of a decision contains an attendance.Tap, and an accepted check-in is an
// attendance record. A check-in that a person must decide opens a review. A badge is a card or a PIN that a device has
// read. The duplicate rule accepts only one check-in per user and direction within Params.Window, by default five
// minutes.
//
// A claim is a check-in that a user's phone made offline, so that only the phone vouches for its time. The field
// Tap.Claim is unrelated: it is the time at which a node received the check-in, its receipt.

// checkIn decides a check-in and stores the decision as an event. A rejection is an outcome; an error comes from the
// database and aborts the transaction.
//
// The first check that fails determines the outcome, so their order is part of the API:
//
//  1. The idempotency key is new. [applier.apply] has checked this.
//  2. An offline claim has arrived in time (claim_expired).
//  3. The time is plausible (clock_suspect, too_old).
//  4. A badge has a holder.
//  5. The user exists, and was active at the time of the check-in. A badge was read by a device that serves the user.
//  6. An offline claim is compatible with the user's open claims.
//  7. The duplicate rule finds no conflict.
func (a *applier) checkIn(in attendance.CheckIn) (attendance.Outcome, error) {
	tap, err := a.newTap(in)
	if err != nil {
		return attendance.Outcome{}, err
	}
	user, exists, err := a.user(tap.UserID)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if a.sentBy(user.ID) { // It is the user's own check-in, so note which phone sent it.
		if err := a.usePhone(in.Phone, user, &tap.Proof); err != nil {
			return attendance.Outcome{}, err
		}
	}
	if a.isExpiredClaim(tap, in.Session) {
		tap.Reason = attendance.ClaimExpired
		return a.decide(attendance.TapRejected, tap)
	}

	outcome, err := a.decideFor(user, exists, tap, in)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if tap.Reason == attendance.TooOld {
		return outcome, nil // No time correction is offered, because the reviewer can set the time.
	}
	// If the server's clock was just changed, the device may have used the old time. Propose a correction for that.
	return outcome, a.offerIfByOldClock(tap, outcome.Seq)
}

// isExpiredClaim reports whether tap is a claim that reached a node too late. session is the part of the school day
// that the claim is for. A period whose data was lost in a restore from a backup does not count towards its age.
func (a *applier) isExpiredClaim(tap attendance.Tap, session attendance.Span) bool {
	if !tap.IsClaim() || a.level < attendance.ClaimLevel {
		return false
	}
	received := tap.At + a.lost.Age(tap.At, a.receipt(tap))
	return a.Params().ClaimExpired(a.level, tap.At, received, session)
}

// decideFor runs checks 3 to 7 of [applier.checkIn] and stores the decision. exists reports whether user was found.
func (a *applier) decideFor(
	user attendance.User, exists bool, tap attendance.Tap, in attendance.CheckIn,
) (attendance.Outcome, error) {
	// newTap has found an implausible time, or a badge without a holder.
	if tap.Reason != attendance.NoReason {
		return a.decide(attendance.TapReview, tap)
	}
	mayCheckIn, err := a.MayCheckIn(user, tap.At)
	if err != nil {
		return attendance.Outcome{}, err
	}

	switch {
	case !exists:
		return a.rejectOrReview(tap, in, attendance.UnknownUser)
	case !mayCheckIn:
		return a.rejectOrReview(tap, in, attendance.InactiveUser)
	}
	return a.decideForActive(tap, in.Session)
}

// decideForActive is the rest of decideFor, for a user whose account admits the check-in.
func (a *applier) decideForActive(tap attendance.Tap, session attendance.Span) (attendance.Outcome, error) {
	isOtherGroup, err := a.isOutsideDeviceGroups(tap, tap.UserID)
	if err != nil {
		return attendance.Outcome{}, err
	}

	switch {
	case isOtherGroup:
		tap.Reason = attendance.OtherGroup
		return a.decide(attendance.TapReview, tap)
	case tap.IsClaim():
		return a.claim(tap, session)
	}
	return a.applyRule(tap, attendance.TapAccepted, attendance.TapDuplicate)
}

// isOutsideDeviceGroups reports whether a device has read the badge of a user whom it does not serve.
func (a *applier) isOutsideDeviceGroups(tap attendance.Tap, userID uint64) (bool, error) {
	if !tap.ByBadge() {
		return false, nil
	}
	isServed, err := a.serves(a.Principal.ID, userID)
	if err != nil {
		return false, err
	}
	return !isServed, nil
}

// rejectOrReview rejects a check-in. It opens a review instead if the check-in has waited in a node's queue (Recorded)
// or on the client (OwnTime). In that case the person has already seen a confirmation, and would never learn of a
// rejection.
func (a *applier) rejectOrReview(
	tap attendance.Tap, in attendance.CheckIn, reason attendance.Reason,
) (attendance.Outcome, error) {
	tap.Reason = reason
	if in.Recorded || tap.OwnTime {
		return a.decide(attendance.TapReview, tap)
	}
	return a.decide(attendance.TapRejected, tap)
}

// usePhone records which phone signed a user's own check-in, and sets the phone's status in proof. id is 0 for an
// unsigned check-in. The status is evidence for teachers, and never affects the decision.
func (a *applier) usePhone(id attendance.PhoneID, user attendance.User, proof *attendance.Proof) error {
	today := a.today()
	phones, err := a.Phones(user.ID)
	if err != nil {
		return err
	}
	if id == 0 {
		// A missing signature counts as a new phone. Otherwise, a friend could hide by disabling JavaScript.
		if phones.OwnInUse(today) {
			proof.Phone = attendance.NewPhone
		}
		return nil
	}
	if !user.Active {
		return nil // A queued check-in must not store the phone of an erased user again.
	}

	proof.SharedWith, err = a.OtherPhoneUser(id, user.ID, today)
	if err != nil {
		return err
	}
	proof.Phone, phones = phones.Use(id, today, proof.SharedWith != 0)
	return a.PutPhones(user.ID, phones)
}

// newTap returns the event detail for a check-in, with its user, time and direction resolved. It writes nothing. The
// result's Reason is set if the time needs a review or, failing that, if the badge has no holder.
func (a *applier) newTap(in attendance.CheckIn) (attendance.Tap, error) {
	userID, err := a.userOf(in)
	if err != nil {
		return attendance.Tap{}, err
	}
	return a.newTapOf(userID, in)
}

// newTapOf is like newTap for a check-in whose user is known. userID is 0 for a badge without a holder.
func (a *applier) newTapOf(userID uint64, in attendance.CheckIn) (attendance.Tap, error) {
	at, reason := a.timeOf(in)
	if userID == 0 {
		reason = cmp.Or(reason, attendance.UnknownCard)
	}
	kind, err := a.directionOf(in, userID, at)
	if err != nil {
		return attendance.Tap{}, err
	}

	day, minute := a.Params().Zone.Day(at)
	return attendance.Tap{
		UserID:     userID,
		Badge:      in.Badge,
		Kind:       kind,
		BySchedule: in.BySchedule,
		Reason:     reason,

		At:         at,
		Day:        day,
		Minute:     uint16(minute),
		Claim:      in.Claim(a.proposedAt),
		ProposedAt: a.proposedAt,
		Recorded:   in.Recorded,
		WallClock:  in.WallClock,

		ClientTime:   in.ClientTime,
		Offline:      in.Offline,
		OwnTime:      a.usesClientTime(in),
		ClaimTrusted: a.trustsClientTime(in),
		OnlineAt:     in.OnlineAt,

		Location:    in.Location,
		Place:       in.Place,
		Proof:       attendance.Proof{GateCode: in.GateCode},
		FromOutside: in.FromOutside,
	}, nil
}

// directionOf returns whether a check-in is an arrival or a departure.
func (a *applier) directionOf(in attendance.CheckIn, userID uint64, at attendance.Millis) (attendance.Kind, error) {
	// BySchedule means that the device names no direction, so that the user's hours determine it.
	if !in.BySchedule {
		return in.Kind, nil
	}
	return a.DirectionFor(a.level, userID, at)
}

// timeOf returns the time at which a check-in counts, and a reason if that time needs a review.
//
// For example, a node receives a check-in at 07:00, and the leader proposes it at 07:03:
//
//	ordinary check-in                            07:00
//	stored by a kiosk at 06:40                   06:40
//	ordinary, the node's clock in doubt          07:00, ClockSuspect
//	stored at 06:40, the node's clock in doubt   06:40
func (a *applier) timeOf(in attendance.CheckIn) (attendance.Millis, attendance.Reason) {
	clock := a.Meta().Clock
	// received is the time of receipt. reason is set if that time is in the future, or too far in the past.
	received, reason := a.timeLimits().DecisionTime(in.Claim(a.proposedAt), clock, a.floor())
	if !a.usesClientTime(in) {
		if in.InDoubt {
			return received, attendance.ClockSuspect
		}
		return received, reason
	}
	if !in.InDoubt {
		return a.clientTimeOf(in, received)
	}

	// The time of receipt is unreliable, so only the replicated clock bounds the client's time.
	at, reason := a.clientTimeOf(in, clock)
	if reason == attendance.ClockSuspect {
		return received, reason
	}
	return at, reason
}

// clientTimeOf is like timeOf for a check-in that counts at the client's time. The result is at most latest.
func (a *applier) clientTimeOf(in attendance.CheckIn, latest attendance.Millis) (attendance.Millis, attendance.Reason) {
	clientTime := in.ClientTime
	// A phone's time is capped, or every claim from the future would open another review. The exception is a receipt
	// dated by the node's wall clock, because that clock may be the wrong one.
	if a.level >= attendance.ClaimLevel && !a.trustsClientTime(in) && !in.WallClock {
		clientTime = min(clientTime, latest)
	}
	return a.timeLimits().OwnTime(clientTime, latest, a.Meta().Clock, a.floor())
}

// usesClientTime reports whether a check-in counts at the client's time instead of the time of receipt.
func (a *applier) usesClientTime(in attendance.CheckIn) bool {
	return in.HasOwnTime() && a.level >= attendance.SchoolDayLevel
}

// trustsClientTime reports whether the client's time counts without a review, which is true only for the school's
// devices. If the client's time is unused, the command's flag is stored unchanged.
func (a *applier) trustsClientTime(in attendance.CheckIn) bool {
	if !a.usesClientTime(in) {
		return in.ClaimTrusted
	}
	return a.Principal.Kind == attendance.DevicePrincipal
}

// timeLimits returns the parameters for checking times. It extends Deferral, the age up to which a check-in needs no
// review, by the periods whose data was lost in a restore.
func (a *applier) timeLimits() attendance.Params {
	p := a.Params()
	p.Deferral = a.lost.Extend(p.Deferral, a.Meta().Clock)
	return p
}

// floor returns the time below which the history is incomplete: accepted check-ins may have been deleted, or their
// idempotency keys may have expired, so a retry could be accepted twice. A check-in that is older than Params.Deferral
// goes to review anyway, so the floor matters only after that parameter was raised.
func (a *applier) floor() attendance.Millis {
	m := a.Meta()
	// KeyFloor ignores that the clock was ever set back. Subtracting SetBack converts it to the clock's time.
	expired := m.KeyFloor - m.SetBack
	// After a backup from below LostTimeLevel is restored, KeyFloor may lie inside the lost interval. The state has no
	// keys from that interval, so the history is complete from the interval's start.
	expired -= a.lost.Extend(0, expired)
	return max(m.Floor, expired+1-a.Params().Window)
}

// applyRule applies the duplicate rule, [attendance.Params.Conflict], and stores an event of type accepted or
// duplicate.
//
// The first check-in in the log wins, even against an earlier time. For example, a check-in from 06:58 leaves a queue
// after one from 07:01 was accepted. It is a duplicate, but lowers the record's first_seen_at to 06:58, so the delay
// does not make the pupil late.
func (a *applier) applyRule(tap attendance.Tap, accepted, duplicate attendance.EventType) (attendance.Outcome, error) {
	if tap.CopyOf >= a.Meta().FirstSeq { // It is a copy, and its first decision is still stored.
		return a.applyRuleToCopy(tap, accepted, duplicate)
	}
	return a.acceptUnlessDuplicate(tap, accepted, duplicate)
}

// acceptUnlessDuplicate is applyRule for a check-in without a record of its own.
func (a *applier) acceptUnlessDuplicate(
	tap attendance.Tap, accepted, duplicate attendance.EventType,
) (attendance.Outcome, error) {
	prev, next := a.Neighbours(tap.UserID, tap.Kind, tap.At, a.Params().Window)
	winner := a.Params().Conflict(tap.At, prev, next)
	if winner == nil {
		return a.decide(accepted, tap)
	}
	return a.decideDuplicate(duplicate, tap, winner.Seq)
}

// decideDuplicate stores tap as a duplicate of a record. It gets the reason Reversal if it changes the person's
// whereabouts, as an arrival at 07:02 does after an arrival at 07:00 and a departure at 07:01.
func (a *applier) decideDuplicate(
	typ attendance.EventType, tap attendance.Tap, recordID uint64,
) (attendance.Outcome, error) {
	if err := a.setWinner(&tap, recordID, tap.At); err != nil {
		return attendance.Outcome{}, err
	}
	if a.level < attendance.ReversalLevel {
		return a.decide(typ, tap)
	}

	tap.MayReverse = true
	reverses, err := a.Reverses(tap)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if reverses {
		tap.Reason = attendance.Reversal
	}
	return a.decide(typ, tap)
}

// setWinner links tap to an existing attendance record, and lowers the record's first_seen_at if seenAt is earlier.
func (a *applier) setWinner(tap *attendance.Tap, recordID uint64, seenAt attendance.Millis) error {
	record, err := a.Record(recordID)
	if err != nil {
		return err
	}
	tap.Winner = recordID
	tap.Delta = tap.At - record.At
	if seenAt >= record.FirstSeenAt {
		tap.FirstSeenAt, tap.UpdatedAt = record.FirstSeenAt, record.UpdatedAt
		return nil
	}
	tap.FirstSeenAt, tap.UpdatedAt = seenAt, a.Meta().Clock
	return a.LowerFirstSeen(recordID, tap.FirstSeenAt, tap.UpdatedAt)
}

// indexCheckIn updates the counters, the attendance records and the open reviews for a check-in event.
func (a *applier) indexCheckIn(event attendance.Event, tap attendance.Tap) error {
	a.CountCheckIn(tap.Day, event.Type)
	if tap.CopyOf != 0 { // The trail of the first decision lists the events about further copies.
		if err := a.AddTrail(tap.CopyOf, event.Seq); err != nil {
			return err
		}
	}
	// A removal releases the person's badges, so her scans are those of an unknown card.
	mayBeRemoved := tap.Reason == attendance.UnknownCard && a.level >= attendance.RemovedScanLevel
	if mayBeRemoved || tap.Reason == attendance.InactiveUser && a.level >= attendance.UndoLevel {
		if err := a.AddTurnedAway(event.Seq, tap); err != nil {
			return err
		}
	}
	// Claims and unknown badges have their own lists of open reviews.
	switch tap.Reason {
	case attendance.OfflineClaim:
		return a.OpenClaim(event.Seq, tap)
	case attendance.UnknownCard:
		return a.OpenBadge(event.Seq, tap)
	}

	if event.Type.MakesRecord() {
		if err := a.PutRecord(event); err != nil {
			return err
		}
	}
	if needsReview(event.Type, tap) {
		if err := a.OpenReview(event.Seq); err != nil {
			return err
		}
	}
	// Winner is the existing record that the event refers to. That record's history (its trail) lists the event.
	if tap.Winner != 0 {
		if err := a.AddTrail(tap.Winner, event.Seq); err != nil {
			return err
		}
	}
	if tap.ReviewOf != 0 {
		return a.indexResolution(event.Seq, tap)
	}
	return nil
}

// indexResolution closes the review tap.ReviewOf, which the event seq has resolved.
func (a *applier) indexResolution(seq uint64, tap attendance.Tap) error {
	if err := a.AddTrail(tap.ReviewOf, seq); err != nil {
		return err
	}
	if err := a.CloseReview(tap.ReviewOf, seq); err != nil {
		return err
	}
	if tap.ByBadge() { // A badge comes from a device, so it is never a claim.
		return a.UnlistBadge(tap.ReviewOf)
	}
	return a.UnlistClaim(tap.ReviewOf, tap)
}

// needsReview reports whether an event opens a manual review. Besides TapReview, this applies to an offline check-in
// from below [attendance.SchoolDayLevel]: it counts at its receipt, and a reviewer decides about the client's time. If
// it is a duplicate, the review is needed only if the client's time is earlier than the record's.
func needsReview(typ attendance.EventType, tap attendance.Tap) bool {
	atReceipt := tap.Offline && !tap.OwnTime
	switch typ {
	case attendance.TapReview:
		return true
	case attendance.TapAccepted, attendance.ReviewAccepted:
		return atReceipt
	case attendance.TapDuplicate, attendance.ReviewDuplicate:
		return atReceipt && tap.ClientTime < tap.FirstSeenAt
	}
	return false
}
