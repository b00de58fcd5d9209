package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// claim opens the review of a claim, unless its session has an open one of that kind that it does not replace.
func (a *applier) claim(tap attendance.Tap, session attendance.Span) (attendance.Outcome, error) {
	w := a.Params().Window
	if tap.At < session.From-w || tap.At >= session.Until+w { // none, or from a node with a wrong clock
		return a.claimOfDay(tap)
	}
	// As with records, two claims less than Params.Window apart are one.
	open, err := a.Claims(tap.UserID, min(session.From, tap.At-w+1), max(session.Until, tap.At+w))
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
	case tap.Kind == attendance.Out && tap.At >= old.At+w && received < session.Until:
		// The last departure counts.
		return a.replaceClaim(old, tap)
	case tap.Kind == attendance.In && tap.At < old.At && tap.Claim < old.Delivered:
		// The other claim has overtaken this one in a queue.
		return a.replaceClaim(old, tap)
	case received-tap.At < w:
		// It counts like a check-in with a signal, so it stays if a person rejects the other claim.
		day, minute := a.Params().Zone.Day(received)
		tap.At, tap.Day, tap.Minute = received, day, uint16(minute)
		tap.Reason = attendance.NoReason
		return a.applyRule(tap, attendance.TapAccepted, attendance.TapDuplicate)
	}
	tap.Reason = attendance.ClaimExists
	return a.decide(attendance.TapRejected, tap)
}

// receipt returns when a node received a check-in, but at most the clock.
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

// claimOfDay decides a claim that names no session, as all do below attendance.ClaimLevel. Its limits apply to the
// whole day.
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
