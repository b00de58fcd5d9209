package host

import (
	"context"

	"github.com/hadir-school/hadir/node/local"
)

// This file implements hadir host confirm-restore. A restored school sends no messages, and is not copied to the
// remote, until the operator or the school's own administrator confirms the restore.

const (
	confirmCommand = "hadir host confirm-restore"
	confirmAdvice  = "A RESTORED SCHOOL SENDS NO MESSAGES, and is not copied, until you run: " + confirmCommand
)

// ConfirmRestore confirms the restore of the given schools, or of all schools. It changes no other school.
func (h *Host) ConfirmRestore(ctx context.Context, given []string) error {
	return h.eachSetUp(given, func(school string) error {
		if err := local.ConfirmRestore(ctx, h.dataDir(school)); err != nil {
			return err
		}
		h.print("%s\tis the real school", school)
		return nil
	})
}
