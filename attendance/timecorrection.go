package attendance

import (
	"errors"
	"time"

	"github.com/hadir-school/hadir/attendance/pb"
)

// If a server's clock was wrong, the check-ins and entries of that time have wrong dates. This file defines the time
// correction that repairs them, and selects the events that it must move.
//
// A seq is the sequence number of an event, and a [Tap] is the detail of an event about a check-in. A review is a
// doubtful check-in that staff accept or reject. A [Fact] is entered data, such as a roll call or a leave note.

// MaxTimeCorrections is the maximum number of stored time corrections. Adding another drops the oldest proposed
// correction.
const MaxTimeCorrections = 8

// TimeCorrection is a time correction: it selects the events that were dated by a wrong clock, and specifies how far to
// move their times. It is unrelated to a work shift.
//
// For example, a server starts at 06:40 with a clock that shows 13:40, and the clock is fixed five minutes later. Span
// is then 13:40 to 13:45, and By is minus seven hours. A check-in that was dated 13:42 moves to 06:42.
type TimeCorrection struct {
	First, Last uint64 // seqs of the first and the last event that may be affected
	Span               // the affected times, as the wrong clock showed them
	By          Millis // the correct time minus the wrong time
	State       TimeCorrectionState
}

// TimeCorrectionState is the state of a time correction.
type TimeCorrectionState uint8

// States of a time correction.
const (
	TimeCorrectionOffered  TimeCorrectionState = 1 // proposed; an administrator must accept or decline it
	TimeCorrectionRunning  TimeCorrectionState = 2 // being applied; the events before First are done
	TimeCorrectionDeclined TimeCorrectionState = 3 // only in a command, which removes the proposed correction
)

// ShiftedAction is the action of the audit event that marks the completion of a time correction.
const ShiftedAction = "clock.shifted"

// StartsTimeCorrection reports whether e is the audit note with which a time correction begins.
func (e Event) StartsTimeCorrection() bool {
	note, _ := e.Detail.(AuditNote)
	return note.Action == "clock.shift_started"
}

// IsOfTimeCorrection reports whether e begins or ends a time correction, or withdraws a record to decide it again.
func (e Event) IsOfTimeCorrection() bool {
	note, _ := e.Detail.(AuditNote)
	tap, _ := e.Detail.(Tap)
	return e.StartsTimeCorrection() || note.Action == ShiftedAction || e.Type == RecordWithdrawn && tap.CopyOf == 0
}

// Covers reports whether e, or the check-in that e records, was dated by the wrong clock.
//
// A queued check-in is dated by subtracting its age from the leader's clock, so it may be covered although its time is
// outside the span. In the example at [TimeCorrection], a check-in that is received at 06:35 and proposed at 06:40 is
// dated 13:35, and is covered. A card scan that a kiosk dated 06:35 with its own clock is not covered. Neither is a
// time that a reviewer entered.
func (s TimeCorrection) Covers(e Event) bool {
	has := func(t Millis) bool { return s.From <= t && t < s.Until }
	hasEvent := func(seq uint64) bool { return s.First <= seq && seq <= s.Last }
	tap, isTap := e.Detail.(Tap)
	switch {
	case !hasEvent(e.Seq) && (!e.Type.AcceptsReview() || !hasEvent(tap.ReviewOf)):
		// The event is outside the range, and does not accept a review that was opened within it.
		return false
	case !isTap:
		return has(e.At)
	case tap.TimeGiven:
		// A reviewer entered the time.
		return false
	case !tap.OwnTime:
		// The servers dated the check-in. Unless WallClock is set, the time derives from the leader's ProposedAt.
		return has(tap.At) || !tap.WallClock && has(tap.ProposedAt)
	case tap.Reason == TooOld:
		// The device dated the check-in, and it seemed too old. The wrong clock may be the device's or the leader's.
		return has(tap.At) || has(tap.ProposedAt)
	}
	// The device dated the check-in. Its time moves unless it is evidently correct.
	return has(tap.At) && !s.confirms(tap)
}

// confirms reports whether the device dated tap correctly with its own clock: its time is within two minutes of the
// corrected time of receipt, and nearer to that time than to the uncorrected one.
func (s TimeCorrection) confirms(tap Tap) bool {
	// tap.Claim is the time of receipt by the wrong clock.
	wrong, right := (tap.At - tap.Claim).Duration().Abs(), (tap.At - tap.Claim - s.By).Duration().Abs()
	return right < min(wrong, 2*time.Minute)
}

// AcceptsReview reports whether the event type records that a reviewer accepted a check-in. The check-in then became
// either a record or a duplicate.
func (t EventType) AcceptsReview() bool { return t == ReviewAccepted || t == ReviewDuplicate }

// Answers reports whether offer is a proposed correction that s accepts, declines or replaces. The two match if they
// have the same Last and From.
func (s TimeCorrection) Answers(offer TimeCorrection) bool {
	return offer.State == TimeCorrectionOffered && offer.Last == s.Last && offer.From == s.From
}

// Fields returns pointers to the stored fields, for [EncodeRow] and [DecodeRow].
func (s *TimeCorrection) Fields() []any {
	return []any{&s.First, &s.Last, &s.From, &s.Until, &s.By, (*uint8)(&s.State)}
}

// PutTimeCorrection is the command that proposes, starts or declines a time correction. It then applies the next step
// of the first running correction. The zero value only applies that step.
type PutTimeCorrection struct{ TimeCorrection }

// Op implements Body.
func (PutTimeCorrection) Op() Op { return OpPutTimeCorrection }

func (b PutTimeCorrection) check() error {
	isTime := func(t Millis) bool { return 0 < t && t <= MaxMillis }
	switch {
	case b == PutTimeCorrection{}:
		return nil
	case b.First == 0 || b.First > b.Last:
		return errors.New("events are out of range")
	case !isTime(b.From) || !isTime(b.Until) || b.From >= b.Until:
		return errors.New("span is out of range")
	case !isTime(b.From+b.By) || !isTime(b.Until+b.By):
		return errors.New("time correction is out of range")
	case b.State < TimeCorrectionOffered || b.State > TimeCorrectionDeclined:
		return errors.New("state is not known")
	}
	return nil
}

func (b PutTimeCorrection) canon(c codec) { c.fields(b.Fields()...) }

func (b PutTimeCorrection) wire() message {
	return &pb.PutShift{
		FirstSeq: b.First, LastSeq: b.Last, FromMs: int64(b.From), UntilMs: int64(b.Until), ByMs: int64(b.By),
		State: uint32(b.State),
	}
}

func decodeTimeCorrection(m *pb.PutShift) (Body, error) {
	if m.State > uint32(TimeCorrectionDeclined) {
		return nil, errRange
	}
	span := Span{Millis(m.FromMs), Millis(m.UntilMs)}
	return PutTimeCorrection{
		TimeCorrection{m.FirstSeq, m.LastSeq, span, Millis(m.ByMs), TimeCorrectionState(m.State)},
	}, nil
}

// DatedToday returns the groups and users whose memberships e changed with immediate effect. A time correction must
// move such changes to the correct day. today is the local day of e. For the deletion of a group, users is empty, and
// all of the group's memberships are affected.
func (e Event) DatedToday(today Day) (groups, users []uint64) {
	switch d := e.Detail.(type) {
	case GroupChange:
		users = Union(Union(d.AddedMembers, d.RemovedMembers), Union(d.AddedTeachers, d.RemovedTeachers))
		// An event without an idempotency key only applies changes that were scheduled earlier, with their own dates.
		if e.Type == GroupDeleted || e.Key != "" && len(users) > 0 {
			return []uint64{d.Group.ID}, users
		}
	case MembershipChange:
		if d.Since == today {
			return []uint64{d.GroupID}, d.Users
		}
	case Promotion:
		if d.On == today {
			return []uint64{d.From, d.To}, d.Users
		}
	}
	return nil, nil
}

// EntersToday reports whether e changed a fact for what was then the current day, so that a time correction must move
// the fact. today is the local day of e, and changesDay is whether the correction moves e to another day.
//
// Roll calls, lessons, observations and departure notes contain a time of day, so they move even within a day. Any
// other [Note], and a manual [Correction], moves only if changesDay is true.
func (e Event) EntersToday(today Day, changesDay bool) bool {
	if e.Restores() { // An earlier event has dated that version.
		return false
	}
	f, _ := e.Detail.(Fact)
	isNew := changesDay && e.Type == FactCreated
	switch c := f.Content.(type) {
	case Observation:
		// A teacher's mark for another day counts if its session was still running, as in a night session.
		return c.Day == today || !c.Afterwards
	case RollCall:
		return e.Type != FactDeleted && (c.Day == today || !c.Afterwards)
	case Lesson:
		return e.Type != FactDeleted && c.Day == today
	case Correction:
		// A correction that discards check-ins stays, because it refers to the check-ins of its day.
		return isNew && c.Day == today && len(c.Discards) == 0
	case Note:
		// A withdrawal without an idempotency key was made by a roll call or a lesson, and so moves with it.
		isWithdrawn := changesDay && e.Type == FactUpdated && c.State == Withdrawn && e.Key == ""
		isDeparture := e.Type == FactCreated && c.Reason.IsDeparture()
		return (isNew || isWithdrawn || isDeparture) && c.Days() == today.Only()
	}
	return false
}
