package people

import (
	"context"
	"io"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// ReissueCard replaces the printed card of a pupil, for example after it was lost. The caller must be an administrator,
// or a teacher of the pupil's current class. It reports whether the pupil had a card before.
func ReissueCard(
	ctx context.Context, c *access.Caller, random io.Reader, key string, pupil uint64,
) (hadCard bool, _ error) {
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		if err := s.NeedToReissue(pupil); err != nil {
			return err
		}
		u, err := unchecked.Tx(s).User(pupil)
		if err != nil {
			return err
		}
		hadCard = u.PrintedCard != ""
		return nil
	})
	if err != nil {
		return false, problem.NotDone(key, err)
	}
	return hadCard, ReplaceCard(ctx, c, random, key, pupil)
}
