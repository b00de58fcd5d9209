package people

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// changeInSteps proposes the commands that plan returns about some users, in order. Only the last one has the key. If
// the users or the groups that they teach change meanwhile, it calls plan again, which must then return the rest.
func changeInSteps(
	ctx context.Context, c *access.Caller, key string, users []uint64,
	plan func(*access.Scope) ([]attendance.Body, error),
) error {
	hasBegun := false
	err := c.RetryStale(ctx, func() error {
		var commands []attendance.Body
		var basis attendance.Basis
		if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
			if commands, err = plan(s); err != nil {
				return err
			}
			basis, err = basisOfPeople(s, users)
			return err
		}); err != nil || len(commands) == 0 {
			return err
		}

		last := len(commands) - 1
		for _, b := range commands[:last] {
			result, err := c.StepIf(ctx, b, new(basis))
			if err != nil {
				return err
			}
			hasBegun, basis.Seq = true, result.Outcome.Seq
		}
		_, err := c.ChangeIf(ctx, key, commands[last], &basis)
		return err
	})

	switch {
	case err == nil:
		return nil
	case hasBegun:
		return partly(key, err)
	}
	return problem.NotDone(key, err)
}

// basisOfPeople returns the basis of a check that reads the accounts and the memberships of some users, and the other
// teachers of their groups.
func basisOfPeople(s *access.Scope, users []uint64) (attendance.Basis, error) {
	var taught []uint64
	for _, user := range users {
		all, err := s.MembershipsOf(user)
		if err != nil {
			return attendance.Basis{}, err
		}
		for _, m := range all {
			if m.Part == store.Responsible {
				taught = append(taught, m.Group)
			}
		}
	}
	return s.Basis(attendance.DayRange{}, users...).With(nil, taught), nil
}
