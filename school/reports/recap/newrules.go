package recap

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
)

// newRules is an item, a named value in the replicated state. It exists while the notice about changed rules is due.
var newRules = items.Plain[bool](attendance.NewRulesItem)

// HasNewRules reports whether administrators should see a notice that an upgrade has changed the rules for the school's
// attendance codes. The notice stays until [ConfirmNewRules] is called.
func HasNewRules(tx structure.Reader) bool { return tx.ItemVersion(newRules.Name()) != 0 }

// ConfirmNewRules dismisses the notice for all administrators. The caller must be an administrator.
func ConfirmNewRules(ctx context.Context, c *access.Caller) error {
	_, err := items.For(c).Write(ctx, newRules.Delete())
	return err
}
