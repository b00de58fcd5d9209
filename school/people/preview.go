package people

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// A change of memberships may be backdated. Moving a pupil to another class from last Monday on changes the attendance
// sheets of both classes, perhaps in a month that the school has closed as final. This file computes that impact, so
// that the user can confirm it first.

// ListChange is a change of memberships that may take effect before today.
type ListChange interface {
	// draft adds the change to d, in which changes to the class lists are tried out without storing them.
	draft(s *access.Scope, d *classlist.Draft) error
}

// Preview returns what a change would alter before today.
func Preview(ctx context.Context, c *access.Caller, change ListChange) (impact classlist.Impact, err error) {
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		d, err := classlist.NewDraft(unchecked.Tx(s), s.Today())
		if err != nil {
			return err
		}
		if err := change.draft(s, d); err != nil {
			return err
		}
		impact, err = d.Impact()
		return err
	})
	return impact, err
}

// CheckPast returns a [classlist.UnconfirmedError] if a change alters past days or closed months that
// [access.Caller.Confirmation] does not cover. Any other error contains the idempotency key under which to retry. An
// API request has no Confirmation, and is not checked.
//
// The functions that store a change call it themselves. Other packages need it only before they start a job.
func CheckPast(ctx context.Context, c *access.Caller, key string, change ListChange) error {
	if c.Confirmation == nil {
		return nil
	}
	impact, err := Preview(ctx, c, change)
	if err != nil {
		return problem.NotDone(key, err)
	}
	return c.Confirmation.Check(impact)
}

// Commands is a [ListChange] that consists of commands; see [classlist.Apply].
type Commands []attendance.Body

func (all Commands) draft(_ *access.Scope, d *classlist.Draft) error {
	return classlist.Apply(d, all...)
}
