package people

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// changeInSteps proposes the commands that plan returns about some users, in order. Only the last one has the key. If
// the users or any memberships change meanwhile, it calls plan again, which must then return the rest.
func changeInSteps(
	ctx context.Context, c *access.Caller, key string, users []uint64,
	plan func(*access.Scope) ([]attendance.Body, error),
) error {
	hasBegun := false
	err := c.RetryStale(ctx, func() error {
		var commands []attendance.Body
		var basis attendance.Basis
		if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
			basis = s.Basis(attendance.DayRange{}, users...)
			commands, err = plan(s)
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
