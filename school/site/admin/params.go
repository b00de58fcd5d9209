package admin

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
)

// This file changes the school's settings. Two of them can change the attendance of past days: the time zone, and
// CountsFrom, the first day on which attendance counts. For example, moving that day back by a week adds that week's
// absences to the reports. The administrator must see and confirm such an effect first.

// SettingsToChange returns the current settings, read with strong consistency, as the basis of a change. Its errors
// include key, the idempotency key of that change.
func SettingsToChange(ctx context.Context, c *access.Caller, key string) (v settings.Values, _ error) {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		v = settings.Read(s, s.Now())
		return nil
	}); err != nil {
		return v, problem.NotDone(key, err)
	}
	return v, nil
}

// ChangeSettings stores the settings that differ between before and after. It stores nothing if the caller has yet to
// confirm a change of past days. After an error, repeating the call stores the rest.
func ChangeSettings(ctx context.Context, c *access.Caller, key string, before, after settings.Values) (err error) {
	if err := checkPast(ctx, c, key, after.Params); err != nil {
		return err
	}

	for _, command := range before.Commands(after) {
		// The request's idempotency key can identify only one command. Step gives each other command a new key.
		if command.Op() == attendance.OpSetParams {
			_, err = c.Change(ctx, key, command)
		} else {
			_, err = c.Step(ctx, command)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// PreviewParams returns how the parameters p would change the attendance of past days. Only CountsFrom and the time
// zone affect attendance codes.
func PreviewParams(ctx context.Context, c *access.Caller, p attendance.Params) (impact classlist.Impact, err error) {
	edit := classlist.Edit{Apply: func(_ uint64, f attendance.EvalInput) attendance.EvalInput {
		f.CountsFrom, f.Zone = p.CountsFrom, p.Zone
		return f
	}}
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		old := s.Params()
		// A new first day affects the days between the old and the new one. A new time zone also affects all later
		// days.
		edit.Days.Since, edit.Days.Until = min(old.CountsFrom, p.CountsFrom), max(old.CountsFrom, p.CountsFrom)
		if old.Zone.Name != p.Zone.Name {
			edit.Days.Until = attendance.Forever
		}
		impact, err = edit.Impact(ctx, unchecked.Tx(s), s.Now())
		return err
	})
	return impact, err
}

// checkPast returns a [classlist.UnconfirmedError] if the parameters p change past days or closed months that
// [access.Caller.Confirmation] does not cover. Other errors include the idempotency key.
func checkPast(ctx context.Context, c *access.Caller, key string, p attendance.Params) error {
	if c.Confirmation == nil {
		return nil
	}
	impact, err := PreviewParams(ctx, c, p)
	if err != nil {
		return problem.NotDone(key, err)
	}
	return c.Confirmation.Check(impact)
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
	v, err := SettingsToChange(ctx, c, key)
	if err != nil {
		return v.Params, err
	}
	v.CountsFrom = day
	if err := checkPast(ctx, c, key, v.Params); err != nil {
		return v.Params, err
	}

	_, err = c.Change(ctx, key, attendance.SetParams{Params: v.Params})
	return v.Params, err
}
