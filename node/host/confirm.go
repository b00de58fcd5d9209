package host

import (
	"context"
	"fmt"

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
	s, err := h.settings()
	if err != nil {
		return err
	}
	return h.eachSetUp(given, func(school string) error {
		if err := h.confirmSchool(ctx, s, school); err != nil {
			return err
		}
		h.print("%s\tis the real school", school)
		return nil
	})
}

// confirmSchool confirms the restore of one school. A school keeps its binary until it is upgraded, and that binary may
// refuse the request. That matters only for a copy, which its administrator can still confirm.
func (h *Host) confirmSchool(ctx context.Context, s Settings, school string) error {
	refusal := local.ConfirmRestore(ctx, h.dataDir(school))
	if refusal == nil {
		return nil
	}

	b, err := local.BackUp(ctx, h.dataDir(school))
	if err != nil {
		return fmt.Errorf("%w; cannot check whether it is a copy: %w", refusal, err)
	}
	if b.IsCopy {
		return fmt.Errorf("%w; or ask its administrator to confirm on %s/admin/restored", refusal, s.url(school))
	}
	return nil
}
