package fsm

import (
	"cmp"
	"errors"

	"github.com/hadir-school/hadir/attendance"
)

// checkIn applies the rule to a check-in. The order of the checks is part of the API: key (done by
// apply), claim_expired, clock_suspect, too_old, badge, user, open claims, neighbours.
func (a *applier) checkIn(b attendance.CheckIn) (attendance.Outcome, error) {
	tap, err := a.newTap(b)
	if err != nil {
		return attendance.Outcome{}, err
	}
	u, known, err := a.user(tap.UserID)
	if err == nil && a.sentBy(u.ID) {
		err = a.usePhone(b.Phone, u, &tap.Proof)
	}
	if err != nil {
		return attendance.Outcome{}, err
	}
	if tap.IsClaim() && a.level >= attendance.ClaimLevel &&
		a.Params().ClaimExpired(a.level, tap.At, a.receipt(tap), b.Session) {
		tap.Reason = attendance.ClaimExpired
		return a.decide(attendance.TapRejected, tap)
	}

	out, err := a.decideFor(u, known, tap, b)
	if err != nil || tap.Reason == attendance.TooOld {
		return out, err
	}
	return out, a.offerIfByOldClock(tap, out.Seq)
}

// decideFor decides a check-in that is in time. known reports whether its user u exists.
func (a *applier) decideFor(
	u attendance.User, known bool, tap attendance.Tap, b attendance.CheckIn,
) (_ attendance.Outcome, err error) {
	if tap.Reason != attendance.NoReason {
		return a.decide(attendance.TapReview, tap)
	}
	served := false
	if tap.ByBadge() {
		served, err = a.serves(a.Principal.ID, u.ID)
	}
	switch {
	case err != nil:
		return attendance.Outcome{}, err
	case !known:
		tap.Reason = attendance.UnknownUser
	case !u.Active:
		tap.Reason = attendance.InactiveUser
	case tap.ByBadge() && !served:
		tap.Reason = attendance.OtherGroup
		return a.decide(attendance.TapReview, tap)
	case tap.IsClaim():
		return a.claim(tap, b.Session)
	default:
		return a.applyRule(tap, attendance.TapAccepted, attendance.TapDuplicate)
	}
	if b.Recorded || tap.OwnTime {
		// The person has seen that the check-in is stored, so it must not be lost.
		return a.decide(attendance.TapReview, tap)
	}
	return a.decide(attendance.TapRejected, tap)
}

// usePhone stores that a user has checked in with a phone, or with none, and adds the status to p.
func (a *applier) usePhone(id attendance.PhoneID, u attendance.User, p *attendance.Proof) error {
	today := a.today()
	phones, err := a.Phones(u.ID)
	switch {
	case err != nil:
		return err
	case id == 0:
		if phones.OwnInUse(today) { // else a friend would only have to turn scripts off
			p.Phone = attendance.NewPhone
		}
		return nil
	case !u.Active: // an erased user must not get a phone again
		return nil
	}
	if p.SharedWith, err = a.OtherPhoneUser(id, u.ID, today); err != nil {
		return err
	}
	p.Phone, phones = phones.Use(id, today, p.SharedWith != 0)
	return a.PutPhones(u.ID, phones)
}

// newTap returns the detail of the event about a check-in. Its reason is that of its decision time, or UnknownCard.
func (a *applier) newTap(b attendance.CheckIn) (attendance.Tap, error) {
	user, err := a.userOf(b)
	if err != nil {
		return attendance.Tap{}, err
	}

	m, params := a.Meta(), a.Params()
	claim := b.Claim(a.proposedAt)
	at, reason := params.DecisionTime(claim, m.Clock, a.floor())
	if b.InDoubt { // Only the present bounds the time of a device.
		at, reason = m.Clock, attendance.ClockSuspect
	}
	ownTime := b.HasOwnTime() && a.level >= attendance.SchoolDayLevel
	if ownTime {
		b.ClaimTrusted = a.Principal.Kind == attendance.DevicePrincipal
		client := b.ClientTime
		// Else each claim from the future would open a review. After a restart, the node's clock may be the wrong one.
		if a.level >= attendance.ClaimLevel && !b.ClaimTrusted && !b.WallClock {
			client = min(client, at)
		}
		at, reason = params.OwnTime(client, at, m.Clock, a.floor())
	}
	if b.InDoubt && reason == attendance.ClockSuspect {
		at = min(claim, m.Clock)
	}
	if user == 0 {
		reason = cmp.Or(reason, attendance.UnknownCard)
	}
	if b.BySchedule {
		b.Kind, err = a.Direction(user, at)
	}
	day, minute := params.Zone.Day(at)
	return attendance.Tap{
		UserID: user, Kind: b.Kind, At: at, Day: day, Minute: uint16(minute), Claim: claim, ProposedAt: a.proposedAt,
		Location: b.Location, Place: b.Place, ClientTime: b.ClientTime, Offline: b.Offline, ClaimTrusted: b.ClaimTrusted,
		Recorded: b.Recorded, WallClock: b.WallClock, OwnTime: ownTime, Reason: reason, Badge: b.Badge,
		Proof: attendance.Proof{GateCode: b.GateCode}, OnlineAt: b.OnlineAt, BySchedule: b.BySchedule,
		FromOutside: b.FromOutside,
	}, err
}

// floor returns the time below which a check-in is too old, whatever D is. Below it, neighbours may
// have been deleted, and keys have expired, so that a repeated check-in would be accepted twice. D
// stays above it unless it was raised recently.
func (a *applier) floor() attendance.Millis {
	m := a.Meta()
	return max(m.Floor, m.KeyFloor-m.SetBack+1-a.Params().Window)
}

// applyRule accepts a check-in, or decides that it is the duplicate of a record less than W away.
func (a *applier) applyRule(tap attendance.Tap, accepted, duplicate attendance.EventType) (attendance.Outcome, error) {
	prev, next := a.Neighbours(tap.UserID, tap.Kind, tap.At, a.Params().Window)
	winner := a.Params().Conflict(tap.At, prev, next)
	if winner == nil {
		return a.decide(accepted, tap)
	}
	// If the duplicate has the earlier decision time, the user was present by then.
	if err := a.setWinner(&tap, winner.Seq, tap.At); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(duplicate, tap)
}

// setWinner sets the existing record that an event is about, and lowers the first_seen_at of the
// record to t, if that is earlier.
func (a *applier) setWinner(tap *attendance.Tap, id uint64, t attendance.Millis) error {
	record, err := a.Record(id)
	if err != nil {
		return err
	}
	tap.Winner, tap.Delta = id, tap.At-record.At
	tap.FirstSeenAt, tap.UpdatedAt = record.FirstSeenAt, record.UpdatedAt
	if t >= record.FirstSeenAt {
		return nil
	}
	tap.FirstSeenAt, tap.UpdatedAt = t, a.Meta().Clock
	return a.LowerFirstSeen(id, tap.FirstSeenAt, tap.UpdatedAt)
}

// indexCheckIn writes the rows that follow from an event about a check-in.
func (a *applier) indexCheckIn(e attendance.Event, tap attendance.Tap) error {
	a.CountCheckIn(tap.Day, e.Type)
	switch tap.Reason {
	case attendance.OfflineClaim:
		return a.OpenClaim(e.Seq, tap)
	case attendance.UnknownCard:
		return a.OpenBadge(e.Seq, tap)
	}
	if e.Type.MakesRecord() {
		if err := a.PutRecord(e); err != nil {
			return err
		}
	}
	if needsReview(e.Type, tap) {
		if err := a.OpenReview(e.Seq); err != nil {
			return err
		}
	}
	// Later events about a record: its duplicates, and the decisions of persons.
	for _, record := range []uint64{tap.Winner, tap.ReviewOf} {
		if record == 0 {
			continue
		}
		if err := a.AddTrail(record, e.Seq); err != nil {
			return err
		}
	}
	switch {
	case tap.ReviewOf == 0:
		return nil
	case tap.ByBadge(): // never a claim
		return errors.Join(a.CloseReview(tap.ReviewOf, e.Seq), a.UnlistBadge(tap.ReviewOf))
	}
	return errors.Join(a.CloseReview(tap.ReviewOf, e.Seq), a.UnlistClaim(tap.ReviewOf, tap))
}

// needsReview reports whether a person has to decide: about a check-in without a record, and about
// the claimed time of an offline check-in that was decided at its time of receipt.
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
