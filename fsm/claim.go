package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A claim is a check-in that a user's phone made offline, and delivered later. Only the phone vouches for its time, so
// a person must review it. To keep the reviews few, a user has at most one open claim for the arrival and one for the
// departure in each session of the school day. For example, a pupil claims an arrival at 06:50 and another at 07:30.
// The first opens a review, and the second is rejected.

// claim decides a claim. It opens a review if the session has no open claim in the same direction. Otherwise, the new
// claim replaces the open one, counts as an ordinary check-in, or is rejected.
//
// tap describes the check-in. tap.At is the phone's time, and tap.Claim, despite its name, is when a node received it.
func (a *applier) claim(tap attendance.Tap, session attendance.Span) (attendance.Outcome, error) {
	// Two check-ins in the same direction are duplicates if they are less than window apart, by default five minutes.
	window := a.Params().Window
	// The command names no session, or a node with a wrong clock has chosen the wrong session.
	if tap.At < session.From-window || tap.At >= session.Until+window {
		return a.claimOfDay(tap)
	}
	// Claims less than window apart conflict too, even across the bounds of the session.
	open, err := a.Claims(tap.UserID, min(session.From, tap.At-window+1), max(session.Until, tap.At+window))
	if err != nil {
		return attendance.Outcome{}, err
	}
	open = slices.DeleteFunc(open, func(c attendance.Claim) bool { return c.Kind != tap.Kind })
	tap.Reason = attendance.OfflineClaim
	if len(open) == 0 {
		return a.decide(attendance.TapReview, tap)
	}
	old, received := open[len(open)-1], a.receipt(tap)
	switch {
	case tap.Kind == attendance.Out && tap.At >= old.At+window && received < session.Until:
		// The pupil has left again, clearly later, and the claim arrived before the session ended. The last departure
		// counts.
		return a.replaceClaim(old, tap)
	case tap.Kind == attendance.In && tap.At < old.At && tap.Claim < old.Delivered:
		// This arrival is earlier, and was received first, but it waited in a queue while the open claim was decided.
		return a.replaceClaim(old, tap)
	case received-tap.At < window:
		// The claim arrived almost at once, so it counts as an online check-in at its time of receipt. The record then
		// remains even if a reviewer rejects the open claim.
		day, minute := a.Params().Zone.Day(received)
		tap.At, tap.Day, tap.Minute = received, day, uint16(minute)
		tap.Reason = attendance.NoReason
		return a.applyRule(tap, attendance.TapAccepted, attendance.TapDuplicate)
	}
	tap.Reason = attendance.ClaimExists
	return a.decide(attendance.TapRejected, tap)
}

// receipt returns when a node received a check-in, capped at the replicated clock.
func (a *applier) receipt(tap attendance.Tap) attendance.Millis {
	return min(tap.Claim, a.Meta().Clock)
}

const replacedNote = "replaced by another claim"

// replaceClaim opens the review of a claim, and rejects an older one.
func (a *applier) replaceClaim(old attendance.Claim, tap attendance.Tap) (attendance.Outcome, error) {
	out, err := a.decide(attendance.TapReview, tap)
	if err != nil {
		return out, err
	}
	_, err = a.withoutKey().resolve(attendance.Resolve{Seq: old.Seq, Note: replacedNote})
	return out, err
}

// claimOfDay opens the review of a claim without a session. That includes all claims in log entries from before
// attendance.ClaimLevel. If the user already has attendance.MaxClaims open claims on that day, the review gets the
// reason TooMany.
func (a *applier) claimOfDay(tap attendance.Tap) (attendance.Outcome, error) {
	zone := a.Params().Zone
	open, err := a.Claims(tap.UserID, zone.StartFor(a.level, tap.Day), zone.StartFor(a.level, tap.Day+1))
	if err != nil {
		return attendance.Outcome{}, err
	}
	tap.Reason = attendance.OfflineClaim
	if len(open) >= attendance.MaxClaims {
		tap.Reason = attendance.TooMany
	}
	return a.decide(attendance.TapReview, tap)
}
