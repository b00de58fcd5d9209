package attendance

import (
	"errors"
	"time"

	"github.com/hadir-school/hadir/attendance/pb"
)

// MaxShifts is the number of shifts that the state keeps. A further one replaces the oldest offer.
const MaxShifts = 8

// Shift describes times that a wrong clock has given.
//
// A server starts at 06:40 with a clock that shows 13:40, and is corrected five minutes later. The shift then has the
// span from 13:40 to 13:45, and By is minus seven hours.
type Shift struct {
	First, Last uint64 // the events that may have such times
	Span               // by the wrong clock
	By          Millis // the right time less the wrong one
	State       ShiftState
}

// ShiftState is how far a shift has come.
type ShiftState uint8

// The states.
const (
	ShiftOffered  ShiftState = 1 // it waits for a person
	ShiftRunning  ShiftState = 2 // the events before First are done
	ShiftDeclined ShiftState = 3 // it is not stored, and removes its offer
)

// ShiftedAction is the action of the audit event that follows the last step of a shift.
const ShiftedAction = "clock.shifted"

// Covers reports whether the wrong clock has given the time of an event, or of its check-in.
//
// A check-in that was received at 06:35 and waited until 06:40 is dated by its age. So a leader that shows 13:40 dates
// it 13:35, before the span. A card that a kiosk has kept with its own time of 06:35 is not covered, nor is
// a time that a person has given.
func (s Shift) Covers(e Event) bool {
	has := func(t Millis) bool { return s.From <= t && t < s.Until }
	hasEvent := func(seq uint64) bool { return s.First <= seq && seq <= s.Last }
	tap, isTap := e.Detail.(Tap)
	switch {
	case !hasEvent(e.Seq) && (!e.Type.AcceptsReview() || !hasEvent(tap.ReviewOf)):
		return false
	case !isTap:
		return has(e.At)
	case tap.TimeGiven:
		return false
	case !tap.OwnTime:
		return has(tap.At) || !tap.WallClock && has(tap.ProposedAt)
	case tap.Reason == TooOld:
		return has(tap.At) || has(tap.ProposedAt)
	}
	return has(tap.At) && !s.confirms(tap)
}

// confirms reports whether a device with its own clock has shown the right time of receipt, within two minutes.
func (s Shift) confirms(tap Tap) bool {
	wrong, right := (tap.At - tap.Claim).Duration().Abs(), (tap.At - tap.Claim - s.By).Duration().Abs()
	return right < min(wrong, 2*time.Minute)
}

// AcceptsReview reports whether an event decides the check-in of a review under the rule.
func (t EventType) AcceptsReview() bool { return t == ReviewAccepted || t == ReviewDuplicate }

// Answers reports whether s replaces an offer.
func (s Shift) Answers(offer Shift) bool {
	return offer.State == ShiftOffered && offer.Last == s.Last && offer.From == s.From
}

// Fields returns the fields of a stored row.
func (s *Shift) Fields() []any {
	return []any{&s.First, &s.Last, &s.From, &s.Until, &s.By, (*uint8)(&s.State)}
}

// PutShift stores a shift, and does the next step of the first one that runs. The zero value only does the step.
type PutShift struct{ Shift }

// Op implements Body.
func (PutShift) Op() Op { return OpPutShift }

func (b PutShift) check() error {
	isTime := func(t Millis) bool { return 0 < t && t <= MaxMillis }
	switch {
	case b == PutShift{}:
		return nil
	case b.First == 0 || b.First > b.Last:
		return errors.New("events are out of range")
	case !isTime(b.From) || !isTime(b.Until) || b.From >= b.Until:
		return errors.New("span is out of range")
	case !isTime(b.From+b.By) || !isTime(b.Until+b.By):
		return errors.New("shift is out of range")
	case b.State < ShiftOffered || b.State > ShiftDeclined:
		return errors.New("state is not known")
	}
	return nil
}

func (b PutShift) canon(c codec) { c.fields(b.Fields()...) }

func (b PutShift) wire() message {
	return &pb.PutShift{
		FirstSeq: b.First, LastSeq: b.Last, FromMs: int64(b.From), UntilMs: int64(b.Until), ByMs: int64(b.By),
		State: uint32(b.State),
	}
}

func decodeShift(m *pb.PutShift) (Body, error) {
	if m.State > uint32(ShiftDeclined) {
		return nil, errRange
	}
	span := Span{Millis(m.FromMs), Millis(m.UntilMs)}
	return PutShift{Shift{m.FirstSeq, m.LastSeq, span, Millis(m.ByMs), ShiftState(m.State)}}, nil
}

// DatedToday returns the groups and users whose memberships an event has changed as of its own day, which is today.
// The deletion of a group has no users, and changes all of its memberships.
func (e Event) DatedToday(today Day) (groups, users []uint64) {
	switch d := e.Detail.(type) {
	case GroupChange:
		users = Union(Union(d.AddedMembers, d.RemovedMembers), Union(d.AddedTeachers, d.RemovedTeachers))
		// An event without a key only puts earlier changes into effect.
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

// EntersToday reports whether an event has changed a fact for its own day, which is today, so that a shift moves it.
// Rolls, lessons and departures follow the time of day, too. The other facts move only with the day.
func (e Event) EntersToday(today Day, changesDay bool) bool {
	f, _ := e.Detail.(Fact)
	isNew := changesDay && e.Type == FactCreated
	switch c := f.Content.(type) {
	case Observation:
		return c.Day == today || !c.Afterwards
	case RollCall:
		return e.Type != FactDeleted && (c.Day == today || !c.Afterwards)
	case Lesson:
		return e.Type != FactDeleted && c.Day == today
	case Correction: // A discard is about the check-ins of its day.
		return isNew && c.Day == today && len(c.Discards) == 0
	case Note: // A roll or a lesson withdraws a note without a key.
		isWithdrawn := changesDay && e.Type == FactUpdated && c.State == Withdrawn && e.Key == ""
		isDeparture := e.Type == FactCreated && c.Reason.IsDeparture()
		return (isNew || isWithdrawn || isDeparture) && c.Days() == today.Only()
	}
	return false
}
