package lessons

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
)

// errNoRoll means that a lesson cannot be the roll call of its session.
var errNoRoll = errors.New("class is taken, or has an earlier lesson")

// firstRoll returns the roll call of a lesson's session, and reports whether the lesson can be saved as that roll call.
// That needs a class without a roll call, in which most pupils are unknown and no earlier lesson of the session has
// pupils. It makes the caller stand in for the homeroom teacher in s.
func firstRoll(s *access.Scope, l attendance.Lesson) (r register.RollCall, ok bool, err error) {
	group, err := s.Group(l.GroupID)
	if errors.Is(err, store.ErrNotFound) {
		return r, false, nil
	}
	if err != nil || group.Kind != attendance.Class {
		return r, false, err
	}

	session, isDuring, err := sessionOf(s, l.Slot)
	if err != nil || !isDuring || session.Day != l.Day {
		return r, false, err
	}
	earlier, _, err := List{Days: l.Days(), GroupID: l.GroupID}.read(s, func(slot attendance.Slot) bool {
		return slot.Until <= l.From && slot.Until > session.Start
	})
	if err != nil || slices.ContainsFunc(earlier, func(m Marked) bool { return len(m.Pupils()) > 0 }) {
		return r, false, err
	}

	if err := s.StandIn(l.Slot); err != nil {
		return r, false, err
	}
	if r, err = register.ReadRollCall(s, l.GroupID, session.Day, session.Number); err != nil {
		return r, false, err
	}

	unknown, there := 0, 0
	for _, seat := range r.Seats {
		if seat.Answer == register.Unknown {
			unknown++
		} else if seat.Arrived() {
			there++
		}
	}
	return r, r.Obstacle == "" && !r.IsTaken && unknown > there, nil
}

// sessionOf returns the session during a slot of the first member of its group who has one.
func sessionOf(s *access.Scope, slot attendance.Slot) (session attendance.DatedSession, isDuring bool, _ error) {
	members, err := s.MembersDuring(slot.GroupID, slot.Day.Only())
	if err != nil {
		return session, false, err
	}

	marker := NewMarker(s, slot.Day.Only())
	for _, id := range members {
		p, err := marker.read(id, slot.Day)
		if err != nil {
			return session, false, err
		}
		session, isDuring = p.facts.SessionOf(slot)
		if isDuring {
			break
		}
	}
	return session, isDuring, nil
}

// rollAnswers has the answers for the marks of pupils who were seen. Any other mark is register.Absent.
var rollAnswers = map[attendance.Code]register.Answer{
	attendance.Present: register.Present, attendance.Late: register.Late,
}

// takeRoll saves a lesson as the roll call of its session, and reports whether it could. key is that of the lesson.
//
// It sets the letters of unknown pupils only. So a subject teacher overrules no check-in, note or correction.
func takeRoll(ctx context.Context, c *access.Caller, key string, l attendance.Lesson) (bool, error) {
	request := sha256.Sum256([]byte("roll of " + key))
	derive := func(s *access.Scope) (attendance.PutRoll, error) {
		r, ok, err := firstRoll(s, l)
		if err != nil {
			return attendance.PutRoll{}, err
		}
		if !ok || len(l.Pupils()) == 0 {
			return attendance.PutRoll{}, errNoRoll
		}

		marks, err := NewMarker(s, l.Days()).Marks(l, l.Pupils())
		if err != nil {
			return attendance.PutRoll{}, err
		}
		return answersOf(l, marks, r).Derive(s)
	}

	_, err := facts.PutRoll(ctx, c, hex.EncodeToString(request[:]), request, derive)
	if errors.Is(err, errNoRoll) {
		return false, nil
	}
	return err == nil, err
}

// answersOf returns what a lesson adds to a roll call. It follows the marks, so a pupil who is missing at 07:15 and
// present in the choir at that time is present.
func answersOf(l attendance.Lesson, marks []Mark, r register.RollCall) register.Answers {
	answers := make(map[uint64]register.Answer)
	for _, m := range marks {
		answers[m.UserID] = cmp.Or(rollAnswers[m.Code], register.Absent)
	}

	t := register.Answers{
		GroupID: l.GroupID, Day: r.Session.Day, Session: r.Session.Number, Reason: l.Title,
		Changes: make(map[uint64]register.Change), Shown: []uint64{},
	}
	for _, seat := range r.Seats {
		if answer, isListed := answers[seat.ID]; isListed && seat.Answer == register.Unknown {
			t.Changes[seat.ID] = register.Change{Answer: answer}
		}
	}
	return t
}
