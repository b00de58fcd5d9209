package checklist

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
)

// aside stores the names of the setup checklist's steps that the school has dismissed. For example, a school that wants
// no messages to guardians dismisses the step that asks for their phone numbers.
var aside = items.Plain[[]string]("checklist")

// Aside returns the names of the steps that the school has put aside, which means dismissed.
func Aside(tx structure.Reader) ([]string, error) {
	steps, _, err := aside.Get(unchecked.Tx(tx))
	return steps, err
}

// SetAside puts a step aside, or takes it up again. The caller must be an administrator.
func SetAside(ctx context.Context, c *access.Caller, step string, isAside bool) error {
	return aside.Update(ctx, items.For(c), func(steps *[]string) error {
		*steps = slices.DeleteFunc(*steps, func(s string) bool { return s == step })
		if isAside {
			*steps = append(*steps, step)
		}
		return nil
	})
}

// SetSwitch turns a switch on or off, as the answer to a question of the checklist or of the home page.
func SetSwitch(ctx context.Context, c *access.Caller, s settings.Switch, on bool) error {
	_, err := c.Step(ctx, s.Put(on))
	return err
}
