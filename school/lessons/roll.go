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
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// A class may have no roll call when its first lesson begins. The subject teacher can then save that lesson as the roll
// call of the session, too, with the API field as_roll. That is allowed only if the pupils about whom nothing is known
// outnumber those who are known to be at school, for example from a check-in.

// errNoRoll means that a lesson cannot be the roll call of its session.
var errNoRoll = errors.New("class has a roll call or an earlier lesson, or most of its pupils were known")

// takeRoll stores a roll call for a stored lesson, and reports whether the lesson qualifies as one. key is the lesson's
// idempotency key.
func takeRoll(ctx context.Context, c *access.Caller, key string, m Marked) (bool, error) {
	request := sha256.Sum256([]byte("roll of " + key))
	_, err := facts.PutRoll(ctx, c, hex.EncodeToString(request[:]), request, m.asRoll)
	if errors.Is(err, errNoRoll) {
		return false, nil
	}
	return err == nil, err
}

// asRoll returns the roll call that a lesson implies, or errNoRoll. The pupils' attendance codes follow from the marks
// that the lesson has stored (its observations), so they change with the lesson.
func (m Marked) asRoll(s *access.Scope) (roll attendance.PutRoll, _ error) {
	// For this roll call, the subject teacher gets the permissions of the homeroom teacher.
	if err := s.AdoptClass(m.Lesson); err != nil {
		return roll, err
	}

	roll.Reason = m.Title
	roll.Call = attendance.RollCall{GroupID: m.GroupID, Day: m.Day, ByName: true, IsObserved: true}
	members, err := unchecked.Tx(s).MembersDuring(m.GroupID, m.Days())
	if err != nil {
		return roll, err
	}

	marker, expected := NewMarker(s, m.Days()), make(map[attendance.Expectation]int)
	marker.expects = true
	var session attendance.DatedSession
	for _, id := range members {
		p, err := marker.read(id, m.Day)
		if err != nil {
			return roll, err
		}
		// Determine what was known about the pupil without this lesson. Skip a pupil for whom the lesson is outside
		// that day's sessions, or for whom the group is not the class.
		p.facts.Observations = slices.DeleteFunc(p.facts.Observations, m.hasObserved)
		look, isDuring := p.facts.LookAtLesson(m.Slot, s.Now())
		if !isDuring || look.Session.Day != m.Day || !p.facts.InClass(m.Day, m.GroupID) {
			continue
		}

		session = look.Session
		e, saw := p.facts.Expect(look), m.Listed(id)
		expected[e]++
		if saw == attendance.Absent && e != attendance.ExpectInside {
			// The pupil is missing, and is not known to be at school.
			roll.Call.Missing = append(roll.Call.Missing, id)
			if !m.HasPeriods { // An activity itself stores no absent mark.
				roll.Observations.Added = append(roll.Observations.Added, look.Observation(id, m.GroupID, saw))
			}
		}
	}

	if len(m.Pupils()) == 0 || expected[attendance.ExpectUnknown] <= expected[attendance.ExpectInside] {
		return roll, errNoRoll
	}
	roll.Call.Session = session.Number
	return roll, m.checkIsFirst(s, session)
}

// hasObserved reports whether the lesson is the source of an observation.
func (m Marked) hasObserved(o attendance.Observed) bool { return m.ID != 0 && o.LessonID == m.ID }

// checkIsFirst returns errNoRoll if a session has a roll call or an earlier lesson with pupils, or if its month is
// closed because the attendance report is signed.
func (m Marked) checkIsFirst(s *access.Scope, session attendance.DatedSession) error {
	earlier, _, err := List{Days: m.Days(), GroupID: m.GroupID}.read(s, func(l attendance.Lesson) bool {
		return l.Until <= m.From && l.Until > session.Start
	})
	if err != nil {
		return err
	}
	closings, err := unchecked.Tx(s).Closings(m.GroupID, m.Days())
	if err != nil {
		return err
	}

	if len(closings) > 0 || slices.ContainsFunc(earlier, func(m Marked) bool { return len(m.Pupils()) > 0 }) {
		return errNoRoll
	}

	_, err = unchecked.Tx(s).RollCall(m.GroupID, m.Day, session.Number)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return cmp.Or(err, errNoRoll)
}
