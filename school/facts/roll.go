package facts

import (
	"cmp"
	"context"
	"crypto/sha256"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// This file stores a roll call that a teacher has taken, together with the records (facts) that follow from it. For
// example, a teacher marks Ani present and Budi sick. That can store an observation (what the teacher saw of a pupil),
// a correction (an attendance code set by hand) and a note (leave, such as for sickness).
//
// A month is closed once its attendance report has been signed. A roll call must not change such a report.

// PutRoll atomically stores a roll call with its observations, corrections and notes, and returns the roll call.
// request is the hash of the caller's request. derive returns the command for a state, and checks the caller's
// permission to take that roll call. It is called again if another change comes first.
func PutRoll(
	ctx context.Context, c *access.Caller, key string, request [sha256.Size]byte,
	derive func(*access.Scope) (attendance.PutRoll, error),
) (call attendance.Fact, err error) {
	err = c.RetryStale(ctx, func() (err error) {
		call, err = attemptRoll(ctx, c, key, request, derive)
		return err
	})
	return call, err
}

// attemptRoll is one attempt of PutRoll. It derives and checks the command in a read transaction, and then proposes it.
// If the key has been used for the same request, it returns the earlier result.
func attemptRoll(
	ctx context.Context, c *access.Caller, key string, request [sha256.Size]byte,
	derive func(*access.Scope) (attendance.PutRoll, error),
) (attendance.Fact, error) {
	var roll attendance.PutRoll
	var basis attendance.Basis
	var result cluster.Result
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		s.MarkChecked() // Callers may see their own earlier decision.
		result.Outcome, err = Answered(s, c, key, attendance.PutRoll{Request: request})
		if err != nil || result.Outcome.Replayed {
			return err
		}

		if roll, err = derive(s); err != nil {
			return err
		}
		roll.Request, roll.Seq = request, s.Meta().Seq
		basis = s.Basis(roll.Call.Days(), roll.People()...).With(nil, roll.Call.NamedGroups())
		return checkRoll(s, roll)
	})
	if err != nil {
		return attendance.Fact{}, problem.NotDone(key, err)
	}

	if !result.Outcome.Replayed {
		if result, err = c.ChangeIf(ctx, key, roll, &basis); err != nil {
			return attendance.Fact{}, err
		}
	}
	return access.DetailOf[attendance.Fact](ctx, c, key, result)
}

// checkRoll returns a problem unless the caller may store each note, correction and observation of a roll call.
func checkRoll(s *access.Scope, roll attendance.PutRoll) error {
	for _, id := range roll.Withdrawn {
		f, err := unchecked.Tx(s).Fact(attendance.NoteFact, id)
		if err != nil {
			return err
		}
		note := as[attendance.Note](f.Content)
		note.State = attendance.Withdrawn
		if err := checkRollFact(s, f.Content, note); err != nil {
			return err
		}
	}

	// A letter is the attendance code that the teacher chose for one member.
	for _, code := range roll.Codes {
		for _, content := range roll.Facts(code, 0) {
			if err := checkRollFact(s, nil, content); err != nil {
				return err
			}
		}
	}

	return checkTicks(s, roll.Observations)
}

// checkTicks returns a problem if a roll call adds or deletes a present or late mark in a month that another of the
// member's groups has closed. An absent mark changes no code in a signed report.
func checkTicks(s *access.Scope, x attendance.ObservationChanges) error {
	changed := slices.Clone(x.Added)
	for _, id := range x.Deleted {
		f, err := unchecked.Tx(s).Fact(attendance.ObservationFact, id)
		if err != nil {
			return err
		}
		changed = append(changed, as[attendance.Observation](f.Content))
	}

	for _, o := range changed {
		isClosed, err := s.IsClosedFor(o.UserID, o.Day)
		if err != nil {
			return err
		}
		if isClosed && o.IsTick() {
			return ErrClosedRoll
		}
	}
	return nil
}

// checkRollFact returns a problem unless the caller may make a change, and it is outside closed months, even for an
// administrator. A roll call gives no reason per member, which the revision of a closed month requires.
func checkRollFact(s *access.Scope, old, changed attendance.Content) error {
	_, closed, err := closedMonths(s, old, changed)
	if err != nil || len(closed) > 0 {
		return cmp.Or(err, error(ErrClosedRoll))
	}
	return checkChange(s, old, changed)
}

// ErrClosedRoll refuses a roll call in a closed month.
var ErrClosedRoll = problem.New(problem.CodeMonthClosed, "An administrator can correct each member, with a reason.")
