package admin

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// AwaitsChoice reports whether old data is held, or will be when the command level rises.
func AwaitsChoice(tx *store.ReadTx) (bool, error) {
	old, err := tx.PredatesRetention()
	return old || tx.IsHeld(), err
}

// ParamsToChange returns the parameters after all earlier decisions, and whether the site [AwaitsChoice]. Errors name
// the key of the change.
func ParamsToChange(ctx context.Context, c *access.Caller, key string) (p attendance.Params, held bool, err error) {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		p = s.Params()
		held, err = AwaitsChoice(s.ReadTx)
		return err
	}); err != nil {
		return p, held, problem.NotDone(key, err)
	}
	return p, held, nil
}

// SetParams replaces the parameters of the site.
func SetParams(ctx context.Context, c *access.Caller, key string, p attendance.Params) error {
	_, err := c.Change(ctx, key, attendance.SetParams{Params: p})
	return err
}

// ReadCountsFrom reads a body with a value of attendance.Params.CountsFrom.
func ReadCountsFrom(in *input.Body) (attendance.Day, error) {
	const field = "counts_from"
	text, present := in.Text(field, attendance.MaxName)
	in.Require(field, present)
	day, ok := attendance.ParseCountsFrom(text)
	if present && !ok {
		in.Wrong(field, invalid.Choice, "a day such as 2026-11-23, always, undecided")
	}
	return day, in.Done()
}

// SetCountsFrom sets the day from which attendance counts, and returns the new parameters.
func SetCountsFrom(ctx context.Context, c *access.Caller, key string, day attendance.Day) (attendance.Params, error) {
	p, _, err := ParamsToChange(ctx, c, key)
	if err != nil {
		return p, err
	}
	p.CountsFrom = day
	return p, SetParams(ctx, c, key, p)
}
