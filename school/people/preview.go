package people

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/problem"
)

// ListChange is a change of memberships that may take effect before today.
type ListChange interface {
	// draft adds the change to d.
	draft(s *access.Scope, d *classlist.Draft) error
}

// Preview returns what a change would alter before today.
func Preview(ctx context.Context, c *access.Caller, change ListChange) (impact classlist.Impact, err error) {
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		d, err := classlist.NewDraft(s.ReadTx, s.Today())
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
// [access.Caller.Confirmation] does not cover. Other errors name the key.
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
